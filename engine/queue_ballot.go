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

// This file describes a buyer's admission for the feed and for mail. That is needed in a ballot: a waiting room whose admissions
// last long enough for an e-mail to be read, so that buyers need not watch the line. The log announces such an admission, a buyer's
// turn, with an entry in the feed.

// QueueAdmission is the FeedItem.News of queue.admitted: the turn of a holder who has given JoinRequest.Email. The feed has it only
// while it lasts. It lacks the queue ticket and the admission token, since readers of the feed may have no permission to buy.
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

// confirmedAddress returns where to announce the turn of a guest who joins without an address: the one in their token. It returns ""
// if no mail would be sent, so that no address is stored without need. The mail is about tickets, which a standalone room lacks.
func (e *instance) confirmedAddress(ctx context.Context, ref *catalog.Event, holder string) string {
	if !guests.IsConfirmed(holder) {
		return ""
	}
	set := ref.Settings
	sendsMail := set.IsBallot() && !set.WaitingRoom.Standalone && set.MailTo != MailToNobody && e.cfg.Mail != nil
	if !sendsMail {
		return ""
	}
	if caller := identityFrom(ctx); caller.IsGuest() && caller.Holder == holder {
		return caller.Email
	}
	return ""
}

// announcedAdmission is a QueueAdmission with the details that only mail needs.
type announcedAdmission struct {
	QueueAdmission
	ticket     string       // the queue ticket's id
	hold       uint32       // the number of the hold that the admission has made, or 0
	guaranteed uint32       // how many places are kept for the holder
	mark       network.Mark // the network of a guest
}

// announced returns the admission that an entry of the feed is about, as this replica has it. It returns nil if the admission has
// ended, or its address was erased.
func (e *instance) announced(ctx context.Context, ref *catalog.Event, about uint32) (*announcedAdmission, error) {
	// Read the queue ticket and its address.
	var ticketRef waitroom.TicketRef
	var contact *waitroom.Contact
	var t waitroom.TicketInfo
	g := e.replicas.Reader(ref.Group)
	now := g.Now()
	if err := g.ViewRooms(func(rs *waitroom.Rooms) {
		var ok bool
		ticketRef, ok = rs.Announced(ref.No, about)
		if _, archived := rs.Archived(ticketRef.Room); ok && !archived { // nobody is admitted in an evicted room
			contact = rs.Room(ticketRef.Room).Contact(ticketRef.Ticket)
			t, _ = rs.Room(ticketRef.Room).Ticket(ticketRef.Ticket, now)
		}
	}); err != nil || contact == nil || t.Deadline <= now {
		return nil, err
	}

	// Describe the admission.
	room, err := e.queues.RoomByNumber(ctx, ref.Group, ticketRef.Room)
	if err != nil {
		return nil, err
	}
	a := &announcedAdmission{ticket: room.TicketID(ticketRef.Ticket), hold: t.Offer.Hold, guaranteed: t.Guaranteed, mark: t.Mark, QueueAdmission: QueueAdmission{
		EventID: ref.ID, HolderID: contact.Holder, Email: contact.Email, Language: contact.Language,
		Channel: room.Channel, NoHold: noHoldReasons[t.Offer.Miss], TypesDropped: t.Offer.TypesLost, ExpiresAt: unixMilli(t.Deadline),
	}}
	if a.hold != 0 {
		a.HoldID = ref.HoldID(a.hold)
	}

	// The admission is of no use once the sale has ended, so it expires then at the latest.
	return a, txn.Local(ctx, ref, func(v txn.View) error {
		if end := a.saleEnd(v); end != 0 && end < t.Deadline {
			a.ExpiresAt = unixMilli(end)
		}
		return nil
	})
}

// saleEnd returns when the admission stops being of use for an event, in Unix milliseconds, or 0 for never. For a channel's buyer
// without a hold that is the end of the presale, if the general sale has not begun by then. Otherwise it is the end of the sale.
func (a *announcedAdmission) saleEnd(v txn.View) int64 {
	for _, p := range v.Settings.StoredPresales() {
		endsEarly := v.Now < p.Until && p.Until < v.Settings.Onsale()
		if p.Channel == a.Channel && a.hold == 0 && endsEarly {
			return p.Until
		}
	}
	return v.Head().OffsaleAt()
}

// mailTurn returns the message that tells a buyer of their admission, or nil if the admission has ended. It implements
// mailing.Service.Turn.
func (e *instance) mailTurn(ctx context.Context, ref *catalog.Event, about uint32) (*mailing.Turn, error) {
	m, err := mailing.AboutEvent(ctx, ref, mail.QueueAdmitted) // first, because it waits until the replica is current
	if err != nil {
		return nil, err
	}
	a, err := e.announced(ctx, ref, about)
	if a == nil {
		return nil, err
	}

	m.To = a.Email
	m.Language = a.Language
	m.NoHoldReason = string(a.NoHold)
	m.ExpiresAt = a.ExpiresAt
	m.Guaranteed = int(a.guaranteed)
	if a.hold != 0 {
		err = addHeldPlaces(ctx, m, ref, a)
	}
	m.ExpiresAt = m.ExpiresAt.In(m.Event.StartsAt.Location())
	return &mailing.Turn{Ticket: a.ticket, Holder: a.HolderID, Mark: a.mark, Message: m}, err
}

// addHeldPlaces adds an admission's hold to its message, unless the hold has ended.
func addHeldPlaces(ctx context.Context, m *mail.Message, ref *catalog.Event, a *announcedAdmission) error {
	h, seats, err := readHold(ctx, ref, a.hold)
	if errors.Is(err, ErrUnknownHold) { // it ended over a day ago
		return nil
	}
	if err != nil || h.Status != HoldHeld {
		return err
	}
	m.Event.Tickets = heldForMail(ref, seats)
	m.Quantity = len(m.Event.Tickets)
	m.TypesDropped = a.TypesDropped
	m.ExpiresAt = h.ExpiresAt
	if h.Amount.Currency != "" {
		m.Amount = &h.Amount
	}
	return nil
}
