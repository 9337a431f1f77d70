package engine

import (
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/localtime"
	"github.com/usherhq/usher/engine/internal/core/queue"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/engine/progress"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/waitroom"
)

// QueueState is the state of a queue ticket.
type QueueState string

// The states of a queue ticket. The last two are final: to come back, a holder must join again.
const (
	QueueLobby    QueueState = "lobby"   // waits for the draw
	QueueWaiting  QueueState = "waiting" // waits in line
	QueueAdmitted QueueState = "admitted"
	QueueExpired  QueueState = "expired" // Reason: not_used, timed_out
	QueueLeft     QueueState = "left"    // Reason: left, booked
)

// Place is the current state of a queue ticket.
type Place struct {
	Ticket  string `json:"ticket"`   // the queue ticket's id: a secret, since it gives access to the admission
	EventID string `json:"event_id"` // the event to buy: the first wanted event with something left, or else the first wanted one
	// Events are the wanted events in order of preference. Only for the waiting room of a series.
	Events []string   `json:"events,omitempty"`
	State  QueueState `json:"state"`
	Reason string     `json:"reason,omitempty"` // why the state is expired or left
	Tier   string     `json:"tier,omitempty"`

	// Position counts from 1 in the order of admission, and Ahead is one less. Both are nil unless the
	// holder waits in line.
	Position      *int  `json:"position,omitempty"`
	Ahead         *int  `json:"ahead,omitempty"`
	ETA           *Span `json:"eta_seconds,omitempty"` // expected wait; nil if unknown
	RatePerMinute int   `json:"rate_per_minute"`       // how many holders are admitted in a minute

	Entrant string `json:"entrant"`               // hex of the holder's hash, as in the list of the draw
	Drawn   int    `json:"drawn_place,omitempty"` // original position in its tier, by draw or by arrival; it does not change when others leave

	OpensAt      *time.Time `json:"opens_at,omitempty"`      // when the sale begins, and with it the draw; nil: the waiting room is open since it was made
	Phase        string     `json:"phase"`                   // before, drawing, line
	Paused       bool       `json:"paused,omitempty"`        // nobody is admitted at the moment
	PausedReason string     `json:"paused_reason,omitempty"` // the operator's message to buyers
	Message      string     `json:"message,omitempty"`       // Room.Message, while the holder is in the lobby or in line
	NothingLeft  bool       `json:"nothing_left,omitempty"`  // nothing is left of the wanted events at the moment
	SaleOver     bool       `json:"sale_over,omitempty"`     // the sale of all wanted events has ended: nobody is admitted for them any more
	InLobby      int        `json:"in_lobby,omitempty"`      // how many holders wait for the draw
	Epoch        string     `json:"epoch,omitempty"`         // Room.Epoch, while the holder is in the lobby: whose published draw will have the place

	AdmissionToken string     `json:"admission_token,omitempty"` // for HoldRequest; empty until the holder is admitted
	ExpiresAt      *time.Time `json:"expires_at,omitempty"`      // the end of the session or, before it has begun, the latest time to begin it
	SessionStarted bool       `json:"session_started,omitempty"`
	ServerTime     time.Time  `json:"server_time"`

	New bool `json:"-"` // set by Join: the holder had no place before
}

// ProgressTicket returns what a progress document needs to know of the place.
func (p Place) ProgressTicket() progress.Ticket {
	t := progress.Ticket{Tier: p.Tier, Drawn: p.Drawn, Events: p.Events}
	if len(t.Events) == 0 {
		t.Events = []string{p.EventID}
	}
	return t
}

// Span is a time from now, between Low and High whole seconds.
type Span struct {
	Low  int `json:"low"`
	High int `json:"high"`
}

// QueuePlace returns the state of a queue ticket. Errors: ErrUnknownTicket, and read errors.
func (eng *Engine) QueuePlace(ctx context.Context, ticket string) (Place, error) {
	e := instanceOf(eng)
	room, n, err := e.findTicket(ctx, ticket)
	if err != nil {
		return Place{}, err
	}
	if err := e.replicas.AwaitFreshness(ctx, room.Group); err != nil {
		return Place{}, err
	}
	return e.placeOf(ctx, room, n)
}

// placeOf returns the state of a queue ticket on this process's replica.
func (e *instance) placeOf(ctx context.Context, room *queue.Room, n uint32) (Place, error) {
	s, err := room.ReadTicket(ctx, n)
	if err != nil {
		return Place{}, err
	}
	p, err := e.commonPlace(ctx, room, &s)
	setQueueTicket(&p, room, &s, n)
	return p, err
}

