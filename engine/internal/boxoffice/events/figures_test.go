package events

import (
	"math/rand/v2"
	"testing"

	"github.com/usherhq/usher/engine/onsale"
)

func TestCountSeatsAgreesWithAVisitToEach(t *testing.T) {
	packed := make([]byte, 27) // ends within a word
	_, _ = rand.NewChaCha8([32]byte{}).Read(packed)
	seats := uint32(4 * len(packed))
	for from := range seats {
		var want onsale.Places
		for seat := from; seat < seats; seat++ {
			want.Total++
			*[]*int{&want.Free, &want.Held, &want.Booked, &want.Blocked}[packed[seat/4]>>(2*(seat%4))&3]++
			if got := countSeats(packed, from, seat+1); got != want {
				t.Fatalf("seats %d to %d: got %+v, want %+v", from, seat, got, want)
			}
		}
	}
}
