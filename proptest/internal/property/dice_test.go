package property

import (
	"bytes"
	"testing"
)

// TestFuzzDiceRepeatEnds checks that a long input makes no more than fuzzSteps steps, and that the dice then
// return zeros.
func TestFuzzDiceRepeatEnds(t *testing.T) {
	d := &FuzzDice{Bytes: bytes.Repeat([]byte{7}, 10*fuzzSteps)}
	steps := 0
	err := d.Repeat(func() error {
		steps++
		d.Roll(10)
		return nil
	})
	if n := d.Roll(10); err != nil || steps != fuzzSteps || n != 0 {
		t.Errorf("%d steps, want %d; then %d was rolled, want 0; error: %v", steps, fuzzSteps, n, err)
	}
}
