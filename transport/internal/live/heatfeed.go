package live

import (
	"errors"
	"maps"
	"slices"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/transport/internal/backend"
)

// heatEvery is the minimum interval between two frames about an event's heat, and between two about a client's focus.
const heatEvery = time.Second

// heatFeed sends an event's heat (how contested its seats are) to the followers that asked for it. A client's focus is the seats
// or section that it views, and a "look" is the heat of that focus. A round is the periodic update of all followers. A hub owns
// it. Invariant between ticks: a subscription that is upToDate, and has not missed a frame since, has been sent everything that
// frames has returned.
type heatFeed struct {
	subs    map[*sub]struct{}
	waiting map[*sub]struct{} // those of subs that have joined, or have a new focus, and were not served yet

	// Set while there are subs.
	frames  backend.HeatFrames
	ticker  *time.Ticker
	viewers int       // how many look at the event, as last sent
	asOf    time.Time // of the last round, if frames is a backend.DelayedHeat; a later focus waits for the next round

	due bool // a round for all followers is due
}

// C returns the channel that ticks when a round is due. It is nil while nobody follows the heat.
func (f *heatFeed) C() <-chan time.Time {
	if f.ticker == nil {
		return nil
	}
	return f.ticker.C
}

// handleOp does what an op means for the heat.
func (f *heatFeed) handleOp(o op) {
	s := o.sub
	if s.heat == nil {
		return
	}
	if o.verb == join || o.verb == look {
		s.heat.focusAt = time.Now()
	}
	switch o.verb {
	case join:
		if f.subs == nil {
			f.subs = map[*sub]struct{}{}
			f.waiting = map[*sub]struct{}{}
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
		s.conn.send(jsonFrame("ok", okMessage{o.id, true})) // frames after this one are about the new focus
	}
}

// sendUpdates is called in each tick of the hub. Newcomers get all of the heat, and clients with a new focus get how
// contested it is. When a round is due, all followers get what has changed.
func (f *heatFeed) sendUpdates(h *hub) error {
	switch {
	case len(f.subs) == 0:
		f.stop()
		return nil
	case f.frames == nil:
		if err := f.start(h); errors.Is(err, backend.ErrHeatPending) {
			return nil
		} else if err != nil {
			return err
		}
	}
	if delayed, ok := f.frames.(backend.DelayedHeat); ok { // the upstream's responses set the pace, so that none waits for the ticker
		asOf := delayed.AsOf()
		f.due = asOf.After(f.asOf)
		f.asOf = asOf
	}
	if f.due {
		return f.sendToAll(h)
	}
	return f.serveWaiting(h)
}

// sendToAll is the round for all followers, once in Timing.Heat. While the Server is Crowded, its frames wait for each follower's
// turn; see turns.go.
func (f *heatFeed) sendToAll(h *hub) error {
	everybody := slices.Collect(maps.Keys(f.subs))
	sights, viewers, err := f.readLooks(everybody)
	if err != nil {
		return err
	}
	change := f.frames.Next()
	deferred := h.server.Crowded()
	changed := len(change.Seats)+len(change.Sections) > 0 || viewers != f.viewers
	if changed {
		shared := textFrame("heat", appendHeatChange(nil, h.eventID, change, viewers))
		shared.deferred = deferred
		f.sendChange(everybody, shared)
	}
	f.viewers = viewers
	f.sendWholeHeat(h, everybody)
	if sent := sights.send(h.eventID, deferred); deferred && (changed || sent) {
		h.turns.round++
		h.ring()
	}
	clear(f.waiting)
	f.due = false
	return nil
}

// serveWaiting serves the subscriptions in waiting between two rounds. A subscription that was sent a look less than
// Timing.Heat ago waits for the next round.
func (f *heatFeed) serveWaiting(h *hub) error {
	if len(f.waiting) == 0 {
		return nil
	}
	waiting := slices.Collect(maps.Keys(f.waiting))
	f.sendWholeHeat(h, waiting)
	now := time.Now()
	waiting = slices.DeleteFunc(waiting, func(s *sub) bool { return now.Sub(s.heat.lookSentAt) < h.server.Timing.Heat })
	sights, _, err := f.readLooks(waiting)
	if err != nil {
		return err
	}
	sights.send(h.eventID, false)
	clear(f.waiting)
	return nil
}

// sendChange sends a change to the subscriptions that have everything before it.
func (f *heatFeed) sendChange(subs []*sub, change frame) {
	for _, s := range subs {
		if s.heat.upToDate {
			s.heat.upToDate = s.conn.sendHeat(s, change)
		}
	}
}

// sendWholeHeat sends all of the heat to the subscriptions that are not up to date.
func (f *heatFeed) sendWholeHeat(h *hub, subs []*sub) {
	var all frame // made when the first follower needs it
	for _, s := range subs {
		if s.heat.upToDate {
			continue
		}
		if all.message == nil {
			all = textFrame("heat", appendHeatClasses(nil, h.eventID, f.frames.Classes(), f.frames.Sections(), f.viewers))
			all.fresh = true
		}
		s.heat.upToDate = s.conn.sendHeat(s, all)
	}
}

// readLooks reads how contested the seats are that each subscription looks at, and how many clients look at the event.
func (f *heatFeed) readLooks(subs []*sub) (seatHeats, int, error) {
	var v seatHeats
	var foci []engine.HeatFocus
	for _, s := range subs {
		if s.heat.hasFocus && (f.asOf.IsZero() || s.heat.focusAt.Before(f.asOf)) {
			v.subs, foci = append(v.subs, s), append(foci, s.heat.focus)
		}
	}
	var viewers int
	var err error
	v.heat, viewers, err = f.frames.Looks(foci)
	return v, viewers, err
}

// seatHeats says how contested the seats are that subscriptions look at. heat[i] is for subs[i].
type seatHeats struct {
	subs []*sub
	heat []engine.HeatLook
}

// send sends each subscription its look, unless the client has it already. Equal looks share a frame. It reports whether there
// were any.
func (v seatHeats) send(eventID string, deferred bool) bool {
	now := time.Now()
	made := map[engine.HeatLook]frame{}
	for i, s := range v.subs {
		look := v.heat[i]
		if s.heat.lookSent && s.heat.look == look {
			continue
		}
		f, ok := made[look]
		if !ok {
			f = jsonFrame("heat", lookMessage{lookBody{eventID, look}})
			made[look] = f
		}
		f.deferred = deferred && s.heat.lookSent // a buyer is waiting for the first look at a new focus
		s.heat.lookSent = s.conn.sendHeat(s, f)
		s.heat.look = look
		s.heat.lookSentAt = now
	}
	return len(made) > 0
}

// start begins to read the event's heat, for the first follower.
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

// restart begins anew with the chart that the event has now: all followers get all of the heat again.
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
		EventID string          `json:"event_id"`
		Focus   engine.HeatLook `json:"focus"`
	}
)

