package bootstrap

import (
	"maps"
	"sync"
)

// addrBook stores the address at which each node last responded. Such an address takes precedence over the one in the
// cluster's replicated list of members. The book needs no quorum, so a cluster whose nodes all have new addresses can
// reconnect. Host names are resolved at every dial.
type addrBook struct {
	mu    sync.Mutex
	heard map[string]string // node id → HOST:PORT at which it responded
}

func newAddrBook() *addrBook { return &addrBook{heard: make(map[string]string)} }

// noteAddr stores the address at which a node responded.
func (b *addrBook) noteAddr(id, addr string) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.heard[id] = addr
}

// ForgetAddr removes an address at which the node no longer responds.
func (b *addrBook) ForgetAddr(id, addr string) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.heard[id] == addr {
		delete(b.heard, id)
	}
}

// LastAddr returns the address at which a node last responded. It returns false if the node has not responded, or no longer
// responds there.
func (b *addrBook) LastAddr(id string) (string, bool) {
	b.mu.Lock()
	defer b.mu.Unlock()
	addr, ok := b.heard[id]
	return addr, ok
}

// LastAddrs returns the addresses at which nodes last responded, by id.
func (b *addrBook) LastAddrs() map[string]string {
	b.mu.Lock()
	defer b.mu.Unlock()
	return maps.Clone(b.heard)
}
