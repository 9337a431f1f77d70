package erasures

import (
	"context"
	"slices"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/group"
)

// eraseReasonsOfBookings erases the notes on the chargebacks of the bookings that were found. It runs before these are erased, so
// that the feed's last word on each is booking.changed.
func (f *findings) eraseReasonsOfBookings(ctx context.Context) error {
	if len(f.bookings)+len(f.mentions) == 0 {
		return nil
	}
	return f.eraseReasons(ctx, f.at.group, func(_ *shard.State, d *shard.DisputeRecord) bool {
		return d.Event == f.at.event && (slices.ContainsFunc(f.bookings, func(it group.EraseItem) bool { return it.Number == d.Booking }) ||
			slices.ContainsFunc(f.mentions, func(m mention) bool { return m.attends && m.Booking == d.Booking }))
	})
}

// eraseOtherReasons erases the notes in a group that have the person's address, and those of bookings that were erased earlier.
func (r *run) eraseOtherReasons(ctx context.Context, g int) error {
	return r.eraseReasons(ctx, g, func(s *shard.State, d *shard.DisputeRecord) bool {
		return r.searches(place{g, d.Event}) && (r.isIn(d.Reason) || isErased(s.Event(d.Event).BookingHolder(d.Booking)))
	})
}

// eraseReasons records the selected disputes again, each as it is just then, without its note.
func (r *run) eraseReasons(ctx context.Context, g int, selected func(*shard.State, *shard.DisputeRecord) bool) error {
	var noted []shard.DisputeReport
	err := r.viewOffice(g, func(o *boxoffice.Office) {
		for _, d := range o.Seats().Disputes().All() {
			if d.Booking != 0 && d.Reason != "" && d.Reason != shard.ErasedDisputeReason {
				noted = append(noted, d.DisputeReport)
			}
		}
	})
	for len(noted) > 0 && err == nil {
		var cmd *shard.RecordDispute
		err = r.viewOffice(g, func(o *boxoffice.Office) { // one at a time, since selected may read the archive
			if n, d := o.Seats().Disputes().Find(noted[0].DisputedPayment, noted[0].ID); n != 0 && d.Reason != shard.ErasedDisputeReason && selected(o.Seats(), &d) {
				d.Reason = shard.ErasedDisputeReason
				cmd = &shard.RecordDispute{DisputeReport: d.DisputeReport}
			}
		})
		if cmd == nil {
			noted = noted[1:]
		} else { // it is read again: the log ignores the command if the dispute was closed meanwhile
			err = r.commit(ctx, g, cmd)
		}
	}
	return err
}
