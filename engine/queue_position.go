package engine

import (
	"cmp"
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/localtime"
	"github.com/usherhq/usher/engine/internal/core/queue"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/engine/progress"
	"github.com/usherhq/usher/waitroom"
)

// n is a ticket's number in its line.

// QueueState is the state of a queue ticket.
type QueueState string

// The states of a queue ticket. The last two are final: to come back, a holder must join again.
const (
	QueueLobby    QueueState = "lobby"   // waits for the draw
	QueueWaiting  QueueState = "waiting" // waits in line or, with ReasonNetworkLimit, for a position in it
	QueueAdmitted QueueState = "admitted"
	QueueExpired  QueueState = "expired" // Reason: not_used, timed_out, not_eligible, forgotten
	QueueLeft     QueueState = "left"    // Reason: left, booked
)

// ReasonNetworkLimit is the Place.Reason of a guest who is deferred for being beyond their network's share of the lobby or the
// line. The guest takes no part in the draw, and gets a position once the network is below its share, or nobody else is waiting.
// In a room with a guarantee, a guest is also deferred at their turn while the network may not hold the places that it would
// promise, and is then next.
const ReasonNetworkLimit = "network_limit"

// Place is the current state of a queue ticket.
type Place struct {
	Ticket  string `json:"ticket"`   // the queue ticket's id
	EventID string `json:"event_id"` // the event to buy: the first wanted event with something left, or else the first wanted one
	// Events are the wanted events in order of preference. Only for the waiting room of a series.
	Events []string   `json:"events,omitempty"`
	State  QueueState `json:"state"`
	Reason string     `json:"reason,omitempty"` // why the state is expired or left, or ReasonNetworkLimit or ReasonGuarantee
	Tier   string     `json:"tier,omitempty"`
	// Channel and LineID are set in the line of a channel. See WithLine.
	Channel string `json:"channel,omitempty"`
	LineID  string `json:"line_id,omitempty"`

	Request *SeatRequest `json:"request,omitempty"` // nil: none. It stays after the admission
	// While a holder with a request is admitted, either HoldID or NoHold is set. The hold is one of EventID, and may have ended since.
	// See Engine.AcceptHold.
	HoldID       string       `json:"hold_id,omitempty"`
	NoHold       NoHoldReason `json:"no_hold_reason,omitempty"`
	TypesDropped bool         `json:"types_dropped,omitempty"` // as in EntryTickets
	HasEmail     bool         `json:"has_email,omitempty"`     // the holder has given JoinRequest.Email

	// Position counts from 1 in the order of admission, and Ahead is one less. Both are nil unless the
	// holder waits in line.
	Position      *int  `json:"position,omitempty"`
	Ahead         *int  `json:"ahead,omitempty"`
	ETA           *Span `json:"eta_seconds,omitempty"` // expected wait; nil if unknown
	RatePerMinute int   `json:"rate_per_minute"`       // how many holders are admitted in a minute; 0 if unknown

	Entrant string `json:"entrant"`               // hex of the holder's hash, as in the list of the draw
	Drawn   int    `json:"drawn_place,omitempty"` // original position in its tier, by draw or by arrival; it does not change when others leave

	OpensAt      *time.Time `json:"opens_at,omitempty"`      // when the sale begins, and with it the draw; nil: the waiting room is open since it was made
	Phase        string     `json:"phase"`                   // before, drawing, line
	Paused       bool       `json:"paused,omitempty"`        // nobody is admitted at the moment
	PausedReason string     `json:"paused_reason,omitempty"` // the operator's message to buyers
	Message      string     `json:"message,omitempty"`       // Room.Message, while the holder is in the lobby or in line
	NothingLeft  bool       `json:"nothing_left,omitempty"`  // nothing is left of the wanted events at the moment
	SaleOver     bool       `json:"sale_over,omitempty"`     // the sale of all wanted events has ended: nobody is admitted for them any more
	InLobby      int        `json:"in_lobby,omitempty"`      // how many holders wait for the draw
	// Epoch is Room.Epoch, and is set only while the holder is in the lobby. It identifies the published draw in which the holder's
	// position will appear.
	Epoch string `json:"epoch,omitempty"`

	AdmissionToken string     `json:"admission_token,omitempty"` // for HoldRequest; empty until the holder is admitted
	ExpiresAt      *time.Time `json:"expires_at,omitempty"`      // the end of the session or, before it has begun, the latest time to begin it
	SessionStarted bool       `json:"session_started,omitempty"`
	// Guaranteed is how many more places are kept for an admitted holder. It is nil without WaitingRoom.Guarantee, and in the line of a channel.
	Guaranteed *int      `json:"guaranteed,omitempty"`
	ServerTime time.Time `json:"server_time"`

	New bool `json:"-"` // set by Join: the holder had no position before
}

