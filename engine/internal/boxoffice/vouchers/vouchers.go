// Package vouchers presents an event's vouchers as one set. They are stored in two places: in the event's settings, which have
// room for a few, and in its voucher list in the log, which overrides them. An "entry" of that list is a boxoffice.Voucher. One
// that is Withdrawn hides the settings' voucher with the same code.
package vouchers

import (
	"encoding/base64"
	"encoding/binary"
	"strconv"
	"strings"

	"github.com/usherhq/usher/engine/eventspec"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/settings"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/engine/pricing"
	"github.com/usherhq/usher/shard/boxoffice"
)

// Max limits an event's vouchers, besides those in its settings.
const Max = 200_000

// SetTerms fills in a claim's terms from the voucher whose code is t.Voucher.
func SetTerms(ref *catalog.Event, t *boxoffice.EventTerms) (found bool, err error) {
	own, found := ref.Settings.Vouchers[t.Voucher]
	t.VoucherUses = uint32(own.Uses)
	t.Limits = limitsOf(ref, &own)
	if found && !ref.OverridesVouchers {
		return true, nil
	}

	code := t.Voucher
	var v boxoffice.Voucher
	listed := false
	err = ref.Replicas.Reader(ref.Group).ViewOffice(func(o *boxoffice.Office) { v, listed = o.Voucher(ref.No, code) })
	if listed {
		v.SetTerms(t)
		found = !v.Withdrawn
	}
	return found, err
}

// Find returns the voucher with a code, which must be normalized by pricing.Code. The caller may change the result.
func Find(v txn.View, code string) (pricing.Voucher, bool) {
	if entry, listed := v.Office.Voucher(v.No, code); listed {
		return voucherOf(v, &entry), !entry.Withdrawn
	}
	own, found := v.Settings.Vouchers[code]
	if own.Amount != nil {
		own.Amount = new(*own.Amount) // the settings are shared
	}
	own.ValidUntil = v.Settings.VoucherEnd(settings.VoucherLimits(&own).Until) // the time zone may have changed
	return own, found
}

func Entry(v txn.View, code string) (boxoffice.Voucher, bool) {
	if entry, listed := v.Office.Voucher(v.No, code); listed {
		return entry, !entry.Withdrawn
	}
	own, found := v.Settings.Vouchers[code]
	entry := entryOf(v.Event, code, own)
	entry.InSettings = true
	return entry, found
}

func Any(v txn.View) bool {
	if len(v.Settings.Vouchers) > 0 && !v.OverridesVouchers {
		return true
	}
	for code := range v.Settings.Vouchers {
		if entry, _ := v.Office.Voucher(v.No, code); !entry.Withdrawn {
			return true
		}
	}
	// Each voucher of the settings has an entry in the list that withdraws it. Any further entry is a valid voucher.
	return v.Office.VoucherEntries(v.No) > len(v.Settings.Vouchers)
}

func voucherOf(view txn.View, entry *boxoffice.Voucher) pricing.Voucher {
	v := pricing.Voucher{
		Percent: pricing.Percent(entry.Percent), Uses: int(entry.Uses),
		ValidUntil: view.Settings.VoucherEnd(entry.Limits.Until), Tickets: int(entry.Limits.Tickets), TicketsPerUse: int(entry.Limits.PerUse),
	}
	if entry.Limits.Series != 0 {
		v.Scope = eventspec.ScopeSeries
	}
	if v.Percent == 0 {
		v.Amount = &pricing.Money{Amount: entry.Amount, Currency: string(entry.Currency[:])}
	}
	return v
}

func limitsOf(ref *catalog.Event, v *pricing.Voucher) boxoffice.VoucherLimits {
	limits := settings.VoucherLimits(v)
	if v.Scope == eventspec.ScopeSeries {
		// The lowest bit is set, because 0 means that the voucher counts for one event.
		id := input.HalfFingerprint(ref.Settings.Series, strconv.Itoa(int(ref.SeriesNo)))
		limits.Series = binary.LittleEndian.Uint64(id[:]) | 1
	}
	return limits
}

// Usage returns how much of a voucher is in use within its scope.
func Usage(v txn.View, one *pricing.CodedVoucher) boxoffice.Usage {
	used := v.Office.VoucherUsage(v.No, one.Code)
	if series := limitsOf(v.Event, &one.Voucher).Series; series != 0 {
		// The series' count began when the voucher got this scope, so the event's own count can be higher.
		all := v.Office.SeriesUsage(series, one.Code)
		return boxoffice.Usage{Uses: max(used.Uses, all.Uses), Tickets: max(used.Tickets, all.Tickets)}
	}
	return used
}

func entryOf(ref *catalog.Event, code string, v pricing.Voucher) boxoffice.Voucher {
	entry := boxoffice.Voucher{Code: code, Percent: uint32(v.Percent), Uses: uint32(v.Uses), Limits: limitsOf(ref, &v)}
	if v.Amount != nil {
		entry.Amount = v.Amount.Amount
		copy(entry.Currency[:], v.Amount.Currency)
	}
	return entry
}

// Page returns the vouchers after a cursor, and the next cursor, which is empty at the end. Those of the settings come first, by
// code, and then the others in the order added.
func Page(v txn.View, cursor string, limit int) (page []pricing.CodedVoucher, next string, err error) {
	afterCode, afterEntry, err := parseCursor(cursor)
	if err != nil {
		return nil, "", err
	}

	if afterEntry == 0 {
		for _, code := range input.SortedKeys(v.Settings.Vouchers) {
			if voucher, valid := Find(v, code); valid && code > afterCode {
				if len(page) == limit {
					return page, next, nil
				}
				page = append(page, pricing.CodedVoucher{Code: code, Voucher: voucher})
				next = codeCursor + base64.RawURLEncoding.EncodeToString([]byte(code))
			}
		}
	}

	for n, entry := range v.Office.Vouchers(v.No, afterEntry) {
		if _, inSettings := v.Settings.Vouchers[entry.Code]; !inSettings && !entry.Withdrawn {
			if len(page) == limit {
				return page, next, nil
			}
			page = append(page, pricing.CodedVoucher{Code: entry.Code, Voucher: voucherOf(v, entry)})
			next = strconv.FormatUint(uint64(n), 10)
		}
	}
	return page, "", nil
}

// codeCursor precedes the last code of a page that ended in the settings. Any other cursor is the number of the page's last entry.
const codeCursor = "c"

func parseCursor(cursor string) (code string, n uint32, _ error) {
	if encoded, ok := strings.CutPrefix(cursor, codeCursor); ok || cursor == "" {
		if code, err := base64.RawURLEncoding.DecodeString(encoded); err == nil {
			return string(code), 0, nil
		}
	} else if n, err := strconv.ParseUint(cursor, 10, 32); err == nil {
		return "", uint32(n), nil
	}
	return "", 0, input.ErrCursor
}

func CheckCurrency(v txn.View, currency string) error {
	for _, entry := range v.Office.Vouchers(v.No, 0) {
		if !entry.InSettings && entry.Percent == 0 && string(entry.Currency[:]) != currency {
			return input.Invalid("prices", "cannot be in %s while the event has vouchers in %s, such as %s", currency, entry.Currency[:], entry.Code)
		}
	}
	return nil
}
