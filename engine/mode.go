package engine

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/usherhq/usher/engine/heat"
	"github.com/usherhq/usher/engine/internal/metrics"
	"github.com/usherhq/usher/engine/internal/queue"
	"github.com/usherhq/usher/engine/internal/replicas"
	"github.com/usherhq/usher/engine/router"
	"github.com/usherhq/usher/raftfsm/clock"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/waitroom"
)

// readSignalsEvery is how often an event's signals are read for the router.
const readSignalsEvery = time.Second

// countEvery is how often the events around an event in its series are counted. The count scans the whole
// catalogue, and changes only when events are created.
const countEvery = time.Minute

// modeRouter finds the mode of claims. For ModeAuto it reads how contested the events are, and package
// router chooses.
type modeRouter struct {
	ctx       context.Context // ends when the engine is closed
	replicas  *replicas.Set
	catalogue *catalogue
	heat      *heat.Heat
	clock     clock.Clock
	table     *router.Table
	metrics   *metrics.Counts
	latency   latencies
}

// mode returns the mode of a claim: the request's or else that of its first event, or the router's choice
// for ModeAuto.
func (m *modeRouter) mode(refs []*eventRef, r *HoldRequest) (Mode, *Routing, error) {
	mode := r.mode(refs[0])
	switch {
	case mode == ModeAuto:
		return m.choose(refs, r)
	case !mode.known():
		return "", nil, &InvalidError{"mode", fmt.Sprintf("%q is not one of %s", mode, modeNames)}
	}
	return mode, nil, nil
}

// eventRouting is what the router remembers about an event.
type eventRouting struct {
	mu        sync.Mutex
	signalsAt time.Duration // when the signals were last read (monotonic); 0: never
	countedAt time.Duration // when the series' events were last counted
	shows     int
	state     router.State
	signals   router.Inputs // the last signals, without the fields about a request
}

// choose lets the router choose the mode. With several events, the most contested one counts.
func (m *modeRouter) choose(refs []*eventRef, r *HoldRequest) (Mode, *Routing, error) {
	var in router.Inputs
	var state router.State
	for i, ref := range refs {
		x, s, err := m.recentSignals(ref)
		if err != nil {
			return "", nil, err
		}
		if i == 0 || x.Contention > in.Contention {
			in, state = x, s
		}
	}
	in.Tier, in.Accept = r.Tier, string(r.Accept)
	if in.Accept == "" || r.hasVersions() {
		in.Accept = string(AcceptExact)
	}
	in.Nights, in.Party, in.NamedSeats = r.shape()
	for _, ref := range refs {
		in.WaitingRoom = in.WaitingRoom || ref.gated
	}
	d := router.Choose(&in, state, m.table)
	mode := Mode(d.Pattern)
	m.metrics.Route(mode.number())
	return mode, &Routing{Pattern: mode, Because: d.Because}, nil
}

// hasVersions reports whether the claim has versions that its caller read. Such a claim takes no substitutes.
func (r *HoldRequest) hasVersions() bool {
	return r.Expected != nil || r.IfVersion != nil ||
		slices.ContainsFunc(r.Items, func(it ItemRequest) bool { return it.Expected != nil || it.IfVersion != nil })
}

// shape returns what the router needs to know about a request.
func (r *HoldRequest) shape() (nights, party int, named bool) {
	one := func(seats []string, areas []AreaRequest, best *BestRequest) int {
		n := len(seats)
		for _, a := range areas {
			n += a.Quantity
		}
		if best != nil {
			n += best.Quantity
		}
		return n
	}
	if len(r.Items) == 0 {
		return 1, one(r.SeatIDs, r.Areas, r.Best), r.Best == nil
	}
	named = true
	for i := range r.Items {
		it := &r.Items[i]
		party = max(party, one(it.SeatIDs, it.Areas, it.Best))
		named = named && it.Best == nil
	}
	if r.AnyOf {
		return 1, party, named
	}
	return len(r.Items), party, named
}

// recentSignals returns an event's signals. It reads them at most once in readSignalsEvery.
func (m *modeRouter) recentSignals(ref *eventRef) (router.Inputs, router.State, error) {
	rt := &ref.routing
	now := m.clock.Monotonic()
	rt.mu.Lock()
	defer rt.mu.Unlock()
	if rt.signalsAt != 0 && now-rt.signalsAt < readSignalsEvery {
		return rt.signals, rt.state, nil
	}
	in, err := m.readSignals(ref)
	if err != nil {
		return in, rt.state, err
	}
	if in.Series && (rt.countedAt == 0 || now-rt.countedAt >= countEvery) {
		if rt.shows, err = m.showsAround(ref); err != nil {
			return in, rt.state, err
		}
		rt.countedAt = now
	}
	in.SeriesShows = rt.shows
	rt.signals, rt.signalsAt = in, now
	rt.state = router.Sense(&in, rt.state, now.Milliseconds(), m.table)
	return in, rt.state, nil
}

func (m *modeRouter) readSignals(ref *eventRef) (router.Inputs, error) {
	p := m.heat.Pulse(ref.heatKey())
	in := router.Inputs{
		Contention: p.Contention, Window: heat.HalfLife, AttemptRate: p.Rate, LatencyP99: m.latency.p99(),
		ShowTime: ref.settings.ShowTime != "", Series: ref.settings.Series != "",
	}
	err := m.replicas.Reader(ref.group).View(func(s *shard.State) {
		c := s.Event(ref.no).Counts()
		in.Free = int(c.Available)
		if total := c.Available + c.Held + c.Booked; total > 0 {
			in.Left = float64(c.Available) / float64(total)
		}
	})
	return in, err
}

