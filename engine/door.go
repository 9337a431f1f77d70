package engine

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/usherhq/usher/engine/internal/publicid"
	"github.com/usherhq/usher/engine/internal/replicas"
	"github.com/usherhq/usher/shard/boxoffice"
)

// Errors at the door.
var (
	ErrAlreadyCheckedIn = boxoffice.ErrAlreadyCheckedIn // *CheckedInError says when and where
	ErrTicketEnded      = boxoffice.ErrTicketEnded      // its booking no longer has the seat or place
	ErrUnknownCheckin   = boxoffice.ErrUnknownCheckin
	// ErrTicketInvalid means that a text is neither a signed ticket nor a ticket's id, or that Usher did not make it.
	ErrTicketInvalid = errors.New("usher: this is no ticket of Usher")
	// ErrTicketForeign means that the ticket is for another event than the door.
	ErrTicketForeign = errors.New("usher: the ticket is for another event")
)

// CheckedInError has the check-in that a ticket already has.
type CheckedInError struct{ Checkin Checkin }

func (e *CheckedInError) Error() string {
	at := ""
	if e.Checkin.Door != "" {
		at = " at " + strconv.Quote(e.Checkin.Door)
	}
	return fmt.Sprintf("usher: the ticket was checked in%s, %s", at, e.Checkin.CheckedInAt.UTC().Format("2006-01-02 15:04:05 MST"))
}

// Is makes errors.Is(err, ErrAlreadyCheckedIn) true.
func (e *CheckedInError) Is(target error) bool { return target == ErrAlreadyCheckedIn }

// CheckinRequest asks to let somebody in.
type CheckinRequest struct {
	Ticket string // SignedTicket.Signed or Ticket.TicketID
	Door   string // up to 64 characters; may be empty
	// EventID, if set, is the event that the door is for. Tickets of others are refused.
	EventID string
	// ScannedAt is when the ticket was scanned, if that was earlier, without a network. The zero time: now.
	ScannedAt time.Time
	// IdempotencyKey makes it safe to repeat the request. Without one, a repeated request is refused: the ticket is checked in.
	IdempotencyKey string
}

// Checkin is a ticket with which somebody has come in.
type Checkin struct {
	CheckinID string `json:"checkin_id"`
	BookingID string `json:"booking_id"`
	Ticket
	Door        string     `json:"door,omitempty"`
	CheckedInAt time.Time  `json:"checked_in_at"`
	UndoneAt    *time.Time `json:"undone_at,omitempty"` // nil: it counts
}

const maxDoorName = 64 // characters

var _ [boxoffice.MaxDoor - maxDoorName*utf8.UTFMax]struct{}

func checkDoor(name string) error {
	if utf8.RuneCountInString(name) > maxDoorName || !utf8.ValidString(name) || strings.ContainsFunc(name, func(c rune) bool { return !allowedInNames(c) }) {
		return &InvalidError{"door", fmt.Sprintf("must have at most %d letters, digits, blanks and signs", maxDoorName)}
	}
	return nil
}

// CheckIn lets somebody in with a ticket. Of several requests for one ticket, also at several doors at once, one succeeds.
// Errors: ErrTicketInvalid, ErrTicketForeign, ErrTicketEnded, ErrEventCancelled, *CheckedInError, *InvalidError.
func (e *Engine) CheckIn(ctx context.Context, r CheckinRequest) (Checkin, error) {
	if err := e.check(ctx); err != nil {
		return Checkin{}, err
	}
	r.Door = normalFormC(strings.TrimSpace(r.Door))
	if err := cmp.Or(checkDoor(r.Door), e.checkScan(r.ScannedAt)); err != nil {
		return Checkin{}, err
	}
	ref, t, err := e.readTicket(ctx, r.Ticket)
	if err != nil {
		return Checkin{}, err
	}
	if r.EventID != "" && r.EventID != ref.id {
		return Checkin{}, fmt.Errorf("%w: %s", ErrTicketForeign, ref.id)
	}
	cmd := &boxoffice.CheckIn{Ticket: t, Door: r.Door}
	if !r.ScannedAt.IsZero() {
		cmd.At = r.ScannedAt.UnixMilli()
	}
	key, err := officeKey(ctx, "check-in", ref, r.IdempotencyKey)
	if err != nil {
		return Checkin{}, err
	}
	cmd.Once = key.Hash
	res, err := e.changeInOffice(ctx, ref, "check-ins", cmd)
	switch {
	case errors.Is(err, ErrAlreadyCheckedIn):
		return Checkin{}, e.checkedIn(ctx, ref, res.Number)
	case err != nil:
		return Checkin{}, err
	}
	c, err := e.checkin(ctx, ref, res.Number)
	return c, replicas.Applied(err)
}

// checkedIn returns the *CheckedInError for a check-in.
func (e *Engine) checkedIn(ctx context.Context, ref *eventRef, n uint32) error {
	c, err := e.checkin(ctx, ref, n)
	if err != nil {
		return err
	}
	return &CheckedInError{c}
}

const (
	maxScanAge  = 7 * 24 * time.Hour
	maxScanLead = time.Minute // by which a scanner's clock may be ahead
)

func (e *Engine) checkScan(at time.Time) error {
	if at.IsZero() {
		return nil
	}
	if age := e.cfg.Clock.Wall().Sub(at); age > maxScanAge || age < -maxScanLead {
		return &InvalidError{"scanned_at", fmt.Sprintf("must be within the last %d days: %s", maxScanAge/(24*time.Hour), at.UTC().Format(time.RFC3339))}
	}
	return nil
}

