package engine_test

import (
	"bytes"
	"fmt"
	"net/http"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/enginetest"
)

// TestHookSetsAside: a message that is always refused is dead-lettered, and later ones are still sent. When an operator
// asks for it, the message is sent again with the same id.
func TestHookSetsAside(t *testing.T) {
	t.Parallel()
	for _, status := range []int{http.StatusUnprocessableEntity, http.StatusConflict, http.StatusServiceUnavailable} {
		t.Run(fmt.Sprint(status), func(t *testing.T) {
			x := newHookRig(t, 1)
			r := x.addHook(0)
			r.refuses(status, "ada")
			x.open(1)
			bad := x.sell("ada", "A-1")
			r.awaitBooking(x.sell("bob", "A-3"))
			m := x.awaitFailed(1)[0]
			if m.Hook != 0 || m.BookingID != bad.BookingID || m.EventID != bad.EventID || m.Type != "booking.captured" || m.Status != status || m.Retrying || m.Since.IsZero() {
				t.Errorf("%+v", m)
			}
			x.wantMetric("usher_hook_set_aside", "", 1)
			x.wantMetric("usher_hook_deliveries_total", "set_aside", 1)

			// A message that is refused again returns to the list.
			only := engine.FailedMessageChoice{MessageIDs: []string{m.MessageID}}
			x.clock.Advance(time.Second)
			x.retry(only, 1)
			enginetest.Drain(t, x.e)
			x.sell("bob", "A-5") // an accepted message shows that the failure is the message's, not the receiver's
			x.until("the message is refused again", func() bool {
				all := x.failed()
				return len(all) == 1 && !all[0].Retrying && all[0].Since.After(m.Since)
			})

			r.responds(nil)
			x.retry(allMessages, 1)
			x.awaitFailed(0)
			if _, types, _ := r.got(); len(types[m.MessageID]) != 1 {
				t.Errorf("the receiver took %s %d times", m.MessageID, len(types[m.MessageID]))
			}
			x.retry(only, 0)
		})
	}
}

// TestHookSendsAllAgain: all failed messages are sent again, and the receiver still refuses one. That one does not delay
// the others and returns to the list, even without new sales.
func TestHookSendsAllAgain(t *testing.T) {
	x := newHookRig(t, 1)
	r := x.addHook(time.Second)
	r.refuses(http.StatusBadRequest, "")
	x.open(1)
	bad, good := x.sell("ada", "A-1"), x.sell("bob", "A-3")
	x.awaitFailed(2)
	r.refuses(http.StatusInternalServerError, "ada")
	x.retry(allMessages, 2)
	r.awaitBooking(good)
	x.until("the other one is in the list", func() bool {
		all := x.failed()
		return len(all) == 1 && all[0].BookingID == bad.BookingID && all[0].Status == http.StatusInternalServerError && !all[0].Retrying
	})
}

// TestHookForgetsWhatChanged: if a booking changes, its old message leaves the list and a new one is sent. Dropped messages
// leave the list too.
func TestHookForgetsWhatChanged(t *testing.T) {
	x := newHookRig(t, 2)
	r := x.addHook(time.Second)
	r.refuses(http.StatusBadRequest, "")
	x.open(1)
	b, c := x.sell("ada", "A-1"), x.sell("bob", "A-3")
	x.awaitFailed(2)
	r.responds(nil)
	x.cancel(b)
	r.awaitBooking(b)
	if all := x.failed(); len(all) != 1 || all[0].BookingID != c.BookingID {
		t.Errorf("dead-lettered: %+v", all)
	}
	if _, err := x.e.Admin().DropMessages(t.Context(), engine.FailedMessageChoice{All: true, Hook: new(1)}); err == nil {
		t.Error("messages of an unknown hook are dropped")
	}
	if n, err := x.e.Admin().DropMessages(t.Context(), engine.FailedMessageChoice{All: true, Hook: new(0)}); n != 1 || err != nil {
		t.Errorf("%d are dropped, %v", n, err)
	}
	x.wantNoneFailed()
	enginetest.Drain(t, x.e)
	if r.took(c) {
		t.Error("a dropped message was sent")
	}
}

