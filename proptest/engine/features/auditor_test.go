package features

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/boxoffice"
	"github.com/usherhq/usher/engine/ledger"
	"github.com/usherhq/usher/engine/report"
)

// The columns that the auditor adds up.
const (
	tickets = iota
	checkedIn
	bookings
	paid
	refunded
	chargedBack
	owed
	kept
	transferred
	columns
)

type row [columns]int64

func (l row) plus(more row) row {
	for i := range l {
		l[i] += more[i]
	}
	return l
}

func rowOfFigures(f report.Figures) row {
	return row{
		int64(f.Tickets), int64(f.CheckedIn), int64(f.Bookings), f.Paid.Amount, f.Refunded.Amount, f.ChargedBack.Amount, f.Owed.Amount, f.Kept.Amount,
		f.Transferred.Amount,
	}
}

func rowOfEntry(e ledger.Entry) (l row) {
	if e.State == ledger.Cancelled {
		return l
	}
	if e.Type == ledger.ChargebackReversal {
		l[chargedBack] = -e.Amount
		return l
	}
	if e.Type == ledger.TransferIn || e.Type == ledger.TransferOut {
		l[transferred] = map[ledger.Type]int64{ledger.TransferIn: e.Amount, ledger.TransferOut: -e.Amount}[e.Type]
		return l
	}
	l[map[ledger.Type]int{ledger.Payment: paid, ledger.TaxAdjustment: paid, ledger.Refund: refunded, ledger.Kept: kept, ledger.Chargeback: chargedBack}[e.Type]] = e.Amount
	if e.State == ledger.Owed {
		l[owed] = e.Amount
	}
	return l
}

type item struct {
	currency string
	by       report.By
	key      string
}

// accounts are what the auditor expects of some events.
type accounts struct {
	rows  map[item]row
	taxes map[item]cost // of what is neither refunded nor charged back
	// Of an item by ticket, the auditor knows the prices of the valid tickets. The item's other money may differ from these only by
	// what the bookings have paid for no valid ticket (surplus), or have failed to pay (deficit).
	prices           map[item]int64
	surplus, deficit map[string]int64 // by currency

	ofVenue       bool // a booking counts only with its first night, except by event
	mixedVouchers bool // a night has tickets of one booking with different vouchers, which share its money like categories
}

var (
	byTicket  = []report.By{report.ByCategory, report.BySection, report.ByTicketType, report.ByChannel}
	byBooking = []report.By{report.ByVoucher, report.ByPaymentMethod, report.BySeller, report.ByDay, report.ByTax}
	newYork   = must(time.LoadLocation(zone))
)

func newAccounts() *accounts {
	return &accounts{rows: map[item]row{}, taxes: map[item]cost{}, prices: map[item]int64{}, surplus: map[string]int64{}, deficit: map[string]int64{}}
}

// enter adds an event's share of a booking. currency is for a booking without a price.
func (k *accounts) enter(w *world, n *night, currency string, b *engine.Booking) {
	var entries []ledger.Entry
	if b.Ledger != nil {
		currency, entries = b.Ledger.Currency, b.Ledger.Entries
		flowsOf(b)
	}
	add := func(by report.By, key string, l row) {
		k.rows[item{currency, by, key}] = k.rows[item{currency, by, key}].plus(l)
	}
	addPayment := func(method, seller string, at time.Time, l row) {
		add(report.ByPaymentMethod, method, l)
		add(report.BySeller, seller, l)
		add(report.ByDay, at.In(newYork).Format(time.DateOnly), l)
	}
	o := w.orderOf(b.BookingID)
	used := o.terms[n].voucher
	if all := n.of(o.tickets); all != nil {
		used = all[0].voucher()
		k.mixedVouchers = k.mixedVouchers || slices.ContainsFunc(all, func(t *ticket) bool { return t.voucher() != used })
	}
	code := cmp.Or(used, new(voucher)).code
	var whole row
	var prices int64
	switch {
	case b.Status != engine.BookingBooked || statusOn(n, b) != "":
	case k.ofVenue && b.EventID != n.id:
		add(report.ByEvent, n.id, row{bookings: 1})
	default:
		whole[bookings] = 1
	}
	for _, t := range b.Tickets {
		if t.EventID != n.id || n.cancelled {
			continue
		}
		one := row{tickets: 1}
		channel := ""
		if t.CheckedInAt != nil {
			one[checkedIn] = 1
		}
		if known := w.codes[t.TicketID]; known != nil {
			channel = known.channel
			if known.arrived() { // it may have another voucher than the night's other tickets
				add(report.ByVoucher, code, row{tickets: -1})
				add(report.ByVoucher, cmp.Or(known.voucher(), new(voucher)).code, row{tickets: 1})
			}
		}
		price := cents(t.Price)
		for i, key := range []string{t.Category, cmp.Or(t.AreaID, t.Section), t.TicketType, channel} {
			add(byTicket[i], key, one)
			k.prices[item{currency, byTicket[i], key}] += price
		}
		whole = whole.plus(one)
		prices += price
	}
	addPayment(b.PaymentMethod, b.Seller, b.BookedAt, whole)
	for _, e := range entries {
		if e.EventID == n.id {
			w.seen[fmt.Sprint(e.Type, " ", e.Reason, " ", e.State)] = 1
			addPayment(e.Method, e.Seller, e.At, rowOfEntry(e))
			k.enterTax(currency, e, map[report.By]string{
				"": "", report.ByEvent: n.id, report.ByVoucher: code,
				report.ByPaymentMethod: e.Method, report.BySeller: e.Seller, report.ByDay: e.At.In(newYork).Format(time.DateOnly),
			})
			whole = whole.plus(rowOfEntry(e))
		}
	}
	add("", "", whole)
	add(report.ByEvent, n.id, whole)
	add(report.ByVoucher, code, whole)
	rest := whole[paid] + whole[transferred] - whole[refunded] - whole[kept] - prices
	k.surplus[currency] += max(rest, 0)
	k.deficit[currency] += max(-rest, 0)
}

