package engine

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/publicid"
	"github.com/usherhq/usher/engine/internal/core/queue"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/raftfsm/outcome"
	"github.com/usherhq/usher/waitroom"
)

// JoinRequest asks for a place in the waiting room of an event or of its series.
type JoinRequest struct {
	EventID  string
	HolderID string // 1–128 characters: see CanonicalHolderID
	// Tier is one of the room's tiers; empty: none. The engine does not verify that the holder belongs to
	// it.
	Tier string
	// Nights are the room's events that the holder wants, in order of preference, none twice. Only the
	// order of the first four is kept. Empty means all events.
	Nights []string
	// Invitation is the code of an invitation. Only rooms with WaitingRoom.InvitedOnly need and read it.
	Invitation string
}

// Join gives the holder a place in the event's waiting room, or returns the place that the holder has. It is safe to
// retry. Concurrent joins share log entries. Errors: *InvalidError, ErrUnknownEvent, ErrNoWaitingRoom, ErrSaleOver,
// ErrRoomClosed, ErrRoomFull, ErrInvitationRequired, ErrInvitationInvalid, ErrInvitationUsed, ErrOverloaded, and
// consensus errors.
func (eng *Engine) Join(ctx context.Context, r JoinRequest) (Place, error) {
	e := instanceOf(eng)
	ref, room, err := e.eventRoom(ctx, r.EventID)
	if err == nil && identityFrom(ctx).IsGuest() {
		r.Nights, err = e.guestNights(ctx, ref, identityFrom(ctx).Holder, r.Nights)
	}
	if err != nil {
		return Place{}, err
	}
	entrant, err := e.entrant(ctx, room, &r)
	if err != nil {
		return Place{}, err
	}
	var got waitroom.Joined
	guest, err := checkedGuest(ctx, room, entrant, &r)
	if err == nil {
		got, err = room.Join(ctx, guest)
	}
	if err == nil && got.Ticket == 0 {
		err = whyNoTicket(ctx, room, &guest)
	}
	e.metrics.Joins(1, countIf(got.New), err)
	if err != nil {
		return Place{}, err
	}
	if err := e.replicas.AwaitWrites(ctx, room.Group); err != nil {
		return Place{}, replicas.Applied(err)
	}
	p, err := e.placeOf(ctx, room.Room, got.Ticket)
	p.New = got.New
	return p, replicas.Applied(err)
}

// checkedGuest returns the guest to send to the log: the entrant plus, in an invitation-only room, its checked invitation.
func checkedGuest(ctx context.Context, r *catalog.Room, entrant waitroom.Entrant, q *JoinRequest) (waitroom.Guest, error) {
	if !r.Invited {
		return waitroom.Guest{Entrant: entrant}, nil
	}
	guest, err := guestOf(entrant, q)
	if err != nil {
		return guest, err
	}
	return guest, checkGuest(ctx, r, &guest)
}

// whyNoTicket returns the error for a guest to whom the log has given no ticket.
func whyNoTicket(ctx context.Context, r *catalog.Room, g *waitroom.Guest) error {
	if r.Invited { // perhaps somebody else has used the code meanwhile
		if err := checkGuest(ctx, r, g); err != nil {
			return err
		}
	}
	return joinRejection(r, g.Nights)
}

// checkGuest returns why a guest's code is rejected, or nil.
func checkGuest(ctx context.Context, r *catalog.Room, g *waitroom.Guest) error {
	err := r.CheckInvitation(ctx, g.Code, g.Holder)
	if errors.Is(err, ErrUnknownInvitation) {
		return ErrInvitationInvalid
	}
	return err
}

// guestOf adds the invitation to an entrant.
func guestOf(entrant waitroom.Entrant, q *JoinRequest) (waitroom.Guest, error) {
	if strings.TrimSpace(q.Invitation) == "" {
		return waitroom.Guest{}, ErrInvitationRequired
	}
	code, problem := queue.CleanCode(q.Invitation)
	if problem != "" {
		return waitroom.Guest{}, fmt.Errorf("%w: it %s", ErrInvitationInvalid, problem)
	}
	holder, err := CanonicalHolderID(q.HolderID)
	return waitroom.Guest{Entrant: entrant, Code: code, Holder: holder}, err
}

// joinRejection returns the reason why the room takes no new holders for these events.
func joinRejection(r *catalog.Room, n waitroom.Nights) error {
	why := ErrRoomClosed
	err := r.View(func(room *waitroom.Room, now int64) {
		if room.SaleOver(n, now) {
			why = ErrSaleOver
		}
	})
	return cmp.Or(err, why)
}

