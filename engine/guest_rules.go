package engine

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/usherhq/usher/engine/eventspec"
	"github.com/usherhq/usher/engine/guest"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/guests"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/waitroom"
)

// This file decides where a guest, a buyer without an account, may buy. A guest's token is for a whole venue, and may be older than an
// event's settings, so the settings are checked at each use. A guest is anonymous at first, and confirmed after entering a code that
// was mailed to them. An event with ConfirmEmail sells only to confirmed guests.
//
// ref is this node's copy of an event. The events of a series, its nights, may share one waiting room, in which a buyer says which
// nights they want. An empty list means any night.

// checkSellsToGuests returns an error unless an event has guest checkout, and the guest is confirmed or need not be.
func checkSellsToGuests(ref *catalog.Event, confirmed bool) error {
	switch {
	case !ref.Settings.GuestCheckout:
		return fmt.Errorf("%w: %s", guest.ErrCheckoutOff, ref.ID)
	case ref.Settings.ConfirmEmail && !confirmed:
		return fmt.Errorf("%w: %s", guest.ErrConfirmationRequired, ref.ID)
	}
	return nil
}

// checkGuestCaller rejects a guest who may not buy at an event. Staff who act for a guest may.
func checkGuestCaller(ctx context.Context, ref *catalog.Event) error {
	if i := identityFrom(ctx); i.IsGuest() {
		return checkSellsToGuests(ref, guests.IsConfirmed(i.Holder))
	}
	return nil
}

// guestNights checks that a guest may queue for an event and for the wanted nights, which are events that share its waiting room.
// It returns the nights to wait for, as in JoinRequest.Nights.
func (e *instance) guestNights(ctx context.Context, ref *catalog.Event, holder string, wanted []string) (nights []string, _ error) {
	err := txn.Confirm(ctx, ref, func(ref *catalog.Event) error {
		sharing, err := e.sharingRoom(ctx, ref)
		if err == nil {
			nights, err = chooseGuestNights(ref, sharing, guests.IsConfirmed(holder), wanted)
		}
		return err
	})
	return nights, err
}

// chooseGuestNights returns the nights for which a guest waits, given the events that share the waiting room. It fails if the guest
// wants a night that does not sell to them.
//
// If the guest wants any night but cannot buy all of them, the result lists the nights that their token can buy. Otherwise one person
// could get extra chances at a night with ConfirmEmail, by queueing again as an anonymous guest or through another venue's night.
func chooseGuestNights(ref *catalog.Event, sharing []*catalog.Event, confirmed bool, wanted []string) ([]string, error) {
	if err := checkSellsToGuests(ref, confirmed); err != nil || len(sharing) == 0 {
		return wanted, err
	}
	possible := []string{ref.ID}
	all := true // the guest can buy every night
	for _, other := range sharing {
		switch err := checkSellsToGuests(other, confirmed); {
		case other.ID == ref.ID: // The event itself is in the list already.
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

// sharingRoom returns the published events in the waiting room of an event's series; none if it has no such room.
func (e *instance) sharingRoom(ctx context.Context, ref *catalog.Event) (sharing []*catalog.Event, _ error) {
	if w := ref.Settings.WaitingRoom; w == nil || w.Scope != eventspec.ScopeSeries {
		return nil, nil
	}
	room, err := e.events.Room(ctx, ref)
	if err != nil {
		return nil, err
	}
	var numbers []uint32
	if err := room.View(func(r *waitroom.Room, now int64) { numbers = r.Info(now).Events }); err != nil {
		return nil, err
	}
	for _, n := range numbers {
		switch other, err := e.catalog.ByNumber(ctx, room.Group, n); {
		case errors.Is(err, ErrUnknownEvent): // deleted
		case err != nil:
			return nil, err
		case !other.Settings.Unpublished:
			sharing = append(sharing, other)
		}
	}
	return sharing, nil
}
