package rooms

import (
	"testing"

	"github.com/usherhq/usher/proptest/internal/property"
	_ "github.com/usherhq/usher/shard/ballast" // fewer collections
)

// TestRoomsAgainstModel makes random commands, waits, crashes and restores on waiting rooms, a replica and the
// model, and compares everything that can be read after each. To run it for longer:
//
//	go test ./proptest/model/rooms -run RoomsAgainstModel -rapid.checks=100000
func TestRoomsAgainstModel(t *testing.T) {
	t.Parallel()
	property.Check(t, NewRun)
}

// TestRoomsFromSeeds is the same without rapid, with longer runs. It prints the seed of a failure.
func TestRoomsFromSeeds(t *testing.T) {
	t.Parallel()
	property.Seeds(t, 2, 100, nil, func(d property.Dice) (property.Tally, error) { return nil, Play(d, 300) })
}

// FuzzRooms uses the same generators, with a fuzzer that follows code coverage.
func FuzzRooms(f *testing.F) { property.Fuzz(f, NewRun) }
