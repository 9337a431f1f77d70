// Package jsonsize estimates how long a value is in JSON, for those who must budget memory before they encode it.
package jsonsize

import (
	"reflect"
	"time"
)

// The usual lengths in JSON, in bytes.
const (
	nameSize   = 14 // with quotes, colon and comma
	scalarSize = 6
	timeSize   = 26
)

// Of estimates the length of the JSON of v, without building it. v must have no cycle.
func Of(v any) int { return sizeOf(reflect.ValueOf(v)) }

func sizeOf(v reflect.Value) (n int) {
	switch v.Kind() {
	case reflect.String:
		return textSize(v.String())
	case reflect.Pointer, reflect.Interface:
		return sizeOf(v.Elem())
	case reflect.Slice, reflect.Array:
		if v.Kind() == reflect.Slice && v.Type().Elem().Kind() == reflect.Uint8 {
			return textSize(v.Bytes())
		}
		for i := range v.Len() {
			n += sizeOf(v.Index(i)) + 1
		}
	case reflect.Map:
		for entry := v.MapRange(); entry.Next(); {
			n += sizeOf(entry.Key()) + sizeOf(entry.Value()) + 2
		}
	case reflect.Struct:
		if v.Type() == reflect.TypeFor[time.Time]() {
			return timeSize
		}
		for i := range v.NumField() {
			switch field := v.Field(i); {
			case field.IsZero():
				n += scalarSize // most are left out
			case field.CanInterface() || field.Kind() == reflect.Struct: // an embedded struct need not be exported
				n += nameSize + sizeOf(field)
			}
		}
	default:
		return scalarSize
	}
	return n + 2
}

// textSize estimates the length of a quoted string. encoding/json writes control characters, <, > and & as six bytes.
func textSize[Text string | []byte](text Text) int {
	n := len(text) + 2
	for i := range len(text) {
		c := text[i]
		specialInHTML := c == '<' || c == '>' || c == '&'
		if c < ' ' || specialInHTML {
			n += len(`\u003c`) - 1
		}
	}
	return n
}
