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
)

var errTooMany = fmt.Errorf("%w: a list may have at most %d", engine.ErrTooManyVouchers, engine.MaxVouchers)

// Defaults has what the request says about a spreadsheet: the values for cells that it lacks, and how it writes dates.
type Defaults struct {
	Percent, Amount, Currency, Uses, ValidUntil, Tickets, TicketsPerUse string
	Dates                                                               string // "day" or "month": which comes first in 03/04/2029
}

// Kind returns how lists of vouchers are read. The engine checks that each voucher has a discount.
func Kind(d Defaults) codelist.Kind[engine.CodedVoucher] {
	return codelist.Kind[engine.CodedVoucher]{Layout: layout, Max: engine.MaxVouchers, TooMany: errTooMany, JSON: d.readJSON, Lines: d.lines}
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
