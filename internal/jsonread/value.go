package jsonread

import (
	"strconv"
	"strings"
)

func (r *Reader) Skip() { r.in.Value() }

// Text reads a string. Like its siblings, it notes and skips a value of the wrong type, and returns zero.
func (r *Reader) Text() string {
	if r.in.Peek() != '"' {
		r.wrong("a string")
		return ""
	}
	return r.quoted()
}

// Shared reads a string that shares the memory of the previous one if they are equal, like the categories of neighbouring seats.
func (r *Reader) Shared() string {
	if r.in.Peek() != '"' {
		r.wrong("a string")
		return ""
	}
	if text := Unquote(r.in.Value()); text != r.lastText {
		r.lastText = strings.Clone(text)
	}
	return r.lastText
}

// Numbered reads a string and returns its number in Texts, from 1. The empty string has 0.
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

func (r *Reader) Texts() []string { return r.texts }

// Label reads a string or a number like Name, and shares memory like Shared.
func (r *Reader) Label() string {
	if r.in.Peek() == '"' {
		return r.Shared()
	}
	return r.Name()
}

// Name reads a string, or a number as it is written, since people who number seats often leave out the quotes.
func (r *Reader) Name() string {
	if r.in.Peek() == '"' {
		return r.quoted()
	}
	literal, _ := r.literal("a string or a number")
	return strings.Clone(literal)
}

func (r *Reader) Bool() bool {
	kind := r.in.Peek()
	if kind != 't' && kind != 'f' {
		r.wrong("true or false")
		return false
	}
	r.Skip()
	return kind == 't'
}

// Number returns nil if there is no number that fits in a float64.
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

// literal returns a number as it is written, in the document's memory. A lenient Reader accepts quotes, and drops the ".0" that
// some applications append to whole numbers.
func (r *Reader) literal(want string) (string, bool) {
	kind := r.in.Peek()
	inQuotes := r.lenient && kind == '"'
	if kind != '0' && !inQuotes {
		r.wrong(want)
		return "", false
	}
	literal := r.in.Value()
	if inQuotes {
		literal = strings.TrimSpace(Unquote(literal))
		if _, err := strconv.ParseFloat(literal, 64); err != nil {
			r.Note("must be " + want + ", not a string")
			return "", false
		}
	}
	if r.lenient {
		literal = strings.TrimSuffix(literal, ".0")
	}
	return literal, true
}

func (r *Reader) quoted() string { return strings.Clone(Unquote(r.in.Value())) }

func (r *Reader) wrong(want string) {
	r.Note("must be " + want + ", not " + Kind(byte(r.in.Peek())))
	r.Skip()
}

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
