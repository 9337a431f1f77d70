package limits

import (
	"sync"
	"time"

	"github.com/usherhq/usher/engine"
)

// socketWait is how long a caller with too many websockets is told to wait. It is a guess, since nobody knows when one will end.
const socketWait = 10 * time.Second

type sockets struct {
	mu   sync.Mutex
	open map[uint64]int // by the hash of a holder or an address
}

// Open counts a websocket. ended must be called when the websocket ends or gets another caller.
func (l *Limiter) Open(c engine.Caller) (ended func(), err error) {
	if !l.Limits(c) || !isBuyerOrVisitor(c.Identity) {
		return func() {}, nil
	}

	// A hash is 0 if its limit does not apply. An address that a proxy hides is bounded only by the limit on all websockets.
	var holder, address uint64
	if l.rates[HolderSockets] > 0 {
		holder = l.callerHash(c)
	}
	if l.rates[AddressSockets] > 0 && !behindProxy(c.Address) {
		address = l.addressHash(c.Address)
	}

	l.sockets.mu.Lock()
	defer l.sockets.mu.Unlock()
	if allowed := l.rates[HolderSockets]; holder != 0 && l.sockets.open[holder] >= allowed {
		return nil, l.refuse(c, HolderSockets, allowed, socketWait)
	}
	if allowed := l.rates[AddressSockets]; address != 0 && l.sockets.open[address] >= allowed {
		return nil, l.refuse(c, AddressSockets, allowed, socketWait)
	}

	ids := [2]uint64{holder, address}
	l.sockets.add(ids, 1)
	return sync.OnceFunc(func() {
		l.sockets.mu.Lock()
		defer l.sockets.mu.Unlock()
		l.sockets.add(ids, -1)
	}), nil
}

// add requires mu.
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
