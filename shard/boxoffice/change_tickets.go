package boxoffice

import (
	"cmp"
	"math"
	"slices"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/opcode"
	"github.com/usherhq/usher/shard/seating"
)

// ErrBookingChanged means that a booking has changed since the command was planned.
var ErrBookingChanged = inventory.ErrBookingChanged

// Action is what ChangeTickets does.
type Action uint8

// The actions. The numbers are in the log and never change.
const (
	ActionCancel   Action = 1 // ends tickets, and refunds them. The booking is cancelled with the last one
	ActionExchange Action = 2 // gives tickets other places or types, and charges or refunds the difference
	ActionGiveBack Action = 3 // ends tickets and lists them for resale
	ActionTakeBack Action = 4
	ActionReissue  Action = 5
)

// ChangeTickets changes some tickets of a booking, all or none. The engine picks and prices them, and checks the event's rules.
// The command is rejected if the tickets or the settings have changed since, so what was checked still holds.
type ChangeTickets struct {
	Event, Booking uint32
	Action         Action
	Settings       uint32 // the version that the change was planned with
	Hold           uint32 // the hold that the booking had then
	// From holds the revision of the booking's tickets that the engine has read. At revision 0 it holds the tickets too: the
	// office has not stored any yet, and cannot compute their prices.
	From    Tickets
	Changes []TicketChange // all actions but ActionTakeBack
	Resales []uint32       // ActionTakeBack: the numbers of the listings, ascending
	Refund  int64          // minor units
	Keep    int64          // ActionCancel: how much of the tickets' price is not refunded
	Payment Payment        // ActionExchange
	// Override skips the holder's limits, a waiting room's promises to others, and the ticket types' dates of sale. It is in the
	// command because the state machine makes these checks, not the engine.
	Override bool
	Key      inventory.Key
	// Channel names a channel whose places an exchange may take. FromChannel is how many the engine has priced as that channel's.
	Channel     string
	FromChannel uint32
	// Tax describes how the change alters the booking's tax, and is empty if the tax stays the same or the booking ends. It goes
	// into the journal, uninterpreted, when the money moves.
	Tax string
}

var opChangeTickets = opcode.Define[ChangeTickets](opcode.Op{Number: 80, Since: shard.TicketsVersion, Office: true})

func (*ChangeTickets) Op() *opcode.Op { return opChangeTickets }

// RequestKey implements [shard.Keyed].
func (c *ChangeTickets) RequestKey() (uint32, *inventory.Key) { return c.Event, &c.Key }

// Fields implements [fields.Value].
func (c *ChangeTickets) Fields(f *fields.Fields) {
	f.U32(&c.Event)
	f.U32(&c.Booking)
	fields.Enum(f, &c.Action, ActionReissue)
	f.U32(&c.Settings)
	f.U32(&c.Hold)
	c.From.list(f)
	listTicketChanges(f, &c.Changes)
	f.U32s(&c.Resales, seating.MaxSeatsPerHold)
	f.I64(&c.Refund)
	key(f, &c.Key)
	f.Bool(&c.Override)
	f.I64(&c.Keep)
	c.Payment.list(f)
	f.Text(&c.Channel, inventory.MaxChannelName)
	f.U32(&c.FromChannel)
	f.Text(&c.Tax, maxTaxNote)
}

// apply sets out.Number to the booking, and out.Count to the move, if any. The errors are those of RefuseChange, and ErrOffering.
func (c *ChangeTickets) apply(o *Office, now int64, out *shard.Result) {
	o.seats.OnceForever(now, c.Event, &c.Key, out, func(*inventory.Event) {
		// These actions take seats, like a claim, so the waiting list comes first.
		if c.Action == ActionExchange || c.Action == ActionTakeBack {
			o.seats.EndExpired(now, c.Event)
			if out.Err = o.BeforeClaim(now, c.Event); out.Err != nil {
				return
			}
		}
		if out.Err = o.RefuseChange(now, c, out); out.Err != nil {
			return
		}

		before := c.before(o)
		if c.Payment.Amount > 0 {
			c.beginPayment(o, now, before, out)
			return
		}
		if len(c.Changes)+len(c.Resales) > 0 {
			c.carryOut(o, now, before)
		}
		o.seats.Event(c.Event).AnswerBooking(c.Booking, &out.Outcome)
	})
}

