// Package decimal has the exact integer arithmetic of percentages and shares of money.
package decimal

import (
	"math/bits"
	"strconv"
	"strings"
)

// Parse reads a number such as 12.5, scaled by 10^decimals. It returns false if the number is negative, has more decimals, or
// exceeds 31 bits.
func Parse(text string, decimals int) (int, bool) {
	whole, fraction, _ := strings.Cut(text, ".")
	fraction = strings.TrimRight(fraction, "0")
	if whole == "" || len(fraction) > decimals {
		return 0, false
	}
	n, err := strconv.ParseUint(whole+fraction+strings.Repeat("0", decimals-len(fraction)), 10, 31)
	return int(n), err == nil
}

// Append is the inverse of Parse, for a number that is scaled by unit, a power of 10. It writes no trailing zeros.
func Append(to []byte, n int, unit uint64) []byte {
	size := uint64(n)
	if n < 0 {
		to = append(to, '-')
		size = -size
	}
	to = strconv.AppendUint(to, size/unit, 10)
	if size%unit != 0 {
		to = append(to, '.')
	}

	for size %= unit; size != 0; size %= unit {
		unit /= 10
		to = append(to, byte('0'+size/unit))
	}
	return to
}

// Share returns (amount × numerator + half) / whole, without overflow. half selects the rounding: 0 rounds down, and whole/2 rounds to
// the nearest integer. No operand is negative, and numerator is at most whole.
func Share(amount, numerator, whole, half int64) int64 {
	hi, lo := bits.Mul64(uint64(amount), uint64(numerator))
	lo, carry := bits.Add64(lo, uint64(half), 0)
	n, _ := bits.Div64(hi+carry, lo, uint64(whole))
	return int64(n)
}

// Round returns amount × numerator / whole, rounded half away from zero to a multiple of step. 0 ≤ numerator ≤ whole.
func Round(amount, numerator, whole, step int64) int64 {
	if amount < 0 {
		return -Round(-amount, numerator, whole, step)
	}
	return Share(amount, numerator, whole*step, whole*step/2) * step
}
