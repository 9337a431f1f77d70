// Package chart models a seat map: which seats and standing areas a venue has, the order of the seats, and where they are drawn.
//
// A chart goes through five steps:
//
//	Decode    parses Usher's JSON format strictly and reports every error with its location
//	Validate  checks what parsing cannot: unique ids, known categories, sizes
//	Layout    adds coordinates to charts that have none
//	Arrange   sorts each row's seats into their physical order
//	Encode    writes the canonical bytes; their sha256 (Sum) identifies the chart
//
// An Index then maps seat ids to the numbers 0…N−1 in chart order, so that no string enters the hot path of claims or the log.
//
// Package transport/charts reads other formats (CSV, pretix, seats.io). Its charts, too, are written by Encode.
//
// Drawings, such as a stage, and display names change only how a chart is shown.
//
// # Coordinates
//
// A coordinate is a number without a unit. x grows to the right and y grows down, as on a screen. Imported charts keep their
// coordinates. Layout puts neighbouring seats 10 apart and rows 16 apart, which in a stadium is about 0.5 m and 0.8 m, and the
// top left corner at the origin. The canonical form rounds coordinates to two decimals. Floors may lie over each other, in the
// same coordinates.
//
// The package keeps no state. A *Chart must not change while other goroutines read it. An Index is read-only.
package chart
