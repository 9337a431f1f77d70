package stays

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/engine/tax"
	"github.com/usherhq/usher/proptest/internal/property"
)

type hotel struct {
	property.Dice
	*engine.Engine
	t     *testing.T
	ctx   context.Context
	dir   string
	clock *enginetest.Clock
	bank  *bank

	ids   []string // by night
	late  [nights]time.Duration
	stays []*stay
	keys  int
	seen  property.Tally
}

// bank keeps its payments pending while its buyers are away.
type bank struct {
	*payment.Sandbox
	away atomic.Bool
}

func (b *bank) Authorize(ctx context.Context, c payment.Charge) (payment.Payment, error) {
	return b.show(b.Sandbox.Authorize(ctx, c))
}

func (b *bank) Lookup(ctx context.Context, c payment.Charge) (payment.Payment, error) {
	return b.show(b.Sandbox.Lookup(ctx, c))
}

func (b *bank) show(p payment.Payment, err error) (payment.Payment, error) {
	if b.away.Load() && p.Status == payment.Authorized {
		p.Status = payment.Pending
		p.Redirect = true
		p.Next = []byte(`{"type":"redirect"}`)
	}
	return p, err
}

func TestStaysFromSeeds(t *testing.T) {
	t.Parallel()
	reach := property.Once(
		"shift", "shift with a gap", "night by night", "new type", "other room", "gap filled", "night stays with more places",
		"night stays with fewer places", "night stays with other places", "taken", "taken during a payment", "no change",
		"payment arrives", "payment overtaken", "payment open", "delay", "restart during a payment",
	)
	property.Seeds(t, 2, 30, reach, func(d property.Dice) (property.Tally, error) {
		h := &hotel{Dice: d, t: t, ctx: t.Context(), dir: t.TempDir(), seen: property.Tally{}, bank: &bank{Sandbox: payment.NewSandbox(0)}}
		h.clock = enginetest.NewClock(time.Date(2030, 5, 1, 15, 0, 0, 0, time.UTC))
		h.open()
		if err := h.putOnSale(); err != nil {
			return nil, err
		}
		return h.seen, property.Play(100, property.Stepper(h), h.Thaw)
	})
}

func (h *hotel) open() {
	providers := map[string]payment.Provider{"sandbox": payment.NewSandbox(0), "bank": h.bank}
	h.Engine = enginetest.OpenOnDisk(h.t, enginetest.WithConfig(engine.Config{Dir: h.dir, Groups: 1, Clock: h.clock, Payments: providers}))
}

// Thaw ends a run.
func (h *hotel) Thaw() error { return errors.Join(enginetest.Check(h.Engine), h.Close()) }

func euros(cents int64) engine.Money { return engine.Money{Amount: cents, Currency: "EUR"} }

// startOf returns when a night begins. The nights are an hour apart, as the legs of a trip might be.
func startOf(night int) time.Time { return time.Date(2030, 6, 1, 8+night, 0, 0, 0, time.UTC) }

func (h *hotel) putOnSale() error {
	row := chart.Row{Name: "1"}
	for _, room := range rooms {
		row.Seats = append(row.Seats, chart.Seat{SeatID: room, Category: categoryOf[room]})
	}
	house := &chart.Chart{
		Categories: []chart.Category{{Name: "double"}, {Name: "suite"}, {Name: "bed"}},
		Sections:   []chart.Section{{Name: "house", Rows: []chart.Row{row}}},
		Areas:      []chart.Area{{AreaID: dorm, Category: "bed", Capacity: beds}},
	}
	if _, _, err := h.PutChart(h.ctx, "inn", house); err != nil {
		return err
	}
	for night := range nights {
		prices := func(kind string) map[string]engine.Money {
			byCategory := map[string]engine.Money{}
			for _, category := range categoryOf {
				byCategory[category] = euros(price(night, category, kind))
			}
			return byCategory
		}
		start := startOf(night)
		spec := engine.EventSpec{VenueID: "inn", Series: "inn", ChartID: "inn", EventDate: start.Format(time.DateOnly), ShowTime: start.Format("15:04"), Prices: prices("")}
		spec.TicketTypes = map[string]map[string]engine.Money{"breakfast": prices("breakfast"), "member": prices("member")}
		spec.Fees = map[string]engine.Fee{
			"cleaning": {Per: engine.PerBooking, Amount: new(euros(bookingFee)), Taxes: &tax.Rates{}},
			"linen":    {Per: engine.PerTicket, Amount: new(euros(ticketFee))},
		}
		spec.Taxes = tax.Rates{"VAT": {Percent: tax.Percent(10_0000 * (1 + night%2)), Included: true}}
		created, err := h.CreateEvent(h.ctx, spec)
		if err != nil {
			return err
		}
		h.ids = append(h.ids, created.EventID)
	}
	return nil
}