func countIf(b bool) int {
	if b {
		return 1
	}
	return 0
}

// entrant checks a request, and converts it to the log's form: the holder's hash, the tier's lane (0: none) and the wanted events.
func (e *instance) entrant(ctx context.Context, room *catalog.Room, q *JoinRequest) (waitroom.Entrant, error) {
	holder, err := CanonicalHolderID(q.HolderID)
	if err != nil {
		return waitroom.Entrant{}, err
	}
	lane := 0
	if q.Tier != "" {
		if lane = slices.Index(room.Tiers, q.Tier) + 1; lane == 0 {
			return waitroom.Entrant{}, input.Invalid("tier", "%q is not one of %q", q.Tier, room.Tiers)
		}
	}
	nights, err := e.nights(ctx, room, q.Nights)
	return waitroom.Entrant{ID: room.EntrantID(holder), Lane: uint8(lane), Nights: nights}, err
}

const (
	maxJoinMany = 1 << 20
	// manyInFlight is how many commands of one call are pending at once: one is being hashed while others
	// are written to disk and applied.
	manyInFlight = 4
)

// Joined is the result of one join in JoinMany. It is a tenth of the size of a Place, because a million
// Places would cost more garbage collection than all their joins.
type Joined struct {
	Ticket string // part of one string with all tickets: clone a few tickets to free the rest
	State  QueueState
	New    bool // the holder had no place before
}

// JoinMany joins many holders at once, at most 1,048,576. It is meant for imports and benchmarks. The
// EventID of each request must be empty or eventID. Results are in the order of rs; the order of these
// holders in the line is not defined.
//
// After an error some holders may have joined, unless the outcome is OutcomeNotApplied. The call is safe
// to retry. With ErrRoomClosed the result is valid too: holders that got no place have an empty Ticket.
func (eng *Engine) JoinMany(ctx context.Context, eventID string, rs []JoinRequest) ([]Joined, error) {
	e := instanceOf(eng)
	_, room, err := e.eventRoom(ctx, eventID)
	if err != nil {
		return nil, err
	}
	if len(rs) > maxJoinMany {
		return nil, input.Invalid("entrants", "%d, at most %d are allowed", len(rs), maxJoinMany)
	}
	m := &manyJoins{e: e, room: room, eventID: eventID, rs: rs, places: make([]Joined, len(rs))}
	// Check everything cheap before the first command is sent.
	if err := m.check(); err != nil {
		return nil, err
	}
	var wg sync.WaitGroup
	for range min(manyInFlight, m.commands()) {
		wg.Go(func() { m.work(ctx) })
	}
	wg.Wait()
	if err := m.result(ctx); err != nil {
		return nil, err
	}
	if m.someRejected.Load() {
		return m.places, m.rejection()
	}
	return m.places, nil
}

// manyJoins is the state of one call of JoinMany.
type manyJoins struct {
	e            *instance
	room         *catalog.Room
	eventID      string
	rs           []JoinRequest
	places       []Joined
	next         atomic.Int64 // number of the next command
	sent         atomic.Int64 // how many commands were applied
	someRejected atomic.Bool  // some holder got no place
	mu           sync.Mutex
	err          error // the first error
	maybeApplied bool  // a failed command may have been applied
}

// rejection returns ErrRoomClosed, which is also an ErrSaleOver if the sale of all the room's events has
// ended.
func (m *manyJoins) rejection() error {
	if m.room.Invited {
		return fmt.Errorf("%w, or some invitations are unknown or used", ErrRoomClosed)
	}
	if why := joinRejection(m.room, 0); !errors.Is(why, ErrRoomClosed) {
		return fmt.Errorf("%w: %w", ErrRoomClosed, why)
	}
	return ErrRoomClosed
}

func (m *manyJoins) check() error {
	for i := range m.rs {
		r := &m.rs[i]
		if r.EventID != "" && r.EventID != m.eventID {
			return input.Invalid(fmt.Sprintf("entrants[%d].event_id", i), "%q is not the event %s", r.EventID, m.eventID)
		}
		if r.HolderID == "" || len(r.HolderID) > input.MaxHolder {
			if _, err := CanonicalHolderID(r.HolderID); err != nil {
				return input.WithPath(fmt.Sprintf("entrants[%d].", i), err)
			}
		}
	}
	return nil
}

func (m *manyJoins) commands() int { return (len(m.rs) + waitroom.MaxJoin - 1) / waitroom.MaxJoin }

