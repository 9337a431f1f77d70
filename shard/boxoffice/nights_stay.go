package boxoffice

import (
	"math"
	"slices"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/seating"
)

// A change of a stay is an exchange with any number of nights on each side. The dropped nights put their money into one pool,
// from which the added nights take theirs. A surcharge pays what the pool lacks, and the rest of the pool is refunded. Each added
// night copies its attendees' names and its passes from an existing night, the "model".

// Stay holds the details of a ChangeNights that extends, shortens or shifts a stay. It needs shard.SpansVersion.
//
// For each night that is dropped, ChangeNights.Nights then has an ActionCancel with all valid tickets. For each night that stays and
// takes over a share of a voucher, it has an ActionExchange.
type Stay struct {
	Added     []AddedNight // the nights that it gains, and those that stay with other tickets
	Transfers []int64      // for each of ChangeNights.Nights: how much of its money pays for added nights
	Fees      int64        // fees per booking to set apart from the first night's money; 0 if that was done before
	Issue     uint32       // the serial number of the booking's current passes

	Vouchers []StayVoucher // in the order of Added
}

// AddedNight is a night that a stay gains or, with Edit, a night that stays with other tickets.
type AddedNight struct {
	Arrival
	Edit   *NightEdit // if set, the arrival need not have new tickets
	Model  uint8      // the index of the booking's night whose tickets the new tickets are modelled on
	Copies []Model    // one for each new ticket
}

// Model says what a new ticket has in common with a ticket of AddedNight.Model.
type Model struct {
	Key  uint32 // the model ticket's key; the new ticket gets its attendee's name. NoModel if there is none
	Pass uint32 // 1 + the Pass.Position of the pass that stands for the new ticket, or 0 if no pass does
}

// NoModel is a Model.Key that no ticket has.
const NoModel = math.MaxUint32

func (s *Stay) list(f *fields.Fields) {
	fields.List(f, &s.Added, shard.MaxItems, func(f *fields.Fields, a *AddedNight) {
		a.Arrival.list(f)
		fields.Enum(f, &a.Model, shard.MaxItems)
		fields.List(f, &a.Copies, seating.MaxSeatsPerHold, func(f *fields.Fields, m *Model) {
			f.U32(&m.Key)
			f.U32(&m.Pass)
		})
	})
	fields.List(f, &s.Transfers, shard.MaxItems, (*fields.Fields).I64)
	f.I64(&s.Fees)
	f.U32(&s.Issue)
	listStayVouchers(f, &s.Vouchers)
}

// RevisionOfNights returns a number above 0 that grows whenever a ticket of a booking changes, or a night ends. The booking must be
// all in this group. Read-only.
func (o *Office) RevisionOfNights(event, booking uint32) uint32 {
	nights := o.seats.BundleOf(event, booking).Parts
	if len(nights) == 0 {
		nights = []shard.Part{{Event: event, Booking: booking}}
	}
	revision := uint32(1)
	for _, night := range nights {
		// A change of tickets adds 2, and an ended night 1. An ended night that gets tickets again loses 1 but gains 2, so the
		// sum still grows.
		revision += 2 * o.Tickets(night.Event, night.Booking).Revision
		if night.End != 0 {
			revision++
		}
	}
	return revision
}

