package webhooks

import (
	"context"
	"slices"
	"time"

	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/shard"
)

const forgetInterval = 10 * time.Second

// forgetDeleted removes the subscribers of deleted webhooks, and the mail marks that are no longer needed.
func (o *Outbox) forgetDeleted(ctx context.Context, group int) (forgot bool) {
	ids := o.subscribers(group)
	running := o.venues.Load()
	marks := o.marksInUse(group)
	ids = slices.DeleteFunc(ids, func(id [16]byte) bool {
		return !shard.IsVenueSubscriber(id) || running.byID[id] != nil || slices.Contains(marks, id)
	})

	// This replica of the directory may lack a new webhook whose position another node has already stored.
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
