//go:build slow

package features

import (
	"maps"
	"slices"
	"testing"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/engine/report"
	"github.com/usherhq/usher/proptest/internal/property"
)

// TestReportsFromSeeds begins each run with the model's steps, and continues with steps that the model cannot predict. The auditor
// needs no prediction: it adds up the bookings that the engine lists.
func TestReportsFromSeeds(t *testing.T) {
	t.Parallel()
	reach := property.Once(
		"refund move succeeded", "payment move succeeded", "refund resale succeeded", "refund cancellation pending", "refund cancellation owed",
		"refund cancellation cancelled", "payment sale cancelled", "kept cancellation succeeded", "chargeback  succeeded", "chargeback_reversal  succeeded",
		"other currency", "exact item with a refund", "large event", "three nights",
	)
	for _, s := range unpredictedSteps {
		reach[s.name] = 1
	}
	property.Seeds(t, 6, 60, reach, inBubble(t, func(w *world) error {
		if property.OneIn(w, 4) {
			w.openLarge()
		} else {
			w.open()
		}
		w.playAudited(steps, w.catchUp)
		w.addNight("2030-05-22", w.code)
		w.addNight("2030-05-23", property.Pick(w, "USD", ""))
		w.playAudited(unpredictedSteps, func() { enginetest.Drain(w.t, w.e) })
		return nil
	}))
}

// playAudited takes random steps, and calls settle after each.
func (w *world) playAudited(from []step, settle func()) {
	for left := 50; left > 0; left-- {
		w.pickStep(from).take(w)
		settle()
		if left == 1 || property.OneIn(w, 3) {
			check(w.audit(nil))
		}
	}
}

// openLarge gives the first night so many bookings that its reports read only those that have changed.
func (w *world) openLarge() {
	items := make([]engine.ImportItem, 505)
	w.field = len(items)
	w.open()
	for i := range items {
		items[i] = engine.ImportItem{
			EventID: w.nights[0].id, HolderID: w.unique("guest"), Areas: []engine.AreaRequest{{AreaID: "field", Quantity: 1}},
			Amount: new(w.money(int64(1000 + i))), OrderReference: w.unique("order"),
		}
	}
	for chunk := range slices.Chunk(items, engine.MaxImport) {
		for _, r := range must(w.e.ImportBookings(staff, engine.ImportRequest{Items: chunk})) {
			check(r.Err)
		}
	}
	w.seen["large event"]++
}

// addNight adds a night without fees or rules, whose lawn is free. Without a currency it has no prices.
func (w *world) addNight(date, currency string) {
	w.create(&night{layout: firstLayout()}, engine.EventSpec{EventDate: date}, func(s *engine.EventSpec) {
		if currency == "" {
			s.Vouchers = nil
			return
		}
		maps.DeleteFunc(s.Vouchers, func(_ string, v engine.Voucher) bool { return v.Amount != nil && v.Amount.Currency != currency })
		s.Prices = map[string]engine.Money{"lawn": {Currency: currency}}
		for _, category := range without(categories, []string{"lawn"}) {
			s.Prices[category] = engine.Money{Amount: int64(2000 + w.Roll(3999)), Currency: currency}
		}
	})
}

func TestAuditorDetectsEveryFault(t *testing.T) {
	t.Parallel()
	w := newWorld(t, property.Seeded(1))
	w.open()
	for range 20 {
		w.buy()
	}
	w.catchUp()
	shift := func(by report.By, change func(f *report.Figures, n int)) func(reports) {
		return func(all reports) {
			if items := all[by].Items; len(items) > 1 {
				change(&items[0].Figures, 1)
				change(&items[1].Figures, -1)
			}
		}
	}
	money := func(each int) func(*report.Figures, int) {
		return func(f *report.Figures, n int) {
			f.Paid.Amount = f.Paid.Amount + int64(n*each)
			f.Net.Amount = f.Net.Amount + int64(n*each)
		}
	}
	if err := w.audit(nil); err != nil {
		t.Fatal(err)
	}
	for name, spoil := range map[string]func(reports){
		"a cent too much":          func(all reports) { all[report.ByDay].Total.Paid.Amount++ },
		"an item is missing":       func(all reports) { all[report.BySeller].Items = nil },
		"a cent of another seller": shift(report.BySeller, money(1)),
		"a price in another place": shift(report.ByCategory, money(5000)),
		"a ticket in another one":  shift(report.BySection, func(f *report.Figures, n int) { f.Tickets += n }),
	} {
		if w.audit(spoil) == nil {
			t.Errorf("%s: not detected", name)
		}
	}
}