// orderOf returns an empty order for a booking that the model does not know.
func (w *world) orderOf(bookingID string) *order {
	if i := slices.IndexFunc(w.orders, func(o *order) bool { return o.bookingID == bookingID }); i >= 0 {
		return w.orders[i]
	}
	return new(order)
}

// compare checks one report.
func (k *accounts) compare(w *world, r *report.Report) error {
	unlisted := maps.Clone(k.rows)
	for _, sales := range append([]report.Sales{r.Sales}, r.OtherCurrencies...) {
		currency := sales.Total.Paid.Currency
		sum := row{}
		if got, want := rowOfFigures(sales.Total), k.rows[item{currency, "", ""}]; got != want {
			return fmt.Errorf("the total in %s is %v, and the ledgers have %v", currency, got, want)
		}
		if err := k.compareTax(item{currency, "", ""}, sales.Total); err != nil {
			return fmt.Errorf("the total in %s: %w", currency, err)
		}
		delete(unlisted, item{currency, "", ""})
		var fees, discounts int64
		for _, it := range sales.Items {
			at := item{currency, r.By, it.Key}
			if err := cmp.Or(k.compareItem(w, at, it.Figures), k.compareTax(at, it.Figures)); err != nil {
				return fmt.Errorf("item %q in %s: %w", it.Key, currency, err)
			}
			delete(unlisted, at)
			sum = sum.plus(rowOfFigures(it.Figures))
			fees += it.Fees.Amount
			discounts += it.Discounts.Amount
		}
		if r.By == report.ByEvent {
			sum[bookings] = int64(sales.Total.Bookings)
		}
		if sum != rowOfFigures(sales.Total) || fees != sales.Total.Fees.Amount || discounts != sales.Total.Discounts.Amount {
			return fmt.Errorf("the items add up to %v, %d and %d, and the total is %+v", sum, fees, discounts, sales.Total)
		}
	}
	for at, l := range unlisted {
		if at.by == report.ByVoucher && k.mixedVouchers && l[tickets] == 0 {
			continue
		}
		if (at.by == r.By || at.by == "") && (l != row{} || k.taxes[at] != cost{}) {
			return fmt.Errorf("%v with %v is missing", at, l)
		}
	}
	w.seen["other currency"] += len(r.OtherCurrencies)
	return nil
}

func (k *accounts) compareItem(w *world, at item, f report.Figures) error {
	got := rowOfFigures(f)
	want := k.rows[at]
	if at.by == report.ByTax {
		clear(got[:paid]) // only the sums of its counts are checked
	}
	negative := slices.Min(got[:transferred]) < 0 && at.by != report.ByDay && at.by != report.ByTax
	if f.Net.Amount != got[paid]+got[transferred]-got[refunded]-got[chargedBack] || f.Net.Currency != at.currency || negative {
		return fmt.Errorf("it is %+v", f)
	}
	if at.by == report.ByVoucher && k.mixedVouchers {
		got = row{tickets: got[tickets]}
		want = row{tickets: want[tickets]}
	}
	if !slices.Contains(byTicket, at.by) {
		if got != want {
			return fmt.Errorf("it is %v, want %v", got, want)
		}
		return nil
	}
	rest := got[paid] + got[transferred] - got[refunded] - got[kept] - k.prices[at]
	surplus := k.surplus[at.currency]
	deficit := k.deficit[at.currency]
	if got[tickets] != want[tickets] || got[checkedIn] != want[checkedIn] || rest > surplus || rest < -deficit || got[owed] > got[refunded] {
		return fmt.Errorf("it is %v; want the counts of %v, and money for tickets of %d (+%d, -%d)", got, want, k.prices[at], surplus, deficit)
	}
	if surplus+deficit == 0 && got[refunded] > 0 {
		w.seen["exact item with a refund"]++
	}
	return nil
}

