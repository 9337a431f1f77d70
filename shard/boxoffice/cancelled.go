package boxoffice

import (
	"errors"
	"fmt"
	"iter"
	"slices"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/opcode"
)

// An event is cancelled in one entry of the log, which also ends its sale, so that claims need no check of their own. The Step
// command then releases the holds and cancels the bookings, a few at a time, so that other events can sell meanwhile. Package
// engine starts the refunds.
//
// A bundle is cancelled as a whole, by the group that decides it, unless all its nights belong to one series. Then only this
// night is "called off".

// ErrEventCancelled means that an event was cancelled.
var ErrEventCancelled = errors.New("usher: the event was cancelled")

// ErrBookingCancelled means that a booking cannot be moved because it is cancelled. It is also an ErrBookingChanged, and an
// inventory.ErrNotOfBooking.
var ErrBookingCancelled error = bookingCancelled{}

type bookingCancelled struct{}

func (bookingCancelled) Error() string        { return "usher: the booking is cancelled" }
func (bookingCancelled) Unwrap() error        { return ErrBookingChanged }
func (bookingCancelled) Is(target error) bool { return target == inventory.ErrNotOfBooking }

const (
	// MaxReason limits CancelEvent.Reason, in bytes.
	MaxReason       = 500
	cancelledAtOnce = 512
	maxElsewhere    = 1 << 20
	// MaxSeries is the maximum length of CancelEvent.Series, which fits a command.
	MaxSeries = 30_000
)

// CancelEvent cancels an event permanently.
type CancelEvent struct {
	Event  uint32
	Reason string
	// Refund cancels and refunds all bookings. Without it they stay, until they are cancelled singly or the command is sent again
	// with Refund.
	Refund bool

	// Series lists the events of the event's series, ascending. A booking whose events are all in this list loses only this night.
	Series []uint32
}

var opCancelEvent = opcode.Define[CancelEvent](opcode.Op{Number: 3, Since: 8, Office: true})

func (*CancelEvent) Op() *opcode.Op { return opCancelEvent }

// Fields implements [fields.Value].
func (c *CancelEvent) Fields(f *fields.Fields) {
	f.U32(&c.Event)
	f.Text(&c.Reason, MaxReason)
	f.Bool(&c.Refund)
	f.U32s(&c.Series, MaxSeries)
}

// apply accepts a retry: the first reason stays, and Refund may be added.
func (c *CancelEvent) apply(o *Office, now int64, out *shard.Result) {
	e := o.find(c.Event, out)
	if e == nil {
		return
	}
	progress := o.read(c.Event).header.cancellation
	isFirst := progress.At == 0
	addsRefund := c.Refund && !progress.Refund
	if !isFirst && !addsRefund {
		out.Version = e.Version()
		return
	}

	if isFirst {
		progress = cancellation{At: now, Reason: c.Reason, LastHold: e.LastHold()}
	}
	progress.Refund, progress.Series = c.Refund, c.Series
	if c.Refund {
		progress.LastBooking = e.Bookings()
	}
	f := o.write(c.Event)
	f.setCancellation(progress)
	if isFirst {
		o.seats.EndSale(now, c.Event)
		o.publishEnded(now, c.Event, inventory.NewsEventCancelled)
		o.changed = append(o.changed, c.Event)
	}

	o.endCancelled(now, f, cancelledAtOnce)
	out.Version = o.seats.Event(c.Event).Version()
}

type cancellation struct {
	At     int64 // unix ms; 0 if the event is not cancelled
	Reason string
	Refund bool
	// The holds up to DoneHold have been processed, and the work ends at LastHold. With Refund, the same goes for the bookings.
	DoneHold, LastHold       uint32
	DoneBooking, LastBooking uint32
	Elsewhere                []uint32 // bookings that another group must cancel, or has cancelled
	Series                   []uint32
}

func (r *cancellation) list(f *fields.Fields) {
	f.I64(&r.At)
	f.Text(&r.Reason, MaxReason)
	f.Bool(&r.Refund)
	f.U32(&r.DoneHold)
	f.U32(&r.LastHold)
	f.U32(&r.DoneBooking)
	f.U32(&r.LastBooking)
	f.U32s(&r.Elsewhere, maxElsewhere)
	f.U32s(&r.Series, MaxSeries)
}

func (r *cancellation) open() bool {
	return r.DoneHold < r.LastHold || r.DoneBooking < r.LastBooking
}

// KeepsOtherNights reports whether a bundle loses only one night to a CancelEvent with this Series: it is split, or all its
// events are in this group and in the series.
func KeepsOtherNights(series []uint32, b *shard.BundleInfo) bool {
	if b.IsSplit() {
		return true
	}
	isOutsideSeries := func(p shard.Part) bool {
		_, found := slices.BinarySearch(series, p.Event)
		return !found
	}
	return b.InOneGroup() && !slices.ContainsFunc(b.Parts, isOutsideSeries)
}

