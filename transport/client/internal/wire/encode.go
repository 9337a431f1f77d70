package wire

import (
	"cmp"
	"encoding/json"
	"maps"
	"slices"
	"strconv"
	"unicode/utf8"
)

// Encoder builds a JSON text.
type Encoder struct {
	Text []byte
	Err  error // the first error of WriteAny
}

// Put appends JSON as it is.
func (e *Encoder) Put(text string) { e.Text = append(e.Text, text...) }

// Field begins a field of the open object. name has its quotes and its colon.
func (e *Encoder) Field(name string) {
	e.separate('{')
	e.Put(name)
}

// separate appends a comma, unless an object or a list has just been opened with start.
func (e *Encoder) separate(start byte) {
	if e.Text[len(e.Text)-1] != start {
		e.Text = append(e.Text, ',')
	}
}

// String appends a string.
func (e *Encoder) String(s string) {
	if needsEscapes(s) {
		escaped, _ := json.Marshal(s) // cannot fail for a string
		e.Text = append(e.Text, escaped...)
		return
	}
	e.Text = append(append(append(e.Text, '"'), s...), '"')
}

// needsEscapes reports whether encoding/json would not write s as it is.
func needsEscapes(s string) bool {
	for _, r := range s {
		switch r {
		case '"', '\\', '<', '>', '&', '\u2028', '\u2029', utf8.RuneError:
			return true
		}
		if r < ' ' {
			return true
		}
	}
	return false
}

// WriteString appends a string.
func WriteString[T ~string](v *T, e *Encoder) { e.String(string(*v)) }

// WriteBool appends true or false.
func WriteBool[T ~bool](v *T, e *Encoder) { e.Text = strconv.AppendBool(e.Text, bool(*v)) }

// WriteInt appends an integer.
func WriteInt[T ~int | ~int64](v *T, e *Encoder) { e.Text = strconv.AppendInt(e.Text, int64(*v), 10) }

// WriteAny appends a value with encoding/json.
func WriteAny[T any](v *T, e *Encoder) {
	text, err := json.Marshal(v)
	e.Text = append(e.Text, text...)
	e.Err = cmp.Or(e.Err, err)
}

// WritePointer appends null, or a value with write.
func WritePointer[T any](v **T, e *Encoder, write func(*T, *Encoder)) {
	if *v == nil {
		e.Put("null")
		return
	}
	write(*v, e)
}

// WriteList appends null, or a list whose elements are written with write.
func WriteList[S ~[]T, T any](v *S, e *Encoder, write func(*T, *Encoder)) {
	if *v == nil {
		e.Put("null")
		return
	}
	e.Put("[")
	for i := range *v {
		e.separate('[')
		write(&(*v)[i], e)
	}
	e.Put("]")
}

// WriteMap appends null, or an object with sorted names whose values are written with write.
func WriteMap[M ~map[string]T, T any](v *M, e *Encoder, write func(*T, *Encoder)) {
	if *v == nil {
		e.Put("null")
		return
	}
	e.Put("{")
	for _, name := range slices.Sorted(maps.Keys(*v)) {
		e.separate('{')
		e.String(name)
		e.Put(":")
		value := (*v)[name]
		write(&value, e)
	}
	e.Put("}")
}
