package charts

import (
	"bytes"
	"encoding/csv"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"

	"pgregory.net/rapid"
)

func oneOf[T any](t *rapid.T, label string, all ...T) T { return rapid.SampledFrom(all).Draw(t, label) }

// A venueRow is a row of a random venue.
type venueRow struct {
	location       []string // one to three names, the outermost first
	name, category string
	seats          []int
}

// drawVenue returns a venue in which the names of inner locations, rows and seats repeat, so that each column is needed.
func drawVenue(t *rapid.T, depth int, rowNames []string) (rows []venueRow) {
	locations := [][]string{nil}
	for _, names := range [][]string{{"West", "Main 1", "Süd"}, {"1", "2", "10"}, {"Left", "Right, rear"}}[:depth] {
		var inner [][]string
		for _, outer := range locations {
			for _, name := range names[:rapid.IntRange(2, len(names)).Draw(t, "parts")] {
				inner = append(inner, append(slices.Clone(outer), name))
			}
		}
		locations = inner
	}
	for _, location := range locations {
		for _, name := range rowNames[:rapid.IntRange(1, len(rowNames)).Draw(t, "rows")] {
			row := venueRow{location: location, name: name, category: oneOf(t, "category", "Gold", "B")}
			gap := rapid.IntRange(3, 20).Draw(t, "gap")
			for n := range rapid.IntRange(2, 12).Draw(t, "seats") {
				if n+1 != gap {
					row.seats = append(row.seats, n+1)
				}
			}
			rows = append(rows, row)
		}
	}
	return rows
}

// cells writes the seats with a prefix: as ranges unless dash is empty, and in one cell unless comma is.
func (r venueRow) cells(prefix, dash, comma string) (cells []string) {
	for i := 0; i < len(r.seats); i++ {
		cell := prefix + strconv.Itoa(r.seats[i])
		first := i
		for dash != "" && i+1 < len(r.seats) && r.seats[i+1] == r.seats[i]+1 {
			i++
		}
		if i > first {
			cell += dash + prefix + strconv.Itoa(r.seats[i])
		}
		cells = append(cells, cell)
	}
	if comma != "" {
		return []string{strings.Join(cells, comma)}
	}
	return cells
}

// drawHeader returns the headers for locations, row, seat and category, and the mapping that they need.
func drawHeader(t *rapid.T, depth int) (header []string, mapping map[string]string) {
	for _, noun := range rapid.Permutation([]string{"Stand", "Sector", "Block", "Section", "Floor", "Zone", "Hall", "Side"}).Draw(t, "nouns")[:depth] {
		header = append(header, fmt.Sprintf(oneOf(t, "form", "%s", "%s Name", "%s No", "Seat %s", "%s Id"), noun))
	}
	header = append(header, oneOf(t, "row", "Row", "Seat Row", "Row No", "Row Letter", "Reihe"),
		oneOf(t, "seat", "Seat", "Seats", "Seat Number", "Seat Col", "Platz"), oneOf(t, "category", "Category", "Category Name", "Seat Class"))
	space, letters := oneOf(t, "space", " ", "_", "", "-"), oneOf(t, "case", strings.Clone, strings.ToLower, strings.ToUpper)
	mapping = map[string]string{}
	for i, field := range append(slices.Repeat([]string{"section"}, depth), "row", "number", "category") {
		header[i] = letters(strings.ReplaceAll(header[i], " ", space))
		if rapid.IntRange(0, 7).Draw(t, "unknown") == 7 {
			header[i] = "Kolumna " + field + strconv.Itoa(i)
			mapping[header[i]] = field
		}
	}
	return header, mapping
}

func TestAnyLayoutGivesTheSameSeats(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		depth := rapid.IntRange(0, 3).Draw(t, "location columns")
		rowNames := oneOf(t, "row names", []string{"A", "B", "AA"}, []string{"1", "2", "3"})
		header, mapping := drawHeader(t, depth)
		rowInSeat := rowNames[0] == "A" && rapid.Bool().Draw(t, "row in seat")
		hasCategory := rapid.Bool().Draw(t, "has category")
		var order []int
		for i, name := range header {
			if i == depth && rowInSeat || i == depth+2 && !hasCategory {
				delete(mapping, name)
			} else {
				order = append(order, i)
			}
		}
		order = rapid.Permutation(order).Draw(t, "order")
		inOrder := func(cells []string) (all []string) {
			for _, i := range order {
				if i < len(cells) {
					all = append(all, cells[i])
				}
			}
			return all
		}

		var lines [][]string
		var want []string
		dash, comma := oneOf(t, "dash", "", "-", " – ", " to ", ".."), oneOf(t, "comma", "", ",", ", ", "; ", " and ")
		for _, row := range drawVenue(t, depth, rowNames) {
			prefix := ""
			section := strings.Join(inOrder(row.location), " ")
			if rowInSeat {
				prefix = row.name
			}
			if depth == 0 {
				section = "Main"
			}
			if !hasCategory {
				row.category = "Standard"
			}
			for _, cell := range row.cells(prefix, dash, comma) {
				lines = append(lines, inOrder(append(slices.Clone(row.location), row.name, cell, row.category)))
			}
			for _, n := range row.seats {
				want = append(want, fmt.Sprintf("%s|%s|%d|%s", section, row.name, n, row.category))
			}
		}
		if rapid.Bool().Draw(t, "shuffled") {
			lines = rapid.Permutation(lines).Draw(t, "lines")
		}
		text := bytes.NewBufferString(oneOf(t, "start", "", "\ufeff", "Plan of 2030\n\n"))
		w := csv.NewWriter(text)
		w.Comma = oneOf(t, "separator", ',', ';', '\t', '|')
		w.UseCRLF = rapid.Bool().Draw(t, "CRLF")
		if err := w.WriteAll(slices.Insert(lines, 0, inOrder(header))); err != nil {
			t.Fatal(err)
		}

		r, err := ReadWith(t.Context(), text.Bytes(), Options{Columns: mapping})
		if err != nil {
			t.Fatalf("%v\n%s", err, text)
		}
		var got []string
		for _, s := range r.Chart.Sections {
			for _, row := range s.Rows {
				for _, seat := range row.Seats {
					got = append(got, strings.Join([]string{s.Name, row.Name, seat.Number, seat.Category}, "|"))
				}
			}
		}
		slices.Sort(got)
		slices.Sort(want)
		if !slices.Equal(got, want) {
			t.Fatalf("got  %q\nwant %q\n%s", got, want, text)
		}
	})
}
