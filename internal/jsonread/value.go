package jsonread

import (
	"strconv"
	"strings"
)

// Skip steps past the next value, whatever its type.
func (r *Reader) Skip() { r.in.Value() }

// Text reads a string. Like the other methods that read a value, it notes and skips one of the wrong type, and returns a zero value.
func (r *Reader) Text() string {
	if r.in.Peek() != '"' {
		r.wrong("a string")
		return ""
	}
	return r.quoted()
}

// Shared reads a string that often repeats the previous one, such as the category of neighbouring seats. Equal values in succession
// share their memory.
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
	if r.in.Peek() == '"' {
		return r.Shared()
	}
	return r.Name()
}

// Name reads a string, or a number as it is written. People who number seats, rows and blocks often leave out the quotes.
func (r *Reader) Name() string {
	if r.in.Peek() == '"' {
		return r.quoted()
	}
	literal, _ := r.literal("a string or a number")
	return strings.Clone(literal)
}

// Bool reads true or false.
func (r *Reader) Bool() bool {
	kind := r.in.Peek()
	if kind != 't' && kind != 'f' {
		r.wrong("true or false")
		return false
	}
	r.Skip()
	return kind == 't'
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
// The result shares the document's memory.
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

// quoted reads the next string and resolves its escapes.
func (r *Reader) quoted() string { return strings.Clone(Unquote(r.in.Value())) }

// wrong notes that the next value does not have the wanted type, and skips it.
func (r *Reader) wrong(want string) {
	r.Note("must be " + want + ", not " + Kind(byte(r.in.Peek())))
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
