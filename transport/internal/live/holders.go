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

// A hub polls its holders every few ticks. After a long poll it waits longer, so that polls take a fiftieth of the time at most, unless
// clients would then wait for more than a second.
const (
	ticksPerHolderPoll = 5
	holderPollShare    = 50
	maxHolderPause     = time.Second
)

// followableHolder returns the canonical id of a holder whom the client may follow: one whose holds and bookings it may list.
func (c *conn) followableHolder(ctx context.Context, req clientFrame) (string, error) {
	// Without calls, a proxy decides which lists a client may read, and it cannot see subscriptions.
	if c.server.calls == nil || c.server.backend.WatchHolders == nil && c.server.Tunnels == nil {
		return "", problem.BadField("subscribe.topic", "is not available on this server: list the holder's holds, bookings and entries instead")
	}
	if scope.Of(ctx).IsRenewalLink() { // all followers get the same frame, and subscribers may share a holder
		return "", problem.BadField("subscribe.topic", "is not available for a renewal link: list its holds and bookings instead")
	}
	if err := c.server.callers.May(ctx, access.ReadOwn); err != nil {
		return "", err
	}
	caller := engine.CallerFrom(ctx)
	holder, err := dispatch.SocketHolder(caller.Holder, c.opened, req.holderID)
	return holder, cmp.Or(err, scope.CheckHolder(caller.Identity, holder), scope.CheckEvents(caller.Identity, req.eventID))
}

// holderFeed tells each subscriber to a holder which holds, bookings and waiting list entries the holder has in an event. A hub
// owns it. It polls on a timer, because the event's watcher is not signalled for all changes: a booking may be changed in another
// of its events.
type holderFeed struct {
	watcher *engine.HolderWatcher // nil without subscriptions
	subs    map[string][]*sub     // by holder
	timer   *time.Timer           // runs while there are subscriptions, unless due
	due     bool
}

// C gets a value when a poll is due.
func (f *holderFeed) C() <-chan time.Time {
	if f.timer == nil {
		return nil
	}
	return f.timer.C
}

// add makes the next poll answer a subscription. The holder's other followers get the same frame, which does no harm.
func (f *holderFeed) add(h *hub, s *sub) {
	if f.watcher == nil {
		*f = holderFeed{watcher: h.server.backend.WatchHolders(h.eventID), subs: map[string][]*sub{}, due: true}
	}
	f.subs[s.holderID] = append(f.subs[s.holderID], s)
	f.watcher.Follow(s.holderID)
}

func (f *holderFeed) remove(s *sub) {
	f.subs[s.holderID] = slices.DeleteFunc(f.subs[s.holderID], func(other *sub) bool { return other == s })
	if len(f.subs[s.holderID]) > 0 {
		return
	}
	f.watcher.Unfollow(s.holderID)
	delete(f.subs, s.holderID)
	if len(f.subs) == 0 {
		*f = holderFeed{}
	}
}

func (f *holderFeed) all() (all []*sub) {
	for _, subs := range f.subs {
		all = append(all, subs...)
	}
	return all
}

func (f *holderFeed) sendUpdates(h *hub) error {
	if !f.due {
		return nil
	}
	start := time.Now()
	changed, err := f.watcher.Poll(h.ctx)
	pause := max(ticksPerHolderPoll*h.server.limits.Tick, min(holderPollShare*time.Since(start), maxHolderPause))
	for _, holdings := range changed {
		for _, s := range f.subs[holdings.HolderID] {
			update := holderFrame(s.id, h.eventID, &holdings)
			update.sub = s
			s.conn.send(update)
		}
	}
	if err == nil {
		f.due = false
		f.timer = time.NewTimer(pause)
	}
	return err
}

// holderFrame lists only ids and revisions. The client reads what has changed, with the calls that check its permissions.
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
