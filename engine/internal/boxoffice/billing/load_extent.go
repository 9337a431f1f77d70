package billing

import (
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/shard"
)

// This file tells which events a booking covers, for callers that do not need its money. A booking over several events is a "bundle",
// with one record, or "part", in each event. A series is a set of events that belong together, such as a run, and each of them is a
// "night".

// Extent says which events a booking has, and so whether its nights can change alone.
type Extent uint8

// The extents.
const (
	OneEvent        Extent = iota // it has never had another event
	OneSeries                     // its events are in one series, so each night can change alone
	UnrelatedEvents               // it can only be cancelled as a whole
)

// ExtentOf returns the extent of the booking that record n of v's event belongs to. The result can be OneSeries only if all the
// booking's events are loaded in v, as txn.WithNights ensures.
func ExtentOf(v txn.View, n uint32) Extent {
	bundle := v.Bundle(n)
	if bundle.Number == 0 { // the record belongs to no bundle
		return OneEvent
	}
	if !bundle.InOneGroup() {
		return UnrelatedEvents
	}
	for _, part := range bundle.Parts {
		if !v.Loaded(part.Event) || !v.SameSeries(v.At(part.Event).Event) {
			return UnrelatedEvents
		}
	}
	return OneSeries
}

// RecordsOf returns all records of the booking that record n belongs to. If some are in other groups, it returns only record n.
func RecordsOf(v txn.View, n uint32) []shard.Part {
	if bundle := v.Bundle(n); bundle.InOneGroup() {
		return bundle.Parts
	}
	return []shard.Part{{Event: v.No, Booking: n}}
}

// HasNightBalances reports whether each night of the booking that record n belongs to has money of its own, and so is refunded alone.
func HasNightBalances(v txn.View, n uint32) bool {
	bundle := v.Bundle(n)
	return bundle.IsSplit()
}
