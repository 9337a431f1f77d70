package engine

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/publicid"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/raftfsm/outcome"
	"github.com/usherhq/usher/waitroom"
)

// JoinMany cuts its requests into commands, which a few goroutines build and commit in parallel.

const (
	maxJoinMany = 1 << 20
	// manyInFlight is how many joins of one call are pending at once, so that one command is hashed while others are written and
	// applied.
	manyInFlight = 4 * waitroom.MaxJoin
)

// Joined is the result of one join in JoinMany. It is a tenth of the size of a Place, to spare the garbage collector.
type Joined struct {
	// Ticket is the queue ticket's id. Many results share one long string, so use strings.Clone to keep only a few.
	Ticket string
	State  QueueState
	New    bool // the holder had no position before
}

// JoinMany joins many holders at once, at most 1,048,576. It is meant for imports and benchmarks. The
// EventID of each request must be empty or eventID, and it can have no channel, no Email and no VisitorAddress.
// Results are in the order of rs; the order of these
// holders in the line is not defined.
//
// After an error some holders may have joined, unless the outcome is OutcomeNotApplied. The call is safe
// to retry. With ErrRoomClosed the result is valid too: holders that got no position have an empty Ticket.
func (eng *Engine) JoinMany(ctx context.Context, eventID string, rs []JoinRequest) ([]Joined, error) {
	e := instanceOf(eng)
	_, room, err := e.eventRoom(ctx, eventID)
	if err != nil {
		return nil, err
	}
	if len(rs) > maxJoinMany {
		return nil, input.Invalid("entrants", "%d, at most %d are allowed", len(rs), maxJoinMany)
	}
	m := &manyJoins{e: e, room: room, eventID: eventID, rs: rs, perCommand: waitroom.MaxJoin, positions: make([]Joined, len(rs))}
	// Check everything cheap before the first command is sent.
	if err := m.check(); err != nil {
		return nil, err
	}
	if hasSeatRequests := m.perCommand == waitroom.MaxJoinRequests; hasSeatRequests {
		m.codec, err = e.readyCodec(ctx, room.Room)
		if err != nil {
			return nil, err
		}
	}

	var wg sync.WaitGroup
	for range m.commandsFor(min(manyInFlight, len(rs))) {
		wg.Go(func() { m.work(ctx) })
	}
	wg.Wait()

	if err := m.result(ctx); err != nil {
		return nil, err
	}
	if m.someRejected.Load() {
		return m.positions, m.rejection()
	}
	return m.positions, nil
}

type manyJoins struct {
	// Set before the workers start.
	e          *instance
	room       *catalog.Room
	eventID    string
	rs         []JoinRequest
	positions  []Joined // by request; each worker writes only those of its own commands
	perCommand int      // fewer if joins have requests for seats
	codec      *requestCodec

	next         atomic.Int64 // the next command to send
	sent         atomic.Int64 // commands applied
	someRejected atomic.Bool

	// mu guards the fields below.
	mu           sync.Mutex
	err          error
	maybeApplied bool
}

// check rejects what JoinMany does not support, and lowers perCommand if any join has a request for seats.
func (m *manyJoins) check() error {
	for i := range m.rs {
		r := &m.rs[i]
		if r.EventID != "" && r.EventID != m.eventID {
			return input.Invalid(fmt.Sprintf("entrants[%d].event_id", i), "%q is not the event %s", r.EventID, m.eventID)
		}
		if r.VisitorAddress.IsValid() {
			return input.Invalid(fmt.Sprintf("entrants[%d].visitor_address", i), "is accepted only by Join and JoinEach")
		}
		hasChannel := r.ChannelKey != "" || r.Channel != "" || len(r.Channels) > 0
		if hasChannel || r.Email != "" {
			return input.Invalid(fmt.Sprintf("entrants[%d]", i), "has a channel or an e-mail address, which need Join or JoinEach")
		}
		if r.Request != nil {
			m.perCommand = waitroom.MaxJoinRequests
		}

		// A full check of the holder id is expensive, and send makes it anyway.
		if r.HolderID == "" || len(r.HolderID) > input.MaxHolder {
			if _, err := CanonicalHolderID(r.HolderID); err != nil {
				return input.WithPath(fmt.Sprintf("entrants[%d].", i), err)
			}
		}
	}
	return nil
}

