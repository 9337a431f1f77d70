// Package pricing computes prices from an event's settings. Package engine has aliases for its types. An application
// needs this package only to show a price before anything is held.
//
// Amounts are exact integers in minor units (cents), and discounts and fees are rounded half up to [payment.Step]. A percentage of a
// place's price is rounded per place; a voucher's percentage is rounded once, for all places together.
//
// Start reading at [Settings.Price].
package pricing
