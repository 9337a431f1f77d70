package chart

import (
	"bytes"
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
)

// seatsOf parses a row of seats, each given as "number x y".
func seatsOf(spec string) []Seat {
	var seats []Seat
	for _, s := range strings.Split(spec, ",") {
		var n string
		var x, y float64
		if _, err := fmt.Sscan(s, &n, &x, &y); err != nil {
			panic(err)
		}
		seats = append(seats, Seat{SeatID: n, Number: n, X: &x, Y: &y})
	}
	return seats
}

func arranged(spec string) string {
	c := &Chart{Sections: []Section{{Rows: []Row{{Seats: seatsOf(spec)}}}}}
	c.Arrange()
	return strings.Join(numbersOf(c.Sections[0].Rows[0].Seats), " ")
}

func TestArrange(t *testing.T) {
	for _, c := range []struct{ name, row, want string }{
		{"odd numbers left, even right", "1 -10 0,2 10 0,3 -20 0,4 20 0,5 -30 0,6 30 0", "5 3 1 2 4 6"},
		{"sorted as text", "1 10 0,10 100 0,2 20 0,3 30 0,4 40 0,5 50 0,6 60 0,7 70 0,8 80 0,9 90 0", "1 2 3 4 5 6 7 8 9 10"},
		{"two seats changed places", "1 0 0,2 10 0,4 30 0,3 20 0,5 40 0", "1 2 3 4 5"},
		{"second half from its far end", "1 0 0,2 10 0,3 20 0,6 80 0,5 70 0,4 60 0", "1 2 3 4 5 6"},
		{"falling", "5 40 0,4 30 0,3 20 0,2 10 0,1 0 0", "5 4 3 2 1"},
		{"falling, one out of place", "5 40 0,4 30 0,2 10 0,1 0 0,3 20 0", "5 4 3 2 1"},
		{"an aisle", "1 0 0,2 10 0,3 40 0,4 50 0", "1 2 3 4"},
		{"upright", "1 0 0,3 0 20,2 0 10,4 0 30", "1 2 3 4"},
		{"round table", "1 0 -10,2 9 -5,3 9 5,4 0 10,5 -9 5,6 -9 -5", "1 2 3 4 5 6"},
		{"square table", "1 0 -10,2 10 0,3 0 10,4 -10 0", "1 2 3 4"},
		{"horseshoe", "1 0 50,2 0 40,3 0 30,4 10 25,5 20 25,6 30 30,7 30 40,8 30 50", "1 2 3 4 5 6 7 8"},
		{"horseshoe, odd and even", "1 10 25,2 20 25,3 0 30,4 30 30,5 0 40,6 30 40,7 0 50,8 30 50", "7 5 3 1 2 4 6 8"},
		{"two lines", "1 0 0,2 10 0,3 20 0,4 0 10,5 10 10,6 20 10", "1 2 3 4 5 6"},
		{"two lines, odd and even", "1 0 0,2 0 16,3 10 0,4 10 16,5 20 0,6 20 16,7 30 0,8 30 16", "1 3 5 7 2 4 6 8"},
		{"two lines, one there, one back", "1 0 0,2 10 0,3 20 0,4 20 10,5 10 10,6 0 10", "1 2 3 4 5 6"},
		{"box of pairs, odd and even", "1 0 0,3 0 13,5 0 26,2 10 0,4 10 13,6 10 26", "1 2 3 4 5 6"},
		{"square block, odd and even", "1 0 0,3 20 0,5 10 10,7 0 20,9 20 20,2 10 0,4 0 10,6 20 10,8 10 20", "1 2 3 4 5 6 7 8 9"},
		{"left and right of the stage", "1 0 0,2 200 0,3 10 0,4 210 0,5 20 0,6 220 0", "1 3 5 2 4 6"},
		{"one point", "1 5 5,2 5 5,3 5 5", "1 2 3"},
		{"two of three at one point", "1 0 0,2 0 0,3 10 0", "1 2 3"},
		{"pairs at one point", "1 0 0,2 10 0,3 0 0,4 10 0,5 20 0,6 20 0", "1 2 3 4 5 6"},
	} {
		if got := arranged(c.row); got != c.want {
			t.Errorf("%s: %s, want %s", c.name, got, c.want)
		}
	}
}

