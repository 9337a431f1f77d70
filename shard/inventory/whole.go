package inventory

// hasWhole reports whether the event has tables or boxes that are sold only whole.
func (e *Event) hasWhole() bool { return e.plan != nil && e.plan.HasWhole() }

// refusePart returns ErrPartOfWhole if the seats are only a part of a table or box that is sold whole, and adds its other seats to
// out as conflicts. It is a read.
func (e *Event) refusePart(seats []uint32, out *Outcome) error {
	if !e.hasWhole() {
		return nil
	}
	rest := e.plan.RestOfWhole(seatsOnly(seats), nil)
	for _, seat := range rest {
		out.Conflicts = append(out.Conflicts, Conflict{Seat: seat, Status: e.Status(seat)})
	}
	if len(rest) > 0 {
		return ErrPartOfWhole
	}
	return nil
}
