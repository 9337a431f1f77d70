package observe

import (
	"math/rand/v2"
	"net/http"
	"sync"

	"github.com/usherhq/usher/transport/internal/request"
)

const IDHeader = "X-Request-Id"

const MaxID = 128

func ID(h request.Header) string {
	if id := GivenID(h); id != "" {
		return id
	}
	return NewID()
}

// GivenID returns "" if the header has no valid id.
func GivenID(h request.Header) string {
	if id := request.First(h.Values(IDHeader)); IsID(id) {
		return id
	}
	return ""
}

// IsID accepts UUIDs, base64 and the ids of common load balancers. Their characters need no escaping in headers, JSON or logs,
// and cannot spell an e-mail address.
func IsID(text string) bool {
	for i := range len(text) {
		if !inID[text[i]] {
			return false
		}
	}
	return text != "" && len(text) <= MaxID
}

// inID is a table because the CPU would mispredict comparisons on a random ID, which every relayed call has.
var inID = func() (in [256]bool) {
	for _, c := range "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_.:+/=" {
		in[c] = true
	}
	return in
}()

// OnlyID returns a header with only w's request ID, for a websocket's handshake, which ignores w's own header.
func OnlyID(w http.ResponseWriter) http.Header { return http.Header{IDHeader: w.Header()[IDHeader]} }

const (
	idLength = 16 // characters of base32: 80 random bits
	// blockIDs is how many ids share one allocation. Each claim needs an id, and costs only a few allocations itself.
	blockIDs = 256
	alphabet = "ABCDEFGHIJKLMNOPQRSTUVWXYZ234567"
)

// blocks pools the unused rests of blocks.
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

// newBlock is not inlined, so that its buffer does not grow the stack of every request.
//
//go:noinline
func newBlock() string {
	var text [blockIDs * idLength]byte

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