// commonPlace returns what is the same for all tickets of a room that want the same nights (events of the room).
func (e *instance) commonPlace(ctx context.Context, room *queue.Room, s *queue.TicketView) (p Place, err error) {
	info := &s.Room
	p = Place{
		RatePerMinute: queue.PerMinute(info), Phase: queue.PhaseNames[info.Phase], OpensAt: localtime.Optional(info.Config.OpensAt),
		ServerTime: unixMilli(s.Now),
	}
	if queue.IsPaused(info) {
		p.Paused, p.PausedReason = true, info.Reason
	}
	p.EventID, p.Events, err = e.wantedNights(ctx, room, info, s.Ticket.Nights)
	if !room.Shared() {
		p.Events = nil
	}
	return p, err
}

// setQueueTicket completes a result of commonPlace for ticket n.
func setQueueTicket(p *Place, room *queue.Room, s *queue.TicketView, n uint32) {
	t, info := &s.Ticket, &s.Room
	p.Ticket, p.Tier, p.Entrant = room.TicketID(n), room.Tier(t.Lane), hex.EncodeToString(t.Entrant[:])
	p.Drawn, p.NothingLeft, p.SaleOver = int(t.Place), !t.Possible, t.Over
	p.State, p.Reason = queueState(t.State)
	switch p.State {
	case QueueLobby:
		p.InLobby, p.Message, p.Epoch = int(info.InLobby), info.Message, hex.EncodeToString(info.Epoch[:])
	case QueueWaiting:
		p.Ahead, p.Position, p.Message = new(int(t.Position)-1), new(int(t.Position)), info.Message
	default:
		p.NothingLeft, p.SaleOver = false, false
	}
	p.ETA = (*Span)(queue.Estimate(s))
	if p.State == QueueAdmitted {
		p.ExpiresAt, p.SessionStarted = new(unixMilli(t.Deadline)), t.State == waitroom.InShop
		p.AdmissionToken = room.Token(info.KeyNo, n, t.Entrant, t.Deadline)
	}
}

// queueState converts a ticket's state in the log to the one in the API, with its reason.
func queueState(s waitroom.TicketState) (QueueState, string) {
	switch s {
	case waitroom.InLobby:
		return QueueLobby, ""
	case waitroom.Waiting:
		return QueueWaiting, ""
	case waitroom.Admitted, waitroom.InShop:
		return QueueAdmitted, ""
	case waitroom.Lapsed:
		return QueueExpired, "not_used"
	case waitroom.TimedOut:
		return QueueExpired, "timed_out"
	case waitroom.Finished:
		return QueueLeft, "booked"
	}
	return QueueLeft, "left"
}

// Line gives callers that follow many tickets of a waiting room cheap access to their positions. Each room
// has one Line, which needs no Close.
type Line struct {
	impl any // *roomLine, hidden to keep builds fast: see instance.go
}

type roomLine struct {
	e    *instance
	room *queue.Room
}

// Line returns the line of a queue ticket, and the ticket's number in it. Errors: ErrUnknownTicket, and read errors.
func (eng *Engine) Line(ctx context.Context, ticket string) (*Line, uint32, error) {
	e := instanceOf(eng)
	ctx = orBackground(ctx)
	room, n, err := e.findTicket(ctx, ticket)
	if err != nil {
		return nil, 0, err
	}
	if _, err := room.ReadTicket(ctx, n); err != nil {
		return nil, 0, err
	}
	return e.lineOf(room), n, nil
}

// lineOf returns the same *Line for the same room, so that callers can compare it.
func (e *instance) lineOf(room *queue.Room) *Line {
	line, _ := e.lines.LoadOrStore(room, &Line{&roomLine{e, room}})
	return line.(*Line)
}

// View calls fn while the waiting room is locked. fn must be quick, must not call methods of the engine,
// and must not keep v.
func (line *Line) View(fn func(v LineView)) error {
	if fn == nil {
		return input.Invalid("fn", "is nil")
	}
	return line.impl.(*roomLine).room.View(func(room *waitroom.Room, now int64) { fn(LineView{room, now}) })
}

// Place returns the state of ticket n, with its admission token once it is admitted.
func (line *Line) Place(ctx context.Context, n uint32) (Place, error) {
	l := line.impl.(*roomLine)
	return l.e.placeOf(ctx, l.room, n)
}

// LineView is the state of a line at one moment.
type LineView struct {
	room *waitroom.Room
	now  int64
}

// Version grows with every change of the waiting room and its tickets.
func (v *LineView) Version() uint64 { return v.room.Version() }

// Crowd returns how many holders wait for the draw, and how many wait in line.
func (v *LineView) Crowd() (lobby, line int) {
	info := v.room.Info(v.now)
	return int(info.InLobby), int(info.Waiting)
}

