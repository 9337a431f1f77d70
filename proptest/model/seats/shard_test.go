package seats

import (
	"cmp"
	"testing"

	"github.com/usherhq/usher/proptest/internal/property"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/seating"
)

// TestShardAgainstModel makes random commands, waits, retries and restores on shard and on the model,
// and compares everything that can be read after each. To run it for longer:
//
//	go test ./proptest/model/seats -run ShardAgainstModel -rapid.checks=100000
func TestShardAgainstModel(t *testing.T) {
	t.Parallel()
	property.Check(t, NewRun)
}

// TestShardFromSeeds is the same without rapid. Its runs are longer, so that holds are forgotten and tables
// wrap around. It also checks that the random commands have every outcome.
func TestShardFromSeeds(t *testing.T) {
	t.Parallel()
	property.Seeds(t, 2, 200, reach(), playAndCount)
}

func TestBuyersAgainstModel(t *testing.T) {
	t.Parallel()
	reach := property.Tally{answerName("Offer", nil): 5, answerName("Offer", inventory.ErrLimitExceeded): 5, answerName("Extend", inventory.ErrNotExtendable): 5}
	for _, op := range []string{"Hold", "Claim"} {
		reach[answerName(op, inventory.ErrHeldLimit)] = 5
	}
	for _, op := range []string{"Hold", "Claim", "Extend", "Pay", "Begin"} {
		reach[answerName(op, inventory.ErrKeyShare)] = 5
	}
	property.Seeds(t, 2, 50, reach, func(d property.Dice) (property.Tally, error) {
		x, err := NewBuyerRun(d)
		if err != nil {
			return nil, err
		}
		results := property.Tally{}
		x.OnResult = func(op Op, out shard.Result) { results[answerName(commandName(op), out.Err)]++ }
		return results, property.Play(200, property.Stepper(x), x.Thaw)
	})
}

// TestSameSeatsAgainstModel plays at the cluster version in which each event of a claim for the same seats judges its own orphans.
func TestSameSeatsAgainstModel(t *testing.T) {
	t.Parallel()
	const granted = "granted under a policy"
	property.Seeds(t, 10, 200, property.Tally{granted: 10}, func(d property.Dice) (property.Tally, error) {
		x, err := NewRun(d)
		if err == nil {
			err = x.Do(&shard.Upgrade{Version: shard.OwnOrphansVersion})
		}
		results := property.Tally{}
		step := func() error {
			if property.OneIn(d, 3) {
				return x.Do(x.hold())
			}
			c := x.claim().(*shard.Claim)
			c.Adjacent = nil
			c.Any = false
			c.Txn = shard.Txn{}
			x.sameOnAll(c)
			if err := cmp.Or(x.Do(c), x.Wait()); err != nil {
				return err
			}
			if x.last.Err == nil && len(c.Items) > 1 && c.Items[1].Orphans != seating.OrphansAllow {
				results[granted]++
			}
			return nil
		}
		for i := 0; i < 300 && err == nil; i++ {
			err = step()
		}
		return results, err
	})
}

func TestGuestsAgainstModel(t *testing.T) {
	t.Parallel()
	const leastLimit, partOfHouse = "refused at the least limit", "refused at a part of the house"
	property.Seeds(t, 2, 50, property.Tally{leastLimit: 5, partOfHouse: 5}, func(d property.Dice) (property.Tally, error) {
		x, err := NewGuestRun(d)
		if err != nil {
			return nil, err
		}
		results := property.Tally{}
		x.OnResult = func(_ Op, out shard.Result) {
			switch {
			case out.Err != inventory.ErrHeldLimit:
			case out.Number == inventory.LeastGuestSeats:
				results[leastLimit]++
			case out.Number < inventory.DefaultBuyerSeats:
				results[partOfHouse]++
			}
		}
		return results, property.Play(100, property.Stepper(x), x.Thaw)
	})
}

// FuzzShard uses the same generators, with a fuzzer that follows code coverage.
func FuzzShard(f *testing.F) { property.Fuzz(f, NewRun) }
