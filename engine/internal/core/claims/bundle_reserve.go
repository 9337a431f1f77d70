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

// A reservation over several groups uses the two-phase commit that shard/bundle_decide.go describes. The process may crash at any
// point, so a job on each group's leader gives up the bundles that stay undecided for waitToDecide, and tells the other groups
// what the home has decided.

// Reserve holds all items or none. replayed reports that an earlier reservation with the same key got the result res, and that this
// call did nothing.
func (c *Coordinator) Reserve(ctx context.Context, r *Bundle) (res shard.Result, replayed bool, err error) {
	earlier, err := c.Begin(ctx, r)
	switch {
	case err != nil:
		return shard.Result{}, false, err
	case earlier != nil:
		return *earlier, true, nil
	}

	for _, group := range r.Groups() {
		if err := c.Prepare(ctx, r, group); err != nil {
			return shard.Result{}, false, c.giveUp(ctx, r, err)
		}
	}

	res, err = c.commit(ctx, r)
	return res, false, err
}

// waitToDecide is how long a bundle may stay undecided, in its home group's log time. After that
// any node may give it up.
const waitToDecide = 15 * time.Second

// retryable says that every step of a bundle is safe to propose again if its outcome is unknown.
const retryable = true

type Coordinator struct {
	ctx      context.Context // ends when the engine is closed
	replicas *replicas.Set
	log      *slog.Logger
}

func NewCoordinator(ctx context.Context, set *replicas.Set, log *slog.Logger) *Coordinator {
	return &Coordinator{ctx: ctx, replicas: set, log: log}
}

// Bundle is a reservation over several groups. Use it for one call of Reserve.
type Bundle struct {
	Items []BundleItem // the first one's group is the home
	TTL   time.Duration
	Life  inventory.Life // limits the hold's total lifetime; it comes from the events outside the home
	Key   inventory.Key  // idempotency key, stored in the home group
	// FormerKey is the hash under which the same reservation may have been made before, or nil.
	FormerKey *[16]byte

	// Command returns the claim for some of the items, all of one group.
	Command func(group int, items []inventory.Item) *shard.Claim
	// Terms returns nil if the claim in a group has none.
	Terms     func(group int) *boxoffice.Terms
	Admission func(group int) waitroom.TicketRef
	// OnAnswer receives each group's result. If the group refused, it returns the error for the caller.
	OnAnswer func(group int, res *shard.Result) error

	// Reserve sets Granted, by item.
	Granted []inventory.Granted

	bundle uint32
	parts  []shard.Part // one for each item
}

type BundleItem struct {
	Group int
	inventory.Item
}

func (r *Bundle) Home() int { return r.Items[0].Group }

// Bundle returns the bundle's number in its home. It is valid after Begin.
func (r *Bundle) Bundle() uint32 { return r.bundle }

// Groups includes the home. All reservations ask their groups in ascending order, so that no two block each other.
func (r *Bundle) Groups() []int {
	var all []int
	for i := range r.Items {
		all = append(all, r.Items[i].Group)
	}
	slices.Sort(all)
	return slices.Compact(all)
}

func (r *Bundle) otherGroups() []int {
	return slices.DeleteFunc(r.Groups(), func(group int) bool { return group == r.Home() })
}

// Begin opens the bundle in its home. If the key was used before, earlier is the result of that first reservation.
func (c *Coordinator) Begin(ctx context.Context, r *Bundle) (earlier *shard.Result, err error) {
	r.parts = make([]shard.Part, len(r.Items))
	r.Granted = make([]inventory.Granted, len(r.Items))

	cmd := &shard.Begin{Event: r.Items[0].Event, Wait: waitToDecide.Milliseconds(), Key: r.Key}
	for _, group := range r.otherGroups() {
		cmd.Groups = append(cmd.Groups, uint16(group))
	}
	req := propose.NewRequest()
	req.Cmd = cmd
	req.FormerKey = r.FormerKey

	// If a retry opens a second bundle, that bundle is given up after waitToDecide.
	res, err := c.replicas.Propose(ctx, r.Home(), req, retryable)
	if err = cmp.Or(err, res.Err); err != nil {
		if r.Key.IsZero() {
			// Without a key, no other call can find and commit this bundle.
			err = replicas.NotApplied(err)
		}
		return nil, err
	}
	if res.Bundle == 0 { // A result without a bundle's state is the stored result for the key.
		return &res, nil
	}
	r.bundle = res.Number
	return nil, nil
}

