//go:build slow && !race

package seats

import (
	"testing"

	"github.com/usherhq/usher/proptest/chance"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

// stateBugs are bugs that must all be noticed. A test that notices none proves nothing.
var stateBugs = map[string]func() *buggy{
	"expiry a millisecond late":  func() *buggy { return shiftedTime(-1) },
	"expiry a millisecond early": func() *buggy { return shiftedTime(1) },
	"time goes back after a failover": func() *buggy {
		m := newBuggy()
		m.advance = func(m *buggy, stamp int64) int64 { m.Real.Advance(stamp); return stamp }
		return m
	},
	"a grant is lost":                func() *buggy { return lostCommand[*shard.Hold]() },
	"an extension is lost":           func() *buggy { return lostCommand[*shard.Extend]() },
	"a release is lost":              func() *buggy { return lostCommand[*shard.Release]() },
	"a booking is lost":              func() *buggy { return lostCommand[*shard.Book]() },
	"a cancel is lost":               func() *buggy { return lostCommand[*shard.Cancel]() },
	"a block is lost":                func() *buggy { return lostCommand[*shard.Block]() },
	"a sweep is lost":                func() *buggy { return lostCommand[*shard.Expire]() },
	"an event is lost":               func() *buggy { return lostCommand[*shard.CreateEvent]() },
	"a payment is lost":              func() *buggy { return lostCommand[*shard.Pay]() },
	"a report is lost":               func() *buggy { return lostCommand[*shard.Settle]() },
	"a partial cancellation is lost": func() *buggy { return lostCommand[*shard.CancelSeats]() },
	"an ending is lost":              func() *buggy { return lostCommand[*shard.EndPayment]() },
	"a delivery is lost":             func() *buggy { return lostCommand[*shard.Deliver]() },
	"a refusal is lost":              func() *buggy { return lostCommand[*shard.SetAside]() },

	"a stale token is not checked (pay)": func() *buggy {
		return changedCommand(func(_ *buggy, c *shard.Pay) Op { n := *c; n.Token = 0; return &n })
	},
	"a report's amount is not checked": func() *buggy {
		return changedCommand(func(m *buggy, c *shard.Settle) Op {
			n := *c
			if k, ok := m.S.Checkout(c.Checkout); ok {
				n.Amount, n.Currency = k.Amount, k.Currency
			}
			return &n
		})
	},
	"a report's step is not checked": func() *buggy {
		return changedCommand(func(m *buggy, c *shard.Settle) Op {
			n := *c
			if k, ok := m.S.Checkout(c.Checkout); ok {
				n.Step = k.Returned
			}
			return &n
		})
	},
	"a capture is taken for an authorization": func() *buggy {
		return changedCommand(func(_ *buggy, c *shard.Settle) Op {
			n := *c
			if n.Word == shard.ReportCaptured {
				n.Word = shard.ReportAuthorized
			}
			return &n
		})
	},
	"a trim is a cancel": func() *buggy {
		return changedCommand(func(_ *buggy, c *shard.CancelSeats) Op {
			return &shard.Cancel{Event: c.Event, Booking: c.Booking, Key: c.Key}
		})
	},

	"sold over another's hold": changedHold(func(m *buggy, c *shard.Hold) {
		var out shard.Result
		if m.S.RefuseHold(m.S.Now(), c, &out) && out.Err == inventory.ErrSeatsUnavailable {
			m.S.Apply(m.S.Now(), &shard.Release{Event: c.Event, Hold: uint32(m.n % 7)}, &out)
		}
	}),
	"all or none: the last seat is left out": func() *buggy {
		return changedCommand(func(_ *buggy, c *shard.Hold) Op {
			n := *c
			if len(c.Seats) > 1 {
				n.Seats = c.Seats[:len(c.Seats)-1]
			}
			return &n
		})
	},
	"a hold lasts longer than asked": func() *buggy {
		return changedCommand(func(_ *buggy, c *shard.Hold) Op {
			n := *c
			n.TTL = min(c.TTL+1, inventory.MaxTTL)
			return &n
		})
	},
	"a stale token is not checked (extend)": func() *buggy {
		return changedCommand(func(_ *buggy, c *shard.Extend) Op { n := *c; n.Token = 0; return &n })
	},
	"a stale token is not checked (book)": func() *buggy {
		return changedCommand(func(_ *buggy, c *shard.Book) Op { n := *c; n.Token = 0; return &n })
	},
	"a stale token is not checked (release)": func() *buggy {
		return changedCommand(func(_ *buggy, c *shard.Release) Op { n := *c; n.Token = 0; return &n })
	},
	"the sweep knows no limit": func() *buggy {
		return changedCommand(func(_ *buggy, c *shard.Expire) Op { return &shard.Expire{Limit: 1 << 20} })
	},
	"the sweep is one short": func() *buggy {
		return changedCommand(func(_ *buggy, c *shard.Expire) Op { return &shard.Expire{Limit: c.Limit - min(1, c.Limit)} })
	},
	"unblocking does nothing": func() *buggy {
		return changedCommand(func(_ *buggy, c *shard.Block) Op {
			n := *c
			n.Unblock = false
			return &n
		})
	},
	"reasons are dropped": func() *buggy {
		return changedCommand(func(_ *buggy, c *shard.Block) Op { n := *c; n.Reason = nil; return &n })
	},
	"a declined payment is forgotten": func() *buggy {
		return changedCommand(func(_ *buggy, c *shard.Release) Op { n := *c; n.Declined = false; return &n })
	},

	"keys are ignored": func() *buggy {
		m := newBuggy()
		m.changeCommand = func(_ *buggy, _ *int64, op Op) Op { return withKey(op, inventory.Key{}) }
		return m
	},
	"the idempotency table is missing from the snapshot": func() *buggy {
		m := newBuggy()
		m.changeCommand = func(m *buggy, _ *int64, op Op) Op {
			if k := keyOf(op); k != nil && m.reloaded && m.known[k.Hash] {
				return withKey(op, inventory.Key{Hash: [16]byte{3, byte(m.n), byte(m.n >> 8)}})
			}
			return op
		}
		return m
	},
	"a retry with another body gets the first answer": func() *buggy {
		m := newBuggy()
		m.changeCommand = func(_ *buggy, _ *int64, op Op) Op {
			if k := keyOf(op); k != nil && !k.IsZero() {
				return withKey(op, inventory.Key{Hash: k.Hash})
			}
			return op
		}
		return m
	},
	"a late duplicate is applied": func() *buggy {
		m := newBuggy()
		m.changeCommand = func(m *buggy, now *int64, op Op) Op {
			if len(m.ops) > 6 && m.n%5 == 0 {
				var out shard.Result
				m.Real.Apply(*now, withKey(m.ops[len(m.ops)-4], inventory.Key{}), &out)
			}
			return op
		}
		return m
	},
	"a restart goes back to an older snapshot": func() *buggy {
		m := newBuggy()
		m.reload = func(m *buggy) error {
			if m.old == nil {
				m.old = copyOf(m.S)
			}
			m.S = copyOf(m.old)
			return nil
		}
		return m
	},
	"refusals come from a leader that has lost its lease": func() *buggy {
		m := newBuggy()
		m.refuse = func(m *buggy, _ *int64, _ *shard.Hold) *shard.State {
			if m.old == nil || m.n%9 == 0 {
				m.old = copyOf(m.S)
			}
			return m.old
		}
		return m
	},

	"the fencing token is used twice": func() *buggy {
		return changedResult(func(m *buggy, _ *shard.Hold, out *shard.Result) {
			if m.reloaded && out.Token > 1 {
				out.Token--
			}
		})
	},
	"the result has the version before the change": func() *buggy {
		return changedResult(func(_ *buggy, _ *shard.Book, out *shard.Result) {
			if out.Err == nil {
				out.Version--
			}
		})
	},
	"a refusal names one conflict too few": func() *buggy {
		return changedResult(func(_ *buggy, _ *shard.Hold, out *shard.Result) {
			out.Conflicts = out.Conflicts[:max(0, len(out.Conflicts)-1)]
		})
	},
	"a refused hold is reported as granted": func() *buggy {
		return changedResult(func(_ *buggy, _ *shard.Hold, out *shard.Result) {
			if out.Err == inventory.ErrSeatsUnavailable {
				out.Err, out.Conflicts = nil, nil
			}
		})
	},
}

// changedHold returns a state machine that changes the state before each hold.
func changedHold(first func(m *buggy, c *shard.Hold)) func() *buggy {
	return func() *buggy {
		return changedCommand(func(m *buggy, c *shard.Hold) Op {
			first(m, c)
			return c
		})
	}
}

// gateSeeds is the number of runs in which a bug must be noticed.
const gateSeeds = 40

func TestModelNoticesEveryBug(t *testing.T) {
	t.Parallel()
	for name, make := range stateBugs {
		t.Run(name, func(t *testing.T) {
			for seed := range uint64(gateSeeds) {
				if err := Play(chance.Seeded(seed), make(), 300); err != nil {
					t.Logf("noticed with seed %d: %.300v", seed, err)
					return
				}
			}
			t.Fatalf("%d runs did not notice this bug", gateSeeds)
		})
	}
}

// TestModelAcceptsAStateWithoutBug: a run without a bug must pass, or the other tests would prove
// nothing.
func TestModelAcceptsAStateWithoutBug(t *testing.T) {
	t.Parallel()
	for seed := range uint64(gateSeeds) / 2 {
		if err := Play(chance.Seeded(seed), newBuggy(), 200); err != nil {
			t.Fatalf("seed %d: %v", seed, err)
		}
	}
}

// replicaBugs are bugs of a single replica, which applies other entries than those of the log.
var replicaBugs = map[string]func(f *follower, index int, e Entry) []Entry{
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

func TestReplicasNoticeEveryBug(t *testing.T) {
	t.Parallel()
	for name, feed := range replicaBugs {
		t.Run(name, func(t *testing.T) {
			for seed := range uint64(gateSeeds) {
				err := Simulate(seed, 3, 400, func(r *Replicas) { r.followers[1].feed = feed })
				if err != nil {
					t.Logf("noticed with seed %d: %.300v", seed, err)
					return
				}
			}
			t.Fatalf("%d runs did not notice this bug", gateSeeds)
		})
	}
}
