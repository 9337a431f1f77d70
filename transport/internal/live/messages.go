package live

import (
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/transport/internal/problem"
	"github.com/usherhq/usher/transport/internal/response"
)

type (
	okMessage struct {
		ID uint64 `json:"id"`
		OK bool   `json:"ok"`
	}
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
		ID   *uint64  `json:"id,omitempty"` // only in the first frame
		Hold HoldBody `json:"hold"`
	}
	waitlistMessage struct {
		ID    *uint64              `json:"id,omitempty"` // only in the first frame
		Entry engine.WaitlistEntry `json:"waitlist"`
	}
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

func errorFrame(id *uint64, err error) frame {
	return jsonFrame("error", errorMessage{id, errorBody(err)})
}

func errorBody(err error) ErrorBody {
	details := problem.Of(err)
	return ErrorBody{details.Code, details.Detail}
}

func (e *ErrorBody) problem() error {
	return &problem.Problem{Code: e.Code, Detail: e.Message, Cause: problem.Sentinel(e.Code)}
}

func authFrame(a AuthBody) frame { return jsonFrame("auth", authMessage{a}) }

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

func okFrame(id uint64) frame { return jsonFrame("ok", okMessage{ID: id, OK: true}) }

func recoveredFrame(id uint64, eventID, epoch string, version uint64) frame {
	return jsonFrame("recovered", recoveredMessage{id, RecoveredBody{eventID, epoch, version}})
}
