package billing

import (
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/ledger"
	"github.com/usherhq/usher/engine/pricing"
)

// hiddenCode stands for every voucher's code. Codes can be short, so anything derived from one would give it away.
const hiddenCode = "(hidden)"

// maySeeCodes reports whether a caller gets vouchers' codes. Buyers do, because they can read only their own holds and bookings.
func maySeeCodes(i *access.Identity) bool { return i.May(access.Run) || i.Role == access.Buyer }

// HideInLedger removes what the caller may not see. l may be nil.
func HideInLedger(l *ledger.Ledger, caller *access.Identity) {
	if l == nil {
		return
	}
	for i := range l.Terms {
		if l.Terms[i].Voucher != "" && !maySeeCodes(caller) {
			l.Terms[i].Voucher = hiddenCode
		}
	}
	for i := range l.Entries {
		e := &l.Entries[i]
		if e.Voucher != "" && !maySeeCodes(caller) {
			e.Voucher = hiddenCode
		}
		if caller != nil && caller.Role == access.Buyer {
			e.Seller = ""
			e.PaidOutBy = ""
		}
	}
}

func HideVouchers(p *pricing.Price, caller *access.Identity) {
	if p == nil {
		return
	}
	for i := range p.Discounts {
		if !maySeeCodes(caller) {
			p.Discounts[i].Voucher = hiddenCode
		}
	}
}
