package boxoffice

import (
	"errors"
	"fmt"

	"github.com/usherhq/usher/proptest/internal/property"
	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/group"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/waitroom"
)

const (
	tourNights = 4
	tourLimit  = 4
)

// TourHouse tests a room's limit per holder over all its nights. The nights never sell out, so only the limit and the end of a
// sale refuse anything.
type TourHouse struct {
	*roomHouse
	inRoom    uint32 // nights with a lower number have the room; the others get it during their sale
	cancelled [tourNights]bool
}

func NewTourHouse(d property.Dice) (*TourHouse, error) {
	const seats, places = 1, 5000
	base, err := newRoomHouse(d, tourNights, seats, places, inventory.CountHolders)
	h := &TourHouse{roomHouse: base}
	return h, errors.Join(err, h.addNight(), h.addNight())
}

func (h *TourHouse) Actions() map[string]func() error {
	return map[string]func() error{
		"hold": h.hold, "hold too": h.hold, "claim": h.claim, "change": h.change, "end a hold": h.endHold, "pay late": h.payLate,
		"request": h.request, "accept": h.accept, "staff": h.staff, "time passes": h.wait, "restart": h.restart,
		"cancel": func() error { return h.cancelSome(h.night()) },
	}
}

func (h *TourHouse) Verify() error { return errors.Join(h.Check(), h.Second.Check()) }

func (h *TourHouse) night() uint32    { return uint32(h.Roll(tourNights)) }
func (h *TourHouse) holder() string   { return property.Pick(h.Dice, "ada", "bob", "eve") }
func (h *TourHouse) places() []uint32 { return []uint32{inventory.AreaCode(0, uint32(1+h.Roll(3)))} }

func (h *TourHouse) total(holder string) (places uint32) {
	for night := range h.inRoom {
		if !h.cancelled[night] {
			places += h.placesOf(night, holder)
		}
	}
	return places
}

func (h *TourHouse) predict(night uint32, holder string, more uint32) error {
	switch {
	case h.First.State.Event(night).SaleOver(h.now):
		return inventory.ErrSaleOver
	case night < h.inRoom && more > 0 && h.total(holder)+more > tourLimit:
		return inventory.ErrTourLimit
	}
	return nil
}

func (h *TourHouse) addNight() error {
	h.inRoom++
	return h.addToRoom(h.inRoom-1, waitroom.Config{PerHolder: tourLimit})
}

func (h *TourHouse) hold() error {
	holder := h.holder()
	c := &shard.Hold{Event: h.night(), Seats: h.places(), Holder: []byte(holder), TTL: 2 * minute, Admitted: true}
	out, err := h.try("hold", h.predict(c.Event, holder, inventory.People(c.Seats)), command.Envelope{Cmd: c})
	if out.Err != inventory.ErrTourLimit {
		return err
	}

	if out.Number != tourLimit || out.Count != h.total(holder) {
		return fmt.Errorf("the error says %d of %d, and the holder has %d", out.Count, out.Number, h.total(holder))
	}
	return err
}

func (h *TourHouse) claim() error {
	holder := h.holder()
	first := inventory.Item{Event: h.night(), Seats: h.places()}
	second := inventory.Item{Event: (first.Event + 1) % tourNights, Seats: h.places()}
	c := &shard.Claim{Items: []inventory.Item{first, second}, Any: property.OneIn(h.Dice, 2), Holder: []byte(holder), TTL: minute, Admitted: true}

	// A claim for both nights counts the first night's places against the limit at the second.
	more := inventory.People(second.Seats)
	if !c.Any && first.Event < h.inRoom {
		more += inventory.People(first.Seats)
	}
	atFirst := h.predict(first.Event, holder, inventory.People(first.Seats))
	atSecond := h.predict(second.Event, holder, more)

	want := atFirst
	switch {
	case c.Any && atSecond == nil:
		want = nil
	case !c.Any && atFirst == nil:
		want = atSecond
	}
	_, err := h.try("claim", want, command.Envelope{Cmd: c})
	return err
}

