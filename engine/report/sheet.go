package report

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/tax"
	"github.com/usherhq/usher/shard/spelling"
)

func newReport(by By, top int, tallies []*tally) Report {
	d := &draft{by: by, main: mainCurrency(tallies), sheets: make(map[string]*sheet)}
	d.addCells(tallies)
	d.addTaxes(tallies)
	d.subtractRepeats(tallies)

	r := Report{By: by, Events: len(tallies), Sales: d.sheetOf(d.main).sales(d.main, top)}
	for _, currency := range slices.Sorted(maps.Keys(d.sheets)) {
		if currency != d.main {
			r.OtherCurrencies = append(r.OtherCurrencies, d.sheets[currency].sales(currency, top))
		}
	}
	return r
}

type draft struct {
	by     By
	main   string
	sheets map[string]*sheet
}

// sheetOf returns the sheet of a currency. Sums without a currency belong to the main one.
func (d *draft) sheetOf(currency string) *sheet {
	currency = cmp.Or(currency, d.main)
	if d.sheets[currency] == nil {
		d.sheets[currency] = &sheet{by: d.by, byKey: make(map[string]*row)}
	}
	return d.sheets[currency]
}

func (d *draft) shows(by By) bool { return by == "" || by == d.by }

func (d *draft) addCells(tallies []*tally) {
	for _, t := range tallies {
		d.sheetOf(t.currency).addEvent(t)
		for i := range t.cells {
			if c := &t.cells[i]; d.shows(c.by) {
				d.sheetOf(c.currency).addCell(t, c)
			}
		}
	}
}

func (d *draft) addTaxes(tallies []*tally) {
	for _, t := range tallies {
		for h, sum := range t.taxes {
			// A currency has no sheet if all its bookings came to nothing, such as those whose payment failed.
			if s := d.sheets[h.currency]; s != nil {
				s.addTax(t, h, sum)
			}
		}
	}
}

func (d *draft) subtractRepeats(tallies []*tally) {
	events := make(map[catalog.Key]bool, len(tallies))
	for _, t := range tallies {
		events[t.key] = true
	}
	for _, t := range tallies {
		for r, bookings := range t.repeats {
			if d.shows(r.by) && r.earlier.hasAnyOf(events) {
				d.sheetOf(r.currency).subtractRepeats(r, bookings)
			}
		}
	}
}

type sheet struct {
	by    By
	total row
	rows  []*row
	byKey map[string]*row
}

type row struct {
	sums
	key, name string
	capacity  int
	tax       *tax.Breakdown
	ordered   bool // it keeps its position in the chart or the list of events, and is not sorted by key
}

// fold normalizes a key. Sellers' names are case-insensitive, and their row shows the spelling of the first sale.
func (s *sheet) fold(key string) string {
	if s.by == BySeller {
		return spelling.Caseless(key)
	}
	return key
}

func (s *sheet) row(key string) *row {
	r := s.byKey[s.fold(key)]
	if r == nil {
		r = &row{key: key, name: key}
		s.byKey[s.fold(key)] = r
		s.rows = append(s.rows, r)
	}
	return r
}

// addEvent adds the capacity of an event, and the items that it has even if nothing was sold.
func (s *sheet) addEvent(t *tally) {
	if !t.basis.cancelled {
		s.total.capacity += t.layout.capacity
	}
	zones := t.layout.zones[s.by]
	if s.by == ByEvent {
		zones = []zone{{t.id, t.title, t.layout.capacity}}
	}
	for _, z := range zones {
		r := s.row(z.key)
		r.name = z.name
		r.ordered = true
		if !t.basis.cancelled {
			r.capacity += z.capacity
		}
	}
}

// houseSeats is the channel through which the console's counter sells blocked seats.
const houseSeats = "counter.house-seats"

func (s *sheet) addCell(t *tally, c *cell) {
	switch {
	case c.by == "" && s.by == ByEvent:
		r := s.row(t.id)
		r.name = t.title
		r.ordered = true
		r.add(&c.sums)
		s.total.add(&c.sums)
	case c.by == "":
		s.total.add(&c.sums)
	case c.by == s.by:
		r := s.row(c.key)
		r.add(&c.sums)
		if c.by == ByTicketType {
			r.name = cmp.Or(t.types[c.key].DisplayName, r.name)
		} else if c.by == ByChannel && c.key == houseSeats {
			r.name = "House seats"
		}
	}
}

