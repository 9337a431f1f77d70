package cli

import (
	"strings"
	"testing"
	"time"
)

func TestMoment(t *testing.T) {
	want := time.Date(2027, 5, 1, 18, 30, 0, 0, time.UTC)
	for _, text := range []string{
		"2027-05-01T18:30:00Z", "2027-05-01t18:30:00z", " 2027-05-01 20:30:00+02:00", "2027-05-01T18:30:00.000Z", "2027-05-01 18:30 UTC",
		"2027-05-01 18:30:00 utc", "2027-05-01T18:30Z", "2027-05-01 20:30:00 +0200", "2027-05-01 13:30:00-05",
	} {
		var m Moment
		if err := m.UnmarshalText([]byte(text)); err != nil || !m.Equal(want) {
			t.Errorf("%q: got %v, %v", text, m, err)
		}
	}
	for text, problem := range map[string]string{
		"2027-05-01 18:30": "no time zone", "2027-05-01T18:30:00": "no time zone", "2027-05-01": "not a time", "yesterday": "not a time", "": "not a time",
	} {
		if err := new(Moment).UnmarshalText([]byte(text)); err == nil || !strings.Contains(err.Error(), problem) {
			t.Errorf("%q: got %v, want %q", text, err, problem)
		}
	}
}
