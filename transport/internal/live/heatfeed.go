package live

import (
	"errors"
	"maps"
	"slices"
	"time"

	"github.com/usherhq/usher/engine/heat"
	"github.com/usherhq/usher/internal/serving"
	"github.com/usherhq/usher/transport/internal/backend"
)

// Heat is how contested an event's seats are. A subscriber gets all of it once, and then its changes in rounds, about one a
// second. A client with a focus (the seats or section that it looks at) also gets a "look": the heat of exactly that focus.

// heatFeed serves the subscriptions that have asked for heat, on the hub's goroutine. A subscription that has lost a frame gets
// all of the heat again.
type heatFeed struct {
	subs    map[*seatSub]struct{}
	waiting map[*seatSub]struct{} // new, or with a new focus, and not served yet

	// These fields are set while there are subscriptions.
	frames  serving.HeatFrames
	ticker  *time.Ticker
	viewers int // how many clients look at the event, as last sent

	// asOf is the time of the last round's data, and is set only on a gateway. A focus that was set later waits for the next round.
	asOf time.Time

	due bool
}

// heatFollow records what a subscription has been sent. Once it is posted to a hub, only the hub's goroutine uses it.
type heatFollow struct {
	focus    heat.Focus
	hasFocus bool
	focusAt  time.Time // when the hub learned of focus

	upToDate   bool // the client was sent all of the heat and each change since
	lookSent   bool // the client has the look for its current focus
	look       heat.Look
	lookSentAt time.Time
}

func (f *heatFeed) sendUpdates(h *hub) error {
	switch {
	case len(f.subs) == 0:
		f.stop()
		return nil
	case f.frames == nil:
		err := f.start(h)
		if errors.Is(err, backend.ErrHeatPending) {
			return nil // a later tick tries again
		}
		if err != nil {
			return err
		}
	}

	// On a gateway, a round is due whenever newer heat has arrived.
	if delayed, ok := f.frames.(backend.DelayedHeat); ok {
		asOf := delayed.AsOf()
		f.due = asOf.After(f.asOf)
		f.asOf = asOf
	}
	if f.due {
		return f.sendToAll(h)
	}
	return f.serveWaiting(h)
}

func (f *heatFeed) sendToAll(h *hub) error {
	everybody := slices.Collect(maps.Keys(f.subs))
	looks, viewers, err := f.readLooks(everybody)
	if err != nil {
		return err
	}
	change := f.frames.Next()

	// On a crowded server, a change of the heat causes no write of its own, but waits for the subscriber's turn.
	deferred := h.server.Crowded()

	changed := len(change.Seats)+len(change.Sections) > 0 || viewers != f.viewers
	if changed {
		shared := textFrame("heat", appendHeatChange(nil, h.eventID, change, viewers))
		shared.deferred = deferred
		f.sendChange(everybody, shared)
	}
	f.viewers = viewers
	f.sendWholeHeat(h, everybody)

	// Deferred frames are written only in a turn. A new round makes all subscribers due for one, even if no seat has changed.
	looks.deferred = deferred
	sentLooks := looks.send(h.eventID)
	if deferred && (changed || sentLooks) {
		h.turns.round++
		h.wake()
	}
	clear(f.waiting)
	f.due = false
	return nil
}

// serveWaiting runs between two rounds.
func (f *heatFeed) serveWaiting(h *hub) error {
	if len(f.waiting) == 0 {
		return nil
	}
	waiting := slices.Collect(maps.Keys(f.waiting))
	f.sendWholeHeat(h, waiting)
	now := time.Now()
	waiting = slices.DeleteFunc(waiting, func(s *seatSub) bool { return now.Sub(s.heat.lookSentAt) < h.server.Timing.Heat })
	looks, _, err := f.readLooks(waiting)
	if err != nil {
		return err
	}
	looks.send(h.eventID)
	clear(f.waiting)
	return nil
}

// heatEvery is the minimum interval between two frames about an event's heat, and between two about a client's focus.
const heatEvery = time.Second

// C ticks when a round is due. It is nil while nobody follows the heat.
func (f *heatFeed) C() <-chan time.Time {
	if f.ticker == nil {
		return nil
	}
	return f.ticker.C
}

