//go:build slow && !race

package waitroom

import "testing"

func TestAllForgedNumbersNeverPanic(t *testing.T) {
	for round := 1; round < 4; round++ {
		forgeNumbers(t, round)
	}
}
