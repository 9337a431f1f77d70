package checkout

import (
	"fmt"
	"slices"

	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/dispute"
	"github.com/usherhq/usher/shard/inventory"
)

func (x *Run) Verify() error {
	if x.provider.violation != nil {
		return x.provider.violation
	}
	if err := x.house.Check(); err != nil {
		return fmt.Errorf("the state fails its own check: %w", err)
	}
	if err := x.provider.verify(); err != nil {
		return err
	}
	for i, p := range x.purchases {
		if p == nil {
			continue
		}
		info, ok := x.house.Checkout(uint32(i + 1))
		if !ok {
			return fmt.Errorf("checkout %d does not exist any more", i+1)
		}
		if err := x.verifyCheckout(p, &info); err != nil {
			return fmt.Errorf("checkout %d, %s: %w", i+1, checkoutNames[info.State], err)
		}
	}
	return x.verifySeats()
}

func (t *fakeProvider) verify() error {
	for _, d := range t.deposits {
		switch {
		case d.captureCount > 1:
			return fmt.Errorf("a payment may be captured only once, but %s was captured %d times", d.id, d.captureCount)
		case d.captured > d.amount.Amount || d.refunded+d.returning > d.captured:
			return fmt.Errorf("payment %s of %d: %d captured and %d refunded, which is too much", d.id, d.amount.Amount, d.captured, d.refunded)
		}
	}
	return nil
}

// verifyCheckout checks that the log claims nothing about money that is not true.
func (x *Run) verifyCheckout(bought *purchase, info *shard.CheckoutInfo) error {
	paid := x.provider.find(bought.charge, info.Payment)
	switch info.State {
	case shard.CheckoutBooked, shard.CheckoutCaptured, shard.CheckoutRefunding, shard.CheckoutRefunded:
		if !paysFor(paid, info) {
			return fmt.Errorf("the log says that %d was paid, but the provider has %+v", info.Amount, paid)
		}
	case shard.CheckoutLapsed:
		bought.lapsed = true
	}
	switch info.State {
	case shard.CheckoutCaptured, shard.CheckoutRefunding:
		if paid.captureCount != 1 || paid.refunded < info.Returned {
			return fmt.Errorf("the payment was captured %d times and %d refunded, but the log says captured once and %d refunded", paid.captureCount, paid.refunded, info.Returned)
		}
	case shard.CheckoutRefunded:
		if paid.captureCount != 1 || paid.captured > paid.refunded+x.covered(paid) {
			return fmt.Errorf("the log says that everything was refunded, but of %d captured the provider has refunded %d", paid.captured, paid.refunded)
		}
	}
	return x.checkPromise(bought, info)
}

// paysFor reports whether the provider has accepted a checkout's payment. d may be nil.
func paysFor(d *deposit, info *shard.CheckoutInfo) bool {
	if d == nil || !d.reserved {
		return false
	}
	return info.Booking == 0 || d.amount == moneyOf(info.Amount, info.Currency)
}

// checkPromise checks that the first definite result, which the buyer is told, stays true. After a reported failure or an expired
// hold, a booking is allowed only if the checkout is marked Late.
func (x *Run) checkPromise(p *purchase, info *shard.CheckoutInfo) error {
	toldOfFailure := p.toldState != 0 && p.toldState != shard.CheckoutBooked && p.toldState != shard.CheckoutCaptured
	endedWithoutBooking := info.Booking == 0 && !info.Busy()
	switch {
	case p.toldState == shard.CheckoutBooked && info.Booking == 0:
		return fmt.Errorf("the buyer was told of a booking that does not exist")
	case toldOfFailure && info.Booking != 0 && !info.Late:
		return fmt.Errorf("the buyer was told %q, but has booking %d, which is not marked as paid late", checkoutNames[p.toldState], info.Booking)
	case info.Late && endedWithoutBooking && info.Reason == "":
		return fmt.Errorf("the money came late and there is no booking, but no reason is given")
	case p.released && info.Booking != 0:
		return fmt.Errorf("its hold was released while it was being paid, but booking %d was made", info.Booking)
	case p.lapsed && info.Booking != 0 && !info.Late:
		return fmt.Errorf("its hold had expired, but the booking is not marked as paid late")
	}

	if p.toldState != 0 {
		return nil
	}
	switch {
	case info.State == shard.CheckoutPaying || info.State == shard.CheckoutLapsed:
	case info.Booking != 0:
		p.toldState = shard.CheckoutBooked
	default:
		p.toldState = info.State
	}
	return nil
}

