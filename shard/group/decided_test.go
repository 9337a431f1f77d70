package group_test

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/usherhq/usher/raftfsm/command/commandtest"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/group"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/waitroom"
)

// TestDecidedAgreesWithApply runs random on-sales. Whenever Decided has a result for a claim, Apply must have the same, and must
// leave seats and session as they are.
func TestDecidedAgreesWithApply(t *testing.T) {
	decided := map[error]int{}
	for seed := range uint64(40) {
		rng := rand.New(rand.NewPCG(seed, 1))
		m := newWorld(t, commandtest.TightRoom())
		m.ok(commandtest.Join(1, 2, 3, 4, 5, 6))
		m.admit()
		for range 300 {
			ticket := 1 + rng.Uint32N(7)
			event := rng.Uint32N(3)
			seat := rng.Uint32N(3)
			switch rng.IntN(50) {
			case 0:
				m.at += rng.Int64N(300_000)
			case 1:
				m.admit()
			case 2:
				m.do(group.Envelope{Cmd: &shard.Book{Event: event, Hold: 1 + seat}})
			}
			c := commandtest.AdmittedHold(ticket, event, seat)
			if rng.IntN(2) == 0 {
				c = commandtest.AdmittedClaim(ticket, inventory.Item{Event: event, Seats: []uint32{seat}})
			}
			if _, key := c.RequestKey(); rng.IntN(2) == 0 {
				*key = inventory.Key{Hash: [16]byte{byte(ticket)}, Print: [32]byte{byte(seat)}}
			}
			if rng.IntN(2) == 0 {
				terms := boxoffice.EventTerms{Event: event, Settings: 1 + rng.Uint32N(8)/7}
				if rng.IntN(2) == 0 {
					terms.Voucher = "ONCE"
					terms.VoucherUses = 1
				}
				c.Terms = &boxoffice.Terms{Events: []boxoffice.EventTerms{terms}}
			}
			var early shard.Result
			ok := m.Decided(m.at+1, &c, &early)
			seats := m.counts()
			session, _ := m.Rooms.Room(0).Admission(ticket)
			got := m.do(c)
			if !ok {
				if got.Replayed || got.Err == inventory.ErrSeatsUnavailable && session.InSession(m.at) {
					t.Fatalf("seed %d: a claim went through the log for nothing: %+v", seed, got.Result)
				}
				continue
			}
			decided[early.Err]++
			if early.Err != got.Err || early.Replayed != got.Replayed || early.Number != got.Number || !slices.Equal(early.Conflicts, got.Conflicts) {
				t.Fatalf("seed %d: from memory %+v, by the log %+v", seed, early, got.Result)
			}
			if after, _ := m.Rooms.Room(0).Admission(ticket); after != session || m.counts() != seats {
				t.Fatalf("seed %d: the log changes what a claim that is decided from memory (%v) would not", seed, early.Err)
			}
		}
	}
	for _, err := range []error{
		nil, inventory.ErrSeatsUnavailable, inventory.ErrIdempotencyMismatch, boxoffice.ErrSettingsChanged, boxoffice.ErrVoucherUsedUp,
		waitroom.ErrLapsed, waitroom.ErrSessionOver,
	} {
		if decided[err] == 0 {
			t.Errorf("no claim was decided from memory with the error %v", err)
		}
	}
}
