// Package fields reads the JSON objects of payments strictly: no duplicate fields, no other
// spelling of their names.
package fields

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strconv"
	"sync"

	"encoding/json/jsontext"
)

var errSyntax = errors.New("not valid JSON")

var decoders = sync.Pool{New: func() any { return new(jsontext.Decoder) }}

// Members splits a JSON object into values that alias raw. Decoding into a struct would accept duplicate fields, and names in
// another case.
func Members(raw json.RawMessage) (map[string]json.RawMessage, error) {
	// The loop finds duplicates itself, to name them. Callers check the text of the values that they use.
	in := decoders.Get().(*jsontext.Decoder)
	defer decoders.Put(in)
	in.Reset(bytes.NewBuffer(raw), jsontext.AllowDuplicateNames(true), jsontext.AllowInvalidUTF8(true))
	if first, err := in.ReadToken(); err != nil || first.Kind() != '{' {
		return nil, errors.New("not a JSON object")
	}
	members := map[string]json.RawMessage{}
	for {
		token, err := in.ReadToken()
		if err != nil {
			return nil, errSyntax
		}
		if token.Kind() == '}' {
			break
		}
		name := token.String()
		value, err := in.ReadValue()
		if err != nil {
			return nil, errSyntax
		}
		if name == "" { // callers could not say which field they reject
			return nil, errors.New("a field has an empty name")
		}
		if _, twice := members[name]; twice {
			return nil, fmt.Errorf("%s is given twice", name)
		}
		end := int(in.InputOffset())
		members[name] = raw[end-len(value) : end : end]
	}
	if _, err := in.ReadToken(); err != io.EOF {
		return nil, errors.New("there is more text after the object")
	}
	return members, nil
}

// Text returns false for anything but a string, including null.
func Text(value json.RawMessage) (text string, ok bool) {
	if len(value) == 0 || value[0] != '"' {
		return "", false
	}
	var short [64]byte
	unquoted, _ := jsontext.AppendUnquote(short[:0], value) // the only error left is invalid UTF-8, which becomes U+FFFD
	return string(unquoted), true
}

// WholeNumber returns false for anything but an integer from 0, including null.
func WholeNumber(value json.RawMessage) (n int64, ok bool) {
	n, err := strconv.ParseInt(string(value), 10, 64)
	return n, err == nil && n >= 0
}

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
