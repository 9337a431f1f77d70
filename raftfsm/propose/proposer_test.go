package propose

import (
	"context"
	"crypto/sha256"
	"errors"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"github.com/usherhq/usher/raftfsm/clock"
	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/raftfsm/command/commandtest"
	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/raftfsm/machine"
	"github.com/usherhq/usher/raftfsm/outcome"
	"github.com/usherhq/usher/raftfsm/testkit"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/seating"
	"github.com/usherhq/usher/waitroom"
)

// deadFuture is a raft future with the result err.
type deadFuture struct{ err error }

func (f deadFuture) Error() error  { return f.err }
func (f deadFuture) Index() uint64 { return 1 }
func (f deadFuture) Response() any { return nil }

// bench is a proposer without raft and without goroutines: the test calls its steps itself.
// Its state has one event of 1,000 seats.
type bench struct {
	*Proposer
	boot  time.Duration
	leads bool
	term  uint64
	ahead uint64 // number of entries that are committed but not applied
	ended <-chan struct{}
}

type noObserver struct{}

func (noObserver) Refused(int)                   {}
func (noObserver) Entry(int, int)                {}
func (noObserver) Answered(time.Duration, error) {}

func newBench(t *testing.T) *bench {
	t.Helper()
	m := machine.NewSeats()
	return newBenchOf(t, m, m.State)
}

// newBenchOf returns a bench with machine m, which applies commands to the seats s.
func newBenchOf(t *testing.T, m machine.Machine, s *shard.State) *bench {
	t.Helper()
	clock := clock.NewLogical(testkit.NewClock(), 0)
	results := machine.NewResultTable(7)
	f := machine.NewFSM(machine.FSMConfig{Group: 1, Clock: clock, Results: results, Machine: m, OnHalt: func(err error) { t.Error(err) }})
	b := &bench{boot: time.Hour, leads: true, ended: t.Context().Done()}
	b.Proposer = &Proposer{
		leads: func() bool { return b.leads }, term: func() uint64 { return b.term }, committed: func() uint64 { return f.Applied() + b.ahead }, fsm: f, clock: clock,
		bootNow: func() time.Duration { return b.boot }, began: func() time.Duration { return b.boot }, lease: newLease(time.Second, 0),
		entries: results, limit: 100, wakeAt: 1, observer: noObserver{},
		wake: make(chan struct{}, 1), claimed: make(map[uint32]*claims),
	}
	b.earlyCredit.Store(maxEarlyCredit)

	sum := [32]byte{1}
	if err := s.PutChart(&shard.ChartChunk{Sum: sum, Blob: sha256.Sum256([]byte("c")), Seats: 1000, Size: 1, Data: []byte("c")}); err != nil {
		t.Fatal(err)
	}
	var out command.Result
	s.Apply(s.Advance(clock.Now()), &shard.CreateEvent{ID: "e", Chart: sum}, &out.Result)
	if out.Err != nil {
		t.Fatal(out.Err)
	}
	return b
}

func claimOf(seats ...uint32) *Request {
	r := NewRequest()
	r.Cmd = &shard.Hold{Seats: append(r.Seats(len(seats))[:0], seats...), TTL: 60_000, Holder: []byte("ann")}
	return r
}

// fly puts requests into an entry in flight, as submit does, but does not pass it to raft.
func (b *bench) fly(rs ...*Request) *entry {
	e := b.buildEntry(slices.Clone(rs))
	if e == nil {
		return nil
	}
	b.sequence++
	_, results := e.encode(command.Head{Stamp: b.clock.Stamp(), Origin: 7, Sequence: b.sequence})
	b.entries.Put(e.head.Sequence, results)
	b.inFlight = append(b.inFlight, e)
	return e
}

// commit applies an entry and answers its requests, as raft and awaitEntries do.
func (b *bench) commit(e *entry) {
	data, _ := e.encode(e.head)
	b.fsm.ApplyBatch([]*raft.Log{{Index: b.sequence, Type: raft.LogCommand, Data: data}})
	e.proposed = b.boot
	b.settle(e, deadFuture{})
}

