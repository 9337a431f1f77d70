package engine_test

import (
	"bytes"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/shard"
)

// refuses makes the receiver answer with this status to messages about the bookings that which selects.
func (r *receiver) refuses(status int, which func(*engine.Booking) bool) {
	answer := func(_ http.Header, b *engine.Booking) int {
		if which(b) {
			return status
		}
		return http.StatusOK
	}
	r.refuse.Store(&answer)
}

// hookWithPatience returns the receiver's hook, which sets refused messages aside after d.
func (r *receiver) hookWithPatience(d time.Duration) engine.Hook {
	h := r.hook(r.secret)
	h.SetAsideAfter = d
	return h
}

func failedMessages(t testing.TB, e *engine.Engine) []engine.FailedMessage {
	t.Helper()
	page, err := e.FailedMessages(testContext(t), engine.FailedMessageQuery{Limit: 1000})
	if err != nil {
		t.Fatal(err)
	}
	return page.Items
}

// taken reports whether the receiver has accepted a booking.
func (r *receiver) taken(b engine.Booking) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.has[b.BookingID].BookingID != ""
}

// acceptedTimes returns how often the receiver has accepted a message.
func (r *receiver) acceptedTimes(message string) int {
	r.mu.Lock()
	defer r.mu.Unlock()
	return len(r.times[message])
}

func is(b engine.Booking) func(*engine.Booking) bool {
	return func(o *engine.Booking) bool { return o.BookingID == b.BookingID }
}

// bookAndSettle books a seat and waits until its money is captured. Captures run in parallel, so without the wait the
// message of a later booking may come first.
func bookAndSettle(t testing.TB, e *engine.Engine, holder, event, seat string) engine.Booking {
	t.Helper()
	b := bookFor(t, e, holder, event, seat)
	settled(t, e, []string{event})
	return b
}

// TestHookSetsAside: a message that is always refused is set aside, and later ones are still sent. When an
// operator asks for it, the message is sent again with the same id.
func TestHookSetsAside(t *testing.T) {
	t.Parallel()
	for _, status := range []int{http.StatusUnprocessableEntity, http.StatusConflict, http.StatusServiceUnavailable} {
		r := newReceiver(t, hookSecret(t, "a"))
		r.refuses(http.StatusServiceUnavailable, func(*engine.Booking) bool { return true })
		cfg := hookConfig(r.hookWithPatience(50 * time.Millisecond))
		cfg.Groups = 1
		e, id := open(t, cfg)
		bad := bookAndSettle(t, e, "ada", id, "A-1")
		r.refuses(status, is(bad))
		later := bookFor(t, e, "bob", id, "A-3")
		until(t, "a later message", func() bool { return r.taken(later) })
		until(t, "a message that is set aside", func() bool { return len(failedMessages(t, e)) == 1 })
		m := failedMessages(t, e)[0]
		if m.Hook != 0 || m.BookingID != bad.BookingID || m.EventID != id || m.Type != "booking.captured" || m.Status != status || m.Retrying || m.Since.IsZero() {
			t.Errorf("%+v", m)
		}
		if n := hookMetric(t, cfg.Registerer, "usher_hook_set_aside", ""); n != 1 {
			t.Errorf("the metric says that %v are set aside", n)
		}
		if n := hookMetric(t, cfg.Registerer, "usher_hook_deliveries_total", "set_aside"); n != 1 {
			t.Errorf("%v are counted", n)
		}

		// A message that is refused again returns to the list.
		only := engine.FailedMessageChoice{MessageIDs: []string{m.MessageID}}
		if n, err := e.RetryMessages(testContext(t), only); n != 1 || err != nil {
			t.Fatalf("%d are sent again, %v", n, err)
		}
		bookFor(t, e, "bob", id, "A-5") // an accepted message shows that the failure is the message's, not the receiver's
		until(t, "a message that is refused again", func() bool {
			all := failedMessages(t, e)
			return len(all) == 1 && !all[0].Retrying && all[0].Since.After(m.Since)
		})
		r.refuse.Store(nil)
		if n, err := e.RetryMessages(testContext(t), engine.FailedMessageChoice{All: true}); n != 1 || err != nil {
			t.Fatalf("%d are sent again, %v", n, err)
		}
		until(t, "an empty list", func() bool { return len(failedMessages(t, e)) == 0 })
		if n := r.acceptedTimes(m.MessageID); n != 1 {
			t.Errorf("the receiver took %s %d times", m.MessageID, n)
		}
		if n, err := e.RetryMessages(testContext(t), only); n != 0 || err != nil {
			t.Errorf("it is sent again once it was taken: %d, %v", n, err)
		}
	}
}

