package claims

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"time"

	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/raftfsm/outcome"
	"github.com/usherhq/usher/raftfsm/propose"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/network"
	"github.com/usherhq/usher/waitroom"
)

// This file makes reservations over several groups, and bundle_finish.go completes or gives up each of them.
//
// A bundle ties together the holds of one such reservation; shard/bundle_decide.go describes the protocol. The group of
// the reservation's first event is the bundle's home. The home's log decides whether the bundle is completed or given
// up. Reserve asks all groups for their seats and then lets the home decide. The process may crash at any point. A job
// on each group's leader therefore gives up bundles that stay undecided for waitToDecide, and tells the other groups
// what the home has decided. Every step is idempotent.

// waitToDecide is how long a bundle may stay undecided, in its home group's log time. After that
// any node may give it up.
const waitToDecide = 15 * time.Second

// Coordinator makes reservations over several groups, and finishes those that another process left
// unfinished.
type Coordinator struct {
	ctx      context.Context // ends when the engine is closed
	replicas *replicas.Set
	log      *slog.Logger
}

// NewCoordinator returns a coordinator. ctx must end when the engine is closed.
func NewCoordinator(ctx context.Context, set *replicas.Set, log *slog.Logger) *Coordinator {
	return &Coordinator{ctx: ctx, replicas: set, log: log}
}

// BundleItem is what a reservation asks for in one event.
type BundleItem struct {
	Group int
	inventory.Item
}

// Bundle is a reservation over several groups. Use it for one call of Reserve.
type Bundle struct {
	Items []BundleItem // the first one's group is the home
	TTL   time.Duration
	Life  inventory.Life // the limit on the hold's total lifetime that the events of other groups set
	Key   inventory.Key  // idempotency key, stored in the home group
	// FormerKey is the hash under which the same reservation may have been made before; nil: none.
	FormerKey *[16]byte

	// Command returns the claim for some of the items, all of one group.
	Command func(group int, items []inventory.Item) *shard.Claim
	// Terms returns the terms of the claim in a group; nil: it has none.
	Terms func(group int) *boxoffice.Terms
	// Pass returns the admission for the claim in a group.
	Pass func(group int) waitroom.TicketRef
	// OnAnswer receives each group's result. If the group refused, it returns the error for the caller.
	OnAnswer func(group int, res *shard.Result) error

	// Granted holds what was granted for each item. Reserve sets it.
	Granted []inventory.Granted

	bundle uint32
	parts  []shard.Part // one for each item
}

// Home returns the group that decides.
func (r *Bundle) Home() int { return r.Items[0].Group }

// Bundle returns the bundle's number in its home. It is valid after Begin.
func (r *Bundle) Bundle() uint32 { return r.bundle }

// Groups returns the groups that take part, ascending. All reservations ask them in this order, so
// that no two reservations block each other.
func (r *Bundle) Groups(withHome bool) []int {
	var all []int
	for i := range r.Items {
		if group := r.Items[i].Group; withHome || group != r.Home() {
			all = append(all, group)
		}
	}
	slices.Sort(all)
	return slices.Compact(all)
}

// Reserve holds all items or none. replayed reports that an earlier reservation with the same key got the result res, and that this
// call did nothing.
func (c *Coordinator) Reserve(ctx context.Context, r *Bundle) (res shard.Result, replayed bool, err error) {
	before, err := c.Begin(ctx, r)
	switch {
	case err != nil:
		return shard.Result{}, false, err
	case before != nil:
		return *before, true, nil
	}
	for _, group := range r.Groups(true) {
		if err := c.Prepare(ctx, r, group); err != nil {
			return shard.Result{}, false, c.giveUp(ctx, r, err)
		}
	}
	res, err = c.commit(ctx, r)
	return res, false, err
}

// Begin opens the bundle in its home. If the key was used before, earlier is the result of that first reservation.
func (c *Coordinator) Begin(ctx context.Context, r *Bundle) (earlier *shard.Result, err error) {
	r.parts = make([]shard.Part, len(r.Items))
	r.Granted = make([]inventory.Granted, len(r.Items))
	b := &shard.Begin{Event: r.Items[0].Event, Wait: waitToDecide.Milliseconds(), Key: r.Key}
	for _, g := range r.Groups(false) {
		b.Groups = append(b.Groups, uint16(g))
	}
	req := propose.NewRequest()
	req.Cmd = b
	req.FormerKey = r.FormerKey
	// If a retry opens a second bundle, that one is given up after waitToDecide.
	res, err := c.replicas.Propose(ctx, r.Home(), req, true)
	if err = cmp.Or(err, res.Err); err != nil {
		if r.Key.IsZero() {
			// Without a key, no other call can find and commit this bundle.
			err = replicas.NotApplied(err)
		}
		return nil, err
	}
	if res.Bundle == 0 { // no bundle state: this is the stored result for the key
		return &res, nil
	}
	r.bundle = res.Number
	return nil, nil
}

