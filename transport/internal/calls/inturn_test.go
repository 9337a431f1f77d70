package calls

import (
	"sync"
	"testing"
)

// Every step blocks until all have begun, so the test ends only if no step waits for another.
func TestBlockedStepsDelayNoOthers(t *testing.T) {
	for _, n := range []int{0, 1, 2, 65, maxBatch} {
		var begun sync.WaitGroup
		begun.Add(n)
		calls := make([]int, n)
		inTurn(n, func(i int) {
			begun.Done()
			begun.Wait()
			calls[i]++
		})
		for i, count := range calls {
			if count != 1 {
				t.Errorf("step %d of %d has run %d times", i, n, count)
			}
		}
	}
}
