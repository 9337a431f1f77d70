package chart

import (
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"
)

// rowsOf returns a chart of one section whose rows have these seats, with ids of one letter.
func rowsOf(rows ...string) *Chart {
	c := &Chart{Name: "small", Categories: []Category{{Name: "near"}}, Sections: []Section{{Name: "stalls"}}}
	for i, ids := range rows {
		row := Row{Name: fmt.Sprint(i + 1)}
		for _, id := range ids {
			row.Seats = append(row.Seats, Seat{SeatID: string(id), Number: string(id), Category: "near"})
		}
		c.Sections[0].Rows = append(c.Sections[0].Rows, row)
	}
	return c
}

func grow(t *testing.T, g *Grown, to *Chart, renamed map[string]string) *Grown {
	t.Helper()
	next, err := g.Grow(NewIndex(to), renamed, nil)
	if err != nil {
		t.Fatal(err)
	}
	return next
}

func TestSeatsKeepTheirNumbers(t *testing.T) {
	g := NewGrown(NewIndex(rowsOf("abc", "def")))
	for _, step := range []struct {
		rows    string
		renamed map[string]string
		want    string // the ids by number, in upper case those that were taken out
	}{
		{"xabc de", nil, "abcdeFx"},
		{"xa f", nil, "aBCDEfx"},                                    // f comes back
		{"yx bf", map[string]string{"a": "y"}, "ybCDEfx"},           // and b
		{"bx yf", map[string]string{"b": "y", "y": "b"}, "byCDEfx"}, // two seats swap their ids
		{"yx f", map[string]string{"b": "y"}, "yYCDEfx"},            // the seat that had the id y is taken out
		{"yxb f", nil, "yYCDEfxb"},                                  // nothing that is gone has the id b
	} {
		g = grow(t, g, rowsOf(strings.Fields(step.rows)...), step.renamed)
		x := g.Index()
		got := ""
		for n := range uint32(x.Len()) {
			id := x.ID(n)
			if x.Place(n) == NoSeat {
				id = strings.ToUpper(id)
			}
			got += id
		}
		if got != step.want {
			t.Errorf("%s: %s, want %s", step.rows, got, step.want)
		}
	}
}

func TestBadRenames(t *testing.T) {
	old, next := rowsOf("abc"), rowsOf("abx")
	old.Areas = []Area{{AreaID: "floor"}}
	next.Areas = []Area{{AreaID: "pit"}}
	g := NewGrown(NewIndex(old))
	for _, renamed := range []map[string]string{{"z": "x"}, {"c": "z"}, {"c": "x", "b": "x"}, {"c": "pit"}, {"floor": "x"}, {"": "x"}} {
		if _, err := g.Grow(NewIndex(next), renamed, nil); !errors.Is(err, ErrBadRename) {
			t.Errorf("%v: %v", renamed, err)
		}
	}
	x := grow(t, g, next, map[string]string{"c": "x", "floor": "pit"}).Index()
	if n, ok := x.Find("x"); !ok || n != 2 {
		t.Errorf("x is seat %d, %v", n, ok)
	}
	if n, ok := x.FindArea("pit"); !ok || n != 0 {
		t.Errorf("pit is area %d, %v", n, ok)
	}
}

// TestGrownChart compares charts that change again and again with a list of what each number has meant.
func TestGrownChart(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		ids := rapid.SliceOfNDistinct(rapid.SampledFrom(strings.Split("abcdefghij", "")), 0, 10, rapid.ID[string])
		venue := func(label string) *Chart {
			c := &Chart{Name: label}
			for _, name := range rapid.SliceOfNDistinct(rapid.SampledFrom([]string{"near", "far", "box"}), 1, 3, rapid.ID[string]).Draw(t, "categories") {
				c.Categories = append(c.Categories, Category{Name: name})
			}
			for _, name := range rapid.SliceOfNDistinct(rapid.SampledFrom([]string{"left", "right", "middle"}), 1, 3, rapid.ID[string]).Draw(t, "sections") {
				c.Sections = append(c.Sections, Section{Name: name, Rows: []Row{{Name: "1"}, {Name: "2"}}})
			}
			for i, id := range ids.Draw(t, label) {
				category := c.Categories[i%len(c.Categories)].Name
				if strings.Contains("ij", id) {
					c.Areas = append(c.Areas, Area{AreaID: id, Name: label, Capacity: 1 + i, Category: category})
					continue
				}
				row := &c.Sections[i%len(c.Sections)].Rows[i/5]
				row.Seats = append(row.Seats, Seat{SeatID: id, Number: label, Category: category})
			}
			return c
		}
		g := NewGrown(NewIndex(venue("first")))
		for step := range rapid.IntRange(1, 5).Draw(t, "steps") {
			before := g.Index()
			checkCategoryRuns(t, before)
			checkCategoryRuns(t, before.Shown())
			to := venue(fmt.Sprint(step))
			x := NewIndex(to)
			renamed := map[string]string{}
			for _, was := range ids.Draw(t, "renamed") {
				is := rapid.SampledFrom(strings.Split("abcdefghij", "")).Draw(t, "to")
				renamed[was] = is
			}
			next, err := g.Grow(x, renamed, nil)
			if bad := badRename(before, x, renamed); (err != nil) != bad {
				t.Fatalf("%v: %v, want an error: %v", renamed, err, bad)
			}
			if err != nil {
				continue
			}
			seats, count := next.Numbers()
			again, err := ReadGrown(x, seats, next.Memo())
			if err != nil || fmt.Sprint(again.memory, again.seats, again.areas) != fmt.Sprint(next.memory, next.seats, next.areas) {
				t.Fatalf("read as %+v, %v, want %+v", again, err, next)
			}
			checkGrown(t, before, again.Index(), x, renamed)
			if int(count) < before.Len() {
				t.Fatalf("%d numbers, there were %d", count, before.Len())
			}
			g = again
		}
	})
}

