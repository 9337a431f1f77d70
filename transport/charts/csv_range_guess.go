package charts

import (
	"cmp"
	"hash/maphash"
	"slices"

	"github.com/usherhq/usher/transport/internal/boxoffice/spreadsheet"
)

// expandsRanges decides, once for the whole column, whether 5-12 is a range or seat 12 in row 5.
func (in *sheetReader) expandsRanges() bool {
	if in.guesses.ranges == nil {
		labels, line, example := in.rangesAreLabels()
		in.guesses.ranges = new(in.choose("ranges", in.options.Ranges, !labels, example))
		if labels && in.options.Ranges == nil {
			in.warn(line, "numbers such as %s were treated as single seats, because as ranges they would overlap", spreadsheet.Quote(example))
		}
	}
	return *in.guesses.ranges
}

// rangesAreLabels guesses whether cells such as 5-2 name single seats, and returns the first such cell. Overlaps alone prove
// little, because real ranges also seem to overlap if a section column was not recognized.
func (in *sheetReader) rangesAreLabels() (labels bool, line int, example string) {
	var (
		hash    maphash.Hash
		heading string
	)
	found := rangeEvidence{taken: map[uint64][]seatRange{}}
	labelColumns := append(slices.Clone(in.sectionAt), in.at[colRow])
	above := make([]string, len(labelColumns))
	for row := range in.table.Below() {
		if in.underHeading && in.isHeading(row) {
			heading = shortened(sectionIn(row))
			continue
		}

		hash.Reset()
		hash.WriteString(heading)
		hashCells(&hash, row, labelColumns, above)
		cell := in.cell(in.rejoined(row), colNumber)
		if example == "" && in.isRanges(cell) {
			line = row.Number
			example = cell
		}
		if current, ok := parseRange(cell); ok {
			found.add(hash.Sum64(), current)
		}
	}
	halfOverlap := found.overlaps > 0 && 2*found.overlaps >= found.all
	mostCountUp := 2*found.counting > found.all
	hasIDsOrPositions := in.at[colSeatID] >= 0 || in.at[colX] >= 0
	otherEvidence := found.unlikely || mostCountUp || hasIDsOrPositions
	return halfOverlap && otherEvidence, line, example
}

// rangeEvidence collects signs that apparent ranges are labels.
type rangeEvidence struct {
	all      int
	overlaps int // cells that overlap a different, earlier range of their row
	counting int // overlapping cells that count up, as 5-3 does from 5-2
	unlikely bool
	previous seatRange
	taken    map[uint64][]seatRange // the first ten ranges of each row, by its hash
}

func (e *rangeEvidence) add(rowHash uint64, current seatRange) {
	earlier := e.taken[rowHash]
	e.all++
	if slices.ContainsFunc(earlier, current.overlaps) && !slices.Contains(earlier, current) {
		e.overlaps++
		if current.first == e.previous.first && current.last == e.previous.last+1 {
			e.counting++
		}
	}

	// A real range rarely goes down, has a single seat, or ends at seat 1 or 2.
	if current.last <= max(current.first, 2) {
		e.unlikely = true
	}
	e.previous = current
	if len(earlier) < 10 {
		e.taken[rowHash] = append(earlier, current)
	}
}

func (in *sheetReader) isRanges(cell string) bool {
	seat, _ := splitSeat(cell)
	if in.rowInNumber && parseRanges(seat.number) != nil {
		return true
	}
	return parseRanges(cell) != nil
}

func (r seatRange) overlaps(o seatRange) bool {
	endsOverlap := min(o.first, o.last) <= max(r.first, r.last) && min(r.first, r.last) <= max(o.first, o.last)
	paritiesMeet := o.step == 1 || r.step == 1 || (o.first-r.first)%2 == 0
	return o.prefix == r.prefix && endsOverlap && paritiesMeet
}

// hashCells adds some cells of a line to h. An empty cell counts as the one above it, which above remembers.
func hashCells(h *maphash.Hash, row spreadsheet.Row, columns []int, above []string) {
	for i, at := range columns {
		above[i] = cmp.Or(row.Cell(at), above[i])
		h.WriteByte(0)
		h.WriteString(above[i][:min(len(above[i]), maxLabel)])
	}
}
