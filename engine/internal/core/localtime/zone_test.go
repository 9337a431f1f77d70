package localtime

import (
	"testing"
	"testing/fstest"
)

func TestSuggestZone(t *testing.T) {
	for name, want := range map[string]string{
		"Berlin": "Europe/Berlin", "europe/london": "Europe/London", "New York": "America/New_York", "tokyo": "Asia/Tokyo",
		"": "Europe/Berlin", "Local": "Europe/Berlin", "posix/Asia/Tokyo": "Asia/Tokyo", "factory": "Europe/Berlin", "GMT+1": "Europe/Berlin", "../../etc/passwd": "Europe/Berlin",
	} {
		if got := suggestZone(name); got != want {
			t.Errorf("%q: %s, want %s", name, got, want)
		}
	}
}

func TestCheckZone(t *testing.T) {
	for _, name := range []string{"UTC", "Europe/Kyiv", "America/Argentina/Buenos_Aires", "America/Port-au-Prince", "Etc/GMT+12", "US/Eastern"} {
		if err := CheckZone(name); err != nil {
			t.Error(err)
		}
	}
	for _, name := range []string{"posix/Europe/Berlin", "right/UTC", "localtime", "posixrules", "Factory", "Local", "Europe//Berlin", "Europe/./Berlin", "Europe", "", "Europe/BERLIN"} {
		if CheckZone(name) == nil {
			t.Errorf("%q is accepted", name)
		}
	}
}

func TestIsMiscased(t *testing.T) {
	zones := fstest.MapFS{"Europe/Berlin": {}, "UTC": {}}
	for name, want := range map[string]bool{
		"Europe/Berlin": false, "UTC": false, "Europe/Kyiv": false, "Asia/Tokyo": false, "Europe/BERLIN": true, "EUROPE/Berlin": true, "Utc": true,
	} {
		if got := isMiscased(zones, name); got != want {
			t.Errorf("%s: %t", name, got)
		}
	}
}
