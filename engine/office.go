package engine

import (
	"cmp"
	"context"
	"crypto/rand"

	"github.com/usherhq/usher/engine/internal/replicas"
	"github.com/usherhq/usher/raftfsm"
	"github.com/usherhq/usher/raftfsm/propose"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

// proposeInOffice runs a command of the box office that is safe to repeat. The error is that of consensus; a refusal is in the
// result. what names the feature for a cluster that does not know it yet.
func (e *Engine) proposeInOffice(ctx context.Context, group int, what string, c boxoffice.Command) (shard.Result, error) {
	if err := e.replicas.AwaitVersion(ctx, raftfsm.BoxOfficeVersion, what); err != nil {
		return shard.Result{}, err
	}
	r := propose.NewRequest()
	r.Cmd = c
	return e.replicas.Propose(ctx, group, r, true)
}

// changeInOffice is proposeInOffice for a command about one event. It returns a refusal as the error, and waits until this
// replica can be read for what the command has found or done.
func (e *Engine) changeInOffice(ctx context.Context, ref *eventRef, what string, c boxoffice.Command) (shard.Result, error) {
	res, err := e.proposeInOffice(ctx, ref.group, what, c)
	if err != nil {
		return res, err
	}
	if err = e.replicas.AwaitWrites(ctx, ref.group); res.Err != nil {
		return res, cmp.Or(err, ref.refusal(&res, nil))
	}
	return res, replicas.Applied(err)
}

// officeKey is requestKey for a command of the box office. A request without an idempotency key gets a random one, so that the
// command is safe to repeat if its answer is lost on the way from the leader.
func officeKey(ctx context.Context, op string, ref *eventRef, key string, fields ...string) (inventory.Key, error) {
	k, _, err := requestKey(ctx, op, ref, key, fields...)
	if err == nil && k.IsZero() {
		_, err = rand.Read(k.Hash[:])
	}
	return k, err
}

// newestEvent returns an event once this replica has everything that its group's leader had at the time of the call.
func (e *Engine) newestEvent(ctx context.Context, eventID string) (*eventRef, error) {
	ref, err := e.catalogue.event(ctx, eventID)
	if err != nil {
		return nil, err
	}
	if err := e.replicas.AwaitFreshness(WithConsistency(ctx, Leader), ref.group); err != nil {
		return nil, err
	}
	return e.catalogue.event(ctx, eventID) // its settings may have changed
}