// TestHookSendsAllAgain: all failed messages are sent again, and the receiver still refuses one. That one
// does not delay the others and returns to the list, even without new sales.
func TestHookSendsAllAgain(t *testing.T) {
	t.Parallel()
	r := newReceiver(t, hookSecret(t, "a"))
	r.refuses(http.StatusBadRequest, func(*engine.Booking) bool { return true })
	cfg := hookConfig(r.hookWithPatience(time.Millisecond))
	cfg.Groups = 1
	e, id := open(t, cfg)
	bad, good := bookAndSettle(t, e, "ada", id, "A-1"), bookAndSettle(t, e, "bob", id, "A-3")
	until(t, "both set aside", func() bool { return len(failedMessages(t, e)) == 2 })
	r.refuses(http.StatusInternalServerError, is(bad))
	if n, err := e.RetryMessages(testContext(t), engine.FailedMessageChoice{All: true}); n != 2 || err != nil {
		t.Fatalf("%d are sent again, %v", n, err)
	}
	until(t, "the later message", func() bool { return r.taken(good) })
	until(t, "the other one in the list", func() bool {
		all := failedMessages(t, e)
		return len(all) == 1 && all[0].BookingID == bad.BookingID && all[0].Status == http.StatusInternalServerError && !all[0].Retrying
	})
}

// TestHookForgetsWhatChanged: if a booking changes, its old message leaves the list and a new one is sent.
// Dropped messages leave the list too.
func TestHookForgetsWhatChanged(t *testing.T) {
	t.Parallel()
	r := newReceiver(t, hookSecret(t, "a"))
	r.refuses(http.StatusBadRequest, func(b *engine.Booking) bool { return b.Status == engine.BookingBooked })
	cfg := hookConfig(r.hookWithPatience(time.Millisecond))
	e, id := open(t, cfg)
	b, c := bookFor(t, e, "ada", id, "A-1"), bookFor(t, e, "bob", id, "A-3")
	settled(t, e, []string{id})
	until(t, "both set aside", func() bool { return len(failedMessages(t, e)) == 2 })
	if _, err := e.CancelBooking(testContext(t), engine.CancelRequest{BookingID: b.BookingID}); err != nil {
		t.Fatal(err)
	}
	until(t, "the newer message", func() bool { return r.taken(b) })
	if all := failedMessages(t, e); len(all) != 1 || all[0].BookingID != c.BookingID {
		t.Errorf("set aside are %+v", all)
	}
	none := 1
	if _, err := e.DropMessages(testContext(t), engine.FailedMessageChoice{All: true, Hook: &none}); err == nil {
		t.Error("messages of a hook that is not there are dropped")
	}
	none = 0
	if n, err := e.DropMessages(testContext(t), engine.FailedMessageChoice{All: true, Hook: &none}); n != 1 || err != nil {
		t.Errorf("%d are dropped, %v", n, err)
	}
	if all := failedMessages(t, e); len(all) != 0 {
		t.Errorf("set aside are %+v", all)
	}
	if r.taken(c) {
		t.Error("the receiver was sent what people gave up")
	}
}

