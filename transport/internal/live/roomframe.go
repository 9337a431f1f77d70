package live

import (
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/transport/internal/response"
)

// queueFrame takes a nil id unless the frame responds to the subscription.
func queueFrame(id *uint64, status engine.Place, milestone string) frame {
	text := beginFrame(make([]byte, 0, 768), id)
	text = response.AppendPosition(append(text, `"queue":`...), &status)
	if milestone != noMilestone {
		// Cut off the status's closing brace, to add the milestone.
		text = append(response.AppendString(text[:len(text)-1], `,"milestone":`, milestone), '}')
	}
	f := textFrame("queue", append(text, '}'))
	f.urgent = status.State == engine.QueueAdmitted
	return f
}

const noMilestone = ""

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

func announcementFrame(eventID string, status engine.Place) frame {
	return jsonFrame("announcement", announcementMessage{announcementBody{eventID, status.LineID, status.Message, status.ServerTime.UTC()}})
}

func goneFrame(s *ticketSub) frame {
	return jsonFrame("queue", goneMessage{goneBody{s.ticket, s.eventID, engine.QueueLeft, ReasonUnknown, time.Now().UTC()}})
}

type (
	lobbyMessage struct {
		Queue lobbyBody `json:"queue"`
	}
	// lobbyBody is a ticket's status without the fields that belong to one ticket.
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
	// announcementMessage is not a "queue" frame, because a client would replace its ticket's whole status with that.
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

const ReasonUnknown = "unknown"
