package engine

import (
	"cmp"
	"context"
	"encoding/hex"
	"fmt"
	"slices"
	"time"

	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/queue"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/waitroom"
)

// This file verifies admission tokens for shops. An admission is a buyer's permission from the waiting room to enter the shop. It
// must be used before a deadline; its first use begins the session, which has a deadline of its own.

// VerifyRequest asks whether an admission token is valid. It is for shops that sell without Usher and use
// only its waiting room.
type VerifyRequest struct {
	EventID  string
	HolderID string // as in JoinRequest; empty: do not check the holder
	Token    string // Place.AdmissionToken
	Start    bool   // also begin the session, if it has not begun
	// Session is the shop's id for one browser, of up to 128 bytes. The first one begins the session and binds the admission, and
	// any other then gets ErrAdmissionInUse. Empty: do not check it.
	Session string
	// Idle begins the session, and ends it after this time, 1 s…24 h, unless another call with Idle comes. The session never lasts
	// longer than WaitingRoom.SessionSeconds. 0: its end stays as it is.
	Idle time.Duration
}

func (r *VerifyRequest) check() error {
	if r.Idle != 0 && (r.Idle < time.Second || r.Idle > 24*time.Hour) {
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
func (eng *Engine) VerifyAdmission(ctx context.Context, r VerifyRequest) (VerifiedAdmission, error) {
	e := instanceOf(eng)
	if err := cmp.Or(e.check(ctx), r.check()); err != nil {
		return VerifiedAdmission{}, err
	}
	v, err := e.verifyAdmission(ctx, &r)
	e.metrics.Admission(err)
	return v, err
}

// verifyAdmission does the work of VerifyAdmission, apart from its first checks and its metric.
func (e *instance) verifyAdmission(ctx context.Context, r *VerifyRequest) (v VerifiedAdmission, err error) {
	ref, general, err := e.eventRoom(ctx, r.EventID)
	switch {
	case err != nil:
		return v, err
	case r.Token == "":
		return v, ErrAdmissionRequired
	}
	if r.HolderID != "" {
		r.HolderID, err = CanonicalHolderID(r.HolderID)
		if err != nil {
			return v, err
		}
	}

	// Find the line that has issued the token, and check the token against the ticket's state there.
	room, err := general.Issuer(ctx, r.Token)
	if err != nil {
		return v, err
	}
	if err := e.replicas.AwaitFreshness(ctx, room.Group); err != nil {
		return v, err
	}
	s, err := room.Read(ctx, ref.ID, r.HolderID, r.Token)
	if err == nil && room.Channel != "" {
		err = checkPresaleAdmission(ctx, ref, room, general.Night, s.Ticket)
	}
	if err != nil {
		return v, err
	}

	// Begin or extend the session if the request asks for that. Otherwise only check the deadline.
	until := s.Deadline
	started := s.State == waitroom.InShop
	var sessionEnd time.Time
	switch {
	case r.Session != "" || r.Idle != 0:
		var lastEnd int64
		until, lastEnd, err = room.Visit(ctx, &s, ref.No, r.Session, r.Idle.Milliseconds())
		if err != nil {
			return v, err
		}
		started = true
		sessionEnd = unixMilli(lastEnd)
	case r.Start && !s.InSession():
		until, err = room.Enter(ctx, s.Ticket, ref.No)
		if err != nil {
			return v, err
		}
		started = true
	case until <= s.Now && started:
		return v, ErrAdmissionReplayed // the log has not ended the session yet
	case until <= s.Now:
		return v, ErrAdmissionExpired
	}
	return VerifiedAdmission{
		Ticket: room.TicketID(s.Ticket), EventID: ref.ID, Entrant: hex.EncodeToString(s.Entrant[:]), Tier: room.Tier(s.Lane), Channel: room.Channel,
		SessionStarted: started, ExpiresAt: unixMilli(until), SessionEndsAt: sessionEnd, ServerTime: unixMilli(s.Now),
	}, nil
}

// checkPresaleAdmission accepts an admission from a channel's line only during its presale at one of the ticket's nights. A shop with
// its own inventory cannot keep a buyer to a channel's seats, so the line would otherwise be a way past the general one.
func checkPresaleAdmission(ctx context.Context, ref *catalog.Event, room *queue.Room, night int, ticket uint32) error {
	s, err := room.ReadTicket(ctx, ticket)
	running := func(p inventory.Presale) bool {
		return p.Channel == room.Channel && p.From <= s.Now && s.Now < ref.Settings.Onsale() && (p.Until == 0 || s.Now < p.Until)
	}
	if err != nil {
		return err
	}
	wantsNight := s.Ticket.Wanted.Set()>>night&1 != 0 // the set has one bit for each of the room's events
	if !wantsNight || !slices.ContainsFunc(ref.Settings.StoredPresales(), running) {
		return fmt.Errorf("%w: it is from the line of a channel, and not for a presale of %s that is running", ErrAdmissionForeign, ref.ID)
	}
	return nil
}
