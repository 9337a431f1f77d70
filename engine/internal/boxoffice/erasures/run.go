package erasures

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/internal/boxoffice/bookings"
	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/audit"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/group"
	"github.com/usherhq/usher/waitroom"
)

// cluster is what an erasure is applied to: the replicas of a running engine, or the state machines of a restore.
type cluster interface {
	viewDirectory(func(*directory.Directory)) error
	viewOffice(group int, f func(*boxoffice.Office)) error
	viewRooms(group int, f func(*waitroom.Rooms)) error
	auditOutbox(ctx context.Context, group int) (audit.Outbox, error)
	// pin and pinRoom keep an event or a waiting room in memory until release is called.
	pin(at eventRef) (release func())
	pinRoom(group int, room uint32) (release func())
	// catchUp waits until the views show everything that the group has acknowledged.
	catchUp(ctx context.Context, group int) error
	// commit applies a command, and waits until the views show it. Calls may be concurrent.
	commit(ctx context.Context, group int, c command.Command) error
	isRestore() bool
}

type eventRef struct {
	group int
	event uint32
}

// run is one attempt to apply an erasure. What it has done stays done, so the next attempt just searches again.
type run struct {
	cluster
	*subject
	progress directory.AdvanceErasure

	events map[eventRef]string // the ids of the events in the erasure's venues
	erased map[record]bool
	noted  map[directory.ErasedRecord][]uint64 // the tags of the notes of earlier attempts, by untagged record
}

const directoryGroup = 0

// record is a hold or a booking.
type record struct {
	eventRef
	booking bool
	number  uint32
}

func (at eventRef) holdRecord(number uint32) record { return record{eventRef: at, number: number} }

func (at eventRef) bookingRecord(number uint32) record {
	return record{eventRef: at, booking: true, number: number}
}

// apply takes an erasure as far as it can go. now is the directory's time, in unix ms.
func apply(ctx context.Context, target cluster, k key, erasure *directory.Erasure, now int64) error {
	r := &run{cluster: target, subject: newSubject(k, &erasure.ErasureSpec), events: make(map[eventRef]string), erased: make(map[record]bool), noted: notedTags(erasure)}
	r.progress = directory.AdvanceErasure{ID: erasure.ID, Erased: erasure.Erased, Found: erasure.Found, Payments: slices.Clone(erasure.Payments)}

	var err error
	if !erasure.Erased {
		err = r.eraseState(ctx)
		foundNothing := err == nil && len(r.erased) == 0
		if foundNothing && r.takesNotes() {
			// An empty note tells a later restore that this erasure took notes, and found nothing.
			err = r.commit(ctx, directoryGroup, &directory.NoteErased{ID: erasure.ID})
		}
		r.progress.Erased = err == nil
	}
	if err == nil {
		mustPurge := now >= erasure.PurgeAt()
		err = r.endPayments(ctx, mustPurge)
	}

	// Save any progress, even after an error.
	if p := &r.progress; p.Erased == erasure.Erased && p.Found == erasure.Found && slices.Equal(p.Payments, erasure.Payments) {
		return err
	}
	return errors.Join(err, r.saveProgress(ctx))
}

func (r *run) saveProgress(ctx context.Context) error {
	saved := r.progress
	saved.Payments = slices.Clone(saved.Payments)
	return r.commit(ctx, directoryGroup, &saved)
}

// eraseState erases in all groups. An error in one does not stop the others. r.Until has each group's cutoff.
func (r *run) eraseState(ctx context.Context) error {
	errs := make([]error, len(r.Until))
	events := make([][]eventRef, len(r.Until))
	for g := 1; g < len(r.Until); g++ { // list all groups' events before erasing any, because a booking can span groups
		events[g], errs[g] = r.listEvents(ctx, g)
	}

	// A guest has another holder id at each venue, so the subject must know all venues.
	for _, id := range r.events {
		r.addVenue(access.VenueOf(id))
	}
	for g := 1; g < len(r.Until); g++ {
		if errs[g] == nil {
			errs[g] = r.eraseGroup(ctx, g, events[g])
		}
		if errs[g] == nil {
			errs[g] = r.emptyOutbox(ctx, g)
		}
		if errs[g] != nil {
			errs[g] = fmt.Errorf("group %d: %w", g, errs[g])
		}
	}
	errs[directoryGroup] = r.redactAudit(ctx)
	return errors.Join(errs...)
}