func (x *Run) verifySeats() error {
	for no := range uint32(x.events) {
		e := x.house.Event(no)
		want := &seatOwners{event: no, statuses: make([]inventory.Status, e.Seats()), places: map[inventory.Status]uint32{}}
		if err := want.collect(e); err != nil {
			return err
		}
		if err := want.compare(e); err != nil {
			return err
		}
	}
	return nil
}

type seatOwners struct {
	event    uint32
	statuses []inventory.Status // by seat; Available if the seat has no owner
	places   map[inventory.Status]uint32
}

func (o *seatOwners) collect(e *inventory.Event) error {
	for n := uint32(1); ; n++ {
		h, ok := e.HoldInfo(n)
		if !ok {
			break
		}
		if h.State != inventory.HoldHeld {
			continue
		}
		if err := o.add(h.Seats, inventory.Held); err != nil {
			return err
		}
	}
	for n := uint32(1); n <= e.Bookings(); n++ {
		b, _ := e.BookingInfo(n)
		if b.State != inventory.BookingBooked {
			continue
		}
		if err := o.add(b.Seats, inventory.Booked); err != nil {
			return err
		}
	}
	return nil
}

func (o *seatOwners) add(seats []uint32, status inventory.Status) error {
	for _, seat := range seats {
		if _, count, inArea := inventory.SplitCode(seat); inArea {
			o.places[status] += count
			continue
		}
		if o.statuses[seat] != inventory.Available {
			return fmt.Errorf("seat %d of event %d belongs to two holds or bookings", seat, o.event)
		}
		o.statuses[seat] = status
	}
	return nil
}

func (o *seatOwners) compare(e *inventory.Event) error {
	for seat, want := range o.statuses {
		got := e.Status(uint32(seat))
		isBlockedWithoutOwner := got == inventory.Blocked && want == inventory.Available
		if got != want && !isBlockedWithoutOwner {
			return fmt.Errorf("seat %d of event %d has status %d, but by its holds and bookings %d", seat, o.event, got, want)
		}
	}
	if e.Areas() == 0 {
		return nil
	}
	held, booked := o.places[inventory.Held], o.places[inventory.Booked]
	if area := e.Area(0); area.Held != held || area.Booked != booked {
		return fmt.Errorf("the area of event %d is %+v, but its holds have %d places, its bookings %d", o.event, area, held, booked)
	}
	return nil
}

func (x *Run) checkTotals() error {
	if open := slices.Collect(x.house.OpenCheckouts(0)); len(open) > 0 {
		return fmt.Errorf("nothing may be open at the end, but %d checkouts are; the first is %s: %+v", len(open), checkoutNames[open[0].State], open[0])
	}

	cost := map[string]int64{}
	hasBooking := map[string]bool{}
	for no := range uint32(x.events) {
		if err := x.addUpBookings(no, cost, hasBooking); err != nil {
			return err
		}
	}
	return x.checkDeposits(cost, hasBooking)
}

// addUpBookings adds an event's active bookings to both maps, which are keyed by payment. It fails if a seat is still held, or a
// booking's money is not settled as promised.
func (x *Run) addUpBookings(no uint32, cost map[string]int64, hasBooking map[string]bool) error {
	e := x.house.Event(no)
	holdsPlaces := e.Areas() > 0 && e.Area(0).Held > 0
	if c := e.Counts(); c.Held > 0 || holdsPlaces {
		return fmt.Errorf("event %d: no seat may be held at the end, but the counts are %+v", no, c)
	}
	for n := uint32(1); n <= e.Bookings(); n++ {
		b, _ := e.BookingInfo(n)
		if b.State == inventory.BookingBooked {
			cost[b.Payment] += b.Amount - b.Refunded
			hasBooking[b.Payment] = true
			covered := x.house.Disputes().Totals(dispute.Payment{Event: no, Booking: n}).Covered
			if promised := x.promised[[2]uint32{no, n}]; promised != b.Refunded+covered {
				return fmt.Errorf("event %d: of booking %d %d was refunded, but %d was requested", no, n, b.Refunded, promised)
			}
		}
		if b.Money == inventory.MoneyReserved || b.Money == inventory.MoneyReturning {
			return fmt.Errorf("event %d: the money of booking %d is neither captured nor refunded at the end, but in state %d", no, n, b.Money)
		}
	}
	return nil
}

