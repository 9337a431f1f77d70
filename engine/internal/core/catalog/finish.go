package catalog

import (
	"context"

	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/shard"
)

// finishInTurn calls Finish for a placement, unless another call of this process has finished or withdrawn it meanwhile. So the
// calls that arrive for a new event do not each repeat its creation.
func (c *Catalog) finishInTurn(ctx context.Context, p *directory.Placement) error {
	id := p.Create.ID
	done := make(chan struct{})
	for {
		other, isRunning := c.finishing.LoadOrStore(id, done)
		if !isRunning {
			break
		}
		replicas.Pause(ctx)
		select {
		case <-other.(chan struct{}):
		case <-ctx.Done():
			return replicas.NotApplied(ctx.Err())
		}
	}
	defer close(done)
	defer c.finishing.Delete(id)

	var now *directory.Placement
	if err := c.Replicas.Reader(directoryGroup).ViewDirectory(func(d *directory.Directory) { now = d.Placement(id) }); err != nil {
		return err
	}
	switch {
	case now == nil:
		return shard.ErrEventDeleted
	case now.Active && now.Nonce() == p.Nonce():
		return nil
	}
	// The creation must succeed even if the caller's API key is revoked meanwhile.
	return c.Finish(replicas.WithoutCaller(ctx), p)
}
