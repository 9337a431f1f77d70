package boxoffice

import (
	"errors"
	"maps"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

// The state does not know which events form a series, so each use of a voucher carries VoucherLimits.Series, and the office adds
// up the uses of all events, in memory or archived.
//
// Besides the exact counts, each event keeps a cheap upper bound of its uses. Older cluster versions decide on these bounds
// first, and their logs must always apply with the same results.

type seriesVoucher struct {
	series uint64
	code   string
}

func (r *termsRecord) seriesVoucher() seriesVoucher {
	return seriesVoucher{r.more().Series, r.more().Voucher}
}

type seriesCounts struct {
	total    map[seriesVoucher]Usage // a bundle is one use
	byBundle map[bundleVoucher]Usage // each night is one use
}

type bundleVoucher struct {
	seriesVoucher
	bundle uint32
}

func newSeriesCounts() seriesCounts {
	return seriesCounts{make(map[seriesVoucher]Usage), make(map[bundleVoucher]Usage)}
}

// refuseSeriesUse is refuseUse for a series. covered is this event's proportional share of the tickets that are left.
func (o *Office) refuseSeriesUse(t *EventTerms, replaced uint32) (covered uint32, _ error) {
	voucher := seriesVoucher{t.Limits.Series, t.Voucher}
	wanted := int(t.Tickets) + int(t.OtherNights)
	noUseLeft := func(uses int) bool { return t.VoucherUses > 0 && uses >= int(t.VoucherUses) }
	tooFewTickets := func(used int) bool { return t.Limits.Tickets > 0 && used+max(wanted, 1) > int(t.Limits.Tickets) }

	// Older cluster versions trust the upper bounds, although these miss the use by a package whose first night was deleted.
	if o.seats.Version() < shard.LiveVouchersVersion {
		if most := o.sumOfBounds(voucher); !noUseLeft(most.uses) && !tooFewTickets(most.tickets) {
			return 0, nil
		}
	}

	used := o.seriesUsageWithout(voucher, t.Event, replaced)
	ticketsLeft := int(t.Limits.Tickets) - int(used.Tickets)
	share := ticketsLeft * int(t.Tickets) / max(wanted, 1)
	switch {
	case noUseLeft(int(used.Uses)):
	case !tooFewTickets(int(used.Tickets)):
		return 0, nil
	case share > 0:
		return uint32(share), ErrVoucherTooSmall
	}
	return 0, ErrVoucherUsedUp
}

// seriesUsageWithout leaves out one hold, which may be 0, and the rest of its bundle.
func (o *Office) seriesUsageWithout(v seriesVoucher, event, hold uint32) Usage {
	e := o.seats.Event(event)
	f := o.read(event)
	used := o.series.total[v]
	_, bundle, _ := e.HoldState(hold)
	if ofBundle, uses := o.series.byBundle[bundleVoucher{v, bundle}]; uses {
		used = Usage{used.Uses - 1, used.Tickets - ofBundle.Tickets}
	}

	// Subtract the hold's own use, unless it went with its bundle. A bundle that has the voucher on another night too remains one use.
	r := f.terms.of(hold)
	if r == nil || r.seriesVoucher() != v {
		return used
	}
	own := f.useOf(e, r)
	leftOutWithBundle := bundle != 0 && own.bundle == bundle
	if own.hold != 0 && !leftOutWithBundle {
		used.Tickets -= own.tickets
		if o.series.byBundle[bundleVoucher{v, own.bundle}].Uses <= 1 {
			used.Uses--
		}
	}
	return used
}

func (c seriesCounts) add(v seriesVoucher, u voucherUse, sign int) {
	if u.hold == 0 {
		return
	}
	uses := sign
	tickets := sign * int(u.tickets)
	if u.bundle != 0 {
		nights := addUsage(c.byBundle, bundleVoucher{v, u.bundle}, sign, tickets).Uses
		otherNights := nights
		if sign > 0 && nights > 0 {
			otherNights--
		}
		if otherNights > 0 { // the bundle is counted already, or still counts
			uses = 0
		}
	}
	addUsage(c.total, v, uses, tickets)
}

func (c seriesCounts) addSlot(s slot, sign int) {
	switch {
	case s.file != nil && s.file.used != nil:
		for n, u := range s.file.used.byRecord {
			if v := s.file.terms.get(n).seriesVoucher(); v.series != 0 {
				c.add(v, u, sign)
			}
		}
	case s.archived != nil && s.archived.inSeries != nil:
		for v, uses := range s.archived.inSeries.uses {
			for _, u := range uses {
				c.add(v, u, sign)
			}
		}
	}
}

func (o *Office) checkSeriesCounts() error {
	want := newSeriesCounts()
	for _, s := range o.slots {
		want.addSlot(s, 1)
	}
	if !maps.Equal(o.series.total, want.total) || !maps.Equal(o.series.byBundle, want.byBundle) {
		return errors.New("the counts of the vouchers of series differ from their uses")
	}
	return nil
}

// seriesBound is an upper bound of what one event adds to a voucher's usage. It includes holds that have ended.
type seriesBound struct{ uses, tickets int }

func (t *terms) countInSeries(r *moreTerms, sign int) {
	if r.Series == 0 || r.Tickets == 0 {
		return
	}
	if t.inSeries == nil {
		t.inSeries = make(map[seriesVoucher]seriesBound)
	}
	v := seriesVoucher{r.Series, r.Voucher}
	b := t.inSeries[v]
	b.tickets += sign * int(r.Tickets)
	if !r.Package.isLater() { // only a package's first night counts as a use
		b.uses += sign
	}
	t.inSeries[v] = b
	if b.tickets == 0 {
		delete(t.inSeries, v)
	}
}

// archivedUses holds the uses in an archived file, so that a claim does not load the nights that have passed.
type archivedUses struct {
	bounds map[seriesVoucher]seriesBound
	uses   map[seriesVoucher][]voucherUse
	digest uint64 // the event's digest when the uses were listed; its bookings can be cancelled while its file stays archived
}

// archiveUses returns nil if the file has no uses of series vouchers.
func (o *Office) archiveUses(f *file) *archivedUses {
	if len(f.terms.inSeries) == 0 {
		return nil
	}
	a := &archivedUses{maps.Clone(f.terms.inSeries), make(map[seriesVoucher][]voucherUse), o.seats.DigestOf(f.event)}
	for v := range a.bounds {
		a.uses[v] = f.usesOf(o.seats.Event(f.event), v)
	}
	return a
}

func (s slot) seriesBound(v seriesVoucher) (b seriesBound) {
	if s.file != nil {
		return s.file.terms.inSeries[v]
	} else if s.archived != nil && s.archived.inSeries != nil {
		return s.archived.inSeries.bounds[v]
	}
	return b
}

func (f *file) usesOf(e *inventory.Event, v seriesVoucher) (uses []voucherUse) {
	for _, n := range f.terms.byVoucher[v.code] {
		r := f.terms.get(n)
		if u := f.useOf(e, r); u.hold != 0 && r.more().Series == v.series {
			uses = append(uses, u)
		}
	}
	return uses
}

// SeriesUsage returns how much of a voucher all events of a series use now. A bundle is one use. Read-only.
func (o *Office) SeriesUsage(series uint64, code string) Usage {
	return o.series.total[seriesVoucher{series, code}]
}

func (o *Office) sumOfBounds(v seriesVoucher) (most seriesBound) {
	for _, s := range o.slots {
		b := s.seriesBound(v)
		most = seriesBound{most.uses + b.uses, most.tickets + b.tickets}
	}
	return most
}
