package pace

// brake limits the pace while claims or payments are slow. A period without any counts as healthy.
type brake struct {
	pace float64 // 0: the brake is released
}

func (b *brake) holdsBelow(pace float64) bool { return b.pace > 0 && b.pace <= pace }

// tighten cuts the pace, but keeps it above a floor, because some traffic is needed to see a recovery.
func (b *brake) tighten(present, limit uint32) {
	floor := max(min(limit/20, step), 1)
	b.pace = max(float64(present)*cut, float64(floor))
}

// loosen raises the pace, and releases the brake once it is above unbraked, the pace that would apply without it.
func (b *brake) loosen(unbraked float64) {
	if b.pace == 0 {
		return
	}
	b.pace += max(step, b.pace/10)
	if b.pace > unbraked {
		b.pace = 0
	}
}