// work sends commands until none are left or one has failed.
func (m *manyJoins) work(ctx context.Context) {
	for ctx.Err() == nil && !m.failed() {
		i := int(m.next.Add(1)-1) * waitroom.MaxJoin
		if i >= len(m.rs) {
			return
		}
		if err := m.send(ctx, i, min(i+waitroom.MaxJoin, len(m.rs))); err != nil {
			m.fail(err)
			return
		}
		m.sent.Add(1)
	}
}

// entrantBuffers keeps the slices of finished commands for reuse: new memory costs page faults.
var entrantBuffers = sync.Pool{New: func() any { return new([waitroom.MaxJoin]waitroom.Entrant) }}

func (m *manyJoins) send(ctx context.Context, from, to int) error {
	buf := entrantBuffers.Get().(*[waitroom.MaxJoin]waitroom.Entrant)
	entrants := buf[:to-from]
	for i := range entrants {
		one, err := m.e.entrant(ctx, m.room, &m.rs[from+i])
		if err != nil {
			return input.WithPath(fmt.Sprintf("entrants[%d].", from+i), err)
		}
		entrants[i] = one
	}
	joined, err := m.join(ctx, entrants, from)
	m.count(len(entrants), joined, err)
	if err != nil {
		return err // do not reuse buf: the log may still be using it
	}
	entrantBuffers.Put(buf)
	if err := m.e.replicas.AwaitWrites(ctx, m.room.Group); err != nil {
		return replicas.Applied(err)
	}
	return replicas.Applied(m.describe(joined, m.places[from:to]))
}

// join sends the entrants of the requests from number from on.
func (m *manyJoins) join(ctx context.Context, entrants []waitroom.Entrant, from int) ([]waitroom.Joined, error) {
	if !m.room.Invited {
		return m.room.JoinAll(ctx, entrants)
	}
	guests := make([]waitroom.Guest, len(entrants))
	for i, one := range entrants {
		var err error
		if guests[i], err = guestOf(one, &m.rs[from+i]); err != nil {
			return nil, fmt.Errorf("usher: entrants[%d]: %w", from+i, err)
		}
	}
	return m.room.JoinGuests(ctx, guests)
}

func (m *manyJoins) count(n int, joined []waitroom.Joined, err error) {
	fresh, rejected := 0, 0
	for _, got := range joined {
		fresh += countIf(got.New)
		rejected += countIf(got.Ticket == 0)
	}
	m.e.metrics.Joins(n-rejected, fresh, err)
	if rejected > 0 {
		m.someRejected.Store(true)
		m.e.metrics.Joins(rejected, 0, ErrRoomClosed)
	}
}

// describe fills in the results of one command.
func (m *manyJoins) describe(joined []waitroom.Joined, out []Joined) error {
	// All ids are parts of one string: a million small strings would cost more than their text.
	var ids strings.Builder
	ids.Grow(publicid.Len * len(joined))
	var id [publicid.Len]byte
	for _, got := range joined {
		m.room.PutTicketID(&id, got.Ticket)
		_, _ = ids.Write(id[:]) // a strings.Builder returns no errors
	}
	all := ids.String()
	for i, got := range joined {
		if got.Ticket != 0 {
			out[i].Ticket, out[i].New = all[publicid.Len*i:publicid.Len*(i+1)], got.New
		}
	}
	return m.room.View(func(room *waitroom.Room, _ int64) {
		for i, got := range joined {
			if state, _, ok := room.State(got.Ticket); ok {
				out[i].State, _ = queueState(state)
			}
		}
	})
}

func (m *manyJoins) failed() bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.err != nil
}

func (m *manyJoins) fail(err error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.maybeApplied = m.maybeApplied || OutcomeOf(err) != OutcomeNotApplied
	m.err = cmp.Or(m.err, err)
}

// result returns the first error, with the outcome of the whole call.
func (m *manyJoins) result(ctx context.Context) error {
	err := m.err
	if err == nil {
		if int(m.sent.Load()) == m.commands() {
			return nil
		}
		err = ctx.Err()
	}
	if marked, ok := errors.AsType[*outcome.Error](err); ok {
		err = marked.Err
	}
	if m.maybeApplied || m.sent.Load() > 0 {
		return replicas.MaybeApplied(err)
	}
	return replicas.NotApplied(err)
}

// LeaveQueue gives up a place in the queue, or ends an admission. It is safe to retry. Errors: ErrUnknownTicket, and
// consensus errors.
func (eng *Engine) LeaveQueue(ctx context.Context, ticket string) error {
	e := instanceOf(eng)
	room, n, err := e.findTicket(ctx, ticket)
	if err != nil {
		return err
	}
	_, err = e.replicas.Commit(ctx, room.Group, &waitroom.Leave{Room: room.No, Ticket: n})
	return err
}
