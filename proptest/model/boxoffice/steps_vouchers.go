package boxoffice

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/usherhq/usher/proptest/internal/property"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
)

const (
	voucherLimit   = 2 // how many entries the voucher list may have
	voucherTickets = 4 // how many tickets may have the voucher, unless the list says otherwise
)

// changeVoucher changes the voucher list, whose entries add codes or override those of the settings. Only the constant voucher is
// in the settings.
func (h *House) changeVoucher() error {
	v := boxoffice.Voucher{Code: property.Pick(h.Dice, voucher, "GIFT", "CARD"), Percent: uint32(1+h.Roll(3)) * 1000, Uses: maxVoucherUses}
	v.InSettings = v.Code == voucher
	v.Withdrawn = property.OneIn(h.Dice, 4)
	v.Limits = boxoffice.VoucherLimits{Until: property.Pick(h.Dice, 0, 0, h.now, h.now+10*minute), Tickets: uint32(h.Roll(5)), PerUse: uint32(h.Roll(4))}
	c := &boxoffice.ChangeVouchers{IfVersion: h.settings, Limit: voucherLimit, List: []boxoffice.Voucher{v}, Key: h.NewKey()}
	was, listed := h.vouchers[v.Code]
	addsCode := !listed && !v.InSettings && !v.Withdrawn
	var want error
	switch {
	case property.OneIn(h.Dice, 8):
		c.IfVersion = h.settings + 1
		want = boxoffice.ErrSettingsChanged
	case addsCode && len(h.vouchers) >= voucherLimit:
		want = boxoffice.ErrTooManyVouchers
	}
	out, done, err := h.expect(want, c)
	if !done {
		return err
	}

	// The result counts the codes that were added or withdrawn.
	wasValid := v.InSettings
	if listed {
		wasValid = !was.Withdrawn
	}
	isValid := !v.Withdrawn
	validityChanges := wasValid != isValid
	if (out.Count == 1) != validityChanges {
		return fmt.Errorf("%+v adds or withdraws %d codes, and the code was valid: %v", v, out.Count, wasValid)
	}
	h.vouchers[v.Code] = v
	if v.InSettings {
		h.settings++
	} else if v.Withdrawn {
		delete(h.vouchers, v.Code)
	}
	return h.follow()
}

// rewriteVouchers follows a change of settings that has dropped the voucher's entry from the list. A party that chose the voucher
// from the old settings can now get it only from the list.
func (h *House) rewriteVouchers() {
	delete(h.vouchers, voucher)
	for _, p := range h.parties {
		p.voucher = min(p.voucher, fromList)
	}
}

// usage counts the voucher's uses and tickets. It leaves out the hold except, unless that is 0.
func (h *House) usage(except uint32) (u boxoffice.Usage) {
	for n, b := range h.holds {
		if b.voucher && h.isHeld(n) && n != except {
			u.Uses++
			u.Tickets += uint32(len(b.tickets))
		}
	}
	for n, b := range h.bookings {
		if b.voucher {
			u.Uses++
			u.Tickets += uint32(len(b.tickets) + len(h.givenBack(n)))
		}
	}
	return u
}

// currentTerms returns the terms for tickets with the voucher, and the expected error. replaced is a hold whose use of the
// voucher does not count, or 0.
func (h *House) currentTerms(tickets int, replaced uint32) (boxoffice.EventTerms, error) {
	terms := boxoffice.EventTerms{Settings: h.settings, Voucher: voucher, VoucherUses: maxVoucherUses}
	v, listed := h.vouchers[voucher]
	terms.Limits.Tickets = voucherTickets
	if listed {
		terms.Discount = boxoffice.Discount{Listed: true, Percent: v.Percent}
		terms.Limits = v.Limits
	}
	terms.SetTickets(uint32(tickets))
	used := h.usage(replaced)
	limits := terms.Limits
	hasNoTicketsLeft := limits.Tickets > 0 && used.Tickets >= limits.Tickets
	exceedsTotal := limits.Tickets > 0 && used.Tickets+terms.Tickets > limits.Tickets
	exceedsPerUse := limits.PerUse > 0 && terms.Tickets > limits.PerUse
	switch {
	case v.Withdrawn:
		return terms, boxoffice.ErrSettingsChanged
	case limits.Until != 0 && h.now >= limits.Until:
		return terms, boxoffice.ErrVoucherExpired
	case used.Uses == maxVoucherUses, hasNoTicketsLeft:
		return terms, boxoffice.ErrVoucherUsedUp
	case exceedsTotal, exceedsPerUse:
		return terms, boxoffice.ErrVoucherTooSmall
	}
	return terms, nil
}

// voucherTerms is currentTerms, but sometimes returns outdated terms.
func (h *House) voucherTerms(tickets int, replaced uint32) (*boxoffice.Terms, error) {
	t, want := h.currentTerms(tickets, replaced)
	switch {
	case !property.OneIn(h.Dice, 10):
	case t.Discount.Listed && property.OneIn(h.Dice, 2):
		t.Limits.Until++
		want = boxoffice.ErrSettingsChanged
	default:
		t.Discount = boxoffice.Discount{Listed: true, Percent: t.Discount.Percent + 1}
		want = boxoffice.ErrSettingsChanged
	}
	return &boxoffice.Terms{Events: []boxoffice.EventTerms{t}}, want
}

