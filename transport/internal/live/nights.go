package live

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/transport/internal/limits"
	"github.com/usherhq/usher/transport/internal/problem"
	"github.com/usherhq/usher/transport/internal/request"
)

// The map of a span or a package has a hub like that of an event, with the same frames. In place of the event's id, the hub and its
// frames have the map's name. The engine keeps no history of such a map, so the hub finds the changes by comparing two reads.

// A series has thousands of spans, and one sale changes many of their maps. So each map takes slots of limits.Budget.SpanMaps, from
// the share of the caller who follows it first. Later followers share the map, and take none.
const (
	seatsPerSlot         = 4096 // a larger map takes more slots, and counts as that many reads
	nightsReadsPerSecond = 4000 // for a whole server; beyond this, maps take turns
	nightsReadsBurst     = 1000
	// minSlotTime is how long a map keeps its slots at least. A caller's share thus also bounds how often it can open maps.
	minSlotTime = 8 * time.Second
)

// slotsOf returns how many slots a map with so many seats takes.
func slotsOf(seats int) int { return 1 + seats/seatsPerSlot }

// mapSlots is what one map has of the budget.
type mapSlots struct {
	grant *limits.Grant
	taken time.Time
}

// takeMapSlot takes the first slot of a map for the caller in ctx.
func takeMapSlot(ctx context.Context, pool *limits.Pool) (mapSlots, error) {
	grant, err := pool.Take(limits.PartyOf(engine.CallerFrom(ctx)), 1)
	return mapSlots{grant, time.Now()}, err
}

func (s mapSlots) release() { time.AfterFunc(minSlotTime-time.Since(s.taken), s.grant.Release) }

// nights is the subject of a subscription to a span or a package, as a frame has it.
type nights struct {
	EventID string `json:"event_id"`
	Through string `json:"through,omitempty"`
	Package string `json:"package,omitempty"`
}

// name returns what the map's frames have as event_id. No event has such an id.
func (n *nights) name() string {
	if n.Through != "" {
		return n.EventID + "/through/" + n.Through
	}
	return n.EventID + "/packages/" + n.Package
}

// readNights reads the fields that make a request about a span or a package. eventID is then the map's name.
func (req *clientFrame) readNights(subject *request.Fields) {
	n := nights{EventID: req.eventID, Through: subject.OptionalText("through"), Package: subject.OptionalText("package")}
	if n.Through == "" && n.Package == "" {
		return
	}
	if n.Through != "" && n.Package != "" {
		subject.Refuse("through", "cannot be combined with package")
	}
	if subject.Flag("heat", false) {
		subject.Refuse("heat", "is only for single events")
	}
	req.nights = &n
	req.eventID = n.name()
}

// subscribeNights is subscribe for a span or a package. It ignores the version that the client has, which always gets a snapshot.
func (c *conn) subscribeNights(ctx context.Context, req clientFrame) error {
	l := c.server
	if l.Tunnels == nil {
		if _, err := l.nightsVersion(ctx, req.nights); err != nil {
			return err
		}
	}
	h, err := l.attachNights(ctx, req.nights)
	if err != nil && l.maySeeMoreUpstream(ctx) && isRefusal(err) { // also if the upstream has no slots left for visitors
		return c.subscribeUpstream(ctx, req)
	}
	if err != nil {
		return err
	}
	s := &sub{conn: c, caller: c.ctx, id: req.id, hub: h}
	c.add(req.key(), s)
	c.addSeatSub(s)
	h.post(op{verb: join, sub: s})
	return nil
}

// nightsVersion reads a map without its seats, which shows whether the caller in ctx may see it.
func (l *Server) nightsVersion(ctx context.Context, n *nights) (*engine.SeatMap, error) {
	switch {
	case l.backend.Spans == nil, n.Package != "" && l.backend.PackageSeats == nil:
		return nil, problem.BadField("subscribe", "cannot have through or package on this server")
	case n.Package != "":
		return l.backend.PackageSeats(ctx, engine.PackageSeatsQuery{EventID: n.EventID, Name: n.Package, VersionOnly: true})
	}
	return l.backend.Spans().Seats(ctx, engine.SpanSeatsQuery{EventID: n.EventID, Through: n.Through, VersionOnly: true})
}

// maySeeMoreUpstream reports whether this is a gateway, whose upstream may show the caller in ctx what it refuses to visitors.
func (l *Server) maySeeMoreUpstream(ctx context.Context) bool {
	i := engine.CallerFrom(ctx).Identity
	return l.Tunnels != nil && (i == nil || i.Role != access.Nobody)
}

// isRefusal reports whether an error says that there is no such map for the caller, so that reading it again would not help.
func isRefusal(err error) bool {
	p := problem.Of(err)
	return p.Status < 500 && !p.Retryable && !errors.Is(err, context.Canceled)
}

