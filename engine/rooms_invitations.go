package engine

import (
	"cmp"
	"context"
	"crypto/rand"
	"fmt"
	"strconv"

	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/queue"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/waitroom"
)

// Limits of invitations.
const (
	MaxInvitations     = waitroom.MaxInvitations // 500,000 in a waiting room
	MaxInvitationSeats = waitroom.MaxSeats       // 1,000 seats and places for an invitation
)

// Invitation is a code that admits one holder to an InvitedOnly waiting room. It is bound to the first holder who joins
// with it.
type Invitation struct {
	// Code is compared without regard to case, spaces and dashes. It has 4–40 letters, digits, and characters of "- ._/".
	Code string `json:"code"`
	// Seats, 1…1000, limits the holder's places, held plus booked, in each of the room's events. 0 leaves only the event's limit.
	// A holder's invitations add up.
	Seats int `json:"seats,omitempty"`

	// The next two fields are set only in the results of Invitations.
	HolderID    string `json:"holder_id,omitempty"`    // who has used it; empty: nobody yet
	HolderSeats int    `json:"holder_seats,omitempty"` // what the holder has in the event now, held plus booked
}

// InvitationCounts counts the invitations of a waiting room.
type InvitationCounts struct {
	Total int `json:"total"` // at most 500,000
	Used  int `json:"used"`  // the invitations that have a holder
}

// InviteRequest adds invitations to an event's waiting room.
type InviteRequest struct {
	EventID string
	List    []Invitation // an unguessable Code is generated for each one that has none
	// IdempotencyKey gives a retry the same generated codes.
	IdempotencyKey string
	// AllowGuessable accepts codes that are otherwise rejected with the subcode invalid.Guessable: those under 8 letters and digits,
	// and those that follow from another code by counting.
	AllowGuessable bool
}

// Invited is the result of Invite.
type Invited struct {
	Added   int          `json:"added"`   // how many are new
	Changed int          `json:"changed"` // already existed: they keep their holders and take the new Seats
	Made    []Invitation `json:"made"`    // the invitations that got a new code, in the order of the request; never nil
}

// Invite adds invitations to an invitation-only waiting room. Errors: *InvalidError, ErrUnknownEvent, ErrNoWaitingRoom,
// ErrTooManyInvitations, and consensus errors.
func (rooms *Rooms) Invite(ctx context.Context, r InviteRequest) (invited Invited, err error) {
	e := instanceOf(rooms.eng)
	err = e.once(ctx, r.IdempotencyKey, []any{"invite", r}, func(ctx context.Context) (err error) {
		invited, err = e.invite(ctx, r)
		return err
	})
	return invited, err
}

func (e *instance) invite(ctx context.Context, r InviteRequest) (Invited, error) {
	room, err := e.invitedRoom(ctx, r.EventID)
	if err != nil {
		return Invited{}, err
	}
	if len(r.List) > MaxInvitations {
		return Invited{}, fmt.Errorf("%w: the request has %d, and the limit is %d", ErrTooManyInvitations, len(r.List), MaxInvitations)
	}
	list, made, err := newInvitations(ctx, room, &r)
	if err != nil {
		return Invited{}, err
	}
	if replicas.IsRepeat(ctx) {
		return Invited{Changed: len(list), Made: made}, nil
	}
	if !r.AllowGuessable {
		isGenerated := func(i int) bool { return r.List[i].Code == "" }
		if err := room.CheckGuessable(ctx, list, isGenerated); err != nil {
			return Invited{}, err
		}
	}
	added, err := room.Invite(ctx, list)
	return Invited{Added: added, Changed: len(list) - added, Made: made}, err
}

func (e *instance) invitedRoom(ctx context.Context, eventID string) (*catalog.Room, error) {
	_, room, err := e.eventRoom(ctx, eventID)
	if err == nil && !room.Invited {
		err = input.Invalid("event_id", "the waiting room of %s is open to everyone: invitations need a waiting room with invited_only", eventID)
	}
	return room, err
}

