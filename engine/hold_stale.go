package engine

import (
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/usherhq/usher/engine/internal/replicas"
	"github.com/usherhq/usher/shard/boxoffice"
)

// A node checks a claim against its own copy of the event's settings and chart, which may be a moment behind the leader's. So that a
// change at one node holds at the next request to another, a node asks the leader before it refuses what a change could allow.

// catchUp finds out whether a claim failed with err only because this node was behind. If so, it has caught up, and again is true.
// Otherwise it returns the claim's error. try counts from 1.
func (c *claim) catchUp(ctx context.Context, err error, try int) (again bool, _ error) {
	if _, taken := err.(*SeatsUnavailableError); taken { // most errors of a rush
		return false, err
	}
	if errors.Is(err, ErrSettingsChanged) || errors.Is(err, ErrUnknownChannel) && try == 1 && slices.ContainsFunc(c.parts, func(p claimPart) bool { return p.byChannel }) { // a channel may just have got another key
		for i := range c.parts {
			ref := c.parts[i].ref
			if err := c.e.replicas.CatchUp(ctx, ref.group, replicas.Leader); err != nil {
				return false, err
			}
			if _, err := c.e.catalogue.refreshed(ctx, ref); err != nil {
				return false, err
			}
		}
		return true, nil
	}
	if changeMayAllow(err) {
		for i := range c.parts {
			again = c.e.catalogue.changedAtLeader(ctx, c.parts[i].ref) || again
		}
	}
	return again, err
}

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

// changedAtLeader reports whether the leader has newer settings of an event. The catalogue then has them too. If no leader
// answers within replicas.StaleWait, the settings count as unchanged.
func (c *catalogue) changedAtLeader(ctx context.Context, ref *eventRef) bool {
	if c.replicas.Alone() {
		return false
	}
	ctx, cancel := context.WithTimeout(ctx, replicas.StaleWait)
	defer cancel()
	if c.replicas.CatchUp(ctx, ref.group, replicas.Leader) != nil {
		return false
	}
	now, err := c.refreshed(ctx, ref)
	return err == nil && now != ref
}

// refreshed returns an event with the settings that this replica has: ref itself if they are the same.
func (c *catalogue) refreshed(ctx context.Context, ref *eventRef) (*eventRef, error) {
	version := ref.version
	if err := c.replicas.Reader(ref.group).ViewOffice(func(o *boxoffice.Office) { version = o.SettingsVersion(ref.no) }); err != nil || version == ref.version {
		return ref, err
	}
	return c.newer(ctx, ref)
}
