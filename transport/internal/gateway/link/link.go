// Package link is the protocol between a gateway and its upstream: many concurrent requests over one websocket.
//
// Each binary message is a batch of records, and an empty one is a heartbeat. A record is its kind in one byte, and then an id and
// a payload's length as uvarints, and the payload. The gateway chooses the ids. It begins an exchange with [KindCall], [KindQuery] or
// [KindTunnel], and the upstream ends it with [KindResult], [KindError] or [KindRefused].
//
// The upstream is a node or another gateway. A call is a client's API request, a query is a request that the gateway makes for
// itself, and a tunnel is a client's subscription that the upstream serves.
//
// Gateways and nodes of different releases talk to each other. So records of unknown kinds, unknown JSON members and bytes after
// the last known field are ignored, and any other change needs a new [Protocol].
package link

import (
	"encoding/binary"
	"errors"
	"io"
	"slices"
	"sync"
	"time"

	"github.com/gorilla/websocket"

	"github.com/usherhq/usher/transport/internal/listener"
)

const (
	Path     = "/v1/relay"
	Protocol = "usher.relay.v1"
	// SurveyHeader marks a link that only asks for the policy. It does not count as a connected gateway.
	SurveyHeader = "Usher-Survey"
)

type Kind byte

// The records of a gateway.
const (
	KindCall   Kind = 1 // a Call
	KindQuery  Kind = 2 // a query's name, a space, and its JSON
	KindTunnel Kind = 3 // a TunnelRequest that opens a tunnel
	KindMore   Kind = 4 // a further TunnelRequest
	KindCancel Kind = 5 // nobody waits for the result
)

// The records of an upstream.
const (
	KindResult  Kind = 16 // a Response, or the JSON of a query's result
	KindError   Kind = 17 // an error, as written by EncodeError
	KindRefused Kind = 18 // the request was not begun, because the upstream is stopping
	KindFrame   Kind = 19 // a TunnelFrame
	KindGoAway  Kind = 20 // the upstream is stopping; it has no id
)

type Record struct {
	Kind    Kind
	ID      uint64
	Payload []byte
}

const (
	heartbeat = time.Second
	// Silence is how long a peer may send nothing before it counts as dead.
	Silence = 5 * time.Second

	// MaxBacklog is how many bytes may wait to be sent, and so the size of the largest message.
	MaxBacklog = 128 << 20
	keptBuffer = 1 << 20 // bytes up to which a buffer is reused
	// BufferSize is for the buffers of the websocket, in bytes.
	BufferSize = 64 << 10
)

var errMalformed = errors.New("link: a record is malformed")

// Conn is either end of a link. Its methods are safe for concurrent use.
type Conn struct {
	ws   *websocket.Conn
	wake chan struct{}

	mu     sync.Mutex
	out    []byte // the encoded records that wait for the next message
	closed bool
	due    schedule
}

func New(ws *websocket.Conn) *Conn {
	ws.SetReadLimit(MaxBacklog)
	return &Conn{ws: ws, wake: make(chan struct{}, 1)}
}

// Send queues a copy of a record, and never blocks. If it returns false, the link has ended and the peer will not get the record.
// A peer that is more than MaxBacklog behind loses the link.
func (c *Conn) Send(kind Kind, id uint64, payload []byte) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	const maxHead = 1 + 2*binary.MaxVarintLen64 // a record's kind, id and length
	if !c.closed && len(c.out)+len(payload)+maxHead > MaxBacklog {
		c.closed = true
		go c.Close()
	}
	if c.closed {
		return false
	}
	beginsMessage := len(c.out) == 0
	c.due.add(kind, beginsMessage, c.wake)
	c.out = append(c.out, byte(kind))
	c.out = binary.AppendUvarint(c.out, id)
	c.out = appendText(c.out, payload)
	return true
}

func (c *Conn) Backlog() int {
	c.mu.Lock()
	defer c.mu.Unlock()
	return len(c.out)
}

func (c *Conn) Close() {
	c.mu.Lock()
	c.closed = true
	c.out = nil
	c.mu.Unlock()
	_ = listener.Below(c.ws.NetConn()).Close() // TLS would first write to a peer that may not read
}

// Run sends and receives until the link ends, and returns why it has ended. It gives the records of each message to receive, which
// must neither block nor keep the payloads. linger is called before a batch is sent, and says how long to wait for more records.
func (c *Conn) Run(receive func([]Record), linger func() time.Duration) error {
	ended := make(chan struct{})
	var writer sync.WaitGroup
	writer.Go(func() { c.write(ended, linger) })
	defer writer.Wait()
	defer close(ended)
	defer c.Close()

	var message []byte
	var records []Record
	for {
		var err error
		message, err = c.read(message[:0])
		if err != nil {
			return err
		}
		records, err = split(records[:0], message)
		if err != nil {
			return err
		}
		receive(records)
		if cap(message) > keptBuffer {
			message = nil
			records = nil
		}
	}
}

// read reads a message, which may take any time while its bytes keep coming.
func (c *Conn) read(to []byte) ([]byte, error) {
	_ = c.ws.SetReadDeadline(time.Now().Add(Silence))
	_, from, err := c.ws.NextReader()
	if err != nil {
		return nil, err
	}
	for {
		to = slices.Grow(to, BufferSize)
		n, err := from.Read(to[len(to):cap(to)])
		to = to[:len(to)+n]
		if err == io.EOF {
			return to, nil
		} else if err != nil {
			return nil, err
		}
		if len(to) > BufferSize {
			_ = c.ws.SetReadDeadline(time.Now().Add(Silence))
		}
	}
}

// split decodes a message, and appends its records to records. The payloads share the message's memory.
func split(records []Record, message []byte) ([]Record, error) {
	r := reader[[]byte]{rest: message}
	for len(r.rest) > 0 {
		records = append(records, Record{Kind: Kind(r.number()), ID: r.number(), Payload: r.text()})
		if r.err != nil {
			return nil, r.err
		}
	}
	return records, nil
}

// write sends the queued records, or a heartbeat. It needs no deadline: if a peer stops reading, either read times out or Send
// finds the queue at MaxBacklog.
func (c *Conn) write(ended <-chan struct{}, linger func() time.Duration) {
	defer c.Close()
	beat := time.NewTicker(heartbeat)
	defer beat.Stop()
	var message []byte
	for {
		select {
		case <-ended:
			return
		case <-beat.C:
		case <-c.wake:
			time.Sleep(linger())
		}
		c.mu.Lock()
		message, c.out = c.out, message[:0]
		c.mu.Unlock()
		if c.ws.WriteMessage(websocket.BinaryMessage, message) != nil {
			return
		}
		if cap(message) > keptBuffer {
			message = nil
		}
	}
}
