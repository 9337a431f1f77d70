// Command gate is built by the mutation gate, after a bug was planted in the source of a shard, its box office,
// waiting rooms or checkouts. It runs the property tests from seeds, and exits with 1 as soon as one of them fails, or
// with 0 if none of them notices the bug.
package main

import (
	"flag"
	"fmt"
	"os"

	"github.com/usherhq/usher/proptest/boxoffice"
	"github.com/usherhq/usher/proptest/bundles"
	"github.com/usherhq/usher/proptest/chance"
	"github.com/usherhq/usher/proptest/checkout"
	"github.com/usherhq/usher/proptest/rooms"
	"github.com/usherhq/usher/proptest/seats"
)

func main() {
	seeds := flag.Uint64("seeds", 40, "runs of each kind")
	room := flag.Bool("rooms", false, "waiting rooms, and not seats")
	sagas := flag.Bool("sagas", false, "checkouts, and not seats")
	office := flag.Bool("office", false, "the box office, and not seats")
	flag.Parse()
	for seed := range *seeds {
		if err := play(seed, *room, *sagas, *office); err != nil {
			fmt.Printf("seed %d: %.400v\n", seed, err)
			os.Exit(1)
		}
	}
}

// play runs one test of each kind. A panic of the state machine counts as a failure.
func play(seed uint64, room, sagas, office bool) (err error) {
	defer func() {
		if p := recover(); p != nil {
			err = fmt.Errorf("panic: %v", p)
		}
	}()
	if sagas {
		_, err := checkout.Play(chance.Seeded(seed), checkout.Steps)
		return err
	}
	if office {
		_, err := boxoffice.Play(chance.Seeded(seed), 200)
		return err
	}
	if room {
		return rooms.Play(chance.Seeded(seed), 300)
	}
	if err := seats.Play(chance.Seeded(seed), seats.NewReal(), 250); err != nil {
		return err
	}
	d := chance.Seeded(seed)
	if _, err := seats.PlaySearches(d, seats.DrawHall(d, 400), 500, 5); err != nil {
		return fmt.Errorf("searches: %w", err)
	}
	if _, err := bundles.Play(chance.Seeded(seed), 250); err != nil {
		return fmt.Errorf("groups: %w", err)
	}
	return seats.Simulate(seed, 2, 200, nil)
}
