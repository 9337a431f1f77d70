// Package fields reads the JSON objects of payments strictly: no duplicate fields, no other
// spelling of their names.
package fields

import (
	"encoding/json"
	"errors"
	"fmt"
	"strconv"

	"github.com/usherhq/usher/engine/chart/jsonread/scan"
)

var errSyntax = errors.New("not valid JSON")

// Members splits a JSON object into its members. Decoding into a struct would accept duplicate
// fields, and names in another case.
func Members(raw json.RawMessage) (map[string]json.RawMessage, error) {
	// Each function of package scan takes an offset in text, and returns a later one. After a syntax error it returns
	// scan.Malformed, which the following calls hand on, so that one check is enough.
	text := string(raw)
	at := scan.Space(text, 0)
	if scan.ByteAt(text, at) != '{' {
		return nil, errors.New("not a JSON object")
	}
	members := map[string]json.RawMessage{}
	at, more := scan.First(text, at, '}')
	for more {
		nameEnd := scan.String(text, at)
		value := scan.Colon(text, nameEnd)
		end := scan.Value(text, value, scan.MaxDepth)
		if end == scan.Malformed {
			return nil, errSyntax
		}
		name := scan.Unquote(text[at:nameEnd])
		if name == "" { // callers could not say which field they reject
			return nil, errors.New("a field has an empty name")
		}
		if _, twice := members[name]; twice {
			return nil, fmt.Errorf("%s is given twice", name)
		}
		members[name] = json.RawMessage(text[value:end])
		at, more = scan.Next(text, end, '}')
	}
	if at == scan.Malformed {
		return nil, errSyntax
	}
	if scan.Space(text, at) != len(text) {
		return nil, errors.New("there is more text after the object")
	}
	return members, nil
}

// Text reads a JSON string. ok is false for anything else, including null.
func Text(value json.RawMessage) (text string, ok bool) {
	if len(value) == 0 || value[0] != '"' {
		return "", false
	}
	err := json.Unmarshal(value, &text)
	return text, err == nil
}

// WholeNumber reads a whole JSON number from 0. ok is false for anything else, including null.
func WholeNumber(value json.RawMessage) (n int64, ok bool) {
	n, err := strconv.ParseInt(string(value), 10, 64)
	return n, err == nil && n >= 0
}

// Printable reports whether text is 1 to max printable ASCII characters, without a space at either
// end.
func Printable(text string, max int) bool {
	if len(text) == 0 || len(text) > max {
		return false
	}
	if text[0] == ' ' || text[len(text)-1] == ' ' {
		return false
	}
	for i := range len(text) {
		if text[i] < ' ' || text[i] > '~' {
			return false
		}
	}
	return true
}
