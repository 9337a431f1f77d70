package engine

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/usherhq/usher/engine/internal/boxoffice/billing"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/waitroom"
)

// The hold that the log makes for a waiting party is its offer.

// Errors of waiting lists.
var (
	// ErrSeatsLeft means that matching seats are still available. Claim them instead.
	ErrSeatsLeft = boxoffice.ErrSeatsLeft
	// ErrAlreadyWaiting means that the holder is already on the event's waiting list, or has an open offer. *WaitingError
	// has the entry.
	ErrAlreadyWaiting = boxoffice.ErrAlreadyWaiting
	ErrWaitlistFull   = boxoffice.ErrWaitlistFull // MaxWaiting parties wait
	// ErrUnknownEntry is also returned for a forged id, and for an entry that left the list more than 24 hours ago.
	ErrUnknownEntry = boxoffice.ErrUnknownParty
)

const (
	// MaxWaiting is how many parties can wait for seats of an event at a time.
	MaxWaiting = boxoffice.MaxWaiting // 100,000
	// MaxParty is the most seats and places that a party can wait for.
	MaxParty = boxoffice.MaxParty // 100
)

// WaitingError says which entry of the waiting list a holder has.
type WaitingError struct{ EventID, EntryID string }

func (e *WaitingError) Error() string {
	return fmt.Sprintf("usher: the holder is already on the waiting list of %s, as %s", e.EventID, e.EntryID)
}

// Is makes errors.Is(err, ErrAlreadyWaiting) true.
func (e *WaitingError) Is(target error) bool { return target == ErrAlreadyWaiting }

// WaitRequest puts a party on the waiting list of an event that has no seats for it.
type WaitRequest struct {
	EventID  string
	HolderID string
	Quantity int    // seats and places: 1…MaxParty
	Category string // empty: any
	// Apart lets the party be offered seats that are not adjacent.
	Apart bool
	// Accessible and Companion are how many of Quantity must be accessible and companion seats.
	Accessible, Companion int
	IdempotencyKey        string
	// Invitation is as in JoinRequest. A holder who has already used an invitation need not give it again.
	Invitation string
	Tickets    *OfferTickets // nil: the offer has the usual prices
	Choices    *WaitChoices  // nil: only Category counts
	// Email is where the offer is sent, if the party gets mail: see EventSpec.MailTo. A guest who has confirmed an address can give no
	// other. Language is as in OrderDetails.
	Email, Language string
}

// WaitChoices are a party's acceptable categories and its maximum price, as in SeatRequest.
type WaitChoices struct {
	// Categories replaces WaitRequest.Category. Those that cost more than MaxPrice at the join are dropped, and missing from the
	// WaitlistEntry.
	Categories []string `json:"categories,omitempty"`
	// MaxPrice is compared with the prices and ticket types at the time of the join.
	MaxPrice *Money `json:"max_price,omitempty"`
}

// OfferTickets are the ticket types and the voucher for a party's offer, checked as in a claim for the best seats. Prices are
// those at the time of the offer, and the voucher is neither used nor kept before then.
type OfferTickets struct {
	Types    map[string]int // how many of the party are of each ticket type; the others have none
	Voucher  string
	Channels []string // as in HoldRequest, for reserved ticket types only
}

// EntryTickets are the OfferTickets of an entry. The voucher's code is left out, because it is worth money.
type EntryTickets struct {
	Types   map[string]int `json:"ticket_types,omitempty"`
	Voucher VoucherStatus  `json:"voucher,omitempty"` // empty: the party has none
	// TypesDropped means that some types were sold out or not on sale for the offer. Those tickets have the standard price, and
	// are not in Types.
	TypesDropped bool `json:"types_dropped,omitempty"`
}

// VoucherStatus says what has become of a party's voucher.
type VoucherStatus string

// The states of a party's voucher.
const (
	VoucherPending  VoucherStatus = "pending" // the party has no offer yet
	VoucherApplied  VoucherStatus = "applied"
	VoucherRejected VoucherStatus = "rejected" // it could no longer be used, and the offer was made without it
)

// EntryChange replaces the ticket types and the voucher of an entry.
type EntryChange struct {
	EntryID string
	OfferTickets
	IdempotencyKey string
}

