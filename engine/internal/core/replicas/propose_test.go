package replicas

import (
	"testing"

	"github.com/usherhq/usher/raftfsm/outcome"
	"github.com/usherhq/usher/raftfsm/propose"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

// TestRepeatedExtension: an extension that finds its hold at the limit has succeeded if its own first attempt may have put it there.
func TestRepeatedExtension(t *testing.T) {
	for name, c := range map[string]struct {
		first, want error
		key         inventory.Key
	}{
		"unknown":     {first: MaybeApplied(outcome.ErrNotLeader)},
		"not applied": {first: NotApplied(outcome.ErrNotLeader), want: inventory.ErrNotExtendable},
		"with a key":  {first: MaybeApplied(outcome.ErrNotLeader), want: inventory.ErrNotExtendable, key: inventory.Key{Hash: [16]byte{1}}},
	} {
		r := propose.NewRequest()
		r.Cmd = &shard.Extend{Key: c.key}
		r, err := New(t.Context(), false, nil).retryWith(t.Context(), r, true, c.first, func(r *propose.Request) error {
			r.Result.Err = inventory.ErrNotExtendable
			r.Result.Expires = 5000
			return nil
		})
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		if r.Result.Err != c.want || r.Result.Expires != 5000 {
			t.Errorf("%s: %v, until %d; want %v", name, r.Result.Err, r.Result.Expires, c.want)
		}
	}
}