func (h *hotel) Actions() map[string]func() error {
	actions := map[string]func() error{"sell": h.sell, "delay": h.delay, "restart": h.restart, "the money arrives": h.finishPayments}
	for name, step := range map[string]func(*stay) error{
		"other ends": h.moveEnds, "other ends too": h.moveEnds, "shift": h.shift, "shift too": h.shift,
		"night by night": h.listNights, "night by night too": h.listNights, "cancel": h.cancelNight,
	} {
		actions[name] = func() error {
			if len(h.stays) == 0 {
				return h.sell()
			}
			return step(property.Pick(h, h.stays...))
		}
	}
	return actions
}

func (h *hotel) note(what string, happened bool) {
	if happened {
		h.seen[what]++
	}
}

// pickTickets returns one to three tickets for a night.
func (h *hotel) pickTickets() (tickets []ticket) {
	for range 1 + h.Roll(3) {
		place := property.Pick(h, append([]string{dorm, dorm}, rooms...)...)
		if place == dorm || !slices.ContainsFunc(tickets, func(x ticket) bool { return x.place == place }) {
			tickets = append(tickets, ticket{place, property.Pick(h, types...)})
		}
	}
	return tickets
}

func (h *hotel) request(night int, tickets []ticket) engine.StayNight {
	r := engine.StayNight{EventID: h.ids[night]}
	inDorm := 0
	for _, x := range tickets {
		typed := engine.TicketRequest{Type: x.kind}
		if x.place == dorm {
			inDorm++
			typed.AreaID = dorm
		} else {
			r.SeatIDs = append(r.SeatIDs, x.place)
			typed.SeatID = x.place
		}
		if x.kind != "" {
			r.Tickets = append(r.Tickets, typed)
		}
	}
	if inDorm > 0 {
		r.Areas = []engine.AreaRequest{{AreaID: dorm, Quantity: inDorm}}
	}
	return r
}

func (h *hotel) isPaying() bool {
	return slices.ContainsFunc(h.stays, func(s *stay) bool { return s.pending != nil })
}

// sell claims a stay, and cancels the oldest one if the house is getting full.
func (h *hotel) sell() error {
	first := h.Roll(nights)
	last := min(first+h.Roll(4), nights-1)
	tickets := h.pickTickets()
	s := new(stay)
	for night := first; night <= last; night++ {
		s.table[night] = slices.Clone(tickets)
	}
	places := h.request(first, tickets)
	r := engine.HoldRequest{EventID: h.ids[first], Through: h.ids[last], SeatIDs: places.SeatIDs, Areas: places.Areas, Tickets: places.Tickets, HolderID: "ada"}
	if first == last && property.OneIn(h, 2) {
		r.Through = ""
	}
	hold, err := h.Hold(h.ctx, r)
	isTaken := h.nightsInTheWay(nil, &s.table) != nil
	switch {
	case isTaken != errors.Is(err, engine.ErrSeatsUnavailable):
		return fmt.Errorf("a claim of %v gets %v", s.table, err)
	case isTaken:
		h.note("taken during a payment", h.isPaying())
		return nil
	case err != nil:
		return err
	}
	b, err := h.Book(h.ctx, engine.BookRequest{HoldID: hold.HoldID, PaymentMethod: "sandbox"})
	s.id = b.BookingID
	h.stays = append(h.stays, s)
	if err != nil || len(h.stays) <= 3 || h.stays[0].pending != nil {
		return err
	}
	_, err = h.CancelBooking(h.ctx, engine.CancelRequest{BookingID: h.stays[0].id})
	h.stays = h.stays[1:]
	return err
}

// delay makes the nights from one on later, beginning with the last, as for a late bus. Their new times pass the old ones of others.
func (h *hotel) delay() error {
	const step = 70 * time.Minute
	if h.late[nights-1] > 5*time.Hour {
		return nil
	}
	from := h.Roll(nights)
	for night := nights - 1; night >= from; night-- {
		h.late[night] += step
		_, err := h.ChangeEvent(h.ctx, engine.EventChange{EventID: h.ids[night], Change: func(s *engine.EventSpec) error {
			s.ShowTime = startOf(night).Add(h.late[night]).Format("15:04")
			return nil
		}})
		if err != nil {
			return err
		}
	}
	h.note("delay", true)
	return nil
}

func (h *hotel) restart() error {
	if !property.OneIn(h, 3) {
		return nil
	}
	h.note("restart during a payment", h.isPaying())
	if err := errors.Join(enginetest.Snapshot(h.Engine), h.Close()); err != nil {
		return err
	}
	h.open()
	return nil
}

// cancelNight makes a gap, or takes one room from a night. That overtakes a change that is being paid.
func (h *hotel) cancelNight(s *stay) error {
	had := s.table.nights()
	if len(had) == 1 || s.pending != nil && !property.OneIn(h, 2) {
		return nil
	}
	night := property.Pick(h, had...)
	r := engine.CancelRequest{BookingID: s.id, EventIDs: h.ids[night : night+1]}
	room := s.table[night][0].place
	if room != dorm && property.OneIn(h, 2) {
		r.SeatIDs = []string{room}
		s.table[night] = s.table[night][1:]
	} else {
		s.table[night] = nil
	}
	if _, err := h.CancelBooking(h.ctx, r); err != nil || s.pending == nil {
		return err
	}
	s.pending.isOvertaken = true
	return h.finishPayments()
}