// settle does what awaitEntries does, for one entry.
func (b *bench) settle(e *entry, f raft.ApplyFuture) {
	e.future = f
	b.submitted = make(chan *entry, 1)
	b.answered = make(chan *entry, 1)
	b.stop = make(chan struct{})
	b.submitted <- e
	close(b.submitted)
	b.wg.Add(1)
	b.awaitEntries()
	b.finishEntry(<-b.answered)
}

func answered(r *Request) bool { return len(r.done) == 1 }

// TestProposerParksLosers checks that a claim of a seat that an entry in flight also claims is answered after that
// entry, from the state it led to.
func TestProposerParksLosers(t *testing.T) {
	b := newBench(t)
	win := claimOf(1, 2)
	lose := claimOf(2, 3)
	other := claimOf(4)
	e := b.fly(win, lose, other)
	if len(e.requests) != 2 || len(e.parked) != 1 || e.parked[0] != lose {
		t.Fatalf("entry has %d requests and %d parked", len(e.requests), len(e.parked))
	}
	late := claimOf(1)
	if b.fly(late) != nil || len(e.parked) != 2 {
		t.Fatal("a claim of a seat in flight was not parked")
	}
	b.commit(e)
	if !answered(win) || win.Result.Err != nil || !answered(other) || answered(lose) || answered(late) {
		t.Fatalf("after the entry: %v %v %v", win.Result.Err, answered(lose), answered(late))
	}
	if !slices.Equal(b.pending, []*Request{lose, late}) {
		t.Fatalf("%d pending, want the two that were parked, in order", len(b.pending))
	}
	// The entry is fresh evidence, so both claims are refused from memory. With older evidence one
	// would go through the log.
	batch := slices.Clone(b.pending)
	if b.fly(batch...) != nil || !answered(lose) || !answered(late) {
		t.Fatal("with fresh evidence both are refused from memory")
	}
	if !errors.Is(lose.Result.Err, inventory.ErrSeatsUnavailable) || len(lose.Result.Conflicts) != 1 || lose.Result.Conflicts[0].Seat != 2 {
		t.Errorf("loser was told %v %+v", lose.Result.Err, lose.Result.Conflicts)
	}
}

// TestProposerRefusesByAllThatIsCommitted checks that no claim is refused from state that lacks a committed release,
// because the buyer may have seen the free seat on a follower.
func TestProposerRefusesByAllThatIsCommitted(t *testing.T) {
	b := newBench(t)
	b.commit(b.fly(claimOf(1)))
	release := NewRequest()
	release.Cmd = &shard.Release{Hold: 1}
	e := b.fly(release)
	b.ahead = 1
	r := claimOf(1)
	if b.refuseEarly(r) {
		t.Error("refused at the door by a state that is behind")
	}
	if b.fly(r) != nil || answered(r) {
		t.Fatalf("not left until the release is applied: %v", r.Result.Err)
	}
	b.commit(e) // a later entry is committed too, but claims that came before it need not wait for it
	if !answered(release) || release.Result.Err != nil || !slices.Equal(b.pending, []*Request{r}) {
		t.Fatalf("%d pending after the release: %v", len(b.pending), release.Result.Err)
	}
	b.commit(b.fly(b.pending...))
	if !answered(r) || r.Result.Err != nil {
		t.Errorf("the seat is free, and who claims it is told %v", r.Result.Err)
	}

	b.pending = nil
	e = b.fly(claimOf(2))
	loser := claimOf(1)
	if b.fly(loser) != nil || answered(loser) {
		t.Fatal("refused by a state that is behind")
	}
	b.commit(e)
	if b.fly(b.pending...) != nil || !answered(loser) || !errors.Is(loser.Result.Err, inventory.ErrSeatsUnavailable) {
		t.Errorf("when all that was committed before is applied it is told %v", loser.Result.Err)
	}
}

// TestProposerHalted checks that a halted replica refuses no claims from its state, because its last entry may be half
// applied.
func TestProposerHalted(t *testing.T) {
	b := newBench(t)
	b.commit(b.fly(claimOf(1)))
	err := errors.New("corrupt")
	b.fsm.HaltQuietly(err)
	loser := claimOf(1)
	b.refuseLost([]*Request{loser})
	if answered(loser) {
		t.Error("refused by a state that has halted")
	}
}

