package inventory

import (
	"errors"
	"testing"
)

func TestTokensRunOut(t *testing.T) {
	d := newDesk(t, 3)
	d.e.era.Base = MaxToken - 1 // possible after restores only: a new event's base is at most MaxToken/2
	if got := d.ok(d.hold(0)).Token; got != MaxToken {
		t.Fatalf("token is %d, want %d", got, uint64(MaxToken))
	}
	if out := d.hold(1); !errors.Is(out.Err, ErrTooManyHolds) || d.e.LastHold() != 1 {
		t.Fatalf("answer is %+v", out)
	}
}

func TestHoldNumbersRunOut(t *testing.T) {
	d := newDesk(t, 3)
	d.e.lastHold = ^uint32(0) // four billion grants are too many for a test
	if out := d.hold(1); !errors.Is(out.Err, ErrTooManyHolds) {
		t.Errorf("answer is %+v", out)
	}
	d.e.lastHold = 0
}

// When the holds of a block ended long ago, the block itself is dropped, not only its pages.
func TestOldBlocksAreDropped(t *testing.T) {
	d := newDesk(t, 2)
	d.grind(holdsInPage*pagesInBlock + 10)
	d.now += Retention
	d.e.Sweep(d.now, 10_000, &Outcome{})
	if d.e.holdBlocks[0] != nil || d.e.holdBlocks[1] == nil {
		t.Fatalf("the blocks are %v", d.e.holdBlocks)
	}
}

// Old answers are dropped page by page, and removed from the index.
func TestOldKeysAreDropped(t *testing.T) {
	d := newDesk(t, 2)
	const n = 3*keysInPage + 7
	for i := range n {
		d.e.Remember(d.now, &Key{Hash: [16]byte{byte(i), 1}}, &Outcome{})
		d.now++
	}
	d.now += Retention - n + 100 // the first 101 are old enough
	for _, step := range []struct{ limit, keys, pages int }{{70, n - 70, 3}, {1000, n - 101, 3}} {
		d.e.Sweep(d.now, step.limit, &Outcome{})
		if d.e.Keys() != step.keys || d.e.keys.index.len() != step.keys || len(d.e.keys.pages) != step.pages {
			t.Fatalf("%d keys, %d indexed, in %d pages, want %+v", d.e.Keys(), d.e.keys.index.len(), len(d.e.keys.pages), step)
		}
	}
}
