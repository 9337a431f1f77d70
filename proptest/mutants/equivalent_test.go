//go:build slow && !race

package main

import (
	"path/filepath"
	"testing"

	"github.com/usherhq/usher/proptest/internal/mutation"
)

// TestWaitlistServedInSmallSteps interrupts the offers to a waiting list after each party.
func TestWaitlistServedInSmallSteps(t *testing.T) {
	accepts(t, suite{name: "boxoffice", dir: "model/boxoffice", tests: "OfficeFromSeeds", batch: 200},
		mutation.Mutant{Dir: "shard/boxoffice", In: "entryWork", Code: "10_000", Becomes: "1"})
}

// TestRoomsDrawnInSmallPieces makes even a small draw take many steps, so that commands come in between.
func TestRoomsDrawnInSmallPieces(t *testing.T) {
	accepts(t, suite{name: "rooms", dir: "model/rooms", tests: "RoomsFromSeeds", batch: 40},
		mutation.Mutant{Dir: "waitroom", In: "scanPiece", Code: "1 << 18", Becomes: "5"},
		mutation.Mutant{Dir: "waitroom", In: "drawPiece", Code: "1 << 16", Becomes: "3"})
}

// accepts checks that a suite passes with equivalent mutants. That is also the control for the mutants that include these changes.
func accepts(t *testing.T, s suite, mutants ...mutation.Mutant) {
	bin := filepath.Join(t.TempDir(), s.name)
	changed, err := openRepository(t).Apply(mutants...)
	if err == nil {
		err = s.build(bin, changed)
	}
	if err != nil {
		t.Fatal(err)
	}
	if failure, err := s.play(bin, "", 0); failure != "" || err != nil {
		t.Fatalf("%.1500s (%v)", failure, err)
	}
}
