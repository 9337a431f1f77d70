package engine

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/internal/boxoffice/billing"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/guests"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/queue"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/engine/mail"
	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/shard/network"
	"github.com/usherhq/usher/waitroom"
)

// The log knows a buyer as an entrant: the hash of the holder id, with the tier, the wanted nights and the wanted seats. An invitee is
// an entrant with an invitation code, which is empty unless the room needs one.

// JoinRequest asks for a position in the waiting room of an event or of its series.
type JoinRequest struct {
	EventID  string
	HolderID string // 1–128 characters: see CanonicalHolderID
	// Tier is one of the room's tiers; empty: none. The engine does not verify that the holder belongs to
	// it.
	Tier string
	// Nights are the room's events that the holder wants, in order of preference, none twice. Only the
	// order of the first four is kept. Empty means all events in the caller's scope.
	Nights []string
	// Invitation is the code of an invitation. Only rooms with WaitingRoom.InvitedOnly need and read it.
	Invitation string
	// Request, if not nil, makes the admission hold seats. It replaces the request of a holder who waits already.
	Request *SeatRequest
	// ChannelKey or Channel joins the line of a channel, by its key or by its name. A holder can also wait in the general line. The
	// engine does not verify that the holder belongs to Channel, or to Channels.
	ChannelKey, Channel string
	// Channels applies only without ChannelKey and Channel. If one of these channels has a presale that has not ended, the holder
	// joins the line of the channel with the earliest such presale.
	Channels []string
	// Email is the address that gets a message when the holder is admitted, provided that EventSpec.MailTo includes the holder.
	// WaitingRoom.FirstUseSeconds must be above 300. A guest who has confirmed an address must not give a different one. If the call
	// has that guest's token, Email may be left empty. Language is the message's language, as in OrderDetails.
	Email, Language string
	// VisitorAddress is the IP address of a visitor for whom a backend joins. If it is set, the holder counts as an anonymous guest of
	// that address's network, so the event must accept such guests. A guest's own join ignores it.
	VisitorAddress netip.Addr
}

// Join gives the holder a place in the event's waiting room, or returns the place that the holder has. It is safe to
// retry. Concurrent joins share log entries. Errors: *InvalidError, ErrUnknownEvent, ErrNoWaitingRoom, ErrSaleOver,
// ErrRoomClosed, ErrRoomFull, ErrInvitationRequired, ErrInvitationInvalid, ErrInvitationUsed, ErrUnknownChannel,
// ErrTooManyLines, guest.ErrNetworkLimit, those of SetRequest, ErrOverloaded, and consensus errors.
func (eng *Engine) Join(ctx context.Context, r JoinRequest) (Place, error) {
	e := instanceOf(eng)

	// Find the line to join, and the nights at which the caller may buy.
	ref, room, err := e.eventRoom(ctx, r.EventID)
	if err == nil {
		r.Nights, err = e.allowedNights(ctx, ref, &r)
	}
	if err == nil && mayJoinChannel(ref, &r) {
		room, err = e.chooseLine(ctx, ref, room, &r)
	}
	if err != nil {
		return Place{}, err
	}

	emailGiven := r.Email != ""
	if !emailGiven {
		r.Email = e.confirmedAddress(ctx, ref, r.HolderID)
	}
	contact, err := e.contactOf(ctx, ref, &r)
	if err != nil {
		return Place{}, err
	}

	// Convert the request to the log's form.
	entrant, err := e.entrant(ctx, room, &r, nil)
	if err != nil {
		return Place{}, err
	}
	entrant.Mark = markOf(ctx, e.replicas)
	if entrant.Mark == 0 && r.VisitorAddress.IsValid() {
		entrant.Mark = guests.VisitorMark(e.replicas, r.VisitorAddress)
	}

	// Ticket 0 means that the log has rejected the entrant.
	var got waitroom.Joined
	invitee, err := checkedInvitee(ctx, room, entrant, &r)
	if err == nil {
		got, err = room.Join(ctx, invitee)
	}
	if err == nil && got.Ticket == 0 {
		err = whyNoTicket(ctx, room, &invitee)
	}
	e.metrics.Joins(1, countIf(got.New), err)
	if err != nil {
		return Place{}, err
	}

	// The address in a guest's token must not replace one from an earlier join.
	if contact.Email != "" && !emailGiven && !got.New {
		if p, err := e.positionAfterWrite(ctx, room.Room, got.Ticket); err != nil || p.HasEmail {
			return p, err
		}
	}
	if contact.Email != "" {
		if _, err := e.replicas.Commit(ctx, room.Group, &waitroom.SetContact{TicketRef: room.TicketRef(got.Ticket), Contact: contact}); err != nil {
			return Place{}, replicas.AfterSteps(1, err)
		}
	}

	p, err := e.positionAfterWrite(ctx, room.Room, got.Ticket)
	p.New = got.New
	return p, err
}

