//go:build slow

package engine_test

import (
	"testing"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/report"
	"github.com/usherhq/usher/shard"
)

// These tests change bookings while a node is too old to record the sale of an exchanged ticket, and again after the upgrade.

func newNightsBesideOldNodes(t *testing.T, change func(night int, s *engine.EventSpec)) *threeNights {
	t.Parallel()
	return openThreeNights(t, newMembers(t).old(shard.OriginsVersion-1), change)
}

func (n *threeNights) upgrade() {
	n.Helper()
	noError(n, n.e.Close())
	n.cfg.Cluster.Reads(0)
	n.e = start(n, n.cfg)
	eventually(n, "the cluster's version rises", func() bool { return n.e.Parts().Replicas.Supports(shard.OriginsVersion) })
}

func TestExchangedTicketsKeepTheirDiscountsAcrossTheUpgrade(t *testing.T) {
	n := newNightsBesideOldNodes(t, nil)
	half := n.sell(engine.HoldRequest{Voucher: "HALF-PRICE"}, "A-1")
	n.move(half, 1, 20_00, "A-1", "B-1")
	gift := n.sell(engine.HoldRequest{Voucher: "GIFT-CARD"}, "A-2", "A-3")
	n.move(gift, 1, 90_00, "A-2", "B-2")
	season := n.sell(engine.HoldRequest{Package: "season"}, "A-4")
	n.move(season, 1, 144_00, n.read(season).Tickets[0].TicketID, "B-4")

	n.upgrade()
	n.move(half, 1, 50_00, "B-1", "A-1")
	n.move(half, 2, 20_00, "A-1", "B-1")
	n.wantTicketsUsed("after a second exchange", "HALF-PRICE", 1)
	n.move(half, 0, 50_00, "B-1", "A-1")
	n.wantItem(report.ByVoucher, "HALF-PRICE", 1, 50_00, 50_00)

	n.move(gift, 2, 30_00, "A-3", "B-3")
	n.move(gift, 0, 90_00, "B-2", "A-2")
	n.move(gift, 0, 150_00, "B-3", "A-3")
	n.wantItem(report.ByVoucher, "GIFT-CARD", 2, 150_00, 50_00)

	n.move(season, 2, 144_00, "B-4", "B-4")
	n.move(season, 0, 180_00, "B-4", "A-4")
}

func TestExchangesBesideOldNodesGrantAVoucherOnce(t *testing.T) {
	n := newNightsBesideOldNodes(t, func(_ int, s *engine.EventSpec) { s.Prices["circle"] = euros(10_00) })
	id := n.sell(engine.HoldRequest{Voucher: "GIFT-CARD"}, "B-1", "B-2", "B-3") // 20.00 of the voucher are left
	n.move(id, 1, 90_00, "B-1", "A-1")
	n.move(id, 2, 180_00, "B-2", "A-2")
	n.upgrade()
	n.move(id, 0, 250_00, "B-3", "A-3")
}

func TestCancellationKeepsMoneyBesideOldNodes(t *testing.T) {
	n := newNightsBesideOldNodes(t, withTaxedFees)
	cancel := func(id string, keptOfFirstNight int64) {
		t.Helper()
		r := engine.CancelRequest{BookingID: id, Keep: new(euros(4_00))}
		before := n.read(id).Ledger
		p := must(n.e.PreviewCancel(t.Context(), r))(t)
		must(n.e.CancelBooking(t.Context(), r))(t)
		l := n.read(id).Ledger
		if l.Kept != 4_00 || l.Net != 4_00 || l.OfEvent(n.ids[0]).Kept != keptOfFirstNight {
			t.Errorf("the ledger is %+v", l)
		}
		if p.Kept != l.Kept || p.Refund != l.Refunded || p.Tax.Amount != before.Tax.Amount-l.Tax.Amount {
			t.Errorf("the preview is %+v with %+v, and the ledger %+v", p, p.Tax, l)
		}
	}
	twoNights := func(seat string) string {
		return book(t, n.e, claim(t, n.e, engine.HoldRequest{Items: items(n.ids[:2], seat)})).BookingID
	}
	later := twoNights("A-3")
	cancel(twoNights("A-1"), 4_00) // the nights give the money in their order
	cancel(n.sell(engine.HoldRequest{Package: "season"}, "A-2"), 4_00)
	n.upgrade()
	cancel(later, 3_57)
}
