package boxoffice

import (
	"slices"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/fields"
)

// A stay is a booking of consecutive events, or "nights", with one booking record in each. If a stay with a percentage voucher is
// extended, it uses the voucher for more tickets. This file checks and records that. The new tickets count on the night that they
// are added to, as if they had been sold there: the booking's record in that event gets the voucher, and their Origin names that
// night.

// StayVoucher says that some new tickets of an added night use its voucher. Tickets that replace dropped tickets do not count.
type StayVoucher struct {
	Event, Booking uint32 // the added night, and the booking's record in it; Booking is 0 if there is none yet
	Tickets        uint32
	Voucher        Voucher // as the event has it. InSettings is set unless it is from the event's list
}

func listStayVouchers(f *fields.Fields, list *[]StayVoucher) {
	fields.List(f, list, shard.MaxItems, func(f *fields.Fields, use *StayVoucher) {
		f.U32(&use.Event)
		f.U32(&use.Booking)
		f.U32(&use.Tickets)
		f.Limit(use.Voucher.Code != "") // an empty element's length could be trimmed with the trailing zeros
		f.Nested(&use.Voucher, maxRecord)
	})
}

// vouchersAreWellFormed reports whether each element of Vouchers is about another added night.
func (s *Stay) vouchersAreWellFormed() bool {
	rest := s.Added
	for _, use := range s.Vouchers {
		at := slices.IndexFunc(rest, func(a AddedNight) bool { return a.Night.Event == use.Event && a.Night.Booking == use.Booking })
		if at < 0 || use.Voucher.Code == "" || use.Tickets == 0 || int(use.Tickets) > len(rest[at].Night.Changes) {
			return false
		}
		rest = rest[at+1:]
	}
	return true
}

// GrantsVouchers reports whether the vouchers of a change of a stay are valid at now, and cover their tickets. Read-only.
func (o *Office) GrantsVouchers(now int64, uses []StayVoucher) bool {
	for _, use := range uses {
		v := &use.Voucher
		listed := o.read(use.Event).vouchers.find(v.Code)
		isCurrent := listed == nil && v.InSettings || listed != nil && *listed == *v
		if !isCurrent || v.Withdrawn || v.Limits.Until != 0 && now >= v.Limits.Until {
			return false
		}
	}
	return o.vouchersCover(uses)
}

// vouchersCover reports whether enough is left of the vouchers of a change of a stay. The booking is one use of a series already.
func (o *Office) vouchersCover(uses []StayVoucher) bool {
	exceeds := func(count, limit uint32) bool { return limit > 0 && count > limit }
	var inSeries uint32
	for _, use := range uses {
		v := &use.Voucher
		used := o.usage(use.Event, v.Code, 0)
		if r := o.termsOfRecord(use.Event, use.Booking); r == nil || r.more().Voucher != v.Code {
			used.Uses++
		}
		if v.Limits.Series != 0 {
			inSeries += use.Tickets
			if exceeds(o.SeriesUsage(v.Limits.Series, v.Code).Tickets+inSeries, v.Limits.Tickets) {
				return false
			}
		}
		if exceeds(used.Uses, v.Uses) || exceeds(used.Tickets+use.Tickets, v.Limits.Tickets) || exceeds(use.Tickets, v.Limits.PerUse) {
			return false
		}
	}
	return true
}

// termsOfRecord returns the terms that a booking's record was sold on. It returns nil if there are none, or booking is 0.
func (o *Office) termsOfRecord(event, booking uint32) *termsRecord {
	if booking == 0 {
		return nil
	}
	return o.read(event).terms.of(o.SoldAs(event, booking))
}

// useVoucher records that a night's new tickets use its voucher, if s.Vouchers lists the night.
func (s *Stay) useVoucher(o *Office, to *ChangeTickets) {
	at := slices.IndexFunc(s.Vouchers, func(use StayVoucher) bool { return use.Event == to.Event })
	if at < 0 {
		return
	}
	use := &s.Vouchers[at]
	f := o.write(to.Event)
	paid := f.paid.of(to.Booking)
	paid.Granted += use.Tickets
	f.paid.store(o.gen, paid)

	// Put the voucher into the record's terms.
	old := o.termsOfRecord(to.Event, to.Booking)
	if old == nil || old.more().Voucher != "" { // the booking has had this night with the voucher before
		return
	}
	r := *old
	m := r.change()
	m.Voucher = use.Voucher.Code
	m.Discount = use.Voucher.Discount()
	m.Series = use.Voucher.Limits.Series
	m.Tickets = use.Tickets
	f.terms.countInSeries(m, 1)
	f.terms.put(o.gen, f.terms.byHold.Get(uint64(r.Hold)), r)
}
