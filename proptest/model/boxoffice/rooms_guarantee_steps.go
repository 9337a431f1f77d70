package boxoffice

import (
	"errors"
	"fmt"
	"slices"

	"github.com/usherhq/usher/proptest/internal/property"
	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/waitroom"
)

const fanClub = "fans"

var fanKey = [16]byte{7}

func (h *GuaranteeHouse) Actions() map[string]func() error {
	return map[string]func() error{
		"join": h.join, "join too": h.join, "leave": h.leave, "admit": h.admit, "claim": h.claim, "claim too": h.claim,
		"change": h.change, "end a hold": h.endHold, "pay late": h.payLate, "block": h.block, "unblock": h.unblock,
		"channel": h.setChannel, "chart": h.resizeArea, "import": h.importBooking, "limit": h.changeLimit,
		"time passes": h.wait, "restart": h.Restart, "cancel": func() error { return h.cancelSome(0) },
	}
}

func (h *GuaranteeHouse) holder() string { return property.Pick(h.Dice, guaranteeBuyers...) }
func (h *GuaranteeHouse) override() bool { return property.OneIn(h.Dice, 8) }

func (h *GuaranteeHouse) someOf(seats []uint32) []uint32 {
	seats = seats[h.Roll(1+len(seats)):]
	return seats[:min(len(seats), 1+h.Roll(2))]
}

// someFree returns free seats and places, including the channel's, and how many of them are from the general sale.
func (h *GuaranteeHouse) someFree(channel string) (codes []uint32, general int) {
	codes = h.someOf(h.seatsIn(""))
	general = len(codes)
	if channel != "" {
		codes = inventory.Union(codes, h.someOf(h.seatsIn(channel)))
	}
	ofChannel := h.event().ChannelPlaces(0, channel)
	if n := min(uint32(h.Roll(3)), h.event().Area(0).Free()+ofChannel); n > 0 {
		codes = append(codes, inventory.AreaCode(0, n))
		general += int(n - min(n, ofChannel))
	}
	return codes, general
}

func (h *GuaranteeHouse) join() error {
	return h.joinRoom(h.holder(), property.Pick[uint8](h.Dice, 0, 0, 0, 2))
}

func (h *GuaranteeHouse) leave() error {
	if n, _ := h.ticketOf(h.holder()); n != 0 {
		return h.do(&waitroom.Leave{Ticket: n})
	}
	return nil
}

// admit admits buyers as the leader does. The room must eventually stop being due, and then only a lack of spare places may keep
// anybody waiting.
func (h *GuaranteeHouse) admit() error {
	for steps := 0; h.First.Rooms.NextDue(h.now) <= h.now; steps++ {
		if steps > len(guaranteeBuyers) {
			return errors.New("the room stays due")
		}
		if err := errors.Join(h.do(&waitroom.Admit{Limit: 100}), h.Verify()); err != nil {
			return err
		}
	}
	info := h.First.Rooms.Room(0).Info(h.now)
	if info.Waiting == 0 {
		return nil
	}

	wantHeld := h.free() > 0
	if h.covers(h.spare()) || info.HeldByGuarantee != wantHeld {
		return fmt.Errorf("%d wait for %d spare places; held by the guarantee: %t", info.Waiting, h.spare(), info.HeldByGuarantee)
	}
	return nil
}

func (h *GuaranteeHouse) claim() error {
	holder := h.holder()
	channel := property.Pick(h.Dice, "", "", fanClub)
	codes, general := h.someFree(channel)
	if len(codes) == 0 {
		return nil
	}
	item := inventory.Item{Seats: codes, Channel: h.event().KeyOf(channel)}
	override := h.override()
	c := command.Envelope{Cmd: &shard.Claim{Items: []inventory.Item{item}, Holder: []byte(holder), TTL: minute, Admitted: true, Override: override}}
	if channel == "" && !override {
		c.Cmd = &shard.Hold{Seats: codes, Holder: []byte(holder), TTL: minute, Admitted: true}
	}
	if n, t := h.ticketOf(holder); t.Deadline > h.now && !t.Offer.Pending {
		c.Admission.Ticket = n
	}
	out, err := h.try("claim", h.predictHold(holder, int(inventory.People(codes)), general, override), c)
	if out.Err == nil {
		h.held[out.Number] = generalUse{holder, general}
		h.take(holder, general)
	}
	return err
}

func (h *GuaranteeHouse) change() error {
	hold, ok := h.someHold(0)
	added := h.someOf(h.seatsIn(""))
	if !ok || len(added) == 0 {
		return nil
	}
	c := &boxoffice.ChangeHold{Hold: hold.Number, Seats: added, Admitted: true, Override: h.override()}
	// Old seats that return to the general sale offset the new ones.
	general := len(added)
	for _, code := range hold.Seats {
		if isPlace(code) {
			c.Seats = append(c.Seats, code)
		} else if h.event().KeptFor(code) == "" {
			general--
		}
	}
	more := int(inventory.People(c.Seats)) - int(inventory.People(hold.Seats))
	out, err := h.try("change", h.predictHold(hold.Holder, more, general, c.Override), command.Envelope{Cmd: c})
	if out.Err == nil {
		h.held[out.Number] = generalUse{hold.Holder, h.held[hold.Number].places + general}
		delete(h.held, hold.Number)
		h.take(hold.Holder, general)
	}
	return err
}

