package engine

import (
	"cmp"
	"context"
	"slices"
	"strconv"

	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/raftfsm/propose"
	"github.com/usherhq/usher/shard"
)

// Release frees a hold's seats. If the hold is being paid for, the payment is refunded. Releasing a released or expired
// hold is not an error. Errors: ErrAlreadyBooked if it was booked; ErrStaleFencingToken if the token is not the hold's;
// ErrTokenRequired for a lease without its token.
func (eng *Engine) Release(ctx context.Context, r ReleaseRequest) error {
	e := instanceOf(eng)
	ref, cmd, req, err := e.releaseRequest(ctx, &r)
	if err != nil {
		return err
	}
	const retryable = true // Releasing a hold twice does no harm.
	res, err := e.replicas.Propose(ctx, ref.Group, req, retryable)
	if err = cmp.Or(err, res.Err); err == nil {
		e.bundles.TellOfHold(ctx, ref.Group, ref.No, cmd.Hold)
	}
	return err
}

// releaseRequest checks r and builds its command. Releases are as frequent as claims, so they avoid commit, which would allocate
// the command.
func (e *instance) releaseRequest(ctx context.Context, r *ReleaseRequest) (ref *catalog.Event, cmd shard.Release, req *propose.Request, err error) {
	ref, cmd.Hold, err = e.find(ctx, catalog.HoldID(r.HoldID))
	if err != nil {
		return nil, cmd, nil, err
	}
	cmd.Token, err = fencingToken(ctx, ref, cmd.Hold, r.FencingToken, r.FencingTokens)
	if err != nil {
		return nil, cmd, nil, err
	}

	// former is the key's hash if an earlier attempt was sent without an API key.
	var former *[16]byte
	if r.IdempotencyKey != "" {
		key := idempotencyKey(ctx, "release", r.IdempotencyKey)
		cmd.Key, former, err = key.For(ref, r.HoldID, strconv.FormatUint(cmd.Token, 10))
		if err != nil {
			return nil, cmd, nil, err
		}
	}
	cmd.Event = ref.No
	req = propose.NewRequest()
	req.SetRelease(cmd)
	req.FormerKey = former
	return ref, cmd, req, nil
}

// ReleaseMany releases independent holds at once, and returns what Release would return for each, in order.
func (eng *Engine) ReleaseMany(ctx context.Context, rs []ReleaseRequest) []error {
	e := instanceOf(eng)
	errs := make([]error, len(rs))

	var groups []*groupReleases
	for i := range rs {
		ref, _, req, err := e.releaseRequest(ctx, &rs[i])
		if err != nil {
			errs[i] = err
			continue
		}
		at := slices.IndexFunc(groups, func(g *groupReleases) bool { return g.group == ref.Group })
		if at < 0 {
			at = len(groups)
			groups = append(groups, &groupReleases{group: ref.Group})
		}
		g := groups[at]
		g.indexes = append(g.indexes, i)
		g.requests = append(g.requests, req)
	}

	// Propose to all groups before waiting for any, so that they work at the same time.
	for _, g := range groups {
		g.proposed = e.replicas.ProposeMany(ctx, g.group, g.requests)
	}
	for _, g := range groups {
		g.finish(ctx, e, errs)
	}
	return errs
}

type groupReleases struct {
	group    int
	indexes  []int // of each request, among the caller's
	requests []*propose.Request
	proposed *replicas.Many
}

func (g *groupReleases) finish(ctx context.Context, e *instance, errs []error) {
	retryable := func(*propose.Request) bool { return true }
	g.proposed.Wait(ctx, retryable)

	released := make([]shard.Release, 0, len(g.requests))
	for i, r := range g.requests {
		err := g.proposed.Err(r)
		if err == nil {
			err = r.Result.Err
		}
		if err == nil {
			released = append(released, *r.Cmd.(*shard.Release))
		}
		errs[g.indexes[i]] = err
		r.Free()
	}
	e.bundles.TellOfHolds(ctx, g.group, released)
}