// ProgressTicket returns what a progress document needs to know of the position.
func (p Place) ProgressTicket() progress.Ticket {
	t := progress.Ticket{Tier: p.Tier, Drawn: p.Drawn, Events: p.Events}
	if len(t.Events) == 0 {
		t.Events = []string{p.EventID}
	}
	return t
}

// Span is a time from now, between Low and High whole seconds.
type Span struct {
	Low  int `json:"low"`
	High int `json:"high"`
}

// QueuePlace returns the state of a queue ticket, whoever the caller is: see [Rooms.IsHolder]. Errors: ErrUnknownTicket, and read errors.
func (eng *Engine) QueuePlace(ctx context.Context, ticket string) (Place, error) {
	e := instanceOf(eng)
	room, n, err := e.findTicket(ctx, ticket)
	if err != nil {
		return Place{}, err
	}
	if err := e.replicas.AwaitFreshness(ctx, room.Group); err != nil {
		return Place{}, err
	}
	return e.positionOf(ctx, room, n)
}

// IsHolder reports whether a queue ticket belongs to a holder. Check that before you read, change or end a ticket for a buyer, because
// tickets appear in URLs and logs. A ticket that the room has forgotten has nothing to protect, and counts as anybody's. Errors:
// *InvalidError, ErrUnknownTicket, and read errors.
func (rooms *Rooms) IsHolder(ctx context.Context, ticket, holderID string) (bool, error) {
	room, n, err := instanceOf(rooms.eng).findTicket(ctx, ticket)
	if err != nil {
		return false, err
	}
	holder, err := CanonicalHolderID(holderID)
	if err != nil {
		return false, err
	}
	return room.IsHolder(ctx, n, holder)
}

func (e *instance) positionOf(ctx context.Context, room *queue.Room, n uint32) (Place, error) {
	view, err := room.ReadTicket(ctx, n)
	if err != nil {
		return Place{}, err
	}
	position, err := e.commonPosition(ctx, room, &view)
	setQueueTicket(&position, room, &view, n)
	if err == nil {
		var codec *requestCodec
		err = e.setRequest(ctx, &position, room, &view, &codec)
	}
	return position, err
}

// positionAfterWrite waits for the caller's write, which its errors report as applied.
func (e *instance) positionAfterWrite(ctx context.Context, room *queue.Room, n uint32) (Place, error) {
	if err := e.replicas.AwaitWrites(ctx, room.Group); err != nil {
		return Place{}, replicas.Applied(err)
	}
	p, err := e.positionOf(ctx, room, n)
	return p, replicas.Applied(err)
}

// setRequest adds a ticket's request and its offer to position. It fills a nil *codec, for reuse with other tickets that were
// read at the same moment.
func (e *instance) setRequest(ctx context.Context, position *Place, room *queue.Room, view *queue.TicketView, codec **requestCodec) (err error) {
	ticket := &view.Ticket
	if ticket.Request.Quantity() == 0 {
		return nil
	}
	if *codec == nil {
		*codec, err = e.codecOf(ctx, room, &view.Room)
		if err != nil {
			return err
		}
	}

	position.Request = (*codec).unpack(ticket.Wanted, &ticket.Request)
	position.NoHold = noHoldReasons[ticket.Offer.Miss]
	position.TypesDropped = ticket.Offer.TypesLost

	// The hold's event may have been deleted.
	night := slices.Index(view.Room.Events, ticket.Offer.Event)
	hasHold := ticket.Offer.Hold != 0 && night >= 0
	if hasHold && (*codec).nights[night] != nil {
		ref := (*codec).nights[night]
		position.HoldID = ref.HoldID(ticket.Offer.Hold)
		position.EventID = ref.ID
	}
	return nil
}

// commonPosition returns what all tickets that want the same nights share.
func (e *instance) commonPosition(ctx context.Context, room *queue.Room, view *queue.TicketView) (position Place, err error) {
	info := &view.Room
	position = Place{
		RatePerMinute: queue.KnownPerMinute(info), Phase: queue.PhaseNames[info.Phase], OpensAt: localtime.Optional(info.Config.OpensAt),
		ServerTime: unixMilli(view.Now), Channel: room.Channel, LineID: room.LineID,
	}
	if queue.IsPaused(info) {
		position.Paused = true
		position.PausedReason = info.Reason
	}
	position.EventID, position.Events, err = e.wantedNights(ctx, room, info, view.Ticket.Wanted)
	if !room.Shared() && len(info.Events) == 1 {
		position.Events = nil
	}
	return position, err
}

