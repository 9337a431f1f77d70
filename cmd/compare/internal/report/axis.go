package report

import (
	"math"
	"strconv"

	"gonum.org/v1/plot"
)

type ticksAt []float64

func (a ticksAt) Ticks(_, _ float64) (ticks []plot.Tick) {
	for _, x := range a {
		ticks = append(ticks, plot.Tick{Value: x, Label: strconv.FormatFloat(x, 'f', -1, 64)})
	}
	return ticks
}

// roundTicks puts labelled ticks at 1, 2 and 5 times a power of ten, or only at these powers if there would be many.
type roundTicks struct{}

func (roundTicks) Ticks(low, high float64) (ticks []plot.Tick) {
	factors := []float64{1, 2, 5}
	if high/low > 500 {
		factors = factors[:1]
	}
	for e := math.Floor(math.Log10(low)); e <= math.Log10(high); e++ {
		for _, f := range factors {
			// The margins keep a tick at the very end of the axis despite rounding errors.
			if x := f * math.Pow(10, e); x >= low*0.999 && x <= high*1.001 {
				ticks = append(ticks, plot.Tick{Value: x, Label: Number(x)})
			}
		}
	}
	return ticks
}

// widen extends an axis to the next values that roundTicks could label. A logarithmic axis needs a range above 0.
func widen(a *plot.Axis) {
	switch {
	case a.Min > a.Max: // without data
		a.Min = 1
		a.Max = 10
	case a.Min == a.Max:
		a.Min = a.Min / 2
		a.Max = a.Max * 2
	}

	ten := math.Pow(10, math.Floor(math.Log10(a.Min)))
	for _, f := range []float64{5, 2, 1} {
		if ten*f <= a.Min {
			a.Min = ten * f
			break
		}
	}
	ten = math.Pow(10, math.Floor(math.Log10(a.Max)))
	for _, f := range []float64{1, 2, 5, 10} {
		if ten*f >= a.Max {
			a.Max = ten * f
			break
		}
	}
}
