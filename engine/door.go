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

	"github.com/usherhq/usher/engine/internal/boxoffice/tickets"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/localtime"
	"github.com/usherhq/usher/engine/internal/core/records"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/internal/keyboard"
	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

// Errors at the door.
var (
	ErrAlreadyCheckedIn = boxoffice.ErrAlreadyCheckedIn // *CheckedInError says when and where
	ErrTicketEnded      = boxoffice.ErrTicketEnded      // it was cancelled or given back, or another id has replaced this one
	ErrUnknownCheckin   = boxoffice.ErrUnknownCheckin
	// ErrTicketInvalid means that the text is neither a signed ticket nor a ticket id, or that this server did not issue
	// it.
	ErrTicketInvalid = tickets.ErrInvalid
	// ErrTicketLost means that the ticket is genuine, but that a restore has lost it. The error also matches ErrTicketInvalid if
	// its sale was lost, and ErrTicketEnded if only a move or a reissue was.
	ErrTicketLost = tickets.ErrLost
	// ErrTicketForeign means that the ticket is not for the event that the door admits to.
	ErrTicketForeign = tickets.ErrForeign
)

// CheckedInError holds the ticket's existing check-in, with CheckedInAt in the event's time zone.
type CheckedInError struct{ Checkin Checkin }

func (e *CheckedInError) Error() string {
	at := ""
	if e.Checkin.Door != "" {
		at = " at " + strconv.Quote(e.Checkin.Door)
	}
	return fmt.Sprintf("usher: the ticket was checked in%s, %s", at, FormatTime(e.Checkin.CheckedInAt))
}

// Is makes errors.Is(err, ErrAlreadyCheckedIn) true.
func (e *CheckedInError) Is(target error) bool { return target == ErrAlreadyCheckedIn }

// CheckinRequest is a request to check a ticket in.
type CheckinRequest struct {
	Ticket string // SignedTicket.Signed or Ticket.TicketID, or the same of a Pass
	Door   string // up to 64 characters; may be empty
	// EventID is the event that the door admits to. Tickets for other events are rejected. If it is empty and the caller's scope has a
	// single event, that event is used. Otherwise a ticket admits only around its event's day, and a pass to its night on that day.
	EventID string
	// ScannedAt is the time of an earlier offline scan; zero means now. An offline scanner's list may be outdated: if the ticket
	// has a newer id, the scan counts for that id, unless the ticket had already been reissued at the time of the scan.
	ScannedAt time.Time
	// IdempotencyKey makes it safe to retry the request. Without one, a retry is rejected because the ticket is already
	// checked in.
	IdempotencyKey string
	// Exit means that the holder leaves, so that the ticket admits once more.
	Exit bool
}

// Checkin records that a ticket was used to enter or, with Exit, that its holder has left.
type Checkin struct {
	CheckinID string `json:"checkin_id"`
	BookingID string `json:"booking_id"`
	Ticket
	Door        string     `json:"door,omitempty"`
	CheckedInAt time.Time  `json:"checked_in_at"`       // the time of this scan
	UndoneAt    *time.Time `json:"undone_at,omitempty"` // nil unless it was undone
	Exit        bool       `json:"exit,omitempty"`
	Reentry     bool       `json:"reentry,omitempty"`    // the ticket had come in before
	NotInside   bool       `json:"not_inside,omitempty"` // of an exit: as far as is known, the ticket was not inside
	// ScannerFault tells staff what to correct if the ticket was typed with the wrong keyboard layout. Only CheckIn sets it.
	ScannerFault string `json:"scanner_fault,omitempty"`
}

const maxDoorName = 64 // characters

var _ [boxoffice.MaxDoor - maxDoorName*utf8.UTFMax]struct{} // compiles only if the longest name fits into a command

func checkDoor(name string) error {
	isForbidden := func(c rune) bool { return !input.AllowedInNames(c) }
	printable := utf8.ValidString(name) && !strings.ContainsFunc(name, isForbidden)
	if !printable || utf8.RuneCountInString(name) > maxDoorName {
		return input.Invalid("door", "must have at most %d printable characters", maxDoorName)
	}
	return nil
}

