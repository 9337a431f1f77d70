// Package seating describes the geometry of a chart, and finds the best of its free seats.
//
// A [Plan] holds a chart's seats with their rows, aisles, categories and coordinates, and its standing areas.
// It never changes, so all events of a chart share one. [PlanSpec.Encode] writes a plan as a document,
// [DecodePlan] reads it.
//
// [Plan.FindBest] finds the best seats for a party, the people of one claim. [Plan.Substitute] replaces wanted seats that are no
// longer free. [Plan.NewOrphans] finds the single seats that a claim would leave free. None of them depends on an event, and equal
// input always gives the same result.
//
// FindBest starts from nothing, and reads the whole plan. A [Finder] gives the same results for a sale, in which few seats change
// between searches: for each frequent kind of request, it keeps a ranking of the groups, which are the runs of adjacent free seats
// that could seat the party.
//
// Start reading at [Best], which defines "best".
package seating
