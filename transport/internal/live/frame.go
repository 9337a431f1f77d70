package live

import (
	"encoding/json"
	"time"

	"github.com/gorilla/websocket"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/transport/internal/problem"
	"github.com/usherhq/usher/transport/internal/response"
)

// The websocket's subprotocols. Both have JSON in text frames. ProtocolBin has seats in binary frames.
const (
	ProtocolJSON = "usher.v1.json"
	ProtocolBin  = "usher.v1.bin"
)

// frame is a message to one or many websockets.
type frame struct {
	message *message
	size    int    // bytes of the payload
	label   string // for the metrics
	sub     *sub   // the subscription that it is for; nil for responses, which are never dropped
	seats   bool   // a snapshot or delta, which may be dropped and replaced by a fresh snapshot
	fresh   bool   // complete: it makes up for all frames that were dropped before
	heat    bool   // about heat: dropped first
	urgent  bool   // it does not wait for broadcasts to other websockets

	deferred bool // it does not wake the writer: flushDeferred must follow
}

func textFrame(label string, payload []byte) frame {
	return makeFrame(websocket.TextMessage, label, payload)
}

func binaryFrame(label string, payload []byte) frame {
	return makeFrame(websocket.BinaryMessage, label, payload)
}

// message is the content of a frame. It is encoded once, and shared by all queues.
type message struct {
	kind int // websocket.TextMessage or websocket.BinaryMessage
	data []byte
}

// makeFrame copies payload, which can stay on the stack. With bytes.Clone it would escape.
func makeFrame(kind int, label string, payload []byte) frame {
	return frame{message: &message{kind, append([]byte(nil), payload...)}, size: len(payload), label: label}
}

// payload returns what the frame was made of. data is shared, and must not be changed.
func (f frame) payload() (data []byte, binary bool) {
	return f.message.data, f.message.kind == websocket.BinaryMessage
}

// beginFrame opens a frame's object. id is nil unless the frame responds to a request.
func beginFrame(to []byte, id *uint64) []byte {
	if id == nil {
		return append(to, '{')
	}
	return append(response.AppendUint(to, `{"id":`, *id), ',')
}

// jsonFrame makes a text frame of v's JSON.
func jsonFrame(label string, v any) frame {
	payload, err := json.Marshal(v)
	if err != nil { // unreachable: v has only strings, numbers and times
		panic(err)
	}
	return textFrame(label, payload)
}

type (
	okMessage struct {
		ID uint64 `json:"id"`
		OK bool   `json:"ok"`
	}
	// recognisedMessage is the response to a client that has sent its token.
	recognisedMessage struct {
		ID     uint64 `json:"id"`
		OK     bool   `json:"ok"`
		Caller any    `json:"caller"` // as GET /v1/caller tells it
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
	p := problem.Of(err)
	return ErrorBody{p.Code, p.Detail}
}

// problem undoes errorBody, for an error of the upstream.
func (e *ErrorBody) problem() error {
	return &problem.Problem{Kind: problem.Kind{Code: e.Code}, Detail: e.Message, Cause: problem.Sentinel(e.Code)}
}

func authFrame(a AuthBody) frame { return jsonFrame("auth", authMessage{a}) }

func holdFrame(id *uint64, h engine.Hold) frame {
	return jsonFrame("hold", holdMessage{id, HoldBody{h.HoldID, h.Status, h.ExpiresAt.UTC(), h.ServerTime.UTC(), response.Payment(h.Payment, nil), h.ReplacedBy}})
}
