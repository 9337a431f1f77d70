package events

import (
	"context"
	"errors"
	"slices"

	"github.com/usherhq/usher/engine/eventspec"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/guests"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/waitroom"
)

// GuestNights checks that a guest may queue for an event and the wanted nights. The result is as in engine.JoinRequest.Nights:
// empty means any night.
func (m *Manager) GuestNights(ctx context.Context, ref *catalog.Event, holder string, wanted []string) (nights []string, _ error) {
	err := txn.Confirm(ctx, ref, func(ref *catalog.Event) error {
		sharing, err := m.SharingRoom(ctx, ref)
		if err == nil {
			nights, err = ChooseGuestNights(ref, sharing, guests.IsConfirmed(holder), wanted)
		}
		return err
	})
	return nights, err
}

// ChooseGuestNights returns the nights for which a guest waits, and fails if a wanted night does not sell to them. If the guest
// wants any night but cannot buy all, it lists those that their token can buy. Otherwise one person could get extra chances at a
// night with ConfirmEmail, by queueing again anonymously or through another venue's night.
func ChooseGuestNights(ref *catalog.Event, sharing []*catalog.Event, confirmed bool, wanted []string) ([]string, error) {
	if err := ref.CheckSellsToGuests(confirmed); err != nil || len(sharing) == 0 {
		return wanted, err
	}
	possible := []string{ref.ID}
	all := true
	for _, other := range sharing {
		switch err := other.CheckSellsToGuests(confirmed); {
		case other.ID == ref.ID:
		case err != nil && slices.Contains(wanted, other.ID):
			return nil, err
		case err != nil || other.Settings.VenueID != ref.Settings.VenueID:
			all = false
		default:
			possible = append(possible, other.ID)
		}
	}
	if all || len(wanted) > 0 {
		return wanted, nil
	}
	return possible, nil
}

// SharingRoom returns the published events in the waiting room of an event's series, if it has one.
func (m *Manager) SharingRoom(ctx context.Context, ref *catalog.Event) (sharing []*catalog.Event, _ error) {
	if w := ref.Settings.WaitingRoom; w == nil || w.Scope != eventspec.ScopeSeries {
		return nil, nil
	}
	room, err := m.Room(ctx, ref)
	if err != nil {
		return nil, err
	}
	var numbers []uint32
	if err := room.View(func(r *waitroom.Room, now int64) { numbers = r.Info(now).Events }); err != nil {
		return nil, err
	}
	for _, n := range numbers {
		switch other, err := m.Catalog.ByNumber(ctx, room.Group, n); {
		case errors.Is(err, shard.ErrUnknownEvent): // deleted
		case err != nil:
			return nil, err
		case !other.Settings.Unpublished:
			sharing = append(sharing, other)
		}
	}
	return sharing, nil
}
