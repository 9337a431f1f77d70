package server

import (
	"strings"
	"testing"
)

func TestReserveAsPeopleWriteIt(t *testing.T) {
	for text, want := range map[string]reserve{
		"2GiB": 2 << 30, " 2 gib ": 2 << 30, "500MB": 500e6, "500m": 500e6, "1.5 GiB": 3 << 29, "1048576": 1 << 20, "0": -1, "-1": -1, "0GB": -1,
	} {
		var r reserve
		if err := r.UnmarshalText([]byte(text)); err != nil || r != want {
			t.Errorf("%q: %d, %v", text, r, err)
		}
	}
	for _, text := range []string{"", "much", "2 GiBB", "10%", "99999EB"} {
		var r reserve
		if err := r.UnmarshalText([]byte(text)); err == nil || !strings.Contains(err.Error(), "want e.g. 2GiB") {
			t.Errorf("%q: %d, %v", text, r, err)
		}
	}
}
