package erasures

import (
	"context"
	"slices"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
)

// This file follows a person's bundles into their other events, for an erasure of personal data. A "bundle" is a hold or booking over
// several events, with one "part" in each. Its events may be in several Raft groups, of which one, its "home", coordinates it.
// "findings" collect what is to be erased in one event, f.at, and f.events lists all events at the erasure's venues.

// eraseOtherParts erases what the bundles that were found have in the other events of the erasure's venues.
func (f *findings) eraseOtherParts(ctx context.Context) error {
	var others []*findings
	findingsIn := func(at eventRef) *findings {
		i := slices.IndexFunc(others, func(other *findings) bool { return other.at == at })
		if i < 0 {
			i = len(others)
			others = append(others, f.newFindings(at))
		}
		return others[i]
	}
	for _, n := range f.bundles {
		if err := f.findOtherParts(n, findingsIn); err != nil {
			return err
		}
	}
	for _, other := range others {
		if err := other.eraseParts(ctx); err != nil {
			return err
		}
	}
	return nil
}

// eraseParts erases f.parts, with their holds and payments.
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

// findOtherParts adds the parts of this group's bundle n to the findings of their events, which findingsIn returns.
func (f *findings) findOtherParts(n uint32, findingsIn func(eventRef) *findings) error {
	var b shard.BundleInfo
	if err := f.viewOffice(f.at.group, func(o *boxoffice.Office) { b, _ = o.Seats().Bundle(n) }); err != nil {
		return err
	}

	// Identify the bundle by its home group and its number there. Home is 0 if this group is the home.
	home := shard.Txn{Home: uint16(f.at.group), Bundle: n}
	if b.Home != 0 {
		home = shard.Txn{Home: b.Home, Bundle: b.At}
	}

	// Visit the home group first. Its record names the other groups, and each of those lists its own parts.
	groups := []int{int(home.Home)}
	for i := 0; i < len(groups); i++ {
		g := groups[i]
		if err := f.viewOffice(g, func(o *boxoffice.Office) {
			if i == 0 {
				b, _ = o.Seats().Bundle(home.Bundle)
			} else {
				b, _ = o.Seats().JoinedBundle(home) // another group's own record of the bundle
			}
			for _, p := range b.Parts {
				at := eventRef{g, p.Event}
				isInThisGroup := p.Group == 0
				isOtherEventInScope := at != f.at && f.events[at] != ""
				if isInThisGroup && isOtherEventInScope {
					other := findingsIn(at)
					other.parts = append(other.parts, p)
				} else if !isInThisGroup && !slices.Contains(groups, int(p.Group)) {
					groups = append(groups, int(p.Group))
				}
			}
		}); err != nil {
			return err
		}
	}
	return nil
}

// addPart adds the booking of a part to the findings, with the payments for its moves, and links the part's hold.
func (f *findings) addPart(o *boxoffice.Office, p shard.Part) {
	f.linkedHolds[p.Hold] = true
	if p.Booking != 0 {
		for _, n := range append(slices.Clip(o.PaymentsOf(p.Event, p.Booking)), p.Booking) {
			f.addBooking(o, n)
		}
	}
}
