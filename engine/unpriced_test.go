package engine_test

import (
	"maps"
	"slices"
	"testing"

	"github.com/usherhq/usher/engine"
	office "github.com/usherhq/usher/engine/boxoffice"
	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/guest"
	"github.com/usherhq/usher/engine/internal/core/settings"
	"github.com/usherhq/usher/shard/boxoffice"
)

func TestNewEventNeedsAPriceForEveryPlace(t *testing.T) {
	t.Parallel()
	n := openInn(t, 0, nil)
	rooms := categoryPrices{"double": euros(100_00), "suite": euros(200_00)}
	for venue, c := range map[string]struct {
		prices  categoryPrices
		more    engine.PriceSettings
		missing string
	}{
		"seats":        {prices: categoryPrices{"double": euros(100_00), "bed": euros(0)}, missing: "prices.suite"},
		"area":         {prices: rooms, missing: "prices.bed"},
		"only-zero":    {prices: categoryPrices{"double": euros(0)}, missing: "prices.suite"},
		"only-type":    {more: engine.PriceSettings{TicketTypes: map[string]categoryPrices{"child": rooms}}, missing: "prices.double"},
		"only-channel": {more: engine.PriceSettings{ChannelPrices: map[string]engine.ChannelPrices{"fans": {Prices: rooms}}}, missing: "prices.double"},
		"some-seats":   {more: engine.PriceSettings{SeatPrices: map[string]engine.SeatPrice{"101": {Money: euros(1)}}}, missing: "prices.double"},
		"all-seats": {
			prices: categoryPrices{"double": euros(100_00), "bed": euros(0)},
			more:   engine.PriceSettings{SeatPrices: map[string]engine.SeatPrice{"201": {Money: euros(200_00)}}},
		},
		"free":     {},
		"only-fee": {more: engine.PriceSettings{Fees: map[string]engine.Fee{"service": {Per: engine.PerTicket, Amount: new(euros(1_00))}}}},
	} {
		_, err := n.CreateEvent(t.Context(), engine.EventSpec{VenueID: venue, ChartID: "inn", EventDate: "2099-05-01", Prices: c.prices, PriceSettings: c.more})
		if c.missing != "" {
			wantInvalid(t, venue, err, c.missing)
		} else if err != nil {
			t.Errorf("%s: %v", venue, err)
		}
	}
}

func TestNoChangeLeavesAPlaceWithoutAPrice(t *testing.T) {
	t.Parallel()
	n := openInn(t, 3, func(night int, s *engine.EventSpec) {
		if night > 0 {
			s.Prices = nil
		}
	})
	ctx := t.Context()
	priced, free := n.ids[0], n.ids[1]
	wantInvalid(t, "a removed price", errOf(change(t, n.Engine, priced, func(s *engine.EventSpec) { delete(s.Prices, "suite") })), "prices.suite")
	wantInvalid(t, "a first price", errOf(change(t, n.Engine, free, func(s *engine.EventSpec) { s.Prices = categoryPrices{"double": euros(1)} })), "prices.suite")
	season := engine.PackageSpec{EventIDs: n.ids[1:], Prices: categoryPrices{"double": euros(150_00)}}
	wantInvalid(t, "a package of free nights", errOf(n.PutPackage(ctx, engine.PackageChange{EventID: free, Name: "both", PackageSpec: season})), "event_ids")

	// A chart that shares no category with the old one would drop every price, and so make the event free.
	putChart(t, n.Engine, "other", smallChart(1))
	move := engine.ChartChange{EventID: priced, ChartID: "other"}
	wantInvalid(t, "another chart", errOf(n.ChangeChart(ctx, move)), "prices.stalls")
	if warnings := must(n.PreviewChartChange(ctx, move))(t).Warnings; !slices.ContainsFunc(warnings, func(w chart.Problem) bool { return w.Where == "prices.stalls" }) {
		t.Errorf("the preview warns of %v", warnings)
	}

	grown := innChart()
	grown.Categories = append(grown.Categories, chart.Category{Name: "loft"})
	grown.Sections[0].Rows[0].Seats[0].Category = "loft"
	putChart(t, n.Engine, "inn", grown)
	move = engine.ChartChange{EventID: priced, ChartID: "inn"}
	wantInvalid(t, "a new category", errOf(n.ChangeChart(ctx, move)), "prices.loft")
	wantInvalid(t, "a copy on the newer chart", errOf(copyEvent(t, n.Engine, priced, func(s *engine.EventSpec) { s.EventDate = "2099-12-01" })), "prices.loft")
	move.Prices = categoryPrices{"loft": euros(0)}
	must(n.ChangeChart(ctx, move))(t)
}

