package pricing

import (
	"cmp"
	"fmt"
	"iter"
	"maps"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/usherhq/usher/engine/tax"
	"github.com/usherhq/usher/shard/boxoffice"
)

// Limits of an event's settings.
const (
	MaxAmount = 1e12      // minor units of a price, fee or voucher
	MaxUses   = 1_000_000 // of a voucher, and its tickets
	maxFees   = boxoffice.MaxFees
	maxTaxes  = 5
)

// Problem describes an invalid setting.
type Problem struct {
	Field string // its JSON path, such as ticket_types.child.stalls.amount
	What  string
}

func (p *Problem) Error() string { return p.Field + ": " + p.What }

func bad(field, format string, args ...any) error {
	return &Problem{field, fmt.Sprintf(format, args...)}
}

// Venue is the chart data that the settings are validated against.
type Venue struct {
	Categories []string
	HasSeat    func(id string) bool // whether the chart has a seat with this id
}

// Check returns the first problem of the settings, as a *Problem. The same settings always report the same problem.
func (s *Settings) Check(v *Venue) error {
	currency := ""
	for m, field := range s.money() {
		switch {
		case m.Amount < 0 || m.Amount > MaxAmount:
			return bad(field+".amount", "%d is not between 0 and 10^12 minor units", m.Amount)
		case !isCurrency(m.Currency):
			return bad(field+".currency", "%q is not three capital letters", m.Currency)
		case currency != "" && m.Currency != currency:
			return bad(field+".currency", "%s, but another price is in %s: an event has a single currency", m.Currency, currency)
		}
		currency = m.Currency
	}
	for _, check := range []func(*Venue) error{s.checkCategories, s.checkSeats, s.checkNames, s.checkFees, s.checkTaxes, s.checkVouchers, s.checkRules} {
		if err := check(v); err != nil {
			return err
		}
	}
	return nil
}

func (s *Settings) money() iter.Seq2[Money, string] {
	return func(yield func(Money, string) bool) {
		for m, field := range s.ForPlaces() {
			if !yield(m, field) {
				return
			}
		}
		for _, name := range sorted(s.Packages) {
			if !yieldPrices(yield, s.Packages[name].Prices, "packages."+name+".prices.") {
				return
			}
		}
		s.yieldFeesAndVouchers(yield)
	}
}

func (s *Settings) yieldFeesAndVouchers(yield func(Money, string) bool) {
	for _, name := range sorted(s.Fees) {
		if m := s.Fees[name].Amount; m != nil && !yield(*m, "fees."+name+".amount") {
			return
		}
	}
	for _, code := range sorted(s.Vouchers) {
		if m := s.Vouchers[code].Amount; m != nil && !yield(*m, "vouchers."+code+".amount") {
			return
		}
	}
}

func yieldPrices(yield func(Money, string) bool, prices map[string]Money, path string) bool {
	for _, key := range sorted(prices) {
		if !yield(prices[key], path+key) {
			return false
		}
	}
	return true
}

// ForPlaces returns all prices that a place can have, with the paths of their fields, in a fixed order.
func (s *Settings) ForPlaces() iter.Seq2[Money, string] {
	return func(yield func(Money, string) bool) {
		for prices, path := range s.byCategory() {
			if !yieldPrices(yield, prices, path) {
				return
			}
		}
		for _, id := range sorted(s.SeatPrices) {
			seat := s.SeatPrices[id]
			if !yield(seat.Money, "seat_prices."+id) {
				return
			}
			if len(seat.TicketTypes) > 0 && !yieldPrices(yield, seat.TicketTypes, "seat_prices."+id+".ticket_types.") {
				return
			}
		}
	}
}

func (s *Settings) byCategory() iter.Seq2[map[string]Money, string] {
	return func(yield func(map[string]Money, string) bool) {
		if !yield(s.Prices, "prices.") {
			return
		}
		for _, name := range sorted(s.TicketTypes) {
			if !yield(s.TicketTypes[name], "ticket_types."+name+".") {
				return
			}
		}
		for _, channel := range sorted(s.ChannelPrices) {
			c := s.ChannelPrices[channel]
			path := "channel_prices." + channel
			if !yield(c.Prices, path+".prices.") {
				return
			}
			for _, name := range sorted(c.TicketTypes) {
				if !yield(c.TicketTypes[name], path+".ticket_types."+name+".") {
					return
				}
			}
		}
	}
}

