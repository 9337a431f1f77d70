package localtime

import (
	"errors"
	"time"
)

// LastMilli is the end of the year 9999 in UTC, in unix ms. RFC 3339 has no later time, and encoding/json fails on one.
const LastMilli = 253_402_300_799_999

var ErrRange = errors.New("is not between the years 1 and 9999, in UTC")

func InRange(t time.Time) bool { return 1 <= t.UTC().Year() && t.UTC().Year() <= 9999 }

// FromLog converts unix ms for a response. It stops at LastMilli, so that one bad value cannot break a list.
func FromLog(ms int64) time.Time { return time.UnixMilli(min(ms, LastMilli)).UTC() }

// Optional is FromLog, but returns nil for 0.
func Optional(ms int64) *time.Time {
	if ms == 0 {
		return nil
	}
	return new(FromLog(ms))
}