// At returns a ticket's state and its position, which is 0 unless the ticket waits in line. It takes O(log
// n) time and allocates nothing.
func (v *LineView) At(n uint32) (state QueueState, position int) {
	s, at, ok := v.room.State(n)
	if !ok {
		return QueueLeft, 0
	}
	state, _ = queueState(s)
	return state, int(at)
}

// LineOf returns the line of an event's waiting room. Errors: ErrUnknownEvent, ErrNoWaitingRoom, and read errors.
func (eng *Engine) LineOf(ctx context.Context, eventID string) (*Line, error) {
	e := instanceOf(eng)
	ctx = orBackground(ctx)
	_, room, err := e.eventRoom(ctx, eventID)
	if err != nil {
		return nil, err
	}
	return e.lineOf(room.Room), nil
}

// Number returns a queue ticket's number in this line; ok is false for a forged ticket and for one of
// another room.
//
//go:noinline
func (line *Line) Number(ticket string) (n uint32, ok bool) {
	return line.impl.(*roomLine).room.TicketNumber(ticket)
}

// Replicas returns the number of the line's replicas in this process.
//
//go:noinline
func (line *Line) Replicas() int { return len(line.impl.(*roomLine).e.replicas.Nodes()) }

// ViewReplica is View for replica i, 0…Replicas()-1, even if that replica is behind. Tests use it to
// compare replicas.
func (line *Line) ViewReplica(i int, fn func(v LineView)) error {
	l := line.impl.(*roomLine)
	g := l.e.replicas.Nodes()[i].Group(l.room.Group)
	return l.room.ViewIn(g, func(room *waitroom.Room, now int64) { fn(LineView{room, now}) })
}

// Admitted calls fn for each admission that is not over, in no order. deadline, in unix ms, is the end of
// the session if it has started, or else the latest time to start it.
func (v *LineView) Admitted(fn func(n uint32, deadline int64, started bool)) {
	v.room.EachAdmission(fn)
}

// Drawn reports whether the draw is done. It is also true if nobody took part.
func (v *LineView) Drawn() bool { return v.room.Info(v.now).Phase == waitroom.Line }

// Inside returns the number of admitted holders, including those who have not begun their session.
func (v *LineView) Inside() int {
	info := v.room.Info(v.now)
	return int(info.Admitted + info.InShop)
}

// Bytes estimates the memory of the line in this replica.
func (v *LineView) Bytes() int { return v.room.Bytes() }

// ETA returns the expected wait of ticket n. It is nil if the ticket does not wait in line, or if the wait
// is unknown.
func (v *LineView) ETA(n uint32) *Span {
	t, ok := v.room.Ticket(n, v.now)
	if !ok || t.State != waitroom.Waiting {
		return nil
	}
	return (*Span)(queue.Estimate(&queue.TicketView{Ticket: t, Room: v.room.Info(v.now), Now: v.now}))
}

// Ticket returns the id of ticket n.
//
//go:noinline
func (line *Line) Ticket(n uint32) string { return line.impl.(*roomLine).room.TicketID(n) }

// listNights returns the events that a ticket is for, as indexes in the room's list: first those with a
// preference, then the others in the room's order.
func listNights(n waitroom.Nights, events int) []int {
	out := n.Preferred()
	for night := range events {
		if (n.Set() == 0 || n.Set()>>night&1 == 1) && !slices.Contains(out, night) { // Set is a bit mask; 0 means all events
			out = append(out, night)
		}
	}
	return out
}

// nights converts the ids of the wanted events to the log's form.
func (e *instance) nights(ctx context.Context, room *catalog.Room, ids []string) (waitroom.Nights, error) {
	if len(ids) == 0 {
		return 0, nil
	}
	if len(ids) > waitroom.MaxNights {
		return 0, input.Invalid("nights", "%d events, at most %d are allowed", len(ids), waitroom.MaxNights)
	}
	wanted := make([]int, 0, len(ids))
	for i, id := range ids {
		field := fmt.Sprintf("nights[%d]", i)
		ref, err := e.catalog.Visible(ctx, id)
		if err != nil {
			return 0, err
		}
		if ref.Settings.WaitingRoom == nil {
			return 0, input.Invalid(field, "%s has no waiting room", id)
		}
		other, err := e.events.Room(ctx, ref)
		switch {
		case err != nil:
			return 0, err
		case other.Room != room.Room:
			return 0, input.Invalid(field, "%s has another waiting room", id)
		case slices.Contains(wanted, other.Night):
			return 0, input.Invalid(field, "%s is listed twice", id)
		}
		wanted = append(wanted, other.Night)
	}
	n, ok := waitroom.Prefer(wanted...)
	if !ok {
		return 0, fmt.Errorf("%w: events %v of a waiting room", ErrDamaged, wanted)
	}
	return n, nil
}