func setQueueTicket(position *Place, room *queue.Room, view *queue.TicketView, n uint32) {
	ticket := &view.Ticket
	info := &view.Room
	position.Ticket = room.TicketID(n)
	position.Tier = room.Tier(ticket.Lane)
	position.Entrant = hex.EncodeToString(ticket.Entrant[:])
	position.Drawn = int(ticket.Ordinal)
	position.NothingLeft = !ticket.Possible
	position.SaleOver = ticket.Over
	position.HasEmail = ticket.Mailed

	position.State, position.Reason = queueState(ticket.State)
	switch position.State {
	case QueueLobby:
		position.InLobby = int(info.InLobby)
		position.Message = info.Message
		position.Epoch = hex.EncodeToString(info.Epoch[:])
	case QueueWaiting:
		position.Message = info.Message
		if ticket.State != waitroom.Deferred {
			position.Ahead = new(int(ticket.Position) - 1)
			position.Position = new(int(ticket.Position))
			if info.HeldByGuarantee {
				position.Reason = ReasonGuarantee
			}
		}
	default:
		position.NothingLeft = false
		position.SaleOver = false
	}
	position.ETA = (*Span)(queue.Estimate(view))

	if position.State == QueueAdmitted {
		position.ExpiresAt = new(unixMilli(ticket.Deadline))
		position.SessionStarted = ticket.State == waitroom.InShop
		position.AdmissionToken = room.Token(info.KeyNo, n, ticket.Entrant, ticket.Deadline)
		if info.Config.Guarantee && info.Channel == "" {
			position.Guaranteed = new(int(ticket.Guaranteed))
		}
	}
}

func queueState(s waitroom.TicketState) (QueueState, string) {
	switch s {
	case waitroom.InLobby:
		return QueueLobby, ""
	case waitroom.Waiting:
		return QueueWaiting, ""
	case waitroom.Deferred:
		return QueueWaiting, ReasonNetworkLimit
	case waitroom.Barred:
		return QueueExpired, "not_eligible"
	case waitroom.Admitted, waitroom.InShop:
		return QueueAdmitted, ""
	case waitroom.Lapsed:
		return QueueExpired, "not_used"
	case waitroom.TimedOut:
		return QueueExpired, "timed_out"
	case waitroom.Forgotten:
		return QueueExpired, "forgotten"
	case waitroom.Finished:
		return QueueLeft, "booked"
	}
	return QueueLeft, "left"
}

// nights converts event ids to their indexes among the room's events.
func (e *instance) nights(ctx context.Context, room *catalog.Room, ids []string) (none waitroom.Nights, _ error) {
	if len(ids) == 0 {
		return none, nil
	}
	if len(ids) > waitroom.MaxNights {
		return none, input.Invalid("nights", "%d events, at most %d are allowed", len(ids), waitroom.MaxNights)
	}
	wanted := make([]int, 0, len(ids))
	for i, id := range ids {
		field := func() string { return fmt.Sprintf("nights[%d]", i) }
		ref, err := e.catalog.Visible(ctx, id)
		if err != nil {
			return none, err
		}
		_, other, err := e.confirmedRoom(ctx, ref)
		switch {
		case errors.Is(err, ErrNoWaitingRoom):
			return none, input.Invalid(field(), "%s has no waiting room", id)
		case err != nil:
			return none, err
		case other.Group != room.Group || other.No != room.General:
			return none, input.Invalid(field(), "%s has another waiting room", id)
		case slices.Contains(wanted, other.Night):
			return none, input.Invalid(field(), "%s is listed twice", id)
		}
		wanted = append(wanted, other.Night)
	}
	n, ok := waitroom.Prefer(wanted...)
	if !ok {
		return none, fmt.Errorf("%w: events %v of a waiting room", ErrDamaged, wanted)
	}
	return n, nil
}

// wantedNights returns a ticket's visible events in order of preference, or else just its first event. first is the most
// preferred one with something left, if any has.
func (e *instance) wantedNights(ctx context.Context, room *queue.Room, info *waitroom.RoomInfo, wanted waitroom.Nights) (first string, ids []string, err error) {
	indexes := wanted.List(len(info.Events))
	if len(indexes) == 0 {
		return "", nil, fmt.Errorf("%w: waiting room %s has no events", ErrDamaged, room.ID)
	}
	ids = make([]string, 0, len(indexes))
	for _, i := range indexes {
		ref, err := e.catalog.ByNumber(ctx, room.Group, info.Events[i])
		if err != nil && !errors.Is(err, ErrUnknownEvent) {
			return "", nil, err
		}
		if err == nil && !ref.Settings.Unpublished {
			ids = append(ids, ref.ID)
			hasSomethingLeft := info.Left>>i&1 != 0
			if first == "" && hasSomethingLeft {
				first = ref.ID
			}
		}
	}
	if len(ids) == 0 {
		first, _, err = e.catalog.IDOf(ctx, room.Group, info.Events[indexes[0]])
		ids = []string{first}
	}
	return cmp.Or(first, ids[0]), ids, err
}
