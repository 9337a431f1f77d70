package boxoffice

import (
	"slices"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/opcode"
)

// WriteOff makes a cancellation, and takes the places that it frees out of their areas. Both happen in one command, because a waiting
// list is served after each command, and would get a broken unit.
type WriteOff struct {
	// Exactly one of these is the cancellation.
	Whole   *shard.CancelSeats // without Seats
	Tickets *ChangeTickets
	Nights  *ChangeNights

	Reason, By string // as in Adjust
}

var opWriteOff = opcode.Define[WriteOff](opcode.Op{Number: 123, Since: StockVersion, Office: true})

func (*WriteOff) Op() *opcode.Op { return opWriteOff }

// MinVersion implements [opcode.Versioned].
func (c *WriteOff) MinVersion() uint32 {
	if c.Whole != nil && c.Whole.IfStamp != 0 {
		return shard.StampVersion
	}
	return 0
}

// RequestKey implements [shard.Keyed].
func (c *WriteOff) RequestKey() (uint32, *inventory.Key) {
	event, _, key := c.Subject()
	return event, key
}

// Subject returns the booking and the idempotency key of the cancellation. The key is nil if there is no cancellation.
func (c *WriteOff) Subject() (event, booking uint32, key *inventory.Key) {
	switch {
	case c.Whole != nil:
		return c.Whole.Event, c.Whole.Booking, &c.Whole.Key
	case c.Tickets != nil:
		return c.Tickets.Event, c.Tickets.Booking, &c.Tickets.Key
	case c.Nights != nil:
		return c.Nights.Event, c.Nights.Booking, &c.Nights.Key
	}
	return 0, 0, nil
}

// Fields implements [fields.Value].
func (c *WriteOff) Fields(f *fields.Fields) {
	fields.Optional(f, &c.Whole, func(whole *shard.CancelSeats, f *fields.Fields) {
		f.Limit(len(whole.Seats) == 0)
		f.U32(&whole.Event)
		f.U32(&whole.Booking)
		f.I64(&whole.Keep)
		fields.List(f, &whole.KeepByNight, shard.MaxItems, (*fields.Fields).I64)
		key(f, &whole.Key)
	})
	fields.Optional(f, &c.Tickets, func(tickets *ChangeTickets, f *fields.Fields) { listNight(f, tickets) })
	fields.Optional(f, &c.Nights, func(nights *ChangeNights, f *fields.Fields) {
		f.Limit(nights.Booking != 0) // as in listNight, the length must not be trimmed
		f.Nested(nights, opcode.MaxBytes)
	})
	f.Text(&c.Reason, inventory.MaxReasonLen)
	f.Text(&c.By, shard.MaxByLen)
	if c.Whole != nil {
		f.U64(&c.Whole.IfStamp)
	}
}

// WrittenOffVersion is the cluster version from which a booking remembers that a WriteOff has ended it.
const WrittenOffVersion = 20

// apply fails with inventory.ErrBadRequest unless MayWriteOff, and with ErrBookingCancelled if IsRestocked. A retry writes nothing off.
func (c *WriteOff) apply(o *Office, now int64, out *shard.Result) {
	event, booking, key := c.Subject()
	if !c.onlyCancels() {
		out.Err = inventory.ErrBadRequest
		return
	}
	if o.find(event, out) == nil || o.seats.Replay(now, event, key, out) || o.RecallKey(event, key, out) {
		out.Event = event
		return
	}
	switch {
	case !o.seats.BookingIsShown(event, booking):
		out.Err = inventory.ErrUnknownBooking
		return
	case !o.MayWriteOff(event, booking):
		out.Err = inventory.ErrBadRequest
		return
	case o.seats.Version() >= WrittenOffVersion && o.IsRestocked(event, booking):
		out.Err = ErrBookingCancelled
		return
	}

	var before []soldPlaces
	for _, part := range o.recordsOf(event, booking) {
		before = append(before, o.soldPlaces(part)...)
	}
	switch {
	case c.Whole != nil:
		o.seats.Apply(now, c.Whole, out)
	case c.Tickets != nil:
		c.Tickets.apply(o, now, out)
	default:
		c.Nights.apply(o, now, out)
	}

	for _, part := range o.recordsOf(event, booking) {
		record := Adjustment{Reason: c.Reason, By: c.By}
		for _, sold := range before {
			if sold.record == part {
				record.Deltas = o.appendFreed(record.Deltas, sold)
			}
		}
		if len(record.Deltas) > 0 {
			o.adjust(now, part.event, record)
			o.noteWriteOff(part)
		}
	}
	out.Version = o.seats.Event(event).Version()
}

