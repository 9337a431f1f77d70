package settings

import (
	"strings"
	"time"

	"github.com/usherhq/usher/engine/internal/input"
	"github.com/usherhq/usher/engine/internal/localtime"
	"github.com/usherhq/usher/engine/pricing"
	"github.com/usherhq/usher/shard/boxoffice"
)

// VoucherEnds converts the ends of an event's vouchers to their stored form: RFC 3339, with the offset of the event's time zone.
// Use it from one goroutine.
type VoucherEnds struct {
	timezone string
	zone     *time.Location // nil until it is needed, because most vouchers have no end
}

// VoucherEnds returns the converter for the event.
func (s *Settings) VoucherEnds() *VoucherEnds { return &VoucherEnds{timezone: s.Timezone} }

func (e *VoucherEnds) location() *time.Location {
	if e.zone == nil {
		var err error
		if e.zone, err = time.LoadLocation(e.timezone); err != nil { // New has accepted it, perhaps on another machine
			e.zone = time.UTC
		}
	}
	return e.zone
}

// Normalize replaces a voucher's end, as it was typed, by its stored form. path comes before the field's name in an error.
func (e *VoucherEnds) Normalize(v *pricing.Voucher, path string) error {
	if v.ValidUntil == "" {
		return nil
	}
	end, err := time.Parse(time.DateOnly, strings.TrimSpace(v.ValidUntil))
	if err == nil {
		end = localtime.NextDay(end, e.location())
	} else if end, err = localtime.Parse(v.ValidUntil, e.timezone); err != nil {
		return input.Invalid(path+"valid_until", "%q %v. A date such as 2026-12-01 includes that day", v.ValidUntil, err)
	}
	if year := end.In(e.location()).Year(); year < 2000 || year > 9999 {
		return input.Invalid(path+"valid_until", "%q does not end between the years 2000 and 9999. For no end, leave it out", v.ValidUntil)
	}
	v.ValidUntil = e.Format(end.UnixMilli())
	return nil
}

// Format returns the stored form of an end in unix ms; 0: there is none.
func (e *VoucherEnds) Format(end int64) string {
	if end == 0 {
		return ""
	}
	return time.UnixMilli(end).In(e.location()).Format(time.RFC3339Nano)
}

// VoucherLimits returns the limits of a stored voucher in the form of the log.
func VoucherLimits(v *pricing.Voucher) boxoffice.VoucherLimits {
	l := boxoffice.VoucherLimits{Tickets: uint32(v.Tickets), PerUse: uint32(v.TicketsPerUse)}
	if v.ValidUntil != "" {
		end, _ := time.Parse(time.RFC3339, v.ValidUntil) // Normalize has written it
		l.Until = end.UnixMilli()
	}
	return l
}

// normalizeVouchers gives the vouchers their stored form, in a new map.
func (s *Settings) normalizeVouchers() error {
	if len(s.Vouchers) == 0 {
		return nil
	}
	vouchers, ends := make(map[string]pricing.Voucher, len(s.Vouchers)), s.VoucherEnds()
	for _, code := range input.SortedKeys(s.Vouchers) {
		if _, twice := vouchers[pricing.Code(code)]; twice {
			return input.Invalid("vouchers."+code, "is listed twice: codes are case-insensitive")
		}
		v := s.Vouchers[code]
		if err := ends.Normalize(&v, "vouchers."+code+"."); err != nil {
			return err
		}
		vouchers[pricing.Code(code)] = v
	}
	s.Vouchers = vouchers
	return nil
}

// LimitedVouchers names the vouchers that need raftfsm.TicketsVersion, for errors.
const LimitedVouchers = "vouchers with an end or a limit of tickets"

// NeedsTickets names a setting that nodes before raftfsm.TicketsVersion would ignore; empty: there is none.
func (s *Settings) NeedsTickets() string {
	if s.CancelOnDispute != "" {
		return "events with cancel_on_dispute"
	}
	for _, v := range s.Vouchers {
		if VoucherLimits(&v) != (boxoffice.VoucherLimits{}) {
			return LimitedVouchers
		}
	}
	return ""
}
