package cli

import (
	"fmt"
	"strconv"
	"strings"
	"time"
)

type Period time.Duration

// UnmarshalText reads a number of days such as 14d, or a time.Duration.
func (p *Period) UnmarshalText(text []byte) error {
	s := strings.ToLower(strings.ReplaceAll(string(text), " ", ""))
	d, err := time.ParseDuration(s)
	abbreviated := strings.TrimSuffix(strings.TrimSuffix(s, "ays"), "ay")
	if days, inDays := strings.CutSuffix(abbreviated, "d"); inDays {
		var n uint64
		n, err = strconv.ParseUint(days, 10, 16)
		d = time.Duration(n) * 24 * time.Hour
	}
	if err != nil || d < 0 {
		return fmt.Errorf("%q is not a duration: want e.g. 30d, 12h or 10m", strings.TrimSpace(string(text)))
	}
	*p = Period(d)
	return nil
}

// Seconds returns the time in seconds, rounded up.
func (p Period) Seconds() int { return int((time.Duration(p) + time.Second - 1) / time.Second) }
