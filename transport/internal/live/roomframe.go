package live

import (
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/transport/internal/response"
)

type (
	lobbyMessage struct {
		Queue lobbyBody `json:"queue"`
	}
	// lobbyBody is sent to everyone in an event's lobby. It is a place without the fields that belong to one ticket.
	lobbyBody struct {
		EventID       string            `json:"event_id"`
		LineID        string            `json:"line_id,omitempty"`
		State         engine.QueueState `json:"state"`
		Phase         string            `json:"phase"`
		OpensAt       *time.Time        `json:"opens_at,omitempty"`
		InLobby       int               `json:"in_lobby,omitempty"`
		RatePerMinute int               `json:"rate_per_minute"`
		Paused        bool              `json:"paused,omitempty"`
		PausedReason  string            `json:"paused_reason,omitempty"`
		Message       string            `json:"message,omitempty"`
		ServerTime    time.Time         `json:"server_time"`
	}
	// announcementMessage gives everyone in an event's line a new message from the operator. It is no queue frame, because clients
	// replace their place with one of those.
	announcementMessage struct {
		Announcement announcementBody `json:"announcement"`
	}
	announcementBody struct {
		EventID    string    `json:"event_id"`
		LineID     string    `json:"line_id,omitempty"`
		Message    string    `json:"message"` // empty: it was withdrawn
		ServerTime time.Time `json:"server_time"`
	}
	// goneMessage is the last frame about a ticket that no longer exists: a restored backup may not have it.
	goneMessage struct {
		Queue goneBody `json:"queue"`
	}
	goneBody struct {
		Ticket     string            `json:"ticket"`
		EventID    string            `json:"event_id"`
		State      engine.QueueState `json:"state"`
		Reason     string            `json:"reason"`
		ServerTime time.Time         `json:"server_time"`
	}
)

// ReasonUnknown is the reason that a client gets for a ticket that does not exist.
const ReasonUnknown = "unknown"

func queueFrame(id *uint64, p engine.Place, milestone string) frame {
	text := response.AppendPosition(append(beginFrame(make([]byte, 0, 768), id), `"queue":`...), &p)
	if milestone != "" {
		text = append(response.AppendString(text[:len(text)-1], `,"milestone":`, milestone), '}')
	}
	f := textFrame("queue", append(text, '}'))
	f.urgent = p.State == engine.QueueAdmitted
	return f
}

func lobbyFrame(p engine.Place) frame {
	p = response.Position(p)
	return jsonFrame("queue", lobbyMessage{lobbyBody{p.EventID, p.LineID, p.State, p.Phase, p.OpensAt, p.InLobby, p.RatePerMinute,
		p.Paused, p.PausedReason, p.Message, p.ServerTime}})
}

func announcementFrame(eventID string, p engine.Place) frame {
	return jsonFrame("announcement", announcementMessage{announcementBody{eventID, p.LineID, p.Message, p.ServerTime.UTC()}})
}

func goneFrame(f *ticketFollow) frame {
	return jsonFrame("queue", goneMessage{goneBody{f.ticket, f.eventID, engine.QueueLeft, ReasonUnknown, time.Now().UTC()}})
}
