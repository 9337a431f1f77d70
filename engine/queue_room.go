package engine

import (
	"bufio"
	"cmp"
	"context"
	"crypto/rand"
	"encoding/csv"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"strconv"
	"time"

	"github.com/usherhq/usher/engine/internal/publicid"
	"github.com/usherhq/usher/engine/internal/queue"
	"github.com/usherhq/usher/engine/internal/replicas"
	"github.com/usherhq/usher/raftfsm"
	"github.com/usherhq/usher/raftfsm/propose"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/waitroom"
)

// eventRoom is an event's waiting room, with the event's index among the room's events.
type eventRoom struct {
	*queue.Room
	night int
}

// roomOf returns the waiting room of an event. If the event was created before Usher had waiting rooms,
// roomOf creates the room.
func (e *Engine) roomOf(ctx context.Context, ref *eventRef) (*eventRoom, error) {
	if room := ref.room.Load(); room != nil {
		return room, nil
	}
	if ref.settings.WaitingRoom == nil {
		return nil, fmt.Errorf("%w: %s", ErrNoWaitingRoom, ref.id)
	}
	room, night, err := e.queues.RoomOfEvent(ctx, ref.group, ref.no)
	if errors.Is(err, replicas.ErrNotHere) {
		if err = e.creator.openRoom(ctx, ref.group, ref.no, ref.id, &ref.settings); err != nil {
			return nil, err
		}
		if err = e.replicas.AwaitWrites(ctx, ref.group); err == nil {
			room, night, err = e.queues.RoomOfEvent(ctx, ref.group, ref.no)
		}
	}
	if err != nil {
		return nil, err
	}
	found := &eventRoom{room, night}
	ref.room.Store(found)
	return found, nil
}

// eventRoom returns an event and its waiting room by the event's id.
func (e *Engine) eventRoom(ctx context.Context, eventID string) (*eventRef, *eventRoom, error) {
	ref, err := e.catalogue.event(ctx, eventID)
	if err != nil {
		return nil, nil, err
	}
	room, err := e.roomOf(ctx, ref)
	return ref, room, err
}

// findTicket resolves a queue ticket's id. A malformed or forged id gives ErrUnknownTicket.
func (e *Engine) findTicket(ctx context.Context, ticket string) (*queue.Room, uint32, error) {
	if ticket == "" {
		return nil, 0, missing(publicid.QueueTicket.Field(), ErrUnknownTicket)
	}
	return e.queues.RoomOfTicket(ctx, ticket)
}

// Room has a waiting room's figures, for operators.
// InLobby + Waiting + Admitted + InShop + Over == Joined.
type Room struct {
	RoomID string     `json:"room_id"`            // event/… or series/…
	Events []string   `json:"events"`             // ids
	State  string     `json:"state"`              // open; paused: nobody is admitted; draining: nobody may join; closed: neither
	Reason string     `json:"reason,omitempty"`   // of the State, as the operator gave it; shown to waiting holders
	Phase  string     `json:"phase"`              // before, drawing, line
	Opens  *time.Time `json:"opens_at,omitempty"` // when the sale begins, and with it the draw; nil: the waiting room is open since it was made

	MaxActive       int    `json:"max_active"` // this and NewPerMinute are as in WaitingRoom, or as SetRoom has changed them
	NewPerMinute    int    `json:"new_per_minute"`
	Pace            int    `json:"pace"`            // admissions a minute that the room aims at now
	PaceMode        string `json:"pace_mode"`       // fixed, auto
	SessionSeconds  int    `json:"session_seconds"` // this and FirstUseSeconds are as in WaitingRoom
	FirstUseSeconds int    `json:"first_use_seconds"`

	Joined         int               `json:"joined"`                // all queue tickets ever given
	InLobby        int               `json:"in_lobby"`              // wait for the draw
	Waiting        int               `json:"waiting"`               // in line
	Possible       int               `json:"possible"`              // of Waiting: those for whom seats may be left
	Admitted       int               `json:"admitted"`              // but have not begun their session
	InShop         int               `json:"in_shop"`               // with a session under way
	Over           int               `json:"over"`                  // have left, or have used up their time
	Invitations    *InvitationCounts `json:"invitations,omitempty"` // nil: the waiting room is not for invited people only
	AdmittedMinute int               `json:"admitted_last_minute"`  // admissions of the last 60 s
	GaveUpMinute   int               `json:"gave_up_last_minute"`   // left while waiting
	RatePerMinute  int               `json:"rate_per_minute"`       // how fast the line moves: as measured or, before that, as the settings allow

	Epoch      string    `json:"epoch"`   // 32 hex digits; changes only after a restore from a backup
	KeyNo      int       `json:"key_no"`  // number of the key that signs new tokens
	Version    uint64    `json:"version"` // grows with each change of the waiting room and its tickets
	ServerTime time.Time `json:"server_time"`
}

