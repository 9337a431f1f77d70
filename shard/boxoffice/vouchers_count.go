package boxoffice

import (
	"cmp"
	"errors"
	"maps"
	"slices"

	"github.com/usherhq/usher/shard/inventory"
)

// A "use" is one hold or booking with a voucher. The counts of uses are derived from the terms, and kept up to date, because
// anybody can retry a claim with a used-up voucher at no cost.

// Usage is how much of a voucher is in use.
type Usage struct {
	Uses    uint32 // holds and bookings
	Tickets uint32 // their places, including any for resale that can still be taken back
}

// refuseUse checks what is left of a voucher, as for refuseVoucher. A limit of 0 means no limit.
func (o *Office) refuseUse(t *EventTerms, replaced uint32) (covered uint32, _ error) {
	var used Usage
	maxTickets := t.Limits.Tickets
	if t.VoucherUses > 0 || maxTickets > 0 {
		used = o.usage(t.Event, t.Voucher, replaced)
	}
	if t.Limits.Series != 0 && !t.Package.isLater() { // a package's first night checks the series' limits for all nights
		if covered, err := o.refuseSeriesUse(t, replaced); err != nil {
			return covered, err
		}
	}
	noUseLeft := t.VoucherUses > 0 && used.Uses >= t.VoucherUses
	noTicketLeft := maxTickets > 0 && used.Tickets >= maxTickets
	if noUseLeft || noTicketLeft {
		return 0, ErrVoucherUsedUp
	}

	covered = cmp.Or(t.Limits.PerUse, t.Tickets)
	if maxTickets > 0 {
		covered = min(covered, maxTickets-used.Tickets)
	}
	if covered < t.Tickets {
		return covered, ErrVoucherTooSmall
	}
	return 0, nil
}

func (o *Office) usage(event uint32, code string, exceptHold uint32) Usage {
	f := o.read(event)
	if len(f.terms.byVoucher[code]) == 0 {
		return Usage{}
	}
	var total Usage
	if f.used != nil {
		total = f.used.byCode[code]
	} else {
		for _, n := range f.terms.byVoucher[code] {
			if use := f.useOf(o.seats.Event(event), f.terms.get(n)); use.hold != 0 {
				total = Usage{total.Uses + 1, total.Tickets + use.tickets}
			}
		}
	}
	if r := f.terms.of(exceptHold); r != nil && r.more().Voucher == code {
		if own := f.useOf(o.seats.Event(event), r); own.hold != 0 {
			total = Usage{total.Uses - 1, total.Tickets - own.tickets}
		}
	}
	return total
}

func addUsage[K comparable](counts map[K]Usage, k K, uses, tickets int) Usage {
	u := Usage{counts[k].Uses + uint32(uses), counts[k].Tickets + uint32(tickets)}
	if u == (Usage{}) {
		delete(counts, k)
	} else {
		counts[k] = u
	}
	return u
}

// voucherUse is zero for no use.
type voucherUse struct{ hold, bundle, tickets uint32 }

func (f *file) useOf(e *inventory.Event, r *termsRecord) voucherUse {
	if r.Booking != 0 {
		if b := e.Booking(r.Booking); b.State == inventory.BookingBooked {
			tickets := inventory.People(e.BookingSeats(r.Booking)) + uint32(len(f.resale.openOf(r.Booking)))
			if b.Bundle != 0 {
				// A ticket counts on the night that sold it. Old exchanges have recorded no origins, so the count is capped at
				// what this night has sold, plus what extensions of a stay have added.
				paid := f.paid.of(r.Booking)
				tickets = min(paid.ticketsOfSale(tickets), inventory.People(r.more().Seats)+paid.Granted)
			}
			return voucherUse{r.Hold, b.Bundle, tickets}
		}
	} else if h, ok := e.Hold(r.Hold); ok && h.State() == inventory.HoldHeld {
		return voucherUse{r.Hold, h.Bundle(), inventory.People(h.Seats())}
	}
	return voucherUse{}
}

type voucherCounts struct {
	byCode    map[string]Usage
	byRecord  map[uint32]voucherUse // what each record of terms has added to byCode
	byBooking map[uint32][]uint32
}

func newVoucherCounts() *voucherCounts {
	return &voucherCounts{make(map[string]Usage), make(map[uint32]voucherUse), make(map[uint32][]uint32)}
}

// countVouchers returns nil if no record has a voucher. Read-only.
func (o *Office) countVouchers(f *file) *voucherCounts {
	if len(f.terms.byVoucher) == 0 {
		return nil
	}
	c := newVoucherCounts()
	e := o.seats.Event(f.event)
	records := slices.Concat(slices.Collect(maps.Values(f.terms.byVoucher))...)
	slices.Sort(records) // so that each evicted page is loaded once
	for _, n := range records {
		r := f.terms.get(n)
		c.set(n, r, f.useOf(e, r))
	}
	return c
}

func (c *voucherCounts) set(n uint32, r *termsRecord, use voucherUse) (was voucherUse) {
	if r.Booking != 0 {
		addTo(c.byBooking, r.Booking, n)
	}
	was = c.byRecord[n]
	if was.hold != 0 {
		addUsage(c.byCode, r.more().Voucher, -1, -int(was.tickets))
		delete(c.byRecord, n)
	}
	if use.hold != 0 {
		addUsage(c.byCode, r.more().Voucher, 1, int(use.tickets))
		c.byRecord[n] = use
	}
	return was
}

// recountUse must be called when record n, its hold or its booking has changed. It is idempotent.
func (f *file) recountUse(n uint32, r *termsRecord) {
	if f.office == nil || r == nil || r.more().Voucher == "" {
		return
	}
	if f.used == nil {
		f.used = newVoucherCounts()
	}
	use := f.useOf(f.office.seats.Event(f.event), r)
	was := f.used.set(n, r, use)

	if v := r.seriesVoucher(); v.series != 0 && use != was {
		f.office.series.add(v, was, -1)
		f.office.series.add(v, use, 1)
	}
}

func (f *file) recountUsesOf(booking uint32) {
	if f.used == nil {
		return
	}
	for _, n := range f.used.byBooking[booking] {
		f.recountUse(n, f.terms.get(n))
	}
}

// countingVouchers is like counting, for the counts of vouchers.
func (o *Office) countingVouchers(event uint32) *file {
	switch s := o.slot(event); {
	case s.file != nil && s.file.used != nil:
		return s.file
	case s.archived != nil && s.archived.inSeries != nil:
		o.write(event)
	}
	return nil
}

func (o *Office) recountHoldsUse(event, hold uint32) {
	if f := o.countingVouchers(event); f != nil {
		n := f.terms.byHold.Get(uint64(hold))
		f.recountUse(n, f.terms.get(n))
	}
}

func (o *Office) recountBookingsUse(event, booking uint32) {
	if f := o.countingVouchers(event); f != nil {
		f.recountUsesOf(booking)
	}
}

func (f *file) checkVoucherCounts() error {
	if f.office == nil {
		return nil
	}
	orEmpty := func(c *voucherCounts) *voucherCounts {
		if c == nil {
			return new(voucherCounts)
		}
		return c
	}
	got, want := orEmpty(f.used), orEmpty(f.office.countVouchers(f))
	if !maps.Equal(got.byCode, want.byCode) || !maps.Equal(got.byRecord, want.byRecord) {
		return errors.New("the counts of its vouchers differ from their uses")
	}
	return nil
}
