package group

import (
	"bytes"
	"encoding/hex"
	"errors"
	"fmt"
	"math"
	"slices"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/opcode"
	"github.com/usherhq/usher/waitroom"
)

// This file turns the request of an admitted buyer into a hold, and gives that to its holder. See waitroom/offer.go.

// PendingPrefix begins the holder of a pending offer. The entrant's id follows in hex.
const PendingPrefix = "usher-queue-"

// PendingHolder returns the holder that an offer to an entrant has until it is accepted.
func PendingHolder(entrant [16]byte) []byte {
	return hex.AppendEncode([]byte(PendingPrefix), entrant[:])
}

// seller implements waitroom.Seller.
type seller struct {
	seatsView
	office *boxoffice.Office
}

func (s seller) Supply(event uint32, channel string, now int64) waitroom.Supply {
	if s.Over(event, now) || s.state.Live(event) == nil { // the same whether or not the event is archived
		return waitroom.Supply{Over: true, OpensAt: math.MaxInt64, ChangesAt: math.MaxInt64}
	}
	return waitroom.Supply(s.state.Event(event).SaleOf(channel, now))
}

func (s seller) BeforeOffers(now int64, events []uint32) bool {
	return s.office.BeforeQueueOffers(now, events)
}

// The costs of preparing an offer at one event, in the unit of boxoffice.QueueOffer.Work.
const (
	eventWork = 4
	typesWork = 12 // of looking up a request's ticket types and their prices
)

func (s seller) Offer(now int64, t *waitroom.Turn) (o waitroom.Offer, work int) {
	o.Miss = waitroom.MissNotOnSale
	for i, event := range t.Events {
		if i > 0 && work >= t.Budget && s.state.Version() >= shard.PartialSearchVersion {
			t.Postponed = t.Events[i:]
			break
		}
		q := boxoffice.QueueOffer{Event: event, Channel: t.Channel, Holder: PendingHolder(t.Entrant), Mark: t.Mark, TTL: t.TTL}
		miss := s.offerAt(now, t, &q)
		if t.Request.Types[0].Count > 0 {
			work += typesWork
		}
		work += eventWork + q.Work
		if miss == 0 {
			return waitroom.Offer{Event: event, Hold: q.Hold, Pending: true, TypesLost: q.TypesLost}, work
		}
		o.Miss = max(o.Miss, miss)
	}
	return o, work
}

// offerAt completes q, and makes the offer. It returns 0 if there is a hold.
func (s seller) offerAt(now int64, t *waitroom.Turn, q *boxoffice.QueueOffer) waitroom.Miss {
	if s.state.Event(q.Event).InTour(now) {
		s.state.EndExpired(now, q.Event) // BeforeOffers has skipped the nights whose sale is over
	}
	e := s.state.Event(q.Event)
	rules := e.HoldLimits().Offers
	switch _, begun := e.ReachOf(now, e.KeyOf(t.Channel), false); {
	case !begun || rules == nil || rules.Hidden || e.Plan() == nil || !e.HoldLimits().Guests.Allow(t.Mark):
		return waitroom.MissNotOnSale
	case !withinLimits(e, rules, t) || !s.withinTour(q.Event, t):
		return waitroom.MissLimit
	case e.RefuseNetwork(&inventory.Terms{Holder: q.Holder, Mark: t.Mark}, uint32(t.Request.Quantity)) != nil:
		return waitroom.MissNetwork
	case !setCriteria(q, rules, t):
		return waitroom.MissSeats
	}
	switch err := s.office.OfferToQueue(now, q); {
	case err == nil:
		return 0
	case q.TooExpensive:
		return waitroom.MissPrice
	case errors.Is(err, inventory.ErrLimitExceeded):
		return waitroom.MissLimit
	}
	return waitroom.MissSeats
}

func withinLimits(e *inventory.Event, rules *inventory.OfferRules, t *waitroom.Turn) bool {
	r := &t.Request
	quantity := uint32(t.Request.Quantity)
	limit := e.Rules().PerHolder
	if quantity < rules.Min || rules.Max != 0 && quantity > rules.Max || rules.Paired && r.Companion > 0 && r.Accessible == 0 {
		return false
	}
	if t.MaxSeats > 0 {
		limit = min(limit, t.MaxSeats)
	}
	return limit == 0 || e.SeatsByHash(entrantOf(*t.Key), t.Entrant)+quantity <= limit
}

// setCriteria converts a request to the numbers and names of one event. It returns false if the event has none of its categories.
func setCriteria(q *boxoffice.QueueOffer, rules *inventory.OfferRules, t *waitroom.Turn) bool {
	r := &t.Request
	q.Party = boxoffice.Wish{Quantity: uint32(r.Quantity), Accessible: uint32(r.Accessible), Companion: uint32(r.Companion), Apart: r.Apart}
	if r.HasMaxPrice {
		q.MaxPrice = &r.MaxPrice
	}
	for _, n := range r.Categories {
		if category := rules.Category(t.Names.Category(n)); n != 0 && category != 0 {
			q.Categories = append(q.Categories, category)
		}
	}
	q.Types, q.TypesLost = typesOf(rules, t)
	return len(q.Categories) > 0 || r.Categories[0] == 0
}

