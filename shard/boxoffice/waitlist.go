package boxoffice

import (
	"errors"
	"fmt"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/network"
	"github.com/usherhq/usher/shard/opcode"
)

// Seats that come back are offered to the parties of the waiting list before any claim can see them (waitlist_rounds.go). An
// offer is a hold like any other.
//
// After a round of offers, the free seats suit no waiting party, with these exceptions: parties at their own seat limit or their
// network's, guests who may no longer buy, parties that must wait for the event's waiting room, and events that forbid orphan
// seats, where a claim can make the remaining seats suitable.

// Errors of waiting lists.
var (
	ErrSeatsLeft      = errors.New("usher: there are free seats that suit the party")
	ErrAlreadyWaiting = errors.New("usher: the holder is already on the event's waiting list")
	ErrWaitlistFull   = errors.New("usher: the event's waiting list is full")
	ErrUnknownParty   = errors.New("usher: no such party on a waiting list")
)

const (
	// MaxWaiting limits an event's waiting parties.
	MaxWaiting = 100_000
	// MaxParty limits the places that a party can wait for.
	MaxParty = inventory.MaxApart
	// MaxOffer is how long an offer can last, in milliseconds.
	MaxOffer = 7 * 24 * 3_600_000
	// MaxInvitation limits an invitation's code, in bytes.
	MaxInvitation = 255
)

// JoinWaitlist puts a party on an event's waiting list.
type JoinWaitlist struct {
	Event  uint32
	Wish   Wish
	Holder []byte
	Offer  int64 // how long an offer to the party lasts, ms: inventory.MinTTL…MaxOffer
	Key    inventory.Key
	// For an event with a waiting room: the id by which the room knows the holder, and the code of an invitation, if any.
	Entrant    [16]byte
	Invitation string
	Terms      Terms // the ticket types and the voucher for the offer, for this event only
	Contact    Contact
	MaxPrice   *int64       // the price limit from which Wish got its categories, in minor units, or nil; it is only displayed
	Mark       network.Mark // set for a guest, whose network may have only a share of the list
}

var opJoinWaitlist = opcode.Define[JoinWaitlist](opcode.Op{Number: 35, Since: 8, Office: true})

func (*JoinWaitlist) Op() *opcode.Op { return opJoinWaitlist }

// Fields implements [fields.Value].
func (c *JoinWaitlist) Fields(f *fields.Fields) {
	f.U32(&c.Event)
	c.Wish.list(f)
	f.Bytes(&c.Holder, inventory.MaxHolderLen)
	f.I64(&c.Offer)
	key(f, &c.Key)
	f.Raw(c.Entrant[:])
	f.Text(&c.Invitation, MaxInvitation)
	c.Terms.Fields(f)
	c.Contact.list(f)
	c.Wish.listChoices(f)
	listMaxPrice(f, &c.MaxPrice)
	c.Mark.List(f)
}

// Work implements [opcode.Costly]. The cost is that of a search for the party's seats.
func (c *JoinWaitlist) Work() int {
	return len(c.Wish.choices()) * (&shard.Claim{Items: []inventory.Item{{Best: c.Wish.best()}}}).Work()
}

// apply sets out.Number to the party, or with ErrAlreadyWaiting to the holder's existing one. With ErrLimitExceeded and
// ErrVoucherTooSmall, out is as for a claim.
func (c *JoinWaitlist) apply(o *Office, now int64, out *shard.Result) {
	o.seats.Once(now, c.Event, &c.Key, out, func(e *inventory.Event) {
		if out.Err = c.refuse(o, now, e, out); out.Err != nil {
			return
		}
		party := partyRecord{
			Wish: c.Wish, Holder: c.Holder, Offer: c.Offer, JoinedAt: now, LastHold: e.LastHold(), Terms: c.Terms, Contact: c.Contact, MaxPrice: c.MaxPrice,
			Mark: c.Mark,
		}
		if o.isolated() {
			// The party takes its turn after everybody who is in the waiting room now.
			party.Behind, party.OwnTicket = o.queues.AddParty(now, c.Event, c.Entrant, c.Holder, c.Invitation)
		}
		out.Number = o.write(c.Event).waitlist.add(o.gen, party)
		o.seats.WatchFreed(c.Event)
	})
}

