package cli

import (
	"fmt"
	"strings"
	"time"

	"github.com/usherhq/usher/engine"
)

// Moment is a flag's value for a point in time. It must include a time zone, because no event provides a default.
type Moment struct{ time.Time }

// UnmarshalText reads RFC 3339 in any letter case, also with a space for the T, and times as the commands print them.
func (m *Moment) UnmarshalText(text []byte) error {
	s := strings.ToUpper(strings.Join(strings.Fields(string(text)), " "))

	joined := strings.ReplaceAll(strings.Replace(s, " ", "T", 1), " ", "")
	if clock, utc := strings.CutSuffix(joined, "UTC"); utc {
		joined = clock + "Z"
	}
	for _, layout := range []string{time.RFC3339, "2006-01-02T15:04Z07:00", "2006-01-02T15:04:05Z0700", "2006-01-02T15:04:05Z07"} {
		if at, err := time.Parse(layout, joined); err == nil {
			m.Time = at.UTC()
			return nil
		}
	}

	// If the text is valid as a local time, only its zone is missing.
	if _, err := engine.ParseTime(s, ""); err == nil {
		return fmt.Errorf("%q has no time zone: add Z for UTC, or an offset such as +02:00", s)
	}
	return fmt.Errorf("%q is not a time such as 2027-05-01T18:30:00Z", strings.TrimSpace(string(text)))
}
