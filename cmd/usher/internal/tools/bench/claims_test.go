//go:build slow

package bench

import (
	"math/rand/v2"
	"testing"
	"time"
)

func TestPickHotSeats(t *testing.T) {
	hot := &claimLoad{cmd: &ClaimsCmd{Hot: 3}, stage: &stage{Events: []*Event{{}}}}
	rng := rand.New(rand.NewPCG(1, 1))
	for range 100 {
		if event, seat := hot.pick(rng); event == nil || seat > 2 {
			t.Fatalf("hot seat %d of %v", seat, event)
		}
	}
}

func TestBenchEvents(t *testing.T) {
	for _, c := range []struct {
		cmd  ClaimsCmd
		want int
	}{
		{ClaimsCmd{OnSale: 1, Seats: 90_000, Duration: 10 * time.Second}, 135},
		{ClaimsCmd{OnSale: 1, Clients: new(1), Seats: 90_000, Duration: 10 * time.Second}, 4},
		{ClaimsCmd{OnSale: 1, Seats: 10, Duration: 10 * time.Second}, maxEvents},
		{ClaimsCmd{OnSale: 1, Seats: 1_000_000, Duration: 10 * time.Minute}, 400},
		{ClaimsCmd{OnSale: 1, Seats: 90_000, Duration: 10 * time.Second, Batch: 256}, 279},
		{ClaimsCmd{OnSale: 20, Seats: 90_000, Duration: 10 * time.Second}, 140},
		{ClaimsCmd{OnSale: 1, Seats: 10, Hot: 5, Duration: 10 * time.Second}, 1},
	} {
		c.cmd.Clients = clientsOr(c.cmd.Clients, c.cmd.Batch)
		if got := c.cmd.events(); got != c.want {
			t.Errorf("%+v: %d events, want %d", c.cmd, got, c.want)
		}
	}
}