// RoomChange is an operator's change of a waiting room; nil fields stay as they are.
type RoomChange struct {
	MaxActive    *int // as in WaitingRoom, like NewPerMinute
	NewPerMinute *int
	Pace         *int    // only for pace auto, which adjusts it from there
	State        *string // as in Room
	Reason       string  // shown to waiting holders; only with State
	RotateKey    bool    // sign new tokens with a new key; tokens signed with the previous key stay valid
}

var roomStates = []string{waitroom.Open: "open", waitroom.Paused: "paused", waitroom.Closed: "closed", waitroom.Draining: "draining"}

// RoomKey is a key that signs a waiting room's admission tokens; see docs/reference/waiting-room.md.
type RoomKey struct {
	No  int    `json:"no"`  // counts from 1 with each RotateKey
	Key []byte `json:"key"` // secret
}

// Room returns the figures of an event's waiting room. Errors: ErrUnknownEvent, ErrNoWaitingRoom, and those
// of reads.
func (e *Engine) Room(ctx context.Context, eventID string) (Room, error) {
	if err := e.check(ctx); err != nil {
		return Room{}, err
	}
	_, room, err := e.eventRoom(ctx, eventID)
	if err != nil {
		return Room{}, err
	}
	info, now, err := room.Info(ctx)
	if err != nil {
		return Room{}, err
	}
	return e.roomFigures(ctx, room.Room, &info, now)
}

func (e *Engine) roomFigures(ctx context.Context, room *queue.Room, info *waitroom.RoomInfo, now int64) (Room, error) {
	out := Room{
		RoomID: room.ID, State: roomStates[info.State], Reason: info.Reason, Phase: phaseNames[info.Phase],
		MaxActive: int(info.Config.MaxActive), NewPerMinute: int(info.Config.NewPerMinute), Pace: int(info.Pace), PaceMode: "fixed",
		SessionSeconds: int(info.Config.Session / 1000), FirstUseSeconds: int(info.Config.FirstUse / 1000),
		Joined: int(info.Joined), InLobby: int(info.InLobby), Waiting: int(info.Waiting), Possible: int(info.Possible),
		Admitted: int(info.Admitted), InShop: int(info.InShop), Over: int(info.Over),
		AdmittedMinute: int(info.AdmittedMinute), GaveUpMinute: int(info.GaveUpMinute), RatePerMinute: queue.PerMinute(info),
		Epoch: hex.EncodeToString(info.Epoch[:]), KeyNo: int(info.KeyNo), Version: info.Version, ServerTime: unixMilli(now),
	}
	if info.Config.Auto {
		out.PaceMode = "auto"
	}
	if info.Config.OpensAt > 0 {
		at := unixMilli(info.Config.OpensAt)
		out.Opens = &at
	}
	if info.Config.Invited {
		out.Invitations = &InvitationCounts{Total: int(info.Invitations), Used: int(info.Invited)}
	}
	for _, no := range info.Events {
		ref, err := e.catalogue.eventByNumber(ctx, room.Group, no)
		if err != nil {
			return Room{}, err
		}
		out.Events = append(out.Events, ref.id)
	}
	return out, nil
}