// TestProposerRefusesOnlyWithEvidence tests refusals with evidence of different ages.
func TestProposerRefusesOnlyWithEvidence(t *testing.T) {
	t.Parallel()
	b := newBench(t)
	b.commit(b.fly(claimOf(1)))
	for _, c := range []struct {
		age    time.Duration
		refuse int // how many of three lost claims are refused from memory
	}{{0, 3}, {449 * time.Millisecond, 3}, {451 * time.Millisecond, 2}, {899 * time.Millisecond, 2}, {901 * time.Millisecond, 0}} {
		b.lease.forget(0)
		b.lease.confirm(b.boot)
		at := b.boot
		b.boot += c.age
		losers := []*Request{claimOf(1), claimOf(1), claimOf(1)}
		e := b.fly(losers...)
		told := 0
		for _, r := range losers {
			if answered(r) {
				told++
			}
		}
		if told != c.refuse {
			t.Errorf("evidence of age %v: %d of 3 were refused from memory, want %d", c.age, told, c.refuse)
		}
		b.boot = at
		if e != nil {
			b.commit(e)
			for len(b.pending) > 0 {
				rs := b.pending
				b.pending = nil
				if e := b.fly(rs...); e != nil {
					b.commit(e)
				}
			}
		}
	}
	b.lease.confirm(b.boot)
	b.lease.suspend()
	if r := claimOf(1); b.fly(r) == nil || answered(r) {
		t.Error("refused from memory during a transfer")
	}
	b.lease.resume(0)
	b.lease.confirm(b.boot)
	b.leads = false
	r := claimOf(1)
	b.fly(r)
	if answered(r) { // it is parked on the entry in flight
		t.Error("refused from memory by who leads no more")
	}
}

// TestProposerFailedEntry checks that the callers of a failed entry get the error, and that claims parked on it are
// tried again and not refused.
func TestProposerFailedEntry(t *testing.T) {
	b := newBench(t)
	first, second := claimOf(1), claimOf(1)
	e := b.fly(first, second)
	b.settle(e, deadFuture{raft.ErrLeadershipLost})
	if !answered(first) || outcome.Of(first.err) != outcome.Unknown || !errors.Is(first.err, outcome.ErrNoQuorum) {
		t.Errorf("first was told %v", first.err)
	}
	if answered(second) || len(b.pending) != 1 {
		t.Fatal("the parked claim was answered by a failure that is not its own")
	}
	if e := b.fly(second); e == nil || len(e.requests) != 1 {
		t.Error("the parked claim does not go into the next entry")
	}
}

func TestFailureOutcomes(t *testing.T) {
	for err, want := range map[error]struct {
		outcome outcome.Outcome
		is      error
	}{
		raft.ErrNotLeader:                    {outcome.NotApplied, outcome.ErrNotLeader},
		raft.ErrLeadershipTransferInProgress: {outcome.NotApplied, outcome.ErrNoQuorum},
		raft.ErrEnqueueTimeout:               {outcome.NotApplied, outcome.ErrNoQuorum},
		raft.ErrLeadershipLost:               {outcome.Unknown, outcome.ErrNoQuorum},
		raft.ErrAbortedByRestore:             {outcome.Unknown, outcome.ErrNoQuorum},
		raft.ErrRaftShutdown:                 {outcome.Unknown, outcome.ErrClosed},
		errors.New("disk full"):              {outcome.Unknown, outcome.ErrHalted},
		outcome.ErrHalted:                    {outcome.Unknown, outcome.ErrHalted},
	} {
		got := failure(err)
		if got.Outcome != want.outcome || !errors.Is(got, want.is) {
			t.Errorf("%v means %v", err, got)
		}
	}
}

