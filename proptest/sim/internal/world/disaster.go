//go:build linux

package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/objectstore/storetest"
	"github.com/usherhq/usher/proptest/sim/internal/kernel"
	"github.com/usherhq/usher/proptest/sim/internal/plan"
)

// In a disaster, the backup is restored on one machine, and then the old cluster comes back. Once the two meet, at the nodes or
// at a gateway, the old cluster must stop selling, unless the restore was a rehearsal.

// afterDisaster stops the seat map watchers, whose checks do not allow for a restore.
var afterDisaster bool

// checkDisaster restores the backup on one machine, and then boots the others with their old disks, which are a majority of the
// old cluster. All nodes are down when it begins.
func checkDisaster(store *storetest.Memory) {
	afterDisaster = true
	restored, old := members()[0], members()[1:]
	note("DISASTER %s: %s gets the restore", script.Disaster, restored.Name)
	restored.Disk.Wipe()
	restored.restored = true
	restored.restoreDisk(engine.BackupSource{Store: store}, engine.RestoreOptions{Replace: script.Disaster != plan.Rehearsal})
	restored.keptDown--
	eventually("replacement", func() error { return probe(restored, nights[0]) })

	switch script.Disaster {
	case plan.Rehearsal:
		boot(old)
		for _, n := range old {
			eventually("rehearsal", func() error { return probe(n, nights[0]) })
		}
	case plan.MeetAtNodes:
		boot(old)
		awaitReplaced(old, probeEach(old))
		if err := probe(restored, nights[0]); errors.Is(err, engine.ErrOtherCluster) {
			fail("replacement", "the restored node has yielded: %v", err)
		}

		// The old nodes must remember their replacement across a restart, without the restored node.
		restored.stayDown()
		for _, n := range old {
			n.restart(0)
		}
		awaitReplaced(old, probeEach(old))
	case plan.MeetAtGateway:
		eventually("replacement", probeGateway)
		restored.stayDown()
		boot(old)
		awaitReplaced(old, func() bool { return probeGateway() == nil })
	default:
		fail("script", "%q is no disaster", script.Disaster)
	}
	count(script.Disaster)
}

func (n *node) stayDown() {
	n.keptDown++
	n.process.Kill()
}

func boot(all []*node) {
	for _, n := range all {
		time.AfterFunc(kernel.Between(0, 2*time.Second), func() { n.keptDown-- })
	}
}

// awaitReplaced checks that nodes sell nothing until each says that its cluster was replaced.
func awaitReplaced(old []*node, sells func() bool) {
	eventually("replacement", func() error {
		if sells() {
			fail("replacement", "the old cluster sells after the restored one")
		}
		for _, n := range old {
			err := inspect(n, func(_ context.Context, e *engine.Engine) error { return e.Ready() })
			if why, ok := errors.AsType[*engine.OtherClusterError](err); !ok || why.ReplacedAt.IsZero() {
				return fmt.Errorf("%s does not say that it was replaced: %v", n.Name, err)
			}
		}
		return nil
	})
}

func probeEach(all []*node) func() bool {
	return func() bool { return slices.ContainsFunc(all, func(n *node) bool { return probe(n, nights[0]) == nil }) }
}

func probeGateway() error {
	probes++
	id := fmt.Sprint("probe", probes)
	_, err := holdAtGateway(engine.HoldRequest{
		EventID: nights[0].id, HolderID: id, IdempotencyKey: id, TTL: time.Minute, Areas: []engine.AreaRequest{{AreaID: "lawn", Quantity: 1}},
	}, "")
	return err
}
