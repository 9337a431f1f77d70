package jsonread

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"strings"
	"unicode/utf8"
	"unsafe"

	"encoding/json/jsontext"
)

// decoder is a jsontext.Decoder whose values are substrings of its text, so reading allocates nothing. After the first syntax
// error, objects and lists seem empty and values are "". It accepts a name twice, because callers report that with its path.
type decoder struct {
	tokens jsontext.Decoder
	source bytes.Buffer
	text   string
	err    error
	ahead  *decoder
}

func (d *decoder) Reset(text string) {
	d.text = text
	d.err = nil

	// jsontext reads a bytes.Buffer in place, and does not write to it. Its check of UTF-8 would also refuse the escape of half a
	// surrogate pair, which JavaScript writes for a truncated string, so Check checks UTF-8 instead.
	d.source = *bytes.NewBuffer(unsafe.Slice(unsafe.StringData(text), len(text)))
	d.tokens.Reset(&d.source, jsontext.AllowDuplicateNames(true), jsontext.AllowInvalidUTF8(true))
}

func (d *decoder) Peek() jsontext.Kind { return d.tokens.PeekKind() }

func (d *decoder) Step() {
	if d.err == nil {
		_, d.err = d.tokens.ReadToken()
	}
}

// More reports whether the open object or list goes on. If not, it reads the closing bracket.
func (d *decoder) More() bool {
	if kind := d.Peek(); kind == '}' || kind == ']' {
		d.Step()
		return false
	}
	return d.err == nil
}

// Value reads a value or a member's name, and returns its JSON text. It recurses, for up to 10,000 levels.
func (d *decoder) Value() string {
	if d.err != nil {
		return ""
	}
	var value jsontext.Value
	value, d.err = d.tokens.ReadValue()
	return unsafe.String(unsafe.SliceData(value), len(value))
}

// lookAhead returns a decoder for the next value, which does not move d. It is valid until the next call.
func (d *decoder) lookAhead() *decoder {
	if d.ahead == nil {
		d.ahead = new(decoder)
	}
	d.ahead.Reset(strings.TrimLeft(d.text[d.tokens.InputOffset():], ",: \t\r\n"))
	return d.ahead
}

type Malformed struct {
	Offset int    // of the wrong byte, from 0; of the last byte if the text is truncated
	Syntax string // what is wrong with the JSON; "" if the byte is not UTF-8
}

type Checker struct{ in decoder }

// Check returns nil if text is one well-formed value in UTF-8. It recurses for each level.
func (c *Checker) Check(text string) *Malformed {
	d := &c.in
	d.Reset(text)
	d.Value()
	if !utf8.ValidString(d.text) {
		return &Malformed{Offset: firstBadRune(d.text)}
	}
	if d.err == nil {
		rest := strings.TrimLeft(d.text[d.tokens.InputOffset():], " \t\r\n")
		if rest == "" {
			return nil
		}
		first, _ := utf8.DecodeRuneInString(rest)
		return &Malformed{len(d.text) - len(rest), fmt.Sprintf("invalid character %q after top-level value", first)}
	}
	if syntax, ok := errors.AsType[*jsontext.SyntacticError](d.err); ok && syntax.Err != io.ErrUnexpectedEOF {
		return &Malformed{int(syntax.ByteOffset), syntax.Err.Error()}
	}
	return &Malformed{len(d.text) - 1, "unexpected end of JSON input"}
}

func firstBadRune(text string) int {
	for i, r := range text {
		if r == utf8.RuneError && !strings.HasPrefix(text[i:], "\ufffd") {
			return i
		}
	}
	return len(text)
}

// Unquote returns the text of a well-formed JSON string. Without escapes, it shares the memory of literal.
func Unquote(literal string) string {
	if len(literal) >= 2 && strings.IndexByte(literal, '\\') < 0 {
		return literal[1 : len(literal)-1]
	}
	text, _ := jsontext.AppendUnquote(nil, literal) // half a surrogate pair becomes U+FFFD
	return string(text)
}