func (s *Settings) checkCategories(v *Venue) error {
	for prices, path := range s.byCategory() {
		for _, name := range sorted(prices) {
			if !slices.Contains(v.Categories, name) {
				return &Problem{path + name, suggestCategory(name, v.Categories)}
			}
		}
	}
	return nil
}

func (s *Settings) checkSeats(v *Venue) error {
	for _, id := range sorted(s.SeatPrices) {
		if !v.HasSeat(id) {
			return bad("seat_prices."+id, "the chart has no seat %q", id)
		}
	}
	return nil
}

func (s *Settings) checkNames(*Venue) error {
	for _, name := range sorted(s.TicketTypes) {
		if !isName(name, boxoffice.MaxTypeName) {
			return bad("ticket_types."+name, "a name must have 1–%d bytes, no control characters, and no leading or trailing spaces", boxoffice.MaxTypeName)
		}
	}
	for _, channel := range sorted(s.ChannelPrices) {
		if channel == "" {
			return bad("channel_prices.", "a channel must have a name")
		}
		for _, name := range sorted(s.ChannelPrices[channel].TicketTypes) {
			if err := s.CheckType("channel_prices."+channel+".ticket_types."+name, name); err != nil {
				return err
			}
		}
	}
	for _, id := range sorted(s.SeatPrices) {
		for _, name := range sorted(s.SeatPrices[id].TicketTypes) {
			if err := s.CheckType("seat_prices."+id+".ticket_types."+name, name); err != nil {
				return err
			}
		}
	}
	return nil
}

// CheckType returns a problem of the field if the event has no such ticket type.
func (s *Settings) CheckType(field, name string) error {
	if _, ok := s.TicketTypes[name]; ok {
		return nil
	}
	return &Problem{field, suggestTicketType(name, sorted(s.TicketTypes))}
}

func (s *Settings) checkFees(*Venue) error {
	if len(s.Fees) > maxFees {
		return bad("fees", "%d, but the maximum is %d", len(s.Fees), maxFees)
	}
	for _, name := range sorted(s.Fees) {
		fee := s.Fees[name]
		field := "fees." + name
		switch {
		case !isName(name, boxoffice.MaxTypeName):
			return bad(field, "a name must have 1–%d bytes, no control characters, and no leading or trailing spaces", boxoffice.MaxTypeName)
		case fee.Per != PerTicket && fee.Per != PerBooking:
			return bad(field+".per", "%q is not %s or %s", fee.Per, PerTicket, PerBooking)
		case fee.Only != "" && fee.Only != Online && fee.Only != Counter:
			return bad(field+".only", "%q is not %s or %s", fee.Only, Online, Counter)
		}
		if err := checkEither(field, fee.Amount, fee.Percent); err != nil {
			return err
		}
	}
	return nil
}

func (s *Settings) allTaxes() iter.Seq2[tax.Rates, string] {
	return func(yield func(tax.Rates, string) bool) {
		if !yield(s.Taxes, "taxes") {
			return
		}
		for _, name := range sorted(s.TypeTaxes) {
			if !yield(s.TypeTaxes[name], "ticket_type_info."+name+".taxes") {
				return
			}
		}
		for _, name := range sorted(s.Fees) {
			if own := s.Fees[name].Taxes; own != nil && !yield(*own, "fees."+name+".taxes") {
				return
			}
		}
	}
}