func (c *ChangeTickets) before(o *Office) Tickets {
	if c.From.Revision == 0 {
		return c.From
	}
	return o.Tickets(c.Event, c.Booking)
}

// After returns the tickets as the command leaves them. before.Accepts(c.Changes) must be true, and c.Resales must still be on
// sale. Read-only.
func (c *ChangeTickets) After(o *Office, now int64, before TicketList) TicketList {
	switch step := issueStepFor(o.seats.Event(c.Event).Salt()); c.Action {
	case ActionExchange:
		return before.Exchange(c.Changes, step)
	case ActionTakeBack:
		return o.read(c.Event).resale.restore(before, c.Resales)
	case ActionReissue:
		return before.Reissue(c.Changes, now, step)
	}
	return before.End(c.Changes)
}

func (c *ChangeTickets) carryOut(o *Office, now int64, before Tickets) {
	after := c.After(o, now, before.List)
	freed, gained := TicketDifference(before.List, after)
	if c.Action != ActionGiveBack { // its money moves when a ticket is resold
		o.recordTax(now, c.Event, c.Booking, JournalRecord{Tax: c.Tax})
	}

	switch c.Action {
	case ActionCancel:
		o.seats.Trim(now, &shard.CancelSeats{Event: c.Event, Booking: c.Booking, Seats: freed, Refund: c.Refund, Keep: c.Keep})
		if o.seats.Event(c.Event).Booking(c.Booking).State != inventory.BookingBooked {
			return // a cancelled booking still lists its last seats, and so its last tickets
		}
	case ActionGiveBack:
		o.write(c.Event).resale.list(o.gen, now, c.Booking, before.List, c.Changes, c.Tax != "")
		o.seats.GiveBack(now, c.Event, c.Booking, freed, after.Seats())
	case ActionTakeBack:
		o.write(c.Event).resale.withdraw(o.gen, now, c.Resales)
		o.seats.TakeBack(now, c.Event, c.Booking, gained)
	default:
		if c.Refund > 0 {
			o.seats.Refund(now, c.Event, c.Booking, c.Refund, shard.RefundForMove)
		}
		c.take(o, now, after, gained)
	}

	o.write(c.Event).paid.setTickets(o.gen, c.Booking, before.next(after))
	if c.Action == ActionReissue {
		o.countReissue(c.Event, c.Booking)
	}
}

func (c *ChangeTickets) take(o *Office, now int64, after TicketList, take []uint32) {
	o.reseat(now, c.Event, c.Booking, after)
	e := o.seats.Own(c.Event)
	e.TakePlaces(c.Channel, e.Booking(c.Booking).Hold, take)
	o.noteResold(now, o.write(c.Event), c.Booking, take)
}

// reseat gives a booking the places of its exchanged tickets, which must be its own or available.
func (o *Office) reseat(now int64, event, booking uint32, tickets TicketList) {
	kind := inventory.ChangeDetails
	if seats := tickets.Seats(); !slices.Equal(seats, o.seats.Event(event).BookingSeats(booking)) {
		kind = inventory.ChangeMoved
		o.seats.Own(event).Rebook(now, booking, seats)
	}
	o.seats.NoteSeats(now, event, booking, kind)
}

