package observe

import (
	"math/rand/v2"
	"net/http"
	"sync"

	"github.com/usherhq/usher/transport/internal/request"
)

// This file checks and generates request IDs, which connect a response with its log line and its trace. A caller may choose the ID.
// Otherwise the server makes a random ID, which it cuts from a block of many IDs to save allocations.

// IDHeader is the header that carries the request ID, in requests and in responses.
const IDHeader = "X-Request-Id"

// MaxID is the length of the longest id that a caller may choose.
const MaxID = 128

// ID returns the ID that a request has brought if it is valid, and otherwise a new ID.
func ID(h request.Header) string {
	if id := GivenID(h); id != "" {
		return id
	}
	return NewID()
}

// GivenID returns the id in a header, "" if it has no valid one.
func GivenID(h request.Header) string {
	if id := request.First(h.Values(IDHeader)); IsID(id) {
		return id
	}
	return ""
}

// IsID reports whether text may be a request id. The characters cover UUIDs, base64 and the ids of common load balancers. They
// need no escaping in headers, JSON or logs, and cannot spell an e-mail address.
func IsID(text string) bool {
	for i := range len(text) {
		if !inID[text[i]] {
			return false
		}
	}
	return text != "" && len(text) <= MaxID
}

// inID marks the bytes that an ID may contain. It is a table because the CPU would mispredict comparisons on a random ID, and every
// call that a gateway relays has such an ID.
var inID = func() (in [256]bool) {
	for _, c := range "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_.:+/=" {
		in[c] = true
	}
	return in
}()

// OnlyID returns a header that holds only the request ID of the response w. A websocket's handshake needs it, because the handshake
// ignores w's own header.
func OnlyID(w http.ResponseWriter) http.Header { return http.Header{IDHeader: w.Header()[IDHeader]} }

const (
	idLength = 16 // characters of base32: 80 random bits
	// blockIDs is how many ids share one allocation. Each claim needs an id, and costs only a few allocations itself.
	blockIDs = 256
	alphabet = "ABCDEFGHIJKLMNOPQRSTUVWXYZ234567"
)

// blocks pools strings of random characters. Each string is the unused rest of a block.
var blocks = sync.Pool{New: func() any { return new(string) }}

// NewID returns a random id. It is no secret.
func NewID() string {
	block := blocks.Get().(*string)
	if *block == "" {
		*block = newBlock()
	}
	id := (*block)[:idLength]
	*block = (*block)[idLength:]
	blocks.Put(block)
	return id
}

// newBlock returns the characters of blockIDs random IDs. It is not inlined, so that its buffer does not grow the stack of every
// request.
//
//go:noinline
func newBlock() string {
	var text [blockIDs * idLength]byte

	// Each random number yields eight characters, of five bits each.
	for i := 0; i < len(text); i += 8 {
		bits := rand.Uint64()
		chunk := text[i : i+8]
		for k := range chunk {
			chunk[k] = alphabet[bits&31]
			bits = bits >> 5
		}
	}
	return string(text[:])
}
