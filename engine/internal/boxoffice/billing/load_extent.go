package billing

import (
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/shard"
)

// Extent says which events a booking has, and so whether its nights can change alone.
type Extent uint8

const (
	OneEvent        Extent = iota // it has never had another event
	OneSeries                     // its events are in one series, so each night can change alone
	UnrelatedEvents               // it can only be cancelled as a whole
)

// ExtentOf returns the extent of record n's booking. It can be OneSeries only if all the booking's events are loaded in v, as
// txn.WithNights ensures.
func ExtentOf(v txn.View, n uint32) Extent {
	bundle := v.Bundle(n)
	if bundle.Number == 0 {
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

// RecordsOf returns all records of record n's booking, or only n if some are in other groups.
func RecordsOf(v txn.View, n uint32) []shard.Part {
	if bundle := v.Bundle(n); bundle.InOneGroup() {
		return bundle.Parts
	}
	return []shard.Part{{Event: v.No, Booking: n}}
}

// HasNightBalances reports whether each night of record n's booking has money of its own, and so is refunded alone.
func HasNightBalances(v txn.View, n uint32) bool {
	bundle := v.Bundle(n)
	return bundle.IsSplit()
}
