// Package chart models a seat map: which seats and standing areas a venue has, the order of the seats, and where they are drawn.
//
// A chart is parsed (Decode), checked (Validate), given coordinates (Layout), sorted (Arrange) and written as the canonical bytes
// that identify it (Encode). Package transport/charts reads other formats. An Index maps seat ids to the numbers 0…N−1 in chart
// order, so that no string enters the hot path of claims or the log.
//
// # Coordinates
//
// Coordinates have no unit. x grows to the right and y grows down. Imported charts keep their coordinates. Layout puts seats 10
// apart and rows 16 apart, about 0.5 m and 0.8 m, and the top left corner at the origin. The canonical form rounds to two
// decimals. Floors may overlap.
//
// A *Chart must not change while other goroutines read it. An Index is read-only.
package chart