// CheckIn admits the holder of a ticket, or records an exit. If one ticket is checked in concurrently, even at different doors,
// exactly one request succeeds. Errors: ErrTicketInvalid, ErrTicketForeign, ErrTicketEnded, ErrEventCancelled, *CheckedInError,
// *PassError, *InvalidError.
func (eng *Engine) CheckIn(ctx context.Context, r CheckinRequest) (Checkin, error) {
	e := instanceOf(eng)
	cmd := &boxoffice.CheckIn{Door: input.NFC(strings.TrimSpace(r.Door))}
	if _, ok := tickets.PassID(r.Ticket); ok {
		return e.checkInPass(ctx, &r, cmd)
	}
	ref, _, err := e.find(ctx, e.ticket(r.Ticket, &cmd.Ticket), checkDoor(cmd.Door))
	if err != nil {
		return Checkin{}, err
	}
	return e.checkIn(ctx, ref, &r, cmd, nil)
}

// checkIn takes reconsider, which may be nil, as txn.Op.Reconsider.
func (e *instance) checkIn(ctx context.Context, ref *catalog.Event, r *CheckinRequest, cmd *boxoffice.CheckIn, reconsider func(error) error) (Checkin, error) {
	if !identityFrom(ctx).Reaches(ref.ID) {
		return Checkin{}, ErrTicketForeign
	}

	if r.EventID != "" && r.EventID != ref.ID {
		return Checkin{}, tickets.Foreign(ref, "")
	}

	// An offline scan is stored even if the ticket is already checked in, because another offline scanner may yet report an exit
	// between the two scans. The commit then succeeds, so ReadBack leaves the conflict in duplicate.
	var duplicate error
	if !r.ScannedAt.IsZero() { // the scan has happened, so its upload may be tried again
		ctx = txn.Resumable(ctx)
	}
	in, err := commit(ctx, txn.Op[Checkin]{
		Event: ref, Key: idempotencyKey(ctx, "check-in", r.IdempotencyKey), Fields: []string{r.Ticket, strconv.FormatBool(r.Exit)},
		Reconsider: reconsider,
		Command: func(ref *catalog.Event, key inventory.Key) (command.Command, error) {
			cmd.Once = key.Hash // The log recognizes a retry by this hash.
			if !r.ScannedAt.IsZero() {
				if err := e.checkTimeOfScan(ref, r.ScannedAt); err != nil {
					return nil, err
				}
				cmd.At = r.ScannedAt.UnixMilli()
			}
			if r.Exit {
				return &boxoffice.CheckOut{CheckIn: *cmd}, nil
			}

			if r.EventID == "" {
				if err := tickets.CheckDay(ctx, ref, e.timeOfScan(r), cmd.Once); err != nil {
					return nil, err
				}
			}

			// The booking may also cover events in other logs, through which it may have been cancelled.
			err := checkOtherEvents(WithConsistency(ctx, Linearizable), ref, cmd.Ticket, cmd.Once)
			if err != nil && reconsider != nil {
				err = cmp.Or(reconsider(err), err) // which says why a pass does not admit
			}
			return cmd, err
		},
		Rejected: func(ref *catalog.Event, res *shard.Result) error {
			if !errors.Is(res.Err, ErrTicketEnded) {
				return checkedInError(ctx, ref, res)
			}
			// Explain adds ErrTicketLost if a restore has lost the ticket's move or reissue.
			return txn.Local(ctx, ref, func(v txn.View) error { return tickets.Explain(v, cmd.Ticket, res.Err) })
		},
		ReadBack: func(ref *catalog.Event, res *shard.Result) (Checkin, error) {
			if conflicting := res.Count; conflicting != 0 { // Count is the number of the conflicting check-in.
				other, err := localCheckin(ctx, ref, conflicting)
				other.CheckedInAt = ref.Settings.Local(other.CheckedInAt)
				duplicate = &CheckedInError{other}
				return Checkin{}, err
			}
			c, err := localCheckin(ctx, ref, res.Number)
			_, fault := keyboard.Recover(strings.TrimSpace(r.Ticket))
			c.ScannerFault = string(fault)
			return c, err
		},
	})
	return in, cmp.Or(err, duplicate)
}

func (e *instance) checkTimeOfScan(ref *catalog.Event, at time.Time) error {
	if age := e.cfg.Clock.Wall().Sub(at); age > maxScanAge || age < -maxScanLead {
		return input.Invalid("scanned_at", "must be within the last %d days: %s", maxScanAge/(24*time.Hour), ref.Settings.Format(at))
	}
	return tickets.CheckPostponed(ref, at)
}

func (e *instance) timeOfScan(r *CheckinRequest) time.Time {
	if r.ScannedAt.IsZero() {
		return e.cfg.Clock.Wall()
	}
	return r.ScannedAt
}

