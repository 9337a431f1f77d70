package mirror

import (
	"unique"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/progress"
	"github.com/usherhq/usher/transport/internal/gateway/link"
)

// This file holds what a gateway knows of one queue ticket that a client follows. The ticket's position is fetched from the upstream
// once. After that, compute derives it from the waiting room's progress document, which all tickets share and which says how far the
// line has moved.

// origin says which history of a waiting room something was read from. Versions of different epochs cannot be compared.
type origin struct{ epoch, basis unique.Handle[string] }

func originOf(epoch, basis string) origin { return origin{unique.Make(epoch), unique.Make(basis)} }

// lineName is empty for the general line.
type lineName struct{ channel, id string }

// urgency says whether a position must be fetched again.
type urgency uint8

const (
	current urgency = iota // it is up to date
	drawn                  // only the draw has changed it: read it from the published draw
	paced                  // it may have changed, along with many others: fetch it at a limited rate
	atOnce                 // fetch it in this poll
)

// ticketFollower is one subscription to a queue ticket. ticket and handle never change; room.mu guards the rest.
type ticketFollower struct {
	ticket string
	handle uint32
	number uint32 // of the ticket on the nodes

	// fetched is the whole position. For a ticket that queues, it is dropped once the room's progress document is as new, and the
	// position is then computed from that. Otherwise nil means that the ticket does not exist.
	fetched     *engine.Place
	state       engine.QueueState
	entrant     string
	position    progress.Ticket
	line        unique.Handle[lineName]
	preferences string // the holder's seat request, packed: its lists and map would double a follower's size
	origin      origin
	version     uint64 // of the waiting room; the position is at least as new
	needs       uint64 // a position older than this version is of no use; >= version
	due         urgency

	series                bool
	nothingLeft, saleOver bool // as fetched; for events that the document does not list
}

// set stores a position that has been fetched.
func (f *ticketFollower) set(found *FoundPosition) {
	p := &found.Position
	f.number = found.Number
	f.position = p.ProgressTicket()
	f.fetched = p
	f.state = p.State
	f.entrant = p.Entrant
	f.origin = originOf(found.Epoch, found.Basis)
	f.version = found.Version
	f.needs = found.Version
	f.due = current
	f.series = len(p.Events) > 0
	f.nothingLeft = p.NothingLeft
	f.saleOver = p.SaleOver
	var preferences link.Packer
	if p.Request != nil || p.HasEmail {
		preferenceFields(&preferences, p)
	}
	f.line = unique.Make(lineName{p.Channel, p.LineID})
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

// compute returns the position of a ticket that queues, without ServerTime.
func (f *ticketFollower) compute(d *progress.Document, lobby int) engine.Place {
	// Combine the ticket's own values with the document's values for the whole room.
	night, listed := d.Night(f.position) // a night is one event of a series
	if !listed {
		night = progress.Night{EventID: f.position.Events[0], NothingLeft: f.nothingLeft, SaleOver: f.saleOver}
	}
	p := engine.Place{
		Ticket: f.ticket, State: f.state, Entrant: f.entrant, Tier: f.position.Tier, Drawn: f.position.Drawn,
		EventID: night.EventID, NothingLeft: night.NothingLeft, SaleOver: night.SaleOver,
		Phase: d.Phase, OpensAt: d.OpensAt, Paused: d.Paused, PausedReason: d.PausedReason, Message: d.Message, RatePerMinute: d.RatePerMinute,
		Channel: f.line.Value().channel, LineID: f.line.Value().id,
	}
	if f.preferences != "" {
		preferenceFields(link.Unpacker([]byte(f.preferences)), &p)
	}
	if f.state == engine.QueueLobby {
		p.Epoch = f.origin.epoch.Value()
	}
	if f.series {
		p.Events = f.position.Events
	}
	if !night.NothingLeft {
		p.ETA = (*engine.Span)(d.ETA(f.position))
	}

	// Fill in what depends on the ticket's state: deferred, waiting in line, or in the lobby.
	switch {
	case f.state == engine.QueueWaiting && f.position.Drawn == 0: // deferred: its promotion is reported as a change
		p.Reason = engine.ReasonNetworkLimit
		p.ETA = nil
	case f.state == engine.QueueWaiting:
		position := d.Position(f.position)
		p.Position = &position
		p.Ahead = new(position - 1)
		if d.HeldByGuarantee {
			p.Reason = engine.ReasonGuarantee
		}
	case d.Phase == "line": // for this holder the draw lasts until the position is fetched
		p.Phase = "drawing"
		p.InLobby = lobby
		p.ETA = nil
	default:
		p.InLobby = d.InLobby
	}
	return p
}
