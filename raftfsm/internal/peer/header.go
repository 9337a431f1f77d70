package peer

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io"
)

// A connection's header holds "USHR", version, kind, group (2 bytes, big-endian), cluster id (16), the caller's node id and that
// of the called node (each a length of one byte and 0…64 bytes), the caller's incarnation (16).
const (
	magic     = "USHR"
	version   = 2
	headerLen = 8 // the bytes up to and including the group
	maxNodeID = 64

	kindRaft  = 1
	kindCalls = 2
)

var errHeader = errors.New("the connection has no valid header")

// route says what a connection is for: the Raft of one group, or calls. With kindCalls, group is 0.
type route struct {
	kind  uint8
	group uint16
}

// Identity is how a node identifies itself to its peers. Cluster is zero until the node has joined one.
type Identity struct {
	Cluster     [16]byte
	Incarnation [16]byte // the id of the node's data directory: a wiped node has another
	Node        string
}

type hello struct {
	route route
	from  Identity
	to    string // the node that is called; empty when the caller asks who is there
}

func headerOf(h *hello) []byte {
	b := append([]byte(magic), version, h.route.kind)
	b = binary.BigEndian.AppendUint16(b, h.route.group)
	b = append(b, h.from.Cluster[:]...)
	b = append(append(b, byte(len(h.from.Node))), h.from.Node...)
	b = append(append(b, byte(len(h.to))), h.to...)
	return append(b, h.from.Incarnation[:]...)
}

// readHeader reads the header and nothing after it.
func readHeader(r io.Reader) (h hello, err error) {
	var b [headerLen]byte
	if _, err := io.ReadFull(r, b[:]); err != nil {
		return h, fmt.Errorf("%w: %w", errHeader, err)
	}
	if string(b[:4]) != magic {
		return h, fmt.Errorf("%w: it begins with %q", errHeader, b[:4])
	}
	if b[4] != version {
		return h, fmt.Errorf("%w: its version is %d, and this node supports %d", errHeader, b[4], version)
	}
	h.route = route{kind: b[5], group: binary.BigEndian.Uint16(b[6:])}
	if _, err := io.ReadFull(r, h.from.Cluster[:]); err != nil {
		return h, fmt.Errorf("%w: cluster id: %w", errHeader, err)
	}
	h.from.Node, err = readNodeID(r)
	if err != nil {
		return h, fmt.Errorf("%w: caller's node id: %w", errHeader, err)
	}
	h.to, err = readNodeID(r)
	if err != nil {
		return h, fmt.Errorf("%w: called node's id: %w", errHeader, err)
	}
	if _, err := io.ReadFull(r, h.from.Incarnation[:]); err != nil {
		return h, fmt.Errorf("%w: incarnation: %w", errHeader, err)
	}
	return h, nil
}

func ReadCaller(r io.Reader) (string, error) {
	h, err := readHeader(r)
	return h.from.Node, err
}

func readNodeID(r io.Reader) (string, error) {
	var b [1 + maxNodeID]byte
	if _, err := io.ReadFull(r, b[:1]); err != nil {
		return "", err
	}
	if b[0] > maxNodeID {
		return "", fmt.Errorf("%d bytes; the maximum is %d", b[0], maxNodeID)
	}
	id := b[1 : 1+b[0]]
	_, err := io.ReadFull(r, id)
	return string(id), err
}
