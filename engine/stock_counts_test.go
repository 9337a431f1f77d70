package engine_test

import (
	"encoding/json"
	"maps"
	"testing"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/enginetest"
)

func TestStockSellsLinesAndNoTickets(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	for _, fees := range []map[string]engine.Fee{nil, {"shipping": {Per: engine.PerBooking, Amount: new(euros(5_00))}}} {
		e := enginetest.Open(t)
		shop := e.Stock("shop")
		prices := map[string]engine.Money{"air.42": euros(100_00), "socks": euros(1_00)}
		must(shop.Apply(ctx, engine.Adjustment{IdempotencyKey: "delivery", Counts: engine.Counts{"air.42": 5, "socks": 2000}, Prices: prices}))(t)
		must(e.ChangeEvent(ctx, engine.EventChange{EventID: "shop", Change: func(s *engine.EventSpec) error {
			s.Fees = fees
			return nil
		}}))(t)

		basket := engine.Counts{"air.42": 1, "socks": 999}
		want := euros(1099_00 + 5_00*int64(len(fees)))
		claimed := must(shop.Hold(ctx, "order", "ada", basket))(t)
		for _, h := range []engine.Hold{claimed, readHold(t, e, claimed.HoldID)} {
			price := h.Price()
			if !maps.Equal(h.Counts, basket) || h.Amount != want || (price != nil) != (fees != nil) || price != nil && len(price.Places) > 0 {
				t.Errorf("%+v, with the price %+v", h, price)
			}
		}

		sold := must(confirmHold(t, e, claimed, "order"))(t)
		wantConfirmed(t, e, claimed, sold)
		read := must(e.BookingByID(ctx, sold.BookingID))(t)
		for _, b := range []engine.Booking{sold, read} {
			if size := len(must(json.Marshal(b))(t)); !maps.Equal(b.Counts, basket) || *b.Amount != want || b.Tickets != nil || size > 1000 {
				t.Errorf("%d bytes: %+v", size, b)
			}
		}
		if tickets := must(e.SignedTickets(ctx, sold.BookingID))(t); len(tickets) > 0 {
			t.Errorf("%d signed tickets", len(tickets))
		}

		fewer := read
		fewer.Counts = engine.Counts{"air.42": 1}
		if fewer.Revision() == read.Revision() {
			t.Error("the revision ignores the counts")
		}
	}
}