// TestHookThatIsDownLosesNothing: no message is set aside while the receiver accepts nothing for a long
// time. Only one message at a time is tried, and all arrive when the receiver works again.
func TestHookThatIsDownLosesNothing(t *testing.T) {
	t.Parallel()
	for name, status := range map[string]int{"503": 503, "a redirect": 302, "429": 429, "500": 500, "no answer": 0} {
		t.Run(name, func(t *testing.T) {
			var now, most, tried atomic.Int32
			r := newReceiver(t, hookSecret(t, "a"))
			down := func(_ http.Header, _ *engine.Booking) int {
				defer now.Add(-1)
				if n := now.Add(1); tried.Add(1) > 8 && n > most.Load() {
					most.Store(n)
				}
				if status == 0 {
					panic(http.ErrAbortHandler)
				}
				return status
			}
			r.refuse.Store(&down)
			cfg := hookConfig(r.hookWithPatience(20 * time.Millisecond))
			cfg.Groups = 4
			e, first := open(t, cfg)
			events := append([]string{first}, moreEvents(t, e, 3)...)
			for i := range 12 {
				bookFor(t, e, "ada", events[i%4], []string{"A-1", "A-3", "A-5"}[i/4])
			}
			settled(t, e, events)
			before := r.requests()
			until(t, "many tries", func() bool { return r.requests() > before+30 })
			if all := failedMessages(t, e); len(all) != 0 {
				t.Errorf("set aside are %+v", all)
			}
			r.refuse.Store(nil)
			r.awaits(e, events)
			if status == 302 || status == 429 { // for other statuses the receiver is tested with a later message, which may be accepted first
				r.checkNoneWrong()
			}
			if n := most.Load(); n > 1 {
				t.Errorf("%d messages were tried at the same time", n)
			}
		})
	}
}

// TestHookListIsFull: when the list of failed messages is full, later messages wait and are not lost.
// Sending all of them again before the receiver works does no harm. Each message costs several writes to
// disk, one after the other, so only USHER_PROOFS=all fills a list of full size.
func TestHookListIsFull(t *testing.T) {
	t.Parallel()
	r := newReceiver(t, hookSecret(t, "a"))
	r.refuses(http.StatusBadRequest, func(*engine.Booking) bool { return true })
	cfg := hookConfig(r.hookWithPatience(time.Millisecond))
	cfg.Groups = 1
	most := shard.MaxAside
	if os.Getenv("USHER_PROOFS") != "all" {
		most = 60
		engine.FewAside(&cfg, most)
	}
	e, _ := open(t, cfg)
	id := bigEvent(t, e, most+1)
	var all sync.WaitGroup
	for worker := range 20 {
		all.Go(func() {
			for seat := worker; seat <= most; seat += 20 {
				bookFor(t, e, "ada", id, fmt.Sprintf("S-%d", seat))
			}
		})
	}
	all.Wait()
	settled(t, e, []string{id})
	until(t, "a full list", func() bool { return len(failedMessages(t, e)) == most })
	last := failedMessages(t, e)[most-1]
	if n, err := e.RetryMessages(testContext(t), engine.FailedMessageChoice{All: true}); n != most || err != nil {
		t.Fatalf("%d are sent again, %v", n, err)
	}
	until(t, "the same list", func() bool {
		now := failedMessages(t, e)
		return len(now) == most && now[0].Since.After(last.Since) && !slices.ContainsFunc(now, func(m engine.FailedMessage) bool { return m.Retrying })
	})
	r.refuse.Store(nil)
	r.getsAllAgain(e, id)
	if _, _, n := r.got(); n != most+1 {
		t.Errorf("the receiver has %d bookings", n)
	}
}

