package transport

import (
	"context"
	"fmt"
	"runtime"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/boxoffice"
	"github.com/usherhq/usher/engine/draft"
	"github.com/usherhq/usher/transport/internal/limits"
	"github.com/usherhq/usher/transport/internal/testutil"
)

// TestReadsTakeTurns checks that a batch or a websocket of slow reads leaves CPUs for others.
func TestReadsTakeTurns(t *testing.T) {
	for _, way := range []string{"batch", "socket"} {
		synctest.Test(t, func(t *testing.T) {
			h := newServer(t, withFaults).unchecked()
			noisy, quiet := h.keyOf(access.Shop, "arena"), h.keyOf(access.Shop, "hall")
			var running atomic.Int32
			done := make(chan struct{})
			h.faults.before("Bookings", func(ctx context.Context) error {
				if engine.CallerFrom(ctx).Identity.Organizer == "arena" {
					running.Add(1)
					<-done
				}
				return nil
			})
			var frames []string
			for i := range 60 {
				frames = append(frames, frameOf(i, "GET", "/v1/bookings?holder_id=ann", ""))
			}
			all := later(func() reply {
				if way == "batch" {
					return h.batch(frames, noisy)[59]
				}
				c := h.dial("", noisy)
				for _, frame := range frames {
					c.send("%s", frame)
				}
				for range 59 {
					c.readReply().is(200)
				}
				return c.readReply()
			})
			synctest.Wait()
			begun := time.Now()
			h.get("/v1/bookings?holder_id=ann", quiet).is(200)
			if n := int(running.Load()); n == 0 || n > (runtime.GOMAXPROCS(0)+1)/2 || time.Since(begun) > 0 {
				t.Errorf("%s: %d reads run at once, and another organizer waited %v", way, n, time.Since(begun))
			}
			close(done)
			(<-all).is(200)
		})
	}
}

// TestCostlyWritesTakeTurns uses up an organizer's CPUs for costly writes. Only its own costly writes must wait.
func TestCostlyWritesTakeTurns(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newServer(t).unchecked()
		noisy, quiet := h.keyOf(access.Shop, "hall"), h.keyOf(access.Shop, "arena")
		takeAll(h.budget().Writes, hallParty, 1)
		taken := used(h.budget().Writes)
		padding := strings.Repeat(" ", 300<<10)
		for caller, venue := range map[string]string{noisy: "hall", quiet: "arena"} {
			event := fmt.Sprintf(`{"venue_id":%q,"chart_id":%q,"event_date":"2099-01-01"}`, venue, venue)
			for _, r := range []reply{
				h.put("/v1/charts/"+venue, string(hallChart(3).Encode()), caller),
				h.post("/v1/events", event, caller),
				h.inBatch("POST", "/v1/events", strings.Replace(event, "01-01", "01-02", 1), caller),
				h.post("/v1/batch", `{"calls":[{"call":"GET /v1/events"}]`+padding+`}`, caller),
			} {
				if caller == noisy {
					r.fails(503, "overloaded").has("costly-writes")
				} else if r.status >= 300 {
					r.is(200)
				}
			}
		}
		h.post("/v1/reservations", `{"event_id":"`+testEventID+`","holder_id":"ann","seat_ids":["s1"]}`, noisy).is(201)
		if left := used(h.budget().Writes) - taken; left != 0 {
			t.Errorf("%d turns were not given back", left)
		}
	})
}

func TestOnlyLargeDraftsWaitForUploads(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newServer(t).unchecked()
		key := h.keyOf(access.Shop, "hall")
		takeAll(h.budget().Uploads, hallParty, 1)
		takeAll(h.budget().Writes, hallParty, 1)
		padded := func(kib int) string { return draftWith(strings.Repeat(" ", kib<<10)) }
		h.put(hallDraft, padded(200), key).is(200)
		h.put("/v1/charts/hall.gala/draft", padded(300), key).fails(503, "overloaded").has("uploads")
	})
}

