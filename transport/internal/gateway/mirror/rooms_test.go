package mirror

import (
	"errors"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/enginetest"
)

func TestOnlyChangedTicketsAreFetchedThroughAChain(t *testing.T) {
	withRoomWorld(t, func(w *roomWorld) {
		w.mirrorOf(w.mirror)
		subs := w.follow(append(w.queueUp(200), w.join(50, engine.JoinRequest{Tier: "gold"})...)...)
		w.same(subs...)
		fetched := func(want int64) {
			w.Helper()
			advance(time.Second)
			w.same(subs...)
			if w.positions.Load() != want {
				w.Fatalf("%d places were fetched, want %d", w.positions.Load(), want)
			}
			w.positions.Store(0)
		}
		fetched(250)
		w.set(engine.RoomChange{MaxActive: new(6)})
		advance(onePoll)
		w.same(subs[1])
		fetched(5)
		must(0, w.engine.LeaveQueue(w.Context(), subs[70].ticket))
		fetched(1)
		must(w.engine.Rooms().VerifyAdmission(w.Context(), engine.VerifyRequest{EventID: w.event, Token: subs[1].position().AdmissionToken, Start: true}))
		fetched(1)
		w.set(engine.RoomChange{RotateKey: true})
		fetched(6)
		w.set(engine.RoomChange{State: new("paused"), Reason: "Rain."})
		fetched(0)
		advance(2 * time.Minute) // the unused admissions expire
		fetched(5)

		for _, s := range subs {
			s.Release(s.n)
		}
		w.polls.Store(0)
		advance(time.Second)
		if w.polls.Load() != 0 || len(w.mirror.rooms) != 0 {
			w.Errorf("without followers: %d polls, %d rooms", w.polls.Load(), len(w.mirror.rooms))
		}
	})
}

func TestAfterTheDrawTheAdmittedComeFirst(t *testing.T) {
	withRoomWorld(t, func(w *roomWorld) {
		const people, admitted = 5000, 20
		w.set(engine.RoomChange{MaxActive: new(admitted)})
		subs := w.follow(w.queueUp(people)...)
		advance(time.Second)
		w.same(subs[0])
		for must(w.engine.Rooms().Room(w.Context(), w.event)).Admitted < admitted {
			advance(10 * time.Millisecond)
		}
		advance(onePoll)
		states := map[engine.QueueState]int{}
		for _, s := range subs {
			states[s.position().State]++
		}
		if states[engine.QueueAdmitted] != admitted || states[engine.QueueLobby] < people-admitted-2*maxBatch {
			w.Errorf("one poll after the draw: %v", states)
		}
		advance(2 * onePoll) // the document shows the line by now, but not all positions are fetched
		last := subs[slices.IndexFunc(subs, func(s subscription) bool { return s.position().State == engine.QueueLobby })].position()
		if last.Phase != "drawing" || last.InLobby != people {
			w.Errorf("a holder whose place is not fetched yet: %+v", last)
		}
		advance(3 * time.Second)
		w.same(subs...)
		if w.positions.Load() > 2*people+admitted {
			w.Errorf("%d places were fetched for %d people", w.positions.Load(), people)
		}
	}, func(s *engine.EventSpec) { s.OnsaleAt = new(time.Now().Add(3 * time.Second)) })
}

func TestSubscriptionsShareBatches(t *testing.T) {
	withRoomWorld(t, func(w *roomWorld) {
		w.delay.Store(int64(time.Millisecond))
		w.follow(w.queueUp(maxBatch + 100)...)
		if w.batches.Load() > 2*fetchers {
			w.Errorf("%d batches", w.batches.Load())
		}
	})
}

func TestAFollowerTakesLittleMemory(t *testing.T) {
	heap := func() int {
		var m runtime.MemStats
		runtime.GC()
		runtime.GC() // empties the pools
		runtime.ReadMemStats(&m)
		return int(m.HeapAlloc)
	}
	withRoomWorld(t, func(w *roomWorld) {
		tickets := w.join(5000, engine.JoinRequest{Request: &engine.SeatRequest{Quantity: 2, Categories: []string{"seated"}, MaxPrice: &engine.Money{Amount: 9900, Currency: "EUR"}}})
		before := heap()
		for some := range slices.Chunk(tickets, 50) {
			w.follow(some...)
		}
		advance(time.Second)
		each := (heap() - before) / len(tickets)
		runtime.KeepAlive(tickets)
		w.Logf("%d bytes for each follower", each)
		if each > 400 {
			w.Fail()
		}
	})
}

func TestAChangeWhileThePlaceTravelsIsNotLost(t *testing.T) {
	withRoomWorld(t, func(w *roomWorld) {
		tickets := w.queueUp(3)
		w.follow(tickets[2]) // so that polls pass the change
		w.delay.Store(int64(time.Second))
		time.AfterFunc(onePoll, func() {
			w.delay.Store(0) // for later fetches: the next one may begin at the instant at which follow returns
			w.set(engine.RoomChange{MaxActive: new(2)})
		})
		subs := w.follow(tickets[1])
		advance(2 * onePoll)
		w.same(subs...)
	})
}

