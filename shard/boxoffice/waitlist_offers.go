package boxoffice

import (
	"slices"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/opcode"
)

func (o *Office) offer(now int64, f *file, party uint32) error {
	record := *f.waitlist.get(party)
	e := o.seats.Event(f.event)

	if !record.mayBeOffered(e) {
		return inventory.ErrLimitExceeded
	}
	const noInvitation = 0
	if o.seats.RefuseGuest(f.event, record.Holder, record.Mark, noInvitation, record.Wish.Quantity, new(inventory.Outcome)) != nil {
		return inventory.ErrLimitExceeded
	}

	// The zero Reach stands for general sale.
	hold, work, err := record.Wish.hold(e, inventory.Reach{}, allowanceOf(e, record.Holder), func(it inventory.Item, out *shard.Result) {
		o.seats.Offer(now, it, record.Holder, offerTTL(now, e, record.Offer), out)
	})
	o.worked += work
	if err == nil {
		o.seats.Own(f.event).MarkHold(hold, record.Mark)
		record.Hold = hold
		record.OfferedAt = now
		o.dropUnavailableTypes(now, f.event, &record)
		o.noteOffer(now, f, party, record)
	}
	return err
}

// suits reports whether free seats meet the criteria. The caller has ended expired holds.
func (o *Office) suits(now int64, e *inventory.Event, w *Wish, holder []byte) bool {
	items, _ := w.items(e, inventory.Reach{}, allowanceOf(e, holder))
	return slices.ContainsFunc(items, func(it inventory.Item) bool {
		var out inventory.Outcome
		t := inventory.Terms{TTL: inventory.MinTTL, Holder: holder, Admitted: true}
		_, err := e.ChooseItem(now, &it, &t, nil, &o.scratch, &out)
		return err == nil
	})
}

func offerTTL(now int64, e *inventory.Event, ttl int64) int64 {
	if end := e.OffsaleAt(); end != 0 {
		ttl = min(ttl, end-now)
	}
	return min(max(ttl, inventory.MinTTL), inventory.MaxLongTTL)
}

func (o *Office) dropUnavailableTypes(now int64, event uint32, p *partyRecord) {
	if t := p.terms(); o.refuseTypes(now, event, t.Types, nil, checkDates, new(inventory.Outcome)) != nil {
		t.Types = o.availableTypes(now, event, t.Types)
		p.Terms.Events = []EventTerms{t}
		p.TypesLost = true
	}
}

// noteOffer stores a party's new hold with its terms, and notifies the feed. It drops a voucher that can no longer be used.
func (o *Office) noteOffer(now int64, f *file, party uint32, record partyRecord) {
	asked := record.terms()
	asked.Settings = 0 // the party may have joined under older settings

	if asked.Voucher != "" {
		if v := f.vouchers.find(asked.Voucher); v != nil {
			v.SetTerms(&asked)
			asked.SetTickets(record.Wish.Quantity)
		}
		o.worked += len(f.terms.byVoucher[asked.Voucher]) / usesInWork
		if _, err := o.refuseVoucher(now, &asked, 0); err != nil {
			asked = EventTerms{Event: asked.Event, Types: asked.Types, Counter: asked.Counter}
			record.VoucherLost = true
		}
	}
	if asked.Voucher != "" || len(asked.Types) > 0 || asked.Counter != nil {
		o.storeTerms(now, record.Hold, &asked)
	}
	f.waitlist.put(o.gen, party, record)
	o.seats.Notify(now, f.event, inventory.NewsOffered, party)
}

func (r *partyRecord) terms() (t EventTerms) {
	if len(r.Terms.Events) > 0 {
		t = r.Terms.Events[0]
		t.SetTickets(r.Wish.Quantity)
	}
	return t
}

// refusePartyTerms checks the terms that a party asks for. With an error, it sets out.Number and out.Count.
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

// distrustSettings is called when the vouchers in the settings are rewritten. The state machine cannot read them to update the
// waiting parties' copies. So it marks each copy as Listed, and the offer drops the voucher unless the list has it.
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

// SetPartyTerms replaces the ticket types and the voucher of a party that waits or has an offer. As with ChangeHold, an offer is
// replaced by a new hold with the same seats and expiry.
type SetPartyTerms struct {
	Event uint32
	Party uint32
	Key   inventory.Key
	Terms Terms
}

var opSetPartyTerms = opcode.Define[SetPartyTerms](opcode.Op{Number: 115, Since: shard.TicketsVersion, Office: true})

func (*SetPartyTerms) Op() *opcode.Op { return opSetPartyTerms }

// Fields implements [fields.Value].
func (c *SetPartyTerms) Fields(f *fields.Fields) {
	f.U32(&c.Event)
	f.U32(&c.Party)
	key(f, &c.Key)
	c.Terms.Fields(f)
}

// apply sets out.Number to the party's number. With ErrVoucherTooSmall out is as for a claim.
func (c *SetPartyTerms) apply(o *Office, now int64, out *shard.Result) {
	o.seats.Once(now, c.Event, &c.Key, out, func(e *inventory.Event) {
		old := o.read(c.Event).waitlist.get(c.Party)
		if out.Err = old.refuseChange(e, now); out.Err != nil {
			return
		}
		if out.Err = o.refusePartyTerms(now, c.Event, &c.Terms, old, out); out.Err != nil {
			return
		}
		party := *old
		f := o.write(c.Event)
		party.Terms = c.Terms
		party.VoucherLost = false
		party.TypesLost = false
		out.Number = c.Party
		if party.Hold == 0 {
			f.waitlist.put(o.gen, c.Party, party)
			return
		}

		delete(f.waitlist.byHold, party.Hold)
		party.Hold = o.seats.OfferAgain(now, c.Event, party.Hold)
		o.noteOffer(now, f, c.Party, party)
	})
}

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
