package vouchers

import (
	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/settings"
	"github.com/usherhq/usher/engine/pricing"
)

// Warnings reports the first amount that will be rounded.
func Warnings(list []pricing.CodedVoucher) []chart.Problem {
	for i := range list {
		if warning := settings.RoundingWarning("vouchers."+pricing.Code(list[i].Code), list[i].Amount); warning != nil {
			return warning
		}
	}
	return nil
}

func WarningsOf(byCode map[string]pricing.Voucher) []chart.Problem {
	var list []pricing.CodedVoucher
	for _, code := range input.SortedKeys(byCode) {
		list = append(list, pricing.CodedVoucher{Code: code, Voucher: byCode[code]})
	}
	return Warnings(list)
}
