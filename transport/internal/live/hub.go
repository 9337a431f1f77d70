package live

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/transport/internal/backend"
)

const (
	// joinsPerTick bounds the newcomers of one tick, and sincesPerTick the different versions that they have. The
	// others are served in the next tick.
	joinsPerTick  = 1024
	sincesPerTick = 64
	// behindTicks is how many ticks a client with a newer version than this replica's waits for the replica: a second,
	// with ticks of 50 ms.
	behindTicks = 20
	// maxRecover is the number of changed seats above which a snapshot is shorter than a delta.
	maxRecover = 16384
	// hubRetry is the pause after an error of the engine.
	hubRetry = time.Second
)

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

// hub sends an event's changes to all its followers (subscriptions that are up to date). One goroutine reads each change once.
// Invariant between ticks: every follower has been sent the event up to exactly its own version of epoch, and the backlog has all
// changes from there to version.
type hub struct {
	server  *Server
	eventID string // or the name of a span or a package
	seats   seatSource
	nights  *nightsMap // nil for an event
	watcher backend.Watcher
	ctx     context.Context
	stop    context.CancelFunc
	refs    int // guarded by Server.mu

	inbox[op] // also wakes the hub for work left over from the last tick

	// Used only by the hub's goroutine.
	epoch    string
	version  uint64
	areas    []engine.AreaFree // all areas at version; nil while not known
	turns    turns
	deltas   map[uint64]*broadcast // to version, by the version at which they begin
	pending  []*sub                // not followers yet: they need a snapshot, or the changes since their version
	holds    holdSweep
	holders  holderFeed
	settings settingsFeed
	heat     heatFeed
	stale    staleFeed
}

// op is a request to a hub about one subscription.
type op struct {
	verb verb
	sub  *sub

	priority priority // only for prioritize

	// Only for look.
	focus    engine.HeatFocus
	hasFocus bool
	id       uint64 // of the client's frame
}

type verb uint8

const (
	join   verb = iota
	rejoin      // the subscription lost frames and needs a snapshot
	leave
	look // the client has a new focus
	prioritize
	hurry // see sub.hurry
)

func newHub(l *Server, eventID string, cursor engine.Cursor, w backend.Watcher) *hub {
	h := &hub{
		server:  l,
		eventID: eventID,
		seats:   l.backend,
		watcher: w,
		inbox:   newInbox[op](),
		epoch:   cursor.Epoch,
		version: cursor.Version,
		turns:   turns{prompt: map[*sub]prompt{}},
		deltas:  map[uint64]*broadcast{},
	}
	// A hub reads this replica's memory, and never waits for the leader.
	h.ctx, h.stop = context.WithCancel(engine.WithConsistency(l.ctx, engine.Local))
	return h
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
		case <-h.rung:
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
			h.ring()
		case err != nil && h.ctx.Err() == nil:
			h.server.log.Warn("an event's changes could not be read", "event_id", h.eventID, "error", err)
			pause = max(pause, hubRetry)
			h.ring()
		}
		if !wait(h.ctx, time.Until(start.Add(pause))) {
			return
		}
	}
}

// closeAll closes the websockets of all followers, because this hub will send nothing more.
func (h *hub) closeAll(reason string) {
	h.server.mu.Lock()
	h.server.forget(h)
	h.server.mu.Unlock()
	h.handleOps()
	for _, list := range [][]*sub{h.pending, h.holds.subs, h.holders.all(), h.settings.all()} {
		for _, s := range list {
			s.conn.close(CloseRestart, reason)
		}
	}
	for _, s := range h.turns.all() {
		s.conn.close(CloseRestart, reason)
	}
}

// tick reads the event's current version, and sends what is due.
func (h *hub) tick() error {
	if h.nights != nil {
		return h.tickNights()
	}
	h.handleOps()
	if err := h.stale.look(h); err != nil { // first, because the reads that follow may fail
		return err
	}
	if err := h.dropOutsiders(); err != nil {
		return err
	}
	if err := h.advance(); err != nil {
		return err
	}
	if err := h.holds.sweep(h.ctx, h.server.backend, h.ring); err != nil {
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

func (h *hub) handleOps() {
	for _, o := range h.take() {
		h.handleOp(o)
	}
}

func (h *hub) handleOp(o op) {
	h.heat.handleOp(o)
	switch {
	case o.verb == look: // concerns only the heat
	case o.verb == prioritize:
		h.setPriority(o.sub, o.priority)
	case o.verb == hurry:
		h.turns.makePrompt(o.sub)
	case o.sub.topic == topicHolder && o.verb == join:
		h.holders.add(h, o.sub)
	case o.sub.topic == topicHolder:
		h.holders.remove(o.sub)
	case o.sub.topic == topicSettings && o.verb == join:
		h.settings.add(o.sub)
	case o.sub.topic == topicSettings:
		h.settings.remove(o.sub)
	case o.sub.isSwept() && o.verb == join:
		h.holds.add(o.sub)
	case o.sub.isSwept():
		h.holds.remove(o.sub)
	case o.verb == leave:
		h.leave(o.sub)
	case o.verb == rejoin:
		if h.turns.remove(o.sub) { // otherwise it already waits for a snapshot, or has left
			o.sub.since = nil
			h.pending = append(h.pending, o.sub)
		}
	default:
		h.pending = append(h.pending, o.sub)
	}
}

// leave removes a subscription, whether it is a follower or pending.
func (h *hub) leave(s *sub) {
	if h.turns.remove(s) {
		return
	}
	if i := slices.Index(h.pending, s); i >= 0 {
		h.pending = slices.Delete(h.pending, i, i+1)
	}
}