// TestProposerCancel checks that a caller that stops waiting gets NotApplied if its request has not been taken yet, and
// else Unknown.
func TestProposerCancel(t *testing.T) {
	b := newBench(t)
	ctx, cancel := context.WithCancel(context.Background())
	cancel()
	r := claimOf(1)
	if err := b.Propose(ctx, r); outcome.Of(err) != outcome.NotApplied || !errors.Is(err, context.Canceled) || len(b.pending) != 0 {
		t.Errorf("cancelled before: %v", err)
	}
	for _, taken := range []bool{false, true} {
		ctx, cancel := context.WithCancel(context.Background())
		r := claimOf(2)
		err := make(chan error)
		go func() { err <- b.Propose(ctx, r) }()
		<-b.wake
		rs := b.pending
		b.pending = nil
		b.queued = 0
		if taken {
			b.fly(rs...)
		}
		cancel()
		want := outcome.NotApplied
		if taken {
			want = outcome.Unknown
		}
		if got := <-err; outcome.Of(got) != want || !errors.Is(got, context.Canceled) {
			t.Errorf("taken %v: %v", taken, got)
		}
		if !taken {
			if b.fly(rs...) != nil {
				t.Error("a request whose caller was told \"not applied\" went into an entry")
			}
		}
		r.Free()
		if again := NewRequest(); again == r {
			t.Error("a request that the proposer may still hold was given out again")
		}
	}
}

// TestProposerOverload checks that Config.Limit counts all waiting requests, including parked ones.
func TestProposerOverload(t *testing.T) {
	b := newBench(t)
	b.limit = 10
	var wg sync.WaitGroup
	defer wg.Wait()
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	refused := make(chan error, 100)
	for range 10 {
		wg.Go(func() {
			if err := b.Propose(ctx, claimOf(1)); errors.Is(err, outcome.ErrOverload) {
				refused <- err
			}
		})
	}
	testkit.Eventually(t, "ten requests", func() bool { b.mu.Lock(); defer b.mu.Unlock(); return len(b.pending) == 10 })
	b.mu.Lock()
	rs := b.pending
	b.pending = nil
	b.mu.Unlock()
	if e := b.fly(rs...); len(e.parked) != 9 {
		t.Fatalf("%d parked", len(e.parked))
	}
	err := b.Propose(ctx, claimOf(1))
	if !errors.Is(err, outcome.ErrOverload) || outcome.Of(err) != outcome.NotApplied {
		t.Errorf("the eleventh was told %v", err)
	}
	if len(refused) != 0 {
		t.Error("one of the first ten was refused")
	}
}

// TestProposerForgetsClaims checks that the marks of claimed seats use memory only while there are entries in flight.
func TestProposerForgetsClaims(t *testing.T) {
	b := newBench(t)
	b.lease.suspend() // otherwise all claims but the first would be refused from memory
	for event := range uint32(1000) {
		r := claimOf(seating.MaxSeats-1, seating.MaxSeats, ^uint32(0))
		r.Cmd.(*shard.Hold).Event = event
		b.commit(b.fly(r))
	}
	if len(b.claimed) > claimsKept {
		t.Errorf("%d bitmaps are kept after all has landed", len(b.claimed))
	}
}

// TestEntryFailsWhileApplied tests a leader that has lost its leadership: raft fails the entry while
// the state machine applies it, because the new leader has committed it. The proposer reuses the entry
// at once, and its next callers must not get the results of the earlier ones.
func TestEntryFailsWhileApplied(t *testing.T) {
	seats := machine.NewSeats()
	slow := &slowMachine{Machine: seats, begun: make(chan struct{}), goOn: make(chan struct{})}
	b := newBenchOf(t, slow, seats.State)
	e := b.fly(claimOf(1), claimOf(2), claimOf(3))
	data := command.End(slices.Clone(e.data), e.head)
	applied := make(chan struct{})
	go func() {
		b.fsm.ApplyBatch([]*raft.Log{{Index: 1, Type: raft.LogCommand, Data: data}})
		close(applied)
	}()
	<-slow.begun
	b.settle(e, deadFuture{raft.ErrLeadershipLost})
	e.results = make([]command.Result, 3)
	close(slow.goOn)
	<-applied
	for i := range e.results {
		if e.results[i].Number != 0 {
			t.Errorf("result %d of the entry's next use is hold %d of its last", i, e.results[i].Number)
		}
	}
}

// slowMachine blocks at its first command, until goOn is closed.
type slowMachine struct {
	machine.Machine
	once        sync.Once
	begun, goOn chan struct{}
}

func (m *slowMachine) Apply(now int64, c *command.Envelope, out *command.Result) bool {
	m.once.Do(func() { close(m.begun); <-m.goOn })
	return m.Machine.Apply(now, c, out)
}

