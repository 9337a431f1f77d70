package live

import (
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/transport/internal/response"
)

// This file encodes the frames that a subscriber to a queue ticket gets. engine.Place is a ticket's status: its state, its
// position and, once it is admitted, its admission token.

// queueFrame returns a frame with a ticket's whole status. id is nil unless the frame responds to the subscription. milestone
// names the mark that the position has just reached, such as "next_100", or is noMilestone.
func queueFrame(id *uint64, status engine.Place, milestone string) frame {
	text := beginFrame(make([]byte, 0, 768), id)
	text = response.AppendPosition(append(text, `"queue":`...), &status)
	if milestone != noMilestone {
		// Reopen the status object, by cutting off its closing brace, and add the milestone to it.
		text = append(response.AppendString(text[:len(text)-1], `,"milestone":`, milestone), '}')
	}
	f := textFrame("queue", append(text, '}'))
	f.urgent = status.State == engine.QueueAdmitted
	return f
}

const noMilestone = ""

// lobbyFrame returns the frame that everybody shares who waits for the draw. status is that of any ticket in the lobby.
func lobbyFrame(status engine.Place) frame {
	status = response.Position(status)
	return jsonFrame("queue", lobbyMessage{lobbyBody{
		EventID:       status.EventID,
		LineID:        status.LineID,
		State:         status.State,
		Phase:         status.Phase,
		OpensAt:       status.OpensAt,
		InLobby:       status.InLobby,
		RatePerMinute: status.RatePerMinute,
		Paused:        status.Paused,
		PausedReason:  status.PausedReason,
		Message:       status.Message,
		ServerTime:    status.ServerTime,
	}})
}

// announcementFrame returns a frame with the operator's message in status.
func announcementFrame(eventID string, status engine.Place) frame {
	return jsonFrame("announcement", announcementMessage{announcementBody{eventID, status.LineID, status.Message, status.ServerTime.UTC()}})
}

// goneFrame returns the last frame about a ticket that no longer exists.
func goneFrame(s *ticketSub) frame {
	return jsonFrame("queue", goneMessage{goneBody{s.ticket, s.eventID, engine.QueueLeft, ReasonUnknown, time.Now().UTC()}})
}

type (
	lobbyMessage struct {
		Queue lobbyBody `json:"queue"`
	}
	// lobbyBody is sent to everyone in an event's lobby. It is a ticket's status without the fields that belong to one ticket.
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
	// announcementMessage gives everyone in an event's line a new message from the operator. It is not a "queue" frame, because a
	// client would replace its ticket's whole status with that.
	announcementMessage struct {
		Announcement announcementBody `json:"announcement"`
	}
	announcementBody struct {
		EventID    string    `json:"event_id"`
		LineID     string    `json:"line_id,omitempty"`
		Message    string    `json:"message"` // empty if the message was withdrawn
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