func (m *manyJoins) commandsFor(joins int) int { return (joins + m.perCommand - 1) / m.perCommand }

func (m *manyJoins) work(ctx context.Context) {
	for ctx.Err() == nil && !m.failed() {
		commandNo := int(m.next.Add(1) - 1)
		from := commandNo * m.perCommand
		if from >= len(m.rs) {
			return
		}
		to := min(from+m.perCommand, len(m.rs))
		if err := m.send(ctx, from, to); err != nil {
			m.fail(err)
			return
		}
		m.sent.Add(1)
	}
}

// entrantBuffers saves the page faults of new memory.
var entrantBuffers = sync.Pool{New: func() any { return new([waitroom.MaxJoin]waitroom.Entrant) }}

func (m *manyJoins) send(ctx context.Context, from, to int) error {
	buf := entrantBuffers.Get().(*[waitroom.MaxJoin]waitroom.Entrant)
	entrants := buf[:to-from]
	for i := range entrants {
		one, err := m.e.entrant(ctx, m.room, &m.rs[from+i], m.codec)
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
	return replicas.Applied(m.describe(joined, m.positions[from:to]))
}

func (m *manyJoins) join(ctx context.Context, entrants []waitroom.Entrant, from int) ([]waitroom.Joined, error) {
	if !m.room.Invited {
		return m.room.JoinAll(ctx, entrants)
	}
	invitees := make([]waitroom.Invitee, len(entrants))
	for i, one := range entrants {
		var err error
		invitees[i], err = inviteeOf(one, &m.rs[from+i])
		if err != nil {
			return nil, fmt.Errorf("usher: entrants[%d]: %w", from+i, err)
		}
	}
	return m.room.JoinInvitees(ctx, invitees)
}

func (m *manyJoins) count(n int, joined []waitroom.Joined, err error) {
	fresh := 0
	rejected := 0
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

func (m *manyJoins) describe(joined []waitroom.Joined, out []Joined) error {
	// Read the states first, because the view also brings the ciphers of the ids up to date.
	err := m.room.View(func(room *waitroom.Room, _ int64) {
		for i, got := range joined {
			if state, _, ok := room.State(got.Ticket); ok {
				out[i].State, _ = queueState(state)
			}
		}
	})

	// All ids are substrings of one string: a million small strings would cost more than their text.
	var ids strings.Builder
	ids.Grow(publicid.Len * len(joined))
	var id [publicid.Len]byte
	for _, got := range joined {
		m.room.PutTicketID(&id, got.Ticket)
		_, _ = ids.Write(id[:])
	}
	all := ids.String()
	for i, got := range joined {
		if got.Ticket != 0 {
			out[i].Ticket = all[publicid.Len*i : publicid.Len*(i+1)]
			out[i].New = got.New
		}
	}
	return err
}

func (m *manyJoins) failed() bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.err != nil
}

// fail makes all workers stop.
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
		if int(m.sent.Load()) == m.commandsFor(len(m.rs)) {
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

// rejection returns the error for holders without a position, which always matches ErrRoomClosed.
func (m *manyJoins) rejection() error {
	if m.room.Invited {
		return fmt.Errorf("%w, or some invitations are unknown or used", ErrRoomClosed)
	}
	if why := joinRejection(m.room, new(waitroom.Entrant)); !errors.Is(why, ErrRoomClosed) {
		return fmt.Errorf("%w: %w", ErrRoomClosed, why)
	}
	return ErrRoomClosed
}
