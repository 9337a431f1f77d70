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

// This file gives vouchers, which are discount codes, their stored form. Staff type times as local times or dates, and the settings
// store them in RFC 3339. Presales and ticket types use the same conversion.

// NormalizeVoucher replaces a voucher's ValidUntil and Scope, as they were typed, by their stored forms. path prefixes field names in
// errors.
func (s *Settings) NormalizeVoucher(v *pricing.Voucher, path string) error {
	if err := input.OneOf(path+"scope", v.Scope, eventspec.ScopeEvent, eventspec.ScopeSeries); err != nil {
		return err
	}
	isForSeries := v.Scope == eventspec.ScopeSeries
	if isForSeries && s.Series == "" {
		return input.Invalid(path+"scope", "is series, but the event has no series")
	}
	if !isForSeries {
		v.Scope = "" // the default, a voucher for this event alone, is stored as empty
	}
	return s.normalizeTime(&v.ValidUntil, path+"valid_until", endOfPeriod)
}

// The values of normalizeTime's parameter isEnd.
const (
	startOfPeriod = false
	endOfPeriod   = true
)

// normalizeTime replaces the start or the end of a period, as it was typed, by its stored form. A date includes that day.
func (s *Settings) normalizeTime(text *string, field string, isEnd bool) error {
	if *text == "" {
		return nil
	}

	// A bare date starts a period when that day begins, and ends one when the next day begins.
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

// VoucherEnd returns the stored form of an end in unix ms: RFC 3339, with the offset of the event's time zone. 0 means no end.
func (s *Settings) VoucherEnd(end int64) string {
	if end == 0 {
		return ""
	}
	return s.Local(time.UnixMilli(end)).Format(time.RFC3339Nano)
}

// VoucherLimits returns the limits of a stored voucher in the form of the log. It does not set the field Series, which is for a voucher
// whose limits count over all events of a series.
func VoucherLimits(v *pricing.Voucher) boxoffice.VoucherLimits {
	return boxoffice.VoucherLimits{Until: storedTime(v.ValidUntil), Tickets: uint32(v.Tickets), PerUse: uint32(v.TicketsPerUse)}
}

// normalizeVouchers gives the vouchers their stored form, in a new map.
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
