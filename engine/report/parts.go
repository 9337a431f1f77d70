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

// sources records the other events that a tally has read ledgers from, each with its digest at that time. The ledger of a booking
// over several events is stored with the first, so the tally is valid only while these digests stay the same. The zero key names
// no event: it means that a ledger was not found, and the next report must try again.
type sources map[catalog.Key]uint64

// complete gives the bookings of the event own their ledgers, and records each first event that it reads in digests. It drops a
// booking that is not found in its first event, as the API's list of bookings does.
func (s *service) complete(ctx context.Context, own *catalog.Event, list []booking, digests sources) ([]booking, error) {
	byEvent, err := s.findFirstEvents(ctx, own, list)
	if err != nil {
		return nil, err
	}
	for event, bookings := range byEvent {
		first, err := s.catalog.ByNumber(ctx, event.Group, event.No)
		if err == nil {
			err = txn.Local(ctx, first, func(v txn.View) error { return followLinks(v, own.ID, bookings, digests) })
		}
		if err != nil && !errors.Is(err, shard.ErrUnknownEvent) {
			return nil, err
		}
	}

	// A link that could not be followed has no booking id.
	isLost := func(b booking) bool { return b.Link != nil && b.Link.BookingID == "" }
	if slices.ContainsFunc(list, isLost) {
		digests[catalog.Key{}] = 0
		list = slices.DeleteFunc(list, isLost)
	}
	for i := range list {
		list[i].ledger = list[i].Booking.LedgerOf(list[i].Night)
	}
	return list, nil
}

func (s *service) findFirstEvents(ctx context.Context, own *catalog.Event, list []booking) (map[catalog.Key][]*booking, error) {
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
		if err := txn.Group(own.Replicas, group, func(state *shard.State) {
			for _, b := range bookings {
				b.Find(state, own)
				byEvent[b.Link.First] = append(byEvent[b.Link.First], b)
			}
		}); err != nil {
			return nil, err
		}
	}
	delete(byEvent, catalog.Key{})
	return byEvent, nil
}

func followLinks(first txn.View, eventID string, bookings []*booking, digests sources) error {
	// Record the oldest known digest, which is the link's if it has one. A check-in since the tickets were read changes only the
	// first event's digest, so with a newer one the cached sums would look current although they lack it.
	event := catalog.Key{Group: first.Group, No: first.No}
	if _, known := digests[event]; !known {
		digests[event] = cmp.Or(bookings[0].Link.Digest, first.Seats().DigestOf(first.No))
	}
	for _, b := range bookings {
		if err := b.Follow(first, eventID); err != nil {
			return err
		}
	}
	return nil
}

func (all sources) changed(ctx context.Context, s *service) (changed bool, err error) {
	for event, digest := range all {
		if event.Group == 0 {
			return true, nil
		}
		if err := s.catalog.Replicas.AwaitFreshness(ctx, event.Group); err != nil {
			return false, err
		}
		err = txn.Group(s.catalog.Replicas, event.Group, func(state *shard.State) {
			isMissing := int(event.No) >= state.Events()
			changed = isMissing || state.DigestOf(event.No) != digest
		})
		if changed || err != nil {
			break
		}
	}
	return changed, err
}
