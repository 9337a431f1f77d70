package erasures

import (
	"context"
	"slices"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
)

// eraseOtherParts follows the bundles that were found into the other events of the erasure's venues.
func (f *findings) eraseOtherParts(ctx context.Context) error {
	var others []*findings
	if err := f.wholes.EachPart(f.at.group, f.viewOffice, func(group int, p shard.Part) {
		at := eventRef{group, p.Event}
		if at == f.at || f.events[at] == "" {
			return
		}
		i := slices.IndexFunc(others, func(other *findings) bool { return other.at == at })
		if i < 0 {
			i = len(others)
			others = append(others, f.newFindings(at))
		}
		others[i].parts = append(others[i].parts, p)
	}); err != nil {
		return err
	}
	for _, other := range others {
		if err := other.eraseParts(ctx); err != nil {
			return err
		}
	}
	return nil
}

func (f *findings) eraseParts(ctx context.Context) error {
	defer f.pin(f.at)()
	count := func(*boxoffice.Office) uint32 { return uint32(len(f.parts)) }
	if err := walk(ctx, f.at.group, f.viewOffice, count, func(o *boxoffice.Office, i uint32) { f.addPart(o, f.parts[i-1]) }); err != nil {
		return err
	}
	if err := f.searchHolds(ctx, f.visitLinkedHold); err != nil {
		return err
	}
	return f.commitAll(ctx)
}

func (f *findings) addPart(o *boxoffice.Office, p shard.Part) {
	f.linkedHolds[p.Hold] = true
	if p.Booking != 0 {
		for _, n := range append(slices.Clip(o.PaymentsOf(p.Event, p.Booking)), p.Booking) {
			f.addBooking(o, n)
		}
	}
}
