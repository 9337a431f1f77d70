package engine_test

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
)

// shop keeps a copy of the bookings by following the feed, as docs/reference/feed.md describes.
type shop struct {
	t         testing.TB
	e         *engine.Engine
	cursor    string
	has       map[string]engine.Booking
	changeIDs []string // ids of the changes
}

func newShop(t testing.TB, e *engine.Engine) *shop {
	return &shop{t: t, e: e, has: map[string]engine.Booking{}}
}

// read reads one page of the feed.
func (s *shop) read(limit int, wait time.Duration) engine.FeedPage {
	s.t.Helper()
	page := must(s.e.Feed(s.t.Context(), engine.FeedQuery{After: s.cursor, Limit: limit, Wait: wait}))(s.t)
	for _, it := range page.Items {
		s.has[it.Booking.BookingID] = it.Booking
		s.changeIDs = append(s.changeIDs, it.ID)
	}
	s.cursor = page.Next
	return page
}

func (s *shop) readAll(limit int) {
	s.t.Helper()
	for s.read(limit, 0).More {
	}
}

// checkEqual checks that the copy equals the engine's bookings.
func (s *shop) checkEqual(events []string) {
	s.t.Helper()
	n := 0
	for _, ev := range events {
		page := must(s.e.Bookings(s.t.Context(), engine.BookingQuery{EventID: ev}))(s.t)
		for _, b := range page.Items {
			n++
			if got := s.has[b.BookingID]; fmt.Sprintf("%+v", got.SeatIDs) != fmt.Sprintf("%+v", b.SeatIDs) || got.Status != b.Status || got.PaymentStatus != b.PaymentStatus {
				s.t.Errorf("the shop has %+v, the engine %+v", got, b)
			}
		}
	}
	if n != len(s.has) {
		s.t.Errorf("the shop has %d bookings, the engine %d", len(s.has), n)
	}
}

// TestFeed: a follower with pages of any size ends with the right bookings, and gets no change twice.
func TestFeed(t *testing.T) {
	t.Parallel()
	withReplicas(t, func(t *testing.T, replicas int) {
		e, first := open(t, engine.Config{Groups: 3, Replicas: replicas})
		events := append([]string{first}, moreEvents(t, e, 3)...)
		s := newShop(t, e)
		if page := s.read(0, 0); len(page.Items) != 0 || page.More || page.Next == "" {
			t.Errorf("a feed of nothing: %+v", page)
		}
		var all []engine.Booking
		for i := range 12 {
			all = append(all, bookFor(t, e, "ada", events[i%4], fmt.Sprintf("A-%d", i/4*2+1)))
			if i%3 == 0 {
				s.read(2, 0)
			}
		}
		s.readAll(1)
		settled(t, e, events)
		s.readAll(5)
		s.checkEqual(events)
		for _, b := range all[:5] {
			must(e.CancelBooking(t.Context(), engine.CancelRequest{BookingID: b.BookingID}))(t)
		}
		settled(t, e, events)
		before := len(s.changeIDs)
		s.readAll(2)
		s.checkEqual(events)
		if len(s.changeIDs)-before != 5 {
			t.Errorf("five were cancelled, %d were told", len(s.changeIDs)-before)
		}
		seen := map[string]bool{}
		for _, id := range s.changeIDs {
			if seen[id] || !strings.HasPrefix(id, "msg_") {
				t.Errorf("%s was told twice", id)
			}
			seen[id] = true
		}
		// Read from the beginning, each booking comes once, in its latest state, with the same id as
		// before.
		again := newShop(t, e)
		again.readAll(3)
		again.checkEqual(events)
		for _, id := range again.changeIDs {
			if !seen[id] {
				t.Errorf("%s is another id than the first time", id)
			}
		}
		if len(again.changeIDs) != 12 {
			t.Errorf("%d told of 12 bookings", len(again.changeIDs))
		}
	})
}

