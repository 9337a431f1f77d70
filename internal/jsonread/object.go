package jsonread

import (
	"fmt"
	"slices"

	"encoding/json/jsontext"
)

type Field[T any] struct {
	name     string
	required bool
	read     func(*Reader, *T)
}

func Need[T any](name string, read func(*Reader, *T)) Field[T] {
	return Field[T]{name: name, required: true, read: read}
}

func May[T any](name string, read func(*Reader, *T)) Field[T] {
	return Field[T]{name: name, read: read}
}

// Object reads an object into *into. It notes unknown and repeated fields, and required ones that are missing or null. There may
// be at most 32 fields.
func Object[T any](r *Reader, fields []Field[T], into *T) {
	if !r.opens('{', "an object") {
		return
	}

	var seen uint32    // bit i: the key of fields[i] has occurred
	var present uint32 // it had a value other than null
	for r.more() {
		key := Unquote(r.in.Value())
		i := find(fields, key)
		if i < 0 && r.lenient {
			r.Skip()
			continue
		}
		r.push(step{key, notInList})
		switch {
		case i < 0:
			r.Note("is not a known field")
			r.Skip()
		case seen&(1<<i) != 0:
			r.Note("is given twice")
			r.Skip()
		case r.in.Peek() == 'n': // null counts as absent
			seen |= 1 << i
			r.Skip()
		default:
			seen |= 1 << i
			present |= 1 << i
			fields[i].read(r, into)
		}
		r.pop()
	}

	for i := range fields {
		if fields[i].required && present&(1<<i) == 0 {
			r.missing(fields[i].name, seen&(1<<i) != 0)
		}
	}
}

func find[T any](fields []Field[T], key string) int {
	for i := range fields {
		if fields[i].name == key {
			return i
		}
	}
	return -1
}

// List reads an array. Beyond MaxElements, it stops the Reader.
func List[T any](r *Reader, readElement func(*Reader, *T)) []T {
	if !r.opens('[', "a list") {
		return nil
	}
	var list []T
	for i := 0; r.more(); i++ {
		r.elements++
		if r.elements > MaxElements {
			r.Stop(fmt.Sprintf("has more elements than a chart can have: %d in all lists", MaxElements))
			break
		}
		if len(list) >= 256 && len(list) == cap(list) {
			list = slices.Grow(list, len(list)) // append alone would allocate five times a long list's size
		}
		list = append(list, *new(T))
		r.push(step{index: i})
		readElement(r, &list[i])
		r.pop()
	}
	return list
}

func (r *Reader) push(s step) {
	r.path = append(r.path, s)
	if len(r.path) > maxPath {
		r.Stop(fmt.Sprintf("is nested too deeply: a chart may have %d levels", maxPath))
	}
}

func (r *Reader) pop() { r.path = r.path[:len(r.path)-1] }

func (r *Reader) missing(name string, null bool) {
	r.push(step{name, notInList})
	if null {
		r.Note("must not be null")
	} else {
		r.Note("is missing")
	}
	r.pop()
}

func (r *Reader) opens(bracket jsontext.Kind, want string) bool {
	if r.in.Peek() != bracket {
		r.wrong(want)
		return false
	}
	r.in.Step()
	return true
}

func (r *Reader) more() bool { return !r.stopped && r.in.More() }