// allowedNights returns the nights that a request may wait for. An empty result means all events of the room.
func (e *instance) allowedNights(ctx context.Context, ref *catalog.Event, r *JoinRequest) ([]string, error) {
	switch caller := identityFrom(ctx); {
	case caller.IsGuest():
		return e.events.GuestNights(ctx, ref, caller.Holder, r.Nights)
	case r.VisitorAddress.IsValid():
		const anonymous = ""
		return e.events.GuestNights(ctx, ref, anonymous, r.Nights)
	case len(r.Nights) == 0 && caller.Limited():
		sharing, err := e.events.SharingRoom(ctx, ref)
		return nightsInScope(caller, sharing), err
	}
	return r.Nights, nil
}

func nightsInScope(caller *access.Identity, sharing []*catalog.Event) (nights []string) {
	if !slices.ContainsFunc(sharing, func(ref *catalog.Event) bool { return !caller.Reaches(ref.ID) }) {
		return nil
	}
	for _, ref := range sharing {
		if caller.Reaches(ref.ID) {
			nights = append(nights, ref.ID)
		}
	}
	return nights
}

// contactOf returns whom to tell of the admission, or the zero value if there is no address.
func (e *instance) contactOf(ctx context.Context, ref *catalog.Event, r *JoinRequest) (contact waitroom.Contact, err error) {
	contact.Email, err = billing.Email(r.Email)
	if err != nil || contact.Email == "" {
		return contact, err
	}
	if !ref.Settings.IsBallot() {
		return contact, input.Invalid("email", "needs a waiting room with first_use_seconds above 300: a shorter admission may end before its mail is read")
	}
	contact.Language, err = input.Language(r.Language)
	if err == nil {
		contact.Holder, err = CanonicalHolderID(r.HolderID)
	}
	if err == nil {
		err = e.checkOwnAddress(ctx, ref, contact.Holder, contact.Email)
	}
	return contact, err
}

// checkOwnAddress lets a confirmed guest give only the confirmed address.
func (e *instance) checkOwnAddress(ctx context.Context, ref *catalog.Event, holder, email string) error {
	if email == "" || !guests.IsConfirmed(holder) {
		return nil
	}
	errOtherAddress := input.Invalid("email", "must be the address that the guest has confirmed")
	_, err := guests.Verify(ctx, e.replicas, errOtherAddress, func(s *directory.GuestSecret) bool {
		return holder == guests.ConfirmedHolder(s, access.VenueOf(ref.ID), mail.Mailbox(email))
	})
	return err
}

func checkedInvitee(ctx context.Context, room *catalog.Room, entrant waitroom.Entrant, request *JoinRequest) (waitroom.Invitee, error) {
	if !room.Invited {
		return waitroom.Invitee{Entrant: entrant}, nil
	}
	invitee, err := inviteeOf(entrant, request)
	if err != nil {
		return invitee, err
	}
	if err := checkInvitee(ctx, room, &invitee); err != nil || request.Request == nil {
		return invitee, err
	}
	return invitee, input.WithPath("request.", checkInvitedSeats(room.Room, entrant.ID, invitee.Code, request.Request))
}

