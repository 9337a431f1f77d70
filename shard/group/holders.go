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

// A waiting room's offer must keep to the buyer's limit, but the room knows only a hash of the holder, the entrant. So its events
// also count seats by that hash. This index is derived, and an offer completes it if necessary. It is built in advance and in
// small steps, so that no offer takes long.

// IndexHolders is a command that indexes some more holders of a room's events. Before the first waitroom.AllowRequests, propose it
// until Result.More is false. It changes no replicated state.
type IndexHolders struct{ Room uint32 }

const holdersInStep = 8192

var opIndexHolders = opcode.Define[IndexHolders](opcode.Op{Number: 227, Since: shard.RequestsVersion})

func (*IndexHolders) Op() *opcode.Op { return opIndexHolders }

// Fields implements [fields.Value].
func (c *IndexHolders) Fields(f *fields.Fields) { fields.Fixed32(f, &c.Room) }

// Work implements [opcode.Costly].
func (*IndexHolders) Work() int { return holdersInStep }

const allHolders = math.MaxInt

// indexHolders indexes up to limit holders of a room's events.
func (g *Group) indexHolders(room uint32, limit int) (more bool) {
	r := g.Rooms.Room(room)
	if r == nil {
		return false
	}
	info := r.Info(g.Now())
	remaining := limit
	for _, event := range info.Events {
		// If the room's events share one limit per holder, the seats of ended sales count too.
		sharesLimit := info.Config.PerHolder != 0 && !g.State.Archived(event)
		if sharesLimit || !g.seats().Over(event, g.Now()) {
			toEntrant := entrantOf(waitroom.NewEntrantKey(info.Secret))
			remaining -= g.State.Event(event).HashHolders(toEntrant, remaining)
		}
	}
	return remaining == 0
}

// keepIndexed completes the index of a room that takes requests. Call it after an event may have rebuilt its counts of holders,
// as after a change of its limit or a restore.
func (g *Group) keepIndexed(room uint32) {
	if _, archived := g.Rooms.Archived(room); archived {
		return
	}
	if g.Rooms.Room(room).Info(g.Now()).TakesRequests {
		g.indexHolders(room, allHolders)
	}
}

func entrantOf(key waitroom.EntrantKey) func(holder []byte) [16]byte {
	return func(holder []byte) (entrant [16]byte) {
		// The holder of a pending offer spells out its entrant, and is not hashed again.
		digits, isPending := bytes.CutPrefix(holder, []byte(PendingPrefix))
		if isPending && len(digits) == hex.EncodedLen(len(entrant)) {
			if _, err := hex.Decode(entrant[:], digits); err == nil {
				return entrant
			}
		}
		return waitroom.HashHolder(&key, holder)
	}
}