// Prepare holds the items of one group until the bundle is decided. It is idempotent, because the group recognizes the
// bundle.
func (c *Coordinator) Prepare(ctx context.Context, r *Bundle, group int) error {
	var indexes []int
	var items []inventory.Item
	for i := range r.Items {
		if r.Items[i].Group == group {
			indexes = append(indexes, i)
			items = append(items, r.Items[i].Item)
		}
	}

	cmd := r.Command(group, items)
	cmd.Any = false
	cmd.Same = false
	cmd.Txn = shard.Txn{Home: uint16(r.Home()), Bundle: r.bundle}
	if group == r.Home() {
		cmd.Txn.Home = ownGroup
	}
	req := propose.NewRequest()
	req.Cmd = cmd
	req.Admission = r.Admission(group)
	if r.Terms != nil {
		req.Terms = r.Terms(group)
	}
	res, err := c.replicas.Propose(ctx, group, req, retryable)
	if err != nil {
		return err
	}
	if err := r.OnAnswer(group, &res); err != nil {
		return err
	}

	for k, granted := range res.Granted {
		i := indexes[k]
		r.Granted[i] = granted
		r.parts[i] = shard.Part{Group: ownGroup, Event: granted.Event, Hold: granted.Hold}
		if group != r.Home() {
			r.parts[i].Group = uint16(group)
		}
	}
	return nil
}

// ownGroup is how a group's log and state refer to that group itself, in place of its number.
const ownGroup = 0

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

// Commit returns the command that completes the reservation. All groups must be prepared.
func (r *Bundle) Commit() *shard.Decide {
	return &shard.Decide{Bundle: r.bundle, Commit: true, TTL: r.TTL.Milliseconds(), Parts: r.parts, Life: r.Life}
}

// giveUp ends the bundle, and returns the error why, wrapped to tell whether the reservation may have been applied.
func (c *Coordinator) giveUp(ctx context.Context, r *Bundle, why error) error {
	// The bundle may have been ended after waitToDecide, or by an earlier attempt with the same key. A retry then begins anew, so
	// the error must be retryable.
	if errors.Is(why, shard.ErrBundleEnded) {
		why = fmt.Errorf("%w: the reservation's groups did not respond in time, or another attempt with its idempotency key has failed", outcome.ErrNoQuorum)
	}

	// End the bundle, even if the caller has left.
	ctx, cancel := context.WithTimeout(replicas.WithoutCaller(context.WithoutCancel(ctx)), replicas.ElectionWait)
	defer cancel()
	res, err := c.Decide(ctx, r.Home(), &shard.Decide{Bundle: r.bundle})
	if err != nil || res.Err != nil || res.Bundle != shard.BundleEnded {
		// Another call with the same key may have committed it.
		return replicas.MaybeApplied(why)
	}

	// Tell even the groups that have acknowledged the end. Somebody else may have ended the bundle earlier, and this attempt may
	// have taken seats in a group after that group was told.
	c.TellGroups(ctx, r.Home(), r.bundle, r.otherGroups()...)
	// The bundle has ended, so the reservation was certainly not made.
	if IsRefusal(why) || outcome.Of(why) == outcome.NotApplied {
		return why
	}
	return replicas.NotApplied(why)
}

func (c *Coordinator) Decide(ctx context.Context, home int, d *shard.Decide) (shard.Result, error) {
	r := propose.NewRequest()
	r.Cmd = d
	return c.replicas.Propose(ctx, home, r, retryable)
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
