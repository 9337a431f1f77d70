//go:build slow && !race

package waitroom

import (
	"testing"
)

func TestAllForgedNumbersNeverPanic(t *testing.T) {
	for round := 1; round < 4; round++ {
		forgeNumbers(t, round)
	}
}

func TestEveryFlippedBitIsFound(t *testing.T) {
	b := small(t)
	for at := range b {
		b[at] ^= 1 << (at % 8)
		wantDamaged(t, b, "flipped bit of byte", at)
		b[at] ^= 1<<(at%8) ^ 0xff
		wantDamaged(t, b, "inverted byte", at)
		b[at] ^= 0xff
	}
	thaw(t, b, newStock())
}

func TestEveryTruncationIsFound(t *testing.T) {
	b := small(t)
	for n := range b {
		wantDamaged(t, b[:n], "cut after byte", n)
	}
}

// TestForgedNumbersNeverPanic changes any four bytes of a snapshot, with matching checksums and digest.
// The slow tier has the other three rounds.
func TestForgedNumbersNeverPanic(t *testing.T) { forgeNumbers(t, 0) }