// refuseStay returns why a stay cannot change, or nil. The elements of Nights have passed their own checks.
func (c *ChangeNights) refuseStay(o *Office, now int64, out *shard.Result) error {
	out.Event = c.Event
	if o.seats.Event(c.Event).Booking(c.Booking).State != inventory.BookingBooked {
		return ErrBookingCancelled
	}
	if !c.stayIsWellFormed() || !c.Stay.vouchersAreWellFormed() {
		return inventory.ErrBadRequest
	}
	if c.Stay.Fees > o.seats.RefundableFor(c.Event, c.Booking) {
		return shard.ErrRefundTooHigh
	}

	for i := range c.Nights {
		night := &c.Nights[i]
		if night.Action != ActionCancel {
			continue
		}
		out.Event = night.Event
		if err := night.refuseToLeave(o, out); err != nil {
			return err
		}
		if c.Stay.Transfers[i] > o.seats.RefundableFor(night.Event, night.Booking)-night.Refund {
			return shard.ErrRefundTooHigh
		}
		if len(night.before(o).List.End(night.Changes).Valid()) > 0 || o.Resells(night.Event, night.Booking) {
			return ErrBookingChanged
		}
	}

	for i := range c.Stay.Added {
		added := &c.Stay.Added[i]
		out.Event = added.Night.Event
		if err := c.refuseAdded(o, now, added, out); err != nil {
			return err
		}
	}
	if !o.vouchersCover(c.Stay.Vouchers) {
		return ErrBookingChanged
	}
	return nil
}

func (c *ChangeNights) refuseAdded(o *Office, now int64, added *AddedNight, out *shard.Result) error {
	if added.Edit != nil {
		if err := added.refuseEdit(o, out); err != nil {
			return err
		}
		return added.refuseEdited(o, now, c, out)
	}
	if err := added.refuseByDates(o, now); err != nil {
		return err
	}
	return added.refuse(o, now, c, out)
}

func (c *ChangeNights) stayIsWellFormed() bool {
	s := c.Stay
	if c.To != nil {
		return false
	}
	if len(s.Transfers) != len(c.Nights) || s.Fees < 0 {
		return false
	}
	if s.Issue >= maxIssue || !IsPassIssue(s.Issue) {
		return false
	}
	var pool int64
	for i, transfer := range s.Transfers {
		night := &c.Nights[i]
		isDropped := night.Action == ActionCancel
		isRepriced := night.Action == ActionExchange && transfer == 0
		if !isDropped && !isRepriced {
			return false
		}
		hasMoneyOfItsOwn := night.Keep != 0 || night.Payment.Amount != 0
		if transfer < 0 || hasMoneyOfItsOwn {
			return false
		}
		pool += transfer
	}
	for i := range s.Added {
		if edit := s.Added[i].Edit; edit != nil {
			pool += edit.Transfer
		}
	}
	for i := range s.Added {
		added := &s.Added[i]
		hasUnknownPass := slices.ContainsFunc(added.Copies, func(m Model) bool { return m.Pass > seating.MaxSeatsPerHold })
		if len(added.Copies) != len(added.Night.Changes) || hasUnknownPass || added.Transfer > pool {
			return false
		}
		pool -= added.Transfer
	}
	return pool == 0
}

// NewRecordsThrough returns how many booking records the added nights create, up to and including this event's.
func (s *Stay) NewRecordsThrough(event uint32) (records int) {
	for i := range s.Added {
		night := &s.Added[i].Night
		if night.Booking == 0 {
			records++
		}
		if night.Event == event {
			break
		}
	}
	return records
}

// refuseByDates rejects a night that is not on sale: unlike an exchange, a longer stay sells something.
func (a *AddedNight) refuseByDates(o *Office, now int64) error {
	switch e := o.seats.Event(a.Night.Event); {
	case a.Night.Override, o.IsCancelled(a.Night.Event): // a cancellation has an error of its own
	case now < e.OnsaleAt():
		return inventory.ErrNotOnSale
	case e.SaleOver(now):
		return inventory.ErrSaleOver
	}
	return nil
}

