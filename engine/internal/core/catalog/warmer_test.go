package catalog

import (
	"slices"
	"testing"
)

func TestWarmChartsAreBounded(t *testing.T) {
	const day = 24 * 3600 * 1000
	w := &Warmer{sales: make(map[Key]sale)}
	for no := range 10_000 { // 100 stadiums with 100 events each, which have opened in the order of their numbers
		w.sales[Key{1, uint32(no)}] = sale{openings: []int64{int64(no)}, ends: 9 * day, seats: 90_000, charts: []numberedBy{{chart: ChartSum{byte(no / 100)}}}}
	}
	wanted, due := w.choose(day)
	var charts []byte
	for _, c := range wanted {
		charts = append(charts, c.chart[0])
	}
	if want := []byte{99, 98, 97, 96, 95, 94, 93, 92, 91, 90, 89}; !slices.Equal(charts, want) || due != 9*day {
		t.Errorf("the charts %v are warm until %d, want %v until the sales end", charts, due, want)
	}
	if wanted, _ := w.choose(9 * day); len(wanted) > 0 || len(w.sales) > 0 {
		t.Errorf("after all sales, %d charts are warm and %d events are remembered", len(wanted), len(w.sales))
	}
}

func TestSaleAfterAPresaleIsWarmedAgain(t *testing.T) {
	const day = 24 * 3600 * 1000
	stadium := ChartSum{1}
	other := ChartSum{2}
	w := &Warmer{sales: map[Key]sale{
		{1, 0}: {openings: []int64{1 * day, 5 * day}, ends: 9 * day, seats: warmSeats, charts: []numberedBy{{chart: stadium}}},
		{1, 1}: {openings: []int64{2 * day}, ends: 9 * day, seats: warmSeats, charts: []numberedBy{{chart: other}}},
	}}
	now := int64(0)
	for _, want := range []ChartSum{stadium, other, stadium} {
		_, now = w.choose(now)
		if wanted, _ := w.choose(now); len(wanted) != 1 || wanted[0].chart != want {
			t.Errorf("at %d: %v, want chart %d", now, wanted, want[0])
		}
	}
}
