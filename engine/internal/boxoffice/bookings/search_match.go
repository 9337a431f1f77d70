package bookings

import (
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/spelling"
)

// word is one word of a search text, folded by package spelling so that different spellings compare equal.
type word struct {
	text   string // punctuation is replaced by spaces
	joined string // punctuation is removed
}

type words struct {
	all    []word
	folded map[rune]string // caches the folded forms of characters beyond ASCII
}

// maxWords is the number of bits in areIn's mask.
const maxWords = 16

func wordsOf(text string) words {
	var all []word
	fields := strings.Fields(text)
	if slices.ContainsFunc(fields, isWord) { // a dash between two names is no part of either
		fields = slices.DeleteFunc(fields, func(f string) bool { return !isWord(f) })
	}
	for _, f := range fields[:min(len(fields), maxWords)] {
		folded := spelling.Fold(f)
		all = append(all, word{folded, strings.ReplaceAll(folded, " ", "")})
	}
	return words{all, map[rune]string{}}
}

func isWord(text string) bool {
	return strings.ContainsFunc(text, func(r rune) bool { return !unicode.IsPunct(r) })
}

// areIn reports whether each word is a part of an order's number, of its e-mail address, or of one of its names.
func (ws words) areIn(o *boxoffice.Order) bool {
	missing := uint16(1<<len(ws.all) - 1)

	completes := func(text string) bool {
		folded := ""
		for i, w := range ws.all {
			if missing&(1<<i) == 0 || !ws.mayBeIn(w.joined, text) {
				continue
			}
			if folded == "" {
				folded = spelling.Fold(text)
			}
			if w.isIn(folded) {
				missing &^= 1 << i
			}
		}
		return missing == 0
	}
	for text := range o.Texts {
		if completes(text) {
			return true
		}
	}
	return false
}

// joined returns the words without their punctuation. A folded text that contains a word has this form of it, apart from spaces.
func (ws words) joined() (all []string) {
	for _, w := range ws.all {
		all = append(all, w.joined)
	}
	return all
}

// mayBeIn is a fast prefilter: it reports whether word is a subsequence of text, with each character folded separately. Folding
// the whole text takes ten times as long and can only drop more characters, so the prefilter rejects no true match.
func (ws words) mayBeIn(word, text string) bool {
	matched := 0
	for _, r := range text {
		if matched == len(word) {
			break
		}
		if r < utf8.RuneSelf {
			if lowerASCII(byte(r)) == word[matched] {
				matched++
			}
			continue
		}
		folded := ws.fold(r)
		for i := 0; i < len(folded) && matched < len(word); i++ {
			if folded[i] == word[matched] {
				matched++
			}
		}
	}
	return matched == len(word)
}

func lowerASCII(c byte) byte {
	if 'A' <= c && c <= 'Z' {
		return c + ('a' - 'A')
	}
	return c
}

func (ws words) fold(r rune) string {
	folded, known := ws.folded[r]
	if !known {
		folded = spelling.Fold(string(r))
		ws.folded[r] = folded
	}
	return folded
}

// isIn reports whether a folded text contains w. A match may skip spaces only if it starts at the beginning of a word: obrien
// finds O'Brien, but anna does not find Stefan Nagel.
func (w word) isIn(folded string) bool {
	if strings.Contains(folded, w.text) {
		return true
	}

	for rest, more := folded, true; more; _, rest, more = strings.Cut(rest, " ") {
		if hasPrefixSkippingSpaces(rest, w.joined) {
			return true
		}
	}
	return false
}

func hasPrefixSkippingSpaces(text, prefix string) bool {
	matched := 0
	for i := 0; i < len(text) && matched < len(prefix); i++ {
		if text[i] == ' ' {
			continue
		}
		if text[i] != prefix[matched] {
			return false
		}
		matched++
	}
	return matched == len(prefix)
}

// maxLabel is the maximum number of tokens in a search for a seat's label.
const maxLabel = 12

// seatsNamed returns the seats that have a text as their id, or as their row and number. Words of the section's name may come
// first: A3, "row A, seat 3" and "Stalls A 3" all name a seat.
func seatsNamed(x *chart.Index, text string) (ids []string) {
	if _, ok := x.Find(text); ok {
		ids = append(ids, text)
	}
	query := tokens(text)
	if len(query) == 0 || len(query) > maxLabel {
		return ids
	}
	for _, section := range x.Shown().Chart().Sections {
		name := tokens(section.Name)
		ofSection := 0
		for ofSection < len(query) && slices.Contains(name, query[ofSection]) {
			ofSection++
		}

		for i := range section.Rows {
			ids = append(ids, seatsNamedInRow(&section.Rows[i], query, ofSection)...)
		}
	}
	return ids
}

// seatsNamedInRow allows up to ofSection tokens before the row's label.
func seatsNamedInRow(row *chart.Row, query []string, ofSection int) (ids []string) {
	label := tokens(row.Name)
	for start := 0; start <= ofSection && start+len(label) < len(query); start++ {
		end := start + len(label)
		if end == 0 { // a number alone names no seat, even in a row without a label
			continue
		}
		if !slices.Equal(query[start:end], label) {
			continue
		}
		for _, seat := range row.Seats {
			if slices.Equal(tokens(seat.Number), query[end:]) {
				ids = append(ids, seat.SeatID)
			}
		}
	}
	return ids
}

// tokens splits a label into its runs of letters and of digits, without the words "row" and "seat".
func tokens(label string) (all []string) {
	for _, field := range strings.FieldsFunc(strings.ToLower(label), func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) }) {
		for field != "" {
			digits := unicode.IsDigit([]rune(field)[0])
			end := strings.IndexFunc(field, func(r rune) bool { return unicode.IsDigit(r) != digits })
			if end < 0 {
				end = len(field)
			}
			if field[:end] != "row" && field[:end] != "seat" {
				all = append(all, field[:end])
			}
			field = field[end:]
		}
	}
	return all
}