// attachNights is attach for a span or a package.
func (l *Server) attachNights(ctx context.Context, n *nights) (*hub, error) {
	if h := l.join(n.name(), nil); h != nil {
		return h, nil
	}
	slots, err := takeMapSlot(ctx, l.limits.Budget.SpanMaps)
	if err != nil {
		return nil, err
	}
	m := &nightsMap{subject: n, slots: slots}
	ctx = engine.WithCaller(ctx, engine.Caller{})
	if err := l.openFeed(ctx, m); err != nil {
		slots.release()
		return nil, err
	}

	// Only the feed knows how large the map is.
	first, err := m.feed.Poll(ctx)
	if err == nil {
		err = slots.grant.Grow(slotsOf(first.Seats) - 1)
	}
	if err != nil {
		m.Close()
		return nil, err
	}
	h := newHub(l, n.name(), engine.Cursor{}, m)
	h.seats = m
	h.nights = m
	return l.join(n.name(), h), nil
}

// nightsFeed has the current map of a span or a package. A node's feed shows unpublished nights too, and a gateway's only what
// visitors see. One goroutine at a time calls its methods.
type nightsFeed interface {
	Signal() <-chan struct{}
	Close()
	// Poll returns a map that nobody changes any more.
	Poll(ctx context.Context) (*engine.SeatMap, error)
}

// openFeed connects a map to the engine or, on a gateway, to the upstream.
func (l *Server) openFeed(ctx context.Context, m *nightsMap) (err error) {
	n := m.subject
	if l.Tunnels != nil {
		upstream, err := openUpstreamFeed(ctx, l.Tunnels, n)
		m.feed = upstream
		m.stale = upstream.Stale
		return err
	}
	m.stale = l.backend.Stale
	if n.Package != "" {
		m.feed, err = l.backend.Spans().WatchPackage(ctx, engine.PackageSeatsQuery{EventID: n.EventID, Name: n.Package})
	} else {
		m.feed, err = l.backend.Spans().Watch(ctx, engine.SpanSeatsQuery{EventID: n.EventID, Through: n.Through})
	}
	return err
}

// tickNights is tick for a span or a package. If the map is gone, it ends all subscriptions, and the last of them ends the hub.
func (h *hub) tickNights() error {
	if err := h.server.nightsReads.WaitN(h.ctx, min(slotsOf(h.nights.current.Seats), nightsReadsBurst)); err != nil {
		return err
	}
	h.handleOps()
	err := h.advanceNights()
	upstreamLost := errors.Is(err, errUpstreamLost)
	if err == nil || !upstreamLost && !isRefusal(err) {
		return err
	}

	// Later subscribers get a new hub, since the map may come back.
	h.server.mu.Lock()
	h.server.forget(h)
	h.server.mu.Unlock()
	for _, s := range slices.Concat(h.pending, h.turns.all()) {
		if upstreamLost {
			s.conn.closeAfterCalls(CloseRestart, reasonUpstream)
		} else {
			h.dropFromNights(s, err)
		}
	}
	return nil
}

func (h *hub) advanceNights() error {
	if err := h.stale.look(h); err != nil {
		return err
	}
	m, err := h.nights.feed.Poll(h.ctx)
	if err != nil {
		return err
	}
	if err := h.dropOutsidersOfNights(m.Epoch); err != nil {
		return err
	}
	h.nights.set(m)
	return h.advance()
}

// dropOutsidersOfNights is dropOutsiders for a span or a package. A night cannot be unpublished without a new epoch.
func (h *hub) dropOutsidersOfNights(epoch string) error {
	if h.server.Tunnels != nil || epoch == h.nights.publicEpoch {
		return nil
	}
	readAs := func(caller engine.Caller) (*engine.SeatMap, error) {
		return h.server.nightsVersion(engine.WithCaller(h.ctx, caller), h.nights.subject)
	}
	if m, err := readAs(engine.Caller{Identity: &access.Identity{Role: access.Nobody}}); err == nil {
		if m.Epoch != epoch {
			return errEpochMoved
		}
		h.nights.publicEpoch = epoch
		return nil
	}
	for _, s := range slices.Concat(h.pending, h.turns.all()) {
		ctx, _ := h.server.callers.Now(s.caller) // with an error, it has a caller without a key
		m, err := readAs(engine.CallerFrom(ctx))
		switch {
		case err != nil && isRefusal(err):
			h.dropFromNights(s, err)
		case err != nil:
			return err
		case m.Epoch != epoch:
			return errEpochMoved
		}
	}
	return nil
}

// dropFromNights ends a subscription with an error. On a gateway, a client with credentials first tries to continue upstream.
func (h *hub) dropFromNights(s *sub, why error) {
	h.leave(s)
	go func() { // the connection's reader may be waiting for the engine
		c := s.conn
		c.following.Lock()
		defer c.following.Unlock()
		if c.subs[s.key] != s {
			return
		}
		ctx, cancel := context.WithTimeout(s.caller, askTimeout)
		defer cancel()
		req := clientFrame{id: s.id, eventID: h.eventID, text: subscribeFrame(s.id, h.nights.subject)}
		if c.server.maySeeMoreUpstream(ctx) && c.subscribeUpstream(ctx, req) == nil {
			return
		}
		c.unsubscribe(s.key)
		c.send(errorFrame(&s.id, why))
	}()
}