// scattered returns a row of seats on a line, on an arc, in two lines or anywhere, mostly shuffled.
func scattered(r *rand.Rand) Row {
	seats := make([]Seat, 3+r.IntN(40))
	shape := r.IntN(4)
	noise := r.Float64() * 4
	for i := range seats {
		at := float64(i)
		x := 10 * at
		y := 0.0
		switch shape {
		case 1:
			y, x = math.Sincos(at / 8)
			x = 80 * x
			y = 80 * y
		case 2:
			x = 10 * float64(i/2)
			y = 12 * float64(i%2)
		case 3:
			x = 100 * r.Float64()
			y = 100 * r.Float64()
		}
		x = x + noise*r.Float64()
		y = y + noise*r.Float64()
		seats[i] = Seat{SeatID: fmt.Sprint(i), X: &x, Y: &y}
	}
	if r.IntN(4) > 0 {
		r.Shuffle(len(seats), func(i, j int) { seats[i], seats[j] = seats[j], seats[i] })
	}
	return Row{Seats: seats}
}

// A second Arrange changes nothing, even after the chart was stored and read again. No seat is lost.
func TestArrangeAgainChangesNothing(t *testing.T) { arrangeTwice(t, 500) }

func arrangeTwice(t *testing.T, rows int) {
	r := rand.New(rand.NewPCG(1, 1))
	changed := 0
	for range rows {
		c := &Chart{Sections: []Section{{Name: "s", Rows: []Row{scattered(r)}}}}
		row := &c.Sections[0].Rows[0]
		before := slices.Clone(row.Seats)
		c.Arrange()
		if !slices.Equal(before, row.Seats) {
			changed++
		}
		once := c.Encode()
		stored, err := Decode(once)
		if err != nil {
			t.Fatal(err)
		}
		c.Arrange()
		stored.Arrange()
		if !bytes.Equal(once, c.Encode()) || !bytes.Equal(once, stored.Encode()) {
			t.Fatalf("arranged again, %s becomes %s", once, c.Encode())
		}
		byID := func(a, b Seat) int { return strings.Compare(a.SeatID, b.SeatID) }
		slices.SortFunc(before, byID)
		slices.SortFunc(row.Seats, byID)
		if !slices.Equal(before, row.Seats) {
			t.Fatal("other seats than before")
		}
	}
	if changed < rows/3 {
		t.Errorf("only %d rows were changed", changed)
	}
}

// A row that was in order is restored from any order of its seats.
func TestArrangeFindsTheWay(t *testing.T) {
	r := rand.New(rand.NewPCG(2, 2))
	for range 500 {
		n := 5 + r.IntN(50)
		aisle := r.IntN(50)
		bend := r.Float64() / 40
		seats := make([]Seat, n)
		for i := range seats {
			at := float64(i)
			if i >= aisle {
				at += 2
			}
			y, x := math.Sincos((at - float64(n)/2) * bend)
			x = 400 * x
			y = 400 * y
			if bend < 0.001 {
				x = 10 * at
				y = 0
			}
			seats[i] = Seat{Number: fmt.Sprint(i), X: &x, Y: &y}
		}
		want := slices.Clone(seats)
		r.Shuffle(n, func(i, j int) { seats[i], seats[j] = seats[j], seats[i] })
		c := &Chart{Sections: []Section{{Rows: []Row{{Seats: seats}}}}}
		c.Arrange()
		if seats[0] != want[0] {
			slices.Reverse(seats)
		}
		if !slices.Equal(seats, want) {
			t.Fatalf("%d seats, aisle at %d, bend %v: %v", n, aisle, bend, numbersOf(seats))
		}
	}
}

func numbersOf(seats []Seat) (list []string) {
	for i := range seats {
		list = append(list, seats[i].Number)
	}
	return list
}

// BenchmarkArrange measures the worst case: a row of the greatest length, its seats in pairs and shuffled.
func BenchmarkArrange(b *testing.B) {
	r := rand.New(rand.NewPCG(3, 3))
	seats := make([]Seat, longestRow)
	for i := range seats {
		x, y := float64(r.IntN(1e6)), float64(r.IntN(1e6))
		if i%2 == 1 {
			x = *seats[i-1].X + 1
			y = *seats[i-1].Y
		}
		seats[i] = Seat{X: &x, Y: &y}
	}
	r.Shuffle(len(seats), func(i, j int) { seats[i], seats[j] = seats[j], seats[i] })
	for b.Loop() {
		c := &Chart{Sections: []Section{{Rows: []Row{{Seats: slices.Clone(seats)}}}}}
		c.Arrange()
	}
}
