//go:build slow

package claims

import (
	"errors"
	"slices"
	"testing"

	"github.com/usherhq/usher/proptest/internal/property"
)

// TestClaimsOnThreeNodes sends each call to any node of a cluster, so that most are forwarded. In the middle of each sale, the
// leader of a group shuts down while claims are in flight, and starts again. Package cluster kills leaders with SIGKILL.
func TestClaimsOnThreeNodes(t *testing.T) {
	t.Parallel()
	s := threeNodes(t)
	first := property.FirstSeed(t)
	for seed := range property.FromEnv(t, "USHER_PROPTEST_SALES", 3) {
		x := s.newSale(t, uint64(first+seed))
		if x.play(50) {
			x.restartLeader(1 + seed%groups)
			x.play(50)
		}
	}
	for _, via := range entryPoints {
		if first == 0 && s.seen[via.name+": admission"] == 0 {
			t.Errorf("no claim with an admission was granted through %s", via.name)
		}
	}
	t.Log(s.seen)
}

// restartLeader restarts the leader of a group during claims that have keys.
func (x *sale) restartLeader(group int) {
	var claims []*claim
	for range 12 {
		c := x.newClaim(x.anyEvent())
		x.giveKey(c)
		claims = append(claims, c)
	}
	i := must(x, func(*node) (int, error) {
		i := slices.IndexFunc(x.nodes, func(n *node) bool { return n.Admin().Status()[group].State == "Leader" })
		if i < 0 {
			return 0, errors.New("the group has no leader")
		}
		return i, nil
	})
	x.note("node %d restarts", i)
	x.claimSome(claims, func() {
		if err := x.nodes[i].Close(); err != nil {
			x.t.Error(err)
		}
		if err := x.open(x.t, i); err != nil {
			x.t.Fatal(err)
		}
	})
}
