package boxoffice

import (
	"fmt"
	"maps"
	"slices"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/opcode"
)

// Seats are booked before their payment is captured, and the capture can fail. So a listing whose seat is booked again stays
// open, and awaits the payment of its Buyer. It is sold with the capture. If the buyer's booking ends first, the listing is on
// sale again.

// sellTo sells listing n, or makes it await the buyer's payment. buyer is 0 if unknown.
func (o *Office) sellTo(now int64, f *file, n, buyer uint32) {
	// Older cluster versions sell a listing as soon as its seat is booked, and their logs must apply with the same results.
	canWait := buyer != 0 && o.seats.Version() >= shard.CapturedResaleVersion
	if !canWait || !o.mayBeUncaptured(f.event, buyer) {
		o.resell(now, f, n)
		return
	}
	r := *f.resale.get(n)
	r.Buyer = buyer
	f.resale.put(o.gen, n, r)
	o.followBuyer(f.event, buyer)
}

func (o *Office) checkoutOf(event, record uint32) uint32 {
	first := o.seats.NightOf(event, record)
	return o.seats.Event(first.Event).Booking(first.Booking).Checkout
}

func (o *Office) isPaidElsewhere(event, record uint32) bool {
	return o.seats.BundleOf(event, record).Home != 0
}

// mayBeUncaptured reports whether a record's payment is only authorized, or is in another group and so unknown here.
func (o *Office) mayBeUncaptured(event, record uint32) bool {
	paid, _ := o.seats.Checkout(o.checkoutOf(event, record))
	return paid.State == shard.CheckoutBooked || o.isPaidElsewhere(event, record)
}

func (o *Office) followBuyer(event, record uint32) {
	if checkout := o.checkoutOf(event, record); checkout != 0 {
		o.seats.FollowCheckout(checkout, true)
	}
}

func (o *Office) followResales(now int64, checkout uint32) {
	paid, _ := o.seats.Checkout(checkout)
	if paid.Booking == 0 || paid.State == shard.CheckoutBooked {
		return
	}
	o.settleResales(now, paid.Event, paid.Booking)
	for _, p := range o.seats.BundleOf(paid.Event, paid.Booking).Parts {
		if p.Group == 0 {
			o.settleResales(now, p.Event, p.Booking)
		}
	}
	if o.moves.byCheckout[checkout] == 0 { // a move must go on following its checkout
		o.seats.FollowCheckout(checkout, false)
	}
}

// settleResales ends the wait for a buyer whose payment is no longer open. A booking whose capture has failed is cancelled.
func (o *Office) settleResales(now int64, event, buyer uint32) {
	for _, n := range slices.Clone(o.read(event).resale.awaiting[buyer]) {
		if o.isBooked(event, buyer) {
			o.resell(now, o.write(event), n)
		} else {
			o.relist(now, o.write(event), n)
		}
	}
}

func (o *Office) isBooked(event, record uint32) bool {
	return o.seats.Event(event).Booking(record).State == inventory.BookingBooked
}

// relist puts listing n on sale again. Its buyer may have given the place up earlier, and then another booking may have bought it.
func (o *Office) relist(now int64, f *file, n uint32) {
	listing := *f.resale.get(n)
	otherListings := o.onSale(now, f, listing.Seat)
	removeFrom(f.resale.awaiting, listing.Buyer, n)
	listing.Buyer = 0
	f.resale.put(o.gen, n, listing)

	// If the place is no longer free, the listing goes straight to whoever has it now.
	e := o.seats.Event(f.event)
	area, _, inArea := inventory.SplitCode(listing.Seat)
	switch {
	case !o.isBooked(f.event, listing.Booking):
		o.resell(now, f, n) // the place is the organizer's again
	// Standing places have no numbers. If the other listings account for all unsold places, this listing's place must have been
	// sold. That proves nothing if the event has lots, because the place may be in one.
	case inArea:
		if len(otherListings) >= int(e.UnsoldPlaces(area)) && len(e.Lots()) == 0 {
			o.sellTo(now, f, n, o.uncapturedIn(f.event, listing.Seat))
		}
	case e.Status(listing.Seat) == inventory.Booked:
		hold, _ := e.HoldInfo(e.Owner(listing.Seat))
		o.sellTo(now, f, n, hold.Booking)
	case len(otherListings) > 0: // the seat was bought, and given back once more
		o.sellTo(now, f, n, f.resale.get(otherListings[0]).Booking)
	}
}

func (o *Office) uncapturedIn(event, place uint32) uint32 {
	e := o.seats.Event(event)
	isPlace := func(code uint32) bool { return TicketPlace(code) == place }
	for record := e.Bookings(); record > 0; record-- {
		if o.isBooked(event, record) && slices.ContainsFunc(e.BookingSeats(record), isPlace) && o.mayBeUncaptured(event, record) {
			return record
		}
	}
	return 0
}

func (t *resale) refuseAwaiting(records []uint32, out *shard.Result) error {
	for _, n := range records {
		r := t.get(n)
		if r.Buyer == 0 {
			continue
		}

		conflict := inventory.Conflict{Seat: r.Seat, Status: inventory.Booked}
		if area, _, inArea := inventory.SplitCode(r.Seat); inArea {
			conflict = inventory.Conflict{Seat: inventory.AreaCode(area, 0), Status: inventory.Held}
		}
		out.Conflicts = append(out.Conflicts, conflict)
		return inventory.ErrSeatsUnavailable
	}
	return nil
}

func (o *Office) checkAwaiting(f *file, e *inventory.Event) error {
	for _, buyer := range slices.Sorted(maps.Keys(f.resale.awaiting)) {
		if !hasBooking(e, buyer) || !o.mayBeUncaptured(f.event, buyer) {
			return fmt.Errorf("resales %v await the payment of booking %d, which is not open", f.resale.awaiting[buyer], buyer)
		}
	}
	return nil
}

// SettleResales ends the wait of listings for a buyer whose payment is in another group. The leader proposes it once that payment
// is captured, or the buyer's record here is cancelled. It is idempotent.
type SettleResales struct{ Event, Buyer uint32 }

var opSettleResales = opcode.Define[SettleResales](opcode.Op{Number: 47, Since: shard.CapturedResaleVersion, Office: true})

func (*SettleResales) Op() *opcode.Op { return opSettleResales }

// Fields implements [fields.Value].
func (c *SettleResales) Fields(f *fields.Fields) {
	f.U32(&c.Event)
	f.U32(&c.Buyer)
}

func (c *SettleResales) apply(o *Office, now int64, out *shard.Result) {
	switch e := o.find(c.Event, out); {
	case e == nil:
	case !hasBooking(e, c.Buyer) || !o.isPaidElsewhere(c.Event, c.Buyer):
		out.Err = inventory.ErrUnknownBooking
	default:
		o.settleResales(now, c.Event, c.Buyer)
	}
}

// ResalesPaidElsewhere returns a command for each buyer whose payment in another group is awaited. Read-only.
func (o *Office) ResalesPaidElsewhere() (all []SettleResales) {
	for f := range o.inMemory() { // a file with such listings is not evicted
		if len(f.resale.awaiting) == 0 {
			continue
		}
		for _, buyer := range slices.Sorted(maps.Keys(f.resale.awaiting)) {
			if o.isPaidElsewhere(f.event, buyer) {
				all = append(all, SettleResales{f.event, buyer})
			}
		}
	}
	return all
}
