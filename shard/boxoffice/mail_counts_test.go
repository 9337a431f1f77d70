package boxoffice

import "testing"

// A count scans its network's messages of the last day, and about 64 of them cost as much as a hold.
func TestCountMailPaysForItsScan(t *testing.T) {
	for _, limit := range []uint32{10_000, 100_000} {
		if work := (&CountMail{PerNetwork: limit}).Work(); work < int(limit)/64 {
			t.Errorf("a scan of %d messages counts as %d holds", limit, work)
		}
	}
}
