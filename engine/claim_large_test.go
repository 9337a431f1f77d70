package engine_test

import (
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/enginetest"
)

func TestSmallClaimDoesNotWaitForTheLargeOnesOfItsBatch(t *testing.T) {
	t.Parallel()
	const rooms, stays = 15, 20
	e, nights, seats := longRun(t, 8, rooms*stays+1, 1)
	var rs []engine.HoldRequest
	for stay := range slices.Chunk(seats[1:], rooms) {
		rs = append(rs, engine.HoldRequest{EventID: nights[0], Through: nights[7], SeatIDs: stay, HolderID: "ada"})
	}
	rs = append(rs, engine.HoldRequest{EventID: nights[0], SeatIDs: seats[:1], HolderID: "bob"})
	noError(t, e.Release(t.Context(), engine.ReleaseRequest{HoldID: claim(t, e, rs[0]).HoldID})) // only a cached span is batched

	var answers sync.WaitGroup
	answers.Add(len(rs))
	smallAnswered := make(chan struct{})
	unblock := sync.OnceFunc(func() { close(smallAnswered) })
	timeout := time.AfterFunc(20*time.Second, unblock)
	e.HoldAsync(t.Context(), rs, func(i int, r engine.HoldResult) {
		defer answers.Done()
		if r.Err != nil {
			t.Errorf("claim %d: %v", i, r.Err)
		}
		if i == stays {
			unblock()
		}
		<-smallAnswered
	})
	answers.Wait()
	if !timeout.Stop() {
		t.Error("the small claim was answered only after the large ones")
	}
}

func TestClaimThatIsTooLargeForTheLogNamesItsCause(t *testing.T) {
	t.Parallel()
	long := strings.Repeat("a", 64)
	e := start(t, engine.Config{Groups: 1})
	putChart(t, e, "arena", enginetest.Chart(enginetest.Layout{Seats: 1000, PerRow: 50}))
	prices := categoryPrices{"seated": euros(100)}
	event := must(e.CreateEvent(t.Context(), engine.EventSpec{
		VenueID: "arena", EventDate: "2099-01-01", ChartID: "arena", Prices: prices, TicketTypes: map[string]map[string]engine.Money{long: prices},
	}))(t).EventID
	r := engine.HoldRequest{EventID: event, HolderID: "ada"}
	seats := must(e.SeatMap(t.Context(), event, 0))(t).Chart
	for seat := range uint32(seats.Len()) {
		r.SeatIDs = append(r.SeatIDs, seats.ID(seat))
		r.Tickets = append(r.Tickets, engine.TicketRequest{Type: long, SeatID: seats.ID(seat)})
	}

	wantInvalid(t, "a claim", errOf(e.Hold(t.Context(), r)), "request")
	inBatch := make(chan error)
	go e.HoldAsync(t.Context(), []engine.HoldRequest{r}, func(_ int, res engine.HoldResult) { inBatch <- res.Err })
	wantInvalid(t, "a claim in a batch", <-inBatch, "request")

	for from := 0; from < 1000; from += 500 {
		book(t, e, claim(t, e, engine.HoldRequest{EventID: event, SeatIDs: r.SeatIDs[from : from+500], Tickets: r.Tickets[from : from+500]}))
	}
}
