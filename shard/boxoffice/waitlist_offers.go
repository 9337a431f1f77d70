package boxoffice

import (
	"slices"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/opcode"
	"github.com/usherhq/usher/shard/seating"
)

// Wish has the criteria of a party on a waiting list. An offer is a hold that meets them. Seats must be side by side, unless Apart.
type Wish struct {
	Quantity   uint32 // 1…MaxParty, with Accessible and Companion
	Category   uint32 // as in seating.Best
	Accessible uint32
	Companion  uint32
	Apart      bool
}

func (w *Wish) list(f *fields.Fields) {
	f.U32(&w.Quantity)
	f.U32(&w.Category)
	f.U32(&w.Accessible)
	f.U32(&w.Companion)
	f.Bool(&w.Apart)
}

func (w *Wish) valid(e *inventory.Event) bool {
	return w.Quantity > 0 && w.Quantity <= MaxParty && w.Category <= 0xffff && w.Accessible <= w.Quantity && w.Companion <= w.Quantity &&
		e.Plan() != nil && w.best().Fits(e.Plan())
}

func (w *Wish) best() *seating.Best {
	return &seating.Best{Quantity: uint16(w.Quantity), Category: uint16(w.Category), Accessible: uint16(w.Accessible), Companion: uint16(w.Companion), Apart: w.Apart}
}

// Possible reports whether the criteria could be met if all seats were free.
func (w *Wish) Possible(p *seating.Plan) bool {
	if w.Accessible+w.Companion == 0 {
		for _, a := range p.Areas() {
			if a.Capacity >= w.Quantity && (w.Category == 0 || w.Category == uint32(a.Category)+1) {
				return true
			}
		}
	}
	all := seating.NewSeatSet(p.Count())
	for seat := range p.Count() {
		all.Add(seat)
	}
	_, ok := p.FindBest(w.best(), all, seating.OrphansAllow, nil)
	return ok
}

// items returns the claims that would meet the criteria, the best one first: seats, then places in the first area with
// enough of them. It leaves out what cannot succeed.
func (w *Wish) items(e *inventory.Event) (items []inventory.Item) {
	if e.Counts().Available >= w.Quantity {
		items = append(items, inventory.Item{Event: e.No(), Best: w.best()})
	}
	if w.Accessible+w.Companion > 0 {
		return items
	}
	for i := range e.Areas() {
		a := e.Area(i)
		if a.Free() >= w.Quantity && (w.Category == 0 || w.Category == uint32(e.Plan().Areas()[i].Category)+1) {
			return append(items, inventory.Item{Event: e.No(), Seats: []uint32{inventory.AreaCode(uint32(i), w.Quantity)}})
		}
	}
	return items
}

// supply summarizes an event's free seats and places, so that most parties can be ruled out without a search.
type supply struct {
	seats  uint32
	tally  seating.Tally     // nil: the seats were not counted by kind
	places map[uint32]uint32 // the most in one area, by Wish.Category
}

func supplyOf(e *inventory.Event) supply {
	s := supply{seats: e.Counts().Available, places: make(map[uint32]uint32)}
	for i := range e.Areas() {
		a, category := e.Area(i), uint32(e.Plan().Areas()[i].Category)+1
		free := a.Free()
		s.places[0], s.places[category] = max(s.places[0], free), max(s.places[category], free)
	}
	return s
}

// mayMeet returns false only if no offer can meet the criteria.
func (s *supply) mayMeet(w *Wish) bool {
	return s.seats >= w.Quantity && (s.tally == nil || !s.tally.RulesOut(w.best())) ||
		w.Accessible+w.Companion == 0 && s.places[w.Category] >= w.Quantity
}

// work returns the cost of trying one of the items, in the unit of entryWork. It assumes a search from scratch, because
// replicas differ in what they have cached.
func (w *Wish) work(e *inventory.Event, it *inventory.Item) int {
	search := 0
	if it.Best != nil {
		search = 1 + int(e.Seats())/seatsInWork
	}
	if w.Apart {
		search *= 2 + int(w.Quantity)/piecesInSearch
	}
	return offerWork + search
}

// suits reports whether there are free seats for a party. All expired holds of the event have ended.
func (o *Office) suits(now int64, e *inventory.Event, w *Wish, holder []byte) bool {
	items := w.items(e)
	return slices.ContainsFunc(items, func(it inventory.Item) bool {
		var out inventory.Outcome
		t := inventory.Terms{TTL: inventory.MinTTL, Holder: holder, Admitted: true}
		_, err := e.ChooseItem(now, &it, &t, nil, &o.scratch, &out)
		return err == nil
	})
}

// offer holds seats that suit a party for it, if there are any.
func (o *Office) offer(now int64, f *file, party uint32) error {
	p := *f.waitlist.get(party)
	e := o.seats.Event(f.event)
	until := now + p.Offer
	if end := e.OffsaleAt(); end != 0 {
		until = min(until, end)
	}
	var err error = inventory.ErrSeatsUnavailable
	o.worked += e.Areas() / talliedInWork
	for _, it := range p.Wish.items(e) {
		o.worked += p.Wish.work(e, &it)
		var out shard.Result
		o.seats.Offer(now, it, p.Holder, until-now, &out)
		if err = out.Err; err == nil {
			p.Hold, p.OfferedAt = out.Number, now
			o.dropUnavailableTypes(now, f.event, &p)
			o.noteOffer(now, f, party, p)
			return nil
		}
		if err != inventory.ErrSeatsUnavailable && err != inventory.ErrOrphanSeats {
			return err
		}
	}
	return err
}