// SetRoom changes an event's waiting room and returns its new figures. Errors: *InvalidError,
// ErrUnknownEvent, ErrNoWaitingRoom, and those of consensus. Do not repeat a call with RotateKey whose
// outcome is unknown: it could rotate the keys twice.
func (e *Engine) SetRoom(ctx context.Context, eventID string, c RoomChange) (Room, error) {
	if err := e.check(ctx); err != nil {
		return Room{}, err
	}
	_, room, err := e.eventRoom(ctx, eventID)
	if err != nil {
		return Room{}, err
	}
	info, _, err := room.Info(ctx)
	if err != nil {
		return Room{}, err
	}
	set, err := c.command(room.No, &info)
	if err != nil {
		return Room{}, err
	}
	if set.Mask != 0 {
		r := propose.NewRequest()
		r.Cmd = set
		res, err := e.replicas.Propose(ctx, room.Group, r, !c.RotateKey)
		if err == nil {
			err = res.Err
		}
		if err != nil {
			return Room{}, err
		}
		if err := e.replicas.AwaitWrites(ctx, room.Group); err != nil {
			return Room{}, replicas.Applied(err)
		}
	}
	out, err := e.Room(ctx, eventID)
	if set.Mask != 0 {
		err = replicas.Applied(err)
	}
	return out, err
}

// command checks a change and turns it into the log's command. info is the room's present state.
func (c *RoomChange) command(room uint32, info *waitroom.RoomInfo) (*waitroom.Set, error) {
	set := &waitroom.Set{Room: room}
	for _, f := range []struct {
		name string
		v    *int
		bit  uint8
		to   *uint32
	}{
		{"max_active", c.MaxActive, waitroom.SetMaxActive, &set.MaxActive},
		{"new_per_minute", c.NewPerMinute, waitroom.SetNewPerMinute, &set.NewPerMinute},
		{"pace", c.Pace, waitroom.SetPace, &set.Pace},
	} {
		if f.v == nil {
			continue
		}
		if *f.v < 1 || *f.v > maxRoom {
			return nil, &InvalidError{f.name, fmt.Sprintf("%d is not between 1 and %d", *f.v, maxRoom)}
		}
		set.Mask |= f.bit
		*f.to = uint32(*f.v)
	}
	return set, c.checkRest(set, info)
}

func (c *RoomChange) checkRest(set *waitroom.Set, info *waitroom.RoomInfo) error {
	most := info.Config.NewPerMinute
	if c.NewPerMinute != nil {
		most = set.NewPerMinute
	}
	switch {
	case c.Pace != nil && !info.Config.Auto:
		return &InvalidError{"pace", "applies only to rooms with pace auto; for others, change new_per_minute"}
	case c.Pace != nil && set.Pace > most:
		return &InvalidError{"pace", fmt.Sprintf("%d is above new_per_minute, which is %d", set.Pace, most)}
	case c.Reason != "" && c.State == nil:
		return &InvalidError{"reason", "can only be given with state"}
	case !printable(c.Reason, waitroom.MaxReason):
		return &InvalidError{"reason", fmt.Sprintf("has control characters, or more than %d bytes", waitroom.MaxReason)}
	}
	if c.RotateKey {
		set.Mask |= waitroom.SetNewKey
	}
	if c.State == nil {
		return nil
	}
	for s, name := range roomStates {
		if name == *c.State && c.Reason != "" && s != int(waitroom.Paused) && s != int(waitroom.Closed) {
			return &InvalidError{"reason", "can only be given for paused and closed rooms"}
		}
		if name == *c.State {
			set.Mask |= waitroom.SetState
			set.State, set.Reason = waitroom.State(s), c.Reason
			return nil
		}
	}
	return &InvalidError{"state", fmt.Sprintf("%q is not one of %q", *c.State, roomStates)}
}

