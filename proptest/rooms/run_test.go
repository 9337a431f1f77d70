package rooms

import (
	"testing"

	"pgregory.net/rapid"

	"github.com/usherhq/usher/proptest/chance"
	_ "github.com/usherhq/usher/shard/ballast" // fewer collections
)

// TestRoomsAgainstModel makes random commands, waits, crashes and restores on waiting rooms, a replica and the
// model, and compares everything that can be read after each. To run it for longer:
//
//	go test ./proptest/rooms -run RoomsAgainstModel -rapid.checks=100000
func TestRoomsAgainstModel(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(t *rapid.T) {
		x, err := NewRun(chance.Rapid(t))
		if err != nil {
			t.Fatal(err)
		}
		chance.Repeat(t, x, &x.Dice)
	})
}

// TestRoomsFromSeeds is the same without rapid, with longer runs. It prints the seed of a failure.
func TestRoomsFromSeeds(t *testing.T) {
	t.Parallel()
	chance.Seeds(t, 3, 25, nil, func(d chance.Dice) (chance.Tally, error) { return nil, Play(d, 300) })
}

// FuzzRooms uses the same generators, with a fuzzer that follows code coverage.
func FuzzRooms(f *testing.F) {
	for i := range 8 {
		f.Add([]byte{byte(i), 3, 20, 0, 1, 2, byte(i * 7), 9, 1, 0, 4, 4, 11, 2, byte(i * 3), 7, 5, 1, 1, 0, 14, 2, 19, 1, 8, 1, 6})
	}
	f.Fuzz(func(t *testing.T, b []byte) {
		d := &chance.FuzzDice{Bytes: b}
		x, err := NewRun(d)
		if err == nil {
			err = d.Repeat(chance.Stepper(x))
		}
		if err == nil {
			err = x.Thaw()
		}
		if err != nil {
			t.Fatal(err)
		}
	})
}