// Prepare holds the items of one group until the bundle is decided. It is idempotent, because the group recognizes the
// bundle.
func (c *Coordinator) Prepare(ctx context.Context, r *Bundle, group int) error {
	var at []int
	var items []inventory.Item
	for i := range r.Items {
		if r.Items[i].Group == group {
			at, items = append(at, i), append(items, r.Items[i].Item)
		}
	}
	cmd := r.Command(group, items)
	cmd.Any = false
	cmd.Same = false
	cmd.Txn = shard.Txn{Home: uint16(r.Home()), Bundle: r.bundle}
	if group == r.Home() {
		cmd.Txn.Home = 0 // 0 means the group that gets the command
	}
	req := propose.NewRequest()
	req.Cmd = cmd
	req.Admission = r.Pass(group)
	if r.Terms != nil {
		req.Terms = r.Terms(group)
	}
	res, err := c.replicas.Propose(ctx, group, req, true)
	if err != nil {
		return err
	}
	if err := r.OnAnswer(group, &res); err != nil {
		return err
	}
	for k, g := range res.Granted {
		r.Granted[at[k]] = g
		r.parts[at[k]] = shard.Part{Event: g.Event, Hold: g.Hold}
		if group != r.Home() {
			r.parts[at[k]].Group = uint16(group)
		}
	}
	return nil
}

// giveUp gives up the bundle and releases its holds. It returns the error why, wrapped to tell whether the reservation may have been
// applied.
func (c *Coordinator) giveUp(ctx context.Context, r *Bundle, why error) error {
	if errors.Is(why, shard.ErrBundleEnded) { // after waitToDecide, or by an earlier attempt with the same key. A retry begins anew
		why = fmt.Errorf("%w: the reservation's groups did not respond in time, or another attempt with its idempotency key has failed", outcome.ErrNoQuorum)
	}
	ctx, cancel := context.WithTimeout(replicas.WithoutCaller(context.WithoutCancel(ctx)), replicas.ElectionWait)
	defer cancel()
	res, err := c.Decide(ctx, r.Home(), &shard.Decide{Bundle: r.bundle})
	if err != nil || res.Err != nil || res.Bundle != shard.BundleEnded {
		// Another call with the same key may have committed it.
		return replicas.MaybeApplied(why)
	}
	// If somebody else has ended the bundle, a group may have acknowledged that before this attempt took seats there.
	c.TellGroups(ctx, r.Home(), r.bundle, r.Groups(false)...)
	if IsRefusal(why) || outcome.Of(why) == outcome.NotApplied {
		return why
	}
	return replicas.NotApplied(why)
}

// Decide sends a decision to the bundle's home and returns the home's result.
func (c *Coordinator) Decide(ctx context.Context, home int, d *shard.Decide) (shard.Result, error) {
	r := propose.NewRequest()
	r.Cmd = d
	return c.replicas.Propose(ctx, home, r, true)
}

// Commit returns the command that completes the reservation. All groups must be prepared.
func (r *Bundle) Commit() *shard.Decide {
	return &shard.Decide{Bundle: r.bundle, Commit: true, TTL: r.TTL.Milliseconds(), Parts: r.parts, Life: r.Life}
}

func (c *Coordinator) commit(ctx context.Context, r *Bundle) (shard.Result, error) {
	res, err := c.Decide(ctx, r.Home(), r.Commit())
	if err != nil {
		return shard.Result{}, replicas.MaybeApplied(err)
	}
	if res.Err != nil {
		return shard.Result{}, c.giveUp(ctx, r, res.Err)
	}
	c.TellGroups(ctx, r.Home(), r.bundle)
	return res, nil
}

// IsRefusal reports whether the state machine refused the seats, so that the caller can ask for
// others.
func IsRefusal(err error) bool {
	for _, refusal := range []error{
		inventory.ErrSeatsUnavailable, inventory.ErrVersionConflict, inventory.ErrLimitExceeded, inventory.ErrOrphanSeats, inventory.ErrNotOnSale,
		inventory.ErrPartOfWhole, inventory.ErrUnknownChannel, inventory.ErrTooManyHolds, boxoffice.ErrSettingsChanged, boxoffice.ErrVoucherUsedUp,
		boxoffice.ErrVoucherExpired, boxoffice.ErrVoucherTooSmall, boxoffice.ErrTypeNotOnSale, boxoffice.ErrTypeSoldOut, network.ErrPlaces,
		inventory.ErrPromised,
	} {
		if errors.Is(err, refusal) {
			return true
		}
	}
	return false
}