// WaitStatus is the state of an entry of a waiting list.
type WaitStatus string

// The states of an entry. The last three are final.
const (
	WaitWaiting WaitStatus = "waiting"
	WaitOffered WaitStatus = "offered" // seats are held for the party
	WaitBooked  WaitStatus = "booked"
	WaitLapsed  WaitStatus = "lapsed" // the party did not buy in time, or the sale has ended
	WaitLeft    WaitStatus = "left"
)

var waitStatus = map[boxoffice.PartyStatus]WaitStatus{
	boxoffice.PartyWaiting: WaitWaiting, boxoffice.PartyOffered: WaitOffered, boxoffice.PartyBooked: WaitBooked,
	boxoffice.PartyLapsed: WaitLapsed, boxoffice.PartyLeft: WaitLeft,
}

// WaitlistEntry is a party that is or was on a waiting list.
type WaitlistEntry struct {
	EntryID    string     `json:"entry_id"`
	EventID    string     `json:"event_id"`
	HolderID   string     `json:"holder_id"`
	Quantity   int        `json:"quantity"`
	Category   string     `json:"category,omitempty"`
	Apart      bool       `json:"apart,omitempty"`
	Accessible int        `json:"accessible,omitempty"`
	Companion  int        `json:"companion,omitempty"`
	Status     WaitStatus `json:"status"`
	JoinedAt   time.Time  `json:"joined_at"`
	Ahead      *int       `json:"ahead,omitempty"`           // while it is waiting: how many waiting parties joined earlier
	HoldID     string     `json:"hold_id,omitempty"`         // that the party was offered
	ExpiresAt  time.Time  `json:"offer_expires_at,omitzero"` // while it is offered seats
	BookingID  string     `json:"booking_id,omitempty"`      // that the offer became
	Email      string     `json:"email,omitempty"`

	// Tickets is nil without ticket types or a voucher. Its JSON name differs from that of a booking's tickets, because readers
	// of the feed may decode both into one type.
	Tickets *EntryTickets `json:"pricing,omitempty"`
	// Choices is nil unless the party has several categories or a maximum price. Category is then the first one.
	Choices *WaitChoices `json:"choices,omitempty"`
}

