package boxoffice

import (
	"context"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/guest"
	"github.com/usherhq/usher/engine/internal/backstage"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/txn"
)

// CheckSale reports whether buyers have a way to get a token for an event, whether its guests are protected from scripts, and
// whether its presales use their channels' prices. Errors: engine.ErrUnknownEvent, read errors.
func (o *Office) CheckSale(ctx context.Context, q guest.SaleQuery) (check guest.SaleCheck, _ error) {
	e := instanceOf(o)
	ref, err := backstage.Read(ctx, e.Find, catalog.EventID(q.EventID), func(v txn.View, _ uint32) (*catalog.Event, error) { return v.Event, nil })
	if err != nil {
		return check, err
	}
	lacksShop, err := e.Access.LacksShop(ref.Settings.VenueID)
	if err != nil {
		return check, err
	}

	set := &ref.Settings
	check.UnknownAddresses = set.GuestCheckout && e.GuestAddresses.MostlyUnknown(q.HiddenAddresses)
	check.AnonymousGuests = set.IsUnprotected()

	viaShop := q.Trusting || !lacksShop // A server that trusts every caller needs no tokens.
	lacksMail := !e.SendsMail
	codesNeedMail := lacksMail && set.ConfirmEmail
	asGuest := set.GuestCheckout && !codesNeedMail
	check.CanBuy = viaShop || asGuest

	mailsTickets := set.MailTo != engine.MailToNobody && !set.IsStandalone()
	switch {
	case !set.HasPrices() && len(ref.Prices.Unpriced) > 0:
		check.CanBuy = false
		check.Warning = guest.NoPrices
	case !set.GuestCheckout:
		if !viaShop {
			check.Warning = guest.NoSignIn
		}
	case codesNeedMail:
		check.Warning = guest.CodesNeedMail
	case lacksMail && mailsTickets:
		check.Warning = guest.TicketsNotMailed
	case check.UnknownAddresses:
		check.Warning = guest.UnknownAddresses
	case check.AnonymousGuests:
		check.Warning = guest.AnonymousGuests
	}
	check.PresalePricesUnused = len(set.PresalePriceWarnings(nil, e.Wall())) > 0
	if check.Warning == "" && check.PresalePricesUnused {
		check.Warning = guest.PresalePricesUnused
	}
	return check, nil
}
