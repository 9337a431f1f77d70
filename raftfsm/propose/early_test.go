package propose

import (
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/raftfsm/machine"
	"github.com/usherhq/usher/raftfsm/outcome"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

// runCheck reports whether the check could use the state.
func runCheck(check EarlyCheck, rs ...*Request) bool {
	verdicts := make([]Verdict, len(rs))
	check.Run(verdicts, nil, func(i int) (*command.Envelope, *shard.Result) { return &rs[i].Envelope, &rs[i].Result.Result })
	check.Count()
	return verdicts[0] != Wait
}

// refuseEarly reports whether the early check decides a claim.
func (b *bench) refuseEarly(r *Request) bool {
	check, ok := b.EarlyCheck()
	return ok && runCheck(check, r) && r.Result.Err != nil
}

// TestDoor checks that a claim is refused on its caller's goroutine only while the evidence is fresh.
func TestDoor(t *testing.T) {
	b := newBench(t)
	if b.refuseEarly(claimOf(1)) {
		t.Error("a free seat was refused")
	}
	e := b.fly(claimOf(1))
	if b.refuseEarly(claimOf(1)) {
		t.Error("refused because of an entry that may fail")
	}
	b.commit(e)
	b.lease.forget(0)
	if b.refuseEarly(claimOf(1)) {
		t.Error("refused without evidence")
	}
	for age, want := range map[time.Duration]bool{0: true, 449 * time.Millisecond: true, 451 * time.Millisecond: false, time.Hour: false} {
		b.lease.forget(0)
		b.lease.confirm(b.boot)
		b.boot += age
		r := claimOf(1, 2)
		if got := b.refuseEarly(r); got != want {
			t.Errorf("evidence of age %v: refused %v, want %v", age, got, want)
		}
		if want && (!errors.Is(r.Result.Err, inventory.ErrSeatsUnavailable) || len(r.Result.Conflicts) != 1 || r.Result.Conflicts[0].Seat != 1) {
			t.Errorf("the loser was told %v %+v", r.Result.Err, r.Result.Conflicts)
		}
	}
	b.lease.confirm(b.boot)
	if !b.refuseEarly(claimOf(1)) || b.refuseEarly(claimOf(2)) {
		t.Error("with new evidence the taken seat is refused, and no other")
	}
}

// TestClaimThatPanicsGoesThroughTheLog: only there can a panic halt the group instead of the process.
func TestClaimThatPanicsGoesThroughTheLog(t *testing.T) {
	b := newBench(t)
	b.commit(b.fly(claimOf(1)))
	b.fsm.Change(func(m machine.Machine) { m.(*machine.Seats).Office = nil })
	loser := claimOf(1)
	loser.Terms = &boxoffice.Terms{Events: make([]boxoffice.EventTerms, 1)} // which the office checks
	if b.refuseEarly(loser) || b.fly(loser) == nil || answered(loser) {
		t.Error("the claim is in no entry")
	}
	b.fsm.Change(func(machine.Machine) {}) // the state is not locked anymore
}

// TestEarlyCheckSkipped checks that claims are queued when the early check would have to wait, or must not use the
// state.
func TestEarlyCheckSkipped(t *testing.T) {
	for name, shut := range map[string]func(*bench){
		"applying": applying,
		"deposed":  func(b *bench) { b.leads = false },
		"transfer": func(b *bench) { b.lease.suspend() },
		"closed":   func(b *bench) { b.stopTaking(outcome.ErrClosed) },
		"halted":   func(b *bench) { err := errors.New("corrupt"); b.fsm.HaltQuietly(err) },
	} {
		b := newBench(t)
		b.commit(b.fly(claimOf(1)))
		if !b.refuseEarly(claimOf(1)) {
			t.Errorf("%s: not refused before", name)
		}
		shut(b)
		if b.refuseEarly(claimOf(1)) {
			t.Errorf("%s: refused", name)
		}
	}
}

// TestEarlyCredit checks that the early check stops while no claims lose, and starts again when some do.
func TestEarlyCredit(t *testing.T) {
	b := newBench(t)
	b.commit(b.fly(claimOf(1)))
	b.lease.confirm(b.boot)
	b.earlyCredit.Store(2)
	for range 3 {
		if b.refuseEarly(claimOf(2)) {
			t.Fatal("a free seat was refused")
		}
	}
	if b.refuseEarly(claimOf(1)) {
		t.Error("it was not shut by those it could not refuse")
	}
	b.refuseLost([]*Request{claimOf(1)})
	if b.earlyCredit.Load() != creditPerRefusal || !b.refuseEarly(claimOf(1)) {
		t.Error("a refusal behind it did not open it")
	}
}

// applying locks the state until the test ends, as if an entry were being applied.
func applying(b *bench) {
	locked := make(chan struct{})
	go b.fsm.Change(func(machine.Machine) { close(locked); <-b.ended })
	<-locked
}

// TestEarlyTogether checks that claims are decided together exactly when each alone would be.
func TestEarlyTogether(t *testing.T) {
	all := func() (rs []*Request) {
		for i := range 64 {
			rs = append(rs, claimOf(uint32(i%5), uint32(5+i%11)))
		}
		return append(rs, claimOf())
	}
	for name, shut := range map[string]func(*bench){
		"open": func(*bench) {}, "deposed": func(b *bench) { b.leads = false },
		"old evidence": func(b *bench) { b.boot += time.Minute }, "behind": func(b *bench) { b.ahead = 1 },
		"transfer": func(b *bench) { b.lease.suspend() }, "closed": func(b *bench) { b.stopTaking(outcome.ErrClosed) },
		"halted": func(b *bench) { b.fsm.HaltQuietly(errors.New("corrupt")) }, "no entry in this term": func(b *bench) { b.term++ },
	} {
		b := newBench(t)
		b.commit(b.fly(claimOf(1, 3), claimOf(9)))
		shut(b)
		rs := all()
		check, _ := b.EarlyCheck()
		if checked := runCheck(check, rs...); checked != (name == "open") {
			t.Errorf("%s: checked %v", name, checked)
		}
		for i, alone := range all() {
			got := &rs[i].Result
			if b.refuseEarly(alone) != (got.Err != nil) || got.Err != alone.Result.Err || !slices.Equal(got.Conflicts, alone.Result.Conflicts) {
				t.Fatalf("%s: claim %d alone is told %v %v, and with others %v %v", name, i, alone.Result.Err, alone.Result.Conflicts, got.Err, got.Conflicts)
			}
		}
		if name == "open" && (rs[0].Result.Err != nil || rs[1].Result.Err != inventory.ErrSeatsUnavailable || rs[64].Result.Err != inventory.ErrBadRequest) {
			t.Errorf("%v, %v, %v", rs[0].Result.Err, rs[1].Result.Err, rs[64].Result.Err)
		}
	}
}

// TestCheckLater checks that a claim may wait for an entry and be checked again, but not after another term.
func TestCheckLater(t *testing.T) {
	b := newBench(t)
	b.commit(b.fly(claimOf(1)))
	e := b.fly(claimOf(2))
	r := claimOf(2)
	check, _ := b.EarlyCheck()
	if !runCheck(check, r) || r.Result.Err != nil {
		t.Errorf("refused because of an entry that may fail: %v", r.Result.Err)
	}
	b.commit(e)
	if !runCheck(check, r) || !errors.Is(r.Result.Err, inventory.ErrSeatsUnavailable) {
		t.Errorf("after the entry: %v", r.Result.Err)
	}
	b.term++
	b.fsm.ApplyBatch([]*raft.Log{{Index: b.sequence + 1, Term: b.term, Type: raft.LogNoop}})
	if runCheck(check, r) {
		t.Error("checked in another term")
	}
}

// TestMark checks that only one caller at a time marks a seat, and that a claim marks all of its seats or none.
func TestMark(t *testing.T) {
	var all wanted
	var one, other Marks
	mark := func(m *Marks, want bool, event uint32, seats ...uint32) {
		t.Helper()
		if m.set(&all, &command.Envelope{Cmd: &shard.Hold{Event: event, Seats: seats}}) != want {
			t.Errorf("seats %v of event %d: want %v", seats, event, want)
		}
	}
	mark(&one, true, 0, 1, 65, 999, inventory.AreaCode(0, 2))
	mark(&other, false, 0, 2, 65)
	mark(&other, true, 0, 2, 66, inventory.AreaCode(0, 2))
	mark(&other, true, 1, 65)
	one.Clear()
	mark(&other, true, 0, 65, 999)
	mark(&one, false, 0, 2)
	mark(&one, true, 0)
}

// TestRefusalsOfAGoroutineThatStoodStill checks that nothing is refused from state that was read before another node
// led, although this replica leads again, and has new evidence, when its goroutine runs on.
func TestRefusalsOfAGoroutineThatStoodStill(t *testing.T) {
	refuse := map[string]func(b *bench) bool{
		"early": func(b *bench) bool { return b.refuseEarly(claimOf(1)) },
		"by the proposer": func(b *bench) bool {
			r := claimOf(1)
			b.refuseLost([]*Request{r})
			return answered(r)
		},
	}
	for name, refuse := range refuse {
		for step := 0; ; step++ {
			b := newBench(t)
			b.commit(b.fly(claimOf(1)))
			steps := 0
			// pause is called after each reading, and lets a whole term of another node pass after one of them.
			pause := func() {
				steps++
				if steps == step {
					b.term += 2
					b.boot += time.Minute
					b.lease.confirm(b.boot)
				}
			}
			leads := b.Proposer.leads
			term := b.Proposer.term
			committed := b.committed
			now := b.bootNow
			b.Proposer.leads = func() bool { defer pause(); return leads() }
			b.Proposer.term = func() uint64 { defer pause(); return term() }
			b.committed = func() uint64 { defer pause(); return committed() }
			b.bootNow = func() time.Duration { defer pause(); return now() }
			refused := refuse(b)
			if step > steps {
				break
			}
			if refused != (step == 0 || step == steps) {
				t.Errorf("%s, pause after step %d of %d: refused %v", name, step, steps, refused)
			}
		}
	}
}
