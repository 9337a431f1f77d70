package continuous

import (
	"context"
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/usherhq/usher/raftfsm/clock"
)

// slowPages is a store whose list has a name on each page, and hangs once.
type slowPages struct {
	Store
	fetched int
}

const pages = 5200 // a busy month

func (s *slowPages) Scan(ctx context.Context, _, after string, visit func(string, time.Time) bool) error {
	for i := range pages {
		if name := fmt.Sprintf("log/%04d", i); name > after {
			s.fetched++
			if s.fetched == pages/2 {
				<-ctx.Done()
			}
			if !clock.Sleep(ctx, 250*time.Millisecond) || !visit(name, time.Time{}) {
				break
			}
		}
	}
	return ctx.Err()
}

func TestLongListFetchesEachPageOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		store := new(slowPages)
		if names, err := (&location{store: store, attempts: 2}).names(t.Context(), logDir); err != nil || len(names) != pages || store.fetched != pages+1 {
			t.Errorf("%d names from %d pages: %v", len(names), store.fetched, err)
		}
	})
}

func TestScrubberReadsWhatWasOverwrittenFirst(t *testing.T) {
	w := &written{objects: map[string][]byte{}}
	s := new(scrubber)
	var all []listed
	for i := range uint64(100 * scrubObjects) {
		all = append(all, listed{fmt.Sprint(i), second(i)})
		w.add(all[i].name, nil, nil)
	}
	rounds := func(bad int) (n int) {
		w.objects[all[bad].name] = nil
		for n = 1; n <= 100; n++ {
			if first, err := s.verify(t.Context(), &location{store: w}, all); isBad(err) && first == bad {
				break
			}
		}
		return n
	}
	if n := rounds(1000); n < 50 || n > 100 {
		t.Errorf("an object that has kept its time was found in round %d", n)
	}
	all[5].modified = second(1e6)
	if rounds(5) != 1 {
		t.Error("an overwritten object was not found at once")
	}
}
