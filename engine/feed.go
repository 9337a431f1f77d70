package engine

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"github.com/usherhq/usher/engine/internal/outbox"
	"github.com/usherhq/usher/shard"
)

// maxFeedWait is the longest FeedQuery.Wait.
const maxFeedWait = 30 * time.Second

// FeedQuery selects a page of the feed.
type FeedQuery struct {
	After string        // FeedPage.Next of the previous page; empty: start at the beginning
	Limit int           // 1…1000; 0 means 100
	Wait  time.Duration // how long to wait if nothing has changed yet, at most 30 s
	News  bool          // also return news that is not about one booking; see FeedItem.News
}

// FeedItem is the latest change of a booking, with the booking's present state. Earlier changes of the same
// booking are left out.
type FeedItem struct {
	ID      string    `json:"id"`   // of this change, the same for every reader
	Type    string    `json:"type"` // booking.created, booking.captured, …: the API's reference lists them
	At      time.Time `json:"timestamp"`
	Booking Booking   `json:"data"`
	// News is set in place of Booking, and is the data in JSON, for news that only readers get who ask for it: an *Event for
	// event.changed, event.cancelled and event.ended, as it is now. Of several such changes of an event only the last remains.
	News any `json:"-"`
	// EventID is the event that the item is about; for a booking its first one.
	EventID string `json:"-"`
}

// MarshalJSON writes News or the booking as the item's data.
func (it FeedItem) MarshalJSON() ([]byte, error) {
	type plain FeedItem
	if it.News == nil {
		return json.Marshal(plain(it))
	}
	return json.Marshal(struct {
		ID   string    `json:"id"`
		Type string    `json:"type"`
		At   time.Time `json:"timestamp"`
		Data any       `json:"data"`
	}{it.ID, it.Type, it.At, it.News})
}

// FeedPage is one page of the feed. The changes of a group's events are in the order of the group's log. An
// event never changes its group.
type FeedPage struct {
	Items []FeedItem `json:"items"`
	Next  string     `json:"next"` // for the next query; also set if Items is empty
	More  bool       `json:"more"` // more changes are available now
}

// Feed returns the bookings that have changed since an earlier page. After can come from any node: changes
// that this replica does not have yet come in a later page. Errors: ErrFeedReset if After is older than a
// restore from a backup, or beyond the end of the feed: start at the beginning; *InvalidError if it is not
// a position.
//
// Bookings from versions of Usher without checkouts in the log enter the feed with the next booking,
// cancellation or provider's notice in their group.
func (e *Engine) Feed(ctx context.Context, q FeedQuery) (FeedPage, error) {
	if err := e.check(ctx); err != nil {
		return FeedPage{}, err
	}
	if err := q.check(); err != nil {
		return FeedPage{}, err
	}
	if err := e.Ready(); err != nil {
		return FeedPage{}, err
	}
	r, err := outbox.NewReader(e.replicas, q.After)
	if errors.Is(err, outbox.ErrNoPosition) {
		err = &InvalidError{"after", "is not a value of next from this feed"}
	}
	if err != nil {
		return FeedPage{}, err
	}
	if err := r.AwaitFreshness(ctx, q.Wait); err != nil {
		return FeedPage{}, err
	}
	for end := time.Now().Add(q.Wait); ; {
		changed := e.replicas.Changes.AnyGroup()
		page, err := e.feedPage(ctx, r, &q)
		if err != nil || len(page.Items) > 0 || page.More {
			return page, err
		}
		if again, err := e.waitFeed(ctx, changed, time.Until(end)); err != nil || !again {
			return page, err
		}
	}
}

func (e *Engine) feedPage(ctx context.Context, r *outbox.Reader, q *FeedQuery) (FeedPage, error) {
	entries, more, err := r.Next(q.Limit)
	if err != nil {
		return FeedPage{}, err
	}
	page := FeedPage{Items: []FeedItem{}, Next: r.Position(), More: more}
	for i := range entries {
		if entries[i].Kind.IsNews() && !q.News {
			continue
		}
		item, err := e.feedItem(ctx, &entries[i])
		if err != nil {
			return FeedPage{}, err
		}
		if item != nil {
			page.Items = append(page.Items, *item)
		} else if e.changedSince(&entries[i]) {
			page.More = true // r.Next looked before the later entry was there
		}
	}
	return page, nil
}

// changedSince reports whether what an entry is about has a later entry.
func (e *Engine) changedSince(f *outbox.Entry) (later bool) {
	_ = e.replicas.Reader(f.Group).View(func(s *shard.State) { later = s.NewestPlace(&f.FeedEntry) > f.Seq }) // the error of a halted replica comes with the next read
	return later
}

func (q *FeedQuery) check() error {
	if q.Limit == 0 {
		q.Limit = defaultPage
	}
	switch {
	case q.Limit < 1 || q.Limit > maxPage:
		return &InvalidError{"limit", fmt.Sprintf("%d is not between 1 and %d", q.Limit, maxPage)}
	case q.Wait < 0 || q.Wait > maxFeedWait:
		return &InvalidError{"wait", fmt.Sprintf("%v is not between 0 and %v", q.Wait, maxFeedWait)}
	}
	return nil
}

// waitFeed waits for a change. It returns false if none came in time.
func (e *Engine) waitFeed(ctx context.Context, changed <-chan struct{}, left time.Duration) (bool, error) {
	if left <= 0 {
		return false, nil
	}
	t := time.NewTimer(left)
	defer t.Stop()
	select {
	case <-changed:
		return true, nil
	case <-t.C:
		return false, nil
	case <-ctx.Done():
		return false, ctx.Err()
	case <-e.done:
		return false, e.Err()
	}
}

// feedItem returns the feed's item for an entry. It returns nil if the booking has changed again, since a
// later entry has that change, and for the parts of a booking whose first event is in another group.
func (e *Engine) feedItem(ctx context.Context, f *outbox.Entry) (*FeedItem, error) {
	stands := false
	look := func(s *shard.State) {
		stands = s.NewestPlace(&f.FeedEntry) == f.Seq && s.FeedEra() == f.Era && (f.Kind.IsNews() || s.BookingIsShown(f.Event, f.Booking))
	}
	if err := e.replicas.Reader(f.Group).View(look); err != nil || !stands {
		return nil, err
	}
	ref, err := e.catalogue.eventByNumber(ctx, f.Group, f.Event)
	if err != nil {
		return nil, err
	}
	item := FeedItem{ID: f.ID(), Type: f.Type(), At: unixMilli(f.At), EventID: ref.id}
	if f.Kind.IsNews() {
		item.News, err = e.newsData(ctx, ref, f)
	} else {
		item.Booking, err = e.localBooking(ctx, ref, f.Booking, false)
	}
	if err != nil || f.Kind.IsNews() && item.News == nil {
		return nil, err
	}
	// Replicas never go back. So if the entry is the last change now, it also was when the data was read.
	if err := e.replicas.Reader(f.Group).View(look); err != nil || !stands {
		return nil, err
	}
	return &item, nil
}

// newsData returns what an entry of news is about, as it is now; nil: nothing any more.
func (e *Engine) newsData(ctx context.Context, ref *eventRef, f *outbox.Entry) (any, error) {
	if f.About != 0 { // only offers are about something else than an event
		return e.waitlistNews(ctx, ref, f.About)
	}
	ev, err := e.describe(ref)
	return &ev, err
}
