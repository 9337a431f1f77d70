package report

import (
	"encoding/binary"

	"github.com/usherhq/usher/engine/internal/boxoffice/account"
	"github.com/usherhq/usher/engine/internal/core/catalog"
)

// This file keeps a venue's report from counting a booking twice. Each event, or night, has cached sums, its "tally". A booking for
// Friday and Saturday is counted in both tallies. A report on both days must count it once, but a report on Saturday alone must count it
// too. So Saturday's tally notes that the booking also includes Friday, and a report that covers Friday subtracts this "repeat".
//
// A "heading" names one sum: a grouping (by), a key in that grouping, and a currency. An empty grouping means the total. A "sheet" is
// a report in one currency while it is being added up.

// eventList is a list of events, encoded as a string so that it can be a map's key. Each event takes keySize bytes.
type eventList string

const keySize = 2 + 4 // the event's Raft group, and its number in that group

// earlierNights encodes the given nights as an eventList, and omits the nights that have ended.
func earlierNights(nights []account.Night) eventList {
	if len(nights) == 0 {
		return ""
	}
	list := make([]byte, 0, keySize*len(nights))
	for i := range nights {
		if nights[i].End == 0 {
			list = binary.BigEndian.AppendUint16(list, uint16(nights[i].Group))
			list = binary.BigEndian.AppendUint32(list, nights[i].Event)
		}
	}
	return eventList(list)
}

// hasAnyOf reports whether one of the events is in a set.
func (l eventList) hasAnyOf(events map[catalog.Key]bool) bool {
	for rest := []byte(l); len(rest) > 0; rest = rest[keySize:] {
		event := catalog.Key{Group: int(binary.BigEndian.Uint16(rest)), No: binary.BigEndian.Uint32(rest[2:])}
		if events[event] {
			return true
		}
	}
	return false
}

// repeat identifies the bookings under one heading of a report that have the same earlier nights.
type repeat struct {
	heading
	earlier eventList
}

// repeats holds the number of bookings for each repeat. The zero value is empty.
type repeats map[repeat]int32

func (all *repeats) add(r repeat, bookings int32) {
	if *all == nil {
		*all = make(repeats)
	}
	(*all)[r] += bookings
}

// subtractRepeats removes the bookings that another event of the report has counted already. The items of ByEvent keep them, so
// that each equals its event's own report.
func (s *sheet) subtractRepeats(r repeat, bookings int32) {
	switch r.by {
	case "":
		s.total.bookings -= bookings
	case s.by:
		s.row(r.key).bookings -= bookings
	}
}
