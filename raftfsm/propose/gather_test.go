package propose

import (
	"testing"
	"time"
)

// queue adds claims as Propose does, and reports whether that has woken the proposer.
func (b *bench) queue(t *testing.T, claims int) (woken bool) {
	t.Helper()
	for range claims {
		if err := b.enqueue(claimOf(999)); err != nil {
			t.Fatal(err)
		}
	}
	select {
	case <-b.wake:
		return true
	default:
		return false
	}
}

func TestLoneClaimWaitsForNobody(t *testing.T) {
	b := newBench(t)
	if b.takePending() || !b.queue(t, 1) || !b.takePending() {
		t.Error("the only claim was not taken at once")
	}
}

func TestFewClaimsWaitForTheEntryInFlight(t *testing.T) {
	b := newBench(t)
	b.limit = 10 * commandsToPipeline
	e := b.fly(claimOf(1))
	if b.takePending() || b.queue(t, commandsToPipeline-1) || b.takePending() {
		t.Fatal("too few claims follow an entry in flight")
	}
	if !b.queue(t, 1) || !b.takePending() || len(b.batch) != commandsToPipeline {
		t.Fatalf("enough claims do not follow it: %d were taken", len(b.batch))
	}
	b.queue(t, 2)
	b.commit(e)
	if !b.takePending() || len(b.batch) != 2 {
		t.Errorf("after the entry, %d of 2 claims were taken", len(b.batch))
	}
}

func TestClaimsArePipelinedOverASlowNetwork(t *testing.T) {
	for name, c := range map[string]struct {
		network, commit time.Duration
		pipelined       bool
	}{
		"one node":                {0, 200 * time.Microsecond, false},
		"one rack":                {100 * time.Microsecond, 500 * time.Microsecond, false},
		"zones":                   {time.Millisecond, 1500 * time.Microsecond, true},
		"zones with busy CPUs":    {time.Millisecond, 5 * time.Millisecond, false},
		"regions with busy CPUs":  {10 * time.Millisecond, 15 * time.Millisecond, true},
		"a rack with a slow disk": {100 * time.Microsecond, 10 * time.Millisecond, false},
	} {
		b := newBench(t)
		b.SetNetworkDelay(c.network)
		for range 10 * commitsAveraged {
			b.bottleneck.noteCommit(c.commit)
		}
		b.fly(claimOf(1))
		b.takePending()
		if woken, taken := b.queue(t, 1), b.takePending(); woken != c.pipelined || taken != c.pipelined {
			t.Errorf("%s: woken %v, taken %v", name, woken, taken)
		}
	}
}
