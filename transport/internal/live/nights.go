package live

import (
	"context"
	"errors"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/transport/internal/limits"
	"github.com/usherhq/usher/transport/internal/problem"
	"github.com/usherhq/usher/transport/internal/request"
)

// The seat map of a span or a package combines the maps of its nights. Such a combined map has a hub and frames as an event has,
// under the map's name instead of an event's ID.

// subscribeNights always sends a snapshot, whatever version the client has. The caller holds c.following.
func (c *conn) subscribeNights(ctx context.Context, req clientFrame) error {
	server := c.server

	// A gateway cannot check the caller, and follows the map as a visitor.
	if server.Tunnels == nil {
		if _, err := server.nightsVersion(ctx, req.nights); err != nil {
			return err
		}
	}

	if err := c.allow(ctx, req, req.nights.EventID); err != nil {
		return err
	}

	// The upstream may still serve this caller a map that it refuses to visitors.
	mapHub, err := server.attachNights(ctx, req.nights)
	if err != nil && server.maySeeMoreUpstream(ctx) && isRefusal(err) {
		return c.subscribeUpstream(ctx, req)
	}
	if err != nil {
		return err
	}

	s := &seatSub{eventSub: c.newEventSub(req, mapHub)}
	c.add(req.key(), s)
	c.addSeatSub(s)
	mapHub.post(op{verb: join, sub: s})
	return nil
}

// attachNights is attach for a combined map.
func (l *Server) attachNights(ctx context.Context, subject *nights) (*hub, error) {
	if h := l.shareHub(subject.name(), nil); h != nil {
		return h, nil
	}

	// The first subscriber pays for the map. The feed serves all subscribers, so it is opened without this one's identity.
	slots, err := takeMapSlot(ctx, l.limits.Budget.SpanMaps)
	if err != nil {
		return nil, err
	}
	combined := &nightsMap{subject: subject, slots: slots}
	ctx = engine.WithCaller(ctx, engine.Caller{})
	if err := l.openFeed(ctx, combined); err != nil {
		slots.release()
		return nil, err
	}

	// Only the feed knows how large the map is, and so how many further slots it takes.
	first, err := combined.feed.Poll(ctx)
	if err == nil {
		err = slots.grant.Grow(slotsOf(first.Seats) - 1) // the first slot is taken already
	}
	if err != nil {
		combined.Close()
		return nil, err
	}

	h := newHub(l, subject.name(), engine.Cursor{}, combined)
	h.seats = combined
	h.nights = combined
	return l.shareHub(subject.name(), h), nil
}

// nights names a span, from EventID through the event Through, or a package of EventID's series.
type nights struct {
	EventID string `json:"event_id"`
	Through string `json:"through,omitempty"`
	Package string `json:"package,omitempty"`
}

// name returns the map's name, which its frames carry as event_id. No event has such an id.
func (n *nights) name() string {
	if n.Through != "" {
		return n.EventID + "/through/" + n.Through
	}
	return n.EventID + "/packages/" + n.Package
}

// A series has thousands of spans, and one sale changes many of their maps. So each map takes slots of limits.Budget.SpanMaps,
// from the share of the caller who follows it first.
const (
	seatsPerSlot         = 4096 // a larger map takes more slots, and counts as that many reads
	nightsReadsPerSecond = 4000 // for a whole server; beyond this, maps take turns
	nightsReadsBurst     = 1000
	// minSlotTime is how long a map keeps its slots at least. A caller's share thus also bounds how often it can open maps.
	minSlotTime = 8 * time.Second
)

func slotsOf(seats int) int { return 1 + seats/seatsPerSlot }

type mapSlots struct {
	grant *limits.Grant
	taken time.Time
}

func takeMapSlot(ctx context.Context, pool *limits.Pool) (mapSlots, error) {
	grant, err := pool.Take(limits.PartyOf(engine.CallerFrom(ctx)), 1)
	return mapSlots{grant, time.Now()}, err
}

func (s mapSlots) release() { time.AfterFunc(minSlotTime-time.Since(s.taken), s.grant.Release) }

// readNights replaces req.eventID with the map's name, if the request is about a span or a package.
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

// nightsVersion reads a map without its seats, which shows whether the caller in ctx may see it.
func (l *Server) nightsVersion(ctx context.Context, subject *nights) (*engine.SeatMap, error) {
	if subject.Package != "" {
		return l.backend.Engine.PackageSeats(ctx, engine.PackageSeatsQuery{EventID: subject.EventID, Name: subject.Package, VersionOnly: true})
	}
	return l.backend.Engine.Spans().Seats(ctx, engine.SpanSeatsQuery{EventID: subject.EventID, Through: subject.Through, VersionOnly: true})
}

func (l *Server) maySeeMoreUpstream(ctx context.Context) bool {
	identity := engine.CallerFrom(ctx).Identity
	isVisitor := identity != nil && identity.Role == access.Nobody
	return l.Tunnels != nil && !isVisitor
}

// isRefusal reports whether an error says that there is no such map for the caller, so that reading it again would not help.
func isRefusal(err error) bool {
	details := problem.Of(err)
	return details.Status < 500 && !details.Retryable && !errors.Is(err, context.Canceled)
}

// nightsFeed supplies the current map of a span or a package. A node's feed shows unpublished nights too, and a gateway's only what
// visitors see. One goroutine at a time calls its methods.
type nightsFeed interface {
	Signal() <-chan struct{}
	Close()
	// Poll returns a map that nobody changes any more.
	Poll(ctx context.Context) (*engine.SeatMap, error)
}

func (l *Server) openFeed(ctx context.Context, combined *nightsMap) (err error) {
	subject := combined.subject
	if l.Tunnels != nil {
		upstream, err := openUpstreamFeed(ctx, l.Tunnels, subject)
		combined.feed = upstream
		combined.stale = upstream.Stale
		return err
	}
	combined.stale = l.backend.Stale
	if subject.Package != "" {
		combined.feed, err = l.backend.Engine.Spans().WatchPackage(ctx, engine.PackageSeatsQuery{EventID: subject.EventID, Name: subject.Package})
	} else {
		combined.feed, err = l.backend.Engine.Spans().Watch(ctx, engine.SpanSeatsQuery{EventID: subject.EventID, Through: subject.Through})
	}
	return err
}
