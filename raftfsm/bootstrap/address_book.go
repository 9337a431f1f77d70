package bootstrap

import (
	"cmp"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/usherhq/usher/raftfsm/directory"
)

const (
	hintLife = 15 * time.Second // how long an address is asked after it was last mentioned
	maxHints = 4 * directory.MaxMembers
)

// AddressBook stores the address at which each other node last responded. It takes precedence over the directory, and needs no
// quorum, so nodes that have moved can reconnect in order to form one. Host names are resolved at every dial.
//
// An address that a node mentions is only a hint, until the node has responded there. AddressBook is safe for concurrent use.
type AddressBook struct {
	mu      sync.Mutex
	nodes   map[string]knownNode // by id
	hints   map[string]time.Time // HOST:PORT → when it was last mentioned
	claims  map[string]time.Time // the hints that nodes have given as their own addresses
	newHint chan struct{}
}

type knownNode struct {
	addr       string   // at which it responded; may be another name for advertised
	advertised string   // its Member.Addr then; "" if it has not responded to this process
	committed  []uint64 // the highest Progress.Committed that it has reported
}

// Progress says how far a node's logs have got, by group. Both lists are empty while the node opens its logs.
type Progress struct {
	Stored    []uint64 // the last index
	Committed []uint64 // the last index of those that the node can never lose
}

func newAddressBook() *AddressBook {
	return &AddressBook{
		nodes: make(map[string]knownNode), hints: make(map[string]time.Time), claims: make(map[string]time.Time), newHint: make(chan struct{}, 1),
	}
}

// Learn updates the book with one round of responses from authenticated members of this cluster, and returns those of the nodes
// that have moved. registered has the directory's addresses, by id.
//
// A copy of a data directory has the certificate and the incarnation of its original, so a process that lacks entries which the
// node has had is ignored. Among the others, the registered address wins, so that all nodes choose the same, and then the one
// that is already known.
func (b *AddressBook) Learn(answers []Answer, registered map[string]string) (moved []Answer) {
	byNode := make(map[string][]Answer)
	for _, a := range answers {
		byNode[a.Self.NodeID] = append(byNode[a.Self.NodeID], a)
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	for _, id := range slices.Sorted(maps.Keys(byNode)) {
		known := b.nodes[id]
		candidates := withoutOldCopies(byNode[id], known)
		if len(candidates) == 0 {
			continue
		}
		chosen := cmp.Or(answerAt(candidates, registered[id]), answerAt(candidates, known.addr), &candidates[0])
		if known.advertised != "" && known.advertised != chosen.Self.Addr {
			moved = append(moved, *chosen)
		}
		b.nodes[id] = known.updated(chosen)
	}
	return moved
}

// withoutOldCopies drops the responses that lack entries which the node is known to have had, or shows in another response.
func withoutOldCopies(answers []Answer, known knownNode) []Answer {
	witnesses := []knownNode{known}
	for i := range answers {
		witnesses = append(witnesses, knownNode{}.updated(&answers[i]))
	}
	return slices.DeleteFunc(slices.Clone(answers), func(a Answer) bool {
		return slices.ContainsFunc(witnesses, func(w knownNode) bool { return w.isAheadOf(&a.Hello) })
	})
}

func answerAt(answers []Answer, addr string) *Answer {
	if i := slices.IndexFunc(answers, func(a Answer) bool { return a.Addr == addr }); i >= 0 {
		return &answers[i]
	}
	return nil
}

func (k knownNode) updated(a *Answer) knownNode {
	next := knownNode{addr: a.Addr, advertised: a.Self.Addr, committed: k.committed}
	if len(a.Progress.Committed) == 0 {
		return next
	}
	next.committed = slices.Clone(a.Progress.Committed)
	for group := range min(len(k.committed), len(next.committed)) { // a node that restarts reports 0 until it has a leader
		next.committed[group] = max(next.committed[group], k.committed[group])
	}
	return next
}

// isAheadOf reports whether h comes from another address, and does not show all entries that the node has had.
func (k knownNode) isAheadOf(h *Hello) bool {
	if h.Self.Addr == k.advertised {
		return false
	}
	for group, index := range k.committed {
		if group >= len(h.Progress.Stored) || h.Progress.Stored[group] < index {
			return true
		}
	}
	return false
}

func (b *AddressBook) isOldCopy(h *Hello) bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	logsAreOpen := len(h.Progress.Stored) > 0
	return logsAreOpen && b.nodes[h.Self.NodeID].isAheadOf(h)
}

// Restore adds the addresses that LastAddrs returned in an earlier run.
func (b *AddressBook) Restore(addrs map[string]string) {
	b.mu.Lock()
	defer b.mu.Unlock()
	for id, addr := range addrs {
		b.nodes[id] = knownNode{addr: addr}
	}
}

// Forget removes a node that has left the cluster.
func (b *AddressBook) Forget(id string) {
	b.mu.Lock()
	defer b.mu.Unlock()
	delete(b.nodes, id)
}

// LastAddr returns the address at which a node last responded, or false if it never has.
func (b *AddressBook) LastAddr(id string) (string, bool) {
	b.mu.Lock()
	defer b.mu.Unlock()
	known, ok := b.nodes[id]
	return known.addr, ok
}

// LastAddrs returns the addresses at which nodes last responded, by id.
func (b *AddressBook) LastAddrs() map[string]string {
	b.mu.Lock()
	defer b.mu.Unlock()
	addrs := make(map[string]string)
	for id, known := range b.nodes {
		addrs[id] = known.addr
	}
	return addrs
}

// addHints notes addresses at which there may be nodes. claimed is the sender's own.
func (b *AddressBook) addHints(claimed string, addrs []string) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.dropOldHints()
	for _, addr := range addrs {
		_, isKnown := b.hints[addr]
		if addr == "" || !isKnown && len(b.hints) >= maxHints {
			continue
		}
		b.hints[addr] = time.Now()
		if addr == claimed {
			b.claims[addr] = time.Now()
		}
		if !isKnown {
			select {
			case b.newHint <- struct{}{}:
			default:
			}
		}
	}
}

func (b *AddressBook) dropOldHints() {
	isOld := func(_ string, mentioned time.Time) bool { return time.Since(mentioned) > hintLife }
	maps.DeleteFunc(b.hints, isOld)
	maps.DeleteFunc(b.claims, isOld)
}

// Hints returns the addresses that other nodes have mentioned lately.
func (b *AddressBook) Hints() []string {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.dropOldHints()
	return slices.Sorted(maps.Keys(b.hints))
}

// NewHint returns a channel that gets a value when Hints has gained an address. It is for one receiver.
func (b *AddressBook) NewHint() <-chan struct{} { return b.newHint }

// toShare returns the addresses to mention to others. It includes unconfirmed claims, so that two nodes that have moved soon find
// each other, but no other hints, which would circulate forever.
func (b *AddressBook) toShare() []string {
	addrs := slices.Collect(maps.Values(b.LastAddrs()))
	b.mu.Lock()
	defer b.mu.Unlock()
	b.dropOldHints()
	addrs = slices.AppendSeq(addrs, maps.Keys(b.claims))
	slices.Sort(addrs)
	return slices.Compact(addrs)
}