// TestProposeRefusesWhatDoesNotFit checks that a command whose encoding would be truncated is refused. In the log it
// would halt every replica.
func TestProposeRefusesWhatDoesNotFit(t *testing.T) {
	b := newBench(t)
	long := make([]byte, 256)
	for name, c := range map[string]command.Envelope{
		"block of 65,536 seats": {Cmd: &shard.Block{Seats: make([]uint32, 1<<16)}},
		"hold of 65,536 seats":  {Cmd: &shard.Hold{Seats: make([]uint32, 1<<16)}},
		"long holder":           {Cmd: &shard.Hold{Holder: make([]byte, inventory.MaxHolderLen+1)}},
		"long TTL":              {Cmd: &shard.Hold{TTL: 1 << 32}},
		"long reason":           {Cmd: &shard.Block{Reason: long}},
		"long payment":          {Cmd: &shard.Book{Payment: long}},
		"large chunk":           {Cmd: &shard.ChartChunk{Data: make([]byte, command.MaxEntry)}},
		"long event id":         {Cmd: &shard.CreateEvent{ID: string(long)}},
		"large settings":        {Cmd: &directory.PlaceEvent{Create: shard.CreateEvent{Meta: make([]byte, command.MaxEntry)}}},
		"long series":           {Cmd: &directory.PlaceEvent{Series: string(long)}},
		"a room's long id":      {Cmd: &waitroom.OpenRoom{ID: string(long)}},
		"a tier's long name":    {Cmd: &waitroom.OpenRoom{Config: waitroom.Config{Tiers: []waitroom.Tier{{Name: string(long)}}}}},
		"many tiers":            {Cmd: &waitroom.OpenRoom{Config: waitroom.Config{Tiers: make([]waitroom.Tier, 17)}}},
		"many entrants":         {Cmd: &waitroom.Join{Entrants: make([]waitroom.Entrant, waitroom.MaxJoin+1)}},
		"a room's long reason":  {Cmd: &waitroom.Set{Reason: string(long)}},
		"no method":             {Cmd: &shard.Pay{}},
		"a long method":         {Cmd: &shard.Pay{Method: make([]byte, shard.MaxMethodLen+1)}},
		"long options":          {Cmd: &shard.Pay{Method: []byte("m"), Options: make([]byte, shard.MaxOptionsLen+1)}},
		"many parts":            {Cmd: &shard.Pay{Method: []byte("m"), Parts: make([]int64, shard.MaxAmounts+1)}},
		"a grace before now":    {Cmd: &shard.Pay{Method: []byte("m"), Grace: -1}},
		"a long grace":          {Cmd: &shard.Pay{Method: []byte("m"), Grace: inventory.MaxTTL + 1}},
		"no word":               {Cmd: &shard.Settle{}},
		"an unknown word":       {Cmd: &shard.Settle{Word: shard.ReportRefundAccepted + 1}},
		"a long payment's id":   {Cmd: &shard.Settle{Word: 1, Payment: long}},
		"a word's long reason":  {Cmd: &shard.Settle{Word: 1, Reason: long}},
		"1,001 seats back":      {Cmd: &shard.CancelSeats{Seats: make([]uint32, seating.MaxSeatsPerHold+1)}},
		"a subscriber of zeros": {Cmd: &shard.Deliver{Seq: 1}},
		"ended by nobody":       {Cmd: &shard.EndPayment{Reason: []byte("so")}},
		"nobody refuses":        {Cmd: &shard.SetAside{Seq: 1, Step: shard.AsideSet}},
		"aside in no step":      {Cmd: &shard.SetAside{Subscriber: [16]byte{1}, Seq: 1}},
		"a pass and no word":    {Cmd: &shard.Hold{Lease: true}, Admission: waitroom.TicketRef{Ticket: 1}},
		"a pass in short":       {Cmd: &shard.Hold{}, Admission: waitroom.TicketRef{Ticket: 1}},
		"a pass to book":        {Cmd: &shard.Book{}, Admission: waitroom.TicketRef{Room: 1}},
		"no command":            {},
		"only for snapshots":    {Cmd: &directory.AuditChunk{}},
	} {
		r := NewRequest()
		r.Envelope = c
		ctx, cancel := context.WithTimeout(t.Context(), 10*time.Second) // for a command that is wrongly accepted: nothing answers it
		err := b.Propose(ctx, r)
		cancel()
		if err != nil || !errors.Is(r.Result.Err, inventory.ErrBadRequest) {
			t.Errorf("%s: %v, %v", name, err, r.Result.Err)
		}
	}
	if len(b.pending) != 0 {
		t.Errorf("%d of them are pending", len(b.pending))
	}
}

