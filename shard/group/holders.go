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

// An offer must keep to its holder's limit, but a room knows only the holder's hash. So the events of a room that takes requests also
// count seats by that hash. The index is derived, and an offer completes it if needed. This file keeps that from taking long.

// entrantOf returns the function that gives a holder's id in the rooms with a key. It also reverses PendingHolder.
func entrantOf(key waitroom.EntrantKey) func(holder []byte) [16]byte {
	return func(holder []byte) (id [16]byte) {
		if digits, ok := bytes.CutPrefix(holder, []byte(PendingPrefix)); ok && len(digits) == 2*len(id) {
			if _, err := hex.Decode(id[:], digits); err == nil {
				return id
			}
		}
		return waitroom.HashHolder(&key, holder)
	}
}

// IndexHolders indexes some more holders of a room's events. Before the first waitroom.AllowRequests, propose it until Result.More is
// false. It changes no replicated state.
type IndexHolders struct{ Room uint32 }

// holdersInStep is how many holders one IndexHolders hashes.
const holdersInStep = 8192

var opIndexHolders = opcode.Define[IndexHolders](opcode.Op{Number: 227, Since: shard.RequestsVersion})

func (*IndexHolders) Op() *opcode.Op            { return opIndexHolders }
func (c *IndexHolders) Fields(f *fields.Fields) { fields.Fixed32(f, &c.Room) }

// Work implements [opcode.Costly].
func (*IndexHolders) Work() int { return holdersInStep }

// indexHolders indexes up to limit holders of a room's events, and reports whether there may be more.
func (g *Group) indexHolders(room uint32, limit int) (more bool) {
	r := g.Rooms.Room(room)
	if r == nil {
		return false
	}
	info := r.Info(g.Now())
	for _, event := range info.Events {
		inTour := info.Config.PerHolder != 0 && !g.State.Archived(event) // its past nights count too
		if inTour || !(seatsView{g.State}).Over(event, g.Now()) {
			limit -= g.State.Event(event).HashHolders(entrantOf(waitroom.NewEntrantKey(info.Secret)), limit)
		}
	}
	return limit == 0
}

// keepIndexed completes the index of a room that takes requests. Call it when an event may have begun to count its holders anew.
func (g *Group) keepIndexed(room uint32) {
	if _, archived := g.Rooms.Archived(room); !archived && g.Rooms.Room(room).Info(g.Now()).TakesRequests {
		g.indexHolders(room, math.MaxInt)
	}
}
