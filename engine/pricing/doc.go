// Package pricing computes prices from an event's settings. Package engine has aliases for its types. An application
// needs this package only to show a price before anything is held.
//
// Amounts are exact integers in minor units (cents), computed in this order: price, discount, fees, tax. Each is rounded half up to
// [payment.Step]. Fees and taxes are rounded per place; a voucher's percentage is rounded once, for all places together.
//
// Start reading at [Settings.Price].
package pricing