func (s *sheet) sorted() []*row {
	rank := func(r *row) int {
		switch {
		case r.key == "":
			return 3
		case s.by == ByTax && r.key == TaxOverlap:
			return 2
		case r.ordered:
			return 0
		}
		return 1
	}
	slices.SortStableFunc(s.rows, func(a, b *row) int {
		switch {
		case rank(a) != rank(b):
			return rank(a) - rank(b)
		case a.ordered:
			return 0
		case s.by == ByTime: // when clocks go back, the order of the texts is not that of the times
			x, _ := time.Parse(time.RFC3339, a.key)
			y, _ := time.Parse(time.RFC3339, b.key)
			return x.Compare(y)
		}
		return cmp.Compare(a.key, b.key)
	})
	return s.rows
}

func (s *sheet) cut(top int) (rest row) {
	ranked := slices.SortedStableFunc(slices.Values(s.sorted()), func(a, b *row) int {
		return cmp.Or(cmp.Compare(b.Net(), a.Net()), cmp.Compare(b.tickets, a.tickets))
	})
	for _, r := range ranked[top:] {
		rest.add(&r.sums)
		rest.addTax(r.tax)
		rest.capacity += r.capacity
		delete(s.byKey, s.fold(r.key))
	}
	s.rows = slices.DeleteFunc(s.rows, func(r *row) bool { return s.byKey[s.fold(r.key)] == nil })
	return rest
}

func (s *sheet) sales(currency string, top int) Sales {
	if s.by == ByTax {
		s.completeRates()
	}
	figures := func(r *row) Figures {
		f := r.figures(currency, r.capacity)
		f.Tax = s.taxOf(r)
		return f
	}
	out := Sales{Total: figures(&s.total)}
	if top > 0 && len(s.rows) > top {
		out.Omitted = len(s.rows) - top
		rest := s.cut(top)
		out.Rest = new(figures(&rest))
	}
	out.Items = make([]Item, len(s.rows))
	for i, r := range s.sorted() {
		out.Items[i] = Item{r.key, r.name, figures(r)}
	}
	return out
}

// hideKeys replaces the items' voucher codes by numbers. It sorts by revenue first, because alphabetical order would hint at the codes.
func (r *Report) hideKeys() {
	n := 0
	for _, sales := range append([]Sales{r.Sales}, r.OtherCurrencies...) {
		items := sales.Items
		if last := len(items) - 1; last >= 0 && items[last].Key == "" {
			items = items[:last]
		}
		slices.SortStableFunc(items, func(a, b Item) int {
			return cmp.Or(cmp.Compare(b.Net.Amount, a.Net.Amount), cmp.Compare(b.Discounts.Amount, a.Discounts.Amount), b.Tickets-a.Tickets)
		})
		for i := range items {
			n++
			items[i].Key = fmt.Sprintf("(hidden %d)", n)
			items[i].Name = items[i].Key
		}
	}
}

// mainCurrency returns the currency of most bookings. Each event adds one vote, so that a report without sales has a currency.
func mainCurrency(tallies []*tally) string {
	weights := make(map[string]int)
	for _, t := range tallies {
		weights[t.currency]++
		for i := range t.cells {
			if c := &t.cells[i]; c.by == "" {
				weights[c.currency] += int(c.bookings)
			}
		}
	}
	delete(weights, "")
	if len(weights) == 0 {
		return NoCurrency
	}
	return slices.MaxFunc(slices.Sorted(maps.Keys(weights)), func(a, b string) int { return weights[a] - weights[b] })
}

func newAttendance(by By, t *tally) Attendance {
	s := &sheet{by: by, byKey: make(map[string]*row)}
	s.addEvent(t)
	for i := range t.cells {
		if t.cells[i].tickets > 0 {
			s.addCell(t, &t.cells[i])
		}
	}
	turnout := func(r *row) Turnout { return Turnout{int(r.tickets), int(r.checkedIn), r.capacity} }
	a := Attendance{By: by, Total: turnout(&s.total), Items: make([]AttendanceItem, len(s.rows))}
	for i, r := range s.sorted() {
		a.Items[i] = AttendanceItem{r.key, r.name, turnout(r)}
	}
	return a
}
