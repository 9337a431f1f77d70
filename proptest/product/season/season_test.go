//go:build slow

package season

import (
	"testing"
	"time"

	"github.com/usherhq/usher/proptest/internal/property"
)

// TestSeason plays the acts one after another. Each goes on with what the others have left.
func TestSeason(t *testing.T) {
	th := openTheatre(t, property.Rounds(t, "USHER_PROPTEST_REFUNDS", 60, 2000))
	for _, act := range []struct {
		name string
		play func()
	}{
		{"the programme goes on sale", th.announce},
		{"people buy for every night", th.sellEveryNight},
		{"prices change while people buy", th.changePrices},
		{"people move to better and cheaper seats", th.upgradeAndDowngrade},
		{"the waiting list fills the last seats", th.fillLastSeats},
		{"a buyer's seats are resold", th.resell},
		{"the gala sells out", th.sellGala},
		{"the gala is cancelled, and its leader dies", th.cancelGala},
		{"three doors let the audience in", th.openDoors},
		{"the books are closed", th.closeBooks},
	} {
		began := time.Now()
		th.attempt(func() {
			act.play()
			th.followFeed()
		})
		if t.Failed() {
			t.Fatalf("the season ends in the act %q", act.name)
		}
		t.Logf("%6.1f s  %s", time.Since(began).Seconds(), act.name)
	}
}
