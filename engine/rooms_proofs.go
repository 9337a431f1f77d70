package engine

import (
	"cmp"
	"context"
	"encoding/csv"
	"encoding/hex"
	"fmt"
	"io"
	"slices"
	"strconv"
	"time"

	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/queue"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/waitroom"
)

// VerifyRequest asks whether an admission token is valid, for shops that use only Usher's waiting room.
type VerifyRequest struct {
	EventID  string
	HolderID string // as in JoinRequest; empty: do not check the holder
	Token    string // Place.AdmissionToken
	Start    bool   // also begin the session, if it has not begun
	// Session is the shop's id for one browser, of up to 128 bytes. The first call with one begins the session and binds the
	// admission to that browser: another Session then gets ErrAdmissionInUse. Empty: not checked.
	Session string
	// Idle, 1 s…24 h, begins the session if necessary, and ends it after this time unless another call with Idle extends it, at
	// most to WaitingRoom.SessionSeconds. With 0, the session's end does not change.
	Idle time.Duration
}

func (r *VerifyRequest) check() error {
	outOfRange := r.Idle < time.Second || r.Idle > 24*time.Hour
	if r.Idle != 0 && outOfRange {
		return input.Invalid("idle_seconds", "%v is not between 1 second and 24 hours", r.Idle)
	}
	return input.CheckPrintable("session", r.Session, 128)
}

// VerifiedAdmission describes a valid admission.
type VerifiedAdmission struct {
	Ticket         string    `json:"ticket"` // the queue ticket's id
	EventID        string    `json:"event_id"`
	Entrant        string    `json:"entrant"` // hex of the holder's hash
	Tier           string    `json:"tier,omitempty"`
	Channel        string    `json:"channel,omitempty"` // whose presale has admitted the holder
	SessionStarted bool      `json:"session_started"`
	ExpiresAt      time.Time `json:"expires_at"`               // the end of the session or, before it has begun, the latest time to begin it
	SessionEndsAt  time.Time `json:"session_ends_at,omitzero"` // with Session or Idle: the latest that ExpiresAt can become
	ServerTime     time.Time `json:"server_time"`
}

// VerifyAdmission checks whether an admission token is valid now. Errors: ErrAdmissionRequired, ErrAdmissionInvalid,
// ErrAdmissionForeign, ErrAdmissionExpired, ErrAdmissionReplayed, ErrAdmissionInUse, ErrNoWaitingRoom, ErrUnknownEvent,
// *InvalidError, and read errors; with Start, Session or Idle also consensus errors.
func (rooms *Rooms) VerifyAdmission(ctx context.Context, r VerifyRequest) (VerifiedAdmission, error) {
	e := instanceOf(rooms.eng)
	if err := cmp.Or(e.check(ctx), r.check()); err != nil {
		return VerifiedAdmission{}, err
	}
	v, err := e.verifyAdmission(ctx, &r)
	e.metrics.Admission(err)
	return v, err
}

func (e *instance) verifyAdmission(ctx context.Context, r *VerifyRequest) (none VerifiedAdmission, err error) {
	ref, general, err := e.eventRoom(ctx, r.EventID)
	switch {
	case err != nil:
		return none, err
	case r.Token == "":
		return none, ErrAdmissionRequired
	}
	if r.HolderID != "" {
		r.HolderID, err = CanonicalHolderID(r.HolderID)
		if err != nil {
			return none, err
		}
	}

	line, err := general.Issuer(ctx, r.Token)
	if err != nil {
		return none, err
	}
	if err := e.replicas.AwaitFreshness(ctx, line.Group); err != nil {
		return none, err
	}
	admission, err := line.Read(ctx, ref.ID, r.HolderID, r.Token)
	if err == nil && line.Channel != "" {
		err = checkPresaleAdmission(ctx, ref, line, general.Night, admission.Ticket)
	}
	if err != nil {
		return none, err
	}

	// Visit binds the admission to the browser and applies the idle time. Enter only begins the session.
	deadline := admission.Deadline
	started := admission.State == waitroom.InShop
	var sessionEnd time.Time
	switch {
	case r.Session != "" || r.Idle != 0:
		var lastEnd int64
		deadline, lastEnd, err = line.Visit(ctx, &admission, ref.No, r.Session, r.Idle.Milliseconds())
		if err != nil {
			return none, err
		}
		started = true
		sessionEnd = unixMilli(lastEnd)
	case r.Start && !admission.InSession():
		deadline, err = line.Enter(ctx, admission.Ticket, ref.No)
		if err != nil {
			return none, err
		}
		started = true
	case deadline <= admission.Now && started:
		return none, ErrAdmissionReplayed // the log has not ended the session yet
	case deadline <= admission.Now:
		return none, ErrAdmissionExpired
	}
	return VerifiedAdmission{
		Ticket: line.TicketID(admission.Ticket), EventID: ref.ID, Entrant: hex.EncodeToString(admission.Entrant[:]), Tier: line.Tier(admission.Lane), Channel: line.Channel,
		SessionStarted: started, ExpiresAt: unixMilli(deadline), SessionEndsAt: sessionEnd, ServerTime: unixMilli(admission.Now),
	}, nil
}