// TestAWriteGivesUpItsTurnAtTheLog: a batch that creates a season's events must not wait for one commit after the other.
func TestAWriteGivesUpItsTurnAtTheLog(t *testing.T) {
	h := newServer(t, withFaults).unchecked()
	var before, after int
	h.faults.before("CreateEvent", func(ctx context.Context) error {
		before = used(h.budget().Writes)
		_, err := h.engine.Access().Begin(ctx, access.AuditEntry{Action: "a commit that nothing reads back"})
		after = used(h.budget().Writes)
		return err
	})
	h.post("/v1/events", `{"venue_id":"hall","chart_id":"hall","event_date":"2099-01-01"}`, h.keyOf(access.Shop, "hall")).is(201)
	if before != 1 || after != 0 {
		t.Errorf("the write had %d turns before its commit, and %d after it", before, after)
	}
}

func TestCheapReadsTakeNoTurn(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newServer(t).unchecked()
		hold := "/v1/reservations/" + h.hold("s1")
		shop := h.keyOf(access.Shop, "hall")
		takeAll(h.budget().Turns, hallParty, 1)
		c := h.dial("", shop)
		for _, path := range []string{hold, testEvent, "/v1/events", "/v1/events?venue_id=hall&limit=100"} {
			h.get(path, shop).is(200)
			h.inBatch("GET", path, "", shop).is(200)
			c.ask("%s", frameOf(1, "GET", path, "")).is(200)
		}
		for _, path := range []string{"/v1/events?q=a", "/v1/events?status=open", "/v1/events?limit=101", "/v1/bookings?holder_id=ann"} {
			h.get(path, shop).fails(503, "overloaded").has("costly-reads")
		}
	})
}

// TestAReadGivesUpItsTurnWhileItWaits lets somebody else ask for the turn of a read that is about to wait for the leader.
// They get it and keep it, so the read cannot continue.
func TestAReadGivesUpItsTurnWhileItWaits(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newServer(t, withFaults).unchecked()
		turns := h.budget().Turns
		h.faults.before("Bookings", func(ctx context.Context) error {
			party := limits.PartyOf(engine.CallerFrom(ctx))
			for err := error(nil); err == nil; {
				_, err = turns.Take(party, 1)
			}
			go turns.Wait(t.Context(), party, 1, time.Millisecond)
			synctest.Wait()
			return nil
		})
		h.get("/v1/bookings?holder_id=ann&consistency=leader", h.keyOf(access.Shop, "hall")).fails(503, "overloaded").has("costly-reads")
	})
}

// takeAll uses up a party's share of a pool, n units at a time, until release is called.
func takeAll(p *limits.Pool, party limits.Party, n int) (release func()) {
	g := p.Open(party)
	for g.Grow(n) == nil {
	}
	return g.Release
}

var hallParty = limits.PartyOf(engine.Caller{Identity: &access.Identity{Role: access.Shop, Organizer: "hall"}})

// TestAWriteTakesItsTurnAgain gives the turn of a closing to somebody else as soon as it waits for the leader.
func TestAWriteTakesItsTurnAgain(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newServer(t).unchecked()
		key := h.keyOf(access.BoxOffice, "hall")
		turns := h.budget().Writes
		last := must(turns.Take(hallParty, 1))
		defer takeAll(turns, hallParty, 1)()
		closed := later(func() reply { return h.post("/v1/till/closings", `{"to":"1999-01-01T00:00:00Z","counts":[]}`, key) })
		time.Sleep(time.Second) // simulated: a gateway's link collects records, so the call takes time to arrive
		time.AfterFunc(time.Millisecond, last.Release)
		stolen := must(turns.Wait(t.Context(), hallParty, 1, time.Second))

		time.Sleep(25 * time.Second) // a new call would be rejected by now
		h.get("/v1/till/closings", key).is(200).count("items", 0)
		stolen.Release()
		(<-closed).is(201)
	})
}

// TestALongReadTakesAnotherTurn: without that, each second would add one more read that runs.
func TestALongReadTakesAnotherTurn(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newServer(t, withFaults).unchecked()
		h.faults.before("Bookings", func(context.Context) error {
			time.Sleep(2 * time.Second)
			takeAll(h.budget().Turns, hallParty, 1)
			return nil
		})
		h.get("/v1/bookings?holder_id=ann", h.keyOf(access.Shop, "hall")).fails(503, "overloaded").has("costly-reads")
	})
}

