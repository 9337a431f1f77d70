package mailing

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/binary"
	"errors"
	"net/netip"

	"github.com/usherhq/usher/engine/guest"
	"github.com/usherhq/usher/engine/internal/core/guests"
	"github.com/usherhq/usher/engine/mail"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/network"
)

// CountRequest counts a code or a link that a visitor asks for, so that nobody can use Usher to flood a mailbox. The error is
// guest.ErrNetworkLimit, or that of ctx.
func (s *Service) CountRequest(ctx context.Context, from netip.Addr, to string) error {
	if !guest.NetworkOf(from).IsValid() {
		return nil
	}
	secret, err := guests.EnsureSecret(ctx, s.Catalog.Replicas, s.Wall())
	if err != nil {
		return ctx.Err() // the message goes uncounted, unless the caller has given up
	}
	return s.count(ctx, guests.NetworkID(secret, from), to, rand.Text())
}

const smtpTryLater = 450

var errNetworkLimit = &mail.RejectedError{Code: smtpTryLater, Reason: "Usher defers it, because its buyer's network has caused too much mail today"}

// sendCounted counts a message against a guest's network, and sends it. Past a limit the message is deferred, so a real buyer
// gets it late and does not lose it.
func (s *Service) sendCounted(ctx context.Context, m *mail.Message, by network.Mark) error {
	err := s.count(ctx, by.Network(), m.To, m.ID)
	if errors.Is(err, network.ErrMail) {
		return errNetworkLimit
	}
	if err != nil {
		return err
	}
	return s.send(ctx, m)
}

// sendAbout is sendCounted for a booking. Past a limit, a buyer whose last message shows outdated tickets gets one more, which has none:
// sendAbout then sets m.LinkOnly. So a network causes at most one such notice for each message with tickets.
func (s *Service) sendAbout(ctx context.Context, b *booking, m *mail.Message) error {
	err := s.sendCounted(ctx, m, b.causedBy(m.Kind))
	if err != errNetworkLimit || !b.wasToldOutdatedTickets() {
		return err
	}
	m.LinkOnly = m.Kind == mail.OrderChanged
	return s.send(ctx, m)
}

// count counts a message in the one group that has all counts of its network. If that group is unavailable, the message goes
// uncounted, so that the mail of other groups continues. The only errors are network.ErrMail and that of ctx.
func (s *Service) count(ctx context.Context, id network.ID, to, messageID string) error {
	if id == 0 {
		return nil
	}
	set := s.Catalog.Replicas
	secret, err := guests.EnsureSecret(ctx, set, s.Wall())
	if err != nil {
		return ctx.Err()
	}
	recipient := guests.Person(secret, mail.Mailbox(to))
	group := 1 + int(id)%(set.Groups()-1)
	_, err = set.Commit(ctx, group, &boxoffice.CountMail{
		Network: id, Recipient: binary.LittleEndian.Uint64(recipient[:]), Message: hash(messageID),
		PerRecipient: uint32(cmp.Or(s.Limits.PerRecipient, guest.DefaultMailPerRecipient)),
		PerNetwork:   uint32(cmp.Or(s.Limits.PerNetwork, guest.DefaultMailPerNetwork)),
	})
	if err == nil || errors.Is(err, network.ErrMail) {
		return err
	}
	return ctx.Err()
}

// causedBy returns the mark of the network that a message counts against, or 0 if the booking was paid for or the organizer
// caused the message.
func (b *booking) causedBy(kind mail.Kind) network.Mark {
	paidLater := b.order.Amount != nil && b.order.Amount.Amount > 0 // for a move to better seats
	eventChanged := kind == mail.EventCancelled || kind == mail.EventPostponed || b.onlyZoneChanged()
	if paidLater || eventChanged || b.isFromStaff() {
		return 0
	}
	return b.log.Mark
}