// checkDeposits checks that the provider has kept exactly what each payment's bookings cost. It deletes from both maps.
func (x *Run) checkDeposits(cost map[string]int64, hasBooking map[string]bool) error {
	for _, d := range x.provider.deposits {
		id := "till:" + d.id // bookings name their payment as "method:id"
		kept := d.captured - d.refunded

		// Without a booking, the provider may keep only what a chargeback has returned to the buyer already.
		isChargedBack := !hasBooking[id] && kept <= x.covered(d)
		switch {
		case d.status == payment.Authorized || d.status == payment.Pending:
			return fmt.Errorf("payment %s of charge %s may not be open at the end, but is %s", d.id, d.charge, d.status)
		case kept != cost[id] && !isChargedBack:
			return fmt.Errorf("payment %s: %d captured and %d refunded, but its bookings cost %d", d.id, d.captured, d.refunded, cost[id])
		case hasBooking[id] && d.captureCount != 1:
			return fmt.Errorf("payment %s has a booking, but was captured %d times", d.id, d.captureCount)
		}
		delete(cost, id)
		delete(hasBooking, id)
	}
	if len(hasBooking) > 0 {
		return fmt.Errorf("these payments have bookings, but the provider does not know them: %v", hasBooking)
	}
	return nil
}

// maxCallDelay is how long calls may stay in flight after failures have stopped, in ms.
const maxCallDelay = 600_000

// finish stops all failures, and lets the leader work until nothing is left to do. That must end, with the right totals.
func (x *Run) finish() error {
	x.noFailures = true
	x.chooseFate = nil
	if x.Roll(3) > 0 || len(x.leaders) > 1 {
		x.leaders = []*process{{since: x.now}}
	}

	if x.rates.silent {
		x.notices = slices.DeleteFunc(x.notices, func(n pendingNotice) bool { return !n.essential })
	}
	if err := x.closeDisputes(); err != nil {
		return err
	}

	// Do all the work that is possible now, and then advance the clock by a growing interval.
	failuresStopped := x.now
	for pause := int64(100); ; {
		before := x.house.ChangeCount()
		x.provider.finishRefunds(true)
		delivered, err := x.deliverCalls(x.now >= failuresStopped+maxCallDelay)
		if err == nil {
			err = x.finishRound()
		}
		progressed := delivered || x.house.ChangeCount() != before
		if err == nil && progressed {
			err = x.Verify()
			pause = 100
		}
		switch {
		case err != nil:
			return err
		case progressed:
			continue
		case x.now > startTime+40*24*3_600_000:
			return fmt.Errorf("40 days later something is still open: %w", x.checkTotals())
		case x.isFinished():
			return x.checkTotals()
		}

		// Do not skip the moment by which all delayed calls must have arrived.
		step := pause
		if left := failuresStopped + maxCallDelay - x.now; left > 0 {
			step = min(pause, left)
		}
		x.now += step
		pause = min(2*pause, 3_600_000)
	}
}

// deliverCalls lets some or all delayed calls and reports arrive.
func (x *Run) deliverCalls(all bool) (delivered bool, err error) {
	for range len(x.pendingCalls) + len(x.reports) {
		if !all && x.Roll(2) != 0 {
			break
		}
		do := x.arrive
		switch {
		case len(x.pendingCalls) == 0:
			do = x.reportLate
		case len(x.reports) > 0 && x.Roll(2) == 0:
			do = x.reportLate
		}
		if err := do(); err != nil {
			return true, err
		}
		delivered = true
	}
	return delivered, nil
}

func (x *Run) isFinished() bool {
	for no := range uint32(x.events) {
		if e := x.house.Event(no); e.ActiveHolds() > 0 {
			return false
		}
	}
	return x.house.CountOpenCheckouts()+len(x.notices)+len(x.pendingCalls)+len(x.reports) == 0
}

func (x *Run) finishRound() error {
	if err := x.sweep(); err != nil {
		return err
	}
	for len(x.notices) > 0 {
		n := x.notices[0]
		x.notices = x.notices[1:]
		if err := x.recordNotice(&n.Notice); err != nil {
			return err
		}
	}

	for _, j := range x.openJobs(x.leader()) {
		for steps := 0; ; steps++ {
			did, err := x.advance(x.leader(), j)
			if err != nil {
				return err
			}
			if !did {
				break
			}
			if steps > 100 {
				return fmt.Errorf("checkout %d needed more than 100 steps without a pause, the last one %v in state %s", j.n, j.step.Ask, checkoutNames[j.info.State])
			}
		}
	}
	return nil
}