// dropUnavailableTypes leaves a party only the ticket types that it can have now. Its other tickets get the standard price.
func (o *Office) dropUnavailableTypes(now int64, event uint32, p *partyRecord) {
	if t := p.terms(); o.refuseTypes(now, event, t.Types, nil, true, new(inventory.Outcome)) != nil {
		t.Types = o.availableTypes(now, event, t.Types)
		p.Terms.Events, p.TypesLost = []EventTerms{t}, true
	}
}

// noteOffer stores a party that has got a hold, gives the hold the party's terms, and notifies the feed. If the voucher can no
// longer be used, the offer is made without it.
func (o *Office) noteOffer(now int64, f *file, party uint32, p partyRecord) {
	t := p.terms()
	if t.Settings = 0; t.Voucher != "" {
		if v := f.vouchers.find(t.Voucher); v != nil {
			v.SetTerms(&t)
			t.SetTickets(p.Wish.Quantity)
		}
		o.worked += len(f.terms.byVoucher[t.Voucher]) / usesInWork
		if _, err := o.refuseVoucher(now, &t, 0); err != nil {
			t, p.VoucherLost = EventTerms{Event: t.Event, HoldTerms: HoldTerms{Types: t.Types, Counter: t.Counter}}, true
		}
	}
	if t.Voucher != "" || len(t.Types) > 0 || t.Counter != nil {
		o.storeTerms(now, p.Hold, &t)
	}
	f.waitlist.put(o.gen, party, p)
	o.seats.Notify(now, f.event, inventory.NewsOffered, party)
}

// terms returns the terms that the party has asked for; the zero value: none.
func (r *partyRecord) terms() (t EventTerms) {
	if len(r.Terms.Events) > 0 {
		t = r.Terms.Events[0]
		t.SetTickets(r.Wish.Quantity)
	}
	return t
}

// refusePartyTerms returns why a party cannot ask for these terms now, or nil. It sets out as refuseTerms does.
func (o *Office) refusePartyTerms(now int64, event uint32, terms *Terms, p *partyRecord, out *shard.Result) error {
	if len(terms.Events) == 0 {
		return nil
	}
	t := terms.Events[0]
	if len(terms.Events) > 1 || t.Event != event || t.Instead != 0 {
		return inventory.ErrBadRequest
	}
	t.SetTickets(p.Wish.Quantity)
	if p.Hold == 0 { // a type that is sold out now may be available at the offer
		t.Types = nil
	}
	return o.refuseTerms(now, &t, p.Hold, &out.Outcome)
}

// distrustSettings is called when vouchers in the event's settings are rewritten. The state machine cannot read their new limits,
// so it marks the vouchers of waiting parties as Listed: an offer then gets one only if the voucher list has it.
func (w *waitlist) distrustSettings(gen uint64) {
	for _, n := range w.waiting {
		p := *w.get(n)
		if t := p.terms(); t.Voucher != "" && !t.Discount.Listed {
			t.Discount.Listed = true
			p.Terms.Events = []EventTerms{t}
			w.put(gen, n, p)
		}
	}
}

// SetPartyTerms replaces the ticket types and the voucher of a party that waits or has an offer. A hold's terms never change,
// because a payment may have been computed from them. So an offer is replaced by a new hold with the same seats and expiry.
type SetPartyTerms struct {
	Event uint32
	Party uint32
	Key   inventory.Key
	Terms Terms // as in JoinWaitlist
}

var opSetPartyTerms = opcode.Define[SetPartyTerms](opcode.Op{Number: 115, Since: shard.TicketsVersion, Office: true})

func (*SetPartyTerms) Op() *opcode.Op { return opSetPartyTerms }

func (c *SetPartyTerms) Fields(f *fields.Fields) {
	f.U32(&c.Event)
	f.U32(&c.Party)
	key(f, &c.Key)
	c.Terms.Fields(f)
}

// MinVersion implements [opcode.Versioned].
func (c *SetPartyTerms) MinVersion() uint32 { return c.Terms.MinVersion() }

// apply sets out.Number to the party's number. With ErrVoucherTooSmall out is as for a claim.
func (c *SetPartyTerms) apply(o *Office, now int64, out *shard.Result) {
	o.seats.Once(now, c.Event, &c.Key, out, func(e *inventory.Event) {
		r := o.read(c.Event).waitlist.get(c.Party)
		if out.Err = r.refuseChange(e, now); out.Err != nil {
			return
		}
		if out.Err = o.refusePartyTerms(now, c.Event, &c.Terms, r, out); out.Err != nil {
			return
		}
		p, f := *r, o.write(c.Event)
		p.Terms, p.VoucherLost, p.TypesLost, out.Number = c.Terms, false, false, c.Party
		if p.Hold == 0 {
			f.waitlist.put(o.gen, c.Party, p)
			return
		}
		delete(f.waitlist.byHold, p.Hold)
		p.Hold = o.seats.OfferAgain(now, c.Event, p.Hold)
		o.noteOffer(now, f, c.Party, p)
	})
}

// refuseChange returns why a party, which may be nil, cannot get other terms, or nil.
func (r *partyRecord) refuseChange(e *inventory.Event, now int64) error {
	if r == nil {
		return ErrUnknownParty
	}
	switch status := r.status(e, now); {
	case status == PartyBooked:
		return inventory.ErrAlreadyBooked
	case e.SaleOver(now):
		return inventory.ErrSaleOver
	case status == PartyLeft:
		return inventory.ErrHoldReleased
	case status == PartyLapsed:
		return inventory.ErrHoldExpired
	case status == PartyWaiting:
		return nil
	case e.HoldsUsedUp():
		return inventory.ErrTooManyHolds
	}
	if h, _ := e.Hold(r.Hold); h.Paying() {
		return shard.ErrPaymentOpen
	}
	return nil
}
