package response

import (
	"fmt"
	"strings"
	"testing"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/chart"
)

// hallOf returns a chart of n seats in rows of ten and sections of a hundred.
func hallOf(n int) *chart.Chart {
	c := &chart.Chart{Name: "Hall", Categories: []chart.Category{{Name: "gold"}, {Name: "grey"}}}
	for i := range n {
		if i%100 == 0 {
			c.Sections = append(c.Sections, chart.Section{Name: fmt.Sprint("S", i/100)})
		}
		s := &c.Sections[len(c.Sections)-1]
		if i%10 == 0 {
			s.Rows = append(s.Rows, chart.Row{Name: fmt.Sprint(i / 10 % 10)})
		}
		r := &s.Rows[len(s.Rows)-1]
		r.Seats = append(r.Seats, chart.Seat{SeatID: fmt.Sprint("s", i), Number: fmt.Sprint(i % 10), Category: c.Categories[i%2].Name})
	}
	return c
}

func BenchmarkRenderSeats(b *testing.B) {
	const n = 90_000
	x := chart.NewIndex(hallOf(n))
	m := &engine.SeatMap{EventID: "hall:2030-05-01", Epoch: strings.Repeat("0a", 16), Version: 7, Seats: n, Packed: make([]byte, n/4), Chart: x}
	text := newSeatText(x)
	b.Run("chart", func(b *testing.B) {
		for b.Loop() {
			newSeatText(x)
		}
	})
	b.Run("version", func(b *testing.B) {
		b.ReportAllocs()
		for b.Loop() {
			b.SetBytes(int64(len(text.render(m, 0, n, true))))
		}
	})
}
