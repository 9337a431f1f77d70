package input

import (
	"fmt"
	"slices"

	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/invalid"
)

// Seats converts seat ids to their numbers, in ascending order. It rejects unknown ids and duplicates. seats is nil, or the
// result of x.FindAll for the ids, whose memory is reused.
func Seats(x *chart.Index, ids []string, limit int, seats []uint32) ([]uint32, error) {
	if len(ids) == 0 || len(ids) > limit {
		return nil, Invalid("seat_ids", "has %d seats, but must have 1 to %d", len(ids), limit)
	}
	if seats == nil {
		seats = make([]uint32, len(ids))
		x.FindAll(ids, seats)
	}

	var unknownIDs []string
	for i, n := range seats {
		if n == chart.NoSeat {
			unknownIDs = append(unknownIDs, ids[i])
		}
	}
	if unknownIDs != nil {
		return nil, &invalid.UnknownSeatError{SeatIDs: unknownIDs}
	}

	if !slices.IsSorted(seats) {
		slices.Sort(seats)
	}
	for i := 1; i < len(seats); i++ {
		if seats[i] == seats[i-1] {
			id := x.ID(seats[i])
			first := slices.Index(ids, id)
			second := first + 1 + slices.Index(ids[first+1:], id)
			return nil, Invalid(fmt.Sprintf("seat_ids[%d]", second), "seat %s is listed twice", id)
		}
	}
	return seats, nil
}
