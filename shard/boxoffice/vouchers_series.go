package boxoffice

import (
	"maps"

	"github.com/usherhq/usher/shard/inventory"
)

// This file counts a voucher's uses over a series. The state does not know which events form one, so each use carries
// VoucherLimits.Series, and a count visits all files of the group.

// seriesVoucher identifies a voucher of a series.
type seriesVoucher struct {
	series uint64
	code   string
}

// seriesBound is an upper bound of what one event adds to a voucher's usage. It includes holds that have ended.
type seriesBound struct{ uses, tickets int }

// countInSeries adds a record to inSeries (sign 1), or takes it away (sign -1).
func (t *terms) countInSeries(r *moreTerms, sign int) {
	if t.inSeries == nil {
		t.inSeries = make(map[seriesVoucher]seriesBound)
	}
	v := seriesVoucher{r.Series, r.Voucher}
	b := t.inSeries[v]
	if b.tickets += sign * int(r.Tickets); !r.Package.isLater() {
		b.uses += sign
	}
	if t.inSeries[v] = b; b.tickets == 0 {
		delete(t.inSeries, v)
	}
}

// seriesUse is a hold or a booking of one event that uses a voucher of its series.
type seriesUse struct{ hold, bundle, tickets uint32 }

// archivedUses has the uses in an archived file, so that a claim does not load the nights that have passed.
type archivedUses struct {
	bounds map[seriesVoucher]seriesBound
	uses   map[seriesVoucher][]seriesUse
	digest uint64 // of the event, whose bookings can be cancelled while its file stays in the archive
}

// archiveUses returns nil if the file has no uses.
func (o *Office) archiveUses(f *file) *archivedUses {
	if len(f.terms.inSeries) == 0 {
		return nil
	}
	a := &archivedUses{maps.Clone(f.terms.inSeries), make(map[seriesVoucher][]seriesUse), o.seats.DigestOf(f.event)}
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

// seriesUses returns the uses of a voucher in one event.
func (o *Office) seriesUses(event uint32, v seriesVoucher) []seriesUse {
	switch s := o.slots[event]; {
	case s.seriesBound(v).tickets == 0:
		return nil
	case s.archived != nil && !o.hasStaleUses(event, s.archived):
		return s.archived.inSeries.uses[v]
	}
	return o.read(event).usesOf(o.seats.Event(event), v)
}

func (f *file) usesOf(e *inventory.Event, v seriesVoucher) (uses []seriesUse) {
	for _, n := range f.terms.byVoucher[v.code] {
		r := f.terms.get(n)
		if u, bundle := f.usageOf(e, r); u.Uses > 0 && r.more().Series == v.series {
			uses = append(uses, seriesUse{r.Hold, bundle, u.Tickets})
		}
	}
	return uses
}

// SeriesUsage returns how much of a voucher all events of a series use now. A bundle is one use. Read-only.
func (o *Office) SeriesUsage(series uint64, code string) Usage {
	return o.seriesUsage(seriesVoucher{series, code}, func(uint32, seriesUse) bool { return false })
}

func (o *Office) seriesUsage(v seriesVoucher, skip func(event uint32, u seriesUse) bool) (used Usage) {
	counted := make(map[uint32]bool) // by bundle
	for event := range uint32(len(o.slots)) {
		for _, u := range o.seriesUses(event, v) {
			if skip(event, u) {
				continue
			}
			if used.Tickets += u.tickets; !counted[u.bundle] {
				used.Uses++
				counted[u.bundle] = u.bundle != 0
			}
		}
	}
	return used
}

// refuseSeriesUse is refuseUse for the whole series. covered is the share of t.Event in the tickets that are left.
func (o *Office) refuseSeriesUse(t *EventTerms, replaced uint32) (covered uint32, _ error) {
	v, wanted := seriesVoucher{t.Limits.Series, t.Voucher}, int(t.Tickets)+int(t.OtherNights)
	noUseLeft := func(uses int) bool { return t.VoucherUses > 0 && uses >= int(t.VoucherUses) }
	tooFewTickets := func(used int) bool { return t.Limits.Tickets > 0 && used+max(wanted, 1) > int(t.Limits.Tickets) }
	var most seriesBound
	for _, s := range o.slots {
		b := s.seriesBound(v)
		most = seriesBound{most.uses + b.uses, most.tickets + b.tickets}
	}
	if !noUseLeft(most.uses) && !tooFewTickets(most.tickets) {
		return 0, nil
	}
	_, bundle, _ := o.seats.Event(t.Event).HoldState(replaced)
	used := o.seriesUsage(v, func(event uint32, u seriesUse) bool {
		return event == t.Event && u.hold == replaced || bundle != 0 && u.bundle == bundle
	})
	switch share := (int(t.Limits.Tickets) - int(used.Tickets)) * int(t.Tickets) / max(wanted, 1); {
	case noUseLeft(int(used.Uses)):
	case !tooFewTickets(int(used.Tickets)):
		return 0, nil
	case share > 0:
		return uint32(share), ErrVoucherTooSmall
	}
	return 0, ErrVoucherUsedUp
}
