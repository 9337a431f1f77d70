// Code generated from transport/client/gate by go generate. DO NOT EDIT.

package gate

import (
	"net/url"
	"slices"
	"strings"
	"unicode"
)

// A query beyond maxParameters matches every guard and no other route: servers ignore the parameters past some limit, PHP after 1,000.
const maxParameters = 100

// parameter is decoded. In a route, the value "" stands for any.
type parameter struct{ name, value string }

// unknownValue may be any value to mayBeValue, and is surely none.
const unknownValue = "%\x00"

// query holds the parameters of a URL, or the fields of a form.
type query struct {
	raw           string
	form          *form // of the request whose URL has this query; nil if it has none, or is left out
	parsed        bool
	unknown       bool        // it may have any parameter
	plain, either []parameter // split at & alone, and at ; too, as some sites do
}

func (q *query) parse() {
	if !q.parsed {
		q.parsed = true
		q.split(q.raw, maxParameters)
	}
}

func (q *query) split(raw string, limit int) {
	q.unknown = strings.Count(raw, "&")+strings.Count(raw, ";") >= limit
	if q.unknown {
		return
	}
	q.plain = slices.Clip(parametersOf(raw, "&"))
	q.either = q.plain
	if strings.Contains(raw, ";") {
		q.either = parametersOf(raw, "&;")
	}
}

// parametersOf decodes text with an invalid escape as far as possible, as PHP does.
func parametersOf(raw, separators string) (all []parameter) {
	for text := range strings.FieldsFuncSeq(raw, func(c rune) bool { return strings.ContainsRune(separators, c) }) {
		name, value, _ := strings.Cut(text, "=")
		all = append(all, parameter{unescapeLeniently(name), unescapeLeniently(value)})
	}
	return all
}

func unescapeLeniently(text string) string {
	if plain, err := url.QueryUnescape(text); err == nil {
		return plain
	}
	pieces := strings.Split(strings.ReplaceAll(text, "+", " "), "%")
	for i, piece := range pieces[1:] {
		hex := piece[:min(2, len(piece))]
		decoded, err := url.PathUnescape("%" + hex)
		if err != nil {
			decoded = "%" + hex
		}
		pieces[i+1] = decoded + piece[len(hex):]
	}
	return strings.Join(pieces, "")
}

// mayHave reports whether some site could find the wanted parameter. Sites take the first or the last of several values.
func (q *query) mayHave(wanted parameter) bool {
	mayBeWanted := func(p parameter) bool { return mayBeNamed(p.name, wanted.name) && mayBeValue(p.value, wanted.value) }
	return q.mayHaveAny(mayBeWanted) || q.form != nil && q.form.fields().mayHaveAny(mayBeWanted)
}

// mayHaveAny does not look at q.form.
func (q *query) mayHaveAny(matches func(parameter) bool) bool {
	q.parse()
	return q.unknown || slices.ContainsFunc(q.plain, matches) || len(q.either) != len(q.plain) && slices.ContainsFunc(q.either, matches)
}

// mayBeNamed also accepts name[] and name[key], and a name that ends at a NUL.
func mayBeNamed(name, wanted string) bool {
	if end := strings.IndexAny(name, "[\x00"); end >= 0 && squeeze(name[:end]) == squeeze(wanted) {
		return true
	}
	return squeeze(name) == squeeze(wanted)
}

// mayBeValue accepts checkout/cart, Check-Out and a/../checkout for checkout, and any value that a site might decode again. For 7, it accepts
// 07 and whatever has a digit without being a plain number, such as 7a or 70e-1.
func mayBeValue(value, wanted string) bool {
	const digits = "0123456789"
	isNumber := func(text string) bool { return text != "" && strings.Trim(text, digits) == "" }
	switch {
	case strings.Contains(value, "..") || strings.Contains(value, "%"):
		return true
	case isNumber(wanted) && isNumber(value):
		return strings.TrimLeft(value, "0") == strings.TrimLeft(wanted, "0")
	case isNumber(wanted):
		return strings.ContainsAny(value, digits)
	default:
		return strings.HasPrefix(squeeze(value), squeeze(wanted))
	}
}

func squeeze(text string) string {
	return strings.Map(func(c rune) rune {
		if unicode.IsLetter(c) || unicode.IsDigit(c) {
			return c
		}
		return -1
	}, foldCase(text))
}

// surelyHas reports whether every site would find the wanted parameter, and no other value for it.
func (q *query) surelyHas(wanted parameter) bool {
	q.parse()
	isAlone := len(q.either) == 1
	namesakes := slices.DeleteFunc(slices.Clone(q.either), func(p parameter) bool { return !mayBeNamed(p.name, wanted.name) })
	if len(namesakes) == 0 || namesakes[0].name != wanted.name || len(slices.Compact(namesakes)) > 1 {
		return false
	}
	found := namesakes[0]
	if !slices.Contains(q.plain, found) { // it is there only for sites that split at semicolons
		return false
	}
	mayOverride := func(p parameter) bool {
		return mayBeNamed(p.name, wanted.name) && (p != found || p.value == unknownValue)
	}
	if q.form != nil && q.form.fields().mayHaveAny(mayOverride) {
		return false
	}
	switch {
	case wanted.value == "": // PHP takes "" and "0" for a missing parameter, and would route by the others
		return isAlone || found.value != "" && found.value != "0"
	case found.value == wanted.value:
		return true
	default:
		return isBelow(found.value, wanted.value) && !isAmbiguous("/"+strings.TrimPrefix(found.value, "/"))
	}
}
