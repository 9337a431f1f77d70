//go:build slow && !race

package seats

import (
	"bytes"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

// mutated is the real state machine with one mutation, at the point where commands enter or results leave. A nil hook
// changes nothing.
type mutated struct {
	Real
	changeCommand func(m *mutated, now *int64, op Op) Op // returns the command to apply; nil: none
	changeResult  func(m *mutated, op Op, out *shard.Result)
	reload        func(m *mutated) error
	refuse        func(m *mutated, now *int64, c *shard.Hold) *shard.State // returns the state to ask
	advance       func(m *mutated, stamp int64) int64

	reloaded bool
	known    map[[16]byte]bool // keys used before the last reload
	ops      []Op
	old      *shard.State
	n        int
}

func newMutated() *mutated { return &mutated{Real: Real{shard.New()}, known: map[[16]byte]bool{}} }

func (m *mutated) Advance(stamp int64) int64 {
	if m.advance != nil {
		return m.advance(m, stamp)
	}
	return m.Real.Advance(stamp)
}

func (m *mutated) Apply(now int64, op Op, out *shard.Result) {
	m.n++
	m.ops = append(m.ops, op)
	real := op
	if m.changeCommand != nil {
		real = m.changeCommand(m, &now, op)
	}
	if real == nil {
		*out = shard.Result{Outcome: inventory.Outcome{Now: now}}
		return
	}
	m.Real.Apply(now, real, out)
	if m.changeResult != nil {
		m.changeResult(m, op, out)
	}
}

func (m *mutated) Refuse(now int64, c *shard.Hold, out *shard.Result) bool {
	s := m.S
	if m.refuse != nil {
		s = m.refuse(m, &now, c)
	}
	return s.RefuseHold(now, c, out)
}

func (m *mutated) RefuseClaim(now int64, c *shard.Claim, out *shard.Result) bool {
	s := m.S
	if m.refuse != nil {
		s = m.refuse(m, &now, nil)
	}
	return s.RefuseClaim(now, c, out)
}

func (m *mutated) Reload() error {
	m.reloaded = true
	for _, op := range m.ops {
		if k := keyOf(op); k != nil {
			m.known[k.Hash] = true
		}
	}
	if m.reload != nil {
		return m.reload(m)
	}
	return m.Real.Reload()
}

// copyOf returns a copy of a state, made through a snapshot.
func copyOf(s *shard.State) *shard.State {
	b, err := Snapshot(s.Freeze())
	if err == nil {
		s, err = shard.Restore(bytes.NewReader(b), nil, 0)
	}
	if err != nil {
		panic(err)
	}
	return s
}

// lostCommand returns a mutant: a command of type T gets its result and is then forgotten, like one that was
// acknowledged before it was durable.
func lostCommand[T any]() *mutated {
	m := newMutated()
	m.changeCommand = func(m *mutated, _ *int64, op Op) Op {
		m.old = nil
		if _, ok := op.(T); ok {
			m.old = copyOf(m.S)
		}
		return op
	}
	m.changeResult = func(m *mutated, _ Op, _ *shard.Result) {
		if m.old != nil {
			m.S = m.old
		}
	}
	return m
}

// changedCommand returns a mutant: commands of type T are replaced before they are applied.
func changedCommand[T any](change func(m *mutated, c T) Op) *mutated {
	m := newMutated()
	m.changeCommand = func(m *mutated, _ *int64, op Op) Op {
		if c, ok := op.(T); ok {
			return change(m, c)
		}
		return op
	}
	return m
}

// changedResult returns a mutant: the results of commands of type T are changed.
func changedResult[T any](change func(m *mutated, c T, out *shard.Result)) *mutated {
	m := newMutated()
	m.changeResult = func(m *mutated, op Op, out *shard.Result) {
		if c, ok := op.(T); ok {
			change(m, c, out)
		}
	}
	return m
}

// shiftedTime returns a mutant: commands run at a wrong time.
func shiftedTime(by int64) *mutated {
	m := newMutated()
	m.changeCommand = func(_ *mutated, now *int64, op Op) Op {
		*now += by
		return op
	}
	m.refuse = func(m *mutated, now *int64, _ *shard.Hold) *shard.State {
		*now += by
		return m.S
	}
	m.changeResult = func(_ *mutated, _ Op, out *shard.Result) {
		if !out.Replayed { // only the decision uses the wrong time, not the result
			out.Now -= by
		}
	}
	return m
}