func (r *run) listEvents(ctx context.Context, g int) (search []eventRef, err error) {
	if err := r.catchUp(ctx, g); err != nil {
		return nil, err
	}
	err = r.viewOffice(g, func(o *boxoffice.Office) {
		for no := range uint32(o.Seats().Events()) {
			if id := o.Seats().Facts(no).ID; r.hasVenueOf(id) {
				r.events[eventRef{g, no}] = id
			}
			if r.searches(eventRef{g, no}) {
				search = append(search, eventRef{g, no})
			}
		}
	})
	return search, err
}

func (r *run) hasVenueOf(eventID string) bool {
	return len(r.Venues) == 0 || slices.Contains(r.Venues, access.VenueOf(eventID))
}

// searches reports whether the erasure scans an event. The erasure of an event scans only that event, but still follows bundles
// into the others at its venues.
func (r *run) searches(at eventRef) bool {
	id, ok := r.events[at]
	if r.Kind == directory.OfEvent {
		return ok && id == r.EventID
	}
	return ok
}

// eraseGroup erases the person in a group's events. Unpaid orders go first, before the bookings that they may become.
func (r *run) eraseGroup(ctx context.Context, g int, events []eventRef) error {
	if err := r.settleImports(ctx, g); err != nil {
		return err
	}
	if err := r.eraseCheckouts(ctx, g); err != nil {
		return err
	}
	for _, at := range events {
		if err := r.eraseEvent(ctx, at); err != nil {
			return err
		}
	}
	if err := r.eraseOtherReasons(ctx, g); err != nil {
		return err
	}
	if err := r.eraseContacts(ctx, g, events); err != nil {
		return err
	}
	return r.eraseInvitations(ctx, g, events)
}

// settleImports turns the imports that were reserved before the erasure into bookings, which the search finds, or ends them.
func (r *run) settleImports(ctx context.Context, g int) error {
	var open []boxoffice.OpenImport
	if err := r.viewOffice(g, func(o *boxoffice.Office) { open = o.OpenImports() }); err != nil {
		return err
	}
	log := bookings.ImportLog{View: r.viewOffice, Commit: r.commit}
	for _, attempt := range open {
		if attempt.First > r.Until[g] {
			continue
		}
		if err := log.GiveUp(ctx, attempt.ImportAttempt, g); err != nil {
			return err
		}
	}
	return nil
}

// endPayments stops tracking the payments whose provider options, which may contain personal data, are gone. With force, it
// erases the remaining options.
func (r *run) endPayments(ctx context.Context, force bool) error {
	var open []directory.CheckoutAt
	for _, at := range r.progress.Payments {
		var c shard.CheckoutInfo
		if err := r.viewOffice(int(at.Group), func(o *boxoffice.Office) { c, _ = o.Seats().Checkout(at.Number) }); err != nil {
			return err
		}
		if len(c.Options) == 0 {
			continue
		}
		if !force {
			open = append(open, at)
		} else if err := r.commit(ctx, int(at.Group), &group.Erase{Items: []group.EraseItem{{Kind: group.EraseOptions, Number: at.Number}}}); err != nil {
			return err
		}
	}
	r.progress.Payments = open
	return nil
}

// erase commits items in order, in commands that delay sales by about a millisecond each.
func (r *run) erase(ctx context.Context, at eventRef, items []group.EraseItem) error {
	for some := range slices.Chunk(items, group.MaxErase) {
		if err := r.commit(ctx, at.group, &group.Erase{Event: at.event, Items: some}); err != nil {
			return err
		}
		for _, it := range some {
			r.count(at, it)
		}
	}
	return nil
}

// count remembers erased holds and bookings for the search of the audit log. It leaves counting bookings to commitAll, since not
// every booking record is visible to callers.
func (r *run) count(at eventRef, it group.EraseItem) {
	switch found := &r.progress.Found; it.Kind {
	case group.EraseHold:
		r.erased[at.holdRecord(it.Number)] = true
		found.Holds++
	case group.EraseBooking, group.EraseReference:
		r.erased[at.bookingRecord(it.Number)] = true
	case group.EraseParty, group.EraseContact:
		found.Parties++
	case group.EraseInvitation, group.EraseInvitationCode:
		found.Invitations++
	}
}
