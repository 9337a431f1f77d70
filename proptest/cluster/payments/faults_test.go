//go:build slow

package payments

import (
	"fmt"
	"math/rand/v2"
	"sync"
	"time"

	"github.com/usherhq/usher/internal/fakestripe"
)

// faultyProvider is a provider with many faults. One call in ten gets no response, half of these after they took
// effect. One event in twenty is sent twice, and one in twenty is sent late, even after a short hold
// has expired. It is safe for concurrent use.
type faultyProvider struct {
	mu    sync.Mutex
	rng   *rand.Rand
	hangs int // calls that may still hang; each costs a client ten seconds
	calls map[string]int
}

func newFaultyProvider(seed uint64, hangs int) *faultyProvider {
	return &faultyProvider{rng: rand.New(rand.NewPCG(seed, 6)), hangs: hangs, calls: map[string]int{}}
}

// fault is called before and after each call takes effect.
func (d *faultyProvider) fault(at moment, _ fakestripe.Call) fakestripe.Fault {
	d.mu.Lock()
	defer d.mu.Unlock()
	if at == before {
		d.calls["calls"]++
	}
	if d.rng.IntN(19) > 0 { // called twice for each call: one call in ten is hit
		return fakestripe.Fault{}
	}
	what := "no answer, " + string(at) + " it was done"
	d.calls[what]++
	if d.calls[what]%8 == 0 && d.hangs > 0 {
		d.hangs--
		d.calls["of these, silent until the client left"]++
		return fakestripe.Fault{Kind: fakestripe.Hang}
	}
	return fakestripe.Fault{Kind: fakestripe.Drop, Delay: time.Duration(d.rng.IntN(100)) * time.Millisecond}
}

func (d *faultyProvider) sendings(fakestripe.Event) []time.Duration {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.calls["events"]++
	switch d.calls["events"] % 20 { // by count, so that each kind occurs even if events are few
	case 0:
		d.calls["events sent twice"]++
		return []time.Duration{0, time.Duration(d.rng.IntN(2000)) * time.Millisecond}
	case 10:
		d.calls["events sent late"]++
		return []time.Duration{3*time.Second + time.Duration(d.rng.IntN(3000))*time.Millisecond}
	}
	return []time.Duration{0}
}

// tally describes the faults that occurred. enough returns an error if there were too few of them for the checkouts.
func (d *faultyProvider) tally() string {
	d.mu.Lock()
	defer d.mu.Unlock()
	return fmt.Sprint(d.calls)
}

func (d *faultyProvider) enough(checkouts int) error {
	d.mu.Lock()
	defer d.mu.Unlock()
	for what, least := range map[string]int{
		"no answer, before it was done": checkouts / 20, "no answer, after it was done": checkouts / 20,
		"events sent twice": checkouts / 40, "events sent late": checkouts / 40, "of these, silent until the client left": 1,
	} {
		if d.calls[what] < least {
			return fmt.Errorf("%s: %d of %d checkouts, want %d", what, d.calls[what], checkouts, least)
		}
	}
	return nil
}
