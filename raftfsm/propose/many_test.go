package propose

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/usherhq/usher/raftfsm/outcome"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/seating"
)

func wantOutcome(t *testing.T, what string, r *Request, err error, became outcome.Outcome) {
	t.Helper()
	if got := r.Err(); !errors.Is(got, err) || outcome.Of(got) != became {
		t.Errorf("%s: %v (%v), want %v (%v)", what, got, outcome.Of(got), err, became)
	}
}

// TestBatchWithdrawn checks that a caller who stops waiting for a batch learns of each request what became of it.
func TestBatchWithdrawn(t *testing.T) {
	for name, end := range map[string]struct {
		err   error
		await func(*Batch)
	}{
		"context": {context.Canceled, func(many *Batch) {
			ctx, cancel := context.WithCancel(t.Context())
			time.AfterFunc(time.Millisecond, cancel)
			many.Await(ctx, nil)
		}},
		"deadlines": {context.DeadlineExceeded, func(many *Batch) {
			now := time.Now()
			many.Await(t.Context(), []time.Time{now, now.Add(time.Millisecond), now.Add(2 * time.Millisecond)})
		}},
	} {
		b := newBench(t)
		done := claimOf(1)
		flying := claimOf(2)
		queued := claimOf(3)
		many := NewBatch([]*Request{done, flying, queued})
		b.ProposeMany(many)
		if len(b.pending) != 3 || b.outstanding.Load() != 3 {
			t.Fatalf("%s: %d pending, %d in progress", name, len(b.pending), b.outstanding.Load())
		}
		b.pending = nil
		b.commit(b.fly(done))
		late := b.fly(flying)
		end.await(many)
		if done.Err() != nil {
			t.Errorf("%s: %v for a claim that was answered", name, done.Err())
		}
		wantOutcome(t, name+", in flight", flying, end.err, outcome.Unknown)
		wantOutcome(t, name+", queued", queued, end.err, outcome.NotApplied)
		if b.outstanding.Load() != 0 || queued.Take() {
			t.Errorf("%s: %d are still in progress, or a withdrawn request can be taken", name, b.outstanding.Load())
		}
		b.commit(late)
	}
}

// TestBatchRefused checks that each request of a batch is checked, and that those beyond the limit are refused.
func TestBatchRefused(t *testing.T) {
	b := newBench(t)
	b.limit = 2
	large := claimOf(make([]uint32, seating.MaxSeatsPerHold+1)...)
	rs := []*Request{large, claimOf(1), claimOf(2), claimOf(3)}
	many := NewBatch(rs)
	b.ProposeMany(many)
	if len(b.pending) != 1 {
		t.Fatalf("%d are pending", len(b.pending))
	}
	b.commit(b.fly(b.pending...))
	many.Await(t.Context(), nil)
	if large.Err() != nil || !errors.Is(large.Result.Err, inventory.ErrBadRequest) || rs[1].Err() != nil || rs[1].Result.Err != nil {
		t.Errorf("%v %v, %v", large.Err(), large.Result.Err, rs[1].Err())
	}
	for _, r := range rs[2:] {
		wantOutcome(t, "beyond the limit", r, outcome.ErrOverload, outcome.NotApplied)
	}

	b.stopTaking(outcome.ErrClosed)
	many = NewBatch([]*Request{claimOf(4)})
	b.ProposeMany(many)
	many.Await(t.Context(), nil)
	wantOutcome(t, "closed", many.Requests[0], outcome.ErrClosed, outcome.NotApplied)
}

// TestBatchLeftWhileAnswered: a caller whose time is up frees a request that is being answered at that moment, and
// another one gets it from the pool. The result must not reach that one.
func TestBatchLeftWhileAnswered(t *testing.T) {
	left, leave := context.WithCancel(t.Context())
	leave()
	for range 5_000 {
		r := NewRequest()
		many := NewBatch([]*Request{r})
		r.Take()
		answered := make(chan struct{})
		go func() {
			r.Finish(nil)
			close(answered)
		}()
		many.Await(left, nil)
		r.Free()
		next := NewRequest()
		<-answered
		if len(next.done) > 0 {
			t.Fatal("a request that was not proposed yet is answered")
		}
		next.Free()
	}
}

// TestRequestAgain checks that a request that may have been applied stays so, whatever becomes of its repetition.
func TestRequestAgain(t *testing.T) {
	b := newBench(t)
	b.leads = false
	r := claimOf(1)
	for _, failed := range []outcome.Outcome{outcome.NotApplied, outcome.Unknown, outcome.NotApplied} {
		many := NewBatch([]*Request{r})
		b.ProposeMany(many)
		b.pending = nil
		b.failAll(many.Requests, &outcome.Error{Outcome: failed, Err: outcome.ErrNoQuorum})
		many.Await(t.Context(), nil)
		want := failed
		if r.mayBeApplied {
			want = outcome.Unknown
		}
		wantOutcome(t, "repeated", r, outcome.ErrNoQuorum, want)
		r.Again()
	}
	if !r.mayBeApplied || !r.IsClaim() {
		t.Errorf("%+v", r)
	}
}