func (s *Settings) checkTaxes(*Venue) error {
	for rates, field := range s.allTaxes() {
		if len(rates) > maxTaxes {
			return bad(field, "%d, but the maximum is %d", len(rates), maxTaxes)
		}
		seen := make(map[string]string)
		for _, name := range sorted(rates) {
			p := rates[name].Percent
			other := seen[normalized(name)]
			switch {
			case !isName(name, boxoffice.MaxTypeName):
				return bad(field+"."+name, "a name must have 1–%d bytes, no control characters, and no leading or trailing spaces", boxoffice.MaxTypeName)
			case other != "": // a patch that misspells a tax would otherwise charge it twice
				return bad(field+"."+name, "differs from %q only in letter case or spaces, and both would be charged", other)
			case p < 0 || p > tax.MaxPercent:
				return bad(field+"."+name+".percent", "%v is not between 0 and 100", p)
			}
			seen[normalized(name)] = name
		}
	}
	return nil
}

// CheckFee returns a *Problem without a field if the event has no such fee.
func (s *Settings) CheckFee(name string) error {
	if _, ok := s.Fees[name]; ok {
		return nil
	}
	return &Problem{"", suggest(name, sorted(s.Fees), "the event has no fee", "the event has no fees")}
}

func checkEither(field string, amount *Money, percent Percent) error {
	switch {
	case percent < 0 || percent > 100_00:
		return bad(field+".percent", "%v is not between 0 and 100", percent)
	case (amount != nil) == (percent != 0):
		return bad(field, "must have either an amount or a percent above 0")
	}
	return nil
}

func (s *Settings) checkVouchers(*Venue) error {
	for _, code := range sorted(s.Vouchers) {
		v := CodedVoucher{code, s.Vouchers[code]}
		field := "vouchers." + code
		if err := cmp.Or(v.checkCode(field), v.checkCounts(field+"."), checkEither(field, v.Amount, v.Percent)); err != nil {
			return err
		}
	}
	return nil
}

// Check returns the first problem of a voucher for an event whose prices are in a currency, as a *Problem.
func (v *CodedVoucher) Check(currency string) error {
	if err := cmp.Or(v.checkCode("code"), v.checkCounts("")); err != nil {
		return err
	}
	hasAmount := v.Amount != nil
	hasPercent := v.Percent != 0
	switch {
	case v.Percent < 0, v.Percent > 100_00, hasAmount == hasPercent:
		return bad("percent", "a voucher must have either an amount, or a percent above 0 and up to 100")
	case !hasAmount:
		return nil
	case v.Amount.Amount < 0 || v.Amount.Amount > MaxAmount:
		return bad("amount.amount", "%d is not between 0 and 10^12 minor units", v.Amount.Amount)
	case currency == "":
		return bad("amount", "needs an event with prices")
	case v.Amount.Currency != currency:
		return bad("amount.currency", "%s, but the event's prices are in %s", v.Amount.Currency, currency)
	}
	return nil
}

func (v *CodedVoucher) checkCode(field string) error {
	if Code(v.Code) != v.Code || !isName(v.Code, boxoffice.MaxVoucher) {
		return bad(field, "a code must have 1–%d bytes, no lower-case letters or control characters, and no leading or trailing spaces", boxoffice.MaxVoucher)
	}
	return nil
}

func (v *Voucher) checkCounts(path string) error {
	check := func(field string, n int) error {
		if n < 0 || n > MaxUses {
			return bad(path+field, "%d is not between 1 and %d", n, MaxUses)
		}
		return nil
	}
	return cmp.Or(check("uses", v.Uses), check("tickets", v.Tickets), check("tickets_per_use", v.TicketsPerUse))
}

// Code normalizes a voucher code to its stored form.
func Code(typed string) string { return strings.ToUpper(strings.TrimSpace(typed)) }

func sorted[V any](m map[string]V) []string { return slices.Sorted(maps.Keys(m)) }

func isName(s string, maxBytes int) bool {
	if s == "" || len(s) > maxBytes {
		return false
	}
	isPrintable := utf8.ValidString(s) && !strings.ContainsFunc(s, unicode.IsControl)
	return isPrintable && strings.TrimSpace(s) == s
}

func isCurrency(s string) bool {
	return len(s) == 3 && strings.Trim(s, "ABCDEFGHIJKLMNOPQRSTUVWXYZ") == ""
}
