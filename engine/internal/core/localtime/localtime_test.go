package localtime

import (
	"strings"
	"testing"
	"time"
)

func TestParse(t *testing.T) {
	for text, c := range map[string]struct{ zone, want string }{
		"2026-12-01T10:00:00Z":           {"Europe/Berlin", "2026-12-01T10:00:00Z"},
		"2026-12-01T10:00:00.5+01:00":    {"Asia/Tokyo", "2026-12-01T09:00:00.5Z"},
		" 2026-12-01 10:00 ":             {"Europe/Berlin", "2026-12-01T09:00:00Z"},
		"2026-07-01T10:00":               {"Europe/Berlin", "2026-07-01T08:00:00Z"},
		"2026-12-01 10:00:30":            {"", "2026-12-01T10:00:30Z"},
		"2026-12-01 00:30":               {"Pacific/Kiritimati", "2026-11-30T10:30:00Z"},
		"2026-12-01 23:30":               {"Etc/GMT+12", "2026-12-02T11:30:00Z"}, // Baker Island
		"2026-03-29 01:59":               {"Europe/Berlin", "2026-03-29T00:59:00Z"},
		"2026-03-29 03:00":               {"Europe/Berlin", "2026-03-29T01:00:00Z"},
		"2026-10-25 03:00":               {"Europe/Berlin", "2026-10-25T02:00:00Z"},
		"2026-03-29 02:30":               {"Europe/Berlin", "does not exist in Europe/Berlin"},
		"2026-10-25 02:30":               {"Europe/Berlin", "write 2026-10-25T02:30:00+02:00 or 2026-10-25T02:30:00+01:00"},
		"2026-12-01 10:01":               {"Berlin", `"Berlin" is not an IANA time zone`},
		"2026-12-01 10:02":               {"Local", `"Local" is not`},
		"2026-12-01":                     {"", "is not a time such as"},
		"2026-02-30 10:00":               {"", "is not a time such as"},
		"2026-10-25 02:30 cet":           {"Europe/Berlin", "2026-10-25T01:30:00Z"},
		"2026-12-01 10:00 UTC":           {"Europe/Berlin", "2026-12-01T10:00:00Z"},
		"2026-12-01 10:00 CEST":          {"Europe/Berlin", "Europe/Berlin has CET then"},
		"soon":                           {"", "is not a time such as"},
		"":                               {"", "is not a time such as"},
		"1.12.2026 10:00":                {"", "is not a time such as"},
		"2026-12-01 10:00 Europe/Berlin": {"", "is not a time such as"},
	} {
		at, err := Parse(text, c.zone)
		got := at.Format(time.RFC3339Nano)
		if err != nil {
			got = err.Error()
		}
		if !strings.Contains(got, c.want) {
			t.Errorf("%q in %q: %s, want %s", text, c.zone, got, c.want)
		}
	}
}

// TestNextDay: a day ends when no clock in its zone shows it any more.
func TestNextDay(t *testing.T) {
	for _, c := range []struct{ zone, date, want, why string }{
		{"UTC", "2027-05-01", "2027-05-02T00:00:00Z", ""},
		{"Pacific/Kiritimati", "2027-05-01", "2027-05-01T10:00:00Z", "the first place where a day ends"},
		{"Etc/GMT+12", "2027-05-01", "2027-05-02T12:00:00Z", "the last one: Baker Island"},
		{"Europe/Berlin", "2026-03-29", "2026-03-29T22:00:00Z", "23 hours"},
		{"Europe/Berlin", "2026-10-25", "2026-10-25T23:00:00Z", "25 hours"},
		{"Africa/Cairo", "2024-04-25", "2024-04-25T22:00:00Z", "clocks go from 24:00 to 01:00"},
		{"Africa/Cairo", "2024-10-31", "2024-10-31T22:00:00Z", "clocks go from 24:00 back to 23:00"},
		{"America/Havana", "2024-11-02", "2024-11-03T04:00:00Z", "the next day's midnight comes twice"},
		{"America/St_Johns", "2010-11-06", "2010-11-07T03:30:00Z", "clocks go from 00:01 back to 23:01"},
		{"Asia/Kathmandu", "2027-05-01", "2027-05-01T18:15:00Z", ""},
	} {
		zone, err := time.LoadLocation(c.zone)
		if err != nil {
			t.Fatal(err)
		}
		date, err := time.Parse(time.DateOnly, c.date)
		if err != nil {
			t.Fatal(err)
		}
		got := NextDay(date, zone)
		if got.UTC().Format(time.RFC3339Nano) != c.want {
			t.Errorf("%s in %s is over at %s, want %s: %s", c.date, c.zone, got.UTC().Format(time.RFC3339Nano), c.want, c.why)
		}
		last := got.Add(-1)
		if last.Format(time.DateOnly) != c.date || got.Format(time.DateOnly) <= c.date {
			t.Errorf("%s in %s: clocks show %s, and before it %s", c.date, c.zone, got, last)
		}
	}
}

// TestFormatIsReadBack: also in the hours around a change of the clocks.
func TestFormatIsReadBack(t *testing.T) {
	for zone, from := range map[string]string{
		"Europe/Berlin": "2026-10-24T22:00:00Z", "America/Santiago": "2030-09-08T01:00:00Z", "Asia/Kathmandu": "2030-01-01T00:00:00Z",
		"Australia/Lord_Howe": "2030-04-06T13:00:00Z", "UTC": "2030-01-01T00:00:00Z",
	} {
		at, err := Parse(from, "")
		for range 20 {
			if err != nil {
				t.Fatal(err)
			}
			text := Format(at.In(Zone(zone)))
			if got, err := Parse(text, zone); err != nil || !got.Equal(at) {
				t.Errorf("%v is %s in %s, and read as %v: %v", at, text, zone, got, err)
			}
			at = at.Add(20*time.Minute + 30*time.Second)
		}
	}
}
