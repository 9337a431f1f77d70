package charts

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"maps"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/mozillazg/go-unidecode"
	"golang.org/x/text/unicode/norm"

	"github.com/usherhq/usher/engine/chart"
)

// An idOrigin decides what happens to a text that is not a valid id.
type idOrigin uint8

const (
	idsImported idOrigin = iota // changed, with a warning
	idsMade                     // made by seatID: changed silently
	idsOwn                      // in Usher's own format: rejected
)

// seatID joins labels, outermost first, as seats.io does. The result may not be a valid id. safeIDs changes it once the whole
// chart is known, because no two seats may get the same id.
func seatID(labels ...string) string {
	var pieces []string
	for _, l := range labels {
		l = strings.Join(strings.Fields(l), "_")
		if l != "" {
			pieces = append(pieces, l)
		}
	}
	return strings.Join(pieces, "-")
}

// safeIDs replaces invalid ids. The new ids depend on the chart's texts, not on their order.
func (d *draft) safeIDs() {
	var invalid []*string
	var first chart.Place
	eachID(d.chart, func(p chart.Place, id *string) {
		if chart.IsID(*id) || *id == "" || !utf8.ValidString(*id) {
			return // no id can be derived from empty text or invalid UTF-8; validation rejects those
		}
		if len(invalid) == 0 {
			first = p
		}
		invalid = append(invalid, id)
	})
	if d.ids == idsOwn || len(invalid) == 0 {
		return
	}

	taken := make(map[string]bool, d.chart.Seats())
	eachID(d.chart, func(_ chart.Place, id *string) { taken[*id] = true })
	ids := make(map[string]string, len(invalid)) // by the document's text; two Unicode forms of a text are one
	for _, text := range invalid {
		*text = norm.NFC.String(*text)
		ids[*text] = ""
	}
	assignIDs(ids, taken)

	before := *invalid[0]
	for _, text := range invalid {
		if id := ids[*text]; id != "" {
			*text = id
		}
	}
	if d.ids == idsImported {
		problem := fmt.Sprintf("%q is not a valid id and was changed to %q: ids are 1–%d characters of A-Z a-z 0-9 . _ -", before, *invalid[0], chart.MaxID)
		if len(invalid) > 1 {
			problem += fmt.Sprintf(" (%d ids were changed)", len(invalid))
		}
		d.warnings = append(d.warnings, chart.Problem{Where: d.name(first), Problem: problem})
	}
}

func eachID(c *chart.Chart, do func(chart.Place, *string)) {
	for i := range c.Sections {
		for j := range c.Sections[i].Rows {
			seats := c.Sections[i].Rows[j].Seats
			for k := range seats {
				do(chart.Place{Kind: chart.ASeat, I: i, J: j, K: k, Field: "seat_id"}, &seats[k].SeatID)
			}
		}
	}
	for i := range c.Areas {
		do(chart.Place{Kind: chart.AnArea, I: i, Field: "area_id"}, &c.Areas[i].AreaID)
	}
}

// assignIDs adds the shortest hash that tells colliding ids apart. If even the longest does not, the text gets no id.
func assignIDs(ids map[string]string, taken map[string]bool) {
	letters := alphabet{}
	unsettled := slices.Collect(maps.Keys(ids))

	for _, hashDigits := range []int{0, 6, 12, 24, 48} {
		wanted := make(map[string]int, len(unsettled))
		for _, text := range unsettled {
			ids[text] = letters.id(text, hashDigits)
			wanted[ids[text]]++
		}
		unsettled = slices.DeleteFunc(unsettled, func(text string) bool { return wanted[ids[text]] == 1 && !taken[ids[text]] })
		for id := range wanted {
			taken[id] = true
		}
	}
	for _, text := range unsettled {
		ids[text] = ""
	}
}

// An alphabet caches the ASCII transliterations of letters.
type alphabet map[rune]string

const cutDigits = 6

// id converts a text to an id, with the given number of digits of its hash. A long result is cut in the middle, because the ends
// name the section and the seat.
func (a alphabet) id(text string, digits int) string {
	id := a.ascii(text)
	if digits == 0 && len(id) <= chart.MaxID {
		return id
	}
	digits = max(digits, cutDigits)
	sum := sha256.Sum256([]byte(text))
	hash := hex.EncodeToString(sum[:])[:digits]
	if len(id)+1+digits <= chart.MaxID {
		return id + "-" + hash
	}
	keep := chart.MaxID - digits - 2
	return id[:keep/2] + "." + hash + "." + id[len(id)-(keep+1)/2:]
}

// ascii turns "Парте́р" into "Parter", and each run of characters that ids cannot have into "_".
func (a alphabet) ascii(text string) string {
	out := make([]byte, 0, len(text))
	apart := false // a syllable or word has ended; "_" comes before the next one
	for _, r := range text {
		for _, c := range []byte(a.spell(r)) {
			if c == ' ' {
				apart = true
				continue
			}
			previous := lastByte(out)
			isReplacement := c == '_' && r != '_'
			if isReplacement && previous == '_' {
				continue
			}
			if apart && alphanumeric(previous) && alphanumeric(c) {
				out = append(out, '_')
			}
			apart = false
			out = append(out, c)
		}
	}
	if len(out) == 0 {
		return "_"
	}
	return string(out)
}

func lastByte(b []byte) byte {
	if len(b) == 0 {
		return 0
	}
	return b[len(b)-1]
}

func (a alphabet) spell(r rune) string {
	written, known := a[r]
	if !known {
		written = spelling(r)
		a[r] = written
	}
	return written
}

// spelling transliterates one character. A space in the result separates syllables.
func spelling(r rune) string {
	if r < utf8.RuneSelf {
		if chart.IsID(string(r)) {
			return string(r)
		}
		return "_"
	}
	written := unidecode.Unidecode(string(r))
	if written == "" && !unicode.In(r, unicode.L, unicode.M, unicode.Cf) {
		return "_"
	}
	return strings.Map(func(c rune) rune {
		switch {
		case c == ' ' || chart.IsID(string(c)):
			return c
		case c == '\'' || c == '`': // soft signs and the like
			return -1
		}
		return '_'
	}, written)
}

func alphanumeric(c byte) bool {
	isDigit := '0' <= c && c <= '9'
	return isDigit || isLetter(rune(c))
}
