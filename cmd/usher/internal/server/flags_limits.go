package server

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/usherhq/usher/transport"
)

// LimitFlags set per-caller limits.
type LimitFlags struct {
	Limit []string `env:"USHER_LIMITS" placeholder:"NAME=N" help:"A per-caller limit, such as holder-calls=50, or holder-calls=off. Repeatable. docs/operations/rate-limits.md lists the names."`
}

// Limits parses each NAME=N or NAME=off into the rate limits for callers.
func (f *LimitFlags) Limits() (l transport.CallerLimits, err error) {
	for _, given := range f.Limit {
		name, value, _ := strings.Cut(given, "=")
		n, ok := parseLimit(strings.TrimSpace(value))
		if !ok {
			return l, fmt.Errorf("--limit %s: want a name and a number above 0, such as holder-calls=50, or holder-calls=off", given)
		}
		if err := l.Set(strings.ToLower(strings.TrimSpace(name)), n); err != nil {
			return l, fmt.Errorf("--limit %s: %w", given, err)
		}
	}
	return l, nil
}

// parseLimit parses a number above 0, or "off". For "off" it returns -1, because a negative limit is turned off.
func parseLimit(value string) (n int, ok bool) {
	if strings.EqualFold(value, "off") {
		return -1, true
	}
	n, err := strconv.Atoi(value)
	return n, err == nil && n > 0
}

// LimitsOff returns the names of the limits that are turned off. Call it after [LimitFlags.Limits] has validated the flags.
func (f *LimitFlags) LimitsOff() (names []string) {
	for _, given := range f.Limit {
		if name, value, _ := strings.Cut(given, "="); strings.EqualFold(strings.TrimSpace(value), "off") {
			names = append(names, strings.ToLower(strings.TrimSpace(name)))
		}
	}
	return names
}