// RefuseChange returns why tickets cannot be changed at now, or nil. Read-only.
//
// Errors: ErrBookingChanged and ErrSettingsChanged if the change must be worked out again; inventory.ErrNotOfBooking if the booking
// is cancelled; ErrEventCancelled; inventory.ErrSaleOver; inventory.ErrSeatsUnavailable with out.Conflicts;
// inventory.ErrLimitExceeded, inventory.ErrPromised, ErrTypeSoldOut and ErrTypeNotOnSale as for a claim;
// ErrAlreadyCheckedIn, with the check-in as out.Number; shard.ErrPaymentOpen while an
// exchange is being paid; shard.ErrRefundTooHigh; ErrOwnListing; ErrBookingExhausted.
func (o *Office) RefuseChange(now int64, c *ChangeTickets, out *shard.Result) error {
	// A record that only holds an extra payment is not a booking of its own.
	if !hasBooking(o.seats.Event(c.Event), c.Booking) || o.PaidFor(c.Event, c.Booking) != 0 {
		return inventory.ErrUnknownBooking
	}
	switch b := o.seats.BundleOf(c.Event, c.Booking); {
	case b.Number == 0 || c.Action == ActionReissue: // a bundle allows only a reissue here
		if err := c.refuseBooking(o, now, o.isPaying(c.Event, c.Booking)); err != nil {
			return err
		}
		if err := c.refuseTickets(o, now, out); err != nil {
			return err
		}
		return o.refuseToBegin(now, c.Event, c.Booking, []placeChange{c.placeChange(o, now)}, c.Payment.Amount > 0, out)
	case b.IsSplit(): // a split bundle takes ChangeNights
		return ErrBookingChanged
	}
	return inventory.ErrBadRequest
}

func (o *Office) refuseToBegin(now int64, event, booking uint32, changes []placeChange, mustPay bool, out *shard.Result) error {
	if err := o.refuseOwnListings(changes, out); err != nil {
		return err
	}
	if mustPay && o.seats.Version() >= shard.GuardedChangesVersion && len(o.PaymentsOf(event, booking)) >= maxPaidChanges {
		return ErrTooManyPayments
	}

	return o.refuseByRooms(now, o.seats.Event(event).BookingHolder(booking), changes, mustPay, out)
}

func (c *ChangeTickets) refuseTickets(o *Office, now int64, out *shard.Result) error {
	e := o.seats.Event(c.Event)
	before := c.before(o).List
	if err := cmp.Or(c.refuseOutdated(o, e, before), c.refuseMalformed(before)); err != nil {
		return err
	}
	if err := c.refuseUsed(o, before, out); err != nil {
		return err
	}

	after := c.After(o, now, before)
	if seats := after.Seats(); len(seats) > 0 {
		if err := e.CheckSeats(seats, seating.MaxSeatsPerHold); err != nil {
			return err
		}
	}
	if c.Action == ActionExchange {
		if err := o.refuseTypes(now, c.Event, after.types(), before.types(), !c.Override, &out.Outcome); err != nil {
			return err
		}
	}
	_, take := TicketDifference(before, after)
	switch {
	case after.CodesUsedUp():
		return o.exhausted(ErrCodesUsedUp)
	case e.HoldsUsedUp() && len(take) > 0:
		return inventory.ErrTooManyHolds
	case after.Check() != nil:
		return inventory.ErrBadRequest
	// The limit does not apply to an imported booking, whose money another system has taken.
	case c.Refund > o.seats.RefundableFor(c.Event, c.Booking)-c.Keep && e.Booking(c.Booking).Money != inventory.MoneyElsewhere:
		return shard.ErrRefundTooHigh
	// A channel can have its own prices, so as many new places must come from it as the engine has priced.
	case inventory.People(e.FromChannel(c.Channel, take)) != c.FromChannel:
		return ErrBookingChanged
	case c.Action != ActionTakeBack:
		return e.UnavailableIn(c.Channel, now, take, &out.Outcome)
	}
	return c.refuseTakeBack(o, e, take, out)
}

func (c *ChangeTickets) refuseTakeBack(o *Office, e *inventory.Event, take []uint32, out *shard.Result) error {
	out.Conflicts = e.HeldOf(take, out.Conflicts)
	if len(out.Conflicts) > 0 { // blocked seats can be taken back too
		return inventory.ErrSeatsUnavailable
	}
	if err := o.read(c.Event).resale.refuseAwaiting(c.Resales, out); err != nil {
		return err
	}
	if c.Override || len(take) == 0 {
		return nil
	}
	return o.seats.RefuseMore(c.Event, e.BookingHolder(c.Booking), inventory.People(take), &out.Outcome)
}