func (c *JoinWaitlist) refuse(o *Office, now int64, e *inventory.Event, out *shard.Result) error {
	switch {
	case e.Plan() == nil:
		return inventory.ErrNoPlan
	case !c.Wish.valid(e) || len(c.Holder) == 0:
		return inventory.ErrBadRequest
	case c.Offer < inventory.MinTTL || c.Offer > MaxOffer:
		return inventory.ErrBadRequest
	case now < e.OnsaleAt():
		return inventory.ErrNotOnSale
	case e.SaleOver(now):
		return inventory.ErrSaleOver
	}

	list := &o.read(c.Event).waitlist
	if n := list.byHolder[string(c.Holder)]; n != 0 {
		if status := list.get(n).status(e, now); status == PartyWaiting || status == PartyOffered {
			out.Number = n
			return ErrAlreadyWaiting
		}
	}
	if err := c.refuseHolder(o, e, out); err != nil {
		return err
	}
	if len(list.waiting) >= MaxWaiting {
		return ErrWaitlistFull
	}
	if list.networkIsFull(c.Mark, e) {
		return network.ErrParties
	}

	// Nobody may wait for seats that could be claimed right now.
	o.seats.EndExpired(now, c.Event)
	o.serveFreed(now) // earlier parties have the first choice
	if err := o.refuseWhileOffering(now, c.Event); err != nil {
		return err
	}
	if err := c.Wish.refuseProducts(o.seats.Event(c.Event), c.Holder, &out.Outcome); err != nil {
		return err
	}
	if o.suits(now, o.seats.Event(c.Event), &c.Wish, c.Holder) {
		return ErrSeatsLeft
	}
	return o.refusePartyTerms(now, c.Event, &c.Terms, &partyRecord{Wish: c.Wish}, out)
}

func (c *JoinWaitlist) refuseHolder(o *Office, e *inventory.Event, out *shard.Result) (err error) {
	current := e.HolderSeats(string(c.Holder))
	limit := e.Rules().PerHolder
	invitedSeats := uint32(0)
	if o.isolated() {
		invitedSeats, err = o.queues.RefuseParty(c.Event, c.Holder, c.Invitation)
		if err != nil {
			return err
		}
	}

	wanted := current + c.Wish.Quantity
	invitationIsStricter := invitedSeats > 0 && invitedSeats < limit
	if invitationIsStricter && wanted > invitedSeats {
		out.Number = invitedSeats
		out.Count = current
		return inventory.ErrLimitExceeded
	}
	if limit != 0 && wanted > limit {
		out.Count = current
		return inventory.ErrLimitExceeded
	}

	// A party that is too large for a guest would wait forever.
	if err := o.seats.RefuseGuest(c.Event, c.Holder, c.Mark, invitedSeats, c.Wish.Quantity, &out.Outcome); err != nil {
		return err
	}

	return o.seats.RefuseTour(c.Event, c.Holder, &out.Outcome, shard.Gain{Event: c.Event, Places: int(c.Wish.Quantity)})
}

// LeaveWaitlist takes a party off its waiting list. What it was offered goes to the next party. It is idempotent.
type LeaveWaitlist struct {
	Event uint32
	Party uint32
}

var opLeaveWaitlist = opcode.Define[LeaveWaitlist](opcode.Op{Number: 36, Since: 8, Office: true})

func (*LeaveWaitlist) Op() *opcode.Op { return opLeaveWaitlist }

// Fields implements [fields.Value].
func (c *LeaveWaitlist) Fields(f *fields.Fields) {
	f.U32(&c.Event)
	f.U32(&c.Party)
}

func (c *LeaveWaitlist) apply(o *Office, now int64, out *shard.Result) {
	party := o.read(c.Event).waitlist.get(c.Party)
	if party == nil {
		out.Err = ErrUnknownParty
		return
	}
	e := o.seats.Event(c.Event)
	switch party.status(e, now) {
	case PartyBooked:
		out.Err = inventory.ErrAlreadyBooked
		return
	case PartyOffered:
		if h, _ := e.Hold(party.Hold); h.Paying() {
			out.Err = shard.ErrPaymentOpen
			return
		}
		o.seats.Apply(now, &shard.Release{Event: c.Event, Hold: party.Hold, Token: e.Token(party.Hold)}, out)
	case PartyLapsed:
		if party.Hold != 0 {
			return
		}

		// The sale has ended without an offer. The party must still leave, or it would wait again if the sale were extended.
		// Older cluster versions did not do that.
		if o.seats.Version() < shard.TicketsVersion {
			return
		}
	case PartyLeft:
		return
	}
	if out.Err == nil {
		left := *party
		left.LeftAt = now
		o.write(c.Event).waitlist.put(o.gen, c.Party, left)
		o.wake(now, c.Event) // a round of offers may have stopped at this party
	}
}

