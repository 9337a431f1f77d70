// Package pricing works out what places cost, from an event's settings. Package engine has aliases of its types. A program
// needs it only to show a price before anything is held.
//
// Everything is exact, in minor units (cents). What cannot be exact is rounded as follows: half a unit or more counts as a
// whole one. A percentage of a place's price is rounded for each place; a voucher's percentage is rounded once, for all
// places together.
//
// Start reading at [Settings.Price].
package pricing
