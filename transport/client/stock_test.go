package client_test

import (
	"maps"
	"testing"

	"github.com/usherhq/usher/transport/client"
)

func TestStockIsDeliveredOnceAndRefusesWhatIsShort(t *testing.T) {
	ctx := t.Context()
	retrying, _ := unlucky(lost)
	levels := must(retrying.AdjustStock(ctx, "shop", client.Adjustment{Counts: client.Counts{"air.42": 1, "socks": 50}}))
	if *levels.Items["socks"].OnHand != 50 {
		t.Errorf("after a retry, the levels are %+v", levels)
	}

	basket := client.HoldRequest{StockID: "shop", Counts: client.Counts{"air.42": 1, "socks": 2}, HolderID: "ada"}
	must(usher.Reserve(ctx, basket))
	_, err := usher.Reserve(ctx, basket)
	if left := wantError(t, err, "out_of_stock", client.ProblemOutcomeNotApplied).CountsLeft; !maps.Equal(left, client.Counts{"air.42": 0}) {
		t.Errorf("left are %v", left)
	}
	if socks := must(usher.Stock(ctx, "shop")).Items["socks"]; socks.Free != 48 {
		t.Errorf("the socks are %+v", socks)
	}

	var change client.Change
	err = change.UnmarshalJSON([]byte(`{"type":"stock.changed","data":{"stock_id":"shop","items":{"socks":{"free":48}}}}`))
	if err != nil || change.Stock.Items["socks"].Free != 48 {
		t.Errorf("the notification is %+v: %v", change, err)
	}
}

func TestConfirmationIsRetriedWithoutAKey(t *testing.T) {
	ctx := t.Context()
	must(usher.AdjustStock(ctx, "kiosk", client.Adjustment{Counts: client.Counts{"socks": 1}}))
	hold := must(usher.Reserve(ctx, client.HoldRequest{StockID: "kiosk", Counts: client.Counts{"socks": 1}, HolderID: "ada"}))
	retrying, _ := unlucky(lost)
	booking := must(retrying.Confirm(ctx, hold.HoldID, client.ConfirmRequest{Reference: "order-1"}))
	if booking.PaymentID != "order-1" {
		t.Errorf("after a retry, the booking is %+v", booking)
	}

	// The rejection also holds for the attempt whose response was lost.
	retrying, _ = unlucky(lost)
	_, err := retrying.Confirm(ctx, hold.HoldID, client.ConfirmRequest{Reference: "order-2"})
	wantError(t, err, "already_booked", client.ProblemOutcomeNotApplied)
}
