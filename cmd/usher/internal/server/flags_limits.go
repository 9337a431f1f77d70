package server

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/usherhq/usher/transport"
)

type LimitFlags struct {
	Limit []string `env:"USHER_LIMITS" placeholder:"NAME=N" help:"A per-caller limit, such as holder-calls=50, or holder-calls=off. Repeatable. docs/operations/security.md#rate-limits lists the names."`
}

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

// parseLimit returns -1 for "off", because a negative limit is turned off.
func parseLimit(value string) (n int, ok bool) {
	if strings.EqualFold(value, "off") {
		return -1, true
	}
	n, err := strconv.Atoi(value)
	return n, err == nil && n > 0
}

// LimitsOff names the limits that are off. Call it after [LimitFlags.Limits] has validated the flags.
func (f *LimitFlags) LimitsOff() (names []string) {
	for _, given := range f.Limit {
		if name, value, _ := strings.Cut(given, "="); strings.EqualFold(strings.TrimSpace(value), "off") {
			names = append(names, strings.ToLower(strings.TrimSpace(name)))
		}
	}
	return names
}
