package mirror

import (
	"unique"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/progress"
	"github.com/usherhq/usher/transport/internal/gateway/link"
)

// origin says which history of a waiting room something was read from. Versions of different epochs cannot be compared. The basis
// changes when positions may have changed in a way that the progress document does not show, as when an event is published.
type origin struct{ epoch, basis unique.Handle[string] }

func originOf(epoch, basis string) origin { return origin{unique.Make(epoch), unique.Make(basis)} }

// lineName names the line of a sales channel, such as a presale. It is empty for the general line.
type lineName struct{ channel, id string }

// urgency says whether a position must be fetched again.
type urgency uint8

const (
	current urgency = iota
	drawn           // only the draw has changed it: read it from the published draw
	paced           // it may have changed, along with many others: fetch it at a limited rate
	atOnce
)

// ticketFollower is one subscription to a queue ticket. ticket and handle never change; room.mu guards the rest.
type ticketFollower struct {
	ticket string
	handle uint32
	number uint32 // the ticket's number on the nodes

	// fetched is the position as the upstream has sent it. If it is nil and the ticket still queues, the position is computed
	// from the progress document. In any other state, nil means that the ticket does not exist.
	fetched *engine.Place

	// These fields are kept from the fetched position, so that compute can rebuild it.
	state       engine.QueueState
	entrant     string
	position    progress.Ticket
	line        unique.Handle[lineName]
	preferences string // the holder's seat request, packed: its lists and map would double a follower's size

	// These fields decide when the position must be fetched again.
	origin  origin
	version uint64 // the room's version at the last fetch; the position is at least as new
	needs   uint64 // a position older than this version is of no use; >= version
	due     urgency

	foreign               bool // the subscriber is not the ticket's holder
	series                bool // the ticket is for events of a series, which its position lists
	nothingLeft, saleOver bool // as fetched; used if the document does not list the ticket's event
}

func (f *ticketFollower) set(found *FoundPosition) {
	fetched := &found.Position
	f.number = found.Number
	f.position = fetched.ProgressTicket()
	f.fetched = fetched
	f.state = fetched.State
	f.entrant = fetched.Entrant
	f.origin = originOf(found.Epoch, found.Basis)
	f.version = found.Version
	f.needs = found.Version
	f.due = current
	f.series = len(fetched.Events) > 0
	f.nothingLeft = fetched.NothingLeft
	f.saleOver = fetched.SaleOver
	var preferences link.Packer
	if fetched.Request != nil || fetched.HasEmail {
		preferenceFields(&preferences, fetched)
	}
	f.line = unique.Make(lineName{fetched.Channel, fetched.LineID})
	f.preferences = string(preferences.Data)
}

func (f *ticketFollower) queues() bool {
	return f.state == engine.QueueLobby || f.state == engine.QueueWaiting
}

// live reports whether the ticket may still change.
func (f *ticketFollower) live() bool { return f.queues() || f.state == engine.QueueAdmitted }

// outdate notes that the position must be fetched again, unless it is as new as version.
func (f *ticketFollower) outdate(version uint64, u urgency) {
	if f.version < version {
		f.needs, f.due = max(f.needs, version), max(f.due, u)
	}
}

// compute returns the position of a ticket that queues, without ServerTime. lobby is the last known size of the lobby before the draw
// emptied it.
func (f *ticketFollower) compute(doc *progress.Document, lobby int) engine.Place {
	night, listed := doc.Night(f.position)
	if !listed {
		night = progress.Night{EventID: f.position.Events[0], NothingLeft: f.nothingLeft, SaleOver: f.saleOver}
	}
	result := engine.Place{
		Ticket: f.ticket, State: f.state, Entrant: f.entrant, Tier: f.position.Tier, Drawn: f.position.Drawn,
		EventID: night.EventID, NothingLeft: night.NothingLeft, SaleOver: night.SaleOver,
		Phase: doc.Phase, OpensAt: doc.OpensAt, Paused: doc.Paused, PausedReason: doc.PausedReason, Message: doc.Message, RatePerMinute: doc.RatePerMinute,
		Channel: f.line.Value().channel, LineID: f.line.Value().id,
	}
	if f.preferences != "" {
		preferenceFields(link.Unpacker([]byte(f.preferences)), &result)
	}
	if f.state == engine.QueueLobby {
		result.Epoch = f.origin.epoch.Value()
	}
	if f.series {
		result.Events = f.position.Events
	}
	if !night.NothingLeft {
		result.ETA = (*engine.Span)(doc.ETA(f.position))
	}

	switch {
	case f.state == engine.QueueWaiting && f.position.Drawn == 0: // deferred by its network's limit; its promotion is reported as a change
		result.Reason = engine.ReasonNetworkLimit
		result.ETA = nil
	case f.state == engine.QueueWaiting:
		position := doc.Position(f.position)
		result.Position = &position
		result.Ahead = new(position - 1)
		if doc.HeldByGuarantee {
			result.Reason = engine.ReasonGuarantee
		}
	case doc.Phase == "line": // the draw is over, but this ticket's result has not arrived: show the draw as still running
		result.Phase = "drawing"
		result.InLobby = lobby
		result.ETA = nil
	default:
		result.InLobby = doc.InLobby
	}
	return result
}
