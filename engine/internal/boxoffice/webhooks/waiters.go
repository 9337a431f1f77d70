package webhooks

import (
	"slices"
	"strings"
	"sync"

	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/shard"
)

// Waiters wakes the long polls of the feed, each only for changes of the venues in its scope. Readers of the same venues share
// one goroutine, so a sale costs the same however many calls of another organizer are waiting. The zero value is ready to use.
type Waiters struct {
	mu       sync.Mutex
	byVenues map[string]*watch
}

type watch struct {
	changed replicas.Latch
	readers int           // guarded by Waiters.mu
	stop    chan struct{} // closed when the last reader leaves

	// Only poll uses these. Index i is for group i+1, because the directory has no feed.
	views []view // scanned is how far each feed was checked
	feeds []Feed // each feed's identity at the last poll
}

// Join adds a reader, which must call leave. changed returns a channel that is closed when the feed may have more in the scope,
// or cannot be read anymore. Take the channel first, then read, then wait.
func (w *Waiters) Join(set *replicas.Set, scope *access.Identity) (changed func() <-chan struct{}, leave func()) {
	if !scope.Limited() {
		return set.Changes.AnyGroup, func() {}
	}
	venues := venuesOf(scope)
	key := strings.Join(venues, ",")
	w.mu.Lock()
	defer w.mu.Unlock()
	shared := w.byVenues[key]
	if shared == nil {
		shared = startWatch(set, venues)
		if w.byVenues == nil {
			w.byVenues = map[string]*watch{}
		}
		w.byVenues[key] = shared
	}
	shared.readers++
	return shared.changed.Wait, func() {
		w.mu.Lock()
		defer w.mu.Unlock()
		shared.readers--
		if shared.readers == 0 {
			delete(w.byVenues, key)
			close(shared.stop)
		}
	}
}

func venuesOf(scope *access.Identity) []string {
	venues := slices.Clone(scope.Venues)
	if len(venues) == 0 {
		for _, id := range scope.Events {
			venues = append(venues, access.VenueOf(id))
		}
	}
	slices.Sort(venues)
	return slices.Compact(venues)
}

// startWatch returns a watch that reports every change after the call.
func startWatch(set *replicas.Set, venues []string) *watch {
	w := &watch{stop: make(chan struct{}), views: make([]view, set.Groups()-1), feeds: make([]Feed, set.Groups()-1)}
	scope := &access.Identity{Venues: venues}
	changed := set.Changes.AnyGroup()
	w.poll(set, scope)
	go func() {
		for {
			select {
			case <-changed:
			case <-w.stop:
				return
			}
			changed = set.Changes.AnyGroup()
			if w.poll(set, scope) {
				w.changed.Open()
			}
		}
	}()
	return w
}

// poll reports whether, since the last call, a feed has got a change in scope or a new identity, or whether a group has halted.
func (x *watch) poll(set *replicas.Set, scope *access.Identity) (found bool) {
	for i := range x.views {
		v := &x.views[i]
		halted := set.Reader(i + 1).View(func(s *shard.State) {
			if feed := feedOf(i+1, s); feed != x.feeds[i] { // at first, after a restore, or when the feed has got its key
				x.feeds[i] = feed
				*v = view{scope: scope}
				found = true
			} else if !found && s.FeedEnd() > v.scanned {
				found = len(v.after(s, v.scanned, 1, nil)) > 0
			}
			v.scanned = s.FeedEnd()
		})
		found = found || halted != nil
	}
	return found
}