// RoomKeys returns the keys that can have signed a valid token, the current one first. With them a shop can
// verify tokens itself. Keep them secret: they also allow anyone to create tokens.
func (e *Engine) RoomKeys(ctx context.Context, eventID string) ([]RoomKey, error) {
	if err := e.check(ctx); err != nil {
		return nil, err
	}
	_, room, err := e.eventRoom(ctx, eventID)
	if err != nil {
		return nil, err
	}
	info, _, err := room.Info(ctx)
	if err != nil {
		return nil, err
	}
	var keys []RoomKey
	for no := info.KeyNo; no > 0 && len(keys) < 2; no-- {
		keys = append(keys, RoomKey{No: int(no), Key: room.Key(no)})
	}
	return keys, nil
}

// Draw has the public data of a waiting room's draw, with which anyone can repeat it: Commitment is
// SHA-256(Seed), and Digest is the SHA-256 of all entrants' 16 bytes in the order of WriteEntrants. Before
// the draw only Commitment is set.
type Draw struct {
	Commitment string     `json:"commitment"` // hex; public from the beginning
	Done       bool       `json:"done"`
	Seed       string     `json:"seed,omitempty"`   // hex
	Digest     string     `json:"digest,omitempty"` // hex
	Entrants   int        `json:"entrants"`         // how many took part
	At         *time.Time `json:"at,omitempty"`     // when the draw began
}

// DrawOf returns the draw of an event's waiting room. Errors: ErrUnknownEvent, ErrNoWaitingRoom, and those
// of reads.
func (e *Engine) DrawOf(ctx context.Context, eventID string) (Draw, error) {
	if err := e.check(ctx); err != nil {
		return Draw{}, err
	}
	_, room, err := e.eventRoom(ctx, eventID)
	if err != nil {
		return Draw{}, err
	}
	if err := e.replicas.AwaitFreshness(ctx, room.Group); err != nil {
		return Draw{}, err
	}
	var info waitroom.DrawInfo
	if err := room.View(func(r *waitroom.Room, _ int64) { info = r.Draw() }); err != nil {
		return Draw{}, err
	}
	d := Draw{Commitment: hex.EncodeToString(info.Commitment[:]), Done: info.Done}
	if info.Done {
		at := unixMilli(info.At)
		d.Seed, d.Digest, d.Entrants, d.At = hex.EncodeToString(info.Seed[:]), hex.EncodeToString(info.Digest[:]), int(info.Entrants), &at
	}
	return d, nil
}

// entrantsAtOnce is how many tickets are read under one lock of the room.
const entrantsAtOnce = 4096

// WriteEntrants writes the participants of the draw as CSV with a header line: entrant (hex of its 16
// bytes), tier, place. Rows are in the order of the tickets, which is also that of the draw's digest.
// Before the draw is done it returns ErrDrawNotDone.
func (e *Engine) WriteEntrants(ctx context.Context, eventID string, w io.Writer) error {
	if err := e.check(ctx); err != nil {
		return err
	}
	if w == nil {
		return &InvalidError{"w", "is nil"}
	}
	d, err := e.DrawOf(ctx, eventID)
	if err != nil {
		return err
	}
	if !d.Done {
		return ErrDrawNotDone
	}
	_, room, err := e.eventRoom(ctx, eventID)
	if err != nil {
		return err
	}
	buf := bufio.NewWriter(w)
	out := csv.NewWriter(buf)
	if err := out.Write([]string{"entrant", "tier", "place"}); err != nil {
		return err
	}
	batch := make([]waitroom.DrawEntry, 0, entrantsAtOnce)
	for next := uint32(1); next != 0; {
		if err := ctx.Err(); err != nil {
			return err
		}
		batch = batch[:0]
		if err := room.View(func(line *waitroom.Room, _ int64) {
			next = line.Entrants(next, entrantsAtOnce, func(x waitroom.DrawEntry) { batch = append(batch, x) })
		}); err != nil {
			return err
		}
		for _, x := range batch {
			if err := out.Write([]string{hex.EncodeToString(x.ID[:]), room.Tier(x.Lane), strconv.Itoa(int(x.Place))}); err != nil {
				return err
			}
		}
	}
	out.Flush()
	if err := out.Error(); err != nil {
		return err
	}
	return buf.Flush()
}

