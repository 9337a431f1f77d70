package catalog

import (
	"slices"
	"testing"
)

func TestWarmChartsAreBounded(t *testing.T) {
	const day = 24 * 3600 * 1000
	w := &Warmer{sales: make(map[Key]sale)}
	for no := range 10_000 { // 100 stadiums with 100 events each, which have opened in the order of their numbers
		w.sales[Key{1, uint32(no)}] = sale{opens: int64(no), ends: 9 * day, seats: 90_000, charts: []numberedBy{{chart: ChartSum{byte(no / 100)}}}}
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
