package input

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/invalid"
	"github.com/usherhq/usher/shard/boxoffice"
)

// MaxKeyLen is the maximum length of an idempotency key, in characters.
const MaxKeyLen = 128

const MaxPage = 1000

var ErrCursor = Invalid("after", "is not a cursor from the next field of this list")

// PageLimit checks a page size, and replaces 0 with the default.
func PageLimit(limit *int) error {
	*limit = cmp.Or(*limit, 100)
	return InRange("limit", *limit, 1, MaxPage)
}

func Required(field string, given bool) error {
	if !given {
		return Invalid(field, "is required")
	}
	return nil
}

func InRange(field string, v, low, high int) error {
	if v < low || v > high {
		return Invalid(field, "%d is not between %d and %d", v, low, high)
	}
	return nil
}

func OneOf[T ~string](field string, v T, allowed ...T) error {
	if v == "" || slices.Contains(allowed, v) {
		return nil
	}
	names := make([]string, len(allowed))
	for i, name := range allowed {
		names[i] = string(name)
	}
	return Invalid(field, "%q is not one of %s", v, strings.Join(names, ", "))
}

func CheckID(field, v string) error {
	switch {
	case v == "":
		return Invalid(field, "is required")
	case !chart.IsID(v):
		return Invalid(field, "%q is not 1–64 of A-Z a-z 0-9 . _ -", v)
	}
	return nil
}

func CheckOptionalID(field, v string) error {
	if v == "" {
		return nil
	}
	return CheckID(field, v)
}

func CheckOptionalDate(field, v string) error {
	if v == "" {
		return nil
	}
	_, err := ParseDate(field, v)
	return err
}

func CheckOptionalSum(field, v string) error {
	if v == "" {
		return nil
	}
	if len(v) != 64 || strings.Trim(v, "0123456789abcdef") != "" {
		return Invalid(field, "is not a SHA-256 of 64 lowercase hex digits")
	}
	return nil
}

// CheckPrintable takes limit in bytes.
func CheckPrintable(field, v string, limit int) error {
	if !Printable(v, limit) {
		return Invalid(field, "must have at most %d bytes, and no control characters", limit)
	}
	return nil
}

// CheckReason takes limit in bytes.
func CheckReason(v string, limit int) error {
	return cmp.Or(Required("reason", v != ""), CheckPrintable("reason", v, limit))
}

func CheckText(field, v string) error {
	if v == "" {
		return Invalid(field, "is required")
	}
	return CheckOptionalText(field, v)
}

func CheckOptionalText(field, v string) error {
	if len(v) > MaxKeyLen {
		return Invalid(field, "has %d characters, at most %d are allowed", len(v), MaxKeyLen)
	}
	for i := range len(v) {
		if v[i] < ' ' || v[i] > '~' {
			return Invalid(field, "has a character that is not printable ASCII at position %d", i+1)
		}
	}
	return nil
}

func Printable(s string, limit int) bool {
	return len(s) <= limit && utf8.ValidString(s) && !strings.ContainsFunc(s, unicode.IsControl)
}

func ParseDate(field, v string) (time.Time, error) {
	t, err := time.Parse(time.DateOnly, v)
	if err != nil || len(v) != len(time.DateOnly) {
		if v == "" {
			return t, Invalid(field, "is required")
		}
		return t, Invalid(field, "%q is not a real date as YYYY-MM-DD", v)
	}
	return t, nil
}

// SortedKeys does not allocate for an empty map.
func SortedKeys[V any](m map[string]V) []string {
	var keys []string
	keys = slices.AppendSeq(slices.Grow(keys, len(m)), maps.Keys(m))
	slices.Sort(keys)
	return keys
}

// CheckTermsURL rejects an address of terms that a page could not safely link to.
func CheckTermsURL(field, address string) error {
	if len(address) > boxoffice.MaxTermsURL || chart.CheckView(address) != nil {
		return Refused(invalid.NotAURL, field, "must be a URL such as https://example.com/terms, or a path such as /terms, of at most %d bytes", boxoffice.MaxTermsURL)
	}
	return nil
}
