package pace

// brake limits a waiting room's pace, in admissions a minute, while claims or payments are slow. The controller tightens it after each
// slow period, and loosens it after each healthy one. A period without any claims or payments counts as healthy.
type brake struct {
	pace float64 // 0: the brake is released
}

// holdsBelow reports whether the brake is applied, and allows no more than pace.
func (b *brake) holdsBelow(pace float64) bool { return b.pace > 0 && b.pace <= pace }

// tighten applies the brake at the fraction cut of the present pace. limit is the room's highest pace. The pace never falls below a
// floor, because some traffic is needed to see a recovery: a twentieth of limit, but at most the constant step, and at least 1.
func (b *brake) tighten(present, limit uint32) {
	floor := max(min(limit/20, step), 1)
	b.pace = max(float64(present)*cut, float64(floor))
}

// loosen raises the brake's pace by a tenth, but at least by the constant step. It releases the brake once that is above unbraked, the
// pace that would apply without it.
func (b *brake) loosen(unbraked float64) {
	if b.pace == 0 {
		return
	}
	b.pace += max(step, b.pace/10)
	if b.pace > unbraked {
		b.pace = 0
	}
}
