package request

import (
	"bytes"
	"encoding/json"
	"fmt"
	"iter"
	"slices"
	"strconv"
	"strings"

	"github.com/usherhq/usher/internal/jsonread"
)

// MaxExact is the largest integer that is exact in every JSON reader.
const MaxExact = 1<<53 - 1

// usualList is the capacity with which lists begin: most claims are for one seat or two.
const usualList = 2

// list iterates over a required list until the first error. of names the elements in an error message.
func (f *Fields) list(name, of string) iter.Seq2[int, string] {
	return func(yield func(int, string) bool) {
		// An element takes at least two bytes, so only a large body can have too many.
		if f.doc.size > 2*maxElements {
			f.AtMost(name, maxElements)
		}

		// Copy the member for skipElement before take erases its text.
		var list member
		if m := f.find(name); m != nil {
			list = *m
		}
		raw := f.take(name, fieldRequired)
		if raw == "" {
			return
		}
		if raw[0] != '[' {
			f.Refuse(name, "must be a list of "+of+", not "+jsonread.Kind(raw[0]))
			return
		}
		at, more := skipOpening(raw, 0)
		for i := 0; more && f.doc.err == nil; i++ {
			end := f.doc.skipElement(&list, i, at)
			if !yield(i, raw[at:end]) {
				return
			}
			at, more = skipSeparator(raw, end)
		}
	}
}

// Objects reads a list of at least one object, each of them with read. read must not keep its argument.
func Objects[T any](f *Fields, name string, read func(*Fields) T) []T {
	list := make([]T, 0, usualList)
	for i, raw := range f.list(name, "objects") {
		d := f.doc
		objectsBefore := len(d.objects)
		membersBefore := len(d.members)
		inner := f.inner(name, i, raw, maxMembers)
		list = append(list, read(inner))
		_ = inner.Done()

		// In a long body, the next element reuses this element's storage. A short body keeps all of it, so that Free can clear it.
		if d.size > maxShared {
			d.objects = d.objects[:objectsBefore]
			d.members = d.members[:membersBefore]
		}
	}
	if len(list) == 0 {
		f.Refuse(name, "must not be empty")
	}
	return list
}

// TakeEmptyList reports whether a field is a list without elements, and then reads it.
func (f *Fields) TakeEmptyList(name string) bool {
	m := f.find(name)
	if m == nil || m.raw[0] != '[' {
		return false
	}
	_, more := skipOpening(m.raw, 0)
	return !more && f.take(name, fieldRequired) != ""
}

func OptionalObjects[T any](f *Fields, name string, read func(*Fields) T) []T {
	if !f.Has(name) {
		return nil
	}
	return Objects(f, name, read)
}

// Choice returns "" for an absent field.
func Choice[T ~string](f *Fields, name string, from ...T) T {
	s := T(f.OptionalText(name))
	if s != "" && !slices.Contains(from, s) {
		f.Refuse(name, fmt.Sprintf("%q is not one of %s", s, Joined(from)))
	}
	return s
}

func Joined[T ~string](list []T) string {
	texts := make([]string, len(list))
	for i, s := range list {
		texts[i] = string(s)
	}
	return strings.Join(texts, ", ")
}

func (f *Fields) Flag(name string, fallback bool) bool {
	raw := f.take(name, fieldOptional)
	switch {
	case raw == "":
		return fallback
	case raw[0] != 't' && raw[0] != 'f':
		f.Refuse(name, "must be true or false, not "+jsonread.Kind(raw[0]))
	}
	return raw[0] == 't'
}

func (f *Fields) OptionalVersion(name string) *uint64 {
	if !f.Has(name) {
		return nil
	}
	n := uint64(f.Integer(name, 0, MaxExact))
	return &n
}

func (f *Fields) Number(name string) float64 {
	raw := f.take(name, fieldRequired)
	if raw == "" {
		return 0
	}
	if c := raw[0]; !beginsNumber(c) {
		f.Refuse(name, "must be a number, not "+jsonread.Kind(c))
		return 0
	}
	n, err := strconv.ParseFloat(raw, 64)
	if err != nil {
		f.Refuse(name, "is out of range")
	}
	return n
}

func (f *Fields) IsText(name string) bool {
	m := f.find(name)
	return m != nil && m.raw[0] == '"'
}

func (f *Fields) Forbid(why string, names ...string) {
	for _, name := range names {
		if f.Has(name) {
			f.Refuse(name, why)
		}
	}
}

func (f *Fields) OptionalCount(name string, max int64) *int {
	if !f.Has(name) {
		return nil
	}
	n := int(f.Integer(name, 1, max))
	return &n
}

// Any returns a field's JSON text, or nil if it is absent.
func (f *Fields) Any(name string) []byte { return append([]byte(nil), f.take(name, fieldOptional)...) }

func (f *Fields) AnyText(name string) string { return f.keep(f.take(name, fieldOptional)) }

// Scalar returns a string, a boolean, a json.Number or nil. An object or a list is not decoded: it is a json.RawMessage.
func (f *Fields) Scalar(name string) any {
	raw := f.take(name, fieldOptional)
	switch byteAt(raw, 0) {
	case 0, 'n':
		return nil
	case '"':
		return f.keep(jsonread.Unquote(raw))
	case 't', 'f':
		return raw[0] == 't'
	case '{', '[':
		return json.RawMessage(raw)
	}
	return json.Number(f.keep(raw))
}

// Value is like Scalar, but decodes objects and lists.
func (f *Fields) Value(name string) (v any, given bool) {
	given = f.Has(name)
	v = f.Scalar(name)
	if raw, nested := v.(json.RawMessage); nested && f.admitUntyped(name, string(raw)) {
		d := json.NewDecoder(bytes.NewReader(raw))
		d.UseNumber()
		v = nil
		_ = d.Decode(&v) // cannot fail: the body is well formed
	}
	return v, given && f.doc.err == nil
}

func (f *Fields) Elements(name string, limit int) (all []string) {
	f.AtMost(name, limit)
	for _, raw := range f.list(name, "objects") {
		all = append(all, f.keep(raw))
	}
	return all
}