func TestAnOutageLosesNothing(t *testing.T) {
	for name, admitted := range map[string]int{"short": 3, "longer than the node remembers": 17_000} {
		t.Run(name, func(t *testing.T) {
			withRoomWorld(t, func(w *roomWorld) {
				tickets := slices.Concat(w.queueUp(2), w.queueUp(admitted-2), w.queueUp(3)) // a long list may join out of order
				subs := w.follow(tickets[1], tickets[admitted+1], tickets[admitted+2])
				advance(time.Second)
				w.use(stuck{err: engine.ErrNoQuorum})
				must(0, w.engine.LeaveQueue(w.Context(), subs[1].ticket))
				w.set(engine.RoomChange{MaxActive: &admitted})
				advance(5 * time.Second)
				if _, _, err := w.mirror.Line(w.Context(), tickets[0]); !errors.Is(err, engine.ErrNoQuorum) || *subs[0].position().Position != 1 {
					w.Errorf("during the outage: %v, %+v", err, subs[0].position())
				}
				w.use(sourceOf(w.engine))
				advance(onePoll)
				w.same(subs...)
			})
		})
	}
}

func TestALaggingUpstreamTakesNothingBack(t *testing.T) {
	withRoomWorld(t, func(w *roomWorld) {
		subs := w.follow(w.queueUp(5)...)
		src := sourceOf(w.engine)
		update := func(since uint64) ProgressResponse {
			return must(src.Progress(w.Context(), ProgressRequest{subs[2].ticket, since}))
		}
		old := stuck{positions: must(src.Positions(w.Context(), PositionsRequest{Tickets: []string{subs[2].ticket}})), progress: update(never)}
		w.set(engine.RoomChange{MaxActive: new(2)})
		advance(time.Second)
		w.use(old)
		advance(time.Second)
		w.same(subs...)

		// The failover comes between the news of a change and the fetch of its place.
		since := update(never).Version
		w.set(engine.RoomChange{MaxActive: new(3)})
		advance(time.Second)
		old.progress = update(since)
		w.use(old)
		advance(time.Second)
		if *subs[2].position().Position != 1 {
			w.Errorf("the position went back to %d", *subs[2].position().Position)
		}
		w.use(src)
		advance(onePoll)
		w.same(subs...)
	})
}

func TestNightsThatCloseOrAreUnpublished(t *testing.T) {
	series := func(s *engine.EventSpec) { s.Series = "tour" }
	withRoomWorld(t, func(w *roomWorld) {
		second := enginetest.Hall(w.T, w.engine, series, withRoom, func(s *engine.EventSpec) { s.EventDate = "2099-12-30" })
		subs := w.follow(slices.Concat(w.queueUp(2)[1:], w.join(1, engine.JoinRequest{Nights: []string{second}}),
			w.join(1, engine.JoinRequest{Nights: []string{second, w.event}}))...)
		change := func(edit func(*engine.EventSpec)) {
			w.Helper()
			must(w.engine.ChangeEvent(w.Context(), engine.EventChange{EventID: second, Change: func(s *engine.EventSpec) error { edit(s); return nil }}))
			advance(3 * time.Second)
			w.same(subs...)
		}
		change(func(s *engine.EventSpec) { s.Unpublished = true })
		if d := must(w.engine.Rooms().Progress(w.Context(), w.event)); len(d.Nights) != 1 {
			w.Errorf("the document lists %v", d.Nights)
		}
		change(func(s *engine.EventSpec) { s.OffsaleAt = new(time.Now().Add(time.Second)) })
		change(func(s *engine.EventSpec) { s.Unpublished = false })
		if !subs[1].position().SaleOver {
			w.Errorf("the sale goes on: %+v", subs[1].position())
		}
		for _, id := range []string{second, w.event} {
			must(0, w.engine.DeleteEvent(w.Context(), engine.EventDeletion{EventID: id}))
		}
		advance(time.Second)
		for _, s := range subs {
			if _, err := s.Place(w.Context(), s.n); !errors.Is(err, engine.ErrUnknownTicket) {
				w.Errorf("after the deletion: %v", err)
			}
		}
	}, series)
}

func TestBadRequests(t *testing.T) {
	withRoomWorld(t, func(w *roomWorld) {
		ticket := w.queueUp(1)[0]
		for _, bad := range []string{"", "1", ticket[:len(ticket)-8] + "00000000", strings.Repeat("x", 1000)} {
			_, _, err := w.mirror.Line(w.Context(), bad)
			_, err2 := w.mirror.Progress(w.Context(), ProgressRequest{Ticket: bad})
			if !errors.Is(err, engine.ErrUnknownTicket) || !errors.Is(err2, engine.ErrUnknownTicket) {
				w.Errorf("%q: %v, %v", bad, err, err2)
			}
		}
		if got := must(w.mirror.fetch(w.Context(), []string{"x", ticket})).Positions; got[0] != nil || got[1] == nil {
			w.Errorf("an unknown ticket and a known one: %v", got)
		}
		if _, err := w.mirror.Positions(w.Context(), PositionsRequest{Tickets: make([]string, maxBatch+1)}); err == nil {
			w.Error("a batch above the limit was served")
		}
		w.mirror.Close()
		if _, _, err := w.mirror.Line(w.Context(), ticket); !errors.Is(err, engine.ErrClosed) {
			w.Errorf("after Close: %v", err)
		}
	})
}