// checkPresaleAdmission accepts an admission from a channel's line only for a wanted event whose presale is running. A shop with
// its own inventory cannot limit a buyer to a channel's seats, so the line would otherwise be a way to skip the general one.
func checkPresaleAdmission(ctx context.Context, ref *catalog.Event, room *queue.Room, night int, ticket uint32) error {
	view, err := room.ReadTicket(ctx, ticket)
	if err != nil {
		return err
	}
	running := func(p inventory.Presale) bool {
		begun := p.From <= view.Now
		reachedOwnEnd := p.Until != 0 && view.Now >= p.Until
		ended := reachedOwnEnd || view.Now >= ref.Settings.Onsale() // the general sale ends every presale
		return p.Channel == room.Channel && begun && !ended
	}
	wantsNight := view.Ticket.Wanted.Set()>>night&1 != 0
	if !wantsNight || !slices.ContainsFunc(ref.Settings.StoredPresales(), running) {
		return fmt.Errorf("%w: it is from the line of a channel, and not for a presale of %s that is running", ErrAdmissionForeign, ref.ID)
	}
	return nil
}

// Draw has the public data of a waiting room's draw, with which anyone can verify it: Commitment is SHA-256(Seed), and
// Digest is the SHA-256 of all entrants' 16 bytes in the order of WriteEntrants. Before the draw only Commitment is
// set.
type Draw struct {
	Commitment string     `json:"commitment"` // hex; public from the beginning
	Done       bool       `json:"done"`
	Seed       string     `json:"seed,omitempty"`    // hex
	Entropy    string     `json:"entropy,omitempty"` // hex; added when the lobby had closed. Draws from before cluster version 19 have none
	Digest     string     `json:"digest,omitempty"`  // hex
	Entrants   int        `json:"entrants"`          // how many took part
	At         *time.Time `json:"at,omitempty"`      // when the draw began
}

// DrawOf returns the draw of an event's waiting room. Errors: ErrUnknownEvent, ErrNoWaitingRoom, and read errors.
func (rooms *Rooms) DrawOf(ctx context.Context, eventID string) (Draw, error) {
	e := instanceOf(rooms.eng)
	_, room, err := e.eventLine(ctx, eventID)
	if err != nil {
		return Draw{}, err
	}
	if err := e.replicas.AwaitFreshness(ctx, room.Group); err != nil {
		return Draw{}, err
	}
	var info waitroom.DrawInfo
	if err := room.View(func(r *waitroom.Room, _ int64) { info = r.Draw() }); err != nil {
		return Draw{}, err
	}
	draw := Draw{Commitment: hex.EncodeToString(info.Commitment[:]), Done: info.Done}
	if info.Done {
		at := unixMilli(info.At)
		draw.Seed = hex.EncodeToString(info.Seed[:])
		draw.Entropy = hex.EncodeToString(info.Entropy.Bytes())
		draw.Digest = hex.EncodeToString(info.Digest[:])
		draw.Entrants = int(info.Entrants)
		draw.At = &at
	}
	return draw, nil
}

const entrantsAtOnce = 4096

// WriteEntrants writes the participants of the draw as CSV with a header line: entrant (hex of its 16
// bytes), tier, place. Rows are in the order of the tickets, which is also that of the draw's digest.
// Before the draw is done it returns ErrDrawNotDone.
func (rooms *Rooms) WriteEntrants(ctx context.Context, eventID string, w io.Writer) error {
	e := instanceOf(rooms.eng)
	if err := e.check(ctx); err != nil {
		return err
	}
	if w == nil {
		return input.Invalid("w", "is nil")
	}
	draw, err := e.Rooms().DrawOf(ctx, eventID)
	if err != nil {
		return err
	}
	if !draw.Done {
		return ErrDrawNotDone
	}
	_, room, err := e.eventLine(ctx, eventID)
	if err != nil {
		return err
	}

	// Copy in batches, so that the room is not locked while w is written.
	out := csv.NewWriter(w)
	if err := out.Write([]string{"entrant", "tier", "place"}); err != nil {
		return err
	}
	batch := make([]waitroom.DrawEntry, 0, entrantsAtOnce)
	for next := uint32(1); next != 0; {
		if err := ctx.Err(); err != nil {
			return err
		}
		batch = batch[:0]
		if err := room.View(func(line *waitroom.Room, _ int64) {
			next = line.Entrants(next, entrantsAtOnce, func(entry waitroom.DrawEntry) { batch = append(batch, entry) })
		}); err != nil {
			return err
		}
		for _, entry := range batch {
			if err := out.Write([]string{hex.EncodeToString(entry.ID[:]), room.Tier(entry.Lane), strconv.Itoa(int(entry.Ordinal))}); err != nil {
				return err
			}
		}
	}
	out.Flush()
	return out.Error()
}