// showsAround counts the events of the same series in the seven days around an event, itself included. A
// claim waits for it, so it does not complete interrupted creations.
func (m *modeRouter) showsAround(ref *eventRef) (int, error) {
	day, err := time.Parse(time.DateOnly, ref.settings.EventDate)
	if err != nil {
		return 0, err
	}
	week := EventFilter{Series: ref.settings.Series, From: day.AddDate(0, 0, -3).Format(time.DateOnly), To: day.AddDate(0, 0, 3).Format(time.DateOnly)}
	list, err := m.catalogue.list(&week)
	return len(slices.DeleteFunc(list, func(l listing) bool { return !l.Active })), err
}

const latencyKept = 256

// latencies has the durations of the latest routed claims on this node. Other claims are not timed: in a
// rush, reading the clock for each one costs too much.
type latencies struct {
	mu   sync.Mutex
	kept [latencyKept]time.Duration
	n    int
}

// startTimer starts timing a claim. The function that it returns stops the timer.
func (l *latencies) startTimer() func() {
	start := time.Now()
	return func() { l.add(time.Since(start)) }
}

func (l *latencies) add(d time.Duration) {
	l.mu.Lock()
	l.kept[l.n%latencyKept] = d
	l.n++
	l.mu.Unlock()
}

// p99 returns the 99th percentile of the kept durations; 0 if there are none.
func (l *latencies) p99() time.Duration {
	l.mu.Lock()
	list := slices.Clone(l.kept[:min(l.n, latencyKept)])
	l.mu.Unlock()
	if len(list) == 0 {
		return 0
	}
	slices.Sort(list)
	return list[(len(list)*99+99)/100-1]
}

// Admission decides in place of the waiting rooms whether a holder is admitted to an event. It is called
// concurrently, before the claim enters the log.
type Admission interface {
	// Admitted returns nil if the token admits the holder to the event now. The holder sees errors that
	// wrap ErrAdmissionInvalid, ErrAdmissionRequired, ErrAdmissionForeign, ErrAdmissionExpired or
	// ErrAdmissionReplayed.
	Admitted(ctx context.Context, eventID, holderID, token string) error
}

// claimAdmission is the admission that a claim has, with the waiting room that gave it.
type claimAdmission struct {
	ok     bool
	room   *queue.Room // nil: the event has no waiting room, or Config.Admission decided
	ticket uint32
	event  uint32 // the number of one of the room's events
	begun  bool   // the session has begun, as far as this replica knows
}

// passFor returns the proof of admission that a claim sends to a group; empty for groups other than the
// waiting room's.
func (a *claimAdmission) passFor(group int) waitroom.Pass {
	if a.room == nil || a.room.Group != group {
		return waitroom.Pass{}
	}
	return a.room.Pass(a.ticket)
}

// admit checks the claim's admission token. Neither the event nor the mode may need one; then the result is
// empty. admit does not begin the session: see beginSession.
func (e *Engine) admit(ctx context.Context, ref *eventRef, r *HoldRequest, mode Mode) (claimAdmission, error) {
	if !ref.gated && mode != ModeQueue {
		return claimAdmission{}, nil
	}
	a, err := e.checkAdmission(ctx, ref, r)
	if err != nil {
		e.metrics.Admission(err)
	}
	return a, err
}

func (e *Engine) checkAdmission(ctx context.Context, ref *eventRef, r *HoldRequest) (claimAdmission, error) {
	switch {
	case r.AdmissionToken == "":
		return claimAdmission{}, fmt.Errorf("%w: %s", ErrAdmissionRequired, ref.id)
	case e.cfg.Admission != nil:
		err := e.cfg.Admission.Admitted(ctx, ref.id, r.HolderID, r.AdmissionToken)
		return claimAdmission{ok: err == nil}, err
	case ref.settings.WaitingRoom == nil:
		return claimAdmission{}, fmt.Errorf("%w: %s has no waiting room", ErrAdmissionInvalid, ref.id)
	}
	return e.readAdmission(ctx, ref, r)
}

// beginSession begins the holder's session once the claim is valid. The log does so too when it grants the
// claim, but a claim that finds its seats taken must also count as the token's first use.
func (e *Engine) beginSession(ctx context.Context, a *claimAdmission) (err error) {
	if a.room != nil && !a.begun {
		_, err = a.room.Enter(ctx, a.ticket, a.event)
	}
	e.metrics.Admission(err)
	return err
}

// checkOneRoom refuses items that are in the waiting room's group but belong to another room: a claim can
// carry only one admission for a group.
func (c *claim) checkOneRoom() error {
	room := c.admission.room
	if room == nil {
		return nil
	}
	for _, ref := range c.refs {
		if of := ref.room.Load(); ref.group == room.Group && (of == nil || of.Room != room) {
			return fmt.Errorf("%w: %s does not belong to %s, and a claim can have only one admission", ErrAdmissionForeign, ref.id, room.ID)
		}
	}
	return nil
}

// readAdmission checks a token of the event's own waiting room. The log checks the ticket again when it
// decides the claim.
func (e *Engine) readAdmission(ctx context.Context, ref *eventRef, r *HoldRequest) (claimAdmission, error) {
	room, err := e.roomOf(ctx, ref)
	if err != nil {
		return claimAdmission{}, err
	}
	s, err := room.Read(ctx, ref.id, r.HolderID, r.AdmissionToken)
	a := claimAdmission{ok: true, room: room.Room, ticket: s.Ticket, event: ref.no, begun: s.InSession()}
	over := errors.Is(err, ErrAdmissionExpired) || errors.Is(err, ErrAdmissionReplayed)
	switch {
	case over && r.IdempotencyKey != "":
		// This may repeat a claim that was granted in time. The log knows that, and refuses all other
		// claims.
		a.begun = true
	case err != nil:
		return claimAdmission{}, err
	}
	return a, nil
}
