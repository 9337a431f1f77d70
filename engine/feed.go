package engine

import (
	"context"
	"encoding/json"
	"errors"
	"time"

	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/internal/boxoffice/webhooks"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/paging"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

// Each group has its own feed entries, which a webhooks.Reader merges. An entry only names what has changed, and a FeedItem adds
// the current data. A restore gives a group's feed a new era, which invalidates older positions. The code calls event
// notifications news.

const maxFeedWait = 30 * time.Second

// FeedQuery selects a page of the feed.
type FeedQuery struct {
	After string        // FeedPage.Next of the previous page; empty: start at the beginning
	Limit int           // 1…1000; 0 means 100
	Wait  time.Duration // how long to wait if nothing has changed yet, at most 30 s
	News  bool          // also return event notifications; see FeedItem.News

	Scope *access.Identity // return only what this caller may see; see InScope
}

// FeedItem is the latest change of a booking, with the booking's current state. Earlier changes of the same booking are
// left out.
type FeedItem struct {
	ID      string    `json:"id"`   // of this change, the same for every reader
	Type    string    `json:"type"` // booking.created, booking.captured, …: the API's reference lists them
	At      time.Time `json:"timestamp"`
	Booking Booking   `json:"data"`
	// News is set instead of Booking for event notifications, which readers must opt in to, and is the item's data in
	// JSON. It is the current *Event for event.changed, event.cancelled and event.ended, and a *DeletedEvent for event.deleted.
	// Only an event's latest such change is kept. For queue.admitted it is a *QueueAdmission, and for stock.changed the
	// current *StockLevels.
	News any `json:"-"`
	// EventID is the event that the item is about; for a booking its first one.
	EventID string `json:"-"`
}

// InScope reports whether a caller may see the item.
func (it *FeedItem) InScope(i *access.Identity) bool {
	if it.News != nil {
		return i.Reaches(it.EventID)
	}
	return InScope(i, it.Booking.HolderID, it.Booking.EventID, it.Booking.Items)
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
	// Incomplete means that changes are held back, because a group has halted or has no leader. None is lost: they follow Next once it has resumed.
	Incomplete bool `json:"incomplete,omitempty"`
}

// Feed returns the bookings that have changed since an earlier page. After can come from any node: changes
// that this replica does not have yet come in a later page. Errors: ErrFeedReset if After is older than a
// restore from a backup, or beyond the end of the feed: start at the beginning; *InvalidError if it is not
// a position.
//
// Early versions of Usher did not record checkouts in the log, so their bookings are missing from the feed at first. They enter it with
// the next booking, cancellation or provider webhook in their group.
func (eng *Engine) Feed(ctx context.Context, q FeedQuery) (FeedPage, error) {
	e := instanceOf(eng)
	var invalid error
	if q.Wait < 0 || q.Wait > maxFeedWait {
		invalid = input.Invalid("wait", "%v is not between 0 and %v", q.Wait, maxFeedWait)
	}
	if err := e.checkReady(ctx, input.PageLimit(&q.Limit), invalid); err != nil {
		return FeedPage{}, err
	}
	r, err := webhooks.NewReader(e.replicas, q.Scope, q.After)
	if err != nil {
		return FeedPage{}, err
	}
	if err := r.AwaitFreshness(ctx, q.Wait); err != nil {
		return FeedPage{}, err
	}
	if q.Wait == 0 {
		return e.feedPage(ctx, r, &q)
	}

	// The channel is taken before each read, so that no change is missed.
	nextChange, leave := e.outbox.Waiters.Join(e.replicas, q.Scope)
	defer leave()
	timeout := time.NewTimer(q.Wait)
	defer timeout.Stop()
	for {
		changed := nextChange()
		page, err := e.feedPage(ctx, r, &q)
		if err != nil || len(page.Items) > 0 || page.More {
			return page, err
		}
		replicas.Pause(ctx)
		select {
		case <-changed:
			if err := replicas.Resume(ctx); err != nil {
				return page, err
			}
		case <-timeout.C:
			return page, nil
		case <-ctx.Done():
			return page, ctx.Err()
		case <-e.done:
			return page, e.Err()
		}
	}
}

func (e *instance) feedPage(ctx context.Context, reader *webhooks.Reader, q *FeedQuery) (FeedPage, error) {
	entries, more, err := reader.Next(q.Limit)
	if err != nil {
		return FeedPage{}, err
	}
	readCtx := afterEntries(ctx)
	page := FeedPage{Items: []FeedItem{}, More: more}
	room := paging.Room{Limit: q.Limit}
	stalled := false
	for i := range entries {
		if room.Full() {
			reader.PutBack(entries[i:])
			page.More = true
			break
		}
		entry := &entries[i]
		unwantedNews := entry.Kind.IsNews() && !q.News
		if unwantedNews || reader.Stalled(entry.Group) {
			continue
		}
		item, err := e.feedItem(readCtx, entry, q.Scope)
		// A booking cannot be read while the group of any of its events has halted or has no leader. Stall keeps the order by
		// holding back this entry and the later ones of its group.
		hasNoLeader := errors.Is(err, ErrNoQuorum) && ctx.Err() == nil
		if hasNoLeader || errors.Is(err, ErrHalted) {
			reader.Stall(entry)
			stalled = true
			continue
		}
		if err != nil {
			return FeedPage{}, err
		}
		if item != nil {
			page.Items = append(page.Items, *item)
			room.Add(&page.Items[len(page.Items)-1])
			continue
		}
		// If the booking has changed again since reader.Next, there is more to read. The next read reports a halted replica.
		_ = txn.Event(e.replicas, entry.Group, entry.Event, func(s *shard.State) {
			page.More = page.More || s.NewestPosition(&entry.FeedEntry) > entry.Seq
		})
	}

	// The changes that are held back may have filled the page. Read again; the stalled groups are now skipped.
	if stalled && len(page.Items) == 0 {
		return e.feedPage(ctx, reader, q)
	}
	page.Next = reader.Position()
	page.Incomplete = reader.Incomplete()
	return page, nil
}

// afterEntries makes reads of other groups linearizable, with at most one wait for each. A booking's records there may be older
// than its entry, and a shop that gets no further entry would keep the outdated data.
func afterEntries(ctx context.Context) context.Context {
	if replicas.LevelOf(ctx) != replicas.Local {
		ctx = replicas.WithLevel(ctx, replicas.Linearizable)
	}
	return replicas.OneRead(ctx)
}

// feedItem returns nil if a later entry has the change, the entry is about a part of a booking that begins in another group, or
// the item is out of scope.
func (e *instance) feedItem(ctx context.Context, entry *webhooks.Entry, scope *access.Identity) (*FeedItem, error) {
	if latest, err := e.isLatestFeedEntry(entry); err != nil || !latest {
		return nil, err
	}
	if entry.Kind == inventory.NewsRenewal { // Notifications of renewals are only for mail.
		return nil, nil
	}

	item, describeErr := describeChange(ctx, e, entry)
	if item != nil && !item.InScope(scope) {
		item = nil
	}

	// Replicas never go back, so if the entry is still the latest, the data belongs to it. Otherwise drop the error too, which
	// may come from the event's deletion.
	if latest, err := e.isLatestFeedEntry(entry); err != nil || !latest {
		return nil, err
	}
	return item, describeErr
}

// isLatestFeedEntry reports whether an entry is its subject's latest change. A booking counts only if its group shows it to callers.
func (e *instance) isLatestFeedEntry(entry *webhooks.Entry) (latest bool, _ error) {
	err := txn.Event(e.replicas, entry.Group, entry.Event, func(s *shard.State) {
		if s.NewestPosition(&entry.FeedEntry) != entry.Seq || s.FeedEra() != entry.Era {
			latest = false
			return
		}
		latest = entry.Kind.IsNews() || s.BookingIsShown(entry.Event, entry.Booking)
	})
	return latest, err
}

// describeChange returns nil if the entry's subject was forgotten.
func describeChange(ctx context.Context, e *instance, entry *webhooks.Entry) (*FeedItem, error) {
	if entry.Kind == inventory.NewsEventDeleted {
		id, _, err := e.catalog.IDOf(ctx, entry.Group, entry.Event)
		return &FeedItem{ID: entry.ID(), Type: entry.Type(), At: unixMilli(entry.At), EventID: id, News: &DeletedEvent{id, access.VenueOf(id)}}, err
	}
	ref, err := e.catalog.ByNumber(ctx, entry.Group, entry.Event)
	if err != nil {
		return nil, err
	}
	item := FeedItem{ID: entry.ID(), Type: entry.Type(), At: unixMilli(entry.At), EventID: ref.ID}
	switch {
	case !entry.Kind.IsNews():
		item.Booking, err = readBooking(ctx, ref, entry.Booking, txn.AsIs, currentState)
	case entry.Kind == inventory.NewsAdmitted:
		a, err := e.announced(ctx, ref, entry.About)
		if a == nil {
			return nil, err
		}
		item.News = &a.QueueAdmission
	case entry.Kind == inventory.NewsStockChanged:
		levels := StockLevels{StockID: ref.ID}
		levels.Items, err = readLevels(ctx, ref, txn.AsIs)
		item.News = &levels
	case entry.About == 0: // about the event itself
		var ev Event
		ev, err = e.describe(ctx, ref, txn.AsIs, omitChannelCounts)
		item.News = &ev
	default: // an offer to a party of the waiting list
		item.News, err = localParty(ctx, ref, entry.About)
		if errors.Is(err, ErrUnknownEntry) {
			return nil, nil // it has left, and was forgotten
		}
	}
	if err != nil {
		return nil, err
	}
	return &item, nil
}

// hookBody is a FeedItem in the form of Standard Webhooks, which has the id in a header.
type hookBody struct {
	Type string    `json:"type"`
	At   time.Time `json:"timestamp"`
	Data any       `json:"data"`
}

func (e *instance) hookMessage(ctx context.Context, entry *webhooks.Entry, scope *access.Identity) (*webhooks.Message, error) {
	item, err := e.feedItem(afterEntries(ctx), entry, scope)
	if err != nil || item == nil {
		return nil, err
	}
	data := item.News
	if data == nil {
		data = item.Booking
	}
	body, err := json.Marshal(hookBody{item.Type, item.At, data})
	return &webhooks.Message{ID: item.ID, Type: item.Type, Event: item.EventID, Booking: item.Booking.BookingID, Body: body}, err
}