// TestFeedOrder: an event's changes come in the order in which they were made. Their timestamps do not show that: a
// booking's second change within a millisecond is dated a millisecond later.
func TestFeedOrder(t *testing.T) {
	t.Parallel()
	e, id := open(t, engine.Config{Groups: 2})
	var booked []string
	for i := range 10 {
		booked = append(booked, bookFor(t, e, "ada", id, fmt.Sprintf("A-%d", i+1)).BookingID)
		settled(t, e, []string{id}) // the capture is a change too
	}
	must(e.CancelBooking(t.Context(), engine.CancelRequest{BookingID: booked[0]}))(t)
	settled(t, e, []string{id})
	page := must(e.Feed(t.Context(), engine.FeedQuery{}))(t)
	var got []string
	for _, item := range page.Items {
		got = append(got, item.Booking.BookingID)
	}
	if want := slices.Concat(booked[1:], booked[:1]); !slices.Equal(got, want) {
		t.Fatalf("the feed has %v, want %v", got, want)
	}
	if last := page.Items[9].Booking; last.Status != engine.BookingCancelled {
		t.Errorf("the newest change is %+v", last)
	}
}

// awaitChange long-polls the feed. It continues after an empty page with More: the capture may replace a booking's first
// change while that is being read.
func awaitChange(ctx context.Context, e *engine.Engine, q engine.FeedQuery) (engine.FeedPage, error) {
	q.Wait = 30 * time.Second
	for {
		page, err := e.Feed(ctx, q)
		if err != nil || len(page.Items) > 0 || !page.More {
			return page, err
		}
		q.After = page.Next
	}
}

func TestFeedWaits(t *testing.T) {
	t.Parallel()
	e, id := open(t, engine.Config{Groups: 2, Replicas: 3})
	bookFor(t, e, "ada", id, "A-1")
	settled(t, e, []string{id})
	s := newShop(t, e)
	s.readAll(10)
	type answer struct {
		page engine.FeedPage
		err  error
	}
	got := make(chan answer, 1)
	go func() {
		page, err := awaitChange(t.Context(), e, engine.FeedQuery{After: s.cursor})
		got <- answer{page, err}
	}()
	b := bookFor(t, e, "ada", id, "A-3")
	if a := <-got; a.err != nil || len(a.page.Items) != 1 || a.page.Items[0].Booking.BookingID != b.BookingID {
		t.Errorf("who waited got %+v, %v", a.page, a.err)
	}
	settled(t, e, []string{id})
	s.readAll(10)
	if page := s.read(10, time.Millisecond); len(page.Items) != 0 || page.More {
		t.Errorf("nothing changed, and it told %+v", page)
	}
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	wantIs(t, "who was called off", errOf(e.Feed(ctx, engine.FeedQuery{After: s.cursor, Wait: 30 * time.Second})), context.Canceled)
	go func() {
		_, err := e.Feed(t.Context(), engine.FeedQuery{After: s.cursor, Wait: 30 * time.Second})
		got <- answer{err: err}
	}()
	wantIs(t, "Close", e.Close(), nil)
	if a := <-got; a.err == nil {
		t.Error("an engine that was closed had who waits believe that nothing changed")
	}
}

// wakeCounter counts how often a call goes to sleep: each select asks for Done.
type wakeCounter struct {
	context.Context
	n atomic.Int32
}

func (c *wakeCounter) Done() <-chan struct{} {
	c.n.Add(1)
	return c.Context.Done()
}

