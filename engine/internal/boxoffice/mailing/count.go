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

// This file limits the mail that visitors can cause without paying, such as sign-in codes and free tickets, so that nobody can use Usher
// to flood a mailbox. Messages are counted in the log, per "network" (an IPv4 address or an IPv6 prefix) and per recipient.
// shard/boxoffice/mail_counts.go keeps the counts.

// CountRequest counts a code or a link that a visitor at an IP address asks for. The error is guest.ErrNetworkLimit, or the error of
// ctx.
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

// smtpTryLater is the SMTP reply code with which Usher itself defers a message, so that it is retried.
const smtpTryLater = 450

// sendCounted sends a message that a guest, a buyer without an account, has caused. by is the "mark" that the guest's records carry to
// identify the guest's network. Past a limit the message is deferred, so a real buyer gets it late and does not lose it.
func (s *Service) sendCounted(ctx context.Context, m *mail.Message, by network.Mark) error {
	err := s.count(ctx, by.Network(), m.To, m.ID)
	if errors.Is(err, network.ErrMail) {
		return &mail.RejectedError{Code: smtpTryLater, Reason: "Usher defers it, because its buyer's network has caused too much mail today"}
	}
	if err != nil {
		return err
	}
	return s.send(ctx, m)
}

// count counts a message against a network, unless the network is unknown. The count is stored in one Raft group. If that group is halted
// or has no quorum, the message goes uncounted, so that the failure does not stop the mail of other groups. The only errors are therefore
// network.ErrMail, for a limit that is reached, and the error of ctx.
func (s *Service) count(ctx context.Context, id network.ID, to, messageID string) error {
	if id == 0 {
		return nil
	}
	set := s.Catalog.Replicas
	secret, err := guests.EnsureSecret(ctx, set, s.Wall())
	if err != nil {
		return ctx.Err()
	}
	// The log stores only a keyed hash of the mailbox.
	recipient := guests.Person(secret, mail.Mailbox(to))
	group := 1 + int(id)%(set.Groups()-1) // one Raft group counts all mail of a network; group 0, the directory, counts none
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

// causedBy decides whether a message about a booking counts against the mail limits. If so, it returns the booking's mark, which
// identifies the network of the guest who made the booking. It returns 0 if the booking was paid for, or if the organizer caused the
// message.
func (b *booking) causedBy(kind mail.Kind) network.Mark {
	paidLater := b.order.Amount != nil && b.order.Amount.Amount > 0 // for a move to better seats
	eventChanged := kind == mail.EventCancelled || kind == mail.EventPostponed || b.onlyZoneChanged()
	if paidLater || eventChanged || b.isFromStaff() {
		return 0
	}
	return b.log.Mark
}
