// Package jsonw appends JSON to a byte slice, for responses and frames that are too frequent for encoding/json. The bytes are
// those that encoding/json would write. Each function first appends prefix, which is literal JSON such as `,"version":`.
package jsonw

import (
	"encoding/json"
	"strconv"
	"strings"
	"time"
)

// verbatim has the ASCII characters that encoding/json does not escape.
var verbatim = func() (is [256]bool) {
	for c := ' '; c <= '~'; c++ {
		is[c] = !strings.ContainsRune(`"\<>&`, c)
	}
	return is
}()

// String appends a string.
func String(to []byte, prefix, s string) []byte {
	for i := range len(s) {
		if !verbatim[s[i]] {
			return Value(to, prefix, s)
		}
	}
	return append(append(append(append(to, prefix...), '"'), s...), '"')
}

// Int appends a signed integer.
func Int[T ~int | ~int64](to []byte, prefix string, n T) []byte {
	return strconv.AppendInt(append(to, prefix...), int64(n), 10)
}

// Uint appends an unsigned integer.
func Uint[T ~uint32 | ~uint64](to []byte, prefix string, n T) []byte {
	return strconv.AppendUint(append(to, prefix...), uint64(n), 10)
}

// Time appends a time in UTC.
func Time(to []byte, prefix string, t time.Time) []byte {
	return append(t.UTC().AppendFormat(append(append(to, prefix...), '"'), time.RFC3339Nano), '"')
}

// Value appends v by encoding/json. v must have only strings, finite numbers and times, so that this cannot fail.
func Value(to []byte, prefix string, v any) []byte {
	data, _ := json.Marshal(v)
	return append(append(to, prefix...), data...)
}

// CloseList ends a list, each of whose elements is followed by a comma.
func CloseList(to []byte) []byte {
	if to[len(to)-1] == ',' {
		to = to[:len(to)-1]
	}
	return append(to, ']')
}