func (o *Office) noteWriteOff(record bookingRef) {
	if len(o.bookedSeats(record)) > 0 || o.seats.Version() < WrittenOffVersion {
		return
	}
	paid := &o.write(record.event).paid
	r := paid.of(record.booking)
	r.WrittenOff = true
	paid.store(o.gen, r)
}

// IsWrittenOff reports whether a WriteOff has taken the last places of a booking record. Read-only.
func (o *Office) IsWrittenOff(event, booking uint32) bool {
	return o.read(event).paid.of(booking).WrittenOff
}

// IsRestocked reports whether a booking was cancelled without a WriteOff, so that its places went on sale again. MayWriteOff must
// be true. Read-only.
func (o *Office) IsRestocked(event, booking uint32) bool {
	isWrittenOff := func(record bookingRef) bool { return o.IsWrittenOff(record.event, record.booking) }
	return !o.isBooked(event, booking) && !slices.ContainsFunc(o.recordsOf(event, booking), isWrittenOff)
}

func (c *WriteOff) onlyCancels() bool {
	takes := func(night ChangeTickets) bool { return night.Action != ActionCancel }
	switch {
	case c.Whole != nil:
		return c.Tickets == nil && c.Nights == nil
	case c.Tickets != nil:
		return c.Nights == nil && !takes(*c.Tickets)
	}
	return c.Nights != nil && c.Nights.To == nil && c.Nights.Stay == nil && !slices.ContainsFunc(c.Nights.Nights, takes)
}

// MayWriteOff reports whether a booking, which must exist, has only places in areas, and all of them in this group. Read-only.
func (o *Office) MayWriteOff(event, booking uint32) bool {
	if bundle := o.seats.BundleOf(event, booking); bundle.Number != 0 && !bundle.InOneGroup() {
		return false
	}
	return !slices.ContainsFunc(o.recordsOf(event, booking), func(part bookingRef) bool {
		seats := o.seats.Event(part.event).BookingSeats(part.booking)
		return len(seats) > 0 && seats[0] < inventory.AreaCode(0, 0) // seats come first
	})
}

// recordsOf returns the records of a booking that is wholly in this group, except those of deleted events.
func (o *Office) recordsOf(event, booking uint32) (records []bookingRef) {
	bundle := o.seats.BundleOf(event, booking)
	if bundle.Number == 0 {
		return []bookingRef{{event, booking}}
	}
	for _, part := range bundle.Parts {
		if !o.seats.Deleted(part.Event) {
			records = append(records, bookingRef{part.Event, part.Booking})
		}
	}
	return records
}

// soldPlaces is what a booking record has in one area before its cancellation.
type soldPlaces struct {
	record       bookingRef
	area, places uint32
	channel      string // the channel that some of the places came from, or ""
	channelFree  uint32 // the free places of that channel in the area
}

func (o *Office) soldPlaces(record bookingRef) (sold []soldPlaces) {
	e := o.seats.Event(record.event)
	for _, code := range o.bookedSeats(record) {
		area, places, _ := inventory.SplitCode(code)
		_, channel := e.PlacesOfChannel(e.Booking(record.booking).Hold, area)
		sold = append(sold, soldPlaces{record, area, places, channel, e.ChannelPlaces(area, channel)})
	}
	return sold
}

// bookedSeats returns nil for a cancelled record, which still lists its last seats.
func (o *Office) bookedSeats(record bookingRef) []uint32 {
	if !o.isBooked(record.event, record.booking) {
		return nil
	}
	return o.seats.Event(record.event).BookingSeats(record.booking)
}

// appendFreed appends the delta that writes off the freed places. Places that have returned to their channel leave it again, so
// that the channel loses them, and not the general sale.
func (o *Office) appendFreed(deltas []AreaDelta, sold soldPlaces) []AreaDelta {
	freed := sold.places - inventory.PlacesIn(o.bookedSeats(sold.record), sold.area)
	if freed == 0 {
		return deltas
	}
	e := o.seats.Own(sold.record.event)
	if returned := min(freed, e.ChannelPlaces(sold.area, sold.channel)-sold.channelFree); returned > 0 {
		e.ReleasePlaces([]uint32{inventory.AreaCode(sold.area, returned)}, inventory.Label{Channel: sold.channel})
	}
	return append(deltas, AreaDelta{Area: sold.area, Delta: -int64(freed)})
}
