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

// The guests of one network may make up only a share of the waiting parties, so that they cannot fill the list.

func (w *waitlist) networkShare(e *inventory.Event) network.Share {
	return e.HoldLimits().Guests.Share(uint32(len(w.waiting)), network.LeastEntries)
}

func (w *waitlist) networkIsFull(m network.Mark, e *inventory.Event) bool {
	return uint32(len(w.byNetwork[m.Network()])) >= w.networkShare(e).For(m)
}

// mayBeOffered reports whether the rules for guests and networks allow an offer. The caller has ended expired holds.
func (r *partyRecord) mayBeOffered(e *inventory.Event) bool {
	return e.HoldLimits().Guests.Allow(r.Mark) && e.RefuseNetwork(&inventory.Terms{Holder: r.Holder, Mark: r.Mark}, r.Wish.Quantity) == nil
}

// wakeNetworkOf starts a round if parties wait in the network of a hold that was sold. The network now holds fewer seats, so
// parties that were skipped for its limit may get an offer. Holds have no network before network.Since.
func (w *waitlist) wakeNetworkOf(seats *shard.State, sale shard.Sale) {
	h, known := seats.Event(sale.Event).Hold(sale.Hold)
	if known && len(w.byNetwork[h.Mark().Network()]) > 0 {
		seats.Own(sale.Event).NoteFreed()
	}
}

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

// PartiesByNetwork yields each network with its parties that wait for an event, in no order. Callers must not change or keep the
// lists. Read-only.
func (o *Office) PartiesByNetwork(event uint32) iter.Seq2[network.ID, []uint32] {
	return maps.All(o.read(event).waitlist.byNetwork)
}