// silentFuture is a raft future without a result until the test ends.
type silentFuture struct {
	raft.ApplyFuture
	end chan struct{}
}

func (f silentFuture) Error() error {
	<-f.end
	return raft.ErrRaftShutdown
}

// TestCloseWaitsForEntries checks that raft is not shut down under an entry that is about to complete.
func TestCloseWaitsForEntries(t *testing.T) {
	b := newBench(t)
	b.stop = make(chan struct{})
	b.submitted = make(chan *entry, 1)
	b.answered = make(chan *entry, 1)
	r := claimOf(1)
	e := b.fly(r)
	f := silentFuture{end: make(chan struct{})}
	e.future = f
	b.submitted <- e
	close(b.submitted)
	b.wg.Add(1)
	go b.awaitEntries()
	go func() { <-b.stop; close(f.end) }()
	b.Close()
	if !answered(r) {
		t.Error("the entry is still in flight")
	}
}

// TestCloseFailsParkedClaims checks that parked claims get their error if entries complete while the proposer stops.
func TestCloseFailsParkedClaims(t *testing.T) {
	for range 100 { // select chooses at random among the cases that are ready
		b := newBench(t)
		b.submitted = make(chan *entry, entriesInFlight)
		b.answered = make(chan *entry, entriesInFlight)
		b.stop = make(chan struct{})
		close(b.stop)
		var parked []*Request
		for seat := range uint32(entriesInFlight) {
			parked = append(parked, claimOf(seat))
			e := b.fly(claimOf(seat), parked[seat])
			e.future = deadFuture{raft.ErrRaftShutdown}
			b.submitted <- e
		}
		close(b.submitted)
		b.wg.Add(1)
		b.awaitEntries()
		for len(b.answered) > 0 { // as run does, if it sees the entries before stop
			b.finishEntry(<-b.answered)
		}
		b.failQueued(outcome.ErrClosed)
		for i, r := range parked {
			if !answered(r) || outcome.Of(r.err) != outcome.NotApplied {
				t.Fatalf("the claim parked on entry %d: completed %v, error %v", i, answered(r), r.err)
			}
		}
	}
}

// TestLargestEntry checks that entries never exceed command.MaxEntry, even with the largest commands.
func TestLargestEntry(t *testing.T) {
	b := newBench(t)
	b.limit = 1 << 20
	var rs []*Request
	for range 8 {
		r := NewRequest()
		r.Envelope = command.Envelope{Cmd: &shard.Block{Seats: make([]uint32, inventory.MaxBlockSeats), Reason: make([]byte, inventory.MaxReasonLen), Key: inventory.Key{Hash: [16]byte{1}}}}
		if !commandtest.Fits(r.Envelope) || len(command.AppendCommand(nil, &r.Envelope)) > command.MaxCommand {
			t.Fatalf("a command of %d bytes", len(command.AppendCommand(nil, &r.Envelope)))
		}
		rs = append(rs, r)
	}
	e := b.fly(rs...)
	if len(e.data) > command.MaxEntry || len(e.requests) != 2 || len(b.pending) != 6 {
		t.Errorf("%d bytes, %d commands, %d pending", len(e.data), len(e.requests), len(b.pending))
	}
}

// TestFreedRequestHasNoAdmission checks that a request from the pool has no admission of an earlier caller.
func TestFreedRequestHasNoAdmission(t *testing.T) {
	q := NewRequest()
	q.Envelope = command.Envelope{Cmd: &shard.Hold{Seats: []uint32{2}, Admitted: true}, Admission: waitroom.TicketRef{Ticket: 1}}
	q.Free()
	if q.Admission != (waitroom.TicketRef{}) {
		t.Error("a request that was given back keeps its admission")
	}
}
