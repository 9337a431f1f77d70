//go:build slow

package propose

import (
	"errors"
	"testing"

	"github.com/usherhq/usher/raftfsm/outcome"
)

// TestProposerEndsWithoutAnswers checks that Wait returns, and that callers get an error, if raft ends without a result
// of an entry that was committed but not applied.
func TestProposerEndsWithoutAnswers(t *testing.T) {
	b := newBench(t)
	b.runEnded = make(chan struct{})
	b.submitted = make(chan *entry, 1)
	b.answered = make(chan *entry, 1)
	r := claimOf(1)
	e := b.fly(r)
	f := silentFuture{end: make(chan struct{})}
	e.future = f
	b.stop = make(chan struct{})
	close(b.stop)
	t.Cleanup(func() { close(f.end); b.wg.Wait() })
	b.submitted <- e
	close(b.submitted)
	b.wg.Add(1)
	go b.awaitEntries()
	close(b.runEnded)
	b.Wait()
	<-r.done
	if outcome.Of(r.err) != outcome.Unknown || !errors.Is(r.err, outcome.ErrClosed) {
		t.Errorf("told %v", r.err)
	}
}
