package pricing

import (
	"fmt"

	"github.com/usherhq/usher/engine/internal/core/decimal"
)

// Percent is a percentage in hundredths: 1250 is 12.5 %. In JSON it is the number 12.5.
type Percent int

func (p Percent) MarshalJSON() ([]byte, error) { return []byte(p.String()), nil }

// String returns the percentage without its sign, such as 12.5.
func (p Percent) String() string { return string(decimal.Append(nil, int(p), 100)) }

// UnmarshalJSON reads a number with at most two decimals.
func (p *Percent) UnmarshalJSON(data []byte) (err error) {
	*p, err = ParsePercent(string(data))
	return err
}

// ParsePercent reads a percentage such as 12.5.
func ParsePercent(text string) (Percent, error) {
	n, ok := decimal.Parse(text, 2)
	if !ok || n > 100_00 {
		return 0, fmt.Errorf("%s is not between 0 and 100 with at most two decimals", text)
	}
	return Percent(n), nil
}

func (p Percent) of(amount, step int64) int64 {
	return decimal.Round(amount, int64(p), 100_00, step)
}

func round(amount, step int64) int64 {
	if step == 1 { // saves most claims a division
		return amount
	}
	return (amount + step/2) / step * step
}
