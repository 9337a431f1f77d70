package pace

// brake limits a waiting room's pace, in admissions a minute, while claims or payments are slow. Usher measures both itself, so a
// period without any is a healthy one.
type brake struct {
	pace float64 // 0: the brake is released
}

// holdsBelow reports whether the brake is applied, and allows no more than pace.
func (b *brake) holdsBelow(pace float64) bool { return b.pace > 0 && b.pace <= pace }

// tighten cuts the present pace after a slow period. limit is the room's highest pace. The floor keeps up the traffic that shows a
// recovery.
func (b *brake) tighten(present, limit uint32) {
	floor := max(min(limit/20, step), 1)
	b.pace = max(float64(present)*cut, float64(floor))
}

// loosen raises the pace after a healthy period, and releases the brake once it is above the pace that applies without it.
func (b *brake) loosen(unbraked float64) {
	if b.pace == 0 {
		return
	}
	b.pace += max(step, b.pace/10)
	if b.pace > unbraked {
		b.pace = 0
	}
}
