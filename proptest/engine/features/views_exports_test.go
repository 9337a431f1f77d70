//go:build slow

package features

import (
	"encoding/csv"
	"net/http"
	"net/http/httptest"
	"slices"
	"strconv"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/ledger"
	"github.com/usherhq/usher/transport"
)

// Exports are compared only with the tag slow, because package transport takes long to link.
func init() {
	bookingViews["export: has the ledger and the tickets"] = (*office).compareExports
	bookingViews["export: has the voucher"] = (*office).compareExportedVoucher
	bookingViews["export: has the fees per booking"] = (*office).compareExportedFees
}

// sheet is an export, with its heading.
type sheet [][]string

// export returns the rows of one booking. query has further parameters.
func (o *office) export(s *sale, query string) sheet {
	if o.server == nil {
		o.server = must(transport.New(transport.Config{Engine: transport.View(o.e), TrustCallers: true}))
	}
	response := httptest.NewRecorder()
	o.server.Handler().ServeHTTP(response, httptest.NewRequest(http.MethodGet, "http://localhost/v1/bookings?format=csv&holder_id="+s.now.HolderID+query, nil))
	need(response.Code == http.StatusOK, "the export returns %s", response.Body)
	return must(csv.NewReader(response.Body).ReadAll())
}

func (s sheet) cells(column string) (filled []string) {
	i := slices.Index(s[0], column)
	for _, row := range where(s[1:], func(row []string) bool { return row[i] != "" }) {
		filled = append(filled, row[i])
	}
	return filled
}

func (s sheet) sum(column string) (sum int64) {
	for _, cell := range s.cells(column) {
		sum += must(strconv.ParseInt(cell, 10, 64))
	}
	return sum
}

func totalsOf(l *ledger.Ledger) map[string]int64 {
	return map[string]int64{
		"paid": l.Paid, "refunded": l.Refunded, "charged_back": l.ChargedBack, "net": l.Net, "owed": l.Owed, "kept": l.Kept,
		"transferred": l.Transferred, "tax": costOf(l.Tax, l.Net).allTax(),
	}
}

func (o *office) compareExports(s *sale) {
	shares := map[string]*engine.Booking{"": &s.now}
	for _, id := range s.eventIDs() {
		shares["&event_id="+id] = shareOf(&s.now, id)
	}
	for query, b := range shares {
		orders := o.export(s, query)
		entries := o.export(s, query+"&ledger=true")
		prices := priceOfTickets(b.Tickets)
		for column, total := range totalsOf(ledgerOf(b)) {
			agree(column+" in the orders"+query, orders.sum(column), "in the ledger", total)
			agree(column+" in the entries"+query, entries.sum(column), "in the ledger", total)
		}
		entries.compareMethods(ledgerOf(b))
		agree("for_resale in the orders"+query, orders.sum("for_resale"), "in the ledger", ledgerOf(b).ForResale)
		agree("the prices and their tax"+query, [2]int64{orders.sum("price"), orders.sum("price_tax")}, "in the booking", [2]int64{prices.gross, prices.allTax()})
	}
}

// compareMethods compares an export of entries with their ledger, by payment method.
func (s sheet) compareMethods(l *ledger.Ledger) {
	column := slices.Index(s[0], "method")
	for method, sum := range sumsBy(methodOf, l.Entries) {
		rows := slices.Concat(s[:1], where(s[1:], func(row []string) bool { return row[column] == method }))
		agree("net and tax of "+method+" in the entries", [2]int64{rows.sum("net"), rows.sum("tax")}, "in the ledger", [2]int64{sum.gross, sum.allTax()})
	}
}

func (o *office) compareExportedVoucher(s *sale) {
	for _, t := range s.now.Tickets {
		codes := append(o.export(s, "&event_id="+t.EventID).cells("voucher"), "")
		agree("the voucher in the orders of "+day(t.EventID), codes[0], "of the sale", s.voucherCode())
	}
}

func (o *office) compareExportedFees(s *sale) {
	if s.now.Series != "" {
		ofTickets, all := o.feesOf(s)
		agree("booking_fee", o.export(s, "").sum("booking_fee"), "the report's fees less those of the tickets", all-ofTickets)
	}
}