// checkInvitedSeats rejects a request that the holder's invitations do not allow, which the holder would otherwise learn only
// when admitted.
func checkInvitedSeats(room *queue.Room, entrant [16]byte, code string, r *SeatRequest) error {
	allowed := 0
	err := room.View(func(line *waitroom.Room, _ int64) { allowed = int(line.SeatsOfEntrant(entrant, code)) })
	if allowed > 0 && r.Quantity > allowed {
		return input.Invalid("quantity", "is %d, but the invitation is for %d", r.Quantity, allowed)
	}
	return err
}

func whyNoTicket(ctx context.Context, room *catalog.Room, invitee *waitroom.Invitee) error {
	if room.Invited { // perhaps somebody else has used the code meanwhile
		if err := checkInvitee(ctx, room, invitee); err != nil {
			return err
		}
	}
	return joinRejection(room, &invitee.Entrant)
}

func checkInvitee(ctx context.Context, room *catalog.Room, invitee *waitroom.Invitee) error {
	err := room.CheckInvitation(ctx, invitee.Code, invitee.Holder)
	if errors.Is(err, ErrUnknownInvitation) {
		return ErrInvitationInvalid
	}
	return err
}

func inviteeOf(entrant waitroom.Entrant, request *JoinRequest) (waitroom.Invitee, error) {
	if strings.TrimSpace(request.Invitation) == "" {
		return waitroom.Invitee{}, ErrInvitationRequired
	}
	code, problem := queue.CleanCode(request.Invitation)
	if problem != "" {
		return waitroom.Invitee{}, fmt.Errorf("%w: it %s", ErrInvitationInvalid, problem)
	}
	holder, err := CanonicalHolderID(request.HolderID)
	return waitroom.Invitee{Entrant: entrant, Code: code, Holder: holder}, err
}

func joinRejection(r *catalog.Room, entrant *waitroom.Entrant) error {
	why := ErrRoomClosed
	err := r.View(func(room *waitroom.Room, now int64) {
		_, _, deferred := room.NetworkTickets(entrant.Mark.Network())
		switch {
		case room.SalesOver(entrant.Wanted, now):
			why = ErrSaleOver
		case deferred > 0 && room.TakesEntrants(): // the room is open, but the network already has tickets beyond its share
			why = network.ErrQueue
		}
	})
	return cmp.Or(err, why)
}

// entrant checks and converts a request. The lane is the tier's number from 1, or 0 without a tier. codec may be nil.
func (e *instance) entrant(ctx context.Context, room *catalog.Room, request *JoinRequest, codec *requestCodec) (waitroom.Entrant, error) {
	holder, err := CanonicalHolderID(request.HolderID)
	if err != nil {
		return waitroom.Entrant{}, err
	}
	lane := 0
	if request.Tier != "" {
		lane = slices.Index(room.Tiers, request.Tier) + 1
		if lane == 0 {
			return waitroom.Entrant{}, input.Invalid("tier", "%q is not one of %q", request.Tier, room.Tiers)
		}
	}
	nights, err := e.nights(ctx, room, request.Nights)
	out := waitroom.Entrant{ID: room.EntrantID(holder), Lane: uint8(lane), Wanted: nights}

	switch {
	case err != nil || request.Request == nil:
		return out, err
	case e.cfg.Admission != nil:
		return out, errOwnAdmission
	case codec != nil:
		out.Request, err = codec.pack(nights, request.Request)
	default:
		out.Request, err = e.packRequest(ctx, room.Room, nights, request.Request)
	}
	if err != nil {
		err = input.WithPath("request.", err)
	}
	return out, err
}

// LeaveQueue gives up a position in the queue, or ends an admission. It is safe to retry. Errors: ErrUnknownTicket, and
// consensus errors.
func (eng *Engine) LeaveQueue(ctx context.Context, ticket string) error {
	e := instanceOf(eng)
	room, n, err := e.findTicket(ctx, ticket)
	if err != nil {
		return err
	}
	_, err = e.replicas.Commit(ctx, room.Group, &waitroom.Leave{Room: room.No, Ticket: n})
	return err
}

func countIf(b bool) int {
	if b {
		return 1
	}
	return 0
}
