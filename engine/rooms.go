package engine

import (
	"context"
	"encoding/hex"
	"slices"
	"strings"
	"time"

	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/localtime"
	"github.com/usherhq/usher/engine/internal/core/pace"
	"github.com/usherhq/usher/engine/internal/core/publicid"
	"github.com/usherhq/usher/engine/internal/core/queue"
	"github.com/usherhq/usher/engine/internal/core/settings"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/waitroom"
)

// Each line of a waiting room is a room of its own in the code.

// Rooms has the calls for those who run a waiting room. Buyers begin with [Engine.Join] instead. Its methods are safe for
// concurrent use.
type Rooms struct {
	eng *Engine
}

// Rooms returns the calls that run waiting rooms.
//
//go:noinline
func (eng *Engine) Rooms() *Rooms { return &Rooms{eng} }

// Room holds a waiting room's counts and settings, for operators.
// InLobby + Waiting + Admitted + InShop + Over == Joined.
type Room struct {
	RoomID  string     `json:"room_id"`            // event/… or series/…
	Events  []string   `json:"events"`             // ids
	State   string     `json:"state"`              // open; paused: nobody is admitted; draining: nobody may join; closed: neither
	Reason  string     `json:"reason,omitempty"`   // of the State, as the operator gave it; shown to waiting holders
	Message string     `json:"message,omitempty"`  // to everybody who waits, in any State
	Phase   string     `json:"phase"`              // before, drawing, line
	Opens   *time.Time `json:"opens_at,omitempty"` // when the sale begins, and with it the draw; nil: the waiting room is open since it was made

	Channel string `json:"channel,omitempty"` // this and LineID are set for the line of a channel: see WithLine
	LineID  string `json:"line_id,omitempty"`
	// Lines describes the channels' lines, for staff and in the general line only. The counts below exclude them.
	Lines []ChannelLine `json:"lines,omitempty"`

	MaxActive       int    `json:"max_active"` // this and NewPerMinute are as in WaitingRoom, or as SetRoom has changed them
	NewPerMinute    int    `json:"new_per_minute"`
	Pace            int    `json:"pace"`            // admissions a minute that the room aims at now
	PaceMode        string `json:"pace_mode"`       // fixed, auto
	SessionSeconds  int    `json:"session_seconds"` // this and FirstUseSeconds are as in WaitingRoom
	FirstUseSeconds int    `json:"first_use_seconds"`

	// LimitedBy says what holds the line back: max_active, new_per_minute or guarantee. With the automatic pace, it can also name
	// a slow system (usher, payments or shop), or be ramp_up while the pace is still rising. It is empty if nothing holds the
	// line back, or the room admits nobody.
	LimitedBy string `json:"limited_by,omitempty"`
	// HealthReports is "arriving" or "stopped", once a room with the automatic pace has had a HealthReport. While it is
	// "stopped", the pace does not rise.
	HealthReports string `json:"health_reports,omitempty"`

	Joined         int               `json:"joined"`                // all queue tickets ever given
	InLobby        int               `json:"in_lobby"`              // wait for the draw
	Waiting        int               `json:"waiting"`               // in line, or deferred
	Deferred       int               `json:"deferred,omitempty"`    // of Waiting: guests without a place, whose networks have their share
	Possible       int               `json:"possible"`              // of Waiting: those for whom seats may be left
	Admitted       int               `json:"admitted"`              // but have not begun their session
	InShop         int               `json:"in_shop"`               // with an active session
	Over           int               `json:"over"`                  // have left, or have used up their time
	Promised       *int              `json:"promised,omitempty"`    // free places that are kept for those inside; nil without WaitingRoom.Guarantee
	Invitations    *InvitationCounts `json:"invitations,omitempty"` // nil unless the waiting room is invitation-only
	AdmittedMinute int               `json:"admitted_last_minute"`  // admissions of the last 60 s
	GaveUpMinute   int               `json:"gave_up_last_minute"`   // left while waiting
	RatePerMinute  int               `json:"rate_per_minute"`       // how fast the line moves: the measured rate or, until there is one, the configured rate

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
	// Message is shown to everybody who waits or joins later, until it is replaced. "" withdraws it. It is one line of at most
	// MaxRoomMessage bytes.
	Message *string
}

// MaxRoomMessage is the longest RoomChange.Message, in bytes.
const MaxRoomMessage = waitroom.MaxMessage

var roomStates = []string{waitroom.Open: "open", waitroom.Paused: "paused", waitroom.Closed: "closed", waitroom.Draining: "draining"}

// RoomKey is a key that signs a waiting room's admission tokens; see docs/reference/waiting-room.md.
type RoomKey struct {
	No  int    `json:"no"`  // counts from 1 with each RotateKey
	Key []byte `json:"key"` // secret
}

