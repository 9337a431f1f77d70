package bench

import (
	"context"
	"fmt"
	"math/rand/v2"
	"strconv"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/boxoffice"
	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/engine/pricing"
)

type shopSize struct {
	seats         int // of the hall; a third of them are sold, in pairs
	events        int // of the club
	rooms, nights int // of the inn
	waiting       int // people in the queue, and also vouchers and invitations
}

var smallShop = shopSize{seats: 6000, events: 200, rooms: 50, nights: 36, waiting: 2000}

func (z shopSize) times(n int) shopSize {
	return shopSize{n * z.seats, n * z.events, n * z.rooms, n * z.nights, n * z.waiting}
}

// shop is a hall, a club with many small events, and an inn that is half full. To keep operations short, its helpers record the
// first error for failure, and return zero values.
type shop struct {
	*engine.Engine
	office *boxoffice.Office
	ctx    context.Context
	stop   context.CancelCauseFunc
	hall   *chart.Chart

	sold, work string   // two events of the hall with the same seats sold: reads use the first, and writes the second
	queue      string   // an event of the hall with a waiting room
	invited    string   // an event of the club whose waiting room needs an invitation
	inn        []string // the inn's nights, in order
	lodge      string   // a night that is sold out by room type

	bookings ring[engine.Booking] // of the event sold
	pairs    ring[[]string]       // adjacent seats that are free in both events
	gaps     ring[stay]           // free stays
	lodgers  ring[string]         // the bookings of the lodge
	tickets  ring[string]         // of people in the queue

	serial atomic.Int64
	days   int
	holder string   // of the current round's holds and bookings, which tidy ends
	dirty  bool     // the current round has used holder
	undo   []func() // what else tidy has to do
}

type ring[T any] struct {
	items []T
	taken int
}

func (r *ring[T]) next() T {
	r.taken++
	return r.items[r.taken%len(r.items)]
}

// stay is three nights in one room of the inn.
type stay struct{ first, last, room string }

func shopPayments() map[string]payment.Provider {
	external, _ := payment.NewExternal() // only an option can be invalid
	return map[string]payment.Provider{"external": external}
}

func newShop(ctx context.Context, e *engine.Engine, size shopSize) (*shop, error) {
	s := &shop{Engine: e, office: boxoffice.Of(e), hall: Stadium(size.seats), holder: "visitor"}
	s.ctx, s.stop = context.WithCancelCause(ctx)
	random := rand.New(rand.NewPCG(1, 1))
	for id, c := range map[string]*chart.Chart{"hall": s.hall, "club": Stadium(100), "inn": plainChart(size.rooms)} {
		s.note(s.putChart(id, c)(ctx))
	}
	s.fillHall(random)
	s.fillInn(size, random)
	s.fillLodge(size.rooms)
	s.fillQueue(size.waiting)
	s.fillStock(size.events)
	concurrently(size.events, func(i int) {
		spec := eventSpec("club", dateOf(i/5))
		spec.ShowTime = fmt.Sprintf("1%d:00", i%5)
		do(s, e.CreateEvent, spec)
	})
	return s, s.failure()
}

func (s *shop) fillHall(random *rand.Rand) {
	x := chart.NewIndex(s.hall)
	var pairs [][]string
	for _, i := range random.Perm(x.Len() / 2) {
		pairs = append(pairs, []string{x.ID(uint32(2 * i)), x.ID(uint32(2*i + 1))})
	}
	taken := pairs[:len(pairs)/3]
	s.pairs.items = pairs[len(taken):]
	s.sold = do(s, s.CreateEvent, eventSpec("hall", s.newDate())).EventID
	s.work = do(s, s.CreateEvent, eventSpec("hall", s.newDate())).EventID
	s.bookings.items = make([]engine.Booking, len(taken))
	sell := func(event string, seats []string) engine.Booking {
		hold := do(s, s.Hold, engine.HoldRequest{EventID: event, SeatIDs: seats, HolderID: s.unique("buyer")})
		return do(s, s.Book, s.order(hold))
	}
	concurrently(len(taken), func(i int) {
		s.bookings.items[i] = sell(s.sold, taken[i])
		sell(s.work, taken[i])
	})
}

