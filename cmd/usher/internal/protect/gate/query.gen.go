// Code generated from transport/client/gate by go generate. DO NOT EDIT.

package gate

import (
	"net/url"
	"slices"
	"strings"
	"unicode"
)

// maxParameters is the most parameters of a query that matches strictly. Servers ignore the parameters past some limit, PHP after 1,000.
const maxParameters = 100

// parameter is a decoded name and value of a query. In a route, the value "" stands for any.
type parameter struct{ name, value string }

// parametersOf splits a query at each of the separators. Text with an invalid escape is decoded as far as possible, as PHP does.
func parametersOf(query, separators string) (all []parameter) {
	for text := range strings.FieldsFuncSeq(query, func(c rune) bool { return strings.ContainsRune(separators, c) }) {
		name, value, _ := strings.Cut(text, "=")
		all = append(all, parameter{unescapeLeniently(name), unescapeLeniently(value)})
	}
	return all
}

func unescapeLeniently(text string) string {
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

// mayHave reports whether some site could find the wanted parameter in a query. Sites split at semicolons, take the first or the last of
// several values, ignore letter case and punctuation, and read 07 as 7.
func mayHave(query string, wanted parameter) bool {
	given := slices.Concat(parametersOf(query, "&"), parametersOf(query, "&;"))
	return slices.ContainsFunc(given, func(p parameter) bool {
		return mayBeNamed(p.name, wanted.name) && mayBeValue(p.value, wanted.value)
	})
}

// mayBeNamed also accepts name[] and name[key], and a name that ends at a NUL.
func mayBeNamed(name, wanted string) bool {
	if end := strings.IndexAny(name, "[\x00"); end >= 0 && squeeze(name[:end]) == squeeze(wanted) {
		return true
	}
	return squeeze(name) == squeeze(wanted)
}

func mayBeValue(value, wanted string) bool {
	if strings.Contains(value, "..") || strings.Contains(value, "%") {
		return true
	}
	prefix := strings.TrimLeft(squeeze(wanted), "0")
	rest, found := strings.CutPrefix(strings.TrimLeft(squeeze(value), "0"), prefix)
	endsInNumber := strings.LastIndexFunc(prefix, unicode.IsDigit) == len(prefix)-1 && prefix != ""
	isLongerNumber := endsInNumber && strings.IndexFunc(rest, unicode.IsDigit) == 0 && !strings.ContainsAny(value, "./ ,")
	return found && !isLongerNumber
}

// squeeze keeps only the letters and digits of a text, in one case.
func squeeze(text string) string {
	return strings.Map(func(c rune) rune {
		if unicode.IsLetter(c) || unicode.IsDigit(c) {
			return c
		}
		return -1
	}, foldCase(text))
}

// surelyHas reports whether every site would find the wanted parameter in a query, and no other value for it.
func surelyHas(query string, wanted parameter) bool {
	all := parametersOf(query, "&;")
	if len(all) > maxParameters {
		return false
	}
	isAlone := len(all) == 1
	namesakes := slices.DeleteFunc(all, func(p parameter) bool { return !mayBeNamed(p.name, wanted.name) })
	if len(namesakes) == 0 || namesakes[0].name != wanted.name || len(slices.Compact(namesakes)) > 1 {
		return false
	}
	found := namesakes[0]
	if !slices.Contains(parametersOf(query, "&"), found) { // it is there only for sites that split at semicolons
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
