package spreadsheet

import (
	"fmt"
	"regexp"
	"strings"
	"unicode"

	"golang.org/x/text/unicode/norm"
)

// Word returns the form in which headers are recognized: letters and digits only, in lower case, without accents or text in brackets.
func Word(s string) string {
	var b strings.Builder
	brackets := 0
	for _, r := range norm.NFKD.String(strings.ReplaceAll(s, "ß", "ss")) {
		switch {
		case strings.ContainsRune("([{", r):
			brackets++
		case strings.ContainsRune(")]}", r):
			brackets--
		case brackets > 0:
		case unicode.IsLetter(r) || unicode.IsDigit(r):
			b.WriteRune(unicode.ToLower(r))
		}
	}
	return b.String()
}

var camelCase = regexp.MustCompile(`(\p{Ll})(\p{Lu})`)

// Phrase returns the form that patterns match: words in lower case, without accents, with single spaces. It keeps text in brackets.
func Phrase(s string) string {
	s = camelCase.ReplaceAllString(norm.NFKD.String(strings.ReplaceAll(s, "ß", "ss")), "$1 $2")
	return strings.Join(strings.Fields(strings.Map(func(r rune) rune {
		switch {
		case unicode.IsLetter(r) || unicode.IsDigit(r):
			return unicode.ToLower(r)
		case unicode.IsMark(r):
			return -1
		}
		return ' '
	}, s)), " ")
}

// Key returns the form in which a user's mapping is compared with the file. Only case, spaces and underscores are ignored, so
// that "Price (net)" differs from "Price (gross)".
func Key(s string) string {
	return strings.Map(func(r rune) rune {
		if r == '_' || unicode.IsSpace(r) {
			return -1
		}
		return unicode.ToLower(r)
	}, norm.NFC.String(s))
}

func WordSet(list string) map[string]bool {
	set := map[string]bool{}
	for w := range strings.SplitSeq(list, ", ") {
		set[Word(w)] = true
	}
	return set
}

var (
	Yes = WordSet("x, yes, y, ja, j, oui, o, sí, si, s, 1, true, wahr, vrai, verdadero")
	No  = WordSet("no, n, nein, non, 0, false, falsch, faux, falso, none, kein, keine, keiner, aucun, aucune, ninguno, ninguna")
)

// Quantities is a pattern for the Phrase of a header that counts people or tickets.
const Quantities = `\b(qty|quantity|count|number of|no of|num|positions|positionen|guests|persons|people|party size|group size|pax|adults|children|plus ones?|personnes|personas|quantite|cantidad)\b|anzahl|menge|personen`

// KindsOfAttendees is a pattern for the Phrase of a header that counts some of a party, such as "Child tickets".
const KindsOfAttendees = `^((number of|no of|num|qty|anzahl|tickets?) )?(adults?|child|children|kids?|infants?|youths?|juniors?|seniors?|students?|concessions?|companions?|carers?|plus ones?|` +
	`(additional|extra) (guests?|tickets?)|erwachsene|kind|kinder|ermassigte?|senioren|begleitpersonen|adultes?|enfants?|adultos?|ninos?)( (tickets?|qty|quantity|count))?$`

func IsBlank(cell string) bool {
	if strings.Trim(cell, "-–—") == "" {
		return true
	}
	if w, ok := splitAmount(cell); ok {
		return strings.Trim(w.number, "0.,") == ""
	}
	w := Word(cell)
	return No[w] || w == "na" || w == "null"
}

var shortened = regexp.MustCompile(`^\d([.,]\d+)?E\+\d+$`)

// IsShortened reports whether a cell is a long number as a spreadsheet saves it, without its last digits.
func IsShortened(cell string) bool {
	return strings.Contains(cell, "E+") && shortened.MatchString(cell)
}

func Quote(cell string) string {
	if r := []rune(cell[:min(len(cell), 400)]); len(r) > 60 {
		return fmt.Sprintf("%q…", string(r[:60]))
	}
	return fmt.Sprintf("%q", cell)
}

func QuoteAll(cells []string) []string {
	var all []string
	for _, cell := range cells {
		if cell != "" {
			all = append(all, Quote(cell))
		}
	}
	return all
}

// Pairs parses mappings of the form KEY=VALUE. A key may have equals signs.
func Pairs(list []string) (map[string]string, error) {
	pairs := make(map[string]string, len(list))
	for _, pair := range list {
		i := strings.LastIndexByte(pair, '=')
		if i < 1 || i == len(pair)-1 {
			return nil, fmt.Errorf("%s must have the form NAME=VALUE", Quote(pair))
		}
		key, value := strings.TrimSpace(pair[:i]), strings.TrimSpace(pair[i+1:])
		if other, twice := pairs[key]; twice && other != value {
			return nil, fmt.Errorf("%s is given twice", Quote(key))
		}
		pairs[key] = value
	}
	return pairs, nil
}

func Keyed(mapping map[string]string) map[string]string {
	keyed := make(map[string]string, len(mapping))
	for key, value := range mapping {
		keyed[Key(key)] = value
	}
	return keyed
}