func TestTheFeedTakesATurnAfterItsWait(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newServer(t).unchecked()
		hold := h.hold("s0")
		key := h.keyOf(access.Shop, "hall")
		page := later(func() reply { return h.get("/v1/feed?wait_seconds=30", key) })
		synctest.Wait()
		if used(h.budget().Turns) != 0 {
			t.Error("the call keeps its turn while it waits")
		}
		takeAll(h.budget().Turns, hallParty, 1)
		h.payWith(hold, `{"method":"sandbox"}`, key).is(201)
		(<-page).fails(503, "overloaded").has("costly-reads")
	})
}

// TestAResponseIsCountedBeforeItIsBuilt reads a draft that is larger than its organizer's whole share.
func TestAResponseIsCountedBeforeItIsBuilt(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newServer(t, config(func(c *Config) { c.Limits.RequestBytes = 4 << 20 })).unchecked()
		key := h.keyOf(access.Shop, "hall")
		design := `{"text":"` + strings.Repeat("<", 4<<20) + `"}`
		must(boxoffice.Of(h.engine).Drafts().Save(t.Context(), draft.Save{ChartID: "hall", Design: []byte(design)}))

		release := takeAll(h.budget().Oversized, hallParty, 1)
		testutil.AllocatesAtMost(t, 1<<20, func() { h.get(hallDraft, key).fails(503, "overloaded").has("oversized-reads") })
		h.get("/v1/drafts", key).is(200)
		release()
		h.get(hallDraft, key).is(200).field("chart_id", "hall").has(design)
		h.awaitIdleBudget()
	})
}

// newServerWithLargePage returns the path of a page of 400 bookings. Building it takes a good part of the memory, in steps.
func newServerWithLargePage(t *testing.T) (h *testServer, page string) {
	h = newServer(t, seats(400), config(func(c *Config) { c.Limits.RequestBytes = 8 << 20 })).unchecked()
	var sold engine.ImportRequest
	for i := range 400 {
		seat := fmt.Sprint("s", i)
		sold.Items = append(sold.Items, engine.ImportItem{EventID: testEventID, SeatIDs: []string{seat}, OrderReference: seat})
	}
	must(h.engine.ImportBookings(t.Context(), sold))
	return h, "/v1/bookings?limit=1000&consistency=linearizable&event_id=" + testEventID
}

// TestLargeReadsDoNotWaitForEachOther: these pages cannot all be built at once, but the finished ones fit into half of the share.
func TestLargeReadsDoNotWaitForEachOther(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h, page := newServerWithLargePage(t)
		key := h.keyOf(access.Shop, "hall")
		var frames []string
		for i := range 8 {
			frames = append(frames, frameOf(i, "GET", page, ""))
		}
		begun := time.Now()
		for _, r := range h.batch(frames, key) {
			r.is(200).count("items", 400)
		}
		if waited := time.Since(begun); waited >= time.Second {
			t.Errorf("the batch has waited for %v", waited)
		}
		h.awaitIdleBudget()
	})
}

// TestHalfBuiltReadsLeaveRoom: while reads wait for their slot, a batch must still be able to keep its finished responses.
func TestHalfBuiltReadsLeaveRoom(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h, page := newServerWithLargePage(t)
		key := h.keyOf(access.Shop, "hall")
		release := takeAll(h.budget().Oversized, hallParty, 1)
		others := must(h.budget().Requests.Take(limits.Party{}, 5<<20)) // so that no page fits
		defer others.Release()
		var reads []<-chan reply
		for range 12 {
			reads = append(reads, later(func() reply { return h.get(page, key) }))
		}
		time.Sleep(time.Second) // simulated: a gateway's link collects records, so the calls take time to arrive

		var frames []string
		for i := range 20 {
			frames = append(frames, frameOf(i, "GET", "/v1/bookings?limit=25&event_id="+testEventID, ""))
		}
		for _, r := range h.batch(frames, key) {
			r.is(200).count("items", 25)
		}
		release()
		for _, read := range reads {
			(<-read).is(200).count("items", 400)
		}
	})
}