func (f *heatFeed) handleOp(s *seatSub, o op) {
	if s.heat == nil {
		return
	}
	if o.verb == join || o.verb == look {
		s.heat.focusAt = time.Now()
	}
	switch o.verb {
	case join:
		if f.subs == nil {
			f.subs = map[*seatSub]struct{}{}
			f.waiting = map[*seatSub]struct{}{}
		}
		f.subs[s] = struct{}{}
		f.waiting[s] = struct{}{}
	case leave:
		delete(f.subs, s)
		delete(f.waiting, s)
	case look:
		s.heat.focus = o.focus
		s.heat.hasFocus = o.hasFocus
		s.heat.lookSent = false
		if _, in := f.subs[s]; in {
			f.waiting[s] = struct{}{}
		}
		s.conn.send(okFrame(o.id)) // frames after this one are about the new focus
	}
}

func (f *heatFeed) sendChange(subs []*seatSub, change frame) {
	for _, s := range subs {
		if s.heat.upToDate {
			s.heat.upToDate = s.conn.sendHeat(&s.sub, change)
		}
	}
}

func (f *heatFeed) sendWholeHeat(h *hub, subs []*seatSub) {
	var all frame
	for _, s := range subs {
		if s.heat.upToDate {
			continue
		}
		if all.message == nil {
			all = textFrame("heat", appendHeatClasses(nil, h.eventID, f.frames.Classes(), f.frames.Sections(), f.viewers))
			all.fresh = true
		}
		s.heat.upToDate = s.conn.sendHeat(&s.sub, all)
	}
}

func (f *heatFeed) readLooks(subs []*seatSub) (looks lookBatch, viewers int, err error) {
	var foci []heat.Focus
	for _, s := range subs {
		heatCoversFocus := f.asOf.IsZero() || s.heat.focusAt.Before(f.asOf)
		if s.heat.hasFocus && heatCoversFocus {
			looks.subs = append(looks.subs, s)
			foci = append(foci, s.heat.focus)
		}
	}
	looks.heat, viewers, err = f.frames.Looks(foci)
	return looks, viewers, err
}

// lookBatch has the look of subs[i] in heat[i].
type lookBatch struct {
	subs     []*seatSub
	heat     []heat.Look
	deferred bool // updates of a look wait for the subscriber's turn
}

// send reports whether it sent any look.
func (b lookBatch) send(eventID string) bool {
	now := time.Now()
	frames := map[heat.Look]frame{}
	for i, s := range b.subs {
		look := b.heat[i]
		if s.heat.lookSent && s.heat.look == look {
			continue
		}
		f, ok := frames[look]
		if !ok {
			f = jsonFrame("heat", lookMessage{lookBody{eventID, look}})
			frames[look] = f
		}
		f.deferred = b.deferred && s.heat.lookSent // a buyer is waiting for the first look at a new focus
		s.heat.lookSent = s.conn.sendHeat(&s.sub, f)
		s.heat.look = look
		s.heat.lookSentAt = now
	}
	return len(frames) > 0
}

func (f *heatFeed) start(h *hub) error {
	frames, err := h.server.backend.HeatFrames(h.ctx, h.eventID)
	if err != nil {
		return err
	}
	_, f.viewers, err = frames.Looks(nil)
	if err != nil {
		return err
	}
	f.frames = frames
	f.ticker = time.NewTicker(h.server.Timing.Heat)
	return nil
}

// restart sends all of the heat again, for the chart that the event has now.
func (f *heatFeed) restart() {
	subs := f.subs
	f.stop()
	if len(subs) == 0 {
		return
	}
	f.subs = subs
	f.waiting = maps.Clone(subs)
	for s := range subs {
		s.heat.upToDate = false
		s.heat.lookSent = false
	}
}

func (f *heatFeed) stop() {
	if f.ticker != nil {
		f.ticker.Stop()
	}
	*f = heatFeed{}
}

type (
	lookMessage struct {
		Heat lookBody `json:"heat"`
	}
	lookBody struct {
		EventID string    `json:"event_id"`
		Focus   heat.Look `json:"focus"`
	}
)

func (c *conn) heatOf(req clientFrame) *heatFollow {
	if !req.heat {
		return nil
	}
	follow := &heatFollow{}
	if viewer := c.viewers[req.eventID]; viewer != nil {
		follow.focus = viewer.Focus()
		follow.hasFocus = true
	}
	return follow
}