var phaseNames = map[waitroom.Phase]string{waitroom.Before: "before", waitroom.Drawing: "drawing", waitroom.Line: "line"}

// Limits of invitations.
const (
	MaxInvitations     = waitroom.MaxInvitations // 500,000 in a waiting room
	MaxInvitationSeats = waitroom.MaxSeats       // 1,000 seats and places for an invitation
)

// Invitation is a code that lets one holder into a waiting room with InvitedOnly. The first holder who joins with it
// keeps it.
type Invitation struct {
	// Code is compared without regard to case, blanks and dashes. It has 4–40 letters, digits, and characters of "- ._/".
	Code string `json:"code"`
	// Seats is the most seats and places that the holder may have in each of the waiting room's events, held plus
	// booked: 1…1000. 0 means no limit but that of the event. The Seats of several invitations of a holder add up.
	Seats int `json:"seats,omitempty"`

	// These are only in the answers of Invitations.
	HolderID    string `json:"holder_id,omitempty"`    // who has used it; empty: nobody yet
	HolderSeats int    `json:"holder_seats,omitempty"` // what the holder has in the event now, held plus booked
}

// InvitationCounts counts the invitations of a waiting room.
type InvitationCounts struct {
	Total int `json:"total"` // at most 500,000
	Used  int `json:"used"`  // those of Total that have a holder
}

// InviteRequest adds invitations to an event's waiting room.
type InviteRequest struct {
	EventID string
	List    []Invitation // one without a Code gets a new one that nobody can guess
	// IdempotencyKey makes it safe to repeat a request that needs new codes: it gets the same ones again.
	IdempotencyKey string
}

// Invited is the result of Invite.
type Invited struct {
	Added   int          `json:"added"`   // how many are new
	Changed int          `json:"changed"` // were there already: they keep their holders, and have the new Seats
	Made    []Invitation `json:"made"`    // those that got a new code, in the order of the request; never nil
}

// Invite adds invitations to a waiting room for invited people. Errors: *InvalidError, ErrUnknownEvent,
// ErrNoWaitingRoom, ErrTooManyInvitations, and those of consensus.
func (e *Engine) Invite(ctx context.Context, r InviteRequest) (Invited, error) {
	room, err := e.invitedRoom(ctx, r.EventID)
	if err != nil {
		return Invited{}, err
	}
	if len(r.List) > MaxInvitations {
		return Invited{}, fmt.Errorf("%w: the request has %d, and the limit is %d", ErrTooManyInvitations, len(r.List), MaxInvitations)
	}
	list, made, err := room.invitations(ctx, &r)
	if err != nil {
		return Invited{}, err
	}
	if err := e.replicas.AwaitVersion(ctx, raftfsm.InvitationsVersion, "invitations"); err != nil {
		return Invited{}, err
	}
	added, err := room.Invite(ctx, list)
	return Invited{Added: added, Changed: len(list) - added, Made: made}, err
}

// invitedRoom returns the event's waiting room, which must be for invited people only.
func (e *Engine) invitedRoom(ctx context.Context, eventID string) (*eventRoom, error) {
	if err := e.check(ctx); err != nil {
		return nil, err
	}
	_, room, err := e.eventRoom(ctx, eventID)
	if err == nil && !room.Invited {
		err = &InvalidError{"event_id", fmt.Sprintf("the waiting room of %s is open to everybody: only one that was made with invited_only has invitations", eventID)}
	}
	return room, err
}

