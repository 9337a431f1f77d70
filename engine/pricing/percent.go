package pricing

import (
	"fmt"
	"math/bits"
	"strconv"
	"strings"
)

// Percent is a percentage in hundredths: 1250 is 12.5 %. In JSON it is the number 12.5.
type Percent int

// MarshalJSON writes the percentage as a number.
func (p Percent) MarshalJSON() ([]byte, error) { return []byte(p.String()), nil }

// String returns the percentage without its sign, such as 12.5.
func (p Percent) String() string {
	text := fmt.Sprintf("%d.%02d", int(p)/100, int(p)%100)
	return strings.TrimSuffix(strings.TrimRight(text, "0"), ".")
}

// UnmarshalJSON reads a number with at most two decimals.
func (p *Percent) UnmarshalJSON(data []byte) (err error) {
	*p, err = ParsePercent(string(data))
	return err
}

// ParsePercent reads a percentage such as 12.5.
func ParsePercent(text string) (Percent, error) {
	whole, part, _ := strings.Cut(text, ".")
	part = strings.TrimRight(part, "0")
	n, err := strconv.ParseUint(whole+(part + "00")[:2], 10, 16)
	if err != nil || len(part) > 2 || whole == "" || n > 100_00 {
		return 0, fmt.Errorf("%s is not between 0 and 100 with at most two decimals", text)
	}
	return Percent(n), nil
}

// of returns the percentage of an amount, rounded half up to a multiple of step.
func (p Percent) of(amount, step int64) int64 {
	return share(amount, int64(p), 100_00*step, 50_00*step) * step
}

// round rounds an amount half up to a multiple of step.
func round(amount, step int64) int64 {
	if step == 1 { // saves most claims a division
		return amount
	}
	return (amount + step/2) / step * step
}

// share returns (amount × part + half) / whole, without overflow. No operand is negative, and part is at most whole.
func share(amount, part, whole, half int64) int64 {
	hi, lo := bits.Mul64(uint64(amount), uint64(part))
	lo, carry := bits.Add64(lo, uint64(half), 0)
	n, _ := bits.Div64(hi+carry, lo, uint64(whole))
	return int64(n)
}
