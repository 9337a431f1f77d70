package settings

import (
	"strings"
	"time"

	"github.com/usherhq/usher/engine/eventspec"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/localtime"
	"github.com/usherhq/usher/engine/pricing"
	"github.com/usherhq/usher/shard/boxoffice"
)

// NormalizeVoucher gives ValidUntil and Scope their stored forms. path prefixes field names in errors.
func (s *Settings) NormalizeVoucher(v *pricing.Voucher, path string) error {
	if err := input.OneOf(path+"scope", v.Scope, eventspec.ScopeEvent, eventspec.ScopeSeries); err != nil {
		return err
	}
	isForSeries := v.Scope == eventspec.ScopeSeries
	if isForSeries && s.Series == "" {
		return input.Invalid(path+"scope", "is series, but the event has no series")
	}
	if !isForSeries {
		v.Scope = "" // the default is stored as empty
	}
	return s.normalizeTime(&v.ValidUntil, path+"valid_until", endOfPeriod)
}

const (
	startOfPeriod = false
	endOfPeriod   = true
)

// normalizeTime converts the start or end of a period from a typed local time or date to RFC 3339. A bare date includes that day.
func (s *Settings) normalizeTime(text *string, field string, isEnd bool) error {
	if *text == "" {
		return nil
	}

	at, err := time.Parse(time.DateOnly, strings.TrimSpace(*text))
	if err == nil {
		if !isEnd {
			at = at.AddDate(0, 0, -1) // so that NextDay finds the beginning of the day itself
		}
		at = localtime.NextDay(at, localtime.Zone(s.Timezone))
	} else {
		at, err = localtime.Parse(*text, s.Timezone)
		if err != nil {
			return input.Invalid(field, "%q %v. A date such as 2026-12-01 includes that day", *text, err)
		}
	}
	if year := s.Local(at).Year(); year < 2000 || year > 9999 {
		return input.Invalid(field, "%q is not between the years 2000 and 9999. For no limit, leave it out", *text)
	}
	*text = s.VoucherEnd(at.UnixMilli()) // a start has the same stored form as an end
	return nil
}

// storedTime returns a result of normalizeTime in unix ms; 0 if it is empty.
func storedTime(text string) int64 {
	if text == "" {
		return 0
	}
	at, _ := time.Parse(time.RFC3339, text)
	return at.UnixMilli()
}

// VoucherEnd returns the stored form of an end in Unix milliseconds, where 0 means no end.
func (s *Settings) VoucherEnd(end int64) string {
	if end == 0 {
		return ""
	}
	return s.Local(time.UnixMilli(end)).Format(time.RFC3339Nano)
}

// VoucherLimits returns a voucher's limits in the log's form, without the field Series.
func VoucherLimits(v *pricing.Voucher) boxoffice.VoucherLimits {
	return boxoffice.VoucherLimits{Until: storedTime(v.ValidUntil), Tickets: uint32(v.Tickets), PerUse: uint32(v.TicketsPerUse)}
}

func (s *Settings) normalizeVouchers() error {
	if len(s.Vouchers) == 0 {
		return nil
	}
	vouchers := make(map[string]pricing.Voucher, len(s.Vouchers))
	for _, code := range input.SortedKeys(s.Vouchers) {
		if _, twice := vouchers[pricing.Code(code)]; twice {
			return input.Invalid("vouchers."+code, "is listed twice: codes are case-insensitive")
		}
		v := s.Vouchers[code]
		if err := s.NormalizeVoucher(&v, "vouchers."+code+"."); err != nil {
			return err
		}
		vouchers[pricing.Code(code)] = v
	}
	s.Vouchers = vouchers
	return nil
}
