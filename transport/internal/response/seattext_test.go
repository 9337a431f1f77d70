package response

import (
	"bytes"
	"compress/gzip"
	"context"
	"encoding/json"
	"fmt"
	"io"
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

// TestOnlyChangedPiecesAreCompressedAgain changes seats on both sides of a cut, and at both ends of the map.
func TestOnlyChangedPiecesAreCompressedAgain(t *testing.T) {
	const n = 6 * seatsBetweenCuts
	m := &engine.SeatMap{EventID: "hall", Seats: n, Packed: make([]byte, n/4), Chart: chart.NewIndex(hallOf(n))}
	want := new(resource).want("map", true)
	want.Now = func(context.Context) (State, error) { return State{Version: m.Version}, nil }
	want.Read = func(context.Context) ([]byte, State, error) {
		body, cuts := new(SeatTexts).Render(m, 0, n, true)
		return body, State{Version: m.Version, Cuts: cuts}, nil
	}
	c := NewCache(1 << 20)
	get(t, c, want, Gzip)
	for _, seat := range []int{0, 2*seatsBetweenCuts - 1, 2 * seatsBetweenCuts, n - 1} {
		m.Packed[seat/4] |= byte(1+seat%3) << (2 * (seat % 4))
		m.Version++
		before := c.entries["map"].pieces.Load()
		plain := get(t, c, want, "").Body
		var got struct{ Seats []struct{ Status string } }
		if err := json.Unmarshal(plain, &got); err != nil || len(got.Seats) != n {
			t.Fatalf("%d seats, %v", len(got.Seats), err)
		}
		for i, s := range got.Seats {
			if !strings.HasPrefix(statusText[m.Status(i)], s.Status+`"`) {
				t.Fatalf("seat %d is %s", i, s.Status)
			}
		}

		z, err := gzip.NewReader(bytes.NewReader(get(t, c, want, Gzip).Body))
		if err != nil {
			t.Fatal(err)
		}
		if unzipped, err := io.ReadAll(z); err != nil || !bytes.Equal(unzipped, plain) {
			t.Fatalf("after seat %d, gzip gives other bytes: %v", seat, err)
		}
		for i, p := range *c.entries["map"].pieces.Load() {
			changed := i == 0 || i == seat/seatsBetweenCuts // the first piece has the version
			if reused := &p.deflated[0] == &(*before)[i].deflated[0]; reused == changed {
				t.Errorf("after seat %d, piece %d is reused: %v", seat, i, reused)
			}
		}
	}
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
			body, _ := text.render(m, 0, n, true)
			b.SetBytes(int64(len(body)))
		}
	})
}
