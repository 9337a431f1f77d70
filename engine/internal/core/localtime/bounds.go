package localtime

import (
	"errors"
	"time"
)

// LastMilli is the end of the year 9999 in UTC, in unix ms. RFC 3339 has no later time, and encoding/json fails on one.
const LastMilli = 253_402_300_799_999

// ErrRange is the error for a time that a response could not show.
var ErrRange = errors.New("is not between the years 1 and 9999, in UTC")

// InRange reports whether a response can show a time.
func InRange(t time.Time) bool { return 1 <= t.UTC().Year() && t.UTC().Year() <= 9999 }

// FromLog converts a stored time, in unix ms, for a response. A time after the year 9999 becomes that year's end, so that one
// bad value cannot break a list.
func FromLog(ms int64) time.Time { return time.UnixMilli(min(ms, LastMilli)).UTC() }

// Optional converts a stored time for a response, and returns nil for 0, which means that there is none.
func Optional(ms int64) *time.Time {
	if ms == 0 {
		return nil
	}
	return new(FromLog(ms))
}