// EraseParty gives a party another holder, and removes its contact and its network's mark. A party that still waits leaves the list,
// because nobody could take its offer.
func (o *Office) EraseParty(now int64, event, party uint32, holder []byte) {
	was := o.read(event).waitlist.get(party)
	if was == nil {
		return
	}
	erased := *was
	list := &o.write(event).waitlist
	if list.byHolder[string(erased.Holder)] == party {
		delete(list.byHolder, string(erased.Holder)) // the holder's older parties have ended
	}
	removeFrom(list.byNetwork, erased.Mark.Network(), party)
	erased.Mark = 0
	erased.Holder = holder
	erased.Contact = (Contact{})
	if erased.waits() {
		erased.LeftAt = max(now, 1)
	}
	list.put(o.gen, party, erased)
	o.wake(now, event)
}

// LastParty returns an event's newest party, or 0 if there never was one. Read-only.
func (o *Office) LastParty(event uint32) uint32 { return o.read(event).waitlist.last() }

type partyRecord struct {
	Wish      Wish
	Holder    []byte
	Offer     int64
	JoinedAt  int64 // unix ms, like the next two
	LeftAt    int64 // 0 unless the party has left
	OfferedAt int64
	LastHold  uint32 // the event's newest hold when the party joined
	Hold      uint32
	Booking   uint32
	Behind    uint32 // the waiting room's newest queue ticket when the party joined
	OwnTicket uint32 // the holder's own queue ticket at that time, or 0

	Salt []byte // nil unless EndEra has set it

	Terms       Terms // the voucher is not used before the offer
	VoucherLost bool
	TypesLost   bool
	Contact     Contact
	MaxPrice    *int64
	Mark        network.Mark
}

func (r *partyRecord) Fields(f *fields.Fields) {
	r.Wish.list(f)
	f.Bytes(&r.Holder, inventory.MaxHolderLen)
	for _, v := range [...]*int64{&r.Offer, &r.JoinedAt, &r.LeftAt, &r.OfferedAt} {
		f.I64(v)
	}
	f.U32(&r.LastHold)
	f.U32(&r.Hold)
	f.U32(&r.Booking)
	f.U32(&r.Behind)
	f.U32(&r.OwnTicket)
	f.Bytes(&r.Salt, len(inventory.Era{}.Salt))
	f.Bool(&r.VoucherLost)
	r.Terms.Fields(f)
	r.Contact.list(f)
	f.Bool(&r.TypesLost)
	r.Wish.listChoices(f)
	listMaxPrice(f, &r.MaxPrice)
	r.Mark.List(f)
}

func listMaxPrice(f *fields.Fields, price **int64) {
	fields.Optional(f, price, func(v *int64, f *fields.Fields) { f.I64(v) })
}

func (r *partyRecord) keptUntil() int64 {
	if r.LeftAt > 0 {
		return r.LeftAt + inventory.Retention
	}
	return never
}

func (r *partyRecord) waits() bool { return r.Hold == 0 && r.LeftAt == 0 }

// waitlist has nil maps until the first party, to keep small events small.
type waitlist struct {
	ledger[partyRecord]
	byHolder  map[string]uint32 // a holder's newest party
	byHold    map[uint32]uint32
	waiting   []uint32 // ascending
	queues    map[Wish][]uint32
	byNetwork map[network.ID][]uint32 // the waiting parties whose network is known
	rounds    ledger[round]           // at most one record
}

func (w *waitlist) init() {
	w.ledger = newLedger(frameWaitlist, w.reindex, w.unindex)
	w.rounds = newLedger(frameRound, func(uint32, *round) {}, nil)
}

