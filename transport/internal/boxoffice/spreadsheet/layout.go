package spreadsheet

import (
	"regexp"
	"slices"
	"strings"
	"sync"
)

// A Layout describes the columns of one kind of file. Lists of words are separated by commas, and normalized by Word.
type Layout struct {
	Fields []Field // a field is known by its index
	// IsHeader reports whether a row can be the header. has[f] says whether the row names field f, and n is how many it names.
	IsHeader func(has []bool, n int) bool
	// Keys are the fields that distinguish a row of data from a total, such as the seat or the code.
	Keys []int
	// Group, if set, reports whether a row stands for several items. Such a row may be a total even if one of the Keys has text.
	Group    func(s *Sheet, row Row) bool
	Harmless string // headers of extra columns that only look like a Risk
	Risks    []Risk
	Presets  []Preset

	Metadata   bool // the caller keeps extra columns; otherwise they are ignored
	FirstSheet bool // a workbook's first sheet with a header is read, whatever the others have
	Ragged     bool // a row with more cells than the header gets a warning instead of an error

	once     sync.Once
	words    map[string]Meaning
	harmless map[string]bool
}

type Field struct {
	Name  string // as users write it in a mapping; it is a header for the field too
	Words string // other headers, the most certain first
	Weak  string // headers that count only if no other column has the field
	Twice Twice
	// Fits, if set, reports whether the first cell of a column confirms its header.
	Fits func(cell string) bool
	// EvenEmpty gives the field to a column without any text, if no other column has it.
	EvenEmpty bool
	// Money lets a currency follow the header, as in price_usd.
	Money bool
}

// Twice says what happens if several columns have one field. A column that the user has mapped always displaces those that
// were recognized, except with Join and Add.
type Twice int

const (
	Refuse Twice = iota // the import stops, unless one of them has the field's own name
	Agree               // the import stops if they differ in a line
	Prefer              // in each line, the most certain one that has text counts
	Join                // all of them count
	Add                 // all count if the user has mapped them all; otherwise the import stops, unless none is mapped and their units and cells agree
)

// A Risk describes extra columns that may change what is imported. Such a column stops the import until the user maps it.
type Risk struct {
	Header  *regexp.Regexp                // matches the header's words in lower case (Phrase); nil matches any column
	Matters func(cell, first string) bool // whether a cell with text is a reason to stop; first is the column's first
	Unless  []int                         // fields that settle the matter, if the file has one of them
	Could   string                        // completes "the column could …"
	Fields  string                        // what the user may want to map it to; empty if no field can take it
}

func Filled(cell, _ string) bool { return !IsBlank(cell) }

func Varies(cell, first string) bool { return cell != first }

// A Preset is the mapping for the export of one system, where its headers would mislead.
type Preset struct {
	When    []string          // headers that together identify the export
	Columns map[string]string // as Options.Columns
}

// What a column can be mapped to besides a field.
const (
	Ignore   = "ignore"
	Metadata = "metadata"
)

// The values of Meaning.Field for columns without a field.
const (
	unknownField = -1 - iota
	harmless
	ignored
	kept
)

type Meaning struct {
	Field int // an index in Layout.Fields, or one of the negative values above
	Weak  bool
	rank  int // lower is more certain: the index in the field's list, or byUser or byPreset if the column is mapped
}

// maxHeader is how many bytes a header can have and still be recognized.
const maxHeader = 200

func (l *Layout) index() {
	l.harmless = WordSet(l.Harmless)
	l.words = map[string]Meaning{}
	for w := range l.harmless {
		l.words[w] = Meaning{Field: harmless}
	}

	// Later entries overwrite earlier ones, so the least certain words come first.
	for f, field := range l.Fields {
		for rank, w := range slices.Backward(strings.Split(field.Weak, ", ")) {
			l.addWord(w, Meaning{Field: f, Weak: true, rank: rank})
		}
	}
	for f, field := range l.Fields {
		for rank, w := range slices.Backward(strings.Split(field.Name+", "+field.Words, ", ")) {
			l.addWord(w, Meaning{Field: f, rank: rank})
		}
	}
	delete(l.words, "")
}

