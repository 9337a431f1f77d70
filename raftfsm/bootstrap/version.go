package bootstrap

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/usherhq/usher/shard/opcode"
)

// ErrOlderNodes means that a node was started in a cluster that is too old for a rolling upgrade.
var ErrOlderNodes = errors.New("usher: this release cannot run beside the other nodes")

// CheckVersion returns an ErrOlderNodes if the node runs a release from before opcode.Oldest.
func (s *Answer) CheckVersion() error {
	if s.Self.Version >= opcode.Oldest {
		return nil
	}
	return fmt.Errorf("%w: %s has cluster version %d, and a rolling upgrade needs %d. To upgrade, stop all nodes, install this release on each, and start them. The previous binary can be started here again only if this release has not yet run on a majority of the nodes",
		ErrOlderNodes, s, s.Self.Version, opcode.Oldest)
}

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
func (p *Port) CheckPeers(ctx context.Context, addrs []string) error {
	peers := slices.DeleteFunc(p.AskEach(ctx, addrs), func(a Answer) bool { return a.Cluster != p.Hello().Cluster })
	return checkVersions(peers)
}
