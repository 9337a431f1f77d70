package charts

import (
	"hash/maphash"
	"slices"
	"strings"

	"github.com/usherhq/usher/transport/internal/boxoffice/spreadsheet"
)

// guessColumns returns a mapping from header to field for columns that neither the user nor the known headers cover.
func guessColumns(t *spreadsheet.Sheet) map[string]string {
	g := columnGuess{Sheet: t, mapping: map[string]string{}}
	if g.isRecognized(colNumber) {
		g.complete = g.isRecognized(colRow) || namesRow(t.Columns[t.At(colNumber)].First)
	}
	g.pairs()
	g.marks()

	number := g.best(colNumber)
	row := g.best(colRow)
	if row < 0 && g.areaNames(number) {
		return g.mapping
	}
	if row >= 0 && number >= 0 && g.isRedundantRow(row, number) {
		g.set(row, spreadsheet.Ignore)
	}

	// If the row and seat were recognized, a column of seat types serves as the category, so none is guessed.
	g.best(colLast)
	if !g.complete || !t.Has(colKind) {
		g.best(colCategory)
	}
	if number >= 0 {
		g.locations(row, number)
	}
	return g.mapping
}

type columnGuess struct {
	*spreadsheet.Sheet
	mapping map[string]string // as Options.Columns
	// complete is set if the row and the seat were recognized without guessing. Such a file's seats may already be on sale, and a
	// guess could change their ids, so no column is replaced and a header alone does not add a section column.
	complete bool
}

// A compound is the meaning of a database-style header such as seat_row_no.
type compound struct {
	field column
	noun  string
	rank  int  // the lowest wins: row_name, then row_no, then row_id
	vague bool // the noun, such as "zone", does not always mean a section
}

const (
	rankName = iota
	rankNumber
	rankKey
)

// compounds is keyed by spreadsheet.Word of the header.
var compounds = func() map[string]compound {
	all := map[string]compound{}
	const definite, vague = false, true
	add := func(field column, vague bool, nouns string) {
		for noun := range spreadsheet.WordSet(nouns) {
			for rank, endings := range []string{rankName: ",name,label,letter,char,title", rankNumber: "no,nr,num,nbr,number,nummer,code", rankKey: "id,key,index,idx"} {
				for ending := range strings.SplitSeq(endings, ",") {
					for _, start := range []string{"", "seat", "seating"} {
						all[start+noun+ending] = compound{field, noun, rank, vague}
					}
				}
			}
		}
	}
	add(colSection, definite, "section, sec, sect, subsection, block, stand, sector, area, tribune, Sektor, Bereich")
	add(colSection, vague, "zone, tier, hall, room, screen, auditorium, side, wing, ring, deck, bay, box, location, Saal, Raum, Seite, Loge, côté, lado")
	add(colFloor, definite, "floor, level")
	add(colRow, definite, "row, rows, table, Reihe, Tisch")
	add(colNumber, definite, "seat, chair, place, col, column, seat range, seat list, seat in row, number in row, position in row")
	add(colLast, definite, "last seat, end seat, seat end")
	add(colNumber, definite, "first seat, start seat, seat start")
	add(colCategory, definite, "category, cat, class, price category, price level, price zone")
	return all
}()

func (g *columnGuess) compound(at int) compound {
	return compounds[spreadsheet.Word(shortened(g.Columns[at].Header))]
}

func (g *columnGuess) set(at int, field string) {
	if c := &g.Columns[at]; !c.Mapped() {
		g.mapping[c.Header] = field
	}
}

func (g *columnGuess) isRecognized(field column) bool {
	if !g.Has(field) {
		return false
	}
	c := &g.Columns[g.At(field)]
	_, known := layout.Meaning(c.Header)
	return known || c.Mapped()
}

// isRedundantRow reports whether a guessed row column adds nothing to seat numbers such as A12.
func (g *columnGuess) isRedundantRow(row, number int) bool {
	if g.isRecognized(colRow) {
		return false
	}
	seat, ok := splitSeat(g.Columns[number].First)
	if !ok {
		return false
	}
	return seat.row == g.Columns[row].First || g.compound(row).rank == rankKey
}

// areaNames reports whether it found the column that names the areas of a sheet without rows or sections. That may be the column
// taken for seat numbers, if its header is as vague as "name".
func (g *columnGuess) areaNames(number int) bool {
	if !g.Has(colCount) || g.Has(colSection, colFloor) {
		return false
	}
	if number < 0 {
		return g.best(colSection) >= 0
	}
	c := &g.Columns[number]
	namesSeats := !c.Weak || c.Mapped() || isNumbers(c.First) || namesRow(c.First)
	if !namesSeats {
		g.set(number, columnNames[colSection])
	}
	return !namesSeats
}

// candidates returns the columns that could have one of the fields, the best first.
func (g *columnGuess) candidates(fields ...column) []int {
	var all []int
	for at, c := range g.Columns {
		if c.First == "" || c.Mapped() {
			continue
		}
		fits := false
		switch {
		case c.Field < 0:
			fits = slices.Contains(fields, g.compound(at).field)
		case c.Weak:
			fits = slices.Contains(fields, c.Field)
		}
		if fits {
			all = append(all, at)
		}
	}
	slices.SortStableFunc(all, func(a, b int) int { return g.compound(a).rank - g.compound(b).rank })
	return all
}