func badRename(before, to *Index, renamed map[string]string) bool {
	var targets []string
	for was, is := range renamed {
		_, seat := before.Find(was)
		_, area := before.FindArea(was)
		_, toSeat := to.Find(is)
		_, toArea := to.FindArea(is)
		if !(seat && toSeat || area && toArea) || slices.Contains(targets, is) {
			return true
		}
		targets = append(targets, is)
	}
	return false
}

// checkGrown verifies an index by number after a change from before to the chart of to.
func checkGrown(t *rapid.T, before, x, to *Index, renamed map[string]string) {
	if x.Shown().Len() != to.Len() || len(x.Shown().Areas()) != len(to.Areas()) {
		t.Fatalf("%d seats are shown, want %d", x.Shown().Len(), to.Len())
	}
	for position := range uint32(to.Len()) {
		n, ok := x.Find(to.ID(position))
		if !ok || x.Place(n) != position || x.ID(n) != to.ID(position) || x.Section(n) != to.Section(position) || x.Row(n) != to.Row(position) || x.Category(n) != to.Category(position) {
			t.Fatalf("seat %s has number %d, %v", to.ID(position), n, ok)
		}
	}
	for position, a := range to.Areas() {
		if n, ok := x.FindArea(a.AreaID); !ok || x.AreaPlace(uint32(n)) != uint32(position) || !reflect.DeepEqual(x.Areas()[n], a) {
			t.Fatalf("area %s has number %d, %v", a.AreaID, n, ok)
		}
	}
	for n := range uint32(before.Len()) {
		id := before.ID(n)
		stays := x.Place(n) != NoSeat
		if before.Place(n) != NoSeat {
			is, named := renamed[id]
			_, there := to.Find(id)
			if want := named || there && !isTarget(renamed, id); stays != want {
				t.Fatalf("number %d, %s, stays: %v, want %v", n, id, stays, want)
			}
			if named {
				id = is
			}
		}
		if x.ID(n) != id {
			t.Fatalf("number %d is %s, want %s", n, x.ID(n), id)
		}
		if !stays && (x.Row(n) != before.Row(n) || x.Section(n) != before.Section(n) || x.Seat(n).Number != before.Seat(n).Number || x.Category(n) != before.Category(n)) {
			t.Fatalf("number %d, %s, which was taken out, has changed", n, id)
		}
	}
	for i, c := range before.Chart().Categories {
		if x.Chart().Categories[i].Name != c.Name {
			t.Fatalf("category %d was %s, and is %s", i, c.Name, x.Chart().Categories[i].Name)
		}
	}
	for i, s := range before.Chart().Sections {
		if x.Chart().Sections[i].Name != s.Name {
			t.Fatalf("section %d was %s, and is %s", i, s.Name, x.Chart().Sections[i].Name)
		}
	}
	for n, a := range before.Areas() {
		if before.AreaPlace(uint32(n)) == NoSeat && x.AreaPlace(uint32(n)) == NoSeat && x.Areas()[n].Capacity != 0 {
			t.Fatalf("area %d was taken out, and is %+v", n, a)
		}
	}
}

// isTarget reports whether a seat gets this id.
func isTarget(renamed map[string]string, id string) bool {
	for _, is := range renamed {
		if is == id {
			return true
		}
	}
	return false
}

func checkCategoryRuns(t *rapid.T, x *Index) {
	seat := uint32(0)
	for from, to := range x.CategoryRuns() {
		if from != seat || to <= from {
			t.Fatalf("the run %d to %d begins after %d seats", from, to, seat)
		}
		for ; seat < to; seat++ {
			if x.Category(seat) != x.Category(from) {
				t.Fatalf("the run %d to %d has two categories", from, to)
			}
		}
	}
	if int(seat) != x.Len() {
		t.Fatalf("the runs have %d of %d seats", seat, x.Len())
	}
}
