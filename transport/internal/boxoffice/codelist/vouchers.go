package codelist

import (
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/pricing"
	"github.com/usherhq/usher/transport/internal/boxoffice/spreadsheet"
	"github.com/usherhq/usher/transport/internal/problem"
	"github.com/usherhq/usher/transport/internal/request"
)

var errTooManyVouchers = fmt.Errorf("%w: a list may have at most %d", engine.ErrTooManyVouchers, engine.MaxVouchers)

// VoucherDefaults gives the values for cells that a spreadsheet lacks, and its formats.
type VoucherDefaults struct {
	Percent, Amount, Currency, Uses, ValidUntil, Tickets, TicketsPerUse, Scope string
	Dates                                                                      string // "day" or "month": which comes first in 03/04/2029
	Decimal                                                                    string // "point" or "comma"
}

// Vouchers returns the Kind that reads lists of vouchers. The engine checks that each voucher has a discount. currency returns the
// event's currency, and is called only for a spreadsheet with amounts.
func Vouchers(d VoucherDefaults, currency func() string) Kind[pricing.CodedVoucher] {
	k := VoucherCodes()
	k.JSON = d.readJSON
	k.Lines = func(s *spreadsheet.Sheet) (Line[pricing.CodedVoucher], func() spreadsheet.Guessed) {
		r := newVoucherReader(s, d, currency)
		return r.line, r.finish
	}
	return k
}

// VoucherCodes is like Vouchers, but reads only the codes of a spreadsheet.
func VoucherCodes() Kind[pricing.CodedVoucher] {
	lines := func(*spreadsheet.Sheet) (Line[pricing.CodedVoucher], func() spreadsheet.Guessed) {
		return func(code string, _ spreadsheet.Row) (pricing.CodedVoucher, error) {
			return pricing.CodedVoucher{Code: code}, nil
		}, nil
	}
	return Kind[pricing.CodedVoucher]{Layout: voucherLayout, Max: engine.MaxVouchers, TooMany: errTooManyVouchers, JSON: VoucherDefaults{}.readJSON, Lines: lines}
}

// readJSON reads {"items":[{"code":"…","percent":10}, …]}, or {"count":100,"percent":10} for codes that Usher generates.
func (d VoucherDefaults) readJSON(text []byte) (list []pricing.CodedVoucher, _ error) {
	if d != (VoucherDefaults{}) {
		return nil, problem.BadField("body", "is JSON, but defaults in the query are only for spreadsheets")
	}
	body := request.ReadObject(text)
	switch {
	case body.Has("count"):
		n := int(body.Integer("count", 1, engine.MaxVouchers))
		list = slices.Repeat([]pricing.CodedVoucher{{Voucher: request.Voucher(body)}}, n)
	case body.Len("items") > engine.MaxVouchers:
		return nil, errTooManyVouchers
	default:
		list = request.Objects(body, "items", func(one *request.Fields) pricing.CodedVoucher {
			v := pricing.CodedVoucher{Code: one.OptionalText("code")}
			if one.Has("amount") || one.Has("percent") || one.Has("uses") {
				v.Voucher = request.Voucher(one)
			}
			return v
		})
	}
	return list, body.Done()
}

// Add new columns at the end: some applications read them by position.
var voucherHeader = []string{"code", "percent", "amount", "currency", "uses", "used", "valid_until", "tickets", "tickets_per_use", "tickets_used", "scope"}

func NewVoucherWriter(w io.Writer) (Writer[engine.VoucherUse], error) {
	return newWriter(w, voucherHeader, func(v *engine.VoucherUse) []string {
		percent := ""
		amount := ""
		currency := ""
		switch {
		case v.Amount != nil:
			amount, currency, _ = strings.Cut(v.Amount.String(), " ")
		case v.Percent <= 1_00: // 1%, in hundredths of a percent: without the sign, the import would reject the number as ambiguous
			percent = v.Percent.String() + "%"
		default:
			percent = v.Percent.String()
		}
		return []string{
			v.Code, percent, amount, currency, limitCell(v.Uses), strconv.Itoa(v.Used),
			v.ValidUntil, limitCell(v.Tickets), limitCell(v.TicketsPerUse), limitCell(v.TicketsUsed), v.Scope,
		}
	})
}