// bigEvent creates an event with the seats S-0, S-1, …
func bigEvent(t *testing.T, e *engine.Engine, seats int) string {
	t.Helper()
	row := chart.Row{Name: "S"}
	for i := range seats {
		row.Seats = append(row.Seats, chart.Seat{SeatID: fmt.Sprintf("S-%d", i), Number: fmt.Sprint(i), Category: "stalls"})
	}
	c := &chart.Chart{Name: "Big", Categories: []chart.Category{{Name: "stalls"}}, Sections: []chart.Section{{Name: "main", Rows: []chart.Row{row}}}}
	if _, _, err := e.PutChart(testContext(t), "big", c); err != nil {
		t.Fatal(err)
	}
	ev, err := e.CreateEvent(testContext(t), engine.EventSpec{VenueID: "hall", EventDate: "2027-07-01", ChartID: "big"})
	if err != nil {
		t.Fatal(err)
	}
	return ev.EventID
}

// TestNothingIsSetAsideBesideOldNodes: older nodes cannot read set-aside messages. Until the last one is
// replaced, a refused message delays the later ones.
func TestNothingIsSetAsideBesideOldNodes(t *testing.T) {
	t.Parallel()
	r := newReceiver(t, hookSecret(t, "a"))
	r.refuses(http.StatusBadRequest, func(b *engine.Booking) bool { return b.HolderID == "bad" })
	m := newMembers(t, "a")
	config := func(reads uint32) engine.Config {
		cfg := m.config("a", 1, "a")
		cfg.Groups, cfg.Hooks = 1, []engine.Hook{r.hookWithPatience(time.Millisecond)}
		engine.HurryHooks(&cfg, time.Minute)
		cfg.Cluster.Reads(reads)
		return cfg
	}
	e, id := open(t, config(4))
	bookAndSettle(t, e, "bad", id, "A-1")
	later := bookAndSettle(t, e, "ada", id, "A-3")
	before := r.requests()
	until(t, "many tries", func() bool { return r.requests() > before+20 })
	if all := failedMessages(t, e); len(all) != 0 || r.taken(later) {
		t.Errorf("set aside are %+v; the later message was taken: %v", all, r.taken(later))
	}
	if err := e.Close(); err != nil {
		t.Fatal(err)
	}
	e = openAgain(t, config(0))
	until(t, "the later message", func() bool { return r.taken(later) })
	until(t, "the refused one in the list", func() bool { return len(failedMessages(t, e)) == 1 })
}

// TestHookRefusesEverything: a receiver with the wrong secret refuses all messages. They are set aside one
// by one, each after as long a wait as the first.
func TestHookRefusesEverything(t *testing.T) {
	t.Parallel()
	r := newReceiver(t, hookSecret(t, "a"))
	r.refuses(http.StatusUnauthorized, func(*engine.Booking) bool { return true })
	cfg := hookConfig(r.hookWithPatience(300 * time.Millisecond))
	cfg.Groups = 1
	e, id := open(t, cfg)
	for _, seat := range []string{"A-1", "A-3", "A-5", "A-7"} {
		bookFor(t, e, "ada", id, seat)
	}
	settled(t, e, []string{id})
	until(t, "two set aside", func() bool { return len(failedMessages(t, e)) >= 2 })
	if all := failedMessages(t, e); all[1].Since.Sub(all[0].Since) < 290*time.Millisecond { // log time may be slightly slower
		t.Errorf("set aside after %v", all[1].Since.Sub(all[0].Since))
	}
	r.refuse.Store(nil)
	r.getsAllAgain(e, id)
}

// getsAllAgain sends failed messages again until a repaired receiver has all of them, including those that
// are only now being set aside.
func (r *receiver) getsAllAgain(e *engine.Engine, event string) {
	r.t.Helper()
	for deadline := time.Now().Add(time.Minute); ; time.Sleep(5 * time.Millisecond) {
		if _, err := e.RetryMessages(testContext(r.t), engine.FailedMessageChoice{All: true}); err != nil {
			r.t.Fatal(err)
		}
		missing := r.missing(e, []string{event})
		if missing == "" && len(failedMessages(r.t, e)) == 0 {
			return
		}
		if time.Now().After(deadline) {
			r.t.Fatalf("the receiver does not have %s", missing)
		}
	}
}

