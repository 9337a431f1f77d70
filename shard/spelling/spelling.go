// Package spelling compares names as they are spoken: Müller, MUELLER and Muller are one name, as are O’Brien and OBrien.
//
// Its results depend on Unicode's tables, which differ between releases. So they may be used for searches and their indexes, but
// never for a command's result or a digest. An index that is stored must name its Tables.
package spelling

import (
	"iter"
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"
)

// A name is normalized in two steps. appendPlain makes it plain: small letters, no accents, and single spaces. appendLetter then
// drops the letters that people write instead of an accent, such as the e in Mueller. The result is called folded.

// Tables identifies the Unicode tables of this release.
const Tables = unicode.Version + " " + norm.Version

// Fold returns a text in the form that all its spellings have, with one space between its words.
func Fold(text string) string {
	var folded []byte
	for _, c := range appendPlain(nil, text) {
		folded = appendLetter(folded, c)
	}
	return string(folded)
}

// plainLetters maps the letters that Unicode does not decompose to what people type for them on a keyboard that lacks them.
var plainLetters = map[rune]string{
	'ß': "ss", 'æ': "ae", 'œ': "oe", 'ø': "o", 'ł': "l", 'đ': "d", 'ð': "d", 'þ': "th", 'ı': "i", 'ħ': "h", 'ŋ': "n", 'ŧ': "t", 'ς': "σ",
}

// lastAccent is the end of the Latin, Greek, Cyrillic, Hebrew and Arabic blocks. In later blocks a combining mark is not an accent,
// but a vowel or another sound.
const lastAccent = 0x6ff

// appendPlain appends a text in small letters without accents, with one space between its words.
func appendPlain(to []byte, text string) []byte {
	start := len(to)
	spaceDue := false // a space is due before the next letter

	// NFKD splits an accented letter into its base letter and a combining mark, which can then be dropped.
	for _, r := range norm.NFKD.String(text) {
		r = unicode.ToLower(r)
		switch {
		case 'a' <= r && r <= 'z': // the common case needs none of Unicode's tables
		case separates(r):
			spaceDue = len(to) > start
			continue
		case r <= lastAccent && unicode.Is(unicode.Mn, r), unicode.Is(unicode.Cf, r): // an accent, or an invisible format character
			continue
		}
		if spaceDue {
			to = append(to, ' ')
			spaceDue = false
		}
		if r >= utf8.RuneSelf && plainLetters[r] != "" {
			to = append(to, plainLetters[r]...)
		} else {
			to = utf8.AppendRune(to, r)
		}
	}

	// If nothing is left, as of the name "???", keep the original characters.
	if len(to) == start {
		return append(to, strings.Join(strings.Fields(text), " ")...)
	}
	return to
}

// separates reports whether a character is between words. Some apostrophes are letters or symbols to Unicode.
func separates(r rune) bool {
	return unicode.IsSpace(r) || unicode.IsPunct(r) || r == '`' || 'ʹ' <= r && r <= 'ʿ'
}

// standsForAccent reports whether a letter may be written for an accent on the letter before it: ue for ü, aa for å, dj for đ.
func standsForAccent(before, c byte) bool {
	umlaut := c == 'e' && (before == 'a' || before == 'o' || before == 'u')
	ring := c == 'a' && before == 'a'
	stroke := c == 'j' && before == 'd'
	return umlaut || ring || stroke
}

// appendLetter appends a byte of a plain text, unless it stands for an accent.
func appendLetter(to []byte, c byte) []byte {
	if len(to) > 0 && standsForAccent(to[len(to)-1], c) {
		return to
	}
	return append(to, c)
}

// maxJoined is how many words of a name may be written as one, as in "van der Berg".
const maxJoined = 3

// Term is one or a few adjacent words of a name, folded and without spaces.
type Term struct {
	Text     []byte
	From, To int // the indexes of its words, From ≤ i < To
}

// Terms yields the terms of a name, ordered by From. Text is valid until the next term.
func Terms(name string) iter.Seq[Term] {
	return func(yield func(Term) bool) {
		plain := appendPlain(make([]byte, 0, 64), name)
		text := make([]byte, 0, 64)
		for word, start := 0, 0; start < len(plain); word++ {
			// Yield the terms that begin with this word, which is at the offset start. Each round adds one more word to the term.
			term := Term{Text: text, From: word, To: word}
			at := start
			for ; at < len(plain) && term.To-term.From < maxJoined; at++ {
				for ; at < len(plain) && plain[at] != ' '; at++ {
					term.Text = appendLetter(term.Text, plain[at])
				}
				term.To++

				// After the term's first word, note where the next word begins, for the outer loop.
				if term.To == word+1 {
					start = at + 1
				}
				if !yield(term) {
					return
				}
			}
		}
	}
}

// Caseless returns a name in the form that it has in any letter case, with one space between its words. Unlike Fold it keeps
// accents and punctuation.
func Caseless(name string) string {
	small := strings.ToLower(strings.ToUpper(name)) // some capitals have two small letters, such as σ and ς
	return strings.Join(strings.Fields(strings.ReplaceAll(small, "ß", "ss")), " ")
}