// invitations checks the request's list, and gives a code to each invitation that has none.
func (r *eventRoom) invitations(ctx context.Context, q *InviteRequest) (list []waitroom.Invitation, made []Invitation, err error) {
	missing := 0
	for i := range q.List {
		missing += countIf(q.List[i].Code == "")
	}
	seed := rand.Text()
	if q.IdempotencyKey != "" {
		seed = CallerFrom(ctx).Name + "\x00" + q.IdempotencyKey
	}
	codes := r.MakeCodes(seed, missing)
	list, made = make([]waitroom.Invitation, len(q.List)), make([]Invitation, 0, missing)
	known := make(map[string]bool, len(q.List))
	for i, v := range q.List {
		problem := ""
		if v.Code == "" {
			v.Code = codes[len(made)]
			made = append(made, Invitation{Code: v.Code, Seats: v.Seats})
		} else if v.Code, problem = queue.CleanCode(v.Code); problem != "" {
			return nil, nil, &InvalidError{fmt.Sprintf("invitations[%d].code", i), problem}
		}
		if v.Seats < 0 || v.Seats > MaxInvitationSeats {
			return nil, nil, &InvalidError{fmt.Sprintf("invitations[%d].seats", i), fmt.Sprintf("%d is not between 1 and %d", v.Seats, MaxInvitationSeats)}
		}
		key := waitroom.CodeKey(v.Code)
		if known[key] {
			return nil, nil, &InvalidError{fmt.Sprintf("invitations[%d].code", i), fmt.Sprintf("%q is in the list twice", v.Code)}
		}
		known[key] = true
		list[i] = waitroom.Invitation{Code: v.Code, Seats: uint32(v.Seats)}
	}
	return list, made, nil
}

// WithdrawInvitation removes an invitation. If its holder has used no other one, the holder's place in the queue or
// admission ends. What the holder has held or booked stays. Errors: ErrUnknownInvitation, and those of Invite.
func (e *Engine) WithdrawInvitation(ctx context.Context, eventID, code string) error {
	room, err := e.invitedRoom(ctx, eventID)
	if err != nil {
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
	After   string // InvitationPage.Next of the page before; empty: the first page
	Limit   int    // 1…1000; 0 means 100
}

// InvitationPage is a page of invitations, in the order in which they were added.
type InvitationPage struct {
	Items []Invitation `json:"items"`
	Next  string       `json:"next,omitempty"` // empty: there are no more
}

const maxInvitationPage = 1000

// Invitations returns a page of a waiting room's invitations. Errors: *InvalidError, ErrUnknownEvent,
// ErrNoWaitingRoom, and those of reads.
func (e *Engine) Invitations(ctx context.Context, q InvitationQuery) (InvitationPage, error) {
	room, err := e.invitedRoom(ctx, q.EventID)
	if err != nil {
		return InvitationPage{}, err
	}
	from, err := strconv.ParseUint(cmp.Or(q.After, "1"), 10, 32)
	switch {
	case err != nil:
		return InvitationPage{}, &InvalidError{"after", "is not the next of another page"}
	case q.Limit < 0 || q.Limit > maxInvitationPage:
		return InvitationPage{}, &InvalidError{"limit", fmt.Sprintf("%d is not between 1 and %d", q.Limit, maxInvitationPage)}
	}
	if err := e.replicas.AwaitFreshness(ctx, room.Group); err != nil {
		return InvitationPage{}, err
	}
	page, next, event := InvitationPage{Items: []Invitation{}}, uint32(0), uint32(0)
	if err := room.View(func(line *waitroom.Room, now int64) {
		event = line.Info(now).Events[room.night]
		next = line.Invitations(uint32(from), cmp.Or(q.Limit, 100), func(v waitroom.InvitationInfo) {
			page.Items = append(page.Items, Invitation{Code: v.Code, Seats: int(v.Seats), HolderID: v.Holder})
		})
	}); err != nil {
		return InvitationPage{}, err
	}
	if next != 0 {
		page.Next = strconv.Itoa(int(next))
	}
	return page, e.replicas.Reader(room.Group).View(func(s *shard.State) {
		for i := range page.Items {
			if v := &page.Items[i]; v.HolderID != "" {
				v.HolderSeats = int(s.Event(event).HolderSeats(v.HolderID))
			}
		}
	})
}
