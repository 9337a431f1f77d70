//go:build slow

package reports

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/ledger"
	"github.com/usherhq/usher/engine/report"
	"github.com/usherhq/usher/proptest/chance"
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
	columns
)

type line [columns]int64

func (l line) plus(more line) line {
	for i := range l {
		l[i] += more[i]
	}
	return l
}

func lineOf(f report.Figures) line {
	return line{int64(f.Tickets), int64(f.CheckedIn), int64(f.Bookings), f.Paid.Amount, f.Refunded.Amount, f.ChargedBack.Amount, f.Owed.Amount, f.Kept.Amount}
}

func lineOfEntry(e ledger.Entry) (l line) {
	if e.State == ledger.Cancelled {
		return l
	}
	if e.Type == ledger.ChargebackReversal {
		l[chargedBack] = -e.Amount
		return l
	}
	l[map[ledger.Type]int{ledger.Payment: paid, ledger.Refund: refunded, ledger.Kept: kept, ledger.Chargeback: chargedBack}[e.Type]] = e.Amount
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

// books are what the auditor expects of some events.
type books struct {
	lines map[item]line
	// Of an item by ticket, the auditor knows the prices of the valid tickets. The item's other money may differ from these only by
	// what the bookings have paid for no valid ticket (surplus), or have failed to pay (deficit).
	prices           map[item]int64
	surplus, deficit map[string]int64 // by currency
}

var (
	byTicket  = []report.By{report.ByCategory, report.BySection, report.ByTicketType, report.ByChannel}
	byBooking = []report.By{report.ByVoucher, report.ByPaymentMethod, report.BySeller, report.ByDay}
	newYork   = must(time.LoadLocation(zone))
)

func newBooks() *books {
	return &books{map[item]line{}, map[item]int64{}, map[string]int64{}, map[string]int64{}}
}

// enter adds an event's share of a booking. currency is for a booking without a price.
func (k *books) enter(v *venue, eventID, currency string, b *engine.Booking) {
	var entries []ledger.Entry
	if b.Ledger != nil {
		currency, entries = b.Ledger.Currency, b.Ledger.Entries
	}
	add := func(by report.By, key string, l line) {
		k.lines[item{currency, by, key}] = k.lines[item{currency, by, key}].plus(l)
	}
	addPayment := func(method, seller string, at time.Time, l line) {
		add(report.ByPaymentMethod, method, l)
		add(report.BySeller, seller, l)
		add(report.ByDay, at.In(newYork).Format(time.DateOnly), l)
	}
	var whole line
	var prices int64
	if b.Status == engine.BookingBooked {
		whole[bookings] = 1
	}
	for _, t := range b.Tickets {
		if t.EventID != eventID || v.cancelled[eventID] {
			continue
		}
		one, channel := line{tickets: 1}, ""
		if t.CheckedInAt != nil {
			one[checkedIn] = 1
		}
		if v.channels[[2]string{b.BookingID, eventID}] > 0 && t.Row == "D" {
			channel = "fans"
		}
		price := cmp.Or(t.Price, &engine.Money{}).Amount
		for i, key := range []string{t.Category, cmp.Or(t.AreaID, t.Section), t.TicketType, channel} {
			add(byTicket[i], key, one)
			k.prices[item{currency, byTicket[i], key}] += price
		}
		whole, prices = whole.plus(one), prices+price
	}
	addPayment(b.PaymentMethod, b.Seller, b.BookedAt, whole)
	for _, e := range entries {
		if e.EventID == eventID {
			v.seen[fmt.Sprint(e.Type, " ", e.Reason, " ", e.State)] = 1
			addPayment(e.Method, e.Seller, e.At, lineOfEntry(e))
			whole = whole.plus(lineOfEntry(e))
		}
	}
	add("", "", whole)
	add(report.ByEvent, eventID, whole)
	add(report.ByVoucher, v.vouchers[[2]string{b.BookingID, eventID}], whole)
	rest := whole[paid] - whole[refunded] - whole[kept] - prices
	k.surplus[currency] += max(rest, 0)
	k.deficit[currency] += max(-rest, 0)
}

// compare checks one report.
func (k *books) compare(v *venue, r *report.Report) error {
	unlisted := maps.Clone(k.lines)
	for _, sales := range append([]report.Sales{r.Sales}, r.OtherCurrencies...) {
		currency, sum := sales.Total.Paid.Currency, line{}
		if got, want := lineOf(sales.Total), k.lines[item{currency, "", ""}]; got != want {
			return fmt.Errorf("the total in %s is %v, and the ledgers have %v", currency, got, want)
		}
		delete(unlisted, item{currency, "", ""})
		var fees, discounts int64
		for _, it := range sales.Items {
			at := item{currency, r.By, it.Key}
			if err := k.compareItem(v, at, it.Figures); err != nil {
				return fmt.Errorf("item %q in %s: %w", it.Key, currency, err)
			}
			delete(unlisted, at)
			sum, fees, discounts = sum.plus(lineOf(it.Figures)), fees+it.Fees.Amount, discounts+it.Discounts.Amount
		}
		if sum != lineOf(sales.Total) || fees != sales.Total.Fees.Amount || discounts != sales.Total.Discounts.Amount {
			return fmt.Errorf("the items add up to %v, %d and %d, and the total is %+v", sum, fees, discounts, sales.Total)
		}
	}
	for at, l := range unlisted {
		if (at.by == r.By || at.by == "") && l != (line{}) {
			return fmt.Errorf("%v with %v is missing", at, l)
		}
	}
	v.seen["other currency"] += len(r.OtherCurrencies)
	return nil
}

func (k *books) compareItem(v *venue, at item, f report.Figures) error {
	got, want := lineOf(f), k.lines[at]
	if f.Net.Amount != got[paid]-got[refunded]-got[chargedBack] || f.Net.Currency != at.currency || slices.Min(got[:]) < 0 && at.by != report.ByDay {
		return fmt.Errorf("it is %+v", f)
	}
	if !slices.Contains(byTicket, at.by) {
		if got != want {
			return fmt.Errorf("it is %v, want %v", got, want)
		}
		return nil
	}
	rest, surplus, deficit := got[paid]-got[refunded]-got[kept]-k.prices[at], k.surplus[at.currency], k.deficit[at.currency]
	if got[tickets] != want[tickets] || got[checkedIn] != want[checkedIn] || rest > surplus || rest < -deficit || got[owed] > got[refunded] {
		return fmt.Errorf("it is %v; want the counts of %v, and money for tickets of %d (+%d, -%d)", got, want, k.prices[at], surplus, deficit)
	}
	if surplus+deficit == 0 && got[refunded] > 0 {
		v.seen["exact item with a refund"]++
	}
	return nil
}

// reports are those of one event or of the venue, by every key.
type reports map[report.By]*report.Report

// audit compares all reports with the bookings. spoil may change the reports first.
func (v *venue) audit(spoil func(*reports)) error {
	check := func(k *books, of string, more []report.By, get func(report.By) (report.Report, error)) error {
		all := reports{}
		for _, by := range slices.Concat(byTicket, byBooking, more) {
			all[by] = new(must(get(by)))
		}
		spoil(&all)
		for by, r := range all {
			if err := k.compare(v, r); err != nil {
				return fmt.Errorf("%s by %s: %w", of, by, err)
			}
		}
		return nil
	}
	ofVenue, main := newBooks(), must(v.Reports().Venue(v.ctx, report.VenueQuery{VenueID: "hall"})).Total.Paid.Currency
	for _, id := range v.events {
		listed, ofEvent := must(v.Bookings(v.ctx, engine.BookingQuery{EventID: id, Limit: 1000})).Items, newBooks()
		currency := must(v.Event(v.ctx, id)).Prices["gold"].Currency
		own := must(v.Reports().Event(v.ctx, report.EventQuery{EventID: id})).Total.Paid.Currency
		for i := range listed {
			ofEvent.enter(v, id, cmp.Or(currency, own), &listed[i])
			ofVenue.enter(v, id, cmp.Or(currency, main), &listed[i])
		}
		if err := cmp.Or(v.auditAttendance(id, listed), check(ofEvent, id, nil, func(by report.By) (report.Report, error) {
			return v.Reports().Event(v.ctx, report.EventQuery{EventID: id, By: by})
		})); err != nil {
			return err
		}
	}
	return cmp.Or(v.auditLedgers(ofVenue), check(ofVenue, "the venue", []report.By{report.ByEvent}, func(by report.By) (report.Report, error) {
		return v.Reports().Venue(v.ctx, report.VenueQuery{VenueID: "hall", By: by})
	}))
}

func (v *venue) auditAttendance(eventID string, listed []engine.Booking) error {
	doors := map[int64]string{}
	for _, in := range v.checkins {
		doors[in.CheckedInAt.UnixMilli()] = in.Door
	}
	want := map[report.By]map[string]int{report.ByDoor: {}, report.ByTime: {}, report.ByCategory: {}}
	for _, b := range listed {
		for _, t := range b.Tickets {
			if at := t.CheckedInAt; at != nil && t.EventID == eventID && !v.cancelled[eventID] {
				local := at.In(newYork)
				want[report.ByDoor][doors[at.UnixMilli()]]++
				want[report.ByTime][fmt.Sprintf("%s%02d:00%s", local.Format("2006-01-02T15:"), local.Minute()/5*5, local.Format("-07:00"))]++
				want[report.ByCategory][t.Category]++
			}
		}
	}
	for by := range want {
		a, got, sum := must(v.Reports().Attendance(v.ctx, report.EventQuery{EventID: eventID, By: by})), map[string]int{}, 0
		for _, it := range a.Items {
			if sum += it.CheckedIn; it.CheckedIn > 0 {
				got[it.Key] = it.CheckedIn
			}
		}
		if !maps.Equal(got, want[by]) || sum != a.Total.CheckedIn {
			return fmt.Errorf("the attendance of %s is %+v, want %v", eventID, a, want[by])
		}
	}
	return nil
}

// auditLedgers checks that the ledgers since the beginning of today have all of today's money.
func (v *venue) auditLedgers(k *books) error {
	now := v.clock.Wall().In(newYork)
	today, got := time.Date(now.Year(), now.Month(), now.Day(), 0, 0, 0, 0, newYork), map[string]line{}
	if err := v.Reports().Ledgers(v.ctx, report.LedgerQuery{Since: today}, func(s report.Share) {
		for _, e := range s.Entries {
			if !e.At.Before(today) {
				got[s.Currency] = got[s.Currency].plus(lineOfEntry(e))
			}
		}
	}); err != nil {
		return err
	}
	for _, currency := range []string{"EUR", "USD", "CHF"} {
		want := k.lines[item{currency, report.ByDay, today.Format(time.DateOnly)}]
		if clear(want[:paid]); got[currency] != want {
			return fmt.Errorf("today's ledgers have %v %s, want %v", got[currency], currency, want)
		}
	}
	return nil
}

func TestAuditorDetectsEveryFault(t *testing.T) {
	t.Parallel()
	v := newVenue(t, chance.Seeded(1))
	v.plain = true
	for len(v.bookings) < 20 {
		_ = v.sell(1)
	}
	shift := func(by report.By, change func(f *report.Figures, n int)) func(*reports) {
		return func(all *reports) {
			if items := (*all)[by].Items; len(items) > 1 {
				change(&items[0].Figures, 1)
				change(&items[1].Figures, -1)
			}
		}
	}
	cents := func(each int) func(*report.Figures, int) {
		return func(f *report.Figures, n int) {
			f.Paid.Amount, f.Net.Amount = f.Paid.Amount+int64(n*each), f.Net.Amount+int64(n*each)
		}
	}
	if err := v.audit(func(*reports) {}); err != nil {
		t.Fatal(err)
	}
	for name, spoil := range map[string]func(*reports){
		"a cent too much":          func(all *reports) { (*all)[report.ByDay].Total.Paid.Amount++ },
		"an item is missing":       func(all *reports) { (*all)[report.BySeller].Items = nil },
		"a cent of another seller": shift(report.BySeller, cents(1)),
		"a price in another place": shift(report.ByCategory, cents(5000)),
		"a ticket in another one":  shift(report.BySection, func(f *report.Figures, n int) { f.Tickets += n }),
	} {
		if v.audit(spoil) == nil {
			t.Errorf("%s: not detected", name)
		}
	}
}
