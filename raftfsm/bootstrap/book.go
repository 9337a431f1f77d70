package bootstrap

import (
	"maps"
	"sync"
)

// addrBook stores the address at which each node last responded. Such an address takes precedence over the directory's.
// It needs no quorum, so a cluster whose nodes all have new addresses can reconnect. Host names are resolved at every
// dial.
type addrBook struct {
	mu    sync.Mutex
	heard map[string]string // node id → HOST:PORT at which it responded
}

func newAddrBook() *addrBook { return &addrBook{heard: make(map[string]string)} }

// note stores the address at which a node answered.
func (b *addrBook) note(id, addr string) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.heard[id] = addr
}

// forget removes an address at which the node no longer responds.
func (b *addrBook) forget(id, addr string) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.heard[id] == addr {
		delete(b.heard, id)
	}
}

func (b *addrBook) find(id string) (string, bool) {
	b.mu.Lock()
	defer b.mu.Unlock()
	addr, ok := b.heard[id]
	return addr, ok
}

func (b *addrBook) all() map[string]string {
	b.mu.Lock()
	defer b.mu.Unlock()
	return maps.Clone(b.heard)
}
