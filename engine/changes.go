package engine

import (
	"context"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"iter"
	"maps"
	"math"
	"sync"
	"time"

	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/internal/outbox"
	"github.com/usherhq/usher/engine/internal/watch"
	"github.com/usherhq/usher/engine/payment/signed"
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

// hookBody is a FeedItem in the form of Standard Webhooks, which has the id in a header.
type hookBody struct {
	Type string    `json:"type"`
	At   time.Time `json:"timestamp"`
	Data any       `json:"data"`
}

// hookMessage returns the webhook message for an entry of the feed, or nil if feedItem does.
func (e *Engine) hookMessage(ctx context.Context, f *outbox.Entry) (*outbox.Message, error) {
	item, err := e.feedItem(ctx, f)
	if err != nil || item == nil {
		return nil, err
	}
	data := item.News
	if data == nil {
		data = item.Booking
	}
	body, err := json.Marshal(hookBody{item.Type, item.At, data})
	return &outbox.Message{ID: item.ID, Type: item.Type, Event: item.EventID, Booking: item.Booking.BookingID, Body: body}, err
}

// FailedMessage is a webhook message that its receiver refused. It is set aside, so that later messages are
// still sent. It stays in the list until it is sent again, is dropped, or its booking changes: that change
// has its own message.
type FailedMessage struct {
	Hook      int       `json:"hook"` // index in Config.Hooks
	Host      string    `json:"host"`
	MessageID string    `json:"message_id"` // FeedItem.ID
	Type      string    `json:"type"`       // FeedItem.Type
	EventID   string    `json:"event_id"`
	BookingID string    `json:"booking_id,omitempty"` // empty: it is news
	Status    int       `json:"status,omitempty"`     // HTTP status of the last answer; 0: no answer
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
}

// FailedMessageChoice selects failed messages.
type FailedMessageChoice struct {
	MessageIDs []string // these messages, 1…1000
	All        bool     // all messages, in place of MessageIDs
	Hook       *int     // only messages of this hook, by its index in Config.Hooks; nil: of every hook
}

// ReplaceHookSecrets signs messages to the hook with this URL with other secrets than those of its Hook: one, or
// two while one is being replaced. This process alone changes, so call it on every node, and give the same secrets
// to the next Open. The error is an *InvalidError, and contains neither the URL nor a secret.
func (e *Engine) ReplaceHookSecrets(url string, secrets ...signed.Secret) error {
	if err := e.check(context.Background()); err != nil {
		return err
	}
	known, err := e.outbox.ReplaceSecrets((&Hook{URL: url}).ID(), secrets)
	switch {
	case err != nil:
		return &InvalidError{"secrets", err.Error()}
	case !known:
		return &InvalidError{"url", "is not one of Config.Hooks"}
	}
	return nil
}

// FailedMessages lists the webhook messages that their receivers refused. Errors: *InvalidError, those of
// reads.
func (e *Engine) FailedMessages(ctx context.Context, q FailedMessageQuery) (FailedMessagePage, error) {
	if err := e.check(ctx); err != nil {
		return FailedMessagePage{}, err
	}
	if q.Limit == 0 {
		q.Limit = defaultPage
	}
	if q.Limit < 1 || q.Limit > maxPage {
		return FailedMessagePage{}, &InvalidError{"limit", fmt.Sprintf("%d is not between 1 and %d", q.Limit, maxPage)}
	}
	if err := outbox.CheckFailedPosition(q.After); err != nil {
		return FailedMessagePage{}, &InvalidError{"after", "is not a value of next from this list"}
	}
	if err := e.Ready(); err != nil {
		return FailedMessagePage{}, err
	}
	found, next, err := e.outbox.Failed(ctx, q.After, q.Limit)
	if err != nil {
		return FailedMessagePage{}, err
	}
	page := FailedMessagePage{Items: []FailedMessage{}, Next: next}
	for i := range found {
		f := &found[i]
		ref, err := e.catalogue.eventByNumber(ctx, f.Group, f.Event)
		if err != nil {
			return FailedMessagePage{}, err
		}
		m := FailedMessage{
			Hook: f.Hook, Host: f.Host, MessageID: f.ID(), Type: f.Type(), EventID: ref.id,
			Status: int(f.Aside.Status), Since: unixMilli(f.Aside.Since), Retrying: f.Aside.Retry,
		}
		if f.Booking != 0 {
			m.BookingID = ref.bookingID(f.Booking)
		}
		page.Items = append(page.Items, m)
	}
	return page, nil
}

// RetryMessages sends failed messages again. Each is sent once; while its receiver is unreachable, Usher
// keeps trying. Messages that are refused again return to the list. The result is the number of messages
// that will be sent. It does not count messages that are not in the list or are already being sent, so the
// call can be repeated. Errors: *InvalidError, those of writes.
func (e *Engine) RetryMessages(ctx context.Context, which FailedMessageChoice) (int, error) {
	if err := e.check(ctx); err != nil {
		return 0, err
	}
	return e.changeFailedMessages(ctx, &which, shard.AsideRetry)
}

// DropMessages removes failed messages without sending them. It returns how many it removed. Errors:
// *InvalidError, those of writes.
func (e *Engine) DropMessages(ctx context.Context, which FailedMessageChoice) (int, error) {
	if err := e.check(ctx); err != nil {
		return 0, err
	}
	return e.changeFailedMessages(ctx, &which, shard.AsideDrop)
}

func (e *Engine) changeFailedMessages(ctx context.Context, which *FailedMessageChoice, step shard.AsideStep) (int, error) {
	meant, err := which.check(e)
	if err == nil {
		err = e.Ready()
	}
	if err != nil {
		return 0, err
	}
	return e.outbox.ResendOrDrop(ctx, meant, step)
}

func (c *FailedMessageChoice) check(e *Engine) (*outbox.Choice, error) {
	switch {
	case c.Hook != nil && (*c.Hook < 0 || *c.Hook >= len(e.cfg.Hooks)):
		return nil, &InvalidError{"hook", fmt.Sprintf("%d does not exist: this node has %d, numbered from 0", *c.Hook, len(e.cfg.Hooks))}
	case c.All == (len(c.MessageIDs) > 0):
		return nil, &InvalidError{"message_ids", "give either these or all, not both"}
	case len(c.MessageIDs) > maxPage:
		return nil, &InvalidError{"message_ids", fmt.Sprintf("has %d messages, at most %d are possible", len(c.MessageIDs), maxPage)}
	}
	out := &outbox.Choice{All: c.All, Hook: c.Hook}
	for i, text := range c.MessageIDs {
		m, ok := outbox.ParseMessageID(text)
		if !ok || m.Seq == 0 || !e.replicas.Has(m.Group) {
			return nil, &InvalidError{fmt.Sprintf("message_ids[%d]", i), "is not the id of a message, msg_…"}
		}
		out.Messages = append(out.Messages, m)
	}
	return out, nil
}

// Watcher follows the seats of one event on the local replica. It has no queue: a slow reader gets one
// larger delta. It must not be used concurrently, except for Close.
type Watcher struct {
	e       *Engine
	ref     *eventRef
	at      uint64
	changed *watch.One
	closed  chan struct{}
	once    sync.Once
}

// Watch follows an event's seats from a version on. With the zero Cursor, the first delta has every seat
// that ever changed. The error for a cursor of another epoch is ErrEpochChanged. The caller must close the
// watcher.
func (e *Engine) Watch(ctx context.Context, eventID string, from Cursor) (*Watcher, error) {
	ctx = orBackground(ctx)
	if err := e.check(ctx); err != nil {
		return nil, err
	}
	ref, err := e.catalogue.event(ctx, eventID)
	if err != nil {
		return nil, err
	}
	if from.Epoch != "" && from.Epoch != ref.epoch {
		return nil, ErrEpochChanged
	}
	return e.watch(ref, from.Version), nil
}

func (e *Engine) watch(ref *eventRef, at uint64) *Watcher {
	return &Watcher{e: e, ref: ref, at: at, changed: e.watchers.Follow(watch.Event{Group: ref.group, No: ref.no}), closed: make(chan struct{})}
}

// Next waits until the event has changed since the last delta, and returns the net change. It returns an
// error if ctx ends, the watcher is closed (ErrClosed), or the engine ends. The error is ErrEpochChanged if the event
// has moved to another chart: read its SeatMap, and watch it from there.
func (w *Watcher) Next(ctx context.Context) (Delta, error) {
	for {
		now, err := w.e.cursor(w.ref)
		if err != nil {
			return Delta{}, err
		}
		if now.Epoch != w.ref.epoch {
			return Delta{}, ErrEpochChanged
		}
		if now.Version > w.at {
			c, err := w.e.changes(ctx, w.ref, []uint64{w.at})
			if err == nil && c.Epoch != w.ref.epoch {
				err = ErrEpochChanged
			}
			if err != nil {
				return Delta{}, err
			}
			w.at = c.Version
			return c.Deltas[0], nil
		}
		if err := w.wait(ctx); err != nil {
			return Delta{}, err
		}
	}
}

// wait blocks until the event may have changed.
func (w *Watcher) wait(ctx context.Context) error {
	return w.e.awaitChange(ctx, w.changed.Signal, w.closed)
}

// awaitChange waits for the signal of a watcher. closed is closed with the watcher.
func (e *Engine) awaitChange(ctx context.Context, signal, closed <-chan struct{}) error {
	select {
	case <-signal:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	case <-closed:
		return ErrClosed
	case <-e.done:
		return e.Err()
	}
}

// Signal is for callers that read the event themselves. The channel gets one value for one or more changes
// of seats or holds, and one when the engine is closed.
func (w *Watcher) Signal() <-chan struct{} { return w.changed.Signal }

// Close stops the watcher.
func (w *Watcher) Close() {
	w.once.Do(func() {
		close(w.closed)
		w.e.watchers.Drop(w.changed)
	})
}

// EventDelta is the net change of one of the events that an AllWatcher follows.
type EventDelta struct {
	EventID string
	Cursor  Cursor // after this change. Keep it by EventID for a later WatchAll
	Delta
	Chart *chart.Index // the event's chart; shared, read only
}

// SeatsByID yields the seat_id of each seat in Seats, with its status after the change.
func (d *EventDelta) SeatsByID() iter.Seq2[string, SeatStatus] {
	return func(yield func(string, SeatStatus) bool) {
		for _, c := range d.Seats {
			if !yield(d.Chart.ID(c.Seat), c.Status) {
				return
			}
		}
	}
}

// AreasByID yields the area_id of each area in Areas, with the number of its free places.
func (d *EventDelta) AreasByID() iter.Seq2[string, int] {
	return func(yield func(string, int) bool) {
		for _, a := range d.Areas {
			if !yield(d.Chart.Areas()[a.Index].AreaID, a.Free) {
				return
			}
		}
	}
}

// AllWatcher follows the seats of many events on the local replica. Like a Watcher it has no queue of changes:
// a slow reader gets fewer and larger deltas. It must not be used concurrently, except for Close.
type AllWatcher struct {
	e       *Engine
	filter  EventFilter
	from    map[string]Cursor        // by event id; only of events that are not in at
	at      map[watch.Event]uint64   // the version up to which the caller knows an event
	epochs  map[watch.Event][16]byte // the epoch of that version
	changed *watch.All
	closed  chan struct{}
	once    sync.Once
}

// notSelected is the version in AllWatcher.at of an event that the filter leaves out.
const notSelected = math.MaxUint64

// WatchAll follows the seats of all events that the filter selects, also of those created later. from has the
// cursors up to which the caller knows the events, by event id: from EventDelta.Cursor, or from Cursors for the
// present. The first delta of any other event has every seat that ever changed, and From 0. So has the first of
// an event whose cursor is of another epoch: replace what you know of it. The caller must close the watcher.
//
// Errors: *InvalidError, for a filter with Limit, After or Status, too.
func (e *Engine) WatchAll(ctx context.Context, filter EventFilter, from map[string]Cursor) (*AllWatcher, error) {
	if err := e.check(ctx); err != nil {
		return nil, err
	}
	if filter.Limit != 0 || filter.After != "" {
		return nil, &InvalidError{"limit", "and after select a page, but a watcher has none"}
	}
	if filter.Status != "" {
		return nil, &InvalidError{"status", "changes with time, and a watcher selects its events once"}
	}
	if err := filter.check(); err != nil {
		return nil, err
	}
	if err := e.Ready(); err != nil {
		return nil, err
	}
	return &AllWatcher{
		e: e, filter: filter, from: maps.Clone(from), at: make(map[watch.Event]uint64), epochs: make(map[watch.Event][16]byte), closed: make(chan struct{}),
		changed: e.watchers.FollowAll(e.replicas.Groups()-1, e.countEvents),
	}, nil
}

// countEvents returns how many events a group has.
func (e *Engine) countEvents(group int) (n uint32) {
	_ = e.replicas.Reader(group).View(func(s *shard.State) { n = uint32(s.Events()) }) // a group that has halted has none to tell of
	return n
}

// Next waits until one of the events has changed since its last delta, and returns its net change. The event that
// has waited longest comes first. After an error no change is lost: call Next again. It returns an error if ctx
// ends, the watcher is closed (ErrClosed), or the engine ends.
func (w *AllWatcher) Next(ctx context.Context) (EventDelta, error) {
	if err := w.e.check(ctx); err != nil {
		return EventDelta{}, err
	}
	for {
		ev, ok := w.changed.Take()
		if !ok {
			if err := w.e.awaitChange(ctx, w.changed.Signal, w.closed); err != nil {
				return EventDelta{}, err
			}
			continue
		}
		d, err := w.read(ctx, ev)
		if err != nil {
			w.changed.Return(ev)
			return EventDelta{}, err
		}
		if d != nil {
			return *d, nil
		}
	}
}

// read returns what has changed in an event, or nil if the caller knows it or does not want it.
func (w *AllWatcher) read(ctx context.Context, ev watch.Event) (*EventDelta, error) {
	var version uint64
	var epoch [16]byte
	err := w.e.replicas.Reader(ev.Group).View(func(s *shard.State) { version, epoch = s.Facts(ev.No).Version, s.Facts(ev.No).Epoch })
	at, known := w.at[ev]
	moved := known && at != notSelected && epoch != w.epochs[ev] // to another chart
	if err != nil || version <= at && !moved {
		return nil, err
	}
	ref, err := w.e.catalogue.eventByNumber(ctx, ev.Group, ev.No)
	if err != nil {
		return nil, err
	}
	if moved {
		at = 0
	}
	if !known {
		if at = w.begin(ref); version <= at {
			w.at[ev], w.epochs[ev] = at, epoch
			return nil, nil
		}
	}
	var c Changes
	if ref, c, err = w.e.changesIn(ctx, ref, []uint64{at}); err != nil {
		return nil, err
	}
	if !moved && known && ref.rawEpoch != w.epochs[ev] { // the event moved after the look at its epoch
		if ref, c, err = w.e.changesIn(ctx, ref, []uint64{0}); err != nil {
			return nil, err
		}
	}
	w.at[ev], w.epochs[ev] = c.Version, ref.rawEpoch
	return &EventDelta{EventID: ref.id, Cursor: Cursor{Epoch: ref.epoch, Version: c.Version}, Delta: c.Deltas[0], Chart: ref.chart.Shown()}, nil
}

// begin returns the version from which on an event is told.
func (w *AllWatcher) begin(ref *eventRef) uint64 {
	if !w.filter.selects(ref) {
		return notSelected
	}
	c := w.from[ref.id]
	if c.Epoch != "" && c.Epoch != ref.epoch {
		return 0
	}
	return c.Version
}

// Close stops the watcher.
func (w *AllWatcher) Close() {
	w.once.Do(func() {
		close(w.closed)
		w.e.watchers.DropAll(w.changed)
	})
}

// Cursors returns the cursors of all events at present, by event id. Give them to WatchAll to be told only of what
// changes from now on.
func (e *Engine) Cursors(ctx context.Context) (map[string]Cursor, error) {
	if err := e.check(ctx); err != nil {
		return nil, err
	}
	if err := e.Ready(); err != nil {
		return nil, err
	}
	all := make(map[string]Cursor)
	for group := 1; group < e.replicas.Groups(); group++ {
		if err := e.replicas.AwaitFreshness(ctx, group); err != nil {
			return nil, err
		}
		err := e.replicas.Reader(group).View(func(s *shard.State) {
			for no := range s.Events() {
				ev := s.Facts(uint32(no))
				all[ev.ID] = Cursor{Epoch: hex.EncodeToString(ev.Epoch[:]), Version: ev.Version}
			}
		})
		if err != nil {
			return nil, err
		}
	}
	return all, nil
}
