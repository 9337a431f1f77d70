package exports

import (
	"context"
	"testing"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/transport/internal/backend"
)

// laggingNode has not applied the second group of a booking yet. Like the engine, it fails a local read, and waits in any other.
type laggingNode struct{}

func (laggingNode) await(ctx context.Context) error {
	if engine.ConsistencyFrom(ctx) == engine.Local {
		return engine.ErrNoQuorum
	}
	return nil
}

func (n laggingNode) BookingByID(ctx context.Context, _ string) (b engine.Booking, _ error) {
	b.BuyerName = "Ada"
	return b, n.await(ctx)
}

func (n laggingNode) fees(ctx context.Context, _ string) (map[string]int64, error) {
	return map[string]int64{"e": 250}, n.await(ctx)
}

func TestExportWaitsForTheGroupsOfABooking(t *testing.T) {
	var node laggingNode
	names := NewNames(t.Context(), backend.Of(new(engine.Engine)))
	names.booking = node.BookingByID
	names.fees = node.fees
	b := &sales()[0]
	if order := names.order(b.BookingID); order.buyer != "Ada" || names.err != nil {
		t.Fatalf("the order is %+v: %v", order, names.err)
	}
	if fees := names.feesOf(b); fees["e"] != 250 || names.err != nil {
		t.Errorf("the fees are %v: %v", fees, names.err)
	}
}