// reports are those of one event or of the venue, by every key.
type reports map[report.By]*report.Report

// audit compares all reports with the bookings that the engine lists. spoil, unless nil, changes the reports first.
func (w *world) audit(spoil func(reports)) error {
	compare := func(k *accounts, of string, more []report.By, get func(report.By) (report.Report, error)) error {
		all := reports{}
		for _, by := range slices.Concat(byTicket, byBooking, more) {
			all[by] = new(must(get(by)))
		}
		if spoil != nil {
			spoil(all)
		}
		for by, r := range all {
			if err := k.compare(w, r); err != nil {
				return fmt.Errorf("%s by %s: %w", of, by, err)
			}
		}
		return nil
	}
	ofVenue := newAccounts()
	main := must(boxoffice.Of(w.e).Reports().Venue(staff, report.VenueQuery{VenueID: "hall"})).Total.Paid.Currency
	ofVenue.ofVenue = true
	for _, n := range w.nights {
		listed := must(w.e.Bookings(staff, engine.BookingQuery{EventID: n.id, Limit: 1000})).Items
		ofEvent := newAccounts()
		currency := must(w.e.Event(staff, n.id)).Prices[n.names.of("stalls")].Currency
		own := must(boxoffice.Of(w.e).Reports().Event(staff, report.EventQuery{EventID: n.id})).Total.Paid.Currency
		for i := range listed {
			ofEvent.enter(w, n, cmp.Or(currency, own), &listed[i])
			ofVenue.enter(w, n, cmp.Or(currency, main), &listed[i])
		}
		if err := cmp.Or(w.auditAttendance(n, listed), compare(ofEvent, n.id, nil, func(by report.By) (report.Report, error) {
			return boxoffice.Of(w.e).Reports().Event(staff, report.EventQuery{EventID: n.id, By: by})
		})); err != nil {
			return err
		}
	}
	return cmp.Or(w.auditLedgers(ofVenue), compare(ofVenue, "the venue", []report.By{report.ByEvent}, func(by report.By) (report.Report, error) {
		return boxoffice.Of(w.e).Reports().Venue(staff, report.VenueQuery{VenueID: "hall", By: by})
	}))
}

func (w *world) auditAttendance(n *night, listed []engine.Booking) error {
	want := map[report.By]map[string]int{report.ByDoor: {}, report.ByTime: {}, report.ByCategory: {}}
	for _, b := range listed {
		for _, t := range b.Tickets {
			if at := t.CheckedInAt; at != nil && t.EventID == n.id && !n.cancelled {
				local := at.In(newYork)
				want[report.ByDoor][w.codes[t.TicketID].door]++
				want[report.ByTime][fmt.Sprintf("%s%02d:00%s", local.Format("2006-01-02T15:"), local.Minute()/5*5, local.Format("-07:00"))]++
				want[report.ByCategory][t.Category]++
			}
		}
	}
	for by := range want {
		a := must(boxoffice.Of(w.e).Reports().Attendance(staff, report.EventQuery{EventID: n.id, By: by}))
		got := map[string]int{}
		sum := 0
		for _, it := range a.Items {
			sum += it.CheckedIn
			if it.CheckedIn > 0 {
				got[it.Key] = it.CheckedIn
			}
		}
		if !maps.Equal(got, want[by]) || sum != a.Total.CheckedIn {
			return fmt.Errorf("the attendance of %s is %+v, want %v", n.id, a, want[by])
		}
	}
	return nil
}

// auditLedgers checks that the ledgers since the beginning of today have all of today's money.
func (w *world) auditLedgers(k *accounts) error {
	now := w.clock.Wall().In(newYork)
	today := time.Date(now.Year(), now.Month(), now.Day(), 0, 0, 0, 0, newYork)
	got := map[string]row{}
	if err := boxoffice.Of(w.e).Reports().Ledgers(staff, report.LedgerQuery{Since: today}, func(s report.Share) {
		for _, e := range s.Entries {
			if !e.At.Before(today) {
				got[s.Currency] = got[s.Currency].plus(rowOfEntry(e))
			}
		}
	}); err != nil {
		return err
	}
	for _, currency := range []string{w.code, "USD", "CHF"} {
		want := k.rows[item{currency, report.ByDay, today.Format(time.DateOnly)}]
		clear(want[:paid])
		if got[currency] != want {
			return fmt.Errorf("today's ledgers have %v %s, want %v", got[currency], currency, want)
		}
	}
	return nil
}
