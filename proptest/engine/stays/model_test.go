package stays

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/enginetest"
)

const (
	nights     = 9
	dorm       = "dorm" // an area
	beds       = 3
	bookingFee = 5_00
	ticketFee  = 1_00
)

var (
	rooms      = []string{"101", "102", "103", "104", "201"}
	types      = []string{"", "breakfast", "member"}
	categoryOf = map[string]string{"101": "double", "102": "double", "103": "double", "104": "double", "201": "suite", dorm: "bed"}
)

// ticket is a cell of a table.
type ticket struct{ place, kind string }

// table has the tickets of a stay by night.
type table [nights][]ticket

// price never changes, so a stay costs what its table does, however it came about.
func price(night int, category, kind string) int64 {
	base := map[string]int64{"double": 100_00, "suite": 180_00, "bed": 30_00}[category]
	return base + map[string]int64{"breakfast": 15_00, "member": -10_00}[kind] + int64(night%3)*7_00
}

func (t *table) cost() int64 {
	sum := int64(bookingFee)
	for night, tickets := range t {
		for _, x := range tickets {
			sum += price(night, categoryOf[x.place], x.kind) + ticketFee
		}
	}
	return sum
}

// nights returns the nights that have tickets.
func (t *table) nights() (had []int) {
	for night, tickets := range t {
		if len(tickets) > 0 {
			had = append(had, night)
		}
	}
	return had
}

func (t *table) ends() (first, last int) { return t.nights()[0], slices.Max(t.nights()) }

func (t *table) count(night int, place string) (n int) {
	for _, x := range t[night] {
		if x.place == place {
			n++
		}
	}
	return n
}

func (t table) String() string {
	for night := range t {
		t[night] = slices.SortedFunc(slices.Values(t[night]), func(a, b ticket) int {
			return cmp.Or(cmp.Compare(a.place, b.place), cmp.Compare(a.kind, b.kind))
		})
	}
	return fmt.Sprint([nights][]ticket(t))
}

// nearest returns the tickets of the last night up to a night that has any, or else those of the first.
func (t *table) nearest(night int) []ticket {
	for ; night >= 0; night-- {
		if len(t[night]) > 0 {
			return slices.Clone(t[night])
		}
	}
	first, _ := t.ends()
	return slices.Clone(t[first])
}

// models returns the nights that new nights between two ends copy: those between the ends, or all if there are none.
func (t *table) models(first, last int) *table {
	var inside table
	copy(inside[first:last+1], t[first:])
	if inside.nights() == nil {
		return t
	}
	return &inside
}

// withEnds returns the table after a request for a first and a last night.
func (t *table) withEnds(first, last int) (next table) {
	oldFirst, oldLast := t.ends()
	moved := *t
	if (first-oldFirst)*(last-oldLast) > 0 {
		moved = table{}
		copy(moved[first:], t[oldFirst:])
	}
	models := moved.models(first, last)
	from, to := models.ends()
	for night := first; night <= last; night++ {
		isGap := first <= from && from < night && night < to && len(moved[night]) == 0
		if !isGap {
			next[night] = models.nearest(night)
		}
	}
	return next
}

// stay is a booking.
type stay struct {
	id      string
	table   table
	pending *change // is being paid
}

// taken returns how many of a place a stay keeps from others. During a payment it has both its old and its new places.
func (s *stay) taken(night int, place string) int {
	if s.pending == nil {
		return s.table.count(night, place)
	}
	return max(s.table.count(night, place), s.pending.next.count(night, place))
}

// nightsInTheWay returns the nights on which other stays leave too little for a table. own may be nil.
func (h *hotel) nightsInTheWay(own *stay, t *table) (ids []string) {
	for night, tickets := range t {
		if slices.ContainsFunc(tickets, func(x ticket) bool { return t.count(night, x.place) > h.free(own, night, x.place) }) {
			ids = append(ids, h.ids[night])
		}
	}
	return ids
}

func (h *hotel) free(except *stay, night int, place string) int {
	free := 1
	if place == dorm {
		free = beds
	}
	for _, s := range h.stays {
		if s != except {
			free -= s.taken(night, place)
		}
	}
	return free
}

func (h *hotel) tableOf(b *engine.Booking) (t table) {
	for _, x := range b.Tickets {
		night := slices.Index(h.ids, x.EventID)
		t[night] = append(t[night], ticket{x.SeatID + x.AreaID, x.TicketType})
	}
	return t
}

// Verify compares each booking with its table, and checks that no place is sold twice.
func (h *hotel) Verify() error {
	enginetest.Drain(h.t, h.Engine)
	for _, s := range h.stays {
		b, err := h.BookingByID(h.ctx, s.id)
		if err != nil {
			return err
		}
		if got := h.tableOf(&b); got.String() != s.table.String() || b.Ledger.Net != s.table.cost() {
			return fmt.Errorf("%s has %v for %d, and the model says %v for %d", s.id, got, b.Ledger.Net, s.table, s.table.cost())
		}
		if err := h.verifyMoney(&b); err != nil {
			return err
		}
	}
	for night, id := range h.ids {
		for _, place := range slices.Sorted(maps.Keys(categoryOf)) {
			if h.free(nil, night, place) < 0 {
				return fmt.Errorf("%s is sold twice on %s", place, id)
			}
		}
	}
	return nil
}

// verifyMoney checks that each night has the money of its tickets. The night of the sale also has the fee per booking.
func (h *hotel) verifyMoney(b *engine.Booking) error {
	t := h.tableOf(b)
	var tax int64
	for _, x := range b.Tickets {
		tax += x.Tax.Amount
	}
	if b.Ledger.Tax.Amount != tax {
		return fmt.Errorf("%s has the tax %+v, and its tickets %d", b.BookingID, b.Ledger.Tax, tax)
	}
	for night, id := range h.ids {
		var alone table
		alone[night] = t[night]
		if net := b.Ledger.OfEvent(id).Net; len(b.Items) > 1 && net != alone.cost() && net != alone.cost()-bookingFee {
			return fmt.Errorf("%s has %d on %s, for %v", b.BookingID, net, id, t[night])
		}
	}
	return nil
}
