package demo

import (
	"fmt"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/enginetest"
)

func theatre(t *testing.T) *crowd {
	t.Helper()
	e := enginetest.Open(t)
	shows, err := openHalls(t.Context(), always(e), &messages{w: t.Output()}, time.Now(), sampleTheatre())
	if err != nil {
		t.Fatal(err)
	}
	return newCrowd(always(e), shows, 30)
}

// Whatever a visitor asks for, the offer comes after those of the simulated parties ahead, and the night stays sold out.
func TestVisitorGetsAnOffer(t *testing.T) {
	ctx := t.Context()
	c := theatre(t)
	id := c.shows[1].id
	night, err := newSoldOut(ctx, c, id)
	if err != nil {
		t.Fatal(err)
	}
	steps := func(n int) {
		t.Helper()
		for range n {
			if err := night.step(ctx); err != nil {
				t.Fatal(err)
			}
			enginetest.Drain(t, c.engine())
		}
	}
	for i, r := range []engine.WaitRequest{
		{Quantity: 1}, {Quantity: 2}, {Quantity: 10}, {Quantity: 4, Category: "box"}, {Quantity: 9, Category: "balcony"},
		{Quantity: 3, Accessible: 1, Companion: 1}, {Quantity: 1, Accessible: 1}, {Quantity: 3, Accessible: 1, Apart: true},
	} {
		steps(2)
		r.EventID = id
		r.HolderID = fmt.Sprint("visitor-", i)
		entry, err := c.engine().JoinWaitlist(ctx, r)
		if err != nil || *entry.Ahead != fansWaiting {
			t.Fatalf("%+v: got %+v, %v", r, entry, err)
		}
		steps(fansWaiting + 1)
		entry, err = c.engine().WaitlistEntry(ctx, entry.EntryID)
		if err != nil || entry.Status != engine.WaitOffered {
			t.Fatalf("%+v: got %+v, %v", r, entry, err)
		}
		if _, err := c.engine().Book(ctx, engine.BookRequest{HoldID: entry.HoldID, PaymentMethod: demoMethod}); err != nil {
			t.Fatal(err)
		}
	}
	steps(2)
	if ev, err := c.engine().Event(ctx, id); err != nil || ev.Seats.Available != 0 {
		t.Errorf("%+v, %v: want no free seat", ev.Seats, err)
	}
	for i := range 8 {
		page, err := c.engine().Bookings(ctx, engine.BookingQuery{EventID: id, HolderID: fmt.Sprint("visitor-", i)})
		if err != nil || len(page.Items) != 1 {
			t.Fatal(page, err)
		}
		if resale, err := c.engine().Resale(ctx, page.Items[0].BookingID); err != nil || len(resale.Items) > 0 {
			t.Errorf("a visitor's tickets were given back: %+v, %v", resale, err)
		}
	}
}

// The banner says what is true of the show that the page has, and links to the others and to the docs.
func TestBanner(t *testing.T) {
	c := theatre(t)
	shows := append([]*show{{id: enginetest.Hall(t, c.engine()), engine: c.engine, tab: "Stadium"}}, c.shows...)
	followed := shows[0].id
	quorum := true
	check := func(crowd *crowd, query string, want ...string) {
		t.Helper()
		sale := &onSale{shows: shows, crowd: crowd}
		got := string(sale.banner(t.Context(), httptest.NewRequest("GET", "/"+query, nil).URL.Query(), followed, quorum).markup())
		for _, piece := range append(want, `href="/docs"`) {
			if !strings.Contains(got, piece) {
				t.Errorf("%s: %q is not in %s", query, piece, got)
			}
		}
	}
	check(c, "", "About 30 simulated buyers", `aria-current="page">Stadium`)
	check(c, "?event="+shows[1].id, "WELCOME", `aria-current="page">Theatre`)
	check(c, "?event="+shows[2].id+`&lang="de`, "waiting list", "lang=%22de")
	check(nil, "?event="+shows[2].id, "</strong> Payments are simulated.</p>")
	c.setPace(0.5)
	check(c, "", "About 15 simulated buyers", "/demo/panel.js", `href="/console/events/`+shows[0].id+`/onsale"`)
	check(c, "?event=metalist:2030-06-30:"+rushShow.time, "This rush is over")
	change := keptData{c.engine(), t}.change
	change(shows[1].id, func(spec *engine.EventSpec) { spec.Vouchers = nil })
	check(c, "?event="+shows[1].id, "payments are simulated.</p>")
	change(shows[1].id, func(spec *engine.EventSpec) { spec.WaitingRoom = demoWaitingRoom() })
	check(c, "?event="+shows[1].id, "No simulated buyer joins")
	change(shows[2].id, func(spec *engine.EventSpec) { spec.Resale = "off" })
	check(c, "?event="+shows[2].id, "payments are simulated.</p>")
	change(shows[1].id, func(spec *engine.EventSpec) { spec.Unpublished = true })
	check(c, "?event="+shows[1].id, "unpublished")
	if _, err := c.engine().CancelEvent(t.Context(), engine.EventCancellation{EventID: shows[2].id, Reason: "rain"}); err != nil {
		t.Fatal(err)
	}
	check(c, "?event="+shows[2].id, "This show is off sale")
	followed = "metalist:2030-07-01:" + rushShow.time
	quorum = false
	check(c, "?event="+followed, "/demo/panel.js", `2030-07-01%3A20%3A45" aria-current="page">Stadium`)
	check(c, "?event="+shows[1].id, "Two of the three nodes are down")
}
