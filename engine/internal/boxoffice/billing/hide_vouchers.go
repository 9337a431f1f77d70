package billing

import (
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/ledger"
	"github.com/usherhq/usher/engine/pricing"
)

// hiddenCode stands for every voucher's code. Codes can be short, so anything derived from one would give it away.
const hiddenCode = "(hidden)"

// maySeeCodes reports whether a caller gets the voucher's code of a hold or a booking. Callers with the permission to run sales
// (access.Run) get the code. So do buyers, because a buyer can read only their own holds and bookings.
func maySeeCodes(i *access.Identity) bool { return i.May(access.Run) || i.Role == access.Buyer }

// HideInLedger removes from a ledger, which may be nil, what the caller may not see: the codes of vouchers, and for a buyer the names
// of staff.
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

// HideVouchers masks the codes in a price, which may be nil, unless the caller may see them.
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
