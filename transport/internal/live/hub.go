package live

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/heat"
	"github.com/usherhq/usher/internal/serving"
)

// A hub is the goroutine that serves all subscribers of one event, so that each change is read once however many browsers
// watch. It works in ticks: something wakes it, it sends all that is due, and it pauses. Other goroutines never touch its
// state. They post requests (op) to its inbox.

// hub serves the subscriptions to one event, or to the combined seat map of several events that are sold together, such
// as the nights of a hotel stay.
//
// A follower is a subscription to seats that has had its first seat map. Under load, followers are not all served in each tick, so each has
// its own version: the last one that it was sent. turns.backlog keeps the changes that bring any follower from its version to the hub's.
type hub struct {
	server  *Server
	eventID string // the event's ID, or the name of the combined map
	seats   seatSource
	nights  *nightsMap      // the combined map; nil for a single event
	watcher serving.Watcher // signals when the event changes; only the hub's goroutine replaces it
	ctx     context.Context
	stop    context.CancelFunc // ends ctx, and with it the goroutine
	refs    int                // how many subscriptions use the hub; guarded by Server.mu

	inbox[op] // the hub also wakes itself through the inbox, for work that a tick has left over

	// The seats. Only the hub's goroutine uses the fields from here on.
	epoch     string                // versions are comparable only within one epoch; a restore from a backup changes it
	version   uint64                // up to which the hub has read the seat changes
	areas     []engine.AreaFree     // the free places of all standing areas at version; nil while unknown
	items     []engine.AreaCount    // the areas of the last snapshot, only for their IDs, which stay the same within an epoch
	turns     turns                 // the followers, which take turns at getting deltas (changes of seats) under load
	deltas    map[uint64]*broadcast // cached deltas that end at version, by the version at which they begin
	newcomers []*seatSub            // not followers yet: they need a snapshot, or the changes since their version

	// Everything else that clients can follow.
	holds    holdSweep    // single holds and waiting list entries
	holders  holderFeed   // what a holder has in the event
	settings settingsFeed // prices, date and cancellation
	heat     heatFeed     // how contested the seats are
	stale    staleFeed    // whether this server has lost its leader or upstream
}

// run is the hub's goroutine. It ends with the last subscription, or when the engine closes. Ticks begin at least
// Limits.Tick apart, and all changes in between share a frame.
func (h *hub) run() {
	defer h.stop()
	defer func() { h.watcher.Close() }()
	defer h.heat.stop()
	h.stale = newStaleFeed(h.server.Timing.Stale)
	defer h.stale.ticker.Stop()
	for {
		// Sleep until there is work, and note which work is due.
		select {
		case <-h.ctx.Done():
			return
		case <-h.server.backend.Done():
			h.closeAll(reasonClosing)
			return
		case <-h.watcher.Signal():
			h.holds.markAll()
			h.settings.due = true
		case <-h.holders.C():
			h.holders.due = true
		case <-h.heat.C():
			h.heat.due = true
		case <-h.stale.ticker.C:
			h.stale.due = true
			h.settings.due = true
		case <-h.woken:
		}

		// Do the work.
		start := time.Now()
		pause := h.server.limits.Tick
		err := h.tick()
		h.server.metrics.tick.Observe(time.Since(start).Seconds())

		// The hub ends if the engine or the event is gone. After other errors it tries again.
		switch {
		case errors.Is(err, engine.ErrClosed), errors.Is(err, engine.ErrOtherCluster):
			h.closeAll(reasonClosing)
			return
		case errors.Is(err, engine.ErrUnknownEvent): // clients reconnect, and are told so when they subscribe
			h.closeAll(reasonDeleted)
			return
		case errors.Is(err, errEpochMoved), errors.Is(err, engine.ErrEpochChanged):
			h.wake()
		case err != nil && h.ctx.Err() == nil:
			h.server.log.Warn("an event's changes could not be read", "event_id", h.eventID, "error", err)
			pause = max(pause, hubRetry)
			h.wake()
		}

		// Pause for the rest of the tick, so that changes accumulate.
		if !wait(h.ctx, time.Until(start.Add(pause))) {
			return
		}
	}
}

// tick handles the requests in the inbox, and then sends each kind of subscriber what is due. It stops at the first error.
func (h *hub) tick() error {
	if h.nights != nil {
		return h.tickNights()
	}
	h.handleOps()

	// Warn the subscribers if this server has lost its leader. That comes first, because the other reads may then fail.
	if err := h.stale.check(h); err != nil {
		return err
	}

	// If the event is unpublished, end the subscriptions of clients who may not see it. Then send the seat changes.
	if err := h.dropOutsiders(); err != nil {
		return err
	}
	if err := h.advance(); err != nil {
		return err
	}

	// Serve the other kinds of subscription.
	if err := h.holds.sweep(h.ctx, h.server.backend, h.wake); err != nil {
		return err
	}
	if err := h.settings.sendUpdates(h); err != nil {
		return err
	}
	if err := h.holders.sendUpdates(h); err != nil {
		return err
	}
	return h.heat.sendUpdates(h)
}

