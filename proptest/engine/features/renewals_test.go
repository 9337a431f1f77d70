package features

import (
	"slices"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/boxoffice"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/engine/renewal"
	"github.com/usherhq/usher/proptest/internal/property"
)

// renew holds the package for last season's subscribers. It must be called before any chart changes.
func (w *world) renew() {
	from, subscribers := w.sellLastSeason()
	deadline := w.clock.Now().Add(property.Pick(w, 10*time.Minute, 2*time.Hour)).Truncate(time.Second)
	r := renewal.Request{EventID: w.pickNight().id, Package: packageName, FromEventID: from, Deadline: timeSetting(deadline)}
	w.log("renew", r)
	must(boxoffice.Of(w.e).StartRenewals(staff, r))
	enginetest.Drain(w.t, w.e)
	items := must(boxoffice.Of(w.e).Renewals(staff, renewal.Query{EventID: r.EventID, Package: packageName})).Items
	same(len(items), len(subscribers), "the number of renewals")
	for _, it := range items {
		had := subscribers[it.HolderID]
		free := where(had, func(t *ticket) bool { return w.freeInPackage(t.place.name) > 0 })
		w.sawIf(len(free) < len(had), "a renewal misses a place")
		same(len(it.Missed), len(had)-len(free), "what the renewal of", it.HolderID, "misses")
		if free == nil {
			continue
		}
		o := &order{holder: it.HolderID, renewal: true, terms: make(map[*night]terms)}
		w.addPackage(o, free, nil, desk{})
		w.noteHold(o, new(must(w.e.HoldByID(staff, it.HoldID))))
		need(o.expires.Equal(deadline), "%s ends at %v, not at its deadline", o.holdID, o.expires)
	}
}

// sellLastSeason books two nights that the model does not follow. They have no prices, and are at another venue. It returns one of
// them, and each subscriber's places as tickets for the new season.
func (w *world) sellLastSeason() (eventID string, subscribers map[string][]*ticket) {
	n := w.nights[0]
	subscribers = make(map[string][]*ticket)
	var items []engine.ItemRequest
	for _, date := range []string{"2030-04-01", "2030-04-02"} {
		ev := must(w.e.CreateEvent(staff, engine.EventSpec{VenueID: "tent", EventDate: date, Series: "last", ChartID: w.store(n.layout.chart(nil))}))
		items = append(items, engine.ItemRequest{EventID: ev.EventID})
	}
	left := slices.DeleteFunc(n.layout.places(), func(p *place) bool { return p.whole })
	for _, holder := range holders[:3] {
		for range 1 + w.Roll(2) {
			p := property.Pick(w, left...)
			left = without(left, []*place{p})
			subscribers[holder] = append(subscribers[holder], &ticket{night: n, place: p})
		}
		for i := range items {
			items[i].SeatIDs, items[i].Areas = n.layout.request(subscribers[holder])
		}
		h := must(w.e.Hold(staff, engine.HoldRequest{HolderID: holder, Items: items}))
		must(w.e.Book(staff, engine.BookRequest{HoldID: h.HoldID, PaymentMethod: sandbox}))
	}
	return items[0].EventID, subscribers
}
