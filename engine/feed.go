package engine

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"time"

	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/integration"
	"github.com/usherhq/usher/engine/internal/boxoffice/webhooks"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/engine/payment/signed"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

// This file reads the feed, and manages the webhook messages that receivers have rejected. The feed lists bookings in the order of
// their last change, so that a shop can keep its own records current. It can also carry event notifications, which the code calls
// news. Each group of events has its own entries, and a reader merges them. Webhooks push the same items.

// maxFeedWait is the longest FeedQuery.Wait.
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
	// Only an event's latest such change is kept. For queue.admitted it is a *QueueAdmission.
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
// Bookings from versions of Usher without checkouts in the log enter the feed with the next booking,
// cancellation or provider webhook in their group.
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

	// Long polling: read a page, and while it is empty, sleep until something changes. The channel is taken before each read, so
	// that no change is missed.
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

// feedPage reads the next entries from r, and describes those that the query asks for.
func (e *instance) feedPage(ctx context.Context, r *webhooks.Reader, q *FeedQuery) (FeedPage, error) {
	entries, more, err := r.Next(q.Limit)
	if err != nil {
		return FeedPage{}, err
	}
	read := afterEntries(ctx)
	page := FeedPage{Items: []FeedItem{}, More: more}
	stalled := false
	for i := range entries {
		f := &entries[i]
		if f.Kind.IsNews() && !q.News || r.Stalled(f.Group) {
			continue
		}
		item, err := e.feedItem(read, f, q.Scope)
		// A booking with a part in a group that has halted, or has no leader, holds back only the changes of its own group.
		if errors.Is(err, ErrHalted) || errors.Is(err, ErrNoQuorum) && ctx.Err() == nil {
			r.Stall(f)
			stalled = true
			continue
		}
		if err != nil {
			return FeedPage{}, err
		}
		if item != nil {
			page.Items = append(page.Items, *item)
			continue
		}
		// If the booking has changed again since r.Next, there is more to read. The next read reports a halted replica.
		_ = txn.Event(e.replicas, f.Group, f.Event, func(s *shard.State) { page.More = page.More || s.NewestPosition(&f.FeedEntry) > f.Seq })
	}

	// The changes that are held back may have filled the page. Read again; the stalled groups are now skipped.
	if stalled && len(page.Items) == 0 {
		return e.feedPage(ctx, r, q)
	}
	page.Next = r.Position()
	page.Incomplete = r.Incomplete()
	return page, nil
}

// afterEntries returns the context in which to describe feed entries that have already been read. It makes reads of other groups
// current, so that a booking's parts there are no older than its entry, which may be the last that a shop gets. A booking within
// one group waits for nothing.
func afterEntries(ctx context.Context) context.Context {
	if replicas.LevelOf(ctx) != replicas.Local {
		ctx = replicas.WithLevel(ctx, replicas.Linearizable)
	}
	return replicas.OneRead(ctx)
}

// feedItem returns the feed's item for an entry. It returns nil in three cases: the booking has changed again, so that a later
// entry has the change; the entry is about a part of a booking whose first event is in another group; or the item is out of scope.
func (e *instance) feedItem(ctx context.Context, f *webhooks.Entry, scope *access.Identity) (*FeedItem, error) {
	// Skip an entry that is outdated. Notifications of renewals are only for mail.
	isLatest := false
	check := func(s *shard.State) {
		isLatest = s.NewestPosition(&f.FeedEntry) == f.Seq && s.FeedEra() == f.Era && (f.Kind.IsNews() || s.BookingIsShown(f.Event, f.Booking))
	}
	if err := txn.Event(e.replicas, f.Group, f.Event, check); err != nil || !isLatest || f.Kind == inventory.NewsRenewal {
		return nil, err
	}

	item, err := describeChange(ctx, e, f)
	if item != nil && !item.InScope(scope) {
		item = nil
	}
	// Replicas never go back. So if the entry is the last change now, it also was when the data was read. If it is not, an error may
	// come from the deletion of its event.
	if err := txn.Event(e.replicas, f.Group, f.Event, check); err != nil || !isLatest {
		return nil, err
	}
	return item, err
}

