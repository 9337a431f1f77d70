package catalog

import (
	"fmt"

	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/guest"
	"github.com/usherhq/usher/engine/internal/core/guests"
)

func (ref *Event) CheckSellsToGuests(confirmed bool) error {
	switch {
	case !ref.Settings.GuestCheckout:
		return fmt.Errorf("%w: %s", guest.ErrCheckoutOff, ref.ID)
	case ref.Settings.ConfirmEmail && !confirmed:
		return fmt.Errorf("%w: %s", guest.ErrConfirmationRequired, ref.ID)
	}
	return nil
}

// CheckGuest rejects a guest who may not buy at an event. Staff who act for a guest may. A guest's token is for a whole venue, and may
// be older than the event's settings, so each use of it needs this check.
func (ref *Event) CheckGuest(caller *access.Identity) error {
	if caller.IsGuest() {
		return ref.CheckSellsToGuests(guests.IsConfirmed(caller.Holder))
	}
	return nil
}
