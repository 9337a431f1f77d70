package live

import (
	"encoding/json"

	"github.com/gorilla/websocket"

	"github.com/usherhq/usher/transport/internal/response"
)

// frame is a message in the queue of one websocket.
type frame struct {
	message *message
	size    int // the payload's length in bytes
	label   string
	sub     *sub // nil for responses, which are never dropped

	seats bool // a snapshot or delta, which a new snapshot may replace
	fresh bool // makes up for the frames that were dropped before
	heat  bool // dropped first when the queue is full

	urgent   bool // it does not wait for broadcasts to other websockets
	deferred bool // it does not wake the writer, so conn.flushDeferred must follow
}

// message is encoded once, and shared by all queues.
type message struct {
	kind int
	data []byte
}

// The websocket's subprotocols. Both have JSON in text frames. ProtocolBin has seats in binary frames.
const (
	ProtocolJSON = "usher.v1.json"
	ProtocolBin  = "usher.v1.bin"
)

func textFrame(label string, payload []byte) frame {
	return makeFrame(websocket.TextMessage, label, payload)
}

func binaryFrame(label string, payload []byte) frame {
	return makeFrame(websocket.BinaryMessage, label, payload)
}

// makeFrame returns a frame with a copy of payload, which can therefore stay on the caller's stack. With bytes.Clone it would escape.
func makeFrame(kind int, label string, payload []byte) frame {
	return frame{message: &message{kind, append([]byte(nil), payload...)}, size: len(payload), label: label}
}

// payload returns shared data, which must not be changed.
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

func jsonFrame(label string, v any) frame {
	payload, err := json.Marshal(v)
	if err != nil { // unreachable: v has only strings, numbers and times
		panic(err)
	}
	return textFrame(label, payload)
}
