package boxoffice

import (
	"errors"
	"fmt"

	"github.com/usherhq/usher/proptest/internal/property"
	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/shard/group"
)

// erase erases the person of a booking or a party. Seats, money, check-ins and the holders of all other records must not change.
func (h *House) erase() error {
	pseudonym := group.Pseudonym{byte(h.Keys), byte(h.Keys >> 8)}
	if n := h.First.Office.LastParty(0); h.parties[n] != nil && property.OneIn(h.Dice, 3) {
		delete(h.parties, n)
		h.Seen["party erased"]++
		return h.eraseRecords(group.EraseItem{Kind: group.EraseParty, Number: n, Holder: pseudonym})
	}
	n, b := h.someBooking()
	if b == nil || !property.OneIn(h.Dice, 3) {
		return nil
	}

	b.buyer = ""
	b.mail = mailLog{}
	for i := range b.tickets {
		b.tickets[i].name = ""
	}
	for i := range h.resale {
		if h.resale[i].booking == n {
			h.resale[i].name = ""
		}
	}
	for _, mv := range h.moves {
		if mv.booking != n {
			continue
		}
		for i := range mv.has {
			mv.has[i].name = ""
		}
	}
	h.Seen["booking erased"]++
	return h.eraseRecords(
		group.EraseItem{Kind: group.EraseHold, Number: h.event().Booking(n).Hold, Holder: pseudonym},
		group.EraseItem{Kind: group.EraseBooking, Number: n, Holder: pseudonym})
}

func (h *House) eraseRecords(items ...group.EraseItem) error {
	want := h.holders()
	for _, it := range items {
		if key := (holderOf{it.Kind, it.Number}); want[key] != "" {
			want[key] = string(it.Holder.Holder())
		}
	}
	c := command.Envelope{Cmd: &group.Erase{Items: items}}
	_, err := h.must(c)
	digest := h.First.Digest()
	if _, again := h.must(c); err != nil || again != nil || h.First.Digest() != digest {
		return errors.Join(err, again, errors.New("an erasure has failed, or has an effect when it is repeated"))
	}
	has := h.holders()
	for key, holder := range want {
		if has[key] != holder {
			return fmt.Errorf("after %+v, the holder of %+v is %q, want %q", items, key, has[key], holder)
		}
	}
	return h.follow()
}

type holderOf struct {
	kind   group.EraseKind
	number uint32
}

func (h *House) holders() map[holderOf]string {
	all := make(map[holderOf]string)
	e := h.Second.State.Event(0)
	for n, hold := range e.Holds() {
		all[holderOf{group.EraseHold, n}] = string(hold.Holder())
	}
	for n := uint32(1); n <= e.Bookings(); n++ {
		all[holderOf{group.EraseBooking, n}] = string(e.BookingHolder(n))
	}
	for _, p := range h.Second.Office.Parties(0, 0, int(h.Second.Office.LastParty(0))) {
		all[holderOf{group.EraseParty, p.Number}] = p.Holder
	}
	return all
}
