package bootstrap

import (
	"context"
	"errors"
	"fmt"

	"github.com/usherhq/usher/shard/opcode"
)

// ErrOlderNodes means that a node was started in a cluster that is too old for a rolling upgrade.
var ErrOlderNodes = errors.New("usher: this release cannot run beside the other nodes")

// CheckVersion returns an ErrOlderNodes if the node runs a release from before opcode.Oldest.
func (s *Answer) CheckVersion() error {
	if s.Self.Version >= opcode.Oldest {
		return nil
	}
	return fmt.Errorf("%w: %s has cluster version %d, and a rolling upgrade needs %d. Start the previous binary here again. To upgrade, stop all nodes, install this release on each, and start them",
		ErrOlderNodes, s, s.Self.Version, opcode.Oldest)
}

// checkVersions returns the first error of CheckVersion.
func checkVersions(nodes []Answer) error {
	for _, node := range nodes {
		if err := node.CheckVersion(); err != nil {
			return err
		}
	}
	return nil
}

// CheckPeers returns an ErrOlderNodes if a node of this cluster at one of the addresses fails CheckVersion. Call it before the logs
// are opened, so that the previous release finds them as it left them.
//
// An address that is silent takes helloTimeout. To spare a restart that wait, CheckPeers returns at the first node of a release as new as
// this one that serves, which proves that the cluster has no older members.
func (p *Port) CheckPeers(ctx context.Context, addrs []string) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	answers := make(chan *Answer, len(addrs)) // nil for an address that does not respond
	for _, addr := range addrs {
		go func() {
			hello, err := p.Ask(ctx, addr)
			if err != nil {
				answers <- nil
				return
			}
			answers <- &Answer{addr, hello}
		}()
	}

	for range addrs {
		peer := <-answers
		if peer == nil || peer.Cluster != p.Hello().Cluster {
			continue
		}
		if err := peer.CheckVersion(); err != nil {
			return err
		}
		if peer.Self.Version >= opcode.Newest && peer.Standing.Serving == ServingYes {
			return nil
		}
	}
	return nil
}
