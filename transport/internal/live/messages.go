package live

import (
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/transport/internal/problem"
	"github.com/usherhq/usher/transport/internal/response"
)

// This file defines the JSON of the small text frames: responses, errors, warnings about tokens, holds and waiting list entries.
// A frame has an id only if it refers to the client's request with that id.

type (
	okMessage struct {
		ID uint64 `json:"id"`
		OK bool   `json:"ok"`
	}
	// recognisedMessage is the response to a client that has sent its token.
	recognisedMessage struct {
		ID     uint64 `json:"id"`
		OK     bool   `json:"ok"`
		Caller any    `json:"caller"` // as GET /v1/caller returns it
	}
	authMessage struct {
		Auth AuthBody `json:"auth"`
	}
	// AuthBody says that the client's token expires soon, or has expired.
	AuthBody struct {
		Status string `json:"status"`            // ending or ended
		EndsIn int    `json:"ends_in,omitempty"` // seconds; only for ending
		Reason string `json:"reason,omitempty"`  // only for ended
	}
	errorMessage struct {
		ID    *uint64   `json:"id,omitempty"` // absent if it could not be read
		Error ErrorBody `json:"error"`
	}
	// ErrorBody holds the code and the detail of an API error.
	ErrorBody struct {
		Code    string `json:"code"`
		Message string `json:"message"`
	}
	recoveredMessage struct {
		ID        uint64        `json:"id"`
		Recovered RecoveredBody `json:"recovered"`
	}
	// RecoveredBody tells a client to keep its seat map. A delta up to Version follows, if anything has changed.
	RecoveredBody struct {
		EventID string `json:"event_id"`
		Epoch   string `json:"epoch"`
		Version uint64 `json:"version"`
	}
	holdMessage struct {
		ID   *uint64  `json:"id,omitempty"` // only in the first frame, which responds to the client's request
		Hold HoldBody `json:"hold"`
	}
	waitlistMessage struct {
		ID    *uint64              `json:"id,omitempty"` // only in the first frame, which responds to the client's request
		Entry engine.WaitlistEntry `json:"waitlist"`
	}
	// HoldBody is what a subscriber to a hold is told.
	HoldBody struct {
		HoldID     string            `json:"hold_id"`
		Status     engine.HoldStatus `json:"status"`
		ExpiresAt  time.Time         `json:"expires_at,omitzero"`
		ServerTime time.Time         `json:"server_time"`
		// Payment is the hold's newest checkout; nil if there was none.
		Payment    *engine.HoldPayment `json:"payment,omitempty"`
		ReplacedBy string              `json:"replaced_by,omitempty"`
	}
)

// errorFrame returns the frame that rejects a request or ends a subscription. id is nil if the request's id could not be read.
func errorFrame(id *uint64, err error) frame {
	return jsonFrame("error", errorMessage{id, errorBody(err)})
}

func errorBody(err error) ErrorBody {
	details := problem.Of(err)
	return ErrorBody{details.Code, details.Detail}
}

// problem turns an error that a gateway has received from its upstream node back into a Go error.
func (e *ErrorBody) problem() error {
	return &problem.Problem{Code: e.Code, Detail: e.Message, Cause: problem.Sentinel(e.Code)}
}

func authFrame(a AuthBody) frame { return jsonFrame("auth", authMessage{a}) }

// holdFrame returns a frame with a hold's state. id is nil unless the frame responds to the subscription.
func holdFrame(id *uint64, hold engine.Hold) frame {
	return jsonFrame("hold", holdMessage{id, HoldBody{
		HoldID:     hold.HoldID,
		Status:     hold.Status,
		ExpiresAt:  hold.ExpiresAt.UTC(),
		ServerTime: hold.ServerTime.UTC(),
		Payment:    response.Payment(hold.Payment, nil),
		ReplacedBy: hold.ReplacedBy,
	}})
}

// okFrame returns the response to a request that has succeeded and has no result.
func okFrame(id uint64) frame { return jsonFrame("ok", okMessage{ID: id, OK: true}) }

// recoveredFrame returns the response to a subscription that resumes from the client's own version of the seat map.
func recoveredFrame(id uint64, eventID, epoch string, version uint64) frame {
	return jsonFrame("recovered", recoveredMessage{id, RecoveredBody{eventID, epoch, version}})
}
