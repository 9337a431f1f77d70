package boxoffice

import (
	"fmt"
	"slices"

	"github.com/usherhq/usher/proptest/internal/property"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

// Actions lists a step twice to make it twice as likely.
func (h *BlockHouse) Actions() map[string]func() error {
	return map[string]func() error{
		"block": h.block, "block too": h.block, "unblock": h.unblock, "end a channel": h.endChannel, "change chart": h.changeChart,
		"claim": h.claim, "claim too": h.claim, "change a hold": h.changeHold, "book": h.book, "move": h.move, "give up": h.giveUp,
		"time passes": h.wait, "restart": h.Restart, "shrink a hold": h.shrinkHold, "exchange": h.exchange,
	}
}

func (h *BlockHouse) randomSeats() (seatsOf, placesOf []uint32) {
	kind := h.Roll(5)
	if kind < 3 {
		seatsOf = []uint32{uint32(h.Roll(blockSeats))}
	}
	if kind > 0 {
		area := uint32(h.Roll(3) / 2)
		quantity := uint32(1 + h.Roll(3))
		placesOf = []uint32{inventory.AreaCode(area, quantity)}
	}
	return seatsOf, placesOf
}

func (h *BlockHouse) someLabel() inventory.Label {
	label := inventory.Label{Channel: property.Pick(h.Dice, "", "fans", "fans", "press"), Reason: property.Pick(h.Dice, "", "house")}
	if h.Roll(3) > 0 {
		label.Until = h.now + int64(h.Roll(8))*minute
	}
	return label
}

// channelKeyOf uses the channel's name as its key's hash, so that the empty name gives the zero hash.
func channelKeyOf(channel string) (hash [16]byte) {
	copy(hash[:], channel)
	return hash
}

func (h *BlockHouse) someSeatIsTaken(list []uint32) bool {
	return slices.ContainsFunc(list, func(seat uint32) bool { return h.spots[seat].owner != nil })
}

func (h *BlockHouse) block() error {
	c := &shard.Restrict{Label: h.someLabel(), Key: h.NewKey()}
	c.Seats, c.Places = h.randomSeats()
	if h.Roll(4) > 0 {
		c.Hash = channelKeyOf(c.Label.Channel)
	}
	spots, enough := h.find(c.Places, "")
	var want error
	switch {
	case c.Label.Until == h.now:
		want = inventory.ErrBadRequest
	case c.Label.Channel != "" && c.Hash == [16]byte{} && !h.channels[c.Label.Channel]:
		want = inventory.ErrUnknownChannel
	case h.someSeatIsTaken(c.Seats) || !enough:
		want = inventory.ErrSeatsUnavailable
	}
	out, done, err := h.expect(want, c)
	if !done {
		return err
	}

	// A seat that was already off sale gets the new label, but does not count as changed.
	changed := len(spots)
	for _, seat := range c.Seats {
		spots = append(spots, h.spots[seat])
		if !h.spots[seat].off {
			changed++
		}
	}
	h.takeOffSale(spots, c.Label)
	h.channels[c.Label.Channel] = true
	return h.retry(c, &out, changed)
}

func (h *BlockHouse) unblock() error {
	c := &shard.Restrict{Unblock: true, Label: property.Pick(h.Dice, h.spots...).label, Key: h.NewKey()}
	c.Seats, c.Places = h.randomSeats()
	var want error
	if h.someSeatIsTaken(c.Seats) {
		want = inventory.ErrSeatsUnavailable
	}
	out, done, err := h.expect(want, c)
	if !done {
		return err
	}

	// In an area, a place with exactly the command's label is released first, and otherwise any place of the same channel.
	changed := 0
	for _, code := range singleCodes(slices.Concat(c.Seats, c.Places)) {
		isExact := func(l inventory.Label) bool { return !isPlace(code) || l == c.Label } // a seat is released whatever its label
		isOfChannel := func(l inventory.Label) bool { return l.Channel == c.Label.Channel }
		if h.release(code, isExact) || h.release(code, isOfChannel) {
			changed++
		}
	}
	return h.retry(c, &out, changed)
}

// retry applies c again. Both results must report the given number of changed spots.
func (h *BlockHouse) retry(c *shard.Restrict, first *shard.Result, changed int) error {
	again, _, err := h.expect(nil, c)
	countsMatch := first.Changed() == changed && again.Changed() == changed
	if err == nil && !countsMatch {
		err = fmt.Errorf("%+v has changed %d, and its retry %d, want %d", c, first.Changed(), again.Changed(), changed)
	}
	return err
}

func (h *BlockHouse) someChannel() string {
	if name := property.Pick(h.Dice, "", "fans", "fans", "press"); h.channels[name] {
		return name
	}
	return ""
}

func (h *BlockHouse) endChannel() error {
	name := h.someChannel()
	if name == "" || !property.OneIn(h.Dice, 3) {
		return nil
	}
	for _, s := range h.where(func(s *spot) bool { return s.label.Channel == name }) {
		s.open()
	}
	delete(h.channels, name)
	h.Seen["channel ended"]++
	_, _, err := h.expect(nil, &boxoffice.ChangeEvent{Meta: []byte("1"), Channels: inventory.ChannelChanges{{Name: name, End: true}}, Key: h.NewKey()})
	return err
}

// changeChart resizes the first area. If the area shrinks, it loses places on general sale first, and then the most recently blocked.
func (h *BlockHouse) changeChart() error {
	place := inventory.AreaCode(0, 1)
	capacity := 3 + h.Roll(5)
	inArea := func(s *spot) bool { return s.code == place }
	chart, plan, err := h.PutChart(h.now, blockSeats, blockSeats, uint32(capacity), blockPlaces)
	if err != nil {
		return err
	}
	key := h.NewKey()
	c := &boxoffice.ChangeChart{From: h.event().PlanSum(), Chart: chart, Plan: plan, Epoch: key.Hash, Meta: []byte("1"), Key: key}
	c.KeepBlocks = property.OneIn(h.Dice, 2)
	var want error
	switch {
	case len(h.where(func(s *spot) bool { return inArea(s) && s.owner != nil })) > capacity:
		want = inventory.ErrSeatsUnavailable
	case c.KeepBlocks && len(h.where(func(s *spot) bool { return inArea(s) && (s.owner != nil || s.off) })) > capacity:
		want = boxoffice.ErrChartChanged
	}
	if _, done, err := h.expect(want, c); !done {
		return err
	}

	for len(h.where(inArea)) < capacity {
		h.spots = append(h.spots, &spot{code: place})
	}
	for len(h.where(inArea)) > capacity {
		if i := slices.IndexFunc(h.spots, func(s *spot) bool { return inArea(s) && s.owner == nil && !s.off }); i >= 0 {
			h.spots = slices.Delete(h.spots, i, i+1)
		} else if h.release(place, func(inventory.Label) bool { return true }) {
			h.Seen["blocked places taken out"]++
		}
	}
	return nil
}

func (h *BlockHouse) claim() error {
	o := &blockOrder{channel: h.someChannel(), expires: h.now + 5*minute}
	list := slices.Concat(h.randomSeats())
	spots, enough := h.find(list, o.channel)
	c := &shard.Claim{Items: []inventory.Item{{Seats: list, Channel: channelKeyOf(o.channel)}}, TTL: 5 * minute, Holder: []byte("buyer")}
	out, done, err := h.expect(unavailableUnless(enough), c)
	if done {
		o.hold = out.Number
		o.take(spots)
		h.orders = append(h.orders, o)
		if len(spots) > 2 && spots[1].off && !spots[2].off {
			h.Seen["more places than the channel has"]++
		}
	}
	return err
}

func unavailableUnless(enough bool) error {
	if enough {
		return nil
	}
	return inventory.ErrSeatsUnavailable
}

const (
	aHold    = false
	aBooking = true
)

// someOrder returns a random booking or hold, or nil if there is none.
func (h *BlockHouse) someOrder(booked bool) *blockOrder {
	orders := slices.DeleteFunc(slices.Clone(h.orders), func(o *blockOrder) bool { return (o.booking != 0) != booked })
	if len(orders) == 0 {
		return nil
	}
	return property.Pick(h.Dice, orders...)
}

// changeHold gives a hold other places. It keeps its seats, and uses the key that it was made with.
func (h *BlockHouse) changeHold() error {
	o := h.someOrder(aHold)
	if o == nil {
		return nil
	}
	if channelHasEnded := o.channel != "" && !h.channels[o.channel]; channelHasEnded {
		return nil
	}
	_, list := h.randomSeats()
	list = slices.Concat(slices.DeleteFunc(listOf(o.spots), isPlace), list)
	if len(list) == 0 {
		return nil
	}
	dropped, added := inventory.Difference(listOf(o.spots), list)
	spots, enough := h.find(added, o.channel)
	out, done, err := h.expect(unavailableUnless(enough), &boxoffice.ChangeHold{Hold: o.hold, Seats: list, Channel: channelKeyOf(o.channel), Key: h.NewKey()})
	if done {
		h.Seen["a channel's hold changed"] += min(o.ofChannel, 1)
		o.hold = out.Number
		o.give(dropped)
		o.take(spots)
	}
	return err
}

func (h *BlockHouse) book() error {
	o := h.someOrder(aHold)
	if o == nil {
		return nil
	}
	out, _, err := h.expect(nil, &shard.Book{Hold: o.hold})
	o.booking = out.Number
	return err
}

// move moves a booking's seat to one on general sale, which gives the booking another hold.
func (h *BlockHouse) move() error {
	o := h.someOrder(aBooking)
	to := h.spots[h.Roll(blockSeats)]
	if o == nil || h.hasTicketList(o) {
		return nil
	}
	hasSeat := !isPlace(listOf(o.spots)[0]) // a list has its seats before its places
	if !hasSeat || to.status() != inventory.Available {
		return nil
	}
	from := listOf(o.spots)[:1]
	c := &boxoffice.MoveBooking{Booking: o.booking, Hold: h.event().Booking(o.booking).Hold, Settings: h.Second.Office.SettingsVersion(0), Key: h.NewKey()}
	c.Pairs = []boxoffice.Pair{{From: from[0], To: to.code}}
	o.give(from)
	o.take([]*spot{to})

	// The command lists all tickets after the move. An area's places are numbered from 1.
	for _, code := range listOf(o.spots) {
		area, n, inArea := inventory.SplitCode(code)
		if !inArea {
			c.Places = append(c.Places, boxoffice.Place{Seat: code})
			continue
		}
		for ordinal := range n {
			c.Places = append(c.Places, boxoffice.Place{Seat: inventory.AreaCode(area, ordinal+1)})
		}
	}
	h.Seen["moved with a channel's places"] += min(o.ofChannel, 1)
	_, _, err := h.expect(nil, c)
	return err
}

func (h *BlockHouse) giveUp() (err error) {
	switch o := h.someOrder(h.Roll(3) > 0); {
	case o == nil:
	case o.booking == 0:
		_, _, err = h.expect(nil, &shard.Release{Hold: o.hold})
		h.remove(o)
	default:
		one := []uint32{property.Pick(h.Dice, o.spots...).code}
		if h.hasTicketList(o) {
			_, _, err = h.expect(nil, h.changeOf(o, boxoffice.ActionCancel, one[0]))
		} else {
			_, _, err = h.expect(nil, &shard.CancelSeats{Booking: o.booking, Seats: one})
		}
		o.give(one)
		if len(o.spots) == 0 {
			h.remove(o)
		}
	}
	return err
}

// wait lets the second replica act as the leader: holds and blocks expire only if that replica, which may have been restored,
// knows that they are due.
func (h *BlockHouse) wait() (err error) {
	h.now += int64(1+h.Roll(3)) * minute
	h.expireDue(h.now, h.Seen)
	if h.Second.State.NextDue() <= h.now {
		_, _, err = h.expect(nil, &shard.Expire{Limit: shard.ExpireLimit})
	}
	if due := h.Second.State.NextDue(); err == nil && due <= h.now {
		err = fmt.Errorf("something is still due at %d, so the leader would sweep forever", due)
	}
	return err
}
