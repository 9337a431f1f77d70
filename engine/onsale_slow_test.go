//go:build slow

package engine_test

import (
	"fmt"
	"testing"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/boxoffice"
	"github.com/usherhq/usher/engine/onsale"
)

// TestOnSaleAtAnyNode: only the leader times claims, and only one node drives a checkout.
func TestOnSaleAtAnyNode(t *testing.T) {
	t.Parallel()
	nodes := openCluster(t, 1)
	event := newEvent(t, nodes[0], "2094-05-01")
	ctx := engine.WithConsistency(t.Context(), engine.Leader)
	hold := func(seat string) engine.Hold {
		return must(nodes[0].Hold(ctx, engine.HoldRequest{EventID: event, SeatIDs: []string{seat}, HolderID: "ada"}))(t)
	}
	must(nodes[0].Book(ctx, bookRequest(hold("A-1"), "")))(t)
	for i, e := range nodes {
		eventually(t, fmt.Sprint("node ", i, " has the leader's latency"), func() bool {
			noError(t, nodes[0].Release(ctx, engine.ReleaseRequest{HoldID: hold("B-1").HoldID}))
			return must(boxoffice.Of(e).OnSale(ctx, event))(t).Latency != nil
		})
		if sale := must(boxoffice.Of(e).OnSale(ctx, event))(t); sale.BookingsLastMinute != 1 || sale.Places.Booked != 1 {
			t.Errorf("node %d: %+v", i, sale)
		}
		if s := must(boxoffice.Of(e).SaleSummary(ctx, onsale.SummaryQuery{EventID: event}))(t); len(s.History) < 2 || s.History[1].Tickets != 1 {
			t.Errorf("node %d: %+v", i, s)
		}
	}
}