// Room returns the counts and settings of an event's waiting room. Errors: ErrUnknownEvent, ErrNoWaitingRoom, and read
// errors.
func (rooms *Rooms) Room(ctx context.Context, eventID string) (Room, error) {
	e := instanceOf(rooms.eng)
	ref, room, err := e.eventLine(ctx, eventID)
	if err != nil {
		return Room{}, err
	}
	info, now, err := room.Info(ctx)
	if err != nil {
		return Room{}, err
	}
	out := Room{
		RoomID: room.ID, State: roomStates[info.State], Reason: info.Reason, Message: info.Message,
		Phase: queue.PhaseNames[info.Phase], Opens: localtime.Optional(info.Config.OpensAt),

		// The log stores durations in milliseconds.
		MaxActive: int(info.Config.MaxActive), NewPerMinute: int(info.Config.NewPerMinute), Pace: int(info.Pace), PaceMode: "fixed",
		SessionSeconds: int(info.Config.Session / 1000), FirstUseSeconds: int(info.Config.FirstUse / 1000),
		LimitedBy: queue.LimitedBy(&info), HealthReports: queue.ReportsNames[info.Pacing.Reports],

		Joined: int(info.Joined), InLobby: int(info.InLobby), Waiting: int(info.Waiting + info.Deferred), Deferred: int(info.Deferred), Possible: int(info.Possible),
		Admitted: int(info.Admitted), InShop: int(info.InShop), Over: int(info.Over),
		AdmittedMinute: int(info.AdmittedMinute), GaveUpMinute: int(info.GaveUpMinute), RatePerMinute: queue.PerMinute(&info),

		Epoch: hex.EncodeToString(info.Epoch[:]), KeyNo: int(info.KeyNo), Version: info.Version, ServerTime: unixMilli(now),
	}
	if info.Config.Auto {
		out.PaceMode = "auto"
	}
	if info.Config.Guarantee && info.Channel == "" {
		out.Promised = new(int(info.Promised))
	}
	if info.Config.Invited {
		out.Invitations = &InvitationCounts{Total: int(info.Invitations), Used: int(info.Invited)}
	}

	for _, no := range info.Events {
		id, deleted, err := e.catalog.IDOf(ctx, room.Group, no)
		if err != nil {
			return Room{}, err
		}
		if !deleted {
			out.Events = append(out.Events, id)
		}
	}
	out.Channel, out.LineID = room.Channel, room.LineID
	out.Lines, err = channelLines(ctx, ref, room)
	return out, err
}

// SetRoom changes an event's waiting room and returns its new state. A change of the general line, except for Pace, also applies to
// the lines of channels. Errors: *InvalidError, ErrUnknownEvent,
// ErrNoWaitingRoom, and consensus errors. Do not retry a call with RotateKey whose outcome is unknown: it could rotate
// the keys twice.
func (rooms *Rooms) SetRoom(ctx context.Context, eventID string, c RoomChange) (Room, error) {
	ref, room, err := instanceOf(rooms.eng).eventLine(ctx, eventID)
	if err != nil {
		return Room{}, err
	}
	info, _, err := room.Info(ctx)
	if err != nil {
		return Room{}, err
	}
	set, err := c.command(room.No, &info)
	switch {
	case err != nil:
		return Room{}, err
	case set.Mask == 0 && !set.Announce:
		return rooms.eng.Rooms().Room(ctx, eventID)
	}
	return commit(ctx, txn.Op[Room]{
		Event: ref, Command: txn.Fixed(set), AtMostOnce: c.RotateKey,
		ReadBack: func(*catalog.Event, *shard.Result) (Room, error) { return rooms.eng.Rooms().Room(ctx, eventID) },
	})
}

func (c *RoomChange) command(room uint32, info *waitroom.RoomInfo) (*waitroom.Set, error) {
	set := &waitroom.Set{Room: room}

	for _, setting := range []struct {
		name    string
		value   *int
		maskBit uint8
		target  *uint32
	}{
		{"max_active", c.MaxActive, waitroom.SetMaxActive, &set.MaxActive},
		{"new_per_minute", c.NewPerMinute, waitroom.SetNewPerMinute, &set.NewPerMinute},
		{"pace", c.Pace, waitroom.SetPace, &set.Pace},
	} {
		if setting.value == nil {
			continue
		}
		if err := input.InRange(setting.name, *setting.value, 1, settings.MaxRoomLimit); err != nil {
			return nil, err
		}
		set.Mask |= setting.maskBit
		*setting.target = uint32(*setting.value)
	}
	return set, c.checkRest(set, info)
}

