//go:build slow && !race

package seats

import (
	"testing"

	"github.com/usherhq/usher/proptest/chance"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

// stateMutants must all be killed, or the model would check nothing.
var stateMutants = map[string]func() *mutated{
	"expiry a millisecond late":  func() *mutated { return shiftedTime(-1) },
	"expiry a millisecond early": func() *mutated { return shiftedTime(1) },
	"time goes back after a failover": func() *mutated {
		m := newMutated()
		m.advance = func(m *mutated, stamp int64) int64 { m.Real.Advance(stamp); return stamp }
		return m
	},
	"a grant is lost":                func() *mutated { return lostCommand[*shard.Hold]() },
	"an extension is lost":           func() *mutated { return lostCommand[*shard.Extend]() },
	"a release is lost":              func() *mutated { return lostCommand[*shard.Release]() },
	"a booking is lost":              func() *mutated { return lostCommand[*shard.Book]() },
	"a cancel is lost":               func() *mutated { return lostCommand[*shard.Cancel]() },
	"a block is lost":                func() *mutated { return lostCommand[*shard.Block]() },
	"a sweep is lost":                func() *mutated { return lostCommand[*shard.Expire]() },
	"an event is lost":               func() *mutated { return lostCommand[*shard.CreateEvent]() },
	"a payment is lost":              func() *mutated { return lostCommand[*shard.Pay]() },
	"a report is lost":               func() *mutated { return lostCommand[*shard.Settle]() },
	"a partial cancellation is lost": func() *mutated { return lostCommand[*shard.CancelSeats]() },
	"an ending is lost":              func() *mutated { return lostCommand[*shard.EndPayment]() },
	"a delivery is lost":             func() *mutated { return lostCommand[*shard.Deliver]() },
	"a refusal is lost":              func() *mutated { return lostCommand[*shard.SetAside]() },

	"a stale token is not checked (pay)": func() *mutated {
		return changedCommand(func(_ *mutated, c *shard.Pay) Op { n := *c; n.Token = 0; return &n })
	},
	"a report's amount is not checked": func() *mutated {
		return changedCommand(func(m *mutated, c *shard.Settle) Op {
			n := *c
			if k, ok := m.S.Checkout(c.Checkout); ok {
				n.Amount, n.Currency = k.Amount, k.Currency
			}
			return &n
		})
	},
	"a report's step is not checked": func() *mutated {
		return changedCommand(func(m *mutated, c *shard.Settle) Op {
			n := *c
			if k, ok := m.S.Checkout(c.Checkout); ok {
				n.Step = k.Returned
			}
			return &n
		})
	},
	"a capture is taken for an authorization": func() *mutated {
		return changedCommand(func(_ *mutated, c *shard.Settle) Op {
			n := *c
			if n.Word == shard.ReportCaptured {
				n.Word = shard.ReportAuthorized
			}
			return &n
		})
	},
	"a trim is a cancel": func() *mutated {
		return changedCommand(func(_ *mutated, c *shard.CancelSeats) Op {
			return &shard.Cancel{Event: c.Event, Booking: c.Booking, Key: c.Key}
		})
	},

	"sold over another's hold": changedHold(func(m *mutated, c *shard.Hold) {
		var out shard.Result
		if m.S.RefuseHold(m.S.Now(), c, &out) && out.Err == inventory.ErrSeatsUnavailable {
			m.S.Apply(m.S.Now(), &shard.Release{Event: c.Event, Hold: uint32(m.n % 7)}, &out)
		}
	}),
	"all or none: the last seat is left out": func() *mutated {
		return changedCommand(func(_ *mutated, c *shard.Hold) Op {
			n := *c
			if len(c.Seats) > 1 {
				n.Seats = c.Seats[:len(c.Seats)-1]
			}
			return &n
		})
	},
	"a hold lasts longer than asked": func() *mutated {
		return changedCommand(func(_ *mutated, c *shard.Hold) Op {
			n := *c
			n.TTL = min(c.TTL+1, inventory.MaxTTL)
			return &n
		})
	},
	"a stale token is not checked (extend)": func() *mutated {
		return changedCommand(func(_ *mutated, c *shard.Extend) Op { n := *c; n.Token = 0; return &n })
	},
	"a stale token is not checked (book)": func() *mutated {
		return changedCommand(func(_ *mutated, c *shard.Book) Op { n := *c; n.Token = 0; return &n })
	},
	"a stale token is not checked (release)": func() *mutated {
		return changedCommand(func(_ *mutated, c *shard.Release) Op { n := *c; n.Token = 0; return &n })
	},
	"the sweep knows no limit": func() *mutated {
		return changedCommand(func(_ *mutated, c *shard.Expire) Op { return &shard.Expire{Limit: 1 << 20} })
	},
	"the sweep is one short": func() *mutated {
		return changedCommand(func(_ *mutated, c *shard.Expire) Op { return &shard.Expire{Limit: c.Limit - min(1, c.Limit)} })
	},
	"unblocking does nothing": func() *mutated {
		return changedCommand(func(_ *mutated, c *shard.Block) Op {
			n := *c
			n.Unblock = false
			return &n
		})
	},
	"reasons are dropped": func() *mutated {
		return changedCommand(func(_ *mutated, c *shard.Block) Op { n := *c; n.Reason = nil; return &n })
	},
	"a declined payment is forgotten": func() *mutated {
		return changedCommand(func(_ *mutated, c *shard.Release) Op { n := *c; n.Declined = false; return &n })
	},

	"keys are ignored": func() *mutated {
		m := newMutated()
		m.changeCommand = func(_ *mutated, _ *int64, op Op) Op { return withKey(op, inventory.Key{}) }
		return m
	},
	"the idempotency table is missing from the snapshot": func() *mutated {
		m := newMutated()
		m.changeCommand = func(m *mutated, _ *int64, op Op) Op {
			if k := keyOf(op); k != nil && m.reloaded && m.known[k.Hash] {
				return withKey(op, inventory.Key{Hash: [16]byte{3, byte(m.n), byte(m.n >> 8)}})
			}
			return op
		}
		return m
	},
	"a retry with another body gets the first answer": func() *mutated {
		m := newMutated()
		m.changeCommand = func(_ *mutated, _ *int64, op Op) Op {
			if k := keyOf(op); k != nil && !k.IsZero() {
				return withKey(op, inventory.Key{Hash: k.Hash})
			}
			return op
		}
		return m
	},
	"a late duplicate is applied": func() *mutated {
		m := newMutated()
		m.changeCommand = func(m *mutated, now *int64, op Op) Op {
			if len(m.ops) > 6 && m.n%5 == 0 {
				var out shard.Result
				m.Real.Apply(*now, withKey(m.ops[len(m.ops)-4], inventory.Key{}), &out)
			}
			return op
		}
		return m
	},
	"a restart goes back to an older snapshot": func() *mutated {
		m := newMutated()
		m.reload = func(m *mutated) error {
			if m.old == nil {
				m.old = copyOf(m.S)
			}
			m.S = copyOf(m.old)
			return nil
		}
		return m
	},
	"refusals come from a leader that has lost its lease": func() *mutated {
		m := newMutated()
		m.refuse = func(m *mutated, _ *int64, _ *shard.Hold) *shard.State {
			if m.old == nil || m.n%9 == 0 {
				m.old = copyOf(m.S)
			}
			return m.old
		}
		return m
	},

	"the fencing token is used twice": func() *mutated {
		return changedResult(func(m *mutated, _ *shard.Hold, out *shard.Result) {
			if m.reloaded && out.Token > 1 {
				out.Token--
			}
		})
	},
	"the result has the version before the change": func() *mutated {
		return changedResult(func(_ *mutated, _ *shard.Book, out *shard.Result) {
			if out.Err == nil {
				out.Version--
			}
		})
	},
	"a refusal names one conflict too few": func() *mutated {
		return changedResult(func(_ *mutated, _ *shard.Hold, out *shard.Result) {
			out.Conflicts = out.Conflicts[:max(0, len(out.Conflicts)-1)]
		})
	},
	"a refused hold is reported as granted": func() *mutated {
		return changedResult(func(_ *mutated, _ *shard.Hold, out *shard.Result) {
			if out.Err == inventory.ErrSeatsUnavailable {
				out.Err, out.Conflicts = nil, nil
			}
		})
	},
}

// changedHold returns a state machine that changes the state before each hold.
func changedHold(first func(m *mutated, c *shard.Hold)) func() *mutated {
	return func() *mutated {
		return changedCommand(func(m *mutated, c *shard.Hold) Op {
			first(m, c)
			return c
		})
	}
}

// gateSeeds is the number of runs in which a mutant must be killed.
const gateSeeds = 40

func TestModelKillsEveryMutant(t *testing.T) {
	t.Parallel()
	for name, make := range stateMutants {
		t.Run(name, func(t *testing.T) {
			for seed := range uint64(gateSeeds) {
				if err := Play(chance.Seeded(seed), make(), 300); err != nil {
					t.Logf("killed with seed %d: %.300v", seed, err)
					return
				}
			}
			t.Fatalf("%d runs did not kill this mutant", gateSeeds)
		})
	}
}

// TestModelAcceptsTheUnmutatedState: a run without a mutation must pass, or any mutant would count as
// killed.
func TestModelAcceptsTheUnmutatedState(t *testing.T) {
	t.Parallel()
	for seed := range uint64(gateSeeds) / 2 {
		if err := Play(chance.Seeded(seed), newMutated(), 200); err != nil {
			t.Fatalf("seed %d: %v", seed, err)
		}
	}
}

// replicaMutants are mutants of a single replica, which applies other entries than those of the log.
var replicaMutants = map[string]func(f *follower, index int, e Entry) []Entry{
	"an entry is applied twice": func(_ *follower, i int, e Entry) []Entry {
		if i%10 == 7 {
			return []Entry{e, e}
		}
		return []Entry{e}
	},
	"one entry is missed": func(_ *follower, i int, e Entry) []Entry {
		if i == 20 {
			return nil
		}
		return []Entry{e}
	},
	"sweeps are skipped": func(_ *follower, _ int, e Entry) []Entry {
		return []Entry{only(e, func(op Op) bool { _, sweep := op.(*shard.Expire); return !sweep })}
	},
	"the last command of a batch is cut off": func(_ *follower, _ int, e Entry) []Entry {
		return []Entry{{e.Stamp, e.Ops[:max(1, len(e.Ops)-1)]}}
	},
	"a batch is applied backward": func(_ *follower, _ int, e Entry) []Entry {
		var ops []Op
		for i := range e.Ops {
			ops = append(ops, e.Ops[len(e.Ops)-1-i])
		}
		return []Entry{{e.Stamp, ops}}
	},
	"its own clock instead of the stamp": func(_ *follower, i int, e Entry) []Entry {
		return []Entry{{e.Stamp + int64(i%2), e.Ops}}
	},
	"stamps are ignored": func(_ *follower, _ int, e Entry) []Entry { return []Entry{{0, e.Ops}} },
	"keys are ignored": func(_ *follower, _ int, e Entry) []Entry {
		var ops []Op
		for _, op := range e.Ops {
			ops = append(ops, withKey(op, inventory.Key{}))
		}
		return []Entry{{e.Stamp, ops}}
	},
	"an unknown command is skipped": func(_ *follower, _ int, e Entry) []Entry {
		return []Entry{only(e, func(op Op) bool { _, block := op.(*shard.Block); return !block })}
	},
	"a snapshot's index is one too high": func(f *follower, i int, e Entry) []Entry {
		if f.disk != nil && i == f.diskAt {
			return nil
		}
		return []Entry{e}
	},
	"a snapshot's index is one too low": func(f *follower, i int, e Entry) []Entry {
		if f.disk != nil && i == f.diskAt {
			return []Entry{e, e}
		}
		return []Entry{e}
	},
}

func only(e Entry, keep func(Op) bool) Entry {
	var ops []Op
	for _, op := range e.Ops {
		if keep(op) {
			ops = append(ops, op)
		}
	}
	return Entry{e.Stamp, ops}
}

func TestReplicasKillEveryMutant(t *testing.T) {
	t.Parallel()
	for name, feed := range replicaMutants {
		t.Run(name, func(t *testing.T) {
			for seed := range uint64(gateSeeds) {
				err := Simulate(seed, 3, 400, func(r *Replicas) { r.followers[1].feed = feed })
				if err != nil {
					t.Logf("killed with seed %d: %.300v", seed, err)
					return
				}
			}
			t.Fatalf("%d runs did not kill this mutant", gateSeeds)
		})
	}
}
