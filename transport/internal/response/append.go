package response

import (
	"encoding/json"
	"strconv"
	"strings"
	"time"
)

// The Append functions write the bytes that encoding/json would, for responses and frames that are too frequent for it. prefix is
// literal JSON such as `,"version":`.

// verbatim marks the ASCII characters that encoding/json does not escape.
var verbatim = func() (is [256]bool) {
	for c := ' '; c <= '~'; c++ {
		is[c] = !strings.ContainsRune(`"\<>&`, c)
	}
	return is
}()

func AppendString(to []byte, prefix, s string) []byte {
	for i := range len(s) {
		if !verbatim[s[i]] {
			return AppendValue(to, prefix, s)
		}
	}
	return append(append(append(append(to, prefix...), '"'), s...), '"')
}

func AppendInt[T ~int | ~int64](to []byte, prefix string, n T) []byte {
	return strconv.AppendInt(append(to, prefix...), int64(n), 10)
}

func AppendUint[T ~uint32 | ~uint64](to []byte, prefix string, n T) []byte {
	return strconv.AppendUint(append(to, prefix...), uint64(n), 10)
}

func appendTime(to []byte, prefix string, t time.Time) []byte {
	return append(t.UTC().AppendFormat(append(append(to, prefix...), '"'), time.RFC3339Nano), '"')
}

// AppendValue appends v by encoding/json. v must have only strings, finite numbers and times, so that this cannot fail.
func AppendValue(to []byte, prefix string, v any) []byte {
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