// addWord replaces any earlier meaning, except that a field's own name (rank 0) stays weak if the field also lists it in Weak.
func (l *Layout) addWord(header string, m Meaning) {
	earlier := l.words[Word(header)]
	isListedAsWeak := earlier.Weak && earlier.Field == m.Field
	if m.rank == 0 && isListedAsWeak {
		return
	}
	l.words[Word(header)] = m
}

// Meaning returns the field that a text names. It may be in several languages: Row / Reihe / Rang.
func (l *Layout) Meaning(text string) (m Meaning, known bool) {
	m = l.meaning(text)
	return m, m.Field >= 0
}

func (l *Layout) meaning(header string) Meaning {
	l.once.Do(l.index)
	if len(header) > maxHeader {
		return Meaning{Field: unknownField}
	}
	w := Word(header)
	if m, ok := l.words[w+"no"]; ok && w != "" && strings.Contains(header, "#") { // Word drops "#", but "Attendee #" means "Attendee no"
		return m
	}
	if m, ok := l.words[w]; ok {
		return m
	}
	if strings.Contains(header, "/") {
		for piece := range strings.SplitSeq(header, "/") {
			if m, ok := l.words[Word(piece)]; ok {
				return m
			}
		}
	}
	if rest, sign := cutCurrency(header); sign != "" {
		if m, ok := l.words[Word(rest)]; ok && m.Field >= 0 && l.Fields[m.Field].Money {
			m.Weak = true // if the file also has a plain "Price", this column is only a conversion of it
			return m
		}
	}
	return Meaning{Field: unknownField}
}

func (l *Layout) target(name string) int {
	name = Key(name)
	switch {
	case name == Ignore:
		return ignored
	case name == Metadata && l.Metadata:
		return kept
	}
	return slices.IndexFunc(l.Fields, func(f Field) bool { return Key(f.Name) == name }) // −1 is unknownField
}

func (l *Layout) Targets() []string {
	var names []string
	for _, f := range l.Fields {
		names = append(names, strings.ReplaceAll(f.Name, " ", "_"))
	}
	if l.Metadata {
		names = append(names, Metadata)
	}
	return append(names, Ignore)
}

// meanings returns the meaning of each header cell. The keys of mapped, the user's mapping, must be normalized by Key.
func (l *Layout) meanings(header []string, mapped map[string]string) []Meaning {
	keys := make([]string, len(header))
	for i, cell := range header {
		keys[i] = Key(cell[:min(len(cell), maxHeader)])
	}

	var preset map[string]string
	for _, p := range l.Presets {
		if !slices.ContainsFunc(p.When, func(h string) bool { return !slices.Contains(keys, Key(h)) }) {
			preset = Keyed(p.Columns)
			break
		}
	}

	all := make([]Meaning, len(header))
	for i, cell := range header {
		if name, ok := mapped[keys[i]]; ok {
			all[i] = Meaning{Field: l.target(name), rank: byUser}
		} else if name, ok := preset[keys[i]]; ok {
			all[i] = Meaning{Field: l.target(name), rank: byPreset}
		} else {
			all[i] = l.meaning(cell)
		}
	}
	return all
}

const (
	byUser   = -2
	byPreset = -1
)

// countNamed returns how many fields a row names, 0 if it is not a header.
func (l *Layout) countNamed(cells []string, mapped map[string]string) int {
	has := make([]bool, len(l.Fields))
	n := 0
	for _, m := range l.meanings(cells, mapped) {
		if m.Field >= 0 && !has[m.Field] {
			has[m.Field] = true
			n++
		}
	}
	if !l.IsHeader(has, n) {
		return 0
	}
	return n
}
