package boxoffice

import (
	"testing"

	"github.com/usherhq/usher/shard"
)

// The links that an earlier release has mailed depend on no count, even after a reissue.
func TestReissuesCountFromTheirClusterVersion(t *testing.T) {
	w := newWorld(t)
	booking := w.sell(1)
	for want, version := range []uint32{shard.SeasonsVersion, shard.EndedLinksVersion} {
		w.s.Apply(w.now, &shard.Upgrade{Version: version}, new(shard.Result))
		w.o.countReissue(0, booking)
		w.check()
		if got := w.o.Reissues(0, booking); got != uint32(want) {
			t.Errorf("%d reissues at cluster version %d, want %d", got, version, want)
		}
	}
}
