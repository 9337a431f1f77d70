// Package report turns measured results into a table and pictures for the manual.
package report

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/dustin/go-humanize"
)

// Spread summarizes a number over several rounds. All fields are 0 if there were no values.
type Spread struct{ Median, Low, High float64 }

func NewSpread(values []float64) Spread {
	if len(values) == 0 {
		return Spread{}
	}
	sorted := slices.Sorted(slices.Values(values))
	n := len(sorted)
	return Spread{Median: (sorted[(n-1)/2] + sorted[n/2]) / 2, Low: sorted[0], High: sorted[n-1]}
}

// Text returns text such as "1,230 /s (1,100–1,400)".
func (s Spread) Text(unit string) string {
	text := Number(s.Median) + unit
	if low, high := Number(s.Low), Number(s.High); low != high {
		text += " (" + low + "–" + high + ")"
	}
	return text
}

// Number writes three significant digits, with commas between thousands: 1,230,000 or 0.482.
func Number(x float64) string {
	if x == 0 || math.IsInf(x, 0) || math.IsNaN(x) {
		return fmt.Sprint(x)
	}

	// digits is negative if x must be rounded to tens or more.
	digits := 2 - int(math.Floor(math.Log10(math.Abs(x))))
	if digits <= 0 {
		unit := math.Pow10(-digits)
		return humanize.Comma(int64(math.Round(x/unit) * unit))
	}
	text := strconv.FormatFloat(x, 'f', digits, 64)
	return cmp.Or(strings.TrimRight(strings.TrimRight(text, "0"), "."), "0")
}
