package engine

import (
	"context"
	"errors"
	"time"

	"github.com/usherhq/usher/engine/internal/boxoffice/mailing"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/guests"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/engine/mail"
	"github.com/usherhq/usher/shard/network"
	"github.com/usherhq/usher/waitroom"
)

// A ballot is a waiting room whose admissions last long enough for an e-mail to be read. The log announces them in the feed, from
// which webhooks and mail are made.

// QueueAdmission is the FeedItem.News of queue.admitted: the turn of a holder who has given JoinRequest.Email. The feed shows it
// only until the admission ends. It has neither the queue ticket nor the admission token, because a reader of the feed may have
// no permission to buy.
type QueueAdmission struct {
	EventID  string `json:"event_id"` // of the hold, or else the first wanted event that had something left
	HolderID string `json:"holder_id"`
	Email    string `json:"email"`
	Language string `json:"language,omitempty"`

	Channel      string       `json:"channel,omitempty"` // this field and the next three are as in Place
	HoldID       string       `json:"hold_id,omitempty"`
	NoHold       NoHoldReason `json:"no_hold_reason,omitempty"`
	TypesDropped bool         `json:"types_dropped,omitempty"`
	ExpiresAt    time.Time    `json:"expires_at"`
}

// confirmedAddress returns the confirmed e-mail address in a guest's token. It returns "" if no mail would be sent, so that no
// address is stored without need.
func (e *instance) confirmedAddress(ctx context.Context, ref *catalog.Event, holder string) string {
	if !guests.IsConfirmed(holder) {
		return ""
	}
	sellsByBallot := ref.Settings.IsBallot() && !ref.Settings.WaitingRoom.Standalone
	sendsMail := ref.Settings.MailTo != MailToNobody && e.cfg.Mail != nil
	if !sellsByBallot || !sendsMail {
		return ""
	}
	if caller := identityFrom(ctx); caller.IsGuest() && caller.Holder == holder {
		return caller.Email
	}
	return ""
}

type announcedAdmission struct {
	QueueAdmission
	ticket     string
	hold       uint32 // made by the admission, or 0
	guaranteed uint32 // places kept for the holder
	mark       network.Mark
}

// announced returns the admission that has the number about in a feed entry, or nil if it has ended or its address was erased.
func (e *instance) announced(ctx context.Context, ref *catalog.Event, about uint32) (*announcedAdmission, error) {
	var ticketRef waitroom.TicketRef
	var contact *waitroom.Contact
	var ticket waitroom.TicketInfo
	group := e.replicas.Reader(ref.Group)
	now := group.Now()
	if err := group.ViewRooms(func(rooms *waitroom.Rooms) {
		var ok bool
		ticketRef, ok = rooms.Announced(ref.No, about)
		_, evicted := rooms.Archived(ticketRef.Room) // an evicted room admits nobody
		if !ok || evicted {
			return
		}
		contact = rooms.Room(ticketRef.Room).Contact(ticketRef.Ticket)
		ticket, _ = rooms.Room(ticketRef.Room).Ticket(ticketRef.Ticket, now)
	}); err != nil {
		return nil, err
	}
	if contact == nil || ticket.Deadline <= now {
		return nil, nil
	}

	room, err := e.queues.RoomByNumber(ctx, ref.Group, ticketRef.Room)
	if err != nil {
		return nil, err
	}
	admission := &announcedAdmission{ticket: room.TicketID(ticketRef.Ticket), hold: ticket.Offer.Hold, guaranteed: ticket.Guaranteed, mark: ticket.Mark, QueueAdmission: QueueAdmission{
		EventID: ref.ID, HolderID: contact.Holder, Email: contact.Email, Language: contact.Language,
		Channel: room.Channel, NoHold: noHoldReasons[ticket.Offer.Miss], TypesDropped: ticket.Offer.TypesLost, ExpiresAt: unixMilli(ticket.Deadline),
	}}
	if admission.hold != 0 {
		admission.HoldID = ref.HoldID(admission.hold)
	}

	// The admission is of no use once the sale has ended.
	return admission, txn.Local(ctx, ref, func(v txn.View) error {
		if end := admission.saleEnd(v); end != 0 && end < ticket.Deadline {
			admission.ExpiresAt = unixMilli(end)
		}
		return nil
	})
}

// saleEnd returns when the admission stops being of use, in unix ms, or 0 for never. Without a hold, an admission for a presale
// that ends before the general sale begins is of use only until that end.
func (a *announcedAdmission) saleEnd(v txn.View) int64 {
	for _, presale := range v.Settings.StoredPresales() {
		endsEarly := v.Now < presale.Until && presale.Until < v.Settings.Onsale()
		if presale.Channel == a.Channel && a.hold == 0 && endsEarly {
			return presale.Until
		}
	}
	return v.Head().OffsaleAt()
}

// mailTurn implements mailing.Service.Turn. It returns nil if the admission has ended.
func (e *instance) mailTurn(ctx context.Context, ref *catalog.Event, about uint32) (*mailing.Turn, error) {
	message, err := mailing.AboutEvent(ctx, ref, mail.QueueAdmitted) // first, because it waits until the replica is current
	if err != nil {
		return nil, err
	}
	admission, err := e.announced(ctx, ref, about)
	if admission == nil {
		return nil, err
	}

	message.To = admission.Email
	message.Language = admission.Language
	message.NoHoldReason = string(admission.NoHold)
	message.ExpiresAt = admission.ExpiresAt
	message.Guaranteed = int(admission.guaranteed)
	if admission.hold != 0 {
		err = addHeldPlaces(ctx, message, ref, admission)
	}
	message.ExpiresAt = message.ExpiresAt.In(message.Event.StartsAt.Location())
	return &mailing.Turn{Ticket: admission.ticket, Holder: admission.HolderID, Mark: admission.mark, Message: message}, err
}

func addHeldPlaces(ctx context.Context, message *mail.Message, ref *catalog.Event, admission *announcedAdmission) error {
	hold, seats, err := readHold(ctx, ref, admission.hold)
	if errors.Is(err, ErrUnknownHold) { // it ended over a day ago
		return nil
	}
	if err != nil || hold.Status != HoldHeld {
		return err
	}
	message.Event.Tickets = mailing.DescribeHeld(ref, seats)
	message.Quantity = len(message.Event.Tickets)
	message.TypesDropped = admission.TypesDropped
	message.ExpiresAt = hold.ExpiresAt
	if hold.Amount.Currency != "" {
		message.Amount = &hold.Amount
	}
	return nil
}
