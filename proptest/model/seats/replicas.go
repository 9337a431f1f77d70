package seats

import (
	"bytes"
	"fmt"

	"github.com/usherhq/usher/proptest/internal/property"
	"github.com/usherhq/usher/shard"
)

// Replicas simulates a group in one goroutine. The followers fall behind, crash, replay from old snapshots, or get another
// follower's snapshot. At each index a follower must have the leader's digest, and the results of the first follower there.
type Replicas struct {
	property.Dice
	leader    *Run
	lead      func() error
	followers []*follower
	log       []Entry
	open      bool     // the last entry may still get commands
	digests   []uint64 // the leader's digest after each complete entry
	results   [][]shard.Result
}

type follower struct {
	id       int
	s        *shard.State
	index    int           // number of applied entries
	frozen   *shard.Frozen // a snapshot that is not written yet
	frozenAt int           // its index
	disk     []byte        // the last written snapshot, or nil
	diskAt   int           // the number of entries that disk covers
}

func NewReplicas(d property.Dice, followers int) (*Replicas, error) {
	r := &Replicas{Dice: d, leader: newRun(d)}
	for i := range followers {
		r.followers = append(r.followers, &follower{id: i, s: shard.New()})
	}
	r.lead = property.Stepper(r.leader)
	r.leader.OnOp = r.append
	return r, r.leader.addEvents()
}

func (r *Replicas) append(stamp int64, op Op) {
	n := len(r.log)
	fitsLastEntry := r.open && n > 0 && r.log[n-1].Stamp == stamp
	if fitsLastEntry && r.Roll(3) > 0 {
		r.log[n-1].Ops = append(r.log[n-1].Ops, op)
		return
	}
	r.close()
	r.log = append(r.log, Entry{Stamp: stamp, Ops: []Op{op}})
	r.open = true
}

func (r *Replicas) close() {
	r.open = false
	if len(r.digests) < len(r.log) {
		r.digests = append(r.digests, r.leader.state.Digest())
	}
}

func (r *Replicas) Step() error {
	f := r.followers[r.Roll(len(r.followers))]
	switch r.Roll(12) {
	case 0, 1, 2, 3:
		return r.lead()
	case 4:
		return f.snapshot()
	case 5:
		return f.restart()
	case 6:
		return r.install(f, r.followers[r.Roll(len(r.followers))])
	default:
		return r.follow(f, 1+r.Roll(6))
	}
}

func (r *Replicas) follow(f *follower, n int) error {
	for ; n > 0 && f.index < len(r.log); n-- {
		if f.index == len(r.log)-1 {
			r.close()
		}
		results := f.apply(r.log[f.index])
		if err := r.agree(f, results); err != nil {
			return fmt.Errorf("follower %d at index %d: %w", f.id, f.index, err)
		}
	}
	return nil
}

func (f *follower) apply(e Entry) (results []shard.Result) {
	now := f.s.Advance(e.Stamp)
	for _, op := range e.Ops {
		var out shard.Result
		Apply(f.s, now, op, &out)
		results = append(results, out)
	}
	f.index++
	return results
}

// agree checks a follower's digest and results. If a mutant has left some results missing, it compares only the digest. In
// production nobody sees a follower's results, so the digest alone must reveal such a bug.
func (r *Replicas) agree(f *follower, results []shard.Result) error {
	i := f.index - 1
	if digest := f.s.Digest(); digest != r.digests[i] {
		return fmt.Errorf("its digest is %016x, but the leader's is %016x", digest, r.digests[i])
	}
	if i == len(r.results) {
		r.results = append(r.results, results)
		return nil
	}
	ops := r.log[i].Ops
	if len(results) != len(ops) || len(r.results[i]) != len(ops) {
		return nil
	}
	for k := range ops {
		out := results[k]
		want := r.results[i][k]
		// More is only an estimate, which may differ between replicas.
		out.More = false
		want.More = false
		if err := CompareResult(ops[k], out, want); err != nil {
			return err
		}
	}
	return nil
}

// snapshot freezes the state or, if it is frozen already, writes that snapshot. Commands run in between.
func (f *follower) snapshot() error {
	if f.frozen == nil {
		f.frozen = f.s.Freeze()
		f.frozenAt = f.index
		return nil
	}
	b, err := property.Snapshot(f.frozen)
	f.disk = b
	f.diskAt = f.frozenAt
	f.frozen = nil
	return err
}

// restart simulates kill -9.
func (f *follower) restart() error {
	f.frozen = nil
	if f.disk == nil {
		f.s = shard.New()
		f.index = 0
		return nil
	}
	return f.load(f.disk, f.diskAt)
}

func (f *follower) load(snapshot []byte, index int) error {
	s, err := load(snapshot)
	f.s = s
	f.index = index
	return err
}

// install gives one follower's snapshot to another, whichever is ahead.
func (r *Replicas) install(to, from *follower) error {
	b, err := property.Snapshot(from.s.Freeze())
	if err != nil {
		return err
	}
	to.frozen = nil
	to.disk = b
	to.diskAt = from.index
	return to.load(b, from.index)
}

func (r *Replicas) CatchUp() error {
	want, err := property.Snapshot(r.leader.state.Freeze())
	if err != nil {
		return err
	}
	for _, f := range r.followers {
		if err := r.follow(f, len(r.log)); err != nil {
			return err
		}
		if err := Compare(f.s, r.leader.m); err != nil {
			return fmt.Errorf("follower %d: %w", f.id, err)
		}
		got, err := property.Snapshot(f.s.Freeze())
		if err != nil {
			return err
		}
		if !bytes.Equal(got, want) {
			return fmt.Errorf("the snapshots of follower %d and the leader must be equal, but they differ", f.id)
		}
	}
	return r.leader.Thaw()
}