func copyEvent(t *testing.T, e *engine.Engine, id string, how func(*engine.EventSpec)) (engine.Event, error) {
	return e.CopyEvent(t.Context(), engine.EventCopy{EventChange: engine.EventChange{EventID: id, Change: func(s *engine.EventSpec) error {
		how(s)
		return nil
	}}})
}

// storeAsBefore commits settings and an end of sale that only earlier releases accepted.
func storeAsBefore(t *testing.T, e *engine.Engine, id string, edit func(s *settings.Settings, offsale *int64)) {
	t.Helper()
	ref := must(e.Parts().Catalog.Event(t.Context(), id))(t)
	old := ref.Settings
	old.Prices = maps.Clone(old.Prices)
	offsale := ref.Offsale
	edit(&old, &offsale)
	must(e.Parts().Replicas.Commit(t.Context(), ref.Group, &boxoffice.ChangeEvent{
		Event: ref.No, Meta: must(old.Encode())(t), OnsaleAt: old.Onsale(), OffsaleAt: offsale, Rules: old.Rules(), Limits: old.LimitsToStore(),
		Priced: !old.SamePrices(&ref.Settings),
	}))(t)
	readCounts(t, e, id)
}

func TestStoredEventSellsNothingWithoutAPrice(t *testing.T) {
	t.Parallel()
	n := openInn(t, 3, nil)
	ctx := t.Context()
	id := n.ids[2]
	single := book(t, n.Engine, hold(t, n.Engine, id, "101"))
	otherNight := book(t, n.Engine, hold(t, n.Engine, n.ids[0], "102"))
	storeAsBefore(t, n.Engine, id, func(s *settings.Settings, _ *int64) {
		delete(s.Prices, "suite")
		delete(s.Prices, "bed")
	})

	for what, c := range map[string]struct {
		r     engine.HoldRequest
		field string
	}{
		"a seat":       {engine.HoldRequest{EventID: id, SeatIDs: []string{"102", "201"}}, "prices.suite"},
		"an area":      {engine.HoldRequest{EventID: id, Areas: []engine.AreaRequest{{AreaID: "dorm", Quantity: 1}}}, "prices.bed"},
		"the best":     {engine.HoldRequest{EventID: id, Best: &engine.BestRequest{Quantity: 1}}, "best.category"},
		"a best suite": {engine.HoldRequest{EventID: id, Best: &engine.BestRequest{Quantity: 1, Category: "suite"}}, "prices.suite"},
		"a stay":       {n.stay(1, 2, "201"), "prices.suite"},
		"two nights":   {engine.HoldRequest{Items: items(n.ids[1:], "201")}, "prices.suite"},
	} {
		c.r.HolderID = "bob"
		wantInvalid(t, what, errOf(n.Hold(ctx, c.r)), c.field)
	}
	wantInvalid(t, "a move", errOf(n.MoveBooking(ctx, engine.MoveRequest{BookingID: single.BookingID, Seats: map[string]string{"101": "201"}})), "prices.suite")
	exchange := engine.MoveRequest{BookingID: otherNight.BookingID, EventID: id, Seats: map[string]string{"102": "201"}}
	wantInvalid(t, "an exchange", errOf(n.MoveBooking(ctx, exchange)), "prices.suite")
	stay := book(t, n.Engine, must(n.Hold(ctx, n.stay(0, 1, "201")))(t))
	wantInvalid(t, "a longer stay", errOf(n.MoveBooking(ctx, engine.MoveRequest{BookingID: stay.BookingID, Through: id})), "prices.suite")

	// The other places stay on sale. The log makes the waiting list's offers without knowing prices, so these end at the checkout.
	book(t, n.Engine, hold(t, n.Engine, id, "102", "103"))
	must(n.Block(ctx, engine.BlockRequest{EventID: id, SeatIDs: []string{"201"}}))(t)
	party := wait(t, n.Engine, engine.WaitRequest{EventID: id, HolderID: "cy", Quantity: 1, Category: "suite"})
	must(n.Block(ctx, engine.BlockRequest{EventID: id, SeatIDs: []string{"201"}, Unblock: true}))(t)
	offered := await(t, "the offer", party.EntryID, n.WaitlistEntry, func(w engine.WaitlistEntry) bool { return w.HoldID != "" })
	wantInvalid(t, "an offer", errOf(n.Book(ctx, engine.BookRequest{HoldID: offered.HoldID, PaymentMethod: "sandbox"})), "prices.suite")

	// The prices can be set one at a time.
	mustChange(t, n.Engine, id, func(s *engine.EventSpec) { s.Prices["bed"] = euros(30_00) })
	book(t, n.Engine, must(n.Hold(ctx, engine.HoldRequest{EventID: id, HolderID: "bob", Areas: []engine.AreaRequest{{AreaID: "dorm", Quantity: 1}}}))(t))
}