// typesOf returns a request's ticket types. If the event no longer sells them, or not together, all are lost.
func typesOf(rules *inventory.OfferRules, t *waitroom.Turn) (types []boxoffice.TicketType, lost bool) {
	tickets := [1 + inventory.MaxOfferTypes]uint32{uint32(t.Request.Quantity)}
	for _, wanted := range t.Request.Types {
		count := uint32(wanted.Count)
		if count == 0 {
			break
		}
		i := slices.IndexFunc(rules.Types, func(name string) bool { return inventory.NameHash(name) == t.Names.Type(wanted.Type) })
		if i < 0 || rules.List(t.Channel).Hidden>>i&1 != 0 || count > tickets[0] {
			return nil, true
		}
		tickets[0], tickets[1+i] = tickets[0]-count, tickets[1+i]+count
		types = append(types, boxoffice.TicketType{Name: rules.Types[i], Count: count})
	}
	if !rules.Accompanied(&tickets) {
		return nil, true
	}
	return types, false
}

func (s seller) EndOffer(now int64, o waitroom.Offer) {
	if s.Held(o.Event, o.Hold) {
		s.state.Apply(now, &shard.Release{Event: o.Event, Hold: o.Hold}, new(shard.Result))
	}
}

func (s seller) Announce(now int64, event, about uint32) {
	if !s.Over(event, now) { // a contact can come after the event of its offer was cancelled or deleted
		s.state.Notify(now, event, inventory.NewsAdmitted, about)
	}
}

// Accept gives a hold that a waiting room has offered to its holder, and begins the holder's session. It is idempotent.
type Accept struct {
	Event, Hold uint32
	Holder      []byte
}

var opAccept = opcode.Define[Accept](opcode.Op{Number: 226, Since: shard.RequestsVersion})

func (*Accept) Op() *opcode.Op { return opAccept }

func (c *Accept) Fields(f *fields.Fields) {
	fields.Fixed32(f, &c.Event)
	fields.Fixed32(f, &c.Hold)
	fields.Blob(f, fields.Len8Or16, &c.Holder, inventory.MaxHolderLen)
}

// accept applies c. Errors: ErrUnknownHold for another holder's hold, ErrHoldExpired, ErrHoldReleased, those of waitroom.Rooms.Enter,
// and ErrLimitExceeded as for a claim. With the last, the hold is released.
func (g *Group) accept(now int64, c *Accept, out *shard.Result) error {
	e := g.State.Live(c.Event)
	out.Event = c.Event
	if e == nil {
		return shard.ErrUnknownEvent
	}
	h, known := e.Hold(c.Hold)
	pass, own := g.Rooms.AdmissionOf(c.Event, c.Hold, c.Holder)
	switch {
	case known && !h.Pending() && bytes.Equal(h.Holder(), c.Holder):
		return nil
	case !known || !h.Pending() || len(c.Holder) == 0:
		return inventory.ErrUnknownHold
	case h.State() == inventory.HoldReleased:
		return inventory.ErrHoldReleased
	case h.State() != inventory.HoldHeld || h.Expires() <= now:
		return inventory.ErrHoldExpired
	case !own:
		return inventory.ErrUnknownHold
	}
	offeredUntil := h.Expires()
	if _, err := g.Rooms.Enter(now, pass, c.Event); err != nil {
		return err
	}
	g.State.EndExpired(now, c.Event)
	if err := g.State.Accept(now, c.Event, c.Hold, c.Holder, &out.Outcome); err != nil { // it has got other seats since the offer
		g.State.Apply(now, &shard.Release{Event: c.Event, Hold: c.Hold}, new(shard.Result))
		g.Rooms.SettleOffer(pass, waitroom.MissLimit, 0)
		return err
	}
	g.Rooms.SettleOffer(pass, 0, offeredUntil)
	return nil
}

// acceptWithClaim accepts the pending offer of a session in which its holder claims more seats, so that the limits count both.
func (g *Group) acceptWithClaim(now int64, e *Envelope, o waitroom.Offer) {
	c := Accept{Event: o.Event, Hold: o.Hold}
	if h, ok := e.Cmd.(*shard.Hold); ok {
		c.Holder = h.Holder
	} else {
		c.Holder = e.Cmd.(*shard.Claim).Holder
	}
	if g.accept(now, &c, new(shard.Result)) != nil && !(seatsView{g.State}).Held(o.Event, o.Hold) {
		g.Rooms.SettleOffer(e.Admission, 0, 0) // so that the leader can reject its later claims from memory
	}
}

// checkOffers verifies that each pending hold is the pending offer of one admission, which will end it, and that no other hold is. An
// offer stays pending if its hold is released or expires.
func (g *Group) checkOffers() (err error) {
	offered := make(map[[2]uint32]bool)
	for no := range uint32(g.Rooms.Len()) {
		if _, archived := g.Rooms.Archived(no); archived {
			continue
		}
		g.Rooms.Room(no).EachAdmission(func(ticket uint32, _ int64, _ bool) {
			o, pending := g.Rooms.PendingOffer(waitroom.TicketRef{Room: no, Ticket: ticket})
			hold := [2]uint32{o.Event, o.Hold}
			if int(o.Event) >= g.State.Events() || offered[hold] {
				err = fmt.Errorf("ticket %d of room %d has the offer %+v", ticket, no, o)
			} else if pending {
				offered[hold] = true
			}
		})
	}
	for event := range uint32(g.State.Events()) {
		if g.State.Archived(event) {
			continue
		}
		e := g.State.Event(event)
		for n := e.NextHeld(0); n != 0; n = e.NextHeld(n) {
			if h, _ := e.Hold(n); h.Pending() != offered[[2]uint32{event, n}] {
				return fmt.Errorf("hold %d of event %d is pending either there (%t) or in a waiting room, but not in both", n, event, h.Pending())
			}
		}
	}
	return err
}
