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
	reach := property.Once(
		"request changed", "request withdrawn", "request comes too late", "join replaces a request", "nothing fits", "mail",
		"offer later in an entry", "offer sells a night out", "offer with an invitation", "offer in a channel's line",
		"offer expires", "holder leaves an offer", "offer extends the session", "offer replaced", "snapshot with an offer",
		"budget is used up", "share of the budget is used up", "expiry waits for the next entry",
		"waiting list comes first", "presale moved", "uninvited in a channel's line",
		"admission in use", "idle session ends", "visit reaches the session's end", "snapshot with a bound session",
		"offer extends an idle session", "admission without stock", "slowed pace becomes fixed",
		"takeover in the lobby", "takeover during the draw", "takeover of a request", "takeover of a turn with holds",
		"takeover in a channel's line", "takeover of an invitation", "takeover meets an overdue turn",
		"takeover keeps the holder's ticket", "takeover replaces the holder's ticket",
	)
	property.Seeds(t, 2, 100, reach, func(d property.Dice) (property.Tally, error) { return Play(d, 350) })
}

// FuzzRooms uses the same generators, with a fuzzer that follows code coverage.
func FuzzRooms(f *testing.F) { property.Fuzz(f, NewRun) }