// JoinWaitlist puts a party on an event's waiting list. When matching seats become free that no earlier party can use, they are
// held for it without an admission, for the event's HoldSeconds but not beyond the end of the sale. Unless they are booked, they
// go to the next party.
//
// If the event has a waiting room, the party joins on the same conditions as in Join, and gets no offer before everybody who is
// in the room now has left it. Errors: *InvalidError, ErrUnknownEvent, ErrSeatsLeft, *WaitingError, *LimitError, ErrWaitlistFull,
// ErrNotOnSale, ErrNoPlan, ErrRoomClosed, ErrInvitationRequired, ErrInvitationInvalid, ErrInvitationUsed, guest.ErrNetworkLimit,
// a claim's errors about ticket types and vouchers, idempotency errors, and consensus errors.
func (eng *Engine) JoinWaitlist(ctx context.Context, r WaitRequest) (WaitlistEntry, error) {
	e := instanceOf(eng)
	ref, _, err := e.find(ctx, catalog.EventID(r.EventID))
	if err != nil {
		return WaitlistEntry{}, err
	}
	holder, err := input.Claimant(r.HolderID)
	if err != nil {
		return WaitlistEntry{}, err
	}

	cmd := &boxoffice.JoinWaitlist{Event: ref.No, Holder: []byte(holder), Offer: int64(ref.Settings.HoldSeconds) * 1000, Mark: markOf(ctx, e.replicas)}
	cmd.Contact.Email, err = billing.Email(r.Email)
	if err != nil {
		return WaitlistEntry{}, err
	}
	cmd.Contact.Language, err = input.Language(r.Language)
	if err != nil {
		return WaitlistEntry{}, err
	}
	if err := e.checkOwnAddress(ctx, ref, holder, cmd.Contact.Email); err != nil {
		return WaitlistEntry{}, err
	}
	if r.Choices != nil && r.Choices.MaxPrice != nil {
		cmd.MaxPrice = new(r.Choices.MaxPrice.Amount)
	}

	// The party must keep to the limit of buyers, which the event's settings may raise.
	lacks, err := lacksBuyerSeats(ref)
	if lacks && cmd.Mark != 0 {
		err = storeBuyerSeats(ctx, ref)
	}
	if err != nil {
		return WaitlistEntry{}, err
	}

	room, err := e.joinThroughRoom(ctx, ref, &r, cmd)
	if err != nil {
		return WaitlistEntry{}, err
	}

	// Fields identifies the request by its category's name, and NumberedFields by its number.
	return commit(ctx, txn.Op[WaitlistEntry]{
		Event: ref, Key: idempotencyKey(ctx, "waitlist", r.IdempotencyKey),
		Fields: r.fingerprint(holder, cmd.Contact.Email, strconv.Quote(r.Category)), // a retry may come after the category was renamed
		NumberedFields: func(ref *catalog.Event) (_ []string, err error) {
			cmd.Wish, err = waitCriteria(ref, &r) // Command needs this too
			return r.fingerprint(holder, cmd.Contact.Email, fmt.Sprint(cmd.Wish.Category)), err
		},
		// Optimistic ensures that a wrong code costs no log entry, and that a retry gets its first response even if the code was
		// withdrawn since.
		Optimistic: cmd.Invitation != "" || !r.Tickets.isEmpty(),
		Command: func(ref *catalog.Event, key inventory.Key) (_ command.Command, err error) {
			checkJoin := func(v txn.View) error {
				return cmp.Or(v.Event.CheckGuest(identityFrom(ctx)), checkParty(v, &r, &cmd.Wish))
			}
			if err := txn.Local(ctx, ref, checkJoin); err != nil {
				return nil, err
			}
			cmd.Key = key
			cmd.Terms, err = offerTerms(ctx, r.Tickets, ref, r.Quantity)
			if err != nil || cmd.Invitation == "" {
				return cmd, err
			}
			return cmd, checkInvitee(ctx, room, &waitroom.Invitee{Code: cmd.Invitation, Holder: holder})
		},
		Rejected: func(ref *catalog.Event, res *shard.Result) error {
			if errors.Is(res.Err, ErrUnknownInvitation) {
				return ErrInvitationInvalid
			}
			if !errors.Is(res.Err, ErrAlreadyWaiting) {
				return nil
			}
			known, err := txn.Cause(ctx, ref, func(v txn.View) (WaitlistEntry, error) { return partyOf(v, res.Number) })
			return cmp.Or[error](err, &WaitingError{ref.ID, known.EntryID})
		},
		ReadBack: func(ref *catalog.Event, res *shard.Result) (WaitlistEntry, error) {
			return localParty(ctx, ref, res.Number)
		},
	})
}

func (r *WaitRequest) fingerprint(holder, email, category string) []string {
	seats := fmt.Sprintf("{%d %s %d %d %t}", r.Quantity, category, r.Accessible, r.Companion, r.Apart)
	if r.Choices != nil {
		seats += fmt.Sprintf("%q %v", r.Choices.Categories, r.Choices.MaxPrice)
	}
	return append([]string{holder, seats + email}, r.Tickets.fingerprint()...)
}

// LeaveWaitlist takes a party off its waiting list. Seats that were offered to it go to the next party. Leaving again
// is not an error. Errors: ErrAlreadyBooked, ErrPaymentOpen while the offer is being paid, ErrUnknownEntry, consensus
// errors.
func (eng *Engine) LeaveWaitlist(ctx context.Context, entryID string) error {
	ref, n, err := instanceOf(eng).find(ctx, partyID(entryID))
	if err == nil {
		_, err = commit(ctx, txn.Op[any]{
			Event: ref, Command: txn.Fixed(&boxoffice.LeaveWaitlist{Event: ref.No, Party: n}),
			ReadBack: func(*catalog.Event, *shard.Result) (any, error) { return nil, nil }, // so that even a local read sees the change
		})
	}
	return err
}

