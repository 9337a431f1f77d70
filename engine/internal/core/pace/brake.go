package pace

// brake is the pace that claims or payments allow. Usher measures both itself, so a period without any is a healthy one.
type brake struct {
	pace float64 // 0: the brake is released
}

func (b *brake) holdsBelow(pace float64) bool { return b.pace > 0 && b.pace <= pace }

// tighten cuts the present pace after a slow period. The floor keeps up the traffic that shows a recovery.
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
