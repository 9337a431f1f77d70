// Package wire reads and writes JSON without reflection, for the generated codecs of package client. Its results are those of
// encoding/json, to which it leaves everything that is rare: escapes, untyped values, and any text that Usher would not send.
package wire

import (
	"encoding/json"
	"iter"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"
)

// Decoder reads one JSON text. The strings that it returns share the text's memory.
//
// It gives up on invalid JSON, and also on some valid JSON, such as a repeated list or a name in another case. Further reads then do
// nothing, and Done reports false.
type Decoder struct {
	text   string
	at     int
	failed bool
}

func NewDecoder(text string) *Decoder { return &Decoder{text: text} }

func (d *Decoder) Done() bool {
	d.peek()
	return !d.failed && d.at == len(d.text)
}

func (d *Decoder) Failed() bool { return d.failed }

func (d *Decoder) fail() {
	d.failed = true
	d.at = len(d.text)
}

// peek skips white space. It returns 0 at the end.
func (d *Decoder) peek() byte {
	for ; d.at < len(d.text); d.at++ {
		if c := d.text[d.at]; c > ' ' || c != ' ' && c != '\n' && c != '\t' && c != '\r' {
			return c
		}
	}
	return 0
}

func (d *Decoder) take(c byte) bool {
	if d.peek() != c {
		return false
	}
	d.at++
	return true
}

func (d *Decoder) expect(c byte) bool {
	if !d.take(c) {
		d.fail()
	}
	return !d.failed
}

func (d *Decoder) literal(word string) bool {
	if d.peek() != word[0] || !strings.HasPrefix(d.text[d.at:], word) {
		return false
	}
	d.at += len(word)
	return true
}

// Fields yields the name of each field of an object. The caller must read the value.
func (d *Decoder) Fields() iter.Seq[string] {
	return func(yield func(string) bool) {
		for more := d.open('{', '}'); more; more = d.next('}') {
			if !yield(d.name()) {
				return
			}
		}
	}
}

// Elements yields once for each element of a list, which the caller must read.
func (d *Decoder) Elements() func(func() bool) {
	return func(yield func() bool) {
		for more := d.open('[', ']'); more; more = d.next(']') {
			if !yield() {
				return
			}
		}
	}
}

func (d *Decoder) open(start, end byte) bool { return d.expect(start) && !d.take(end) }

func (d *Decoder) next(end byte) bool { return !d.take(end) && d.expect(',') }

func (d *Decoder) name() string {
	name := d.string()
	d.expect(':')
	return name
}

var verbatim = func() (table [256]bool) {
	for c := ' '; c < utf8.RuneSelf; c++ {
		table[c] = c != '"' && c != '\\'
	}
	return table
}()

func (d *Decoder) string() string {
	if !d.expect('"') {
		return ""
	}
	rest := d.text[d.at:]
	n := 0
	for n < len(rest) && verbatim[rest[n]] {
		n++
	}
	if n < len(rest) && rest[n] == '"' {
		d.at += n + 1
		return rest[:n]
	}
	d.at--
	return d.unusualString()
}

func (d *Decoder) unusualString() string {
	raw := d.Raw()
	isSpecial := func(r rune) bool { return r < ' ' || r == '\\' || r == utf8.RuneError }
	if !d.failed && !strings.ContainsFunc(raw, isSpecial) {
		return raw[1 : len(raw)-1]
	}
	var s string
	if json.Unmarshal([]byte(raw), &s) != nil {
		d.fail()
	}
	return s
}

// Raw returns the text of the next value, without checking its syntax.
func (d *Decoder) Raw() string {
	first := d.peek()
	rest := d.text[d.at:]
	var n int
	if first == '"' || first == '{' || first == '[' {
		n = enclosedLength(rest)
	} else {
		n = strings.IndexAny(rest, ",]} \n\t\r")
	}
	if n <= 0 {
		d.fail()
		return ""
	}
	d.at += n
	return rest[:n]
}

func enclosedLength(text string) int {
	depth := 0
	for i := 0; i < len(text); i++ {
		switch text[i] {
		case '"':
			for i++; i < len(text) && text[i] != '"'; i++ {
				if text[i] == '\\' {
					i++
				}
			}
		case '{', '[':
			depth++
		case '}', ']':
			depth--
		}
		if depth == 0 && i < len(text) {
			return i + 1
		}
	}
	return 0
}

// Unknown skips the value of a field that the type lacks, as a newer server may send.
func (d *Decoder) Unknown(name string) {
	mayFold := strings.ContainsFunc(name, func(r rune) bool { return 'A' <= r && r <= 'Z' || r >= utf8.RuneSelf })
	if mayFold || !json.Valid([]byte(d.Raw())) { // encoding/json matches names in any case
		d.fail()
	}
}

func ReadString[T ~string](v *T, d *Decoder) { *v = T(d.string()) }

func ReadBool[T ~bool](v *T, d *Decoder) {
	*v = T(d.literal("true"))
	if !bool(*v) && !d.literal("false") {
		d.fail()
	}
}

func ReadInt[T ~int | ~int64](v *T, d *Decoder) {
	d.peek()
	start := d.at
	d.take('-')
	digits := d.at
	for d.at < len(d.text) && '0' <= d.text[d.at] && d.text[d.at] <= '9' {
		d.at++
	}
	n, err := strconv.Atoi(d.text[start:d.at])
	hasLeadingZero := d.at > digits+1 && d.text[digits] == '0'
	if err != nil || hasLeadingZero {
		d.fail()
	}
	*v = T(n)
}

func ReadTime(v *time.Time, d *Decoder) {
	if v.UnmarshalJSON([]byte(d.Raw())) != nil {
		d.fail()
	}
}

func ReadAny[T any](v *T, d *Decoder) {
	if json.Unmarshal([]byte(d.Raw()), v) != nil {
		d.fail()
	}
}

func ReadPointer[T any](v **T, d *Decoder, read func(*T, *Decoder)) {
	if d.literal("null") {
		*v = nil
		return
	}
	if *v == nil {
		*v = new(T)
	}
	read(*v, d)
}

func ReadList[S ~[]T, T any](v *S, d *Decoder, read func(*T, *Decoder)) {
	if *v != nil { // encoding/json would merge the elements of a repeated field
		d.fail()
	}
	if d.literal("null") {
		return
	}
	list := make(S, 0, 2) // most buyers take one or two seats
	for range d.Elements() {
		var zero T
		list = append(list, zero)
		read(&list[len(list)-1], d)
	}
	*v = list
}

func ReadMap[M ~map[string]T, T any](v *M, d *Decoder, read func(*T, *Decoder)) {
	if d.literal("null") {
		*v = nil
		return
	}
	if *v == nil {
		*v = M{}
	}
	for name := range d.Fields() {
		var value T
		read(&value, d)
		(*v)[name] = value
	}
}
