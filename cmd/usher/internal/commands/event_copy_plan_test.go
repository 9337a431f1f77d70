package commands

import (
	"strings"
	"testing"
)

func TestParseTimes(t *testing.T) {
	for text, want := range map[string]string{
		"09:00..09:45/15m":          "09:00 09:15 09:30 09:45",
		"9am-1 PM/2h":               "09:00 11:00 13:00",
		"9.00..10.10/30min":         "09:00 09:30 10:00",
		"7:30pm,12am,12pm,0930,930": "00:00 09:30 12:00 19:30",
		"14h,9h15":                  "09:15 14:00",

		"09:00..17:00": "", "17:00..09:00/1h": "", "9..10/0m": "", "9..10/90s": "", "9..10/15": "", "24:00": "", "9:60": "", "13pm": "", "9:5": "", "": "",
	} {
		times, err := parseTimes(strings.Split(text, ","))
		if got := strings.Join(times, " "); got != want || (err != nil) != (want == "") {
			t.Errorf("%q: got %q, %v; want %q", text, got, err, want)
		}
	}
}
