package heat

import (
	"fmt"
	"slices"

	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/internal/core/input"
)

// Sight is a Focus as a viewer names it: 1…MaxFocus seats, or a section. The zero Sight is nothing.
type Sight struct {
	SeatIDs []string
	Section string
}

// Focus finds the sight in a chart that has this shape. Errors: *invalid.FieldError, *invalid.UnknownSeatError,
// engine.ErrUnknownSection.
func (at Sight) Focus(x *chart.Index, shape *Shape) (Focus, error) {
	switch {
	case at.SeatIDs != nil && at.Section != "":
		return Focus{}, input.Invalid("section", "cannot be combined with seat_ids")
	case at.Section != "":
		i := slices.IndexFunc(x.Chart().Sections, func(s chart.Section) bool { return s.Name == at.Section })
		if i < 0 {
			return Focus{}, fmt.Errorf("%w: %q", input.ErrUnknownSection, at.Section)
		}
		return shape.OnSection(i)
	case at.SeatIDs != nil:
		seats, err := input.Seats(x, at.SeatIDs, MaxFocus, nil)
		if err != nil {
			return Focus{}, err
		}
		return shape.OnSeats(seats)
	}
	return Focus{}, nil
}
