package boxoffice

import (
	"slices"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/fields"
)

// StayVoucher says that some new tickets of an added night use a percentage voucher. They count on that night, as if they had
// been sold there. Tickets that replace dropped tickets do not count.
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

func (s *Stay) vouchersAreWellFormed() bool {
	rest := s.Added
	for _, use := range s.Vouchers {
		at := slices.IndexFunc(rest, func(a AddedNight) bool { return a.Night.Event == use.Event && a.Night.Booking == use.Booking })
		if at < 0 || use.Voucher.Code == "" {
			return false
		}
		if newTickets := len(rest[at].Night.Changes); use.Tickets == 0 || int(use.Tickets) > newTickets {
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
		isCurrent := v.InSettings // an entry in the list takes precedence
		if listed != nil {
			isCurrent = *listed == *v
		}
		hasExpired := v.Limits.Until != 0 && now >= v.Limits.Until
		if !isCurrent || v.Withdrawn || hasExpired {
			return false
		}
	}
	return o.vouchersCover(uses)
}

// vouchersCover reports whether the vouchers' limits leave room for the new tickets. Uses in a series are not checked, because
// the booking already counts as one, and a further night adds none.
func (o *Office) vouchersCover(uses []StayVoucher) bool {
	exceeds := func(count, limit uint32) bool { return limit > 0 && count > limit }
	var seriesTickets uint32
	for _, use := range uses {
		voucher := &use.Voucher
		used := o.VoucherUsage(use.Event, voucher.Code)
		if r := o.termsOfRecord(use.Event, use.Booking); r == nil || r.more().Voucher != voucher.Code {
			used.Uses++
		}
		if voucher.Limits.Series != 0 {
			seriesTickets += use.Tickets
			if exceeds(o.SeriesUsage(voucher.Limits.Series, voucher.Code).Tickets+seriesTickets, voucher.Limits.Tickets) {
				return false
			}
		}
		if exceeds(used.Uses, voucher.Uses) || exceeds(used.Tickets+use.Tickets, voucher.Limits.Tickets) || exceeds(use.Tickets, voucher.Limits.PerUse) {
			return false
		}
	}
	return true
}

func (o *Office) termsOfRecord(event, booking uint32) *termsRecord {
	if booking == 0 {
		return nil
	}
	return o.read(event).terms.of(o.SoldAs(event, booking))
}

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

	old := o.termsOfRecord(to.Event, to.Booking)
	if old == nil || old.more().Voucher != "" { // the booking has had this night with the voucher before
		return
	}
	updated := *old
	details := updated.change()
	details.Voucher = use.Voucher.Code
	details.Discount = use.Voucher.Discount()
	details.Series = use.Voucher.Limits.Series
	details.Tickets = use.Tickets
	f.terms.countInSeries(details, 1)
	recordNumber := f.terms.byHold.Get(uint64(updated.Hold))
	f.terms.put(o.gen, recordNumber, updated)
}
