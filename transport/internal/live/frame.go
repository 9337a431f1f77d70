package live

import (
	"encoding/json"

	"github.com/gorilla/websocket"

	"github.com/usherhq/usher/transport/internal/response"
)

// A frame is a websocket message that waits in a connection's queue. Its payload is encoded once, and may be shared by many
// connections. Its flags tell the queue when to write it, and whether it may be dropped.

// frame is a message in the queue of one websocket.
type frame struct {
	message *message
	size    int    // the payload's length in bytes
	label   string // the kind of frame, for the metrics
	sub     *sub   // the subscription that the frame belongs to; nil for responses, which are never dropped

	// What happens when the queue is full.
	seats bool // a snapshot or delta of a seat map, which may be dropped and replaced by a new snapshot
	fresh bool // the frame is complete in itself, and makes up for the frames that were dropped before
	heat  bool // the frame says how contested seats are, and is dropped first

	// When the frame is written.
	urgent   bool // it does not wait for broadcasts to other websockets
	deferred bool // it does not wake the writer, so conn.flushDeferred must follow
}

// message is the content of a frame. It is encoded once, and shared by all queues.
type message struct {
	kind int // websocket.TextMessage or websocket.BinaryMessage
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