// UndoCheckin makes a ticket valid again that was checked in. Undoing twice is no error. Errors: ErrUnknownCheckin.
func (e *Engine) UndoCheckin(ctx context.Context, checkinID string) (Checkin, error) {
	if err := e.check(ctx); err != nil {
		return Checkin{}, err
	}
	ref, n, c, err := e.findCheckin(ctx, checkinID)
	if err != nil {
		return Checkin{}, err
	}
	if _, err := e.changeInOffice(ctx, ref, "check-ins", &boxoffice.UndoCheckIn{Event: ref.no, Checkin: n, Booking: c.Ticket.Booking}); err != nil {
		return Checkin{}, err
	}
	undone, err := e.checkin(ctx, ref, n)
	return undone, replicas.Applied(err)
}

// CheckinByID returns a check-in. Errors: ErrUnknownCheckin, those of reads.
func (e *Engine) CheckinByID(ctx context.Context, checkinID string) (Checkin, error) {
	if err := e.check(ctx); err != nil {
		return Checkin{}, err
	}
	ref, n, _, err := e.findCheckin(ctx, checkinID)
	if err != nil {
		return Checkin{}, err
	}
	return e.checkin(ctx, ref, n)
}

func (e *Engine) findCheckin(ctx context.Context, checkinID string) (ref *eventRef, n uint32, c boxoffice.Checkin, err error) {
	id, ok := publicid.ParseCheckin(strings.TrimSpace(checkinID))
	switch {
	case checkinID == "":
		return nil, 0, c, missing("checkin_id", ErrUnknownCheckin)
	case !ok:
		return nil, 0, c, ErrUnknownCheckin
	}
	ref, err = e.catalogue.eventByNumber(ctx, id.Group, id.Event)
	if errors.Is(err, ErrUnknownEvent) {
		err = ErrUnknownCheckin
	}
	if err != nil {
		return nil, 0, c, err
	}
	if err := e.replicas.AwaitFreshness(ctx, id.Group); err != nil {
		return nil, 0, c, err
	}
	err = e.replicas.RetryAfterCatchUp(ctx, id.Group, func() error {
		known := false
		if err := e.replicas.Reader(id.Group).ViewOffice(func(o *boxoffice.Office) { c, known = o.Checkin(id.Event, id.Number) }); err != nil {
			return err
		}
		if !known || !id.Names(&ref.ciphers, c.Ticket.Booking, c.At) {
			return ErrUnknownCheckin
		}
		return nil
	})
	return ref, id.Number, c, err
}

// checkin reads a check-in that this replica has.
func (e *Engine) checkin(ctx context.Context, ref *eventRef, n uint32) (out Checkin, err error) {
	err = e.readPrice(ctx, ref, func(ref *eventRef, o *boxoffice.Office) (err error) {
		c, known := o.Checkin(ref.no, n)
		if !known {
			return ErrUnknownCheckin
		}
		out = Checkin{
			CheckinID: ref.ciphers.Checkin(ref.group, ref.no, n, c.Ticket.Booking, c.At), BookingID: ref.bookingID(c.Ticket.Booking),
			Door: c.Door, CheckedInAt: unixMilli(c.At),
		}
		if c.Undone != 0 {
			undone := unixMilli(c.Undone)
			out.UndoneAt = &undone
		}
		out.Ticket, err = ref.ticketAtDoor(o, c.Ticket)
		return err
	})
	return out, err
}

// CheckinCounts says how many people have come in.
type CheckinCounts struct {
	EventID   string       `json:"event_id"`
	Tickets   int          `json:"tickets"`    // that are valid now
	CheckedIn int          `json:"checked_in"` // people who came in, also those whose tickets were cancelled since
	Doors     []DoorCounts `json:"doors"`      // by name
}

// DoorCounts says how many people have come in at a door.
type DoorCounts struct {
	Door      string `json:"door"`
	CheckedIn int    `json:"checked_in"`
}

// Checkins returns how many people have come to an event. Errors: ErrUnknownEvent, those of reads.
func (e *Engine) Checkins(ctx context.Context, eventID string) (CheckinCounts, error) {
	if err := e.check(ctx); err != nil {
		return CheckinCounts{}, err
	}
	ref, err := e.catalogue.event(ctx, eventID)
	if err != nil {
		return CheckinCounts{}, err
	}
	if err := e.replicas.AwaitFreshness(ctx, ref.group); err != nil {
		return CheckinCounts{}, err
	}
	counts := CheckinCounts{EventID: ref.id, Doors: []DoorCounts{}}
	if err := e.replicas.Reader(ref.group).ViewOffice(func(o *boxoffice.Office) {
		ev := o.Seats().Event(ref.no)
		counts.Tickets = int(ev.Counts().Booked)
		for i := range ev.Areas() {
			counts.Tickets += int(ev.Area(i).Booked)
		}
		for door, n := range o.Doors(ref.no) {
			counts.CheckedIn += int(n)
			counts.Doors = append(counts.Doors, DoorCounts{door, int(n)})
		}
	}); err != nil {
		return CheckinCounts{}, err
	}
	slices.SortFunc(counts.Doors, func(a, b DoorCounts) int { return strings.Compare(a.Door, b.Door) })
	return counts, nil
}