// TestSalesWakeOnlyTheirOwnReaders: an organizer can have a thousand calls waiting, and must not make others' sales pay for them.
func TestSalesWakeOnlyTheirOwnReaders(t *testing.T) {
	t.Parallel()
	e, neighbor := open(t, engine.Config{Groups: 1})
	own := must(e.CreateEvent(t.Context(), engine.EventSpec{VenueID: "arena", EventDate: "2099-05-01", ChartID: "small", Prices: map[string]engine.Money{"stalls": euros(5000), "circle": euros(0)}}))(t).EventID
	var readers sync.WaitGroup
	var wakes []*wakeCounter
	for _, scope := range []*access.Identity{{Venues: []string{"arena"}}, {Events: []string{own}}, {Venues: []string{"club", "arena"}}} {
		ctx := &wakeCounter{Context: t.Context()}
		wakes = append(wakes, ctx)
		readers.Go(func() {
			page, err := awaitChange(ctx, e, engine.FeedQuery{Scope: scope})
			if err != nil || len(page.Items) != 1 || page.Items[0].EventID != own {
				t.Errorf("the reader of %+v got %+v, %v", scope, page, err)
			}
		})
	}
	for seat := range 10 {
		bookFor(t, e, "ada", neighbor, fmt.Sprint("A-", seat+1))
		settled(t, e, []string{neighbor})
	}
	for _, ctx := range wakes {
		if n := ctx.n.Load(); n > 3 {
			t.Errorf("the bookings of another venue woke a reader %d times", n)
		}
	}
	bookFor(t, e, "ada", own, "A-1")
	readers.Wait()
}

func TestFeedRefuses(t *testing.T) {
	t.Parallel()
	e, id := open(t, engine.Config{Groups: 2})
	bookFor(t, e, "ada", id, "A-1")
	settled(t, e, []string{id})
	s := newShop(t, e)
	s.readAll(10)
	ctx := t.Context()
	for field, q := range map[string]engine.FeedQuery{
		"limit": {Limit: 1001}, "wait": {Wait: 31 * time.Second}, "after": {After: "nowhere"},
	} {
		_, err := e.Feed(ctx, q)
		wantInvalid(t, field, err, field)
	}
	for i := range s.cursor {
		wrong := s.cursor[:i] + map[bool]string{true: "A", false: "B"}[s.cursor[i] != 'A'] + s.cursor[i+1:]
		if _, err := e.Feed(ctx, engine.FeedQuery{After: wrong}); err == nil {
			t.Errorf("place %s with another character %d was taken", s.cursor, i)
		}
	}
	other, _ := open(t, engine.Config{Groups: 3})
	_, err := other.Feed(ctx, engine.FeedQuery{After: s.cursor})
	wantInvalid(t, "a place of another number of groups", err, "after")
	wantIs(t, "a place that nobody has been at", errOf(e.Feed(ctx, engine.FeedQuery{After: engine.FeedAhead(s.cursor, 5)})), engine.ErrFeedReset)
	if page, err := e.Feed(engine.WithConsistency(ctx, engine.Local), engine.FeedQuery{After: engine.FeedAhead(s.cursor, 5)}); err != nil || page.Next != engine.FeedAhead(s.cursor, 5) {
		t.Errorf("one who asks this replica alone, of what it may not have yet: %+v, %v", page, err)
	}
}

// TestFeedReset: after a restore no old position of the feed is accepted.
func TestFeedReset(t *testing.T) {
	t.Parallel()
	e, id := open(t, engine.Config{Groups: 2})
	kept := bookFor(t, e, "ada", id, "A-1")
	settled(t, e, []string{id})
	s := newShop(t, e)
	s.readAll(10)
	raw := backupOf(t, e)
	bookFor(t, e, "ada", id, "A-3") // lost by the restore
	settled(t, e, []string{id})
	r, _ := restore(t, raw, engine.RestoreOptions{})
	for _, cursor := range []string{s.cursor, engine.FeedAhead(s.cursor, 1)} {
		wantIs(t, "a place of before the restore", errOf(r.Feed(t.Context(), engine.FeedQuery{After: cursor})), engine.ErrFeedReset)
	}
	again := newShop(t, r)
	again.readAll(10)
	again.checkEqual([]string{id})
	if len(again.has) != 1 || again.has[kept.BookingID].BookingID != kept.BookingID || again.changeIDs[0] != s.changeIDs[0] {
		t.Errorf("from the beginning: %+v, changes %q, before %q", again.has, again.changeIDs, s.changeIDs)
	}
}
