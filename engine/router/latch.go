package router

// Band is a threshold with hysteresis. If Enter is above Leave, the band is entered at Enter or more and left below Leave.
// Otherwise it is entered at Enter or less and left above Leave.
type Band struct {
	Enter float64 `json:"enter"`
	Leave float64 `json:"leave"`
}

// entered reports whether x turns a signal on. Between the two values, and for NaN, neither entered nor left is true.
func (b Band) entered(x float64) bool {
	if b.Enter < b.Leave {
		return x <= b.Enter
	}
	return x >= b.Enter
}

func (b Band) left(x float64) bool {
	if b.Enter < b.Leave {
		return x > b.Leave
	}
	return x < b.Leave
}

// Latch is the state of a signal, on or off, and since when.
type Latch struct {
	On    bool
	Since int64 // unix milliseconds; 0 if the signal has never changed, so it may change immediately
}

// next returns the latch after a measurement. The dwell time, in ms, starts again if the clock has gone back.
func (l Latch) next(b Band, x float64, now, dwell int64) Latch {
	l.Since = min(l.Since, now)
	isCrossed := b.entered(x)
	if l.On {
		isCrossed = b.left(x)
	}
	mustDwell := l.Since != 0 && now-l.Since < dwell
	if !isCrossed || mustDwell {
		return l
	}
	return Latch{On: !l.On, Since: max(now, 1)} // 0 would mean that the signal has never changed
}
