package replicas

import (
	"sync"
	"testing"
)

func closedNow(ch <-chan struct{}) bool {
	select {
	case <-ch:
		return true
	default:
		return false
	}
}

func TestSignal(t *testing.T) {
	t.Parallel()
	var m Signal
	m.Raise(3) // nobody waits, so this has no effect
	one := m.Group(3)
	same := m.Group(3)
	other := m.Group(4)
	every := m.AnyGroup()
	if closedNow(one) || closedNow(every) {
		t.Fatal("a raise before the wait woke it")
	}
	m.Raise(3)
	if !closedNow(one) || !closedNow(same) || !closedNow(every) {
		t.Error("who waits was not woken")
	}
	if closedNow(other) || closedNow(m.Group(3)) || closedNow(m.AnyGroup()) {
		t.Error("who waits for something else was woken")
	}
}

// TestSignalLosesNothing: a goroutine that takes the channel, then looks, then waits sees every
// change.
func TestSignalLosesNothing(t *testing.T) {
	t.Parallel()
	const changes, waiters = 2000, 4
	var m Signal
	var mu sync.Mutex
	n := 0
	var wg sync.WaitGroup
	for range waiters {
		wg.Go(func() {
			for {
				ch := m.Group(1)
				mu.Lock()
				seen := n
				mu.Unlock()
				if seen == changes {
					return
				}
				<-ch
			}
		})
	}
	for range changes {
		mu.Lock()
		n++
		mu.Unlock()
		m.Raise(1)
	}
	wg.Wait()
}
