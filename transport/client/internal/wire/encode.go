package wire

import (
	"cmp"
	"encoding/json"
	"maps"
	"slices"
	"strconv"
	"unicode/utf8"
)

type Encoder struct {
	Text []byte
	Err  error // the first error of WriteAny
}

func (e *Encoder) Put(text string) { e.Text = append(e.Text, text...) }

// Field begins a field of the open object. name has its quotes and its colon.
func (e *Encoder) Field(name string) {
	e.separate('{')
	e.Put(name)
}

func (e *Encoder) separate(start byte) {
	if e.Text[len(e.Text)-1] != start {
		e.Text = append(e.Text, ',')
	}
}

func (e *Encoder) String(s string) {
	if needsEscapes(s) {
		escaped, _ := json.Marshal(s) // cannot fail for a string
		e.Text = append(e.Text, escaped...)
		return
	}
	e.Text = append(append(append(e.Text, '"'), s...), '"')
}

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

func WriteString[T ~string](v *T, e *Encoder) { e.String(string(*v)) }

func WriteBool[T ~bool](v *T, e *Encoder) { e.Text = strconv.AppendBool(e.Text, bool(*v)) }

func WriteInt[T ~int | ~int64](v *T, e *Encoder) { e.Text = strconv.AppendInt(e.Text, int64(*v), 10) }

func WriteAny[T any](v *T, e *Encoder) {
	text, err := json.Marshal(v)
	e.Text = append(e.Text, text...)
	e.Err = cmp.Or(e.Err, err)
}

func WritePointer[T any](v **T, e *Encoder, write func(*T, *Encoder)) {
	if *v == nil {
		e.Put("null")
		return
	}
	write(*v, e)
}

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
