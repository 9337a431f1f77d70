// Package vouchers reads and writes lists of vouchers, as operators keep them: in spreadsheets and in JSON.
package vouchers

import (
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/transport/internal/bodies"
	"github.com/usherhq/usher/transport/internal/codelist"
	"github.com/usherhq/usher/transport/internal/problem"
	"github.com/usherhq/usher/transport/internal/request"
	"github.com/usherhq/usher/transport/internal/sheet"
	"github.com/usherhq/usher/transport/internal/table"
)

var errTooMany = fmt.Errorf("%w: a list may have at most %d", engine.ErrTooManyVouchers, engine.MaxVouchers)

// Defaults has what the request says about a spreadsheet: the values for cells that it lacks, and how it writes dates and amounts.
type Defaults struct {
	Percent, Amount, Currency, Uses, ValidUntil, Tickets, TicketsPerUse string
	Dates                                                               string // "day" or "month": which comes first in 03/04/2029
	Decimal                                                             string // "point" or "comma"
}

// Kind returns how lists of vouchers are read. The engine checks that each voucher has a discount. currency returns the event's, and
// is called only for a spreadsheet with amounts.
func Kind(d Defaults, currency func() string) codelist.Kind[engine.CodedVoucher] {
	k := Codes()
	k.JSON = d.readJSON
	k.Lines = func(s *sheet.Sheet) (codelist.Line[engine.CodedVoucher], func() sheet.Guessed) {
		r := newReader(s, d, currency)
		return r.line, r.finish
	}
	return k
}

// Codes returns how lists are read of which only the codes count.
func Codes() codelist.Kind[engine.CodedVoucher] {
	lines := func(*sheet.Sheet) (codelist.Line[engine.CodedVoucher], func() sheet.Guessed) {
		return func(code string, _ table.Row) (engine.CodedVoucher, error) {
			return engine.CodedVoucher{Code: code}, nil
		}, nil
	}
	return codelist.Kind[engine.CodedVoucher]{Layout: layout, Max: engine.MaxVouchers, TooMany: errTooMany, JSON: Defaults{}.readJSON, Lines: lines}
}

// readJSON reads {"items":[{"code":"…","percent":10}, …]}, or {"count":100,"percent":10} for codes that Usher generates.
func (d Defaults) readJSON(text []byte) (list []engine.CodedVoucher, _ error) {
	if d != (Defaults{}) {
		return nil, problem.BadField("body", "is JSON, but defaults in the query are only for spreadsheets")
	}
	body := request.ReadObject(text)
	switch {
	case body.Has("count"):
		n := int(body.Integer("count", 1, engine.MaxVouchers))
		list = slices.Repeat([]engine.CodedVoucher{{Voucher: bodies.Voucher(body)}}, n)
	case body.Len("items") > engine.MaxVouchers:
		return nil, errTooMany
	default:
		list = request.Objects(body, "items", func(one *request.Fields) engine.CodedVoucher {
			v := engine.CodedVoucher{Code: one.OptionalText("code")}
			if one.Has("amount") || one.Has("percent") || one.Has("uses") {
				v.Voucher = bodies.Voucher(one)
			}
			return v
		})
	}
	return list, body.Done()
}

// header is that of the lists that Usher writes. Add new columns at the end, because some applications read columns by position.
var header = []string{"code", "percent", "amount", "currency", "uses", "used", "valid_until", "tickets", "tickets_per_use", "tickets_used"}

// NewWriter returns a writer of CSV that has written the header.
func NewWriter(w io.Writer) (codelist.Writer[engine.VoucherUse], error) {
	return codelist.NewWriter(w, header, func(v *engine.VoucherUse) []string {
		percent, amount, currency := "", "", ""
		switch {
		case v.Amount != nil:
			amount, currency, _ = strings.Cut(v.Amount.String(), " ")
		case v.Percent <= 1_00:
			percent = v.Percent.String() + "%"
		default:
			percent = v.Percent.String()
		}
		return []string{
			v.Code, percent, amount, currency, codelist.Limit(v.Uses), strconv.Itoa(v.Used),
			v.ValidUntil, codelist.Limit(v.Tickets), codelist.Limit(v.TicketsPerUse), codelist.Limit(v.TicketsUsed),
		}
	})
}
