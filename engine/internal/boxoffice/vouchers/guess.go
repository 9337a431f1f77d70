package vouchers

import (
	"fmt"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/settings"
	"github.com/usherhq/usher/engine/pricing"
)

// Lengths of codes, in characters. A short code is fine for a small discount that is advertised anyway.
const (
	minCode         = 4
	minValuableCode = 8 // of a voucher for a single use, or for half the price or more
)

func WarningsOf(byCode map[string]pricing.Voucher) []chart.Problem {
	var list []pricing.CodedVoucher
	for _, code := range input.SortedKeys(byCode) {
		list = append(list, pricing.CodedVoucher{Code: code, Voucher: byCode[code]})
	}
	return Warnings(list)
}

// Warnings reports codes that are easy to guess, and the first amount that will be rounded. They are not errors, because the
// codes may be printed already.
func Warnings(list []pricing.CodedVoucher) (warnings []chart.Problem) {
	var short, consecutive []string
	seen := make(map[numbered]bool)
	for i := range list {
		v := &list[i]
		code := pricing.Code(v.Code)
		if isTooShort(code, &v.Voucher) {
			short = append(short, code)
		}
		if warnings == nil {
			warnings = settings.RoundingWarning("vouchers."+code, v.Amount)
		}
		if c, ok := splitNumber(code); ok {
			if seen[numbered{c.prefix, c.n - 1}] || seen[numbered{c.prefix, c.n + 1}] {
				consecutive = append(consecutive, code)
			}
			seen[c] = true
		}
	}
	warn := func(codes []string, why string) {
		if len(codes) == 0 {
			return
		}
		if len(codes) > 1 {
			why += fmt.Sprintf(". So are %d more", len(codes)-1)
		}
		warnings = append(warnings, chart.Problem{Where: "vouchers." + codes[0], Problem: "is easy to guess: " + why})
	}
	warn(short, fmt.Sprintf("use at least %d characters, and %d for a single use or a discount of 50 %% or more", minCode, minValuableCode))
	warn(consecutive, "it differs from another code only by 1 in its number")
	return warnings
}

// isTooShort accepts an empty code, since one will be generated.
func isTooShort(code string, v *pricing.Voucher) bool {
	needed := minCode
	if v.Uses == 1 || v.Percent >= 50_00 { // hundredths of a percent
		needed = minValuableCode
	}
	return code != "" && utf8.RuneCountInString(code) < needed
}

type numbered struct {
	prefix string
	n      int64
}

func splitNumber(code string) (c numbered, ok bool) {
	c.prefix = strings.TrimRight(code, "0123456789")
	if c.prefix == code {
		return c, false
	}
	n, err := strconv.ParseInt(code[len(c.prefix):], 10, 64)
	c.n = n
	return c, err == nil
}
