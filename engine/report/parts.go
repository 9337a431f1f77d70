package report

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/shard"
)

// A booking over several events (a bundle) has one ledger, which is stored with its first event, possibly in another Raft group. This
// file reads the other events' shares from there. Their cached sums are therefore valid only while the first event's "digest", a hash
// that changes with its state, stays the same.

// sources maps the first events of an event's bookings to the digests that they had when the ledgers were read. The zero key stands
// for a group that did not know its booking yet.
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

// complete gives an event's bookings their ledgers, and records in the map from which other events it has read. It removes the
// bookings that their first event does not know, as the event's list of bookings does.
func (s *service) complete(ctx context.Context, ref *catalog.Event, list []booking, from sources) ([]booking, error) {
	byEvent, err := s.findFirstEvents(ctx, ref, list)
	if err != nil {
		return nil, err
	}
	for event, bookings := range byEvent {
		first, err := s.catalog.ByNumber(ctx, event.Group, event.No)
		if err == nil {
			err = txn.Local(ctx, first, func(v txn.View) error { return followLinks(v, ref.ID, bookings, from) })
		}
		if err != nil && !errors.Is(err, shard.ErrUnknownEvent) {
			return nil, err
		}
	}
	isLost := func(b booking) bool { return b.Link != nil && b.Link.BookingID == "" }
	if slices.ContainsFunc(list, isLost) {
		from[catalog.Key{}] = 0
		list = slices.DeleteFunc(list, isLost)
	}
	for i := range list {
		list[i].ledger = list[i].Booking.LedgerOf(list[i].Night)
	}
	return list, nil
}

// findFirstEvents groups an event's multi-event bookings by their first event.
func (s *service) findFirstEvents(ctx context.Context, ref *catalog.Event, list []booking) (map[catalog.Key][]*booking, error) {
	byGroup := make(map[int][]*booking)
	for i := range list {
		if link := list[i].Link; link != nil {
			byGroup[link.Group] = append(byGroup[link.Group], &list[i])
		}
	}
	byEvent := make(map[catalog.Key][]*booking)
	for group, bookings := range byGroup {
		if err := s.catalog.Replicas.AwaitFreshness(ctx, group); err != nil {
			return nil, err
		}
		if err := txn.Group(ref.Replicas, group, func(state *shard.State) {
			for _, b := range bookings {
				b.Find(state, ref)
				byEvent[b.Link.First] = append(byEvent[b.Link.First], b)
			}
		}); err != nil {
			return nil, err
		}
	}
	delete(byEvent, catalog.Key{}) // their groups do not know them
	return byEvent, nil
}

// followLinks reads the money of some bookings from their first event.
func followLinks(first txn.View, eventID string, bookings []*booking, from sources) error {
	// The oldest digest counts. Check-ins change only the first event's digest, so a later one could hide some.
	event := catalog.Key{Group: first.Group, No: first.No}
	if _, known := from[event]; !known {
		from[event] = cmp.Or(bookings[0].Link.Digest, first.Seats().DigestOf(first.No))
	}
	for _, b := range bookings {
		if err := b.Follow(first, eventID); err != nil {
			return err
		}
	}
	return nil
}
