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

// This file gives the seats and standing areas of an imported chart valid ids. Documents may have any text as an id, so safeIDs
// transliterates such texts, and adds a hash where two would otherwise get the same id. A draft is the chart before validation.

// An idOrigin says where a draft's ids come from. It decides what happens to a text that is not a valid id
// (chart.IsID).
type idOrigin uint8

const (
	idsImported idOrigin = iota // from the document: the text is changed to an id, with a warning
	idsMade                     // made by seatID from labels: the text is changed to an id
	idsOwn                      // from a document in Usher's own format: the text is rejected
)

// seatID joins the labels of a seat or area, outermost first, as seats.io does: with "-" between them and "_" for white
// space. Empty labels are left out.
//
// Labels may be in any language. The result may be too long or have characters that ids may not have. Read changes it
// to a valid id once the whole chart is known (safeIDs), because no two seats may get the same id. A draft with such
// ids sets ids to idsMade.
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

// safeIDs changes every text that is not a valid id to one. Valid ids stay as they are. The new ids depend on the
// chart's texts, not on their order.
func (d *draft) safeIDs() {
	// Find the invalid ids, and the location of the first, for the warning.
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

	// Choose a new id for each distinct text.
	taken := make(map[string]bool, d.chart.Seats())
	eachID(d.chart, func(_ chart.Place, id *string) { taken[*id] = true })
	ids := make(map[string]string, len(invalid)) // by the document's text; two Unicode forms of a text are one
	for _, text := range invalid {
		*text = norm.NFC.String(*text)
		ids[*text] = ""
	}
	assignIDs(ids, taken)

	// Replace the texts, and warn if the document itself has given them as ids.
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

// eachID calls do with every seat_id and area_id, in chart order.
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

// assignIDs sets the id of each text. Texts that would get the same id, or one that is taken, get a hash, which is as short
// as possible. If even the longest hash does not help, the text gets no id.
func assignIDs(ids map[string]string, taken map[string]bool) {
	letters := alphabet{}
	unsettled := slices.Collect(maps.Keys(ids))

	// Each round tries a longer hash. A text is settled once its id is free and no other text wants it.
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

const cutDigits = 6 // of the hash in an id that was too long

// id converts a text to an id that includes the given number of digits of the text's hash. If the result is too long,
// its middle is cut, because the ends name the section and the seat.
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

// ascii transliterates a text into the characters allowed in ids ("Парте́р" becomes "Parter"). Each run of other
// characters becomes "_".
func (a alphabet) ascii(text string) string {
	out := make([]byte, 0, len(text))
	apart := false // a syllable or word has ended; "_" comes before the next one
	for _, r := range text {
		// Append the transliteration. A space in it becomes "_" only between two letters or digits. An "_" that replaces another
		// character is dropped if the output already ends with one.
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

// lastByte returns the last byte of b, or 0 if b is empty.
func lastByte(b []byte) byte {
	if len(b) == 0 {
		return 0
	}
	return b[len(b)-1]
}

// spell returns the spelling of a character, and caches it.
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
