package boxoffice

import (
	"errors"
	"fmt"
	"slices"

	"github.com/usherhq/usher/proptest/internal/property"
	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/raftfsm/machine"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/opcode"
	"github.com/usherhq/usher/shard/seating"
)

const (
	stockNights = 2 // the first has the waiting list
	stockItems  = 6 // the most that a night can get
	firstItems  = 3
	products    = 3 // item i is of product i % products, so that a new item joins a product that is already on sale
)

// StockHouse tests counted items in events without seats. The model keeps its own account of each unit, and takes only the
// numbers of holds, bookings and parties from the replicas.
type StockHouse struct {
	*roomHouse
	nights    [stockNights]stockNight
	orders    []*stockOrder // those that are held, expired or sold
	cancelled []*stockOrder
	waiting   []stockParty // in the order of their arrival
	sent      []command.Command
}

type units [stockItems]int

func (u units) codes() (codes []uint32) {
	for item, n := range u {
		if n > 0 {
			codes = append(codes, inventory.AreaCode(uint32(item), uint32(n)))
		}
	}
	return codes
}

func (u units) plus(sign int, other units) units {
	for item, n := range other {
		u[item] += sign * n
	}
	return u
}

func (u units) ofProduct(product int) (n int) {
	for item := product; item < stockItems; item += products {
		n += u[item]
	}
	return n
}

type stockNight struct {
	items       int
	supplied    units // deliveries less write-offs
	blocked     units
	limits      [products]int // per holder; 0 for none
	adjustments uint32        // records in the history
}

type orderState int

const (
	orderHeld orderState = iota
	orderExpired
	orderSold
)

// stockOrder is a basket at the first night, or at both.
type stockOrder struct {
	holder        string
	lines         [stockNights]units
	bothNights    bool
	state         orderState
	isOffer       bool
	writtenOff    bool // a write-off has taken the last units of a night
	expires       int64
	hold, booking uint32 // at the first night
}

type stockParty struct {
	number   uint32
	holder   string
	item     int // or anyItem
	quantity int
}

const anyItem = -1

func NewStockHouse(d property.Dice) (*StockHouse, error) {
	h := &StockHouse{roomHouse: &roomHouse{Dice: d, twins: newTwins(machine.NewSeats(), newArchivingReplica), now: 1_800_000_000_000, Seen: map[string]int{}}}
	err := h.do(&shard.Upgrade{Version: opcode.Newest})
	chart, plan, chartErr := h.putItems(firstItems)
	for no := range byte(stockNights) {
		night := &h.nights[no]
		night.items = firstItems
		night.limits[0] = h.Roll(3)
		err = errors.Join(err, h.do(&shard.CreateEvent{
			ID: fmt.Sprint("night ", no), Chart: chart, Plan: plan, Epoch: [16]byte{1 + no}, Secret: [32]byte{1 + no}, Meta: []byte("1"),
			Limits: inventory.HoldLimits{Products: night.productLimits()},
		}))
	}
	return h, errors.Join(err, chartErr)
}

// putItems stores a chart in which each item has a category of its own.
func (h *StockHouse) putItems(items int) (chart, plan [32]byte, err error) {
	spec := seating.PlanSpec{Categories: uint16(items)}
	for item := range uint16(items) {
		spec.Areas = append(spec.Areas, seating.PlanArea{Category: item})
	}
	if items > firstItems {
		spec.Numbers = new(seating.Numbers)
	}
	return h.putPlan(h.now, fmt.Append(nil, "items ", items), &spec)
}

func (n *stockNight) productLimits() *inventory.ProductLimits {
	if n.limits == [products]int{} {
		return nil
	}
	var limits inventory.ProductLimits
	for item := range n.items {
		limits = append(limits, inventory.ProductLimit{Product: uint32(item % products), Places: uint32(n.limits[item%products])})
	}
	return &limits
}

func (h *StockHouse) sum(night int, match func(*stockOrder) bool) (sum units) {
	for _, o := range h.orders {
		if match(o) {
			sum = sum.plus(1, o.lines[night])
		}
	}
	return sum
}

func (h *StockHouse) inState(night int, state orderState) units {
	return h.sum(night, func(o *stockOrder) bool { return o.state == state })
}

func (h *StockHouse) onHand(night int) units {
	return h.nights[night].supplied.plus(-1, h.inState(night, orderSold))
}

func (h *StockHouse) free(night int) units {
	return h.onHand(night).plus(-1, h.inState(night, orderHeld)).plus(-1, h.nights[night].blocked)
}

// refusal is a predicted result. The zero value is a success.
type refusal struct {
	err        error
	has, limit int   // of inventory.ErrProductLimit
	short      []int // of inventory.ErrSeatsUnavailable: what is left of each item that is short
}

func (h *StockHouse) refuseShort(night int, wanted units) (r refusal) {
	for item, left := range h.free(night) {
		if wanted[item] > left {
			r.err = inventory.ErrSeatsUnavailable
			r.short = append(r.short, left)
		}
	}
	return r
}

func (h *StockHouse) refuseProduct(night int, holder string, change units) refusal {
	has := h.sum(night, func(o *stockOrder) bool { return o.holder == holder && o.state != orderExpired })
	for item, n := range change {
		product := item % products
		gain := change.ofProduct(product)
		if limit := h.nights[night].limits[product]; n > 0 && gain > 0 && limit > 0 && has.ofProduct(product)+gain > limit {
			return refusal{err: inventory.ErrProductLimit, has: has.ofProduct(product), limit: limit}
		}
	}
	return refusal{}
}

