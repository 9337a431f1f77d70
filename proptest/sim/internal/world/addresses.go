//go:build linux

package main

import (
	"fmt"
	"slices"
	"time"

	"github.com/usherhq/usher/proptest/sim/internal/kernel"
	"github.com/usherhq/usher/proptest/sim/internal/plan"
)

var (
	addressesUsed int
	vacated       []string // the addresses that nodes have left, and that no other has taken
)

// mayReaddress reports whether nodes may move now. A node that joins asks only the addresses in its list, so they must stay valid.
func mayReaddress() bool {
	return saleEnd > 0 && !slices.ContainsFunc(nodes, func(n *node) bool { return n.joining })
}

func anyMoved() bool { return slices.ContainsFunc(nodes, func(n *node) bool { return n.moved }) }

// readdress restarts a node with another address for its peers. Its API keeps its address.
func (n *node) readdress(f plan.Fault) {
	if slices.ContainsFunc(members(), func(o *node) bool { return o != n && o.moved && o.keptDown > 0 }) {
		count("two nodes moved at once")
	}
	old := n.addr
	n.addr = newAddress(n)
	n.moved = true

	n.keptDown++
	if f.Kind == plan.NewAddress {
		n.restart(0)
	} else {
		awaitRestart := n.crash(kernel.OneIn(2), 0)
		awaitRestart()
	}
	if kernel.OneIn(2) { // as if the machine were gone; otherwise connections are refused
		kernel.Abandon(old)
	}
	vacated = append(vacated, old)
	time.Sleep(f.For)
	n.keptDown--
}

func newAddress(n *node) string {
	if len(vacated) > 0 && kernel.OneIn(3) {
		count("address reused")
		addr := vacated[0]
		vacated = vacated[1:]
		return addr
	}
	addressesUsed++
	if kernel.OneIn(2) {
		return fmt.Sprint(n.IP, ":", 7000+addressesUsed)
	}
	return peerAddr(fmt.Sprint("127.0.1.", addressesUsed))
}

// joinList returns the addresses with which a node starts. The operator keeps the first list for as long as it leads to a member. A
// new list reaches only the nodes that start afterwards.
func (n *node) joinList() (addrs []string) {
	founders := nodes[:script.Nodes]
	leadsToMember := slices.ContainsFunc(founders, func(f *node) bool { return !f.moved && !f.leaving })
	needsCurrent := !leadsToMember || n.joining || afterDisaster
	if anyMoved() && needsCurrent {
		count("start with a new list")
		for _, m := range members() {
			addrs = append(addrs, m.addr)
		}
		return addrs
	}
	if n.moved {
		count("moved with an old list")
	}
	for i := range founders {
		addrs = append(addrs, peerAddr(nodeIP(i)))
	}
	return addrs
}
