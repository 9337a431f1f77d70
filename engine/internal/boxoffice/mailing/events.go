package mailing

import (
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/usherhq/usher/engine/eventspec"
	"github.com/usherhq/usher/engine/internal/boxoffice/renewals"
	"github.com/usherhq/usher/engine/internal/boxoffice/venues"
	"github.com/usherhq/usher/engine/internal/boxoffice/webhooks"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/guests"
	"github.com/usherhq/usher/engine/internal/core/localtime"
	"github.com/usherhq/usher/engine/internal/core/publicid"
	"github.com/usherhq/usher/engine/internal/core/records"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/engine/mail"
	"github.com/usherhq/usher/raftfsm/outcome"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/network"
)

func DescribeEvent(ctx context.Context, ref *catalog.Event) (ev mail.Event, err error) {
	if err = txn.Read(ctx, ref, func(v txn.View) error {
		c := v.Office.Cancellation(v.No)
		s := &v.Settings
		ev = mail.Event{
			EventID: v.ID, Name: s.Name, StartsAt: s.StartsAt.In(localtime.Zone(s.Timezone)), AllDay: s.ShowTime == "",
			Cancelled: c.At != 0, CancelReason: c.Reason, Refunds: c.Refund,
		}
		return nil
	}); err == nil {
		ev.Venue, _, err = venues.Read(ref.Replicas, ref.Settings.VenueID)
	}
	return ev, err
}

func AboutEvent(ctx context.Context, ref *catalog.Event, kind mail.Kind) (*mail.Message, error) {
	ev, err := DescribeEvent(ctx, ref)
	m := &mail.Message{Kind: kind, Event: &ev}
	if err == nil {
		m.Venue, m.Logo, err = venues.Read(ref.Replicas, ref.Settings.VenueID)
	}
	return m, err
}

// offer returns the message for a party on a waiting list, or nil if none is due.
func (s *Service) offer(ctx context.Context, ref *catalog.Event, entry *webhooks.Entry) (*webhooks.Message, error) {
	var party boxoffice.Party
	due := false
	if err := txn.Read(ctx, ref, func(v txn.View) error {
		var exists bool
		party, exists = v.Office.Party(v.No, entry.About)
		hasOffer := exists && party.Status == boxoffice.PartyOffered
		due = hasOffer && party.Contact.Email != "" && getsMail(v.Event, party.Holder)
		return nil
	}); err != nil || !due {
		return nil, err
	}
	m, err := AboutEvent(ctx, ref, mail.WaitlistOffer)
	m.To, m.Language = party.Contact.Email, party.Contact.Language
	m.ExpiresAt = time.UnixMilli(party.Expires).In(m.Event.StartsAt.Location())
	m.Quantity = int(party.Wish.Quantity)
	m.TypesDropped = party.TypesLost
	if err == nil && guests.IsHolder(party.Holder) { // a shop's buyer signs in at the shop
		ciphers := ref.Ciphers.At(party.FirstHold, party.Salt)
		m.Link, err = s.Link(ctx, ciphers.ID(publicid.Party, ref.Group, ref.No, party.Number), m.To)
	}
	if err != nil {
		return nil, err
	}
	return s.unlogged(entry, m, party.Mark), nil
}

// Turn is the admission of a buyer who has left an address. In a ballot, buyers have an hour or more to use it, so they are told
// by mail.
type Turn struct {
	Ticket, Holder string
	Mark           network.Mark
	Message        *mail.Message // without ID and Link
}

func (s *Service) turn(ctx context.Context, ref *catalog.Event, entry *webhooks.Entry) (*webhooks.Message, error) {
	admission, err := s.Turn(ctx, ref, entry.About)
	if err != nil || admission == nil {
		return nil, err
	}
	due := false
	if err := txn.Read(ctx, ref, func(v txn.View) error {
		due = getsMail(v.Event, admission.Holder) && !v.Inventory().SaleOver(v.Now)
		return nil
	}); err != nil || !due {
		return nil, err
	}
	if guests.IsHolder(admission.Holder) {
		admission.Message.Link, err = s.Link(ctx, guests.TurnID(admission.Ticket, admission.Holder, admission.Message.To), admission.Message.To)
		if err != nil {
			return nil, err
		}
	}
	return s.unlogged(entry, admission.Message, admission.Mark), nil
}

func (s *Service) renewal(ctx context.Context, ref *catalog.Event, f *webhooks.Entry) (*webhooks.Message, error) {
	m, err := s.renewalOffer(ctx, ref, f.About-boxoffice.RenewalSubject)
	if m == nil || err != nil {
		return nil, err
	}
	const noGuest = 0 // staff cause renewals, so the message counts against no network
	return s.unlogged(f, m, noGuest), nil
}