// checkOtherEvents returns ErrTicketEnded if the ticket's booking was cancelled through another event, unless keyHash shows the
// retry of an earlier check-in.
func checkOtherEvents(ctx context.Context, ref *catalog.Event, t boxoffice.TicketRef, keyHash [16]byte) error {
	if cancelled, err := records.CancelledElsewhere(ctx, records.Ref{Event: ref, Number: t.Booking}); !cancelled {
		return err
	}
	return txn.Local(ctx, ref, func(v txn.View) error {
		if v.Office.HasCheckinWith(v.No, keyHash) || v.Office.IsCancelled(v.No) { // the log has a more specific response
			return nil
		}
		return ErrTicketEnded
	})
}

// checkedInError returns nil unless a check-in has caused the rejection.
func checkedInError(ctx context.Context, ref *catalog.Event, res *shard.Result) error {
	if !errors.Is(res.Err, ErrAlreadyCheckedIn) {
		return nil
	}
	if err := ref.Replicas.AwaitWrites(ctx, ref.Group); err != nil {
		return err
	}
	c, err := localCheckin(ctx, ref, res.Number)
	c.CheckedInAt = ref.Settings.Local(c.CheckedInAt)
	return cmp.Or[error](err, &CheckedInError{c})
}

const (
	maxScanAge  = 7 * 24 * time.Hour
	maxScanLead = time.Minute // how far a scanner's clock may be ahead
)

// UndoCheckin makes a checked-in ticket usable again, or takes an exit back. Undoing twice is not an error. Errors: ErrUnknownCheckin.
func (eng *Engine) UndoCheckin(ctx context.Context, checkinID string) (Checkin, error) {
	cmd := new(boxoffice.UndoCheckIn)
	ref, n, err := instanceOf(eng).find(ctx, tickets.CheckinID(checkinID, &cmd.Booking))
	if err != nil {
		return Checkin{}, err
	}
	cmd.Event = ref.No
	cmd.Checkin = n
	return commit(ctx, txn.Op[Checkin]{
		Event: ref, Command: txn.Fixed(cmd),
		ReadBack: func(ref *catalog.Event, _ *shard.Result) (Checkin, error) { return localCheckin(ctx, ref, n) },
	})
}

// CheckinByID returns a check-in. Errors: ErrUnknownCheckin, read errors.
func (eng *Engine) CheckinByID(ctx context.Context, checkinID string) (Checkin, error) {
	ref, n, err := instanceOf(eng).find(ctx, tickets.CheckinID(checkinID, new(uint32)))
	if err != nil {
		return Checkin{}, err
	}
	return readCheckin(ctx, ref, n, txn.Fresh)
}

func localCheckin(ctx context.Context, ref *catalog.Event, n uint32) (Checkin, error) {
	return readCheckin(ctx, ref, n, txn.AsIs)
}

func readCheckin(ctx context.Context, ref *catalog.Event, n uint32, reader txn.Reader) (out Checkin, err error) {
	var ticket boxoffice.TicketRef
	orderIsElsewhere := false
	err = reader.View(ctx, ref, func(v txn.View) (err error) {
		stored, _ := v.Office.Checkin(v.No, n)
		ticket = stored.Ticket
		orderIsElsewhere = v.Bundle(ticket.Booking).Home != 0
		out, err = checkinOf(v, n)
		return err
	})
	if err != nil || !orderIsElsewhere {
		return out, err
	}

	order, err := records.OrderOf(ctx, records.Ref{Event: ref, Number: ticket.Booking})
	out.Name = order.NameOn(ticket.Code)
	return out, err
}

func checkinOf(v txn.View, n uint32) (out Checkin, err error) {
	c, known := v.Office.Checkin(v.No, n)
	if !known {
		return out, ErrUnknownCheckin
	}
	out = Checkin{
		CheckinID: v.Ciphers.Checkin(v.Group, v.No, n, c.Ticket.Booking, c.At), BookingID: v.BookingID(c.Ticket.Booking),
		Door: c.Door, CheckedInAt: unixMilli(c.At), UndoneAt: localtime.Optional(c.Undone),
	}
	before := v.Office.ScansOf(c.Ticket).Before(c.Scan(n))
	_, came := before.Arrival()
	out.Exit = c.Kind == boxoffice.ScanExit
	out.Reentry = !out.Exit && came
	out.NotInside = out.Exit && !before.Inside()
	ticket, err := tickets.WithCode(v, c.Ticket)
	out.Ticket = Ticket(ticket)
	return out, err
}

// CheckinCounts counts an event's check-ins.
type CheckinCounts struct {
	EventID   string       `json:"event_id"`
	Tickets   int          `json:"tickets"`    // the tickets that are valid now
	CheckedIn int          `json:"checked_in"` // including tickets that have left, or were cancelled since
	Inside    int          `json:"inside"`     // the tickets in CheckedIn that have not left
	Doors     []DoorCounts `json:"doors"`      // by name
}