// fillInn holds stays of three nights, with gaps of three nights between them. The first two nights are a package.
func (s *shop) fillInn(size shopSize, random *rand.Rand) {
	for night := range size.nights {
		spec := eventSpec("inn", dateOf(night))
		spec.Series = "inn"
		s.inn = append(s.inn, do(s, s.CreateEvent, spec).EventID)
	}
	do(s, s.PutPackage, s.innPackage("weekend"))
	var stays []stay
	for room := range size.rooms {
		for night := room % 6; night+6 <= size.nights; night += 6 {
			stays = append(stays, stay{s.inn[night], s.inn[night+2], strconv.Itoa(room)})
			s.gaps.items = append(s.gaps.items, stay{s.inn[night+3], s.inn[night+5], strconv.Itoa(room)})
		}
	}
	gaps := s.gaps.items
	random.Shuffle(len(gaps), func(i, j int) { gaps[i], gaps[j] = gaps[j], gaps[i] })
	concurrently(len(stays), func(i int) { do(s, s.Hold, stays[i].claim(s.unique("guest"))) })
}

func (s *shop) fillLodge(rooms int) {
	area := chart.Area{AreaID: "double", Name: "Double", Category: "seat", Capacity: rooms}
	for room := range rooms {
		area.Units = append(area.Units, strconv.Itoa(room))
	}
	s.note(s.putChart("lodge", &chart.Chart{Categories: []chart.Category{{Name: "seat"}}, Areas: []chart.Area{area}})(s.ctx))
	s.lodge = do(s, s.CreateEvent, eventSpec("lodge", dateOf(0))).EventID
	s.lodgers.items = make([]string, rooms)
	concurrently(rooms, func(i int) {
		hold := do(s, s.Hold, engine.HoldRequest{EventID: s.lodge, Areas: []engine.AreaRequest{{AreaID: "double", Quantity: 1}}, HolderID: s.unique("lodger")})
		s.lodgers.items[i] = do(s, s.Book, s.order(hold)).BookingID
	})
}

func (s *shop) fillQueue(n int) {
	spec := eventSpec("hall", s.newDate())
	spec.WaitingRoom = &engine.WaitingRoom{Scope: "event", MaxActive: 1, NewPerMinute: 1}
	s.queue = do(s, s.CreateEvent, spec).EventID
	s.tickets.items = make([]string, n)
	concurrently(n, func(i int) { s.tickets.items[i] = s.join() })

	spec = eventSpec("club", dateOf(-1))
	spec.WaitingRoom = &engine.WaitingRoom{Scope: "event", MaxActive: 1, NewPerMinute: 1, InvitedOnly: true}
	s.invited = do(s, s.CreateEvent, spec).EventID
	const atOnce = 1000
	for ; n > 0; n -= atOnce {
		do(s, s.AddVouchers, s.newVouchers(s.queue, min(n, atOnce)))
		do(s, s.Rooms().Invite, engine.InviteRequest{EventID: s.invited, List: make([]engine.Invitation, min(n, atOnce))})
	}
}

const stockID = "merch"

func (s *shop) fillStock(n int) {
	counts := engine.Counts{}
	for item := range n {
		counts[fmt.Sprint("item-", item)] = 100_000
	}
	stock := s.Stock(stockID)
	do(s, stock.Apply, engine.Adjustment{IdempotencyKey: "first", Counts: counts})
	concurrently(n, func(int) { s.note(s.adjust("stocks").inGo(s.ctx)) })
}

// do calls a method of the library, outside the measured time.
func do[Request, Result any](s *shop, method func(context.Context, Request) (Result, error), r Request) Result {
	result, err := method(s.ctx, r)
	s.note(err)
	return result
}

// note records an error, which makes all further calls fail.
func (s *shop) note(err error) {
	if err != nil {
		s.stop(err)
	}
}

func (s *shop) failure() error { return context.Cause(s.ctx) }

// concurrently keeps enough calls in flight to share their syncs.
func concurrently(n int, f func(i int)) {
	var group errgroup.Group
	group.SetLimit(256)
	for i := range n {
		group.Go(func() error {
			f(i)
			return nil
		})
	}
	_ = group.Wait() // f has no error
}

// tidy frees what a round has taken, so that the next one finds the same seats free.
func (s *shop) tidy() {
	if s.dirty {
		holds := do(s, s.Holds, engine.HoldQuery{HolderID: s.holder}).Items
		concurrently(len(holds), func(i int) { s.note(s.Release(s.ctx, engine.ReleaseRequest{HoldID: holds[i].HoldID})) })
		booked := do(s, s.Bookings, engine.BookingQuery{HolderID: s.holder, Status: engine.BookingBooked}).Items
		concurrently(len(booked), func(i int) {
			do(s, s.CancelBooking, engine.CancelRequest{BookingID: booked[i].BookingID, Override: true})
		})
		s.holder = s.unique("visitor")
		s.dirty = false
	}
	for _, undo := range s.undo {
		undo()
	}
	s.undo = nil
}