// TestHookRefusesOneKind: after one message was set aside, others of the same kind delay the rest for a
// shorter time.
func TestHookRefusesOneKind(t *testing.T) {
	t.Parallel()
	const patience = 4 * time.Second
	for _, status := range []int{400, 500} {
		t.Run(fmt.Sprint(status), func(t *testing.T) {
			t.Parallel()
			r := newReceiver(t, hookSecret(t, "a"))
			r.refuses(status, func(b *engine.Booking) bool { return b.HolderID == "bob" })
			cfg := hookConfig(r.hookWithPatience(patience))
			cfg.Groups = 1
			e, id := open(t, cfg)
			for i := range 21 {
				bookFor(t, e, []string{"bob", "bob", "ada"}[i%3], id, fmt.Sprintf("%c-%d", 'A'+i/10, i%10+1))
			}
			began := time.Now()
			until(t, "all but bob's", func() bool {
				_, _, n := r.got()
				// With status 500 the remaining messages may never be set aside, since nothing shows that
				// the receiver works.
				return n == 7 && (status == 500 || len(failedMessages(t, e)) == 14)
			})
			if took := time.Since(began); took > 10*patience {
				t.Errorf("14 messages that are refused held up the others for %v", took)
			}
			b := bookFor(t, e, "ada", id, "C-5")
			until(t, "what is new", func() bool { return r.taken(b) })
		})
	}
}

// TestHookWaitsAsTold: a Retry-After header delays the messages of all groups, and an answer with that
// header does not count as a refusal.
func TestHookWaitsAsTold(t *testing.T) {
	t.Parallel()
	for _, status := range []int{429, 503, 413} {
		r := newReceiver(t, hookSecret(t, "a"))
		var told atomic.Int64 // time of the last answer, unix ns
		busy := func(h http.Header, _ *engine.Booking) int {
			told.Store(time.Now().UnixNano())
			h.Set("Retry-After", "2")
			return status
		}
		r.refuse.Store(&busy)
		cfg := hookConfig(r.hookWithPatience(time.Millisecond))
		e, first := open(t, cfg)
		events := append([]string{first}, moreEvents(t, e, 3)...)
		bookFor(t, e, "ada", events[0], "A-1")
		until(t, "an answer", func() bool { return r.requests() > 0 })
		r.refuse.Store(nil)
		n := r.requests()
		for _, ev := range events {
			bookFor(t, e, "bob", ev, "A-3")
		}
		until(t, "the next try", func() bool { return r.requests() > n })
		if took := time.Since(time.Unix(0, told.Load())); took < 1990*time.Millisecond {
			t.Errorf("%d: told to wait 2 s, it waited %v", status, took)
		}
		r.awaits(e, events)
		if all := failedMessages(t, e); len(all) != 0 {
			t.Errorf("set aside are %+v", all)
		}
	}
}