func (h *TourHouse) change() error {
	night := h.night()
	hold, ok := h.someHold(night)
	if !ok {
		return nil
	}
	c := &boxoffice.ChangeHold{Hold: hold.Number, Seats: h.places(), Terms: boxoffice.EventTerms{Event: night}, Admitted: true}
	_, added := inventory.Difference(hold.Seats, c.Seats)
	_, err := h.try("change", h.predict(night, hold.Holder, inventory.People(added)), command.Envelope{Cmd: c})
	return err
}

func (h *TourHouse) endHold() error {
	night := h.night()
	hold, ok := h.someHold(night)
	switch {
	case !ok || h.cancelled[night]:
		return nil
	case property.OneIn(h.Dice, 2):
		return h.beginPayment(night, hold.Number)
	}
	return h.do(&shard.Book{Event: night, Hold: hold.Number})
}

func (h *TourHouse) payLate() error {
	c, hold, ok := h.latePayment()
	if !ok {
		return nil
	}
	want := h.predict(c.Event, hold.Holder, inventory.People(hold.Seats))
	if want == inventory.ErrTourLimit {
		h.Seen["late payment refused"]++
	}
	return h.captureLate(&c, want == nil)
}

// request lets a holder join anew with a request, which the room serves at once.
func (h *TourHouse) request() error {
	holder := h.holder()
	if old, _ := h.ticketOf(holder); old != 0 {
		if err := h.do(&waitroom.Leave{Ticket: old}); err != nil {
			return err
		}
	}
	quantity := uint8(2 + h.Roll(2))
	fits := h.total(holder)+uint32(quantity) <= tourLimit
	if err := h.joinRoom(holder, quantity); err != nil {
		return err
	}
	n, t := h.ticketOf(holder)
	if n == 0 || t.State != waitroom.Admitted {
		return nil // all sales are over
	}
	if !fits {
		h.Seen["request refused"]++
	}
	if t.Offer.Pending != fits {
		return fmt.Errorf("%s has %d, asks for %d, and is offered %+v", holder, h.total(holder), quantity, t.Offer)
	}
	return nil
}

func (h *TourHouse) accept() error {
	holder := h.holder()
	_, t := h.ticketOf(holder)
	want := h.predict(t.Offer.Event, holder, uint32(t.Request.Quantity()))
	hold, _ := h.First.State.Event(t.Offer.Event).HoldInfo(t.Offer.Hold)
	if !t.Offer.Pending || hold.Expires <= h.now || want == inventory.ErrSaleOver {
		return nil
	}
	_, err := h.try("acceptance", want, command.Envelope{Cmd: &group.Accept{Event: t.Offer.Event, Hold: t.Offer.Hold, Holder: []byte(holder)}})
	return err
}

func (h *TourHouse) staff() error {
	night := h.night()
	switch {
	case h.inRoom < tourNights && property.OneIn(h.Dice, 4):
		return h.addNight()
	case h.cancelled[night]:
		return nil
	case property.OneIn(h.Dice, 15):
		h.cancelled[night] = true
		return h.do(&boxoffice.CancelEvent{Event: night})
	}
	c := h.settings(night)
	c.OffsaleAt = property.Pick(h.Dice, 0, 0, h.now)
	return h.do(c)
}

// wait lets time pass. Half of the time it skips the sweep, so that the next command meets expired holds.
func (h *TourHouse) wait() error {
	h.now += property.Pick[int64](h.Dice, minute/2, minute, minute, 3*minute)
	if property.OneIn(h.Dice, 2) {
		return nil
	}
	return h.do(&shard.Expire{Limit: 1000})
}

// restart sometimes waits so long that the second replica evicts nights whose sale is over. No night of the room may be evicted
// while the tour is on sale, because a claim counts the holder's places on all nights.
func (h *TourHouse) restart() (err error) {
	if property.OneIn(h.Dice, 6) {
		for range 2 { // the holds end, and are then forgotten
			h.now += 2 * inventory.Retention
			err = errors.Join(err, h.do(&shard.Expire{Limit: 1000}))
		}
	}
	if err := errors.Join(err, h.Restart()); err != nil {
		return err
	}
	h.Seen["evicted"] += h.Second.State.CountArchived()
	onSale := !h.Second.Rooms.Room(0).SalesOver(waitroom.Nights{}, h.Second.Now())
	for night := range h.inRoom {
		if onSale && h.Second.State.Archived(night) {
			return fmt.Errorf("night %d is evicted while its tour is on sale", night)
		}
	}
	return nil
}