// heatFollow is the part of a subscription that follows an event's heat. Once the subscription is posted to a hub, only
// the hub's goroutine uses it, except for missed.
type heatFollow struct {
	focus    engine.HeatFocus
	hasFocus bool      // focus is on something
	focusAt  time.Time // when the hub learned of focus

	upToDate   bool // the client was sent all of the heat and each change since
	lookSent   bool // the client was sent look
	look       engine.HeatLook
	lookSentAt time.Time

	missed bool // guarded by conn.mu: a heat frame was dropped, so the client needs all of the heat again
}

// heatOf returns the heat part of a new subscription, nil if the client did not ask for heat. The connection may
// already have a focus on the event.
func (c *conn) heatOf(req clientFrame) *heatFollow {
	if !req.heat {
		return nil
	}
	f := &heatFollow{}
	if v := c.viewers[req.eventID]; v != nil {
		f.focus = v.Focus()
		f.hasFocus = true
	}
	return f
}

// sendHeat queues a heat frame, unless half of the queue is in use: the other half is kept for seats. It returns false
// if the subscription missed a frame, now or before. The subscription then needs all of the heat, which a fresh frame
// has.
func (c *conn) sendHeat(s *sub, f frame) bool {
	f.sub = s
	f.heat = true
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.ending != nil || s.unsubscribed {
		return true
	}
	if s.heat.missed && !f.fresh {
		return false
	}
	if c.bytes > 0 && c.bytes+f.size > c.server.limits.QueueBytes/2 {
		s.heat.missed = true
		c.server.metrics.dropped.Inc()
		return false
	}
	s.heat.missed = false
	c.enqueue(f)
	return true
}

// dropHeatFrames drops all heat frames from a full queue. The caller holds mu.
func (c *conn) dropHeatFrames() {
	c.dropFrames(func(q frame) bool { return q.heat }, func(s *sub) { s.heat.missed = true })
}
