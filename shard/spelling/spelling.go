// Package spelling compares names as they are spoken: Müller, MUELLER and Muller are one name, as are O’Brien and OBrien.
//
// Its results depend on Unicode's tables, which differ between releases. So they may be used for searches and their indexes, but
// never for a command's result or a digest. An index that is stored must name its Tables.
package spelling

import (
	"bytes"
	"iter"
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"
)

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
	spaceDue := false

	for _, r := range norm.NFKD.String(text) {
		r = unicode.ToLower(r)
		switch {
		case 'a' <= r && r <= 'z':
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
	isModifierApostrophe := 'ʹ' <= r && r <= 'ʿ'
	isApostrophe := r == '`' || isModifierApostrophe
	return unicode.IsSpace(r) || unicode.IsPunct(r) || isApostrophe
}

// standsForAccent reports whether a letter may be written for an accent on the letter before it: ue for ü, aa for å, dj for đ.
func standsForAccent(before, c byte) bool {
	switch c {
	case 'e':
		return before == 'a' || before == 'o' || before == 'u'
	case 'a':
		return before == 'a'
	case 'j':
		return before == 'd'
	}
	return false
}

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
		rest := appendPlain(make([]byte, 0, 64), name)
		text := make([]byte, 0, 64)
		for from := 0; len(rest) > 0; from++ {
			term := Term{Text: text, From: from, To: from}
			unjoined := rest
			for len(unjoined) > 0 && term.To-term.From < maxJoined {
				var word []byte
				word, unjoined = cutWord(unjoined)
				for _, c := range word {
					term.Text = appendLetter(term.Text, c)
				}
				term.To++
				if !yield(term) {
					return
				}
			}
			_, rest = cutWord(rest)
		}
	}
}

func cutWord(plain []byte) (word, rest []byte) {
	if space := bytes.IndexByte(plain, ' '); space >= 0 {
		return plain[:space], plain[space+1:]
	}
	return plain, nil
}

// Caseless returns a name in the form that it has in any letter case, with one space between its words. Unlike Fold it keeps
// accents and punctuation.
func Caseless(name string) string {
	small := strings.ToLower(strings.ToUpper(name)) // some capitals have two small letters, such as σ and ς
	return strings.Join(strings.Fields(strings.ReplaceAll(small, "ß", "ss")), " ")
}
