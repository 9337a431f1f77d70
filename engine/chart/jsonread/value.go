package jsonread

import (
	"strconv"
	"strings"

	"github.com/usherhq/usher/engine/chart/jsonread/scan"
)

// This file reads single values: strings, numbers and booleans. A value of the wrong type is noted as a problem and skipped, and the
// method returns a zero value, so that reading can continue. r.data is the document, which is known to be well-formed JSON, and r.at is
// the offset of the next byte to read. r.next skips white space and returns that byte without consuming it.

// Text reads a string.
func (r *Reader) Text() string {
	if r.next() != '"' {
		r.wrong("a string")
		return ""
	}
	return r.quoted()
}

// Shared reads a string that often repeats the previous one, such as the category of neighbouring seats. Equal values in succession
// share their memory.
func (r *Reader) Shared() string {
	if r.next() != '"' {
		r.wrong("a string")
		return ""
	}

	// Compare the document's bytes with the previous string. A backslash in the document starts an escape, so if the previous string
	// contains a backslash, equal bytes do not mean equal text.
	start := r.at + 1 // after the opening quote
	end := start + len(r.lastText)
	sameBytes := end < len(r.data) && r.data[end] == '"' && string(r.data[start:end]) == r.lastText
	if sameBytes && !strings.Contains(r.lastText, `\`) {
		r.at = end + 1
		return r.lastText
	}
	r.lastText = r.quoted()
	return r.lastText
}

// Numbered reads a string and returns its number in Texts, counted from 1. Equal strings have the same number. The empty one has 0.
func (r *Reader) Numbered() uint32 {
	text := r.Text()
	if text != "" && r.numbers[text] == 0 {
		if r.numbers == nil {
			r.numbers = map[string]uint32{}
		}
		r.texts = append(r.texts, text)
		r.numbers[text] = uint32(len(r.texts))
	}
	return r.numbers[text]
}

// Texts returns the strings that Numbered has read, in the order of their numbers.
func (r *Reader) Texts() []string { return r.texts }

// Label reads a string, or a number as it is written. Equal strings in succession share their memory.
func (r *Reader) Label() string {
	if r.next() == '"' {
		return r.Shared()
	}
	return r.Name()
}

// Name reads a string, or a number as it is written. People who number seats, rows and blocks often leave out the quotes.
func (r *Reader) Name() string {
	if r.next() == '"' {
		return r.quoted()
	}
	literal, _ := r.literal("a string or a number")
	return literal
}

// Bool reads true or false.
func (r *Reader) Bool() bool {
	switch r.next() {
	case 't':
		r.at += len("true")
		return true
	case 'f':
		r.at += len("false")
		return false
	}
	r.wrong("true or false")
	return false
}

// Number reads a number. It returns nil if there is none, or if it does not fit in a float64.
func (r *Reader) Number() *float64 {
	literal, ok := r.literal("a number")
	if !ok {
		return nil
	}
	v, err := strconv.ParseFloat(literal, 64)
	if err != nil {
		r.Note("is a number out of range")
		return nil
	}
	return &v
}

// Whole reads an integer. A number with a fraction or an exponent is noted as a problem.
func (r *Reader) Whole() int {
	literal, ok := r.literal("a whole number")
	if !ok {
		return 0
	}
	v, err := strconv.Atoi(literal)
	if err != nil {
		r.Note("must be a whole number")
		return 0
	}
	return v
}

// literal returns a number as it is written. A lenient Reader also accepts a number in quotes, and drops the ".0" that
// some applications append to whole numbers. For any other value, literal notes that it must be want, and returns false.
func (r *Reader) literal(want string) (string, bool) {
	c := r.next()
	if r.lenient && c == '"' {
		before := r.at
		text := strings.TrimSpace(r.quoted())
		if _, err := strconv.ParseFloat(text, 64); err == nil {
			return strings.TrimSuffix(text, ".0"), true
		}
		r.at = before // the string is not a number, so go back and report it below
	}
	isDigit := '0' <= c && c <= '9'
	if c != '-' && !isDigit {
		r.wrong(want)
		return "", false
	}
	start := r.at
	r.Skip()
	literal := string(r.data[start:r.at])
	if r.lenient {
		literal = strings.TrimSuffix(literal, ".0")
	}
	return literal, true
}

// quoted reads the next string and resolves its escapes.
func (r *Reader) quoted() string { return strings.Clone(r.borrowed()) }

// borrowed reads the next string without copying it. The result may share the document's memory, and must not be kept.
func (r *Reader) borrowed() string {
	r.next()
	start := r.at
	r.at = scan.String(r.text(), start)
	return scan.Unquote(r.text()[start:r.at])
}

// wrong notes that the next value does not have the wanted type, and skips it.
func (r *Reader) wrong(want string) {
	r.Note("must be " + want + ", not " + Kind(r.next()))
	r.Skip()
}

// Kind describes the type of a JSON value, given its first byte, for use in messages.
func Kind(first byte) string {
	switch first {
	case '{':
		return "an object"
	case '[':
		return "a list"
	case '"':
		return "a string"
	case 't':
		return "true"
	case 'f':
		return "false"
	case 'n':
		return "null"
	}
	return "a number"
}