// reasonClosing is the close reason when the engine has ended.
const reasonClosing = "the engine is closing"

// reasonDeleted is the close reason when an event that the client follows was deleted.
const reasonDeleted = "the event was deleted"

// errEpochMoved means that the event was restored while the hub read it. The hub then reads it again.
var errEpochMoved = errors.New("live: the event has another epoch now")

// seatSource is where a hub reads seats: the backend, or a nightsMap.
type seatSource interface {
	SeatVersion(ctx context.Context, eventID string) (engine.Cursor, error)
	SeatMap(ctx context.Context, eventID string, minVersion uint64) (*engine.SeatMap, error)
	Changes(ctx context.Context, eventID string, since ...uint64) (engine.Changes, error)
	Stale(ctx context.Context, eventID string) (time.Duration, error)
}

// op is a request to a hub about one subscription. The verbs other than join and leave are only for a *seatSub.
type op struct {
	verb verb
	sub  subscription

	priority priority // the argument of prioritize

	// The arguments of look.
	focus    heat.Focus
	hasFocus bool   // the client looks at something
	id       uint64 // the id of the client's request, to which the hub responds
}

// verb says what an op asks of the hub.
type verb uint8

const (
	join       verb = iota // the subscription begins
	rejoin                 // the subscription lost frames and needs a snapshot
	leave                  // the subscription has ended
	look                   // the client looks at other seats now
	prioritize             // the client needs deltas more or less urgently now
	hurry                  // the client has changed seats, and must see the result without waiting for its turn
)

// hubRetry is the backoff after an error of the engine.
const hubRetry = time.Second

// newHub returns the hub of an event whose version is cursor. It does not start the goroutine.
func newHub(l *Server, eventID string, cursor engine.Cursor, watcher serving.Watcher) *hub {
	h := &hub{
		server:  l,
		eventID: eventID,
		seats:   l.backend,
		watcher: watcher,
		inbox:   newInbox[op](),
		epoch:   cursor.Epoch,
		version: cursor.Version,
		turns:   turns{prompt: map[*seatSub]prompt{}},
		deltas:  map[uint64]*broadcast{},
	}
	// A hub reads this replica's memory, and never waits for the leader.
	h.ctx, h.stop = context.WithCancel(engine.WithConsistency(l.ctx, engine.Local))
	return h
}

// closeAll closes the websockets of all subscribers, because this hub will send nothing more. Their clients reconnect.
func (h *hub) closeAll(reason string) {
	// Let later subscribers start a new hub, and take in the subscriptions that are still in the inbox.
	h.server.mu.Lock()
	h.server.forget(h)
	h.server.mu.Unlock()
	h.handleOps()

	closeConns(h.newcomers, reason)
	closeConns(h.holds.subs, reason)
	closeConns(h.holders.all(), reason)
	closeConns(h.settings.all(), reason)
	closeConns(h.turns.all(), reason)
}

// closeConns closes the websockets of subscriptions, with the code that tells their clients to reconnect.
func closeConns[S subscription](subs []S, reason string) {
	for _, s := range subs {
		s.common().conn.close(CloseRestart, reason)
	}
}

func (h *hub) handleOps() {
	for _, o := range h.take() {
		h.handleOp(o)
	}
}

// handleOp gives a request to the component that serves its kind of subscription.
func (h *hub) handleOp(o op) {
	joins := o.verb == join
	switch s := o.sub.(type) {
	case *seatSub:
		h.handleSeatOp(s, o)
	case *holderSub:
		if joins {
			h.holders.add(h, s)
		} else {
			h.holders.remove(s)
		}
	case *settingsSub:
		if joins {
			h.settings.add(s)
		} else {
			h.settings.remove(s)
		}
	case sweptSub:
		if joins {
			h.holds.add(s)
		} else {
			h.holds.remove(s)
		}
	}
}

func (h *hub) handleSeatOp(s *seatSub, o op) {
	h.heat.handleOp(s, o)
	switch o.verb {
	case join:
		h.newcomers = append(h.newcomers, s)
	case rejoin:
		// A subscription that is not a follower already waits for a snapshot, or has left.
		if wasFollower := h.turns.remove(s); wasFollower {
			s.since = nil
			h.newcomers = append(h.newcomers, s)
		}
	case leave:
		h.leave(s)
	case prioritize:
		h.setPriority(s, o.priority)
	case hurry:
		h.turns.makePrompt(s)
	case look: // concerns only the heat
	}
}

// leave removes a subscription to seats, whether it is a follower or a newcomer.
func (h *hub) leave(s *seatSub) {
	if h.turns.remove(s) {
		return
	}
	if i := slices.Index(h.newcomers, s); i >= 0 {
		h.newcomers = slices.Delete(h.newcomers, i, i+1)
	}
}