// wantedNights returns the ids of a ticket's events in order of preference. first is the first one with something left, or else
// the first of all. Deleted and unpublished events are left out; if there is no other, the first one stays.
func (e *instance) wantedNights(ctx context.Context, room *queue.Room, info *waitroom.RoomInfo, n waitroom.Nights) (first string, ids []string, err error) {
	list := listNights(n, len(info.Events))
	if len(list) == 0 {
		return "", nil, fmt.Errorf("%w: waiting room %s has no events", ErrDamaged, room.ID)
	}
	var shown []uint32
	for _, i := range list {
		ref, err := e.catalog.ByNumber(ctx, room.Group, info.Events[i])
		if err != nil && !errors.Is(err, ErrUnknownEvent) {
			return "", nil, err
		}
		if err == nil && !ref.Settings.Unpublished {
			shown, ids = append(shown, ref.No), append(ids, ref.ID)
		}
	}
	open, now := 0, e.replicas.Reader(room.Group).Now()
	switch {
	case len(shown) == 0:
		first, _, err = e.catalog.IDOf(ctx, room.Group, info.Events[list[0]])
		ids = []string{first}
	case len(shown) > 1:
		err = txn.Group(e.replicas, room.Group, func(s *shard.State) {
			open = slices.IndexFunc(shown, func(no uint32) bool {
				ev := s.Event(no)
				return ev != nil && !ev.SaleOver(now) && ev.HasSeatsLeft()
			})
		})
	}
	return ids[max(open, 0)], ids, err
}

// VerifyRequest asks whether an admission token is valid. It is for shops that sell without Usher and use
// only its waiting room.
type VerifyRequest struct {
	EventID  string
	HolderID string // as in JoinRequest; empty: do not check the holder
	Token    string // Place.AdmissionToken
	Start    bool   // also begin the session, if it has not begun
}

// VerifiedAdmission describes a valid admission.
type VerifiedAdmission struct {
	Ticket         string    `json:"ticket"` // the queue ticket's id
	EventID        string    `json:"event_id"`
	Entrant        string    `json:"entrant"` // hex of the holder's hash
	Tier           string    `json:"tier,omitempty"`
	SessionStarted bool      `json:"session_started"`
	ExpiresAt      time.Time `json:"expires_at"` // the end of the session or, before it has begun, the latest time to begin it
	ServerTime     time.Time `json:"server_time"`
}

// VerifyAdmission checks whether an admission token is valid now. Errors: ErrAdmissionRequired, ErrAdmissionInvalid,
// ErrAdmissionForeign, ErrAdmissionExpired, ErrAdmissionReplayed, ErrNoWaitingRoom, ErrUnknownEvent, and read errors;
// with Start also consensus errors.
func (eng *Engine) VerifyAdmission(ctx context.Context, r VerifyRequest) (VerifiedAdmission, error) {
	e := instanceOf(eng)
	if err := e.check(ctx); err != nil {
		return VerifiedAdmission{}, err
	}
	v, err := e.verifyAdmission(ctx, &r)
	e.metrics.Admission(err)
	return v, err
}

func (e *instance) verifyAdmission(ctx context.Context, r *VerifyRequest) (v VerifiedAdmission, err error) {
	ref, room, err := e.eventRoom(ctx, r.EventID)
	switch {
	case err != nil:
		return v, err
	case r.Token == "":
		return v, ErrAdmissionRequired
	}
	if r.HolderID != "" {
		if r.HolderID, err = CanonicalHolderID(r.HolderID); err != nil {
			return v, err
		}
	}
	if err := e.replicas.AwaitFreshness(ctx, room.Group); err != nil {
		return v, err
	}
	s, err := room.Read(ctx, ref.ID, r.HolderID, r.Token)
	if err != nil {
		return v, err
	}
	until, started := s.Deadline, s.State == waitroom.InShop
	switch {
	case r.Start && !s.InSession():
		if until, err = room.Enter(ctx, s.Ticket, ref.No); err != nil {
			return v, err
		}
		started = true
	case until <= s.Now && started:
		return v, ErrAdmissionReplayed // the log has not ended the session yet
	case until <= s.Now:
		return v, ErrAdmissionExpired
	}
	return VerifiedAdmission{
		Ticket: room.TicketID(s.Ticket), EventID: ref.ID, Entrant: hex.EncodeToString(s.Entrant[:]), Tier: room.Tier(s.Lane),
		SessionStarted: started, ExpiresAt: unixMilli(until), ServerTime: unixMilli(s.Now),
	}, nil
}