// DoorCounts counts the tickets that first came in at one door.
type DoorCounts struct {
	Door      string `json:"door"`
	CheckedIn int    `json:"checked_in"`
}

// Checkins counts an event's check-ins. Errors: ErrUnknownEvent, read errors.
func (eng *Engine) Checkins(ctx context.Context, eventID string) (CheckinCounts, error) {
	return read(ctx, instanceOf(eng), catalog.EventID(eventID), func(v txn.View, _ uint32) (CheckinCounts, error) {
		ev := v.Inventory()
		counts := CheckinCounts{EventID: v.ID, Tickets: int(ev.Counts().Booked), Inside: v.Office.Inside(v.No), Doors: []DoorCounts{}}
		for i := range ev.Areas() {
			counts.Tickets += int(ev.Area(i).Booked)
		}
		for door, n := range v.Office.Doors(v.No) {
			counts.CheckedIn += int(n)
			counts.Doors = append(counts.Doors, DoorCounts{door, int(n)})
		}
		slices.SortFunc(counts.Doors, func(a, b DoorCounts) int { return strings.Compare(a.Door, b.Door) })
		return counts, nil
	})
}

// checkInPass checks in the ticket that a pass stands for on the night of the scan. cmd has no ticket yet.
func (e *instance) checkInPass(ctx context.Context, r *CheckinRequest, cmd *boxoffice.CheckIn) (Checkin, error) {
	var pass boxoffice.TicketRef
	first, _, err := e.find(ctx, tickets.PassTarget(e.access, r.Ticket, &pass), checkDoor(cmd.Door))
	if err != nil {
		return Checkin{}, err
	}

	night, err := e.nightOfScan(ctx, first, pass, r)
	if err != nil {
		return Checkin{}, err
	}

	// refusal is set if the pass does not admit.
	var refusal string
	resolve := func(v txn.View) (err error) {
		cmd.Ticket, refusal, err = tickets.ResolvePass(v, pass)
		return err
	}
	if err := txn.Read(ctx, night, resolve); err != nil {
		return Checkin{}, err
	}

	// A move gives a booking's tickets new codes, which this replica may lack. So if the ticket has ended, look it up again
	// linearizably.
	tries := 0
	return e.checkIn(ctx, night, r, cmd, func(rejection error) error {
		tries++
		if !errors.Is(rejection, ErrTicketEnded) || tries == txn.MaxTries {
			return rejection
		}
		if err := txn.Read(WithConsistency(ctx, Linearizable), night, resolve); err != nil {
			return err
		}
		if refusal != "" {
			return &PassError{refusal}
		}
		return nil
	})
}

// nightOfScan returns tomorrow's night for a keyed entry that comes a day early. checkIn then rejects it in that night's log, so
// that an attempt which is delayed until tomorrow cannot use the ticket up.
func (e *instance) nightOfScan(ctx context.Context, first *catalog.Event, pass boxoffice.TicketRef, r *CheckinRequest) (*catalog.Event, error) {
	at := e.timeOfScan(r)
	night, err := tickets.NightAt(ctx, first, pass, r.EventID, at)
	isKeyedEntry := r.IdempotencyKey != "" && !r.Exit && r.ScannedAt.IsZero()
	if !isKeyedEntry || !errors.Is(err, ErrTicketForeign) {
		return night, err
	}
	if tomorrow, failure := tickets.NightAt(ctx, first, pass, r.EventID, at.Add(24*time.Hour)); failure == nil {
		return tomorrow, nil
	}
	return nil, err
}

// PassError says why a season pass does not admit to one of its nights.
type PassError struct {
	// Reason says what has become of the night's ticket: "listed" (for resale), "resold", "exchanged", "cancelled" or "reissued".
	// Reason is "replaced" if the booking has newer passes than this one.
	Reason string
}

var passRefusals = map[string]string{
	tickets.PassListed:    "its ticket for this event is listed for resale",
	tickets.PassResold:    "its ticket for this event was resold",
	tickets.PassExchanged: "its ticket for this event was exchanged for another date",
	tickets.PassCancelled: "its ticket for this event was cancelled",
	tickets.PassReissued:  "its ticket for this event was reissued with a code of its own",
	tickets.PassReplaced:  "a newer pass has replaced it",
}

func (e *PassError) Error() string {
	return "usher: the pass does not admit: " + passRefusals[e.Reason]
}

// Is makes errors.Is(err, ErrTicketEnded) true.
func (e *PassError) Is(target error) bool { return target == ErrTicketEnded }
