package demo

import (
	"encoding/json"
	"math/rand/v2"
	"testing"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/payment"
)

// TestDemoPayments: the sandbox accepts all payments, each kind occurs, and none takes longer than
// Book waits.
func TestDemoPayments(t *testing.T) {
	rng := rand.New(rand.NewPCG(3, 4))
	declined := 0
	slow := 0
	const n = 10_000
	for range n {
		p := drawCard(rng)
		o, err := payment.ParseOptions(p.options)
		if err != nil || o.Delay >= slowTo || p.slow != (o.Delay >= slowFrom) {
			t.Fatalf("%s: slow %v, %+v, %v", p.options, p.slow, o, err)
		}
		if o.Outcome == payment.OutcomeDecline {
			declined++
		}
		if p.slow {
			slow++
		}
	}
	if declined < n*declineShare/2 || declined > n*declineShare*2 || slow < n*slowShare/2 || slow > n*slowShare*2 {
		t.Errorf("of %d payments %d were declined and %d slow", n, declined, slow)
	}
}

// TestDemoDecline: a declined payment is counted as declined, and not as an error of the demo.
func TestDemoDecline(t *testing.T) {
	e, err := engine.Open(t.Context(), engine.Config{Dir: t.TempDir(), Groups: 1})
	if err != nil {
		t.Fatal(err)
	}
	defer func() {
		if err := e.Close(); err != nil {
			t.Error(err)
		}
	}()
	hall := &chart.Chart{Name: "Hall", Categories: []chart.Category{{Name: "c"}}, Sections: []chart.Section{{Name: "s", Rows: []chart.Row{{Name: "A", Seats: []chart.Seat{
		{SeatID: "A-1", Number: "1", Category: "c"}, {SeatID: "A-2", Number: "2", Category: "c"},
	}}}}}}
	if _, _, err := e.PutChart(t.Context(), "hall", hall); err != nil {
		t.Fatal(err)
	}
	ev, err := e.CreateEvent(t.Context(), engine.EventSpec{VenueID: "hall", EventDate: "2030-05-01", ChartID: "hall"})
	if err != nil {
		t.Fatal(err)
	}
	c := newCrowd(always(e), []*show{{id: ev.EventID}}, 1)
	b := &shopper{crowd: c, show: c.shows[0], name: "buyer"}
	for seat, options := range map[string]json.RawMessage{"A-1": demoDecline, "A-2": demoPayment} {
		h, err := e.Hold(t.Context(), engine.HoldRequest{EventID: ev.EventID, SeatIDs: []string{seat}, HolderID: b.name})
		if err != nil {
			t.Fatal(err)
		}
		b.book(t.Context(), h, card{options: options, slow: seat == "A-2"})
	}
	if n := c.counts(); n.Declined != 1 || n.Booked != 1 || n.Slow != 1 || n.Errors != 0 || len(c.bookings[0]) != 1 {
		t.Errorf("counted %+v", n)
	}
}