// changeStay carries out an accepted change. extra and aside are as in carryOut.
func (c *ChangeNights) changeStay(o *Office, now int64, extra uint32, aside []uint32) {
	o.seats.AddSplitFees(c.Event, c.Booking, c.Stay.Fees)
	end := shard.NightExchanged
	if !slices.ContainsFunc(c.Stay.Added, func(a AddedNight) bool { return a.Edit == nil }) {
		end = shard.NightCancelled
	}

	// The edited and the dropped nights fill the pool.
	for i := range c.Stay.Added {
		if added := &c.Stay.Added[i]; added.Edit != nil {
			c.giveBackEdited(o, now, added)
		}
	}
	for i := range c.Nights {
		night := &c.Nights[i]
		if night.Action != ActionCancel {
			continue
		}
		o.recordTax(now, night.Event, night.Booking, JournalRecord{Tax: night.Tax})
		o.recordForNight(now, o.seats.NightOf(night.Event, night.Booking), c.Booking, shard.JournalTransferOut, c.Stay.Transfers[i], "")
		night.leave(o, now, end)
		o.recordDepartures(night)
		o.countArrivals(night.Event, night.Booking)
	}

	// The added nights empty the pool.
	for i := range c.Stay.Added {
		added := &c.Stay.Added[i]
		to := c.recordFor(o, now, &added.Arrival, aside[len(c.Nights)+i])
		target := o.seats.NightOf(to.Event, to.Booking)
		o.recordForNight(now, target, c.Booking, shard.JournalTransferIn, added.Transfer, added.Tax)
		o.recordForNight(now, target, extra, shard.JournalShare, to.Payment.Amount, to.Tax)
		first := added.arrive(o, now, &to)
		c.Stay.useVoucher(o, &to)
		o.putOnPasses(now, &to, first, added.Copies, c.Stay.Issue)
		c.copyNames(o, added, target, o.Tickets(to.Event, to.Booking).List[first:])
	}

	// The nights that stay get their new prices.
	for i := range c.Nights {
		if night := &c.Nights[i]; night.Action == ActionExchange {
			night.carryOut(o, now, night.before(o))
		}
	}
}

// putOnPasses makes the booking's passes stand for a record's new tickets, from the index first on. issue is the serial number of
// the current passes, and 0 until they are replaced.
func (o *Office) putOnPasses(now int64, to *ChangeTickets, first int, copies []Model, issue uint32) {
	paid := &o.write(to.Event).paid
	record := paid.of(to.Booking)
	record.OnPasses = slices.Clone(record.OnPasses)
	record.Tickets.List = slices.Clone(record.Tickets.List)
	for i, model := range copies {
		if model.Pass == 0 {
			continue
		}

		index := first + i
		for len(record.OnPasses) < int(model.Pass) {
			record.OnPasses = append(record.OnPasses, 0)
		}
		record.OnPasses[model.Pass-1] = uint32(index) + 1

		// Mark the ticket as reissued, so that replaced passes do not admit.
		if ticket := &record.Tickets.List[index]; issue > 0 {
			ticket.Code = codeOf(index, max(issue, issueOf(ticket.Key)+1))
			ticket.Revoked = issue
			ticket.Reissue = issue
			ticket.ReissuedAt = now
		}
	}
	paid.store(o.gen, record)
}

// OnPasses returns, for each Pass.Position, 1 + the index of its ticket on an added night, or 0 if none was added. Callers must
// not change the result. Read-only.
func (o *Office) OnPasses(event, booking uint32) []uint32 {
	return o.read(event).paid.of(booking).OnPasses
}

// copyNames gives a night's new tickets the names on their models, unless the order would become too large.
func (c *ChangeNights) copyNames(o *Office, added *AddedNight, target shard.Night, tickets TicketList) {
	record := o.read(c.Event).orders.of(c.Booking)
	var names []SeatName
	for i, model := range added.Copies {
		if name := record.Order.NameOn(int(added.Model), model.Key); name != "" {
			names = append(names, SeatName{Part: uint32(target.Index), Seat: tickets[i].Key, Name: name})
		}
	}
	record.Order.Names = slices.Concat(record.Order.Names, names)
	if len(names) > 0 && record.Order.Fits() {
		slices.SortFunc(record.Order.Names, CompareSeats)
		o.write(c.Event).orders.store(o.gen, record)
	}
}