func (s *shop) later(undo func(context.Context) error) {
	s.undo = append(s.undo, func() { s.note(undo(s.ctx)) })
}

// visitor returns the holder whose holds and bookings end with the round.
func (s *shop) visitor() string {
	s.dirty = true
	return s.holder
}

// unique is safe for concurrent use.
func (s *shop) unique(prefix string) string { return fmt.Sprint(prefix, "-", s.serial.Add(1)) }

// firstDate keeps dateOf steady if a run passes midnight.
var firstDate = time.Now().UTC().AddDate(0, 2, 0)

func dateOf(day int) string { return firstDate.AddDate(0, 0, day).Format(time.DateOnly) }

// newDate returns a date on which the hall has no event.
func (s *shop) newDate() string {
	s.days++
	return dateOf(s.days)
}

func eventSpec(venue, date string) engine.EventSpec {
	return engine.EventSpec{VenueID: venue, ChartID: venue, EventDate: date, HoldSeconds: 3600, Prices: map[string]engine.Money{"seat": inEuros(5000)}}
}

// passingDate returns a new date, whose event in the hall tidy deletes.
func (s *shop) passingDate() string {
	date := s.newDate()
	s.later(withOnly(s.DeleteEvent, engine.EventDeletion{EventID: "hall:" + date}))
	return date
}

func (s *shop) putChart(id string, c *chart.Chart) func(context.Context) error {
	return func(ctx context.Context) error {
		_, _, err := s.PutChart(ctx, id, c)
		return err
	}
}

// newChart returns a chart of the hall's size that the engine has not seen.
func (s *shop) newChart() (id string, c *chart.Chart) {
	c = new(*s.hall)
	c.Name = s.unique("chart")
	return c.Name, c
}

func (s *shop) innPackage(name string) engine.PackageChange {
	return engine.PackageChange{EventID: s.inn[0], Name: name, EventIDs: s.inn[:2], Prices: map[string]engine.Money{"seat": inEuros(9000)}}
}

func (s *shop) newVouchers(event string, n int) engine.VoucherAddition {
	r := engine.VoucherAddition{EventID: event}
	for range n {
		r.List = append(r.List, pricing.CodedVoucher{Code: s.unique("CODE"), Amount: new(inEuros(500))})
	}
	return r
}

func (st stay) claim(holder string) engine.HoldRequest {
	return engine.HoldRequest{EventID: st.first, Through: st.last, SeatIDs: []string{st.room}, HolderID: holder}
}

// order gives each buyer one of 50 first names, and a surname that nobody else has.
func (s *shop) order(h engine.Hold) engine.BookRequest {
	n := s.serial.Add(1)
	return engine.BookRequest{HoldID: h.HoldID, PaymentMethod: "external", Receipt: engine.Receipt{Reference: fmt.Sprint("pay-", n)}, OrderDetails: engine.OrderDetails{
		OrderReference: fmt.Sprint("order-", n), Email: fmt.Sprintf("b%d@example.org", n), BuyerName: nameOf(n%50) + " " + nameOf(n),
	}}
}

// nameOf spells a number below 60⁴ as four syllables.
func nameOf(n int64) string {
	var name []byte
	for range 4 {
		name = append(name, "bdfgklmnprst"[n%12], "aeiou"[n/12%5])
		n /= 60
	}
	return string(name)
}

// held returns a new hold of a pair of seats, which ends with the round.
func (s *shop) held(event string) engine.Hold {
	return do(s, s.Hold, engine.HoldRequest{EventID: event, SeatIDs: s.pairs.next(), HolderID: s.visitor(), TTL: 10 * time.Minute})
}

// bought returns a new booking of a pair of seats, which ends with the round.
func (s *shop) bought(event string) engine.Booking { return do(s, s.Book, s.order(s.held(event))) }

// changed sells a pair of seats, which outdates what is cached about the event sold, and returns that event.
func (s *shop) changed() string {
	s.bought(s.sold)
	return s.sold
}

func (s *shop) ticketOf(b engine.Booking) string {
	for _, ticket := range do(s, s.SignedTickets, b.BookingID) {
		return ticket.Signed
	}
	return ""
}

func (s *shop) checkedIn() engine.Checkin {
	return do(s, s.CheckIn, engine.CheckinRequest{Ticket: s.ticketOf(s.bought(s.work)), EventID: s.work, Door: "north"})
}

func (s *shop) join() string {
	return do(s, s.Join, engine.JoinRequest{EventID: s.queue, HolderID: s.unique("fan")}).Ticket
}
