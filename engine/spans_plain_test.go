package engine_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/tax"
)

// A quote prices each night by itself, and a claim prices a run of equal nights once.
func TestRunOfNightsCostsWhatItsNightsDo(t *testing.T) {
	t.Parallel()
	perTicket := engine.Fee{Per: engine.PerTicket, Amount: new(euros(3_33))}
	for name, c := range map[string]struct {
		change             func(s *engine.EventSpec)
		rooms, beds, night int64 // what rooms 101 and 201, and two beds, cost for six nights; and room 102 for the first
	}{
		"list prices":       {func(s *engine.EventSpec) { s.Fees = nil }, 1840_00, 360_00, 100_00},
		"a fee per booking": {func(*engine.EventSpec) {}, 1845_00, 365_00, 105_00},
		"a fee per ticket":  {func(s *engine.EventSpec) { s.Fees["linen"] = perTicket }, 1884_96, 404_96, 108_33},
		"a tax that rounds": {func(s *engine.EventSpec) {
			s.Fees = nil
			s.Taxes = tax.Rates{"VAT": {Percent: 7_7770}}
		}, 1983_09, 387_96, 107_78},
	} {
		t.Run(name, func(t *testing.T) {
			n := openInn(t, 6, func(night int, s *engine.EventSpec) {
				dearThirdNight(night, s)
				c.change(s)
			})
			n.take(n.stay(0, 5, "201", "101"), c.rooms)
			n.take(n.stay(0, 0, "102"), c.night)
			beds := n.stay(0, 5)
			beds.Best = nil
			beds.Areas = []engine.AreaRequest{{AreaID: "dorm", Quantity: 2}}
			for _, item := range n.take(beds, c.beds).Items {
				n.same(item.EventID, item.Areas, beds.Areas)
			}
		})
	}
}

// A night that follows one with other rules must be checked by its own.
func TestLaterNightKeepsItsOwnRules(t *testing.T) {
	t.Parallel()
	n := openInn(t, 4, func(night int, s *engine.EventSpec) {
		if night == 3 {
			s.Limits = &engine.Limits{MaxPerClaim: 1}
		}
	})
	_, err := n.Hold(t.Context(), n.stay(0, 3, "101", "102"))
	n.same("the refusal", err, &engine.ClaimSizeError{EventID: n.ids[3], Quantity: 2, Min: 1, Max: 1})
}

// A plain span has no stored terms while it is held. It must still be one stay with one fee, however it ends.
func TestPlainSpanKeepsItsPrice(t *testing.T) {
	t.Parallel()
	confirm := func(n *inn, h engine.Hold) string {
		return must(n.Confirm(t.Context(), engine.ConfirmRequest{HoldID: h.HoldID, Reference: "order"}))(n.t).BookingID
	}
	ends := map[string]func(n *inn, h engine.Hold) (bookingID string){
		"booked":    func(n *inn, h engine.Hold) string { return book(n.t, n.Engine, h).BookingID },
		"confirmed": confirm,
		"confirmed late": func(n *inn, h engine.Hold) string {
			n.clock.Advance(time.Hour)
			return confirm(n, h)
		},
	}
	for name, end := range ends {
		for _, last := range []int{0, 2} {
			t.Run(fmt.Sprint(name, " through night ", last), func(t *testing.T) {
				n := openInn(t, 6, nil)
				want := int64(last+1)*100_00 + 5_00
				first := n.stay(3, 3+last, "101")
				id := end(n, n.take(first, want))

				// The holds are forgotten after a day.
				n.clock.Advance(26 * time.Hour)
				n.take(n.stay(3, 5, "102"), 305_00)
				b := must(n.BookingByID(t.Context(), id))(t)
				n.same("the booking", []any{b.Through, *b.Amount, b.Ledger.Net}, []any{first.Through, euros(want), want})
			})
		}
	}
}

func TestReplacedPlainSpanIsStillAStay(t *testing.T) {
	t.Parallel()
	n := openInn(t, 3, nil)
	old := n.take(n.stay(0, 2, "101", "102"), 605_00)
	smaller := must(n.ChangeHold(t.Context(), engine.HoldChange{HoldID: old.HoldID, SeatIDs: &[]string{"101"}}))(t)
	n.same("the new hold", []any{smaller.Through, smaller.Amount}, []any{n.ids[2], euros(305_00)})
	old = readHold(t, n.Engine, old.HoldID)
	n.same("the old hold", []any{old.Through, old.ReplacedBy}, []any{n.ids[2], smaller.HoldID})
}