// TestHookThatIsDownLosesNothing: no message is dead-lettered while the receiver accepts nothing for hours. Only one message
// at a time is tried, and all arrive when the receiver works again.
func TestHookThatIsDownLosesNothing(t *testing.T) {
	t.Parallel()
	for name, status := range map[string]int{"503": 503, "a redirect": 302, "429": 429, "500": 500, "no response": 0} {
		t.Run(name, func(t *testing.T) {
			x := newHookRig(t, 4)
			r := x.addHook(0)
			var inFlight, most, tried atomic.Int32
			r.responds(func(http.Header, *engine.Booking) int {
				r.mu.Unlock() // so that requests could overlap
				defer r.mu.Lock()
				defer inFlight.Add(-1)
				if n := inFlight.Add(1); tried.Add(1) > 8 && n > most.Load() {
					most.Store(n)
				}
				runtime.Gosched()
				if status == 0 {
					panic(http.ErrAbortHandler)
				}
				return status
			})
			x.open(4)
			x.sellEverywhere(12)
			r.awaitRequests(30)
			x.wantNoneFailed()
			r.responds(nil)
			r.awaitAll()
			if status == 302 || status == 429 { // for other statuses the receiver is probed with a later message, which may be accepted first
				r.checkAll()
			}
			if n := most.Load(); n > 1 {
				t.Errorf("%d messages were tried at the same time", n)
			}
		})
	}
}

// TestHookRefusesEverything: a receiver with the wrong secret refuses all messages. They are dead-lettered one by one, each
// after as long a wait as the first.
func TestHookRefusesEverything(t *testing.T) {
	x := newHookRig(t, 1)
	r := x.addHook(10 * time.Minute)
	r.refuses(http.StatusUnauthorized, "")
	x.open(1)
	x.sellEverywhere(4)
	if all := x.awaitFailed(2); all[1].Since.Sub(all[0].Since) < 590*time.Second { // log time may be slightly slower
		t.Errorf("dead-lettered after %v", all[1].Since.Sub(all[0].Since))
	}
	r.responds(nil)
	x.retry(allMessages, 2)
	r.awaitAll()
	x.awaitFailed(0)
}

// TestHookRefusesOneKind: after one message was dead-lettered, others of the same kind delay the rest for a shorter time.
func TestHookRefusesOneKind(t *testing.T) {
	t.Parallel()
	const setAsideAfter = 2 * time.Hour
	for _, status := range []int{400, 500} {
		t.Run(fmt.Sprint(status), func(t *testing.T) {
			x := newHookRig(t, 1)
			r := x.addHook(setAsideAfter)
			r.refuses(status, "bob")
			x.open(1)
			for i, seat := range seatIDs(3, 7) {
				x.sell([]string{"bob", "bob", "ada"}[i%3], seat)
			}
			began := x.clock.Now()
			// With status 500 the last messages may never be dead-lettered, since nothing shows that the receiver works.
			x.until("all but bob's", func() bool { return r.bookings() == 7 && (status == 500 || len(x.failed()) == 14) })
			if took := x.clock.Now().Sub(began); took > 3*setAsideAfter {
				t.Errorf("14 refused messages delayed the others for %v", took)
			}
			r.awaitBooking(x.sell("ada", "C-9"))
		})
	}
}