// predict returns the result for a holder who gains the positive counts of change, and gives up the negative ones.
func (h *StockHouse) predict(night int, holder string, change units) refusal {
	if r := h.refuseShort(night, change); r.err != nil {
		return r
	}
	return h.refuseProduct(night, holder, change)
}

// predictOrder returns the result of a claim of an order that does not count yet.
func (h *StockHouse) predictOrder(o *stockOrder) (r refusal) {
	for night := 0; night < stockNights && r.err == nil; night++ {
		r = h.predict(night, o.holder, o.lines[night])
	}
	return r
}

func (h *StockHouse) run(what string, want refusal, c command.Command, done func(out *shard.Result)) error {
	out, err := h.try(what, want.err, command.Envelope{Cmd: c})
	if err != nil {
		return err
	}
	h.Seen[fmt.Sprintf("%s: %v", what, want.err)]++
	if want.err == nil {
		done(&out)
		if keyed, ok := c.(shard.Keyed); ok {
			if _, key := keyed.RequestKey(); !key.IsZero() {
				h.sent = append(h.sent, c)
			}
		}
		return h.serveWaiting()
	}

	var short []int
	for _, conflict := range out.Conflicts {
		_, left, _ := inventory.SplitCode(conflict.Seat)
		short = append(short, int(left))
	}
	_, limit, _ := inventory.SplitCode(out.Number)
	wrongUnits := want.short != nil && !slices.Equal(short, want.short)
	wrongLimit := want.limit != 0 && [2]int{int(out.Count), int(limit)} != [2]int{want.has, want.limit}
	if wrongUnits || wrongLimit {
		return fmt.Errorf("%s: %+v returns %+v, and the model says %+v", what, c, out, want)
	}
	return nil
}

func (h *StockHouse) offerFor(p stockParty) (offer units, ok bool) {
	for _, offer := range h.choices(p) {
		if h.predict(0, p.holder, offer).err == nil {
			return offer, true
		}
	}
	return units{}, false
}

func (h *StockHouse) choices(p stockParty) (choices []units) {
	for item := range h.nights[0].items {
		if p.item == anyItem || p.item == item {
			var choice units
			choice[item] = p.quantity
			choices = append(choices, choice)
		}
	}
	return choices
}

const offerTime = 3 * minute

// serveWaiting makes the offers that are due after a command, and checks that the replica has made the same.
func (h *StockHouse) serveWaiting() error {
	var stillWaiting []stockParty
	for _, p := range h.waiting {
		offer, due := h.offerFor(p)
		got, _ := h.First.Office.Party(0, p.number)
		hold, _ := h.First.State.Event(0).HoldInfo(got.Hold)
		if !slices.Equal(hold.Seats, offer.codes()) {
			return fmt.Errorf("the party %+v is offered %x, and the model says %v", p, hold.Seats, offer)
		}
		if !due {
			if slices.ContainsFunc(h.choices(p), func(u units) bool { return h.refuseShort(0, u).err == nil }) {
				h.Seen["party passed over"]++
			}
			stillWaiting = append(stillWaiting, p)
			continue
		}
		h.Seen["offered"]++
		h.orders = append(h.orders, &stockOrder{holder: p.holder, lines: [stockNights]units{offer}, isOffer: true, expires: h.now + offerTime, hold: got.Hold})
	}
	h.waiting = stillWaiting
	return nil
}

// Verify compares each item's levels, and the sum of its history, with the model on both replicas.
func (h *StockHouse) Verify() error {
	for _, m := range []*machine.Seats{h.First, h.Second} {
		for no, night := range h.nights {
			got := h.levels(m, uint32(no))
			want := stockLevels{h.free(no), h.inState(no, orderHeld), h.inState(no, orderSold), night.blocked, night.supplied, night.adjustments}
			if got != want {
				return fmt.Errorf("night %d has %+v, and the model says %+v", no, got, want)
			}
		}
	}
	return h.Check()
}

type stockLevels struct {
	free, held, sold, blocked, history units
	adjustments                        uint32
}

// levels reads a night from a replica. The units of an expired hold count as free, even if no command has ended the hold yet.
func (h *StockHouse) levels(m *machine.Seats, night uint32) (l stockLevels) {
	e := m.State.Event(night)
	for item := range e.Areas() {
		a := e.Area(item)
		l.free[item] = int(a.Free())
		l.held[item] = int(a.Held)
		l.sold[item] = int(a.Booked)
		l.blocked[item] = int(a.Blocked)
	}
	for n := e.NextHeld(0); n != 0; n = e.NextHeld(n) {
		hold, _ := e.HoldInfo(n)
		for _, code := range hold.Seats {
			if item, quantity, _ := inventory.SplitCode(code); hold.Expires <= h.now {
				l.held[item] -= int(quantity)
				l.free[item] += int(quantity)
			}
		}
	}
	_, l.adjustments = m.Office.Adjustments(night)
	for n := range l.adjustments {
		for _, d := range m.Office.Adjustment(night, n+1).Deltas {
			l.history[d.Area] += int(d.Delta)
		}
	}
	return l
}
