package boxoffice

import (
	"errors"
	"iter"
	"maps"
	"slices"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/network"
)

// This file keeps one network (an IP address or prefix) from filling an event's waiting list. Guests, who are buyers without an
// account, carry the mark of their network, and the guests of one network may make up only a share of the waiting parties. The seats
// offered to them count against the network's share of holds, like any other hold.

// networkShare returns how many parties of one network may wait. It depends on the event's rules for guests and on the list's
// length.
func (w *waitlist) networkShare(e *inventory.Event) network.Share {
	return e.HoldLimits().Guests.Share(uint32(len(w.waiting)), network.LeastEntries)
}

// networkIsFull reports whether a guest's network already has as many waiting parties as it may.
func (w *waitlist) networkIsFull(m network.Mark, e *inventory.Event) bool {
	return uint32(len(w.byNetwork[m.Network()])) >= w.networkShare(e).For(m)
}

// mayBeOffered reports whether the event still sells to the party's guest, and whether the guest's network may hold the seats. The
// caller has ended expired holds.
func (r *partyRecord) mayBeOffered(e *inventory.Event) bool {
	return e.HoldLimits().Guests.Allow(r.Mark) && e.RefuseNetwork(&inventory.Terms{Holder: r.Holder, Mark: r.Mark}, r.Wish.Quantity) == nil
}

// wakeNetworkOf makes the waiting list offer the free seats again if parties wait in the network of a hold that was sold. The sale
// frees no seats, but the network now holds fewer, so parties that were skipped for its limit may get an offer. Holds have no
// network before the cluster version network.Since.
func (w *waitlist) wakeNetworkOf(seats *shard.State, sale shard.Sale) {
	h, known := seats.Event(sale.Event).Hold(sale.Hold)
	if known && len(w.byNetwork[h.Mark().Network()]) > 0 {
		seats.Own(sale.Event).NoteFreed()
	}
}

// indexNetwork lists party n under its network while the party waits. A party with the network 0 is not listed.
func (w *waitlist) indexNetwork(n uint32, r *partyRecord) {
	id := r.Mark.Network()
	if id == 0 {
		return
	}
	if w.byNetwork == nil {
		w.byNetwork = make(map[network.ID][]uint32)
	}
	if r.waits() {
		addTo(w.byNetwork, id, n)
	} else {
		removeFrom(w.byNetwork, id, n)
	}
}

// checkNetworks rebuilds the index by network, and compares it with the stored index.
func (w *waitlist) checkNetworks() error {
	var again waitlist
	for _, n := range w.waiting {
		again.indexNetwork(n, w.get(n))
	}
	if !maps.EqualFunc(again.byNetwork, w.byNetwork, slices.Equal) {
		return errors.New("the parties of networks are not listed as they wait")
	}
	return nil
}

// PartiesByNetwork iterates over the networks with parties that wait for an event, in no order, with the numbers of these parties.
// Callers must neither change nor keep the lists. Read-only.
func (o *Office) PartiesByNetwork(event uint32) iter.Seq2[network.ID, []uint32] {
	return maps.All(o.read(event).waitlist.byNetwork)
}
