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

// A booking over several events has one ledger, which is stored with its first event, possibly in another Raft group. Such a booking
// has a Link, which says where to look. This file follows the links, to give each booking its share of the ledger; complete is the
// entry point.
//
// An event's cached sums thus depend on other events. They stay valid only while each first event's "digest", a hash of its state,
// stays the same. A catalog.Key names an event by its group and its number (No) there. Group 0 holds no events, so the zero Key names
// none.

// sources records which other events a tally has read ledgers from, and the digest that each had at that time. An entry under the zero
// key means that some ledger was not found, so the next report must try again.
type sources map[catalog.Key]uint64

// complete gives the bookings of the event own their ledgers. Each first event that it reads is recorded in digests. If a booking is not
// found in its first event, complete drops it. The API's list of an event's bookings omits such a booking too.
func (s *service) complete(ctx context.Context, own *catalog.Event, list []booking, digests sources) ([]booking, error) {
	// Read the money of the linked bookings, under one lock for each first event.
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

	// A link that could not be followed has no booking id. The zero key makes the next report try again.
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

// findFirstEvents groups an event's multi-event bookings by their first event.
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
				// Find sets Link.First to the booking's first event, if the group knows the booking.
				b.Find(state, own)
				byEvent[b.Link.First] = append(byEvent[b.Link.First], b)
			}
		}); err != nil {
			return nil, err
		}
	}
	delete(byEvent, catalog.Key{}) // these bookings were not found in their groups
	return byEvent, nil
}

// followLinks reads the money of some bookings from their first event.
func followLinks(first txn.View, eventID string, bookings []*booking, digests sources) error {
	// Record the oldest known digest of the first event. That is the link's, if the link has one. A ticket may have been checked in since
	// the tickets were read, and a check-in changes only the first event's digest. With a newer digest, the cached sums would look
	// current although they lack that check-in.
	event := catalog.Key{Group: first.Group, No: first.No}
	if _, known := digests[event]; !known {
		digests[event] = cmp.Or(bookings[0].Link.Digest, first.Seats().DigestOf(first.No))
	}
	for _, b := range bookings {
		// Follow reads the whole booking from the first event, and sets Link.BookingID.
		if err := b.Follow(first, eventID); err != nil {
			return err
		}
	}
	return nil
}

// changed reports whether a ledger that was read from one of the events may have changed.
func (all sources) changed(ctx context.Context, s *service) (changed bool, err error) {
	for event, digest := range all {
		// The zero key stands for a booking that was not found, and that may have appeared since.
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
