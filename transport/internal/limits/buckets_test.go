package limits

import (
	"math/rand/v2"
	"testing"
	"time"
)

func TestBucketsGrowWithoutForgetting(t *testing.T) {
	b := newBuckets()
	for round := range 2 {
		ids := rand.NewPCG(1, 2)
		for i := range 20_000 {
			if wait := b.take(ids.Uint64(), 0, time.Second, time.Second); (wait > 0) != (round == 1) {
				t.Fatalf("call %d of caller %d must wait %v", round, i, wait)
			}
		}
	}
	rows := 0
	for i := range b {
		rows += len(b[i].rows)
	}
	if rows > len(b)*maxRows/8 {
		t.Errorf("20,000 buckets take %d rows", rows)
	}
}