// TestFailedMessagesAreKept: failed messages survive a restart, a backup and its restore.
func TestFailedMessagesAreKept(t *testing.T) {
	t.Parallel()
	r := newReceiver(t, hookSecret(t, "a"))
	r.refuses(http.StatusBadRequest, func(*engine.Booking) bool { return true })
	cfg := hookConfig(r.hookWithPatience(time.Millisecond))
	cfg.Dir = t.TempDir()
	e, id := open(t, cfg)
	b := bookAndSettle(t, e, "ada", id, "A-1")
	until(t, "one set aside", func() bool { return len(failedMessages(t, e)) == 1 })
	was := failedMessages(t, e)[0]
	raw := backupOf(t, e)
	if err := e.Close(); err != nil {
		t.Fatal(err)
	}
	e = openAgain(t, cfg)
	if all := failedMessages(t, e); len(all) != 1 || all[0] != was {
		t.Errorf("after a restart %+v, before %+v", all, was)
	}
	cfg.Dir = filepath.Join(t.TempDir(), "restored")
	if _, err := engine.Restore(testContext(t), bytes.NewReader(raw), cfg.Dir, engine.RestoreOptions{}); err != nil {
		t.Fatal(err)
	}
	cfg.Registerer = prometheus.NewRegistry()
	restored := openAgain(t, cfg)
	all := failedMessages(t, restored)
	if len(all) != 1 || all[0].BookingID != b.BookingID || all[0].MessageID == was.MessageID {
		t.Fatalf("after a restore %+v, before %+v", all, was)
	}
	old := engine.FailedMessageChoice{MessageIDs: []string{was.MessageID}}
	if n, err := restored.RetryMessages(testContext(t), old); n != 0 || err != nil {
		t.Errorf("a message of before the restore is sent again: %d, %v", n, err)
	}
	r.refuse.Store(nil)
	if n, err := restored.RetryMessages(testContext(t), engine.FailedMessageChoice{All: true}); n != 1 || err != nil {
		t.Errorf("%d are sent again, %v", n, err)
	}
	until(t, "the booking", func() bool { return r.taken(b) })
}

// TestFailedMessagesByPage: the pages have every failed message once, and invalid choices are refused.
func TestFailedMessagesByPage(t *testing.T) {
	t.Parallel()
	r, o := newReceiver(t, hookSecret(t, "a")), newReceiver(t, hookSecret(t, "b"))
	cfg := hookConfig(r.hookWithPatience(time.Millisecond), o.hookWithPatience(time.Millisecond))
	for _, r := range []*receiver{r, o} {
		r.refuses(http.StatusBadRequest, func(*engine.Booking) bool { return true })
	}
	e, first := open(t, cfg)
	events := append([]string{first}, moreEvents(t, e, 2)...)
	for i := range 6 {
		bookFor(t, e, "ada", events[i%3], []string{"A-1", "A-3"}[i/3])
	}
	settled(t, e, events)
	until(t, "twelve set aside", func() bool { return len(failedMessages(t, e)) == 12 })
	var all []engine.FailedMessage
	q := engine.FailedMessageQuery{Limit: 5}
	for {
		page, err := e.FailedMessages(testContext(t), q)
		if err != nil {
			t.Fatal(err)
		}
		all = append(all, page.Items...)
		if q.After = page.Next; q.After == "" {
			break
		}
	}
	if !slices.Equal(all, failedMessages(t, e)) {
		t.Errorf("by pages of five: %+v", all)
	}
	ctx := testContext(t)
	for _, q := range []engine.FailedMessageQuery{{Limit: -1}, {Limit: 1001}, {After: "x"}} {
		_, err := e.FailedMessages(ctx, q)
		wantInvalid(t, "a page", err, map[bool]string{true: "after", false: "limit"}[q.After != ""])
	}
	for field, c := range map[string]engine.FailedMessageChoice{
		"message_ids":    {},
		"message_ids[1]": {MessageIDs: []string{all[0].MessageID, strings.ToUpper(all[0].MessageID)}},
		"message_ids[0]": {MessageIDs: []string{"msg_x"}},
	} {
		_, err := e.RetryMessages(ctx, c)
		wantInvalid(t, field, err, field)
	}
	if _, err := e.DropMessages(ctx, engine.FailedMessageChoice{All: true, MessageIDs: []string{all[0].MessageID}}); err == nil {
		t.Error("all and one are dropped")
	}
	one := 1
	if n, err := e.DropMessages(ctx, engine.FailedMessageChoice{MessageIDs: []string{all[0].MessageID}, Hook: &one}); n != 1 || err != nil {
		t.Errorf("%d dropped, %v", n, err)
	}
	if left := failedMessages(t, e); len(left) != 11 {
		t.Errorf("%d are left of 12", len(left))
	}
}
