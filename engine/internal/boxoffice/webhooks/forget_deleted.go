package webhooks

import (
	"context"
	"slices"
	"time"

	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/shard"
)

// This file cleans up after deleted webhooks. A Raft group's log stores, for each "subscriber", how far it has been sent the feed of
// changes (its position) and which messages it has rejected. Each webhook of a venue is a subscriber. So is each mail "mark", which
// records how far a venue's mail is ahead of the other venues' mail.

// forgetInterval is how often a group's leader looks for the positions of deleted webhooks.
const forgetInterval = 10 * time.Second

// forgetDeleted removes the subscribers of deleted webhooks from a group, and the mail marks that are no longer needed. It reports
// whether there were any.
func (o *Outbox) forgetDeleted(ctx context.Context, group int) (forgot bool) {
	// The candidates are the venues' subscribers that this node knows neither as a webhook nor as a mark in use.
	ids := o.subscribers(group)
	running := o.venues.Load()
	marks := o.marksInUse(group)
	ids = slices.DeleteFunc(ids, func(id [16]byte) bool {
		return !shard.IsVenueSubscriber(id) || running.byID[id] != nil || slices.Contains(marks, id)
	})

	// The webhooks are registered in the directory, and this node's replica of it may lack a new webhook whose position another node
	// has already stored. So catch up, and spare the candidates that turn out to exist.
	if len(ids) == 0 || o.Replicas.CatchUp(ctx, directoryGroup, replicas.Linearizable) != nil {
		return false
	}
	integrations, err := o.Integrations()
	if err != nil {
		return false
	}
	exists := make(map[[16]byte]bool, len(integrations.Webhooks))
	for _, w := range integrations.Webhooks {
		exists[shard.VenueSubscriber(w.ID)] = true
	}
	return o.forget(ctx, group, slices.DeleteFunc(ids, func(id [16]byte) bool { return exists[id] }))
}