// TestHookProbesInRounds: behind a message that keeps failing, each later one is tried once before any is tried again. This
// bounds how long it takes to find one that the receiver accepts.
func TestHookProbesInRounds(t *testing.T) {
	const later = 12
	x := newHookRig(t, 1)
	r := x.addHook(time.Hour)
	probed := make(chan string, 2*later)
	r.responds(func(_ http.Header, b *engine.Booking) int {
		if b.HolderID == "bob" && len(probed) < cap(probed) {
			probed <- b.BookingID
		}
		return http.StatusInternalServerError
	})
	x.open(1)
	x.sell("ada", "C-9")
	for _, seat := range seatIDs(2, later/2) {
		x.sell("bob", seat)
	}
	x.until("two rounds of probes", func() bool { return len(probed) == cap(probed) })
	for round := range 2 {
		seen := map[string]bool{}
		for range later {
			seen[<-probed] = true
		}
		if len(seen) != later {
			t.Errorf("round %d tried %d of %d messages", round+1, len(seen), later)
		}
	}
}

// TestFailedMessagesAreKept: failed messages survive a restart, a backup and its restore.
func TestFailedMessagesAreKept(t *testing.T) {
	x := newHookRig(t, 2)
	r := x.addHook(time.Second)
	r.refuses(http.StatusBadRequest, "")
	x.cfg.Dir = t.TempDir()
	x.open(1)
	b := x.sell("ada", "A-1")
	was := x.awaitFailed(1)[0]
	raw := backupOf(t, x.e)
	x.e = reopen(t, x.e, x.cfg)
	if all := x.failed(); len(all) != 1 || all[0] != was {
		t.Errorf("after a restart %+v, before %+v", all, was)
	}

	x.cfg.Dir = filepath.Join(t.TempDir(), "restored")
	must(engine.Restore(t.Context(), bytes.NewReader(raw), x.cfg.Dir, engine.RestoreOptions{Live: true}))(t)
	x.e = reopen(t, x.e, x.cfg)
	if all := x.failed(); len(all) != 1 || all[0].BookingID != b.BookingID || all[0].MessageID != was.MessageID {
		t.Fatalf("after a restore %+v, before %+v", all, was)
	}
	r.responds(nil)
	x.retry(engine.FailedMessageChoice{MessageIDs: []string{was.MessageID}}, 1) // the id from before the restore
	r.awaitBooking(b)
}

// TestFailedMessagesByPage: the pages have every failed message once, and invalid choices are refused.
func TestFailedMessagesByPage(t *testing.T) {
	x := newHookRig(t, 2)
	for range 2 {
		x.addHook(time.Second).refuses(http.StatusBadRequest, "")
	}
	x.open(3)
	x.sellEverywhere(6)
	ctx := t.Context()
	all := x.awaitFailed(12)
	var paged []engine.FailedMessage
	for q := (engine.FailedMessageQuery{Limit: 5}); len(paged) == 0 || q.After != ""; {
		page := must(x.e.Admin().FailedMessages(ctx, q))(t)
		paged = append(paged, page.Items...)
		q.After = page.Next
	}
	if !slices.Equal(paged, all) {
		t.Errorf("in pages of five: %+v", paged)
	}
	for q, field := range map[engine.FailedMessageQuery]string{{Limit: -1}: "limit", {Limit: 1001}: "limit", {After: "x"}: "after"} {
		wantInvalid(t, "a page", errOf(x.e.Admin().FailedMessages(ctx, q)), field)
	}
	for field, c := range map[string]engine.FailedMessageChoice{
		"message_ids":    {},
		"message_ids[1]": {MessageIDs: []string{all[0].MessageID, strings.ToUpper(all[0].MessageID)}},
		"message_ids[0]": {MessageIDs: []string{"msg_x"}},
	} {
		wantInvalid(t, field, errOf(x.e.Admin().RetryMessages(ctx, c)), field)
	}
	first := []string{all[0].MessageID}
	if _, err := x.e.Admin().DropMessages(ctx, engine.FailedMessageChoice{All: true, MessageIDs: first}); err == nil {
		t.Error("a choice of both all and one is accepted")
	}
	if n, err := x.e.Admin().DropMessages(ctx, engine.FailedMessageChoice{MessageIDs: first, Hook: new(1)}); n != 1 || err != nil || len(x.failed()) != 11 {
		t.Errorf("%d dropped, %d left of 12, %v", n, len(x.failed()), err)
	}
}
