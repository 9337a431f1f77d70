package engine

import (
	"context"
	"errors"
	"strings"

	"github.com/usherhq/usher/engine/internal/replicas"
	"github.com/usherhq/usher/shard/boxoffice"
)

// A node checks a claim against its own copy of the event's settings and chart, which may be a moment behind the leader's. So that a
// change at one node holds at the next request to another, a node asks the leader before it refuses what a change could allow.

// changeMayAllow reports whether other settings, or a chart with more seats, could end a refusal.
func changeMayAllow(err error) bool {
	if invalid, ok := errors.AsType[*InvalidError](err); ok {
		return strings.Contains(invalid.Field, "ticket_type") || strings.HasSuffix(invalid.Field, "best.category") || strings.HasSuffix(invalid.Field, "best.section")
	}
	for _, refusal := range []error{ErrUnknownSeat, ErrUnknownArea, ErrUnknownVoucher, ErrTicketsMissing, ErrClaimSize} {
		if errors.Is(err, refusal) {
			return true
		}
	}
	return false
}

// changedAtLeader reports whether the leader has newer settings of any of the events. The catalogue then has them too. If no leader
// answers within replicas.StaleWait, the settings count as unchanged.
func (c *catalogue) changedAtLeader(ctx context.Context, refs []*eventRef) (changed bool) {
	if c.replicas.Alone() {
		return false
	}
	ctx, cancel := context.WithTimeout(ctx, replicas.StaleWait)
	defer cancel()
	for _, ref := range refs {
		version := ref.version
		if c.replicas.CatchUp(ctx, ref.group, replicas.Leader) != nil ||
			c.replicas.Reader(ref.group).ViewOffice(func(o *boxoffice.Office) { version = o.SettingsVersion(ref.no) }) != nil {
			continue
		}
		if version != ref.version {
			_, err := c.newer(ctx, ref)
			changed = changed || err == nil
		}
	}
	return changed
}
