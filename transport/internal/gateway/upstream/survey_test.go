package upstream

import (
	"log/slog"
	"testing"

	"github.com/usherhq/usher/internal/serving"
	"github.com/usherhq/usher/transport/internal/gateway/link"
)

func TestWhichClustersAreUsed(t *testing.T) {
	u, _ := New(Config{}, slog.New(slog.DiscardHandler), nil)
	live := &serving.Lineage{Names: []string{"live"}}
	staging := &serving.Lineage{Names: []string{"staging"}, CopyOf: live.Names}
	restored := &serving.Lineage{Names: []string{"restored"}, Replaced: live.Names, At: 1}
	for _, step := range []struct {
		name               string
		policy             link.Policy
		accepted, stranger bool
	}{
		{"the live cluster", link.Policy{Lineage: live}, true, false},
		{"its copy", link.Policy{Lineage: staging}, true, true},
		{"a node that has heard of a restore", link.Policy{Lineage: live, Replaced: true}, false, false},
		{"the restored cluster", link.Policy{Lineage: restored}, true, false},
		{"a later restore of the copy", link.Policy{Lineage: &serving.Lineage{Replaced: staging.Names, At: 2, CopyOf: live.Names}}, true, true},
		{"the old cluster", link.Policy{Lineage: live}, false, false},
		{"a gateway without a link", link.Policy{Path: []string{"g"}}, true, false},
	} {
		if accepted, stranger := u.accepts(step.name, &step.policy), u.mayUse(&step.policy) != nil; accepted != step.accepted || stranger != step.stranger {
			t.Errorf("%s is accepted: %v; a stranger: %v", step.name, accepted, stranger)
		}
	}
}
