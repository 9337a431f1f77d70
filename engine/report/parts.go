package report

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/usherhq/usher/engine/internal/boxoffice/billing"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

// A booking over several events (a bundle) has one ledger, stored with its first event, which may be in another group. The other
// events read their shares from there, so their cached sums are valid only while that event's digest is unchanged.

// part says where the ledger of a booking over several events is.
type part struct {
	group        int    // the group that coordinates the bundle
	bundle, hold uint32 // the bundle's number in that group, and the hold of this event's part
	tax          billing.PartTax

	first     catalog.Key // the first event; zero until its group has booked the bundle
	record    uint32      // the booking in the first event
	index     int         // of this event's part
	bookingID string

	// digest is that of the first event when this event's tickets were read, if both are in one group; else 0. Check-ins change
	// only the first event's digest, so a later one could hide some.
	digest uint64
	split  bool // the booking has its share already, which was read with its tickets
}

func partOf(v txn.View, record *inventory.Booking) *part {
	p := &part{group: v.Group, bundle: record.Bundle, hold: record.Hold}
	if b, _ := v.Seats().Bundle(record.Bundle); b.Home != 0 {
		p.group, p.bundle = int(b.Home), b.At
	} else if len(b.Parts) > 0 && b.Parts[0].Booking != 0 {
		p.digest, p.split = v.Seats().DigestOf(b.Parts[0].Event), b.IsSplit()
		p.hold = b.Parts[slices.IndexFunc(b.Parts, func(q shard.Part) bool { return q.Group == 0 && q.Event == v.No })].Hold // before any move
	}
	return p
}

// find looks the part up in the state of the coordinating group. In a shard.Part, Group 0 means that group itself.
func (p *part) find(s *shard.State, event *catalog.Event) {
	b, _ := s.Bundle(p.bundle)
	p.index = slices.IndexFunc(b.Parts, func(q shard.Part) bool { // after a recovery, another booking may have this number
		return (int(q.Group) == event.Group || q.Group == 0 && p.group == event.Group) && q.Event == event.No && q.Hold == p.hold
	})
	if p.index >= 0 && b.Parts[0].Booking != 0 {
		p.first, p.record = catalog.Key{Group: p.group, No: b.Parts[0].Event}, b.Parts[0].Booking
	}
}

// sources has the digests that the first events of an event's bookings had when their ledgers were read. The zero key stands for
// a group that did not know its booking yet.
type sources map[catalog.Key]uint64

// changed reports whether a ledger that was read from one of the events may have changed.
func (all sources) changed(ctx context.Context, s *service) (changed bool, err error) {
	for event, digest := range all {
		if event.Group == 0 {
			return true, nil
		}
		if err = s.catalog.Replicas.AwaitFreshness(ctx, event.Group); err == nil {
			err = txn.Group(s.catalog.Replicas, event.Group, func(state *shard.State) {
				changed = int(event.No) >= state.Events() || state.DigestOf(event.No) != digest
			})
		}
		if changed || err != nil {
			break
		}
	}
	return changed, err
}

// readParts completes those of an event's bookings that are over several events, and notes where it has read. It removes those
// that their first event lacks, as the event's list of bookings does.
func (s *service) readParts(ctx context.Context, ref *catalog.Event, list []booking, from sources) ([]booking, error) {
	byGroup := make(map[int][]*booking)
	for i := range list {
		if p := list[i].part; p != nil {
			byGroup[p.group] = append(byGroup[p.group], &list[i])
		}
	}
	byEvent := make(map[catalog.Key][]*booking)
	for group, bookings := range byGroup {
		if err := s.catalog.Replicas.AwaitFreshness(ctx, group); err != nil {
			return nil, err
		}
		if err := txn.Group(ref.Replicas, group, func(state *shard.State) {
			for _, b := range bookings {
				b.part.find(state, ref)
				byEvent[b.part.first] = append(byEvent[b.part.first], b)
			}
		}); err != nil {
			return nil, err
		}
	}
	for event, bookings := range byEvent {
		if event.Group == 0 {
			continue
		}
		first, err := s.catalog.ByNumber(ctx, event.Group, event.No)
		if err == nil {
			err = txn.Local(ctx, first, func(v txn.View) error {
				readShares(v, ref.ID, bookings, from)
				return nil
			})
		}
		if err != nil && !errors.Is(err, shard.ErrUnknownEvent) {
			return nil, err
		}
	}
	return slices.DeleteFunc(list, func(b booking) bool {
		notFound := b.part != nil && b.part.bookingID == ""
		if notFound {
			from[catalog.Key{}] = 0
		}
		return notFound
	}), nil
}

// readShares reads an event's share of some bookings from their first event.
func readShares(first txn.View, eventID string, bookings []*booking, from sources) {
	if _, known := from[catalog.Key{Group: first.Group, No: first.No}]; !known { // the oldest reading counts
		from[catalog.Key{Group: first.Group, No: first.No}] = cmp.Or(bookings[0].part.digest, first.Seats().DigestOf(first.No))
	}
	for _, b := range bookings {
		p := b.part
		bundle, _ := first.Seats().Bundle(p.bundle)
		if p.record > first.Inventory().Bookings() || p.index >= len(bundle.Parts) {
			continue // this view is of a replica that is behind the last one
		}
		if p.bookingID = first.BookingID(p.record); p.split {
			continue
		}
		account := billing.AccountOf(first, p.record)
		account.KeepShare(&bundle, p.index, eventID)
		account.AddTaxOfPart(p.tax)
		b.sale, b.ledger = billing.SaleOf(first, p.record), account.Ledger
	}
}
