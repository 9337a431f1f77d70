package billing

import (
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/pricing"
)

// hiddenCode stands for every voucher's code. Codes can be short, so anything derived from one would give it away.
const hiddenCode = "(hidden)"

// maySeeCodes reports whether a caller gets the voucher's code of a hold or a booking. A buyer can read only its own.
func maySeeCodes(i *access.Identity) bool { return i.May(access.Run) || i.Role == access.Buyer }

// HideVouchers masks the codes in the ledger, unless the caller may see them.
func (a *Account) HideVouchers(caller *access.Identity) {
	for i := 0; a.Ledger != nil && i < len(a.Ledger.Entries); i++ {
		if e := &a.Ledger.Entries[i]; e.Voucher != "" && !maySeeCodes(caller) {
			e.Voucher = hiddenCode
		}
	}
}

// HideVouchers masks the codes in a price, which may be nil, unless the caller may see them.
func HideVouchers(p *pricing.Price, caller *access.Identity) {
	for i := 0; p != nil && i < len(p.Discounts); i++ {
		if !maySeeCodes(caller) {
			p.Discounts[i].Voucher = hiddenCode
		}
	}
}