func (h *GuaranteeHouse) endHold() error {
	hold, ok := h.someHold(0)
	switch {
	case !ok:
		return nil
	case h.held[hold.Number].places == int(inventory.People(hold.Seats)) && property.OneIn(h.Dice, 2):
		return h.beginPayment(0, hold.Number)
	case property.OneIn(h.Dice, 2):
		return h.do(&shard.Release{Hold: hold.Number})
	}
	return h.do(&shard.Book{Hold: hold.Number})
}

// payLate captures a late payment. All its places are from the general sale, because endHold pays only for such holds.
func (h *GuaranteeHouse) payLate() error {
	c, hold, ok := h.latePayment()
	if !ok {
		return nil
	}
	places := int(inventory.People(hold.Seats))
	want := h.event().Unavailable(h.now, hold.Seats, new(inventory.Outcome))
	if want == nil {
		want = h.predictHold(hold.Holder, places, places, false)
	}
	switch want {
	case nil:
		h.take(hold.Holder, places)
	case inventory.ErrPromised:
		h.Seen["late payment refused"]++
	}
	return h.captureLate(&c, want == nil)
}

func (h *GuaranteeHouse) block() error {
	codes, general := h.someFree("")
	if len(codes) == 0 {
		return nil
	}
	seats := slices.DeleteFunc(slices.Clone(codes), isPlace)
	r := &shard.Restrict{Seats: seats, Places: codes[len(seats):], Hash: fanKey, Override: h.override()}
	r.Label.Channel = property.Pick(h.Dice, "", fanClub)
	var c command.Command
	switch {
	case r.Override || len(r.Places) > 0:
		c = r
	case r.Label.Channel == "":
		c = &shard.Block{Seats: seats}
	default:
		c = &shard.Allot{Seats: seats, Name: []byte(fanClub), Hash: fanKey}
	}
	_, err := h.try("block", h.predict("", general, r.Override), command.Envelope{Cmd: c})
	return err
}

func (h *GuaranteeHouse) unblock() error {
	c := &shard.Restrict{Unblock: true, Places: []uint32{inventory.AreaCode(0, 1)}}
	if h.event().ChannelPlaces(0, fanClub) > 0 {
		c.Label.Channel = fanClub
	}
	for seat := range uint32(guaranteeSeats) {
		if h.event().Status(seat) == inventory.Blocked && property.OneIn(h.Dice, 2) {
			c.Seats = append(c.Seats, seat)
		}
	}
	return h.do(c)
}

func (h *GuaranteeHouse) setChannel() error {
	seats := h.someOf(h.seatsIn(""))
	// The general sale loses the new seats, and gains the channel's free seats. The channel keeps its seats that are held or booked.
	lost := len(seats) - len(h.seatsIn(fanClub))
	for seat := range uint32(guaranteeSeats) {
		if h.event().KeptFor(seat) == fanClub && h.event().Status(seat) != inventory.Blocked {
			seats = inventory.Union(seats, []uint32{seat})
		}
	}
	c := h.settings(0)
	c.Override = h.override()
	c.Channels = inventory.ChannelChanges{{Name: fanClub, Hash: fanKey, SetSeats: true, Seats: inventory.RunsOf(seats)}}
	_, err := h.try("channel", h.predict("", lost, c.Override), command.Envelope{Cmd: c})
	return err
}

func (h *GuaranteeHouse) resizeArea() error {
	area := h.event().Area(0)
	free := uint32(1 + h.Roll(9))
	chart, plan, err := h.PutChart(h.now, guaranteeSeats, guaranteeSeats, area.Capacity-area.Free()+free)
	if err != nil {
		return err
	}
	c := &boxoffice.ChangeChart{
		From: h.event().PlanSum(), Chart: chart, Plan: plan, Epoch: h.NewKey().Hash, Meta: []byte("1"), Offers: roomLimits.Offers, Override: h.override(),
	}
	_, err = h.try("chart", h.predict("", int(area.Free())-int(free), c.Override), command.Envelope{Cmd: c})
	return err
}

func (h *GuaranteeHouse) importBooking() error {
	codes, general := h.someFree("")
	if len(codes) == 0 || !property.OneIn(h.Dice, 3) {
		return nil
	}
	b := boxoffice.ImportedBooking{Seats: codes, Holder: []byte("old"), Override: h.override()}
	b.Order.Reference = fmt.Sprint("order ", h.event().Bookings())
	want := uint64(boxoffice.ImportNew)
	if h.predict("", general, b.Override) != nil {
		want = boxoffice.ImportPromised
		h.Seen["import refused"]++
	}
	out, err := h.Expect(h.now, nil, &boxoffice.ImportBookings{Items: []boxoffice.ImportedBooking{b}})
	if err == nil && out.Granted[0].Token != want {
		return fmt.Errorf("the import of %v has the result %d, want %d", codes, out.Granted[0].Token, want)
	}
	return err
}

func (h *GuaranteeHouse) changeLimit() error {
	h.limit = 3 + h.Roll(3)
	c := h.settings(0)
	c.Rules.PerHolder = uint32(h.limit)
	return h.do(c)
}

func (h *GuaranteeHouse) wait() error {
	h.now += property.Pick[int64](h.Dice, minute/3, minute, 2*minute)
	return h.do(&shard.Expire{Limit: 1000})
}
