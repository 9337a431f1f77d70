//go:build slow && !race

package rooms

import (
	"testing"

	"github.com/usherhq/usher/proptest/plant"
)

func TestRoomBugsAreNoticed(t *testing.T) {
	t.Parallel()
	plant.MustNoticeBug(t, "-rooms", "-seeds", "2000")
}

func TestBugsCanBePlanted(t *testing.T) {
	t.Parallel()
	plant.MustCompile(t)
}

// TestRoomsDrawnInSmallPieces makes even a small draw take many steps, so that commands come in between.
// That is no bug, so the comparison must find none.
func TestRoomsDrawnInSmallPieces(t *testing.T) {
	t.Parallel()
	plant.MustPass(t, []plant.Bug{
		{Folder: "waitroom", In: "scanPiece", Code: "1 << 18", Becomes: "5"},
		{Folder: "waitroom", In: "drawPiece", Code: "1 << 16", Becomes: "3"},
	}, "-rooms", "-seeds", "40")
}
