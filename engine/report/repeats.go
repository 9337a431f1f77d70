package report

import (
	"encoding/binary"

	"github.com/usherhq/usher/engine/internal/boxoffice/account"
	"github.com/usherhq/usher/engine/internal/core/catalog"
)

// eventList is a list of events, encoded as a string so that it can be a map's key.
type eventList string

const keySize = 2 + 4 // the event's Raft group, and its number in that group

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

func (l eventList) hasAnyOf(events map[catalog.Key]bool) bool {
	for rest := []byte(l); len(rest) > 0; rest = rest[keySize:] {
		event := catalog.Key{Group: int(binary.BigEndian.Uint16(rest)), No: binary.BigEndian.Uint32(rest[2:])}
		if events[event] {
			return true
		}
	}
	return false
}

// repeat identifies the bookings under one heading that have the same earlier nights. A booking for Friday and Saturday is in
// both tallies, since a report on either day alone must count it. Saturday's tally notes it as a repeat, which a report that
// covers Friday subtracts.
type repeat struct {
	heading
	earlier eventList
}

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
