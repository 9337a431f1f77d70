package erasures

import (
	"context"
	"slices"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/dispute"
	"github.com/usherhq/usher/shard/group"
)

// eraseReasonsOfBookings erases the reasons of chargebacks, which are free text and may name the buyer. It runs before the
// bookings are erased, so that each booking's last entry in the feed is booking.changed.
func (f *findings) eraseReasonsOfBookings(ctx context.Context) error {
	if len(f.bookings)+len(f.mentions) == 0 {
		return nil
	}
	isEvent := func(at eventRef) bool { return at == f.at }
	return f.eraseReasons(ctx, f.at.group, isEvent, func(_ *shard.State, d *dispute.Record) bool {
		return slices.ContainsFunc(f.bookings, func(it group.EraseItem) bool { return it.Number == d.Booking }) ||
			slices.ContainsFunc(f.mentions, func(m mention) bool { return m.attends && m.Booking == d.Booking })
	})
}

func (r *run) eraseOtherReasons(ctx context.Context, g int) error {
	return r.eraseReasons(ctx, g, r.searches, func(s *shard.State, d *dispute.Record) bool {
		return r.isIn(d.Reason) || isErased(s.Event(d.Event).BookingHolder(d.Booking))
	})
}

func (r *run) eraseReasons(ctx context.Context, g int, events func(eventRef) bool, selected func(*shard.State, *dispute.Record) bool) error {
	var withReason []dispute.Report
	err := r.viewOffice(g, func(o *boxoffice.Office) {
		for _, d := range o.Seats().Disputes().All() {
			hasReason := d.Reason != "" && d.Reason != dispute.ErasedReason
			if hasReason && d.Booking != 0 && events(eventRef{g, d.Event}) {
				withReason = append(withReason, d.Report)
			}
		}
	})

	for len(withReason) > 0 && err == nil {
		var cmd *shard.RecordDispute
		release := r.pin(eventRef{g, withReason[0].Event})
		err = r.viewOffice(g, func(o *boxoffice.Office) { // one dispute per lock, since selected may have to load an evicted event
			number, d := o.Seats().Disputes().Find(withReason[0].Payment, withReason[0].ID) // number is 0 if the dispute is gone
			if number != 0 && d.Reason != dispute.ErasedReason && selected(o.Seats(), &d) {
				d.Reason = dispute.ErasedReason
				cmd = &shard.RecordDispute{Report: d.Report}
			}
		})
		release()
		if cmd == nil {
			withReason = withReason[1:]
		} else {
			// The candidate stays in the list and is read again, because the log ignores the command if the dispute was closed meanwhile.
			err = r.commit(ctx, g, cmd)
		}
	}
	return err
}
