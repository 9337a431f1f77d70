// Package pricing computes prices from an event's settings. Package engine has aliases for its types, so an application needs
// this package only to show a price before anything is held.
//
// Amounts are in minor units, computed in this order: price, discount, fees, tax. Each is rounded half up to [payment.Step]. Fees
// and taxes are rounded per place, and a voucher's percentage once for all places.
//
// Start reading at [Settings.Price].
package pricing