// CancelsWhole reports whether the cancellation of an event ends a whole bundle, or is about to. Read-only.
func (o *Office) CancelsWhole(event uint32, b *shard.BundleInfo) bool {
	return o.Cancellation(event).Refund && !KeepsOtherNights(o.read(event).header.cancellation.Series, b)
}

func (r *cancellation) check(e *inventory.Event) error {
	if r.At != 0 && !e.SaleOver(r.At) {
		return fmt.Errorf("it was cancelled at %d, and is on sale", r.At)
	}
	isUnknownBooking := func(n uint32) bool { return !hasBooking(e, n) }
	holdsFit := r.DoneHold <= e.LastHold() && r.LastHold <= e.LastHold()
	bookingsFit := r.DoneBooking <= r.LastBooking && r.LastBooking <= e.Bookings()
	if !holdsFit || !bookingsFit || slices.ContainsFunc(r.Elsewhere, isUnknownBooking) {
		return fmt.Errorf("its cancellation is %+v, but it has %d holds and %d bookings", *r, e.LastHold(), e.Bookings())
	}
	return nil
}

func (f *file) cancelled() bool { return f.header.cancellation.At != 0 }

func (f *file) setCancellation(r cancellation) { f.setHeader(header{f.header.settings, r}) }

// IsCancelled reports whether an event was cancelled, without reading the archive. Read-only.
func (o *Office) IsCancelled(event uint32) bool {
	if a := o.slot(event).archived; a != nil {
		return a.cancelled
	}
	return o.read(event).cancelled()
}

// cancelToo schedules the cancellation of a booking that was made after its event was cancelled. That happens if its hold was not
// released yet, or another group had already booked its bundle.
func (f *file) cancelToo(booking uint32) {
	if r := f.header.cancellation; r.Refund && booking > r.LastBooking {
		r.LastBooking = booking
		f.setCancellation(r)
	}
}

// callOffSales calls off the night of sales that were completed after their event's cancellation, even one without Refund. All
// nights of these sales must have been recorded.
func (o *Office) callOffSales(now int64, sales []shard.Sale) {
	for _, s := range sales {
		if KeepsOtherNights(o.read(s.Event).header.cancellation.Series, new(o.seats.BundleOf(s.Event, s.Booking))) {
			o.callOff(now, s.Event, s.Booking)
		}
	}
}

func (o *Office) endCancelled(now int64, f *file, limit int) (done int) {
	progress := f.header.cancellation

	// A long hold, such as a renewal, stays so that it keeps the seats of its other nights. If it is paid later, callOffSales
	// refunds this night.
	stays := func(h inventory.Hold) bool {
		if len(progress.Series) > 0 && h.Paying() && len(h.Seats()) == 0 {
			return true // a hold without seats may carry the payment for a change of another night
		}
		b, _ := o.seats.Bundle(h.Bundle())
		isLong := h.Renewal() || inventory.IsLong(h.Expires()-h.HeldAt())
		return isLong && KeepsOtherNights(progress.Series, &b)
	}
	for ; done < limit && progress.DoneHold < progress.LastHold; done++ {
		progress.DoneHold = o.seats.ReleaseNextUnless(now, f.event, progress.DoneHold, stays)
		if progress.DoneHold == 0 {
			progress.DoneHold = progress.LastHold
		}
	}

	for ; done < limit && progress.DoneBooking < progress.LastBooking; done++ {
		progress.DoneBooking++
		if b := o.seats.BundleOf(f.event, progress.DoneBooking); KeepsOtherNights(progress.Series, &b) {
			o.callOff(now, f.event, progress.DoneBooking)
		} else if !o.seats.CancelAnyBooking(now, f.event, progress.DoneBooking) {
			progress.Elsewhere = append(slices.Clip(progress.Elsewhere), progress.DoneBooking)
		}
	}
	if done > 0 {
		f.setCancellation(progress)
	}
	return done
}

// Cancellation says that an event was cancelled.
type Cancellation struct {
	At     int64 // unix ms; 0 if the event is not cancelled
	Reason string
	Refund bool // all bookings are cancelled and refunded
	Done   bool // no holds or bookings are left to end here; refunds may be in progress
}

// Cancellation returns whether an event was cancelled. Read-only.
func (o *Office) Cancellation(event uint32) Cancellation {
	if !o.IsCancelled(event) {
		return Cancellation{}
	}
	r := &o.headerOf(event).cancellation
	return Cancellation{At: r.At, Reason: r.Reason, Refund: r.Refund, Done: !r.open()}
}

// CancelElsewhere yields the events and bookings that the home groups of their bundles must cancel. Some may be cancelled
// already. Read-only.
func (o *Office) CancelElsewhere() iter.Seq2[uint32, uint32] {
	return func(yield func(uint32, uint32) bool) {
		for f := range o.inMemory() { // a file is archived only when all of them are cancelled
			for _, n := range f.header.cancellation.Elsewhere {
				if !yield(f.event, n) {
					return
				}
			}
		}
	}
}
