//go:build slow

package engine_test

import (
	"bytes"
	"slices"
	"strings"
	"testing"

	"github.com/usherhq/usher/engine"
)

func TestNodesThatJoinAnIsolatedCopyContactNobody(t *testing.T) {
	w := newOutsideWorld(t)
	m := newMembers(t)
	cfgs := m.three(func(c *engine.Config) { *c = w.connect(*c) })
	must(engine.Restore(t.Context(), bytes.NewReader(w.file), cfgs[0].Dir, engine.RestoreOptions{Isolated: true}))(t)
	joined := m.open(cfgs...)[1]
	for group := 1; group <= 2; group++ {
		eventually(t, "the new node's leadership", func() bool {
			_, _ = joined.Admin().TransferLead(t.Context(), group, "", "b") // it fails until the node votes
			return joined.Admin().Status()[group].Leader == "b"
		})
	}
	if got := w.rehearse(joined); len(got) > 0 {
		t.Errorf("contacted %q", got)
	}
	eventually(t, "the new node's warning", func() bool {
		return slices.ContainsFunc(joined.Admin().Warnings(), func(text string) bool { return strings.Contains(text, "isolated") })
	})
}