func (s *Service) renewalOffer(ctx context.Context, ref *catalog.Event, n uint32) (*mail.Message, error) {
	stored, campaign, err := renewals.Find(ctx, ref, func(o *boxoffice.Office) *boxoffice.Renewal { return o.Renewal(n) })
	if err != nil || stored.Status != boxoffice.RenewalHeld {
		return nil, err
	}
	item, subscriber, err := s.Renewals.Item(ctx, ref.Group, &stored)
	if err == nil {
		ref, err = s.Catalog.ByNumber(ctx, ref.Group, stored.Event)
	}
	if err != nil {
		return nil, err
	}
	canBeOffered := subscriber.Email != "" && item.Link != ""
	if !canBeOffered || ref.Settings.MailTo == eventspec.MailToNobody {
		return nil, nil
	}

	message, err := AboutEvent(ctx, ref, mail.RenewalOffer)
	message.To = subscriber.Email
	message.Name = subscriber.BuyerName
	message.Language = subscriber.Language
	message.Link = item.Link
	message.Event.Tickets = DescribeHeld(ref, stored.Seats)
	message.Quantity = int(inventory.People(stored.Seats))
	message.Amount = item.Amount
	message.Package = DescribePackage(ref, campaign.Package)
	message.TypesDropped = stored.TypesDropped
	message.Missed = min(len(stored.Missed), int(stored.Places)-message.Quantity)
	message.ExpiresAt = localtime.FromLog(stored.Deadline).In(message.Event.StartsAt.Location())
	return message, err
}

// unlogged prepares a message that is not about a booking, so no mail log records it. by is 0 if no guest has caused it.
func (s *Service) unlogged(f *webhooks.Entry, m *mail.Message, by network.Mark) *webhooks.Message {
	m.ID = strings.ReplaceAll(f.ID(), "_", "")
	return &webhooks.Message{ID: f.ID(), Type: string(m.Kind), Event: m.Event.EventID, SendMail: func(ctx context.Context) error { return s.sendCounted(ctx, m, by) }}
}

// queueAffected puts an event's bookings into the feed again if the event's change at feed position seq has made a message due.
// It is safe to repeat, and reports a halted group only at the end.
func (s *Service) queueAffected(ctx context.Context, ref *catalog.Event, seq uint64) (failed error) {
	for n, more := uint32(1), true; more; {
		var candidates []uint32
		if err := txn.Local(ctx, ref, func(v txn.View) error {
			e := v.Inventory()
			for end := min(n+boxoffice.MaxQueuedMail-1, e.Bookings()); n <= end; n++ {
				if mayBeAffected(v, n, seq) {
					candidates = append(candidates, n)
				}
			}
			more = n <= e.Bookings()
			if v.Office.Cancellation(v.No).Refund {
				// Each booking is about to be cancelled, which puts it into the feed anyway.
				candidates = nil
				more = false
			}
			return ctx.Err()
		}); err != nil {
			return err
		}

		candidates = slices.DeleteFunc(candidates, func(n uint32) bool { return knowsNight(ctx, ref, n) })
		if err := s.queueIfDue(ctx, ref, candidates); errors.Is(err, outcome.ErrHalted) {
			failed = err
		} else if err != nil {
			return err
		}
	}
	return failed
}

func mayBeAffected(v txn.View, n uint32, seq uint64) bool {
	b := v.Inventory().Booking(n)
	if b.State != inventory.BookingBooked {
		return false
	}
	if records.IsLaterPart(v.Seats(), v.No, n) { // only the first part tells whether the buyer gets mail
		return true
	}
	// A booking that has changed after seq is later in the feed already.
	return b.Seq < seq && isFollowed(v, n)
}

// queueIfDue puts the bookings with a message due into the feed, a bundle under its first event. If some have a part in a halted
// group, it queues the others before it fails.
func (s *Service) queueIfDue(ctx context.Context, ref *catalog.Event, numbers []uint32) (halted error) {
	var due []records.Ref
	for _, n := range numbers {
		whole, err := records.WholeBooking(ctx, records.Ref{Event: ref, Number: n})
		var b *booking
		if err == nil {
			b, err = s.read(ctx, whole, withoutQRCodes)
		}
		if errors.Is(err, outcome.ErrHalted) {
			halted = err
		} else if err != nil && !errors.Is(err, inventory.ErrUnknownBooking) {
			return err
		}
		if b != nil && b.isDue() && !b.wasRejected() {
			due = append(due, whole)
		}
	}
	for len(due) > 0 {
		first := due[0].Event
		cmd := &boxoffice.QueueMail{Event: first.No}
		for _, b := range due {
			if b.Event.ID == first.ID {
				cmd.Bookings = append(cmd.Bookings, b.Number)
			}
		}
		if _, err := ref.Replicas.Commit(ctx, first.Group, cmd); err != nil {
			return err
		}
		due = slices.DeleteFunc(due, func(b records.Ref) bool { return b.Event.ID == first.ID })
	}
	return halted
}
