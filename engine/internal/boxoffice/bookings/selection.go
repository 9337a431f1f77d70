package bookings

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"

	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/shard/seating"
)

// Selection names tickets of one booking, in any mix of its fields. An empty Selection means all tickets.
type Selection struct {
	TicketIDs []string
	SeatIDs   []string
	Areas     []AreaCount
	Types     []TypeCount

	// Places holds SeatIDs and Areas as the chart's numeric codes. The engine sets it before each attempt, since the chart may change.
	Places []uint32
}

type AreaCount struct {
	AreaID   string
	Quantity int
}

// TypeCount has the fields of engine.TicketRequest.
type TypeCount struct {
	Type   string
	SeatID string // must be empty
	AreaID string
	Count  int // 0 means 1
}

func (s *Selection) IsAll() bool {
	return len(s.TicketIDs)+len(s.SeatIDs)+len(s.Areas)+len(s.Types) == 0
}

// Check validates what does not depend on the event.
func (s *Selection) Check() error {
	if max(len(s.TicketIDs), len(s.Types)) > seating.MaxSeatsPerHold {
		return input.Invalid("ticket_ids", "at most %d are allowed", seating.MaxSeatsPerHold)
	}
	if slices.ContainsFunc(s.Types, func(t TypeCount) bool { return t.AreaID == "" || t.SeatID != "" || t.Count < 0 }) {
		return input.Invalid("ticket_types", "must name an area, and a number of its tickets")
	}
	return nil
}

// PicksByCount reports whether the change takes some of an area's tickets without naming them or their new seats, so that it could
// be made a second time. v must be from txn.WithNights.
func (r *Change) PicksByCount(v txn.View) bool {
	if len(r.Selection.Areas)+len(r.Selection.Types)+len(r.Areas) > 0 {
		return true
	}
	isArea := func(id string) bool {
		return slices.ContainsFunc(NightsOf(v, r.Booking), func(night Night) bool {
			_, found := night.Chart.FindArea(id)
			return found
		})
	}
	for from, to := range r.Seats {
		if _, toSeat := cmp.Or(r.To, v.Event).Chart.Find(to); !toSeat && isArea(from) {
			return true
		}
	}
	return slices.ContainsFunc(r.BestFor, isArea)
}

// KeyFields returns the fields that identify the change for an idempotency key, with the codes in Selection.Places if numbered is
// set. Their hash is in the log, so their order and spelling must never change.
func (r *Change) KeyFields(bookingID string, numbered bool) []string {
	s := &r.Selection
	fields := []string{bookingID}
	if numbered {
		for _, code := range s.Places {
			fields = append(fields, strconv.FormatUint(uint64(code), 10))
		}
	} else {
		fields = append(append(fields, strconv.Itoa(len(s.SeatIDs))), s.SeatIDs...)
		for _, a := range s.Areas {
			fields = append(fields, a.AreaID, strconv.Itoa(a.Quantity))
		}
	}
	if r.Keep != nil || r.KeepAll {
		fields = append(fields, fmt.Sprint("keep ", r.Keep, r.KeepAll))
	}
	fields = append(fields, slices.Sorted(slices.Values(s.TicketIDs))...)
	for _, t := range s.Types {
		fields = append(fields, "type", t.AreaID, t.Type, strconv.Itoa(t.Count))
	}
	for _, id := range slices.Sorted(slices.Values(r.EventIDs)) {
		fields = append(fields, "night "+id)
	}
	if r.WriteOff {
		fields = append(fields, "write-off")
	}
	if r.Override {
		fields = append(fields, "override")
	}
	return fields
}
