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
	// ChannelPrices are the prices of a channel's seats. Anything they omit falls back to the general prices.
	ChannelPrices = pricing.ChannelPrices
	// SeatPrice is the price of an individual seat, which overrides its category's.
	SeatPrice = pricing.SeatPrice
	// Fee is an additional charge: an Amount, or a Percent of the discounted price of the places.
	Fee = pricing.Fee
	// Voucher discounts the places of one hold by a total Amount or by a Percent.
	Voucher = pricing.Voucher
	// TicketRule says that tickets of one type are only sold together with others.
	TicketRule = pricing.TicketRule
	// Percent is a percentage in hundredths: 1250 is 12.5 %.
	Percent = pricing.Percent
)

// The values of Fee.Per.
const (
	PerTicket  = pricing.PerTicket  // per place; refunded with it
	PerBooking = pricing.PerBooking // once per booking; refunded with the last place
)

// The parts of a hold's amount.
type (
	// Price is the breakdown of an amount: the prices of all Places and the Fees, minus the Discounts.
	Price = pricing.Price
	// PlacePrice is the price of one place, before fees and discount.
	PlacePrice = pricing.PlacePrice
	// FeePrice is the amount charged for one fee.
	FeePrice = pricing.FeePrice
	// Discount is the amount deducted by a voucher.
	Discount = pricing.Discount
)

// VoucherUse is an event's voucher with its usage.
type VoucherUse struct {
	Code string `json:"code"`
	Voucher
	Used int `json:"used"` // the number of holds and bookings that currently use it; a use is freed when one ends
}

// Vouchers returns an event's vouchers, ordered by code. Errors: ErrUnknownEvent, read errors.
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