// partyVoucher says where a party's voucher may come from at the time of its offer. A higher value allows everything that a lower
// one does.
type partyVoucher int

const (
	noVoucher partyVoucher = iota
	fromList
	fromSettings
)

func sourceOf(t boxoffice.HoldTerms) partyVoucher {
	switch {
	case t.Voucher == "":
		return noVoucher
	case t.Discount.Listed:
		return fromList
	}
	return fromSettings
}

func (h *House) setPartyVoucher() error {
	open := slices.DeleteFunc(h.First.Office.Parties(0, 0, boxoffice.MaxWaiting), func(p boxoffice.Party) bool {
		return p.Status != boxoffice.PartyWaiting && p.Status != boxoffice.PartyOffered
	})
	if len(open) == 0 || h.over {
		return nil
	}
	p := property.Pick(h.Dice, open...)
	c := &boxoffice.SetPartyTerms{Party: p.Number, Key: h.NewKey()}
	source := noVoucher
	var want error
	if !property.OneIn(h.Dice, 5) {
		terms, refusal := h.voucherTerms(int(p.Wish.Quantity), p.Hold)
		c.Terms = *terms
		want = refusal
		source = fromSettings
		if terms.Events[0].Discount.Listed {
			source = fromList
		}
	}
	if err := h.setPartyTerms(p, c, source, want); err != nil {
		return err
	}
	return h.resendPartyVoucher(p.Number)
}

// resendPartyVoucher tests a case that random steps rarely reach: a party's own offer has used up the voucher. Setting the
// voucher again must succeed, because the new hold replaces the offer.
func (h *House) resendPartyVoucher(number uint32) error {
	p, _ := h.First.Office.Party(0, number)
	tickets := int(p.Wish.Quantity)
	_, forOthers := h.currentTerms(tickets, 0)
	terms, forParty := h.currentTerms(tickets, p.Hold)
	if p.Status != boxoffice.PartyOffered || forOthers == nil || forParty != nil {
		return nil
	}
	c := &boxoffice.SetPartyTerms{Party: number, Key: h.NewKey(), Terms: boxoffice.Terms{Events: []boxoffice.EventTerms{terms}}}
	return h.setPartyTerms(p, c, sourceOf(terms.HoldTerms), nil)
}

func (h *House) setPartyTerms(p boxoffice.Party, c *boxoffice.SetPartyTerms, source partyVoucher, want error) error {
	was, _ := h.event().HoldInfo(p.Hold)
	if hold, ok := h.event().Hold(p.Hold); ok && hold.Paying() {
		want = shard.ErrPaymentOpen
	}
	if _, done, err := h.expect(want, c); !done {
		return err
	}

	// A waiting party only remembers the voucher. An offer is replaced by a new hold with the same seats and deadline.
	if p.Hold == 0 {
		h.parties[p.Number].voucher = source
		return nil
	}
	p, _ = h.First.Office.Party(0, p.Number)
	if is, _ := h.event().HoldInfo(p.Hold); h.isHeld(was.Number) || !slices.Equal(is.Seats, was.Seats) || is.Expires != was.Expires {
		return fmt.Errorf("the offer %+v is replaced by %+v", was, is)
	}
	h.holds[p.Hold] = h.offerOf(was.Seats, source)
	h.Seen["offered again"]++
	return h.follow()
}

// offerOf returns what a new offer would become. It has the party's voucher if a claim would get that now.
func (h *House) offerOf(codes []uint32, source partyVoucher) *booking {
	b := &booking{tickets: h.priced(codes)}
	if source == noVoucher {
		return b
	}
	t, err := h.currentTerms(len(b.tickets), 0)
	sourceAllows := t.Discount.Listed || source == fromSettings
	if err == nil && sourceAllows {
		b.voucher = true
		b.discount = t.Discount
		h.Seen["offered with the voucher"]++
	} else {
		h.Seen["offered without the voucher"]++
	}
	return b
}

func (h *House) compareVouchers(o *boxoffice.Office) error {
	got := map[string]boxoffice.Voucher{}
	for _, v := range o.Vouchers(0, 0) {
		got[v.Code] = *v
	}
	if !maps.Equal(got, h.vouchers) {
		return fmt.Errorf("the vouchers are %+v, want %+v", got, h.vouchers)
	}
	if used := o.VoucherUsage(0, voucher); used != h.usage(0) || used.Uses > maxVoucherUses {
		return fmt.Errorf("the voucher's usage is %+v, want %+v", used, h.usage(0))
	}
	for n, b := range h.holds {
		if d := o.PriceTerms(0, n).Discount; h.isHeld(n) && d != b.discount {
			return fmt.Errorf("hold %d has the discount %+v, want %+v", n, d, b.discount)
		}
		if share := cmp.Or(o.PriceTerms(0, n).Package, new(boxoffice.PackageShare)); h.isHeld(n) && *share != b.share {
			return fmt.Errorf("hold %d has the share %+v, want %+v", n, *share, b.share)
		}
	}
	return nil
}
