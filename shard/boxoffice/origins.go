package boxoffice

import (
	"fmt"
	"slices"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/inventory"
)

// A ticket that arrives by an exchange for another night records the sale that it descends from, so that the sale's voucher,
// channel and fees follow it. That origin is stored with the new night, which can therefore be read while the night of the sale
// is evicted. Exchanges from before shard.OriginsVersion have no origin.
//
// A ticket is "live" while it is valid or up for resale.

const maxFeesNote = 32 << 10

// Origin describes the sale of some tickets that have come from another night.
type Origin struct {
	Night   uint8  // the index of the selling night among the booking's parts
	Voucher string // empty if there is none
	Channel string // empty for general sale
	// Fees lists the sale's fees per ticket. It is opaque to the state machine, and empty if the new night charges the same fees.
	Fees    string
	Tickets []Descent

	// Live counts the live Tickets. The state machine sets it, and commands leave it 0.
	Live uint32
}

// Descent links a ticket that has arrived by an exchange to the one originally bought.
type Descent struct {
	Index uint32 // in the TicketList of the new night

	// Sold is 1 + the index of the original ticket in the TicketList of Origin.Night. It is 0 if that ticket was not part of a
	// sale, or if an earlier exchange did not record it.
	Sold uint32

	// These two fields identify an original ticket that a change of a stay has added, in place of Sold.
	AddedOn uint8  // the index of its night among the parts of the booking
	AddedAs uint32 // 1 + its index in that night's TicketList; 0 if there is no such ticket
}

func (d *Descent) list(f *fields.Fields) {
	f.U32(&d.Index)
	f.U32(&d.Sold)
	if d.Sold == 0 {
		fields.Enum(f, &d.AddedOn, shard.MaxItems)
		f.U32(&d.AddedAs)
	}
}

func listOrigins(f *fields.Fields, origins *[]Origin) {
	fields.List(f, origins, MaxTickets, func(f *fields.Fields, o *Origin) {
		fields.Enum(f, &o.Night, shard.MaxItems)
		f.Text(&o.Voucher, MaxVoucher)
		f.Text(&o.Channel, inventory.MaxChannelName)
		f.Text(&o.Fees, maxFeesNote)
		f.U32(&o.Live)
		fields.List(f, &o.Tickets, MaxTickets, func(f *fields.Fields, d *Descent) { d.list(f) })
	})
}

// Origins returns the sales of the tickets that a booking record has received from other nights, and the indexes of those that
// have left. Callers must not change the results. Read-only.
func (o *Office) Origins(event, booking uint32) (received []Origin, departed []uint32) {
	r := o.read(event).paid.of(booking)
	return r.Origins, r.Departed
}

func checkOrigins(origins []Origin, first, end, nights int) error {
	for _, origin := range origins {
		if int(origin.Night) >= nights || int(origin.Live) > len(origin.Tickets) {
			return fmt.Errorf("%d of %d tickets from night %d are live", origin.Live, len(origin.Tickets), origin.Night)
		}
		for _, d := range origin.Tickets {
			if int(d.Index) < first || int(d.Index) >= end {
				return fmt.Errorf("ticket %d has an origin, but has not arrived", d.Index)
			}
			if int(d.AddedOn) >= nights {
				return fmt.Errorf("ticket %d was added on night %d of %d", d.Index, d.AddedOn, nights)
			}
		}
	}
	return nil
}

func (o *Office) recordDepartures(from *ChangeTickets) {
	source := &o.write(from.Event).paid
	left := source.of(from.Booking)
	left.Departed = slices.Clip(left.Departed)
	for _, change := range from.Changes {
		left.Departed = append(left.Departed, change.Index)
	}
	source.store(o.gen, left)
}

func (o *Office) recordOrigins(to *ChangeTickets, origins []Origin) {
	if len(origins) == 0 {
		return
	}
	target := &o.write(to.Event).paid
	arrived := target.of(to.Booking)
	arrived.Origins = slices.Clip(arrived.Origins)
	for _, origin := range origins {
		origin.Live = 0
		arrived.Origins = append(arrived.Origins, origin)
	}
	target.store(o.gen, arrived)
}

// countArrivals must be called when tickets from other nights may have ended, because a voucher's tickets are counted in the
// night of the sale. It is idempotent.
func (o *Office) countArrivals(event, booking uint32) {
	f := o.read(event)
	record := f.paid.of(booking)
	if len(record.Origins) == 0 {
		return
	}

	forResale := make(map[uint32]bool)
	for _, n := range f.resale.openOf(booking) {
		index := f.resale.get(n).Ticket - 1
		forResale[index] = true
	}

	before := record.Origins
	record.Origins = slices.Clone(before)
	for i := range record.Origins {
		origin := &record.Origins[i]
		origin.Live = 0
		for _, d := range origin.Tickets {
			if !record.Tickets.List[d.Index].Ended || forResale[d.Index] {
				origin.Live++
			}
		}
	}
	o.write(event).paid.store(o.gen, record)

	nights := o.seats.BundleOf(event, booking).Parts
	for i, origin := range record.Origins {
		if origin.Voucher == "" || origin.Live == before[i].Live || int(origin.Night) >= len(nights) {
			continue
		}
		night := nights[origin.Night]
		sales := &o.write(night.Event).paid
		sale := sales.of(night.Booking)
		sale.Away = sale.Away + origin.Live - before[i].Live
		sales.store(o.gen, sale)
	}
}

// ticketsOfSale returns how many of the tickets that this night has sold are live, on any night. here is how many live tickets
// the record holds now.
func (r *paidRecord) ticketsOfSale(here uint32) uint32 {
	for _, origin := range r.Origins {
		here -= min(origin.Live, here)
	}
	return here + r.Away
}
