package engine

import (
	"context"

	"github.com/usherhq/usher/engine/eventspec"
	"github.com/usherhq/usher/engine/internal/catalog"
	"github.com/usherhq/usher/engine/internal/input"
	"github.com/usherhq/usher/engine/internal/txn"
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/engine/pricing"
)

// Settings of an event's prices; see the fields of EventSpec.
type (
	// PriceSettings has all of them besides EventSpec.Prices, which are the prices by category.
	PriceSettings = eventspec.PriceSettings
	// ChannelPrices are the prices of a channel's seats. What they leave open is as for all other seats.
	ChannelPrices = pricing.ChannelPrices
	// SeatPrice is the price of a single seat, in place of that of its category.
	SeatPrice = pricing.SeatPrice
	// Fee is charged besides the prices: an Amount, or a Percent of what the places cost after the discount.
	Fee = pricing.Fee
	// Voucher makes the places of one hold cheaper, together by an Amount or by a Percent.
	Voucher = pricing.Voucher
	// TicketRule says that tickets of one type are only sold together with others.
	TicketRule = pricing.TicketRule
	// Percent is a percentage in hundredths: 1250 is 12.5 %.
	Percent = pricing.Percent
)

// The values of Fee.Per.
const (
	PerTicket  = pricing.PerTicket  // for each place; given back with it
	PerBooking = pricing.PerBooking // once; given back with the last place
)

// The parts of a hold's amount.
type (
	// Price says how an amount is made up: the prices of all Places and the Fees, less the Discounts.
	Price = pricing.Price
	// PlacePrice is the price of one place, before fees and discount.
	PlacePrice = pricing.PlacePrice
	// FeePrice is what a fee comes to.
	FeePrice = pricing.FeePrice
	// Discount is what a voucher takes off.
	Discount = pricing.Discount
)

// VoucherUse is a voucher of an event, and how much it is used.
type VoucherUse struct {
	Code string `json:"code"`
	Voucher
	Used int `json:"used"` // by so many holds and bookings now; one that ends gives its use back
}

// Vouchers returns an event's vouchers, ordered by code. Errors: ErrUnknownEvent, those of reads.
func (e *Engine) Vouchers(ctx context.Context, eventID string) ([]VoucherUse, error) {
	return read(ctx, e, catalog.EventID(eventID), func(v txn.View, _ uint32) (list []VoucherUse, _ error) {
		for _, code := range input.SortedKeys(v.Settings.Vouchers) {
			use := VoucherUse{code, v.Settings.Vouchers[code], int(v.Office.VoucherUses(v.No, code))}
			if use.Amount != nil {
				use.Amount = new(*use.Amount) // the settings are shared
			}
			list = append(list, use)
		}
		return list, nil
	})
}

// Money is an Amount in minor units, such as cents, of a Currency by its ISO 4217 code.
type Money = payment.Money
