package group

import (
	"bytes"
	"encoding/hex"
	"math"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/opcode"
	"github.com/usherhq/usher/waitroom"
)

// A waiting room can hold seats for a buyer whose turn has come. Such an offer must keep to the buyer's limit of seats, but the room
// knows only a hash of the holder (the buyer's id), which it calls the entrant. So the events of such a room also count seats by
// that hash, in an index. The index is derived data, and an offer completes it if necessary. This file builds the index in advance
// and in small steps, so that no offer takes long.

// IndexHolders is a command that indexes some more holders of a room's events. Before the first waitroom.AllowRequests, propose it
// until Result.More is false. It changes no replicated state.
type IndexHolders struct{ Room uint32 }

// holdersInStep is how many holders one IndexHolders hashes.
const holdersInStep = 8192

var opIndexHolders = opcode.Define[IndexHolders](opcode.Op{Number: 227, Since: shard.RequestsVersion})

func (*IndexHolders) Op() *opcode.Op { return opIndexHolders }

// Fields lists the command's fields in stored order. The same calls encode for the log or, if f is reading, decode.
func (c *IndexHolders) Fields(f *fields.Fields) { fields.Fixed32(f, &c.Room) }

// Work implements [opcode.Costly].
func (*IndexHolders) Work() int { return holdersInStep }

// allHolders is the limit with which indexHolders completes the index.
const allHolders = math.MaxInt

// indexHolders indexes up to limit holders of a room's events, and reports whether there may be more.
func (g *Group) indexHolders(room uint32, limit int) (more bool) {
	r := g.Rooms.Room(room)
	if r == nil {
		return false
	}
	info := r.Info(g.Now())
	remaining := limit
	for _, event := range info.Events {
		// Index the events that are still on sale. If the room has one limit per holder for all its events, also index those whose
		// sale is over, because their seats count towards that limit. Archived events are skipped.
		sharesLimit := info.Config.PerHolder != 0 && !g.State.Archived(event)
		if sharesLimit || !g.seats().Over(event, g.Now()) {
			toEntrant := entrantOf(waitroom.NewEntrantKey(info.Secret))
			remaining -= g.State.Event(event).HashHolders(toEntrant, remaining)
		}
	}
	return remaining == 0
}

// keepIndexed completes the index of a room in which buyers can request seats. Call it after one of the room's events may have
// rebuilt its counts of holders, as after a change of its limit or a restore.
func (g *Group) keepIndexed(room uint32) {
	if _, archived := g.Rooms.Archived(room); archived {
		return
	}
	if g.Rooms.Room(room).Info(g.Now()).TakesRequests {
		g.indexHolders(room, allHolders)
	}
}

// entrantOf returns the function that maps a holder to its entrant in the rooms that have this key.
func entrantOf(key waitroom.EntrantKey) func(holder []byte) [16]byte {
	return func(holder []byte) (entrant [16]byte) {
		// The holder of an offer that is not accepted yet spells out its entrant in hex after PendingPrefix, and is not hashed again.
		digits, isPending := bytes.CutPrefix(holder, []byte(PendingPrefix))
		if isPending && len(digits) == hex.EncodedLen(len(entrant)) {
			if _, err := hex.Decode(entrant[:], digits); err == nil {
				return entrant
			}
		}
		return waitroom.HashHolder(&key, holder)
	}
}