func TestGuestCheckoutNeedsPrices(t *testing.T) {
	t.Parallel()
	n := openInn(t, 3, func(night int, s *engine.EventSpec) {
		s.GuestCheckout = night == 0
		if night > 0 {
			s.Prices = nil
		}
	})
	ctx := t.Context()
	priced, free := n.ids[0], n.ids[1]
	toGuests := func(s *engine.EventSpec) { s.GuestCheckout = true }
	spec := engine.EventSpec{VenueID: "inn", ChartID: "inn", EventDate: "2099-05-01", GuestCheckout: true}
	wantInvalid(t, "a new event", errOf(n.CreateEvent(ctx, spec)), "prices.double")
	wantInvalid(t, "guests later", errOf(change(t, n.Engine, free, toGuests)), "prices.double")
	wantInvalid(t, "all prices removed", errOf(change(t, n.Engine, priced, func(s *engine.EventSpec) { s.Prices = nil })), "prices.double")
	wantInvalid(t, "a copy", errOf(copyEvent(t, n.Engine, free, func(s *engine.EventSpec) { toGuests(s); s.EventDate = "2099-05-02" })), "prices.double")
	forAll := engine.EventChange{EventID: free, Change: func(s *engine.EventSpec) error { toGuests(s); return nil }}
	n.same("the rejected nights of a series", must(n.ChangeSeries(ctx, engine.SeriesChange{Settings: &forAll}))(t).Rejected, 2)
	spec.Prices = categoryPrices{"double": euros(0), "suite": euros(0), "bed": euros(0)}
	must(n.CreateEvent(ctx, spec))(t)

	must(n.CreateEvent(ctx, engine.EventSpec{StockID: "shop", GuestCheckout: true}))(t)
	delivery := engine.Adjustment{IdempotencyKey: "first", Counts: engine.Counts{"mug": 5}}
	wantInvalid(t, "a stock's first item", errOf(n.Stock("shop").Apply(ctx, delivery)), "prices.mug")
	delivery = engine.Adjustment{IdempotencyKey: "second", Counts: delivery.Counts, Prices: categoryPrices{"mug": euros(9_00)}}
	must(n.Stock("shop").Apply(ctx, delivery))(t)

	// An earlier release has stored such an event.
	sold := book(t, n.Engine, hold(t, n.Engine, free, "102"))
	storeAsBefore(t, n.Engine, free, func(s *settings.Settings, _ *int64) { s.GuestCheckout = true })
	wantInvalid(t, "a stored event", errOf(n.Hold(ctx, engine.HoldRequest{EventID: free, SeatIDs: []string{"101"}, HolderID: "bob"})), "prices.double")
	check := must(office.Of(n.Engine).CheckSale(ctx, guest.SaleQuery{EventID: free}))(t)
	n.same("the check of its sale", []any{check.CanBuy, check.Warning}, []any{false, guest.NoPrices})
	must(n.CancelBooking(ctx, engine.CancelRequest{BookingID: sold.BookingID}))(t)
	mustChange(t, n.Engine, free, func(s *engine.EventSpec) { s.Name = "Open day" })
	mustChange(t, n.Engine, free, func(s *engine.EventSpec) { s.Prices = spec.Prices })
	book(t, n.Engine, hold(t, n.Engine, free, "101"))
}
