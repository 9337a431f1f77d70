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

// hub serves the subscriptions to one event, or to the combined map of a span or package. Other goroutines never touch its state,
// but post requests to its inbox.
type hub struct {
	server  *Server
	eventID string // the event's ID, or the name of the combined map
	seats   seatSource
	nights  *nightsMap      // nil for a single event
	watcher serving.Watcher // only the hub's goroutine replaces it
	ctx     context.Context
	stop    context.CancelFunc
	refs    int // guarded by Server.mu

	inbox[op]

	// Only the hub's goroutine uses the fields from here on.
	epoch     string
	version   uint64                // up to which the hub has read the seat changes
	areas     []engine.AreaFree     // at version; nil while unknown
	items     []engine.AreaCount    // the areas of the last snapshot, only for their IDs, which stay the same within an epoch
	turns     turns                 // the followers
	deltas    map[uint64]*broadcast // cached deltas that end at version, by the version at which they begin
	newcomers []*seatSub

	holds    holdSweep
	holders  holderFeed
	settings settingsFeed
	heat     heatFeed
	stale    staleFeed
}

// run ends with the last subscription, or when the engine closes. Ticks begin at least Limits.Tick apart, and all changes in
// between share a frame.
func (h *hub) run() {
	defer h.stop()
	defer func() { h.watcher.Close() }()
	defer h.heat.stop()
	h.stale = newStaleFeed(h.server.Timing.Stale)
	defer h.stale.ticker.Stop()
	for {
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

		start := time.Now()
		pause := h.server.limits.Tick
		err := h.tick()
		h.server.metrics.tick.Observe(time.Since(start).Seconds())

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

func (h *hub) tick() error {
	if h.nights != nil {
		return h.tickNights()
	}
	h.handleOps()

	// The warning of a lost leader comes first, because the other reads may then fail.
	if err := h.stale.check(h); err != nil {
		return err
	}

	if err := h.dropOutsiders(); err != nil {
		return err
	}
	if err := h.advance(); err != nil {
		return err
	}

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

const reasonClosing = "the engine is closing"

const reasonDeleted = "the event was deleted"

// errEpochMoved means that the event was restored while the hub read it. The hub then reads it again.
var errEpochMoved = errors.New("live: the event has another epoch now")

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

	priority priority

	// The arguments of look.
	focus    heat.Focus
	hasFocus bool
	id       uint64 // the id of the client's request, to which the hub responds
}

type verb uint8

const (
	join   verb = iota
	rejoin      // the subscription lost frames and needs a snapshot
	leave
	look
	prioritize
	hurry // the client has changed seats, and must see the result without waiting for its turn
)

const hubRetry = time.Second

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

// closeAll makes all subscribers reconnect, because this hub will send nothing more.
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

func (h *hub) leave(s *seatSub) {
	if h.turns.remove(s) {
		return
	}
	if i := slices.Index(h.newcomers, s); i >= 0 {
		h.newcomers = slices.Delete(h.newcomers, i, i+1)
	}
}