// best maps the best column for a field, and returns its index or −1.
func (g *columnGuess) best(field column) int {
	current := g.At(field)
	if current >= 0 {
		mayReplace := g.Columns[current].Weak && !g.complete
		if !mayReplace {
			return current
		}
	}
	for _, at := range g.candidates(field) {
		if g.compound(at).field == field {
			if at != current {
				g.set(at, columnNames[field])
			}
			return at
		}
	}
	return current
}

// usualPairs lists pairs of headers that often give one field twice. The first of each pair is the one to read.
var usualPairs = [][2]map[string]bool{
	{spreadsheet.WordSet("seat id, seat code, seat key, seat guid"), spreadsheet.WordSet("id")},
	{spreadsheet.WordSet("row label, row name"), spreadsheet.WordSet("row number, row no")},
	{spreadsheet.WordSet("seat number, seat no, seat num, seat nr"), spreadsheet.WordSet("seat label, seat name")},
}

// pairs ignores the second column of each of the usualPairs, if the user would otherwise be asked to choose. That question is
// keyed by the header that is further right.
func (g *columnGuess) pairs() {
	find := func(words map[string]bool) int {
		return slices.IndexFunc(g.Columns, func(c spreadsheet.Column) bool {
			inUse := c.Field >= 0 && c.First != ""
			return inUse && !c.Mapped() && words[spreadsheet.Word(c.Header)]
		})
	}
	for _, pair := range usualPairs {
		a, b := find(pair[0]), find(pair[1])
		isAboutLater := func(q spreadsheet.Question) bool { return q.Key == g.Columns[max(a, b)].Header }
		if a >= 0 && b >= 0 && slices.ContainsFunc(g.Questions, isAboutLater) {
			g.set(b, spreadsheet.Ignore)
		}
	}
}

// marks maps yes-or-no columns such as is_accessible.
func (g *columnGuess) marks() {
	for at, c := range g.Columns {
		rest, found := strings.CutPrefix(spreadsheet.Word(shortened(c.Header)), "is")
		m, _ := layout.Meaning(rest)
		namesMark := found && m.Field >= colAccessible && m.Field < colKind
		if !namesMark {
			continue
		}
		if first := spreadsheet.Word(c.First); spreadsheet.Yes[first] || spreadsheet.No[first] {
			g.set(at, columnNames[m.Field])
		}
	}
}

// maxLocations bounds the columns that locations examines, since each takes a walk through the sheet.
const maxLocations = 6

// locations finds further parts of the section's name, such as "Stand" next to "Block". It takes a column if its header is clear,
// or if many seats would be duplicates without it. A few duplicates are more likely typing errors, and must be reported.
func (g *columnGuess) locations(row, number int) {
	used := locationColumns(g.Sheet)
	nouns := map[string]bool{}
	for _, at := range used {
		nouns[g.compound(at).noun] = true
	}
	before := len(used)

	isClear := func(at int) bool {
		switch c := g.compound(at); {
		case c.noun == "" || c.vague:
			return false
		case nouns[c.noun]:
			return false
		case c.rank == rankKey && len(used) > 0: // a database key may only repeat another section column
			return false
		case g.complete:
			return before == 0 && countDistinct(g.Sheet, -1, at) > 1
		}
		return true
	}

	spare := slices.DeleteFunc(g.candidates(colSection, colFloor), func(at int) bool { return slices.Contains(used, at) })
	var doubtful []int
	for _, at := range spare[:min(len(spare), maxLocations)] {
		if isClear(at) {
			used = append(used, at)
			nouns[g.compound(at).noun] = true
		} else {
			doubtful = append(doubtful, at)
		}
	}

	// Take a doubtful column only if it tells seats apart that would otherwise be duplicates.
	seats := func(more ...int) int { return countDistinct(g.Sheet, number, slices.Concat(used, more, []int{row})...) }
	for _, at := range doubtful {
		with := seats(at)
		toldApart := with - seats()
		if 20*toldApart >= max(with, 1) { // at least 5% of the seats
			used = append(used, at)
		}
	}
	if len(used) == before {
		return
	}
	for _, at := range used {
		if g.Columns[at].Field == colFloor || g.compound(at).field == colFloor {
			g.set(at, layout.Fields[colFloor].Name)
		} else {
			g.set(at, columnNames[colSection])
		}
	}
}

// locationColumns returns the columns that together name the section, in file order. A floor column displaces a section column
// with a weak header, such as "zone".
func locationColumns(t *spreadsheet.Sheet) []int {
	sections, floors := t.All(colSection), t.All(colFloor)
	if len(sections) > 0 && len(floors) > 0 && t.Columns[sections[0]].Weak {
		sections = nil
	}
	return slices.Sorted(slices.Values(slices.Concat(sections, floors)))
}

// countDistinct counts the distinct combinations of seat number and other columns. A range counts as its first seat. If number is
// −1, only the others are compared.
func countDistinct(t *spreadsheet.Sheet, number int, others ...int) int {
	var h maphash.Hash
	seen := map[uint64]bool{}
	above := make([]string, len(others))
	for row := range t.Below() {
		seat := row.Cell(number)
		if seat == "" && number >= 0 {
			continue
		}
		if ranges := parseRanges(seat); ranges != nil {
			seat = ranges[0].name(0)
		}
		h.Reset()
		h.WriteString(seat)
		hashCells(&h, row, others, above)
		seen[h.Sum64()] = true
	}
	return len(seen)
}
