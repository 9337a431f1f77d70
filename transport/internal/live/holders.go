package live

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/transport/internal/dispatch"
	"github.com/usherhq/usher/transport/internal/problem"
	"github.com/usherhq/usher/transport/internal/response"
	"github.com/usherhq/usher/transport/internal/scope"
)

// holderSub follows one holder's holds, bookings and waiting list entries in one event.
type holderSub struct {
	sub
	hub      *hub
	holderID string // in its canonical form
}

func (s *holderSub) detach() { s.hub.release(s) }

// subscribeHolder leaves the response to the hub's next poll. The caller holds c.following.
func (c *conn) subscribeHolder(ctx context.Context, req clientFrame) error {
	holderID, err := c.followableHolder(ctx, req)
	if err == nil {
		canonical := req
		canonical.holderID = holderID
		err = c.allow(ctx, canonical, req.eventID)
	}
	if err != nil {
		return err
	}
	if c.server.Tunnels != nil {
		return c.followUpstream(ctx, req)
	}
	eventHub, err := c.server.attachAtCurrentVersion(ctx, req.eventID)
	if err != nil {
		return err
	}
	s := &holderSub{sub: c.newSub(req), hub: eventHub, holderID: holderID}
	c.add(req.key(), s)
	c.watchIfTokenless()
	eventHub.post(op{verb: join, sub: s})
	return nil
}

// After a slow poll of holders, a hub pauses for holderPollShare times its duration, to bound the cost of polling.
const (
	ticksPerHolderPoll = 5
	holderPollShare    = 50
	maxHolderPause     = time.Second
)

// followableHolder returns the holder's canonical ID, if the client may list its holds and bookings.
func (c *conn) followableHolder(ctx context.Context, req clientFrame) (string, error) {
	// An operator may turn calls off so that a proxy decides which lists a client may read. An application may also leave the
	// lists unserved. A subscription to a holder would bypass both restrictions.
	behindProxy := c.server.calls == nil || !c.reach.hasListsOf(ctx, req.eventID, req.holderID)
	if behindProxy {
		return "", problem.BadField("subscribe.topic", "is not available on this server: list the holder's holds, bookings and entries instead")
	}

	// A renewal link may see only its renewal, but the frame lists everything that the holder has.
	if scope.Of(ctx).IsRenewalLink() {
		return "", problem.BadField("subscribe.topic", "is not available for a renewal link: list its holds and bookings instead")
	}

	if err := c.server.callers.May(ctx, access.ReadOwn); err != nil {
		return "", err
	}
	caller := engine.CallerFrom(ctx)
	holder, err := dispatch.SocketHolder(caller.Holder, c.opened, req.holderID)
	return holder, cmp.Or(err, scope.CheckHolder(caller.Identity, holder), scope.CheckEvents(caller.Identity, req.eventID))
}

// holderFeed serves an event's holderSubs, on the hub's goroutine. It polls, because a booking over several events can be changed
// through another of them, and this event then signals nothing.
type holderFeed struct {
	watcher *engine.HolderWatcher   // nil without subscriptions
	subs    map[string][]*holderSub // by holder
	timer   *time.Timer             // runs while there are subscriptions, unless due
	due     bool                    // the next tick must poll
}

func (f *holderFeed) C() <-chan time.Time {
	if f.timer == nil {
		return nil
	}
	return f.timer.C
}

// add registers a subscription, to which the next poll responds. The holder's other followers get the same frame, which does no harm.
func (f *holderFeed) add(h *hub, s *holderSub) {
	if f.watcher == nil {
		*f = holderFeed{watcher: h.server.backend.Engine.WatchHolders(h.eventID), subs: map[string][]*holderSub{}, due: true}
	}
	f.subs[s.holderID] = append(f.subs[s.holderID], s)
	f.watcher.Follow(s.holderID)
}

func (f *holderFeed) remove(s *holderSub) {
	f.subs[s.holderID] = slices.DeleteFunc(f.subs[s.holderID], func(other *holderSub) bool { return other == s })
	if len(f.subs[s.holderID]) > 0 {
		return
	}
	f.watcher.Unfollow(s.holderID)
	delete(f.subs, s.holderID)
	if len(f.subs) == 0 {
		*f = holderFeed{}
	}
}

func (f *holderFeed) all() (all []*holderSub) {
	for _, subs := range f.subs {
		all = append(all, subs...)
	}
	return all
}

// sendUpdates polls if a poll is due. A poll that fails stays due.
func (f *holderFeed) sendUpdates(h *hub) error {
	if !f.due {
		return nil
	}
	start := time.Now()
	changed, err := f.watcher.Poll(h.ctx)
	pauseForCost := min(holderPollShare*time.Since(start), maxHolderPause)
	pause := max(ticksPerHolderPoll*h.server.limits.Tick, pauseForCost)

	for _, holdings := range changed {
		for _, s := range f.subs[holdings.HolderID] {
			s.send(holderFrame(s.id, h.eventID, &holdings))
		}
	}
	if err == nil {
		f.due = false
		f.timer = time.NewTimer(pause)
	}
	return err
}

// holderFrame lists only IDs and revisions. The client reads the changes with API calls, which check its permissions.
func holderFrame(id uint64, eventID string, holdings *engine.Holdings) frame {
	text := response.AppendString(beginFrame(make([]byte, 0, 512), &id), `"holder":{"event_id":`, eventID)
	text = response.AppendString(text, `,"holder_id":`, holdings.HolderID)
	text = appendRevisions(text, `,"holds":{`, holdings.Holds)
	text = appendRevisions(text, `,"bookings":{`, holdings.Bookings)
	text = appendRevisions(text, `,"entries":{`, holdings.Entries)
	if holdings.Truncated {
		text = append(text, `,"truncated":true`...)
	}
	return textFrame("holder", append(text, "}}"...))
}

func appendRevisions(to []byte, prefix string, items []engine.Holding) []byte {
	to = append(to, prefix...)
	comma := ""
	for _, item := range items {
		to = response.AppendString(response.AppendString(to, comma, item.ID), ":", item.Revision)
		comma = ","
	}
	return append(to, '}')
}
