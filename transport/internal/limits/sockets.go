package limits

import (
	"sync"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
)

// socketWait is how long a caller with too many websockets is told to wait. It is a guess, since nobody knows when one will end.
const socketWait = 10 * time.Second

// sockets counts the open websockets of each holder and each address. It has at most two entries per websocket.
type sockets struct {
	mu   sync.Mutex
	open map[uint64]int // by the hash of a holder or an address
}

// Open counts a websocket against the limits of its holder and its address. The returned function must be called when the websocket
// has ended, or has another caller.
func (l *Limiter) Open(c engine.Caller) (ended func(), err error) {
	if !l.Limits(c) || c.Identity.Role != access.Buyer && c.Identity.Role != access.Nobody {
		return func() {}, nil
	}
	var ids [2]uint64 // the holder's hash and the address's; 0 if that limit does not apply
	l.sockets.mu.Lock()
	defer l.sockets.mu.Unlock()
	for i, limit := range [...]Limit{HolderSockets, AddressSockets} {
		allowed := l.rates[limit]
		isAddress := i == 1
		id := l.callerHash(c, isAddress)
		addressHidden := isAddress && behindProxy(c.Address) // then the limit on all websockets is enough
		if allowed == 0 || id == 0 || addressHidden {
			continue
		}
		if l.sockets.open[id] >= allowed {
			return nil, l.refuse(c, limit, allowed, socketWait)
		}
		ids[i] = id
	}

	// Both limits allow the websocket, so count it for both.
	l.sockets.add(ids, 1)
	return sync.OnceFunc(func() {
		l.sockets.mu.Lock()
		defer l.sockets.mu.Unlock()
		l.sockets.add(ids, -1)
	}), nil
}

// add changes the counts. The caller holds mu.
func (s *sockets) add(ids [2]uint64, by int) {
	for _, id := range ids {
		if id == 0 {
			continue
		}
		s.open[id] += by
		if s.open[id] == 0 {
			delete(s.open, id)
		}
	}
}