// ChangeWaitlistEntry replaces the ticket types and the voucher of a party that waits or has an offer. An offer gets a new HoldID,
// with the same seats and expiry, and the present prices. Errors: ErrUnknownEntry, ErrAlreadyBooked, ErrPaymentOpen, ErrSaleOver,
// ErrHoldExpired if the entry has expired, ErrHoldReleased if the party has left, *InvalidError, a claim's errors about ticket types
// and vouchers, idempotency errors, and consensus errors.
func (eng *Engine) ChangeWaitlistEntry(ctx context.Context, r EntryChange) (WaitlistEntry, error) {
	ref, n, err := instanceOf(eng).find(ctx, partyID(r.EntryID))
	if err != nil {
		return WaitlistEntry{}, err
	}
	return commit(ctx, txn.Op[WaitlistEntry]{
		Event: ref, Key: idempotencyKey(ctx, "change entry", r.IdempotencyKey), Fields: append([]string{r.EntryID}, r.fingerprint()...), Optimistic: true,
		Command: func(ref *catalog.Event, key inventory.Key) (command.Command, error) {
			cmd := &boxoffice.SetPartyTerms{Event: ref.No, Party: n, Key: key}
			party, err := localParty(ctx, ref, n)
			if err == nil {
				cmd.Terms, err = offerTerms(ctx, &r.OfferTickets, ref, party.Quantity)
			}
			return cmd, err
		},
		ReadBack: func(ref *catalog.Event, _ *shard.Result) (WaitlistEntry, error) { return localParty(ctx, ref, n) },
	})
}

func (t *OfferTickets) isEmpty() bool {
	if t == nil {
		return true
	}
	return len(t.Types) == 0 && t.Voucher == ""
}

// fingerprint leaves out Channels, which describe the caller and not the request.
func (t *OfferTickets) fingerprint() (fields []string) {
	if t.isEmpty() {
		return nil
	}
	for _, name := range input.SortedKeys(t.Types) {
		fields = append(fields, name, strconv.Itoa(t.Types[name]))
	}
	return append(fields, t.Voucher)
}

func offerTerms(ctx context.Context, tickets *OfferTickets, ref *catalog.Event, quantity int) (none boxoffice.Terms, err error) {
	if tickets.isEmpty() {
		return none, nil
	}
	builder := termsBuilder{
		ref: ref, in: ItemRequest{Best: &BestRequest{Quantity: quantity}, Voucher: tickets.Voucher},
		terms: &boxoffice.EventTerms{Event: ref.No, Settings: ref.Version}, offered: ref.Prices.Settings,
	}
	for _, name := range input.SortedKeys(tickets.Types) {
		if err := input.InRange("ticket_types."+name, tickets.Types[name], 0, MaxParty); err != nil {
			return none, err
		}
		if tickets.Types[name] > 0 {
			builder.in.Tickets = append(builder.in.Tickets, TicketRequest{Type: name, Count: tickets.Types[name]})
		}
	}

	var noChannelKey [16]byte
	if err = builder.hideReserved(identityFrom(ctx), tickets.Channels, noChannelKey); err == nil {
		err = withoutBest(builder.build(quantity))
	}
	return boxoffice.Terms{Events: []boxoffice.EventTerms{*builder.terms}}, err
}

// withoutBest renames an error's field for a party, whose fields are not nested.
func withoutBest(err error) error {
	if bad, ok := errors.AsType[*InvalidError](err); ok {
		return input.Invalid(strings.TrimPrefix(bad.Field, "best."), "%s", bad.Problem)
	}
	return err
}

// joinThroughRoom adds to cmd what the waiting room must know of the party. It returns nil if there is no room.
func (e *instance) joinThroughRoom(ctx context.Context, ref *catalog.Event, r *WaitRequest, cmd *boxoffice.JoinWaitlist) (*catalog.Room, error) {
	if ref.Settings.WaitingRoom == nil { // a room may have been added that this replica does not know yet
		current, err := e.catalog.Current(ctx, ref)
		if err != nil {
			return nil, err
		}
		ref = current
	}
	if ref.Settings.WaitingRoom == nil {
		return nil, nil
	}

	room, err := e.events.Room(ctx, ref)
	if err != nil {
		return nil, err
	}
	cmd.Entrant = room.EntrantID(string(cmd.Holder))
	if !room.Invited || strings.TrimSpace(r.Invitation) == "" {
		return room, nil
	}
	invitee, err := inviteeOf(waitroom.Entrant{}, &JoinRequest{HolderID: r.HolderID, Invitation: r.Invitation})
	cmd.Invitation = invitee.Code
	return room, err
}