func newInvitations(ctx context.Context, room *catalog.Room, request *InviteRequest) (list []waitroom.Invitation, made []Invitation, err error) {
	// Codes are derived from the idempotency key, if any, so that a retry gets the same ones.
	missing := 0
	for i := range request.List {
		missing += countIf(request.List[i].Code == "")
	}
	seed := rand.Text()
	if request.IdempotencyKey != "" {
		seed = CallerFrom(ctx).Name + "\x00" + request.IdempotencyKey
	}
	codes := room.MakeCodes(seed, missing)

	list = make([]waitroom.Invitation, len(request.List))
	made = make([]Invitation, 0, missing)
	seen := make(map[string]bool, len(request.List))
	for i, invitation := range request.List {
		if invitation.Code == "" {
			invitation.Code = codes[len(made)]
			made = append(made, Invitation{Code: invitation.Code, Seats: invitation.Seats})
		} else {
			code, problem := queue.CleanCode(invitation.Code)
			if problem != "" {
				return nil, nil, input.Invalid(fmt.Sprintf("invitations[%d].code", i), "%s", problem)
			}
			invitation.Code = code
		}
		if invitation.Seats < 0 || invitation.Seats > MaxInvitationSeats {
			return nil, nil, input.Invalid(fmt.Sprintf("invitations[%d].seats", i), "%d is not between 1 and %d", invitation.Seats, MaxInvitationSeats)
		}
		key := waitroom.CodeKey(invitation.Code)
		if seen[key] {
			return nil, nil, input.Invalid(fmt.Sprintf("invitations[%d].code", i), "%q is in the list twice", invitation.Code)
		}
		seen[key] = true
		list[i] = waitroom.Invitation{Code: invitation.Code, Seats: uint32(invitation.Seats)}
	}
	return list, made, nil
}

// WithdrawInvitation removes an invitation. If its holder has used no other one, the holder's position in the queue or
// admission ends. What the holder has held or booked stays. Errors: ErrUnknownInvitation, and those of Invite.
func (rooms *Rooms) WithdrawInvitation(ctx context.Context, eventID, code string) error {
	room, err := instanceOf(rooms.eng).invitedRoom(ctx, eventID)
	if err != nil || replicas.IsRepeat(ctx) {
		return err
	}
	code, problem := queue.CleanCode(code)
	if problem != "" {
		return fmt.Errorf("%w: it %s", ErrUnknownInvitation, problem)
	}
	return room.Withdraw(ctx, code)
}

// InvitationQuery selects a page of a waiting room's invitations.
type InvitationQuery struct {
	EventID string
	After   string // InvitationPage.Next of the previous page; empty: the first page
	Limit   int    // 1…1000; 0 means 100
}

// InvitationPage is a page of invitations, in the order in which they were added.
type InvitationPage struct {
	Items []Invitation `json:"items"`
	Next  string       `json:"next,omitempty"` // empty: there are no more
}

// Invitations returns a page of a waiting room's invitations. Errors: *InvalidError, ErrUnknownEvent, ErrNoWaitingRoom,
// and read errors.
func (rooms *Rooms) Invitations(ctx context.Context, q InvitationQuery) (InvitationPage, error) {
	e := instanceOf(rooms.eng)
	room, err := e.invitedRoom(ctx, q.EventID)
	if err != nil {
		return InvitationPage{}, err
	}

	// The cursor is the number of the page's first invitation, from 1.
	from, err := strconv.ParseUint(cmp.Or(q.After, "1"), 10, 32)
	if err != nil {
		return InvitationPage{}, input.ErrCursor
	}
	if err := input.PageLimit(&q.Limit); err != nil {
		return InvitationPage{}, err
	}
	if err := e.replicas.AwaitFreshness(ctx, room.Group); err != nil {
		return InvitationPage{}, err
	}

	page := InvitationPage{Items: []Invitation{}}
	next := uint32(0)
	event := uint32(0)
	if err := room.View(func(line *waitroom.Room, now int64) {
		event = line.Info(now).Events[room.Night]
		next = line.Invitations(uint32(from), q.Limit, func(v waitroom.InvitationInfo) {
			page.Items = append(page.Items, Invitation{Code: v.Code, Seats: int(v.Seats), HolderID: v.Holder})
		})
	}); err != nil {
		return InvitationPage{}, err
	}
	if next != 0 {
		page.Next = strconv.Itoa(int(next))
	}

	return page, txn.Group(e.replicas, room.Group, func(s *shard.State) {
		for i := range page.Items {
			if v := &page.Items[i]; v.HolderID != "" {
				v.HolderSeats = int(s.Event(event).HolderSeats(v.HolderID))
			}
		}
	})
}
