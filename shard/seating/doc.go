// Package seating describes the geometry of a chart, and finds the best of its free seats.
//
// A [Plan] never changes, so all events of a chart share one. Its searches depend on no event, and equal input always gives the
// same result. During a sale, a [Finder] gives the same results faster.
//
// Callers name seats by number, but searches work on positions, the seats' indexes in the chart. The two differ only after an
// event's chart has changed: see [Numbers].
//
// Start reading at [Best], which defines "best", groups and pieces.
package seating
