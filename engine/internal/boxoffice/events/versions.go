package events

import (
	"context"
	"errors"

	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/internal/core/guests"
	"github.com/usherhq/usher/engine/internal/core/settings"
	"github.com/usherhq/usher/raftfsm"
	"github.com/usherhq/usher/raftfsm/outcome"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/network"
)

// This file keeps events within what all nodes of a cluster understand. The cluster's version is the highest that every node supports,
// so it lags during a rolling upgrade. A setting that older nodes would ignore must wait for the version, and some derived rules are
// left out until then. A "request" names the seats that a buyer wants while in a waiting room.

// awaitSupport waits until all nodes enforce the settings. An older node would ignore some of them.
func (m *Manager) awaitSupport(ctx context.Context, set *settings.Settings) error {
	if what := set.NeedsVersion18(); what != "" {
		if err := m.Replicas.AwaitVersion(ctx, network.Since, what); err != nil {
			return err
		}
	}
	if set.Pricing().RoundsTax() {
		if err := m.Replicas.AwaitVersion(ctx, shard.RoundTaxVersion, "taxes with round_tax"); err != nil {
			return err
		}
	}
	if set.GuestCheckout || set.ConfirmEmail || set.MailTo != "" {
		_, err := guests.EnsureSecret(ctx, m.Replicas, m.Wall()) // it signs guests' tokens; create it now, not during a sale
		return err
	}
	if what := set.NeedsVersion17(); what != "" {
		return m.Replicas.AwaitVersion(ctx, shard.LineageVersion, what)
	}
	if what := set.NeedsVersion16(); what != "" {
		return m.Replicas.AwaitVersion(ctx, raftfsm.Version16, what)
	}
	return nil
}

// clusterSupports reports whether all nodes support a cluster version. A cluster that was just bootstrapped has no
// version yet, so it waits for that briefly. It does not wait for an upgrade to finish.
func (m *Manager) clusterSupports(ctx context.Context, want uint32) (bool, error) {
	version, err := m.Replicas.Version(ctx, want)
	if err == nil && version == 0 {
		if err = m.Replicas.AwaitVersion(ctx, 1, "new events"); errors.Is(err, outcome.ErrStarting) {
			return false, nil
		}
		if err == nil {
			version, err = m.Replicas.Version(ctx, want)
		}
	}
	return version >= want, err
}

// holdLimits returns the limits on holds to store with an event, including the rules for guests, who are buyers without an account.
// During an upgrade it may leave some out, so that the event need not wait. A buyer's first claim after the upgrade then stores them.
func (m *Manager) holdLimits(set *settings.Settings) inventory.HoldLimits {
	l := set.LimitsToStore()
	if rules := set.GuestRules(); rules.Percent != 0 || m.Replicas.Supports(network.Since) {
		l.Guests = rules
	}
	if l.Life != 0 || l.NeedVersion17() {
		return l // a limit on a hold's lifetime (Life) and the limits that need version 17 are never left out
	}
	if !m.Replicas.Supports(raftfsm.Version16) {
		return inventory.HoldLimits{} // some node is too old to store limits
	}
	return l
}

// offerRules returns the rules for requests to store with an event. During an upgrade it returns none, and the first request after
// it stores them.
func (m *Manager) offerRules(set *settings.Settings, x *chart.Index) *inventory.OfferRules {
	if set.WaitingRoom == nil || !m.Replicas.Supports(shard.RequestsVersion) {
		return nil
	}
	return set.OfferRules(x)
}