// refuseBooking checks the booking and its event. paying means that another change is being paid.
func (c *ChangeTickets) refuseBooking(o *Office, now int64, paying bool) error {
	e := o.seats.Event(c.Event)
	issuesCodes := c.Action == ActionExchange || c.Action == ActionReissue

	// Keeping money needs the journal, which TicketsVersion added.
	validKeep := c.Keep > 0 && c.Action == ActionCancel && o.seats.Version() >= shard.TicketsVersion
	switch b := e.Booking(c.Booking); {
	case c.Action == ActionTakeBack && len(c.Resales) == 0:
		return nil // all are sold, or were taken back before
	case o.IsCancelled(c.Event) && issuesCodes:
		return ErrEventCancelled
	case c.Action == ActionGiveBack && e.SaleOver(now):
		return inventory.ErrSaleOver
	case b.State != inventory.BookingBooked && c.Action == ActionTakeBack:
		return ErrNotForResale
	case b.State != inventory.BookingBooked && c.Action == ActionExchange:
		return ErrBookingCancelled
	case b.State != inventory.BookingBooked:
		return inventory.ErrNotOfBooking
	case c.Action != ActionCancel && paying:
		return shard.ErrPaymentOpen
	case c.Keep != 0 && !validKeep:
		return inventory.ErrBadRequest
	case c.Action == ActionGiveBack && o.read(c.Event).resale.last() > math.MaxUint32-seating.MaxSeatsPerHold: // the numbers of listings would overflow
		return inventory.ErrTooManyHolds
	}
	return nil
}

func (c *ChangeTickets) refuseOutdated(o *Office, e *inventory.Event, before TicketList) error {
	switch {
	case o.SettingsVersion(c.Event) != c.Settings:
		return ErrSettingsChanged
	case o.Tickets(c.Event, c.Booking).Revision != c.From.Revision || e.Booking(c.Booking).Hold != c.Hold:
		return ErrBookingChanged
	case !slices.Equal(before.Seats(), e.BookingSeats(c.Booking)):
		return ErrBookingChanged
	case !o.read(c.Event).resale.areOpen(c.Booking, c.Resales):
		return ErrBookingChanged
	}
	return nil
}

func (c *ChangeTickets) refuseMalformed(before TicketList) error {
	if c.Action == 0 || !before.Accepts(c.Changes) {
		return inventory.ErrBadRequest
	}
	if !c.moneyFitsAction() || !c.listsFitAction() {
		return inventory.ErrBadRequest
	}
	return nil
}

func (c *ChangeTickets) moneyFitsAction() bool {
	switch {
	case c.Payment.Amount < 0 || c.Refund < 0:
		return false
	case c.Payment.Amount > 0:
		return c.Action == ActionExchange && c.Refund == 0
	case c.Refund > 0:
		return c.Action == ActionExchange || c.Action == ActionCancel
	}
	return true
}

func (c *ChangeTickets) listsFitAction() bool {
	if c.Action == ActionTakeBack {
		return len(c.Changes) == 0
	}
	return len(c.Changes) > 0 && len(c.Resales) == 0
}

func (c *ChangeTickets) refuseUsed(o *Office, before TicketList, out *shard.Result) error {
	for _, change := range c.Changes {
		ticket := TicketRef{Event: c.Event, Booking: c.Booking, Code: before[change.Index].Key}
		switch checkin := o.read(c.Event).checkins.byTicket[ticket]; {
		case checkin == 0:
		case change.Unused:
			return ErrBookingChanged // the engine can pick another, unused ticket
		case c.Action == ActionGiveBack:
			out.Number = checkin
			return ErrAlreadyCheckedIn
		}
	}
	return nil
}