// describeChange returns the item for an entry, or nil if its subject was forgotten.
func describeChange(ctx context.Context, e *instance, f *webhooks.Entry) (*FeedItem, error) {
	if f.Kind == inventory.NewsEventDeleted {
		id, _, err := e.catalog.IDOf(ctx, f.Group, f.Event)
		return &FeedItem{ID: f.ID(), Type: f.Type(), At: unixMilli(f.At), EventID: id, News: &DeletedEvent{id, access.VenueOf(id)}}, err
	}
	ref, err := e.catalog.ByNumber(ctx, f.Group, f.Event)
	if err != nil {
		return nil, err
	}
	item := FeedItem{ID: f.ID(), Type: f.Type(), At: unixMilli(f.At), EventID: ref.ID}
	switch {
	case !f.Kind.IsNews():
		item.Booking, err = readBooking(ctx, ref, f.Booking, txn.AsIs, false)
	case f.Kind == inventory.NewsAdmitted:
		a, err := e.announced(ctx, ref, f.About)
		if a == nil {
			return nil, err
		}
		item.News = &a.QueueAdmission
	case f.About == 0: // about the event itself
		var ev Event
		ev, err = e.describe(ctx, ref, txn.AsIs, false)
		item.News = &ev
	default: // an offer to a party of the waiting list
		item.News, err = localParty(ctx, ref, f.About)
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

// hookMessage returns the webhook message for an entry of the feed, or nil if the entry has no feed item.
func (e *instance) hookMessage(ctx context.Context, f *webhooks.Entry, scope *access.Identity) (*webhooks.Message, error) {
	item, err := e.feedItem(afterEntries(ctx), f, scope)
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

// FailedMessage is a webhook message that its receiver rejected. It is dead-lettered, so that later messages are
// still sent. It stays in the list until it is sent again, is dropped, or its booking changes: that change
// has its own message.
type FailedMessage struct {
	Hook      int       `json:"hook"` // index in Config.Hooks
	Host      string    `json:"host"`
	MessageID string    `json:"message_id"` // FeedItem.ID
	Type      string    `json:"type"`       // FeedItem.Type
	EventID   string    `json:"event_id"`
	BookingID string    `json:"booking_id,omitempty"` // empty for an event notification
	Status    int       `json:"status,omitempty"`     // HTTP status of the last response; 0: no response
	Since     time.Time `json:"set_aside_at"`
	Retrying  bool      `json:"retrying,omitempty"` // it is being sent again now
}

// FailedMessageQuery selects a page of failed messages.
type FailedMessageQuery struct {
	After string // FailedMessagePage.Next of the previous page
	Limit int    // 1…1000; 0 means 100
}

// FailedMessagePage is one page of failed messages, the oldest first.
type FailedMessagePage struct {
	Items []FailedMessage `json:"items"`
	Next  string          `json:"next,omitempty"` // empty on the last page
	// Incomplete means that items may be missing, because a group has halted: see ErrHalted.
	Incomplete bool `json:"incomplete,omitempty"`
}

// FailedMessageChoice selects failed messages.
type FailedMessageChoice struct {
	MessageIDs []string // these messages, 1…1000
	All        bool     // all messages, in place of MessageIDs
	Hook       *int     // only messages of this hook, by its index in Config.Hooks; nil: of every hook
}

// ReplaceHookSecrets replaces the secrets that sign messages to the hook with this URL: one secret, or two during a
// rotation. It affects only this process, so call it on every node, and pass the same secrets to the next Open. The
// error is an *InvalidError, and contains neither the URL nor a secret.
func (eng *Engine) ReplaceHookSecrets(url string, secrets ...signed.Secret) error {
	e := instanceOf(eng)
	if err := e.check(context.Background()); err != nil {
		return err
	}
	known, err := e.outbox.ReplaceSecrets((&Hook{URL: url}).ID(), secrets)
	switch {
	case err != nil:
		return input.Invalid("secrets", "%v", err)
	case !known:
		return input.Invalid("url", "is not one of Config.Hooks")
	}
	return nil
}

// FailedMessages lists the webhook messages that their receivers rejected. Errors: *InvalidError, read errors.
func (eng *Engine) FailedMessages(ctx context.Context, q FailedMessageQuery) (FailedMessagePage, error) {
	e := instanceOf(eng)
	if err := e.checkReady(ctx, input.PageLimit(&q.Limit), webhooks.CheckFailedPosition(q.After)); err != nil {
		return FailedMessagePage{}, err
	}
	found, next, incomplete, err := e.outbox.Failed(ctx, e.outbox.Configured(), nil, q.After, q.Limit)
	if err != nil {
		return FailedMessagePage{}, err
	}
	page := FailedMessagePage{Items: []FailedMessage{}, Next: next, Incomplete: incomplete}
	for _, f := range found {
		page.Items = append(page.Items, FailedMessage{
			Hook: f.Hook, Host: e.cfg.Hooks[f.Hook].Host(), MessageID: f.ID(), Type: f.Type(), EventID: f.EventID, BookingID: f.BookingID,
			Status: int(f.Aside.Status), Since: unixMilli(f.Aside.Since), Retrying: f.Aside.Retry,
		})
	}
	return page, nil
}

// RetryMessages resends dead-lettered messages. Each is sent once; while its receiver is unreachable, Usher keeps
// trying. Messages that are rejected again return to the list. The result is the number of messages that will be sent.
// It does not count messages that are not in the list or are already being sent, so the call can be retried. Errors:
// *InvalidError, consensus errors.
func (eng *Engine) RetryMessages(ctx context.Context, which FailedMessageChoice) (int, error) {
	return instanceOf(eng).changeFailedMessages(ctx, &which, shard.AsideRetry)
}

// DropMessages removes failed messages without sending them. It returns how many it removed. Errors: *InvalidError,
// consensus errors.
func (eng *Engine) DropMessages(ctx context.Context, which FailedMessageChoice) (int, error) {
	return instanceOf(eng).changeFailedMessages(ctx, &which, shard.AsideDrop)
}

func (e *instance) changeFailedMessages(ctx context.Context, which *FailedMessageChoice, step shard.AsideStep) (int, error) {
	if err := e.check(ctx); err != nil {
		return 0, err
	}
	hooks := e.outbox.Configured()
	if n := which.Hook; n != nil {
		if *n < 0 || *n >= len(hooks) {
			return 0, input.Invalid("hook", "%d does not exist: this node has %d, numbered from 0", *n, len(hooks))
		}
		hooks = hooks[*n : *n+1]
	}
	chosen, err := e.outbox.Choose(which.MessageIDs, which.All)
	if err := cmp.Or(err, e.caughtUp()); err != nil {
		return 0, err
	}
	return e.outbox.ResendOrDrop(ctx, hooks, chosen, step)
}

// Integrations returns the webhooks and allowed origins that venues set for themselves.
//
//go:noinline
func (eng *Engine) Integrations() *integration.Service { return instanceOf(eng).integrations }