func (w *waitlist) reindex(n uint32, r *partyRecord) {
	if w.byHolder == nil {
		w.byHolder = make(map[string]uint32)
		w.byHold = make(map[uint32]uint32)
		w.queues = make(map[Wish][]uint32)
	}
	w.byHolder[string(r.Holder)] = max(w.byHolder[string(r.Holder)], n)
	if r.Hold != 0 {
		w.byHold[r.Hold] = n
	}
	if r.waits() {
		w.waiting = with(w.waiting, n)
		addTo(w.queues, r.Wish, n)
	} else {
		w.waiting = without(w.waiting, n)
		removeFrom(w.queues, r.Wish, n)
	}
	w.indexNetwork(n, r)
}

func (w *waitlist) unindex(n uint32, r *partyRecord) {
	if w.byHolder[string(r.Holder)] == n {
		delete(w.byHolder, string(r.Holder))
	}
	delete(w.byHold, r.Hold)
}

// merge moves waiting parties to their merged categories. They keep their turns, which follow from their numbers.
func (w *waitlist) merge(gen uint64, into map[uint32]uint32) {
	clear(w.queues) // filling them in order is faster than inserting into them
	for _, n := range w.waiting {
		p := *w.get(n)
		if wish := p.Wish.merged(into); wish == p.Wish {
			addTo(w.queues, p.Wish, n)
		} else {
			p.Wish = wish
			w.put(gen, n, p)
		}
	}
}

// noteSale stores which booking an offer has become, because the hold is forgotten before the booking.
func (w *waitlist) noteSale(gen uint64, hold, booking uint32) {
	if n := w.byHold[hold]; n != 0 {
		r := *w.get(n)
		r.Booking = booking
		w.put(gen, n, r)
	}
}

// EndEra must be called at a restore from a backup, before shard.State.BeginEra. Each era, the time between two restores, has a
// salt that keeps its IDs from repeating lost ones, so a party's era must stay known. The first hold after a party joined usually
// tells it. EndEra stores the salt with the parties that no hold has followed.
func (o *Office) EndEra() {
	for event := range uint32(len(o.slots)) {
		a := o.slots[event].archived
		if a != nil && !a.hasParties {
			continue
		}
		o.saltParties(event)
		if f := o.slots[event].file; a != nil && f != nil {
			o.evictNow(f)
		}
	}
}

func (o *Office) saltParties(event uint32) {
	var afterLastHold []uint32
	for n, r := range o.read(event).waitlist.all() {
		if r.Salt == nil && r.LastHold == o.seats.Event(event).LastHold() {
			afterLastHold = append(afterLastHold, n)
		}
	}
	for _, n := range afterLastHold {
		w := &o.write(event).waitlist
		salt := o.seats.Event(event).Salt()
		p := *w.get(n)
		p.Salt = salt[:]
		w.put(o.gen, n, p)
	}
}

func (w *waitlist) check(e *inventory.Event) error {
	waiting := 0
	for n, r := range w.all() {
		unknownHold := max(r.Hold, r.LastHold) > e.LastHold()
		unknownBooking := r.Booking > e.Bookings()
		bookedWithoutOffer := r.Booking > 0 && r.Hold == 0
		if unknownHold || unknownBooking || bookedWithoutOffer {
			return fmt.Errorf("party %d was offered hold %d and has booking %d", n, r.Hold, r.Booking)
		}
		if r.waits() {
			waiting++
		}
	}
	inQueues := 0
	for _, queue := range w.queues {
		inQueues += len(queue)
	}
	if waiting != len(w.waiting) || waiting != inQueues {
		return fmt.Errorf("%d parties wait, %d are listed, and %d are in line", waiting, len(w.waiting), inQueues)
	}
	if r := w.round(); w.rounds.last() > 1 || r.Next > w.last() {
		return fmt.Errorf("of %d records of rounds the first is at party %d of %d", w.rounds.last(), r.Next, w.last())
	}
	return w.checkNetworks()
}

// Contact says where and in which language a party of a waiting list gets its offer. Both fields are optional.
type Contact struct{ Email, Language string }

func (c *Contact) list(f *fields.Fields) {
	f.Text(&c.Email, MaxOrderEmail)
	f.Text(&c.Language, MaxLanguage)
}