func (c *RoomChange) checkRest(set *waitroom.Set, info *waitroom.RoomInfo) error {
	maxPace := info.Config.NewPerMinute
	if c.NewPerMinute != nil {
		maxPace = set.NewPerMinute
	}
	switch {
	case c.Pace != nil && !info.Config.Auto:
		return input.Invalid("pace", "applies only to rooms with pace auto; for others, change new_per_minute")
	case c.Pace != nil && set.Pace > maxPace:
		return input.Invalid("pace", "%d is above new_per_minute, which is %d", set.Pace, maxPace)
	case c.RotateKey && info.Channel != "":
		return input.Invalid("rotate_key", "applies to all lines: leave out line")
	case c.Reason != "" && c.State == nil:
		return input.Invalid("reason", "can only be given with state")
	case !input.Printable(c.Reason, waitroom.MaxReason):
		return input.Invalid("reason", "has control characters, or more than %d bytes", waitroom.MaxReason)
	case c.Message != nil && !input.Printable(*c.Message, MaxRoomMessage):
		return input.Invalid("message", "has line breaks or other control characters, or more than %d bytes", MaxRoomMessage)
	}

	if c.Message != nil {
		set.Announce = true
		set.Message = strings.TrimSpace(*c.Message)
	}
	if c.RotateKey {
		set.Mask |= waitroom.SetNewKey
	}

	if c.State == nil {
		return nil
	}
	state := slices.Index(roomStates, *c.State)
	if state < 0 {
		return input.Invalid("state", "%q is not one of %q", *c.State, roomStates)
	}
	if c.Reason != "" && state != int(waitroom.Paused) && state != int(waitroom.Closed) {
		return input.Invalid("reason", "can only be given for paused and closed rooms")
	}
	set.Mask |= waitroom.SetState
	set.State = waitroom.State(state)
	set.Reason = c.Reason
	return nil
}

// RoomKeys returns the keys that can have signed a valid token, the current one first, so that a shop can verify tokens itself.
// Keep them secret: they can also create tokens.
func (rooms *Rooms) RoomKeys(ctx context.Context, eventID string) ([]RoomKey, error) {
	_, room, err := instanceOf(rooms.eng).eventRoom(ctx, eventID)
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

// eventRoom returns an event and its general line.
func (e *instance) eventRoom(ctx context.Context, eventID string) (*catalog.Event, *catalog.Room, error) {
	ref, _, err := e.find(ctx, catalog.EventID(eventID))
	if err != nil {
		return nil, nil, err
	}
	return e.confirmedRoom(ctx, ref)
}

// confirmedRoom catches up before it reports that an event has no waiting room, since one may just have been added.
func (e *instance) confirmedRoom(ctx context.Context, ref *catalog.Event) (*catalog.Event, *catalog.Room, error) {
	room := ref.KnownRoom()
	if room != nil {
		return ref, room, nil
	}
	err := txn.Confirm(ctx, ref, func(current *catalog.Event) (err error) {
		ref = current
		room, err = e.events.Room(ctx, ref)
		return err
	})
	return ref, room, err
}

func (e *instance) findTicket(ctx context.Context, ticket string) (*queue.Room, uint32, error) {
	if err := e.check(ctx); err != nil {
		return nil, 0, err
	}
	if ticket == "" {
		return nil, 0, input.Missing(publicid.QueueTicket.Field(), ErrUnknownTicket)
	}
	return e.queues.RoomOfTicket(ctx, ticket)
}

// HealthReport counts a shop's requests since the last report of the same reporter.
type HealthReport struct {
	EventID  string
	Requests int // 0…MaxReportedRequests
	Slow     int // those of Requests that were slow or failed
}

// MaxReportedRequests is the highest HealthReport.Requests.
const MaxReportedRequests = 1_000_000_000

// ReportHealth tells an event's waiting room how its shop is doing. Each of the shop's servers can report, at a steady interval of 1 to
// 10 s. A report applies to all lines of the room, and a room with a fixed pace ignores it.
//
// Errors: *InvalidError, ErrUnknownEvent, ErrNoWaitingRoom, ErrNoQuorum. Drop a report that has failed.
func (rooms *Rooms) ReportHealth(ctx context.Context, r HealthReport) error {
	e := instanceOf(rooms.eng)
	_, room, err := e.eventRoom(ctx, r.EventID)
	if err != nil {
		return err
	}
	if err := input.InRange("requests", r.Requests, 0, MaxReportedRequests); err != nil {
		return err
	}
	if err := input.InRange("slow", r.Slow, 0, r.Requests); err != nil {
		return err
	}
	return room.ReportHealth(ctx, pace.Counts{Requests: int64(r.Requests), Slow: int64(r.Slow)})
}
