// Package events manages the life of an event: its creation with its waiting room, changes of its settings, date and
// chart, the live figures of its sale, its end and its deletion. Package settings has the checks that need no state.
package events

import (
	"bytes"
	"cmp"
	"context"
	"crypto/rand"
	"crypto/sha256"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"time"

	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/eventspec"
	"github.com/usherhq/usher/engine/internal/boxoffice/vouchers"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/claims"
	"github.com/usherhq/usher/engine/internal/core/guests"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/queue"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/engine/internal/core/settings"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/raftfsm"
	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/raftfsm/disk"
	"github.com/usherhq/usher/raftfsm/outcome"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/network"
)

// Manager creates events and plans their changes.
type Manager struct {
	Replicas  *replicas.Set
	Charts    *catalog.ChartStore
	Catalog   *catalog.Catalog
	Queues    *queue.Queues
	Bundles   *claims.Coordinator
	Logger    *slog.Logger
	Wall      func() time.Time
	Venues    func(context.Context) []string // returns the venues of a request's caller; empty for a caller with all venues
	Providers map[string]payment.Provider    // by method: at least one must accept each price of an event

	planning sync.Map // a caller's venues → chan struct{}: see lockPlanning
}

// Create checks an event's settings and places the event in the directory, which makes its id unique. Finish does the rest,
// when the catalog first looks the event up. Create returns the settings as they are stored, and warnings about prices,
// vouchers and guests.
func (m *Manager) Create(ctx context.Context, spec *eventspec.Spec, key txn.Key) (*settings.Settings, []chart.Problem, error) {
	set, err := settings.New(spec)
	if err != nil {
		return nil, nil, err
	}
	created, warnings, err := m.create(ctx, set, spec, key)
	if set.IsStandalone() && errors.Is(err, directory.ErrUnknownChart) { // a deletion has dropped the empty chart as unused
		created, warnings, err = m.create(ctx, set, spec, key)
	}
	if key.Value == "" || !replicas.IsRejection(err) {
		return created, warnings, err
	}
	created, err = m.createdBefore(ctx, set, key, err)
	return created, nil, err
}

// createdBefore handles a retry that was rejected, for example because the chart has changed since the first attempt. It returns
// the settings of the event that the first attempt created, or the rejection if there is none.
func (m *Manager) createdBefore(ctx context.Context, set *settings.Settings, key txn.Key, rejection error) (*settings.Settings, error) {
	id := set.EventID()
	var p *directory.Placement
	var sum [32]byte
	if err := cmp.Or(m.Replicas.CatchUp(ctx, 0, replicas.Linearizable), m.Replicas.Reader(0).ViewDirectory(func(d *directory.Directory) {
		p = d.Placement(id)
		sum, _ = d.ChartNamed(set.ChartID)
	})); err != nil {
		return nil, err
	}
	if p == nil {
		return nil, rejection
	}

	// An event's epoch is derived from the idempotency key that created it.
	hasSameKey := p.Create.Epoch == keyEpoch(key.Caller, id, key.Value) || key.MayRetryAnonymous && p.Create.Epoch == keyEpoch("", id, key.Value)
	if !hasSameKey {
		return nil, rejection
	}

	// The retry must also have the same settings.
	first, err := settings.Read(id, p.Create.Meta)
	if err != nil {
		return nil, err
	}
	set.Rounded = first.Rounded // the cluster may have been upgraded since
	if sum != p.Create.Chart {  // the seats of channels are stored by their numbers in the chart
		set.FirstChannels = first.FirstChannels
	}
	if meta, err := set.Encode(); err != nil || !bytes.Equal(meta, p.Create.Meta) {
		return nil, rejection
	}
	return &first, nil
}

// create does the work of Create, for settings that have passed the checks that need no state.
func (m *Manager) create(ctx context.Context, set *settings.Settings, spec *eventspec.Spec, key txn.Key) (*settings.Settings, []chart.Problem, error) {
	// Check the settings against the chart.
	sum, err := m.chartOf(ctx, set)
	if err != nil {
		return nil, nil, err
	}
	x, err := m.Charts.Index(sum)
	if err != nil {
		return nil, nil, err
	}
	if err := cmp.Or(set.CheckPrices(x), set.CheckGuarantee(x), set.SetInitialChannels(spec.Channels, x), m.setRounding(ctx, set)); err != nil {
		return nil, nil, err
	}

	// Build the placement, which is the directory's record of the new event, and commit it.
	assignment, err := newPlacement(set, sum, key)
	if err != nil {
		return nil, nil, err
	}
	assignment.By, err = m.Scope(ctx)
	if err != nil {
		return nil, nil, err
	}
	if err := m.checkPossible(ctx, set, assignment.By); err != nil {
		return nil, nil, err
	}
	assignment.Create.OffsaleAt, err = m.saleEnd(ctx, set)
	if err != nil {
		return nil, nil, err
	}
	assignment.Create.Plan, err = m.Charts.PutPlan(ctx, x)
	if err != nil {
		return nil, nil, err
	}
	priceWarnings := slices.Concat(set.PriceWarnings(x.Chart()), set.PresalePriceWarnings(nil, m.Wall()), m.chargeWarnings(set))
	return set, slices.Concat(priceWarnings, vouchers.WarningsOf(set.Vouchers), set.GuestWarnings(), set.GuaranteeWarnings(x)), m.assignGroup(ctx, assignment, key)
}

// chartOf returns the chart of a new event. A standalone event gets an empty one, so that nothing else needs a case for it.
func (m *Manager) chartOf(ctx context.Context, set *settings.Settings) (catalog.ChartSum, error) {
	if !set.IsStandalone() {
		return m.Catalog.ChartForEvent(ctx, set.ChartID, "")
	}
	canonical := new(chart.Chart).Encode()
	empty := m.Charts.Pack(chart.Sum(canonical), 0, canonical)
	if err := m.Replicas.CatchUp(ctx, 0, replicas.Linearizable); err != nil {
		return empty.Sum, err
	}
	if err := m.Charts.Send(ctx, 0, empty); err != nil {
		return empty.Sum, err
	}
	return empty.Sum, m.Replicas.AwaitWrites(ctx, 0)
}

// assignGroup commits a placement: the directory's record of a new event and its group. It is safe to retry: a second placement with the
// same epoch finds the first one's event.
func (m *Manager) assignGroup(ctx context.Context, assignment *directory.PlaceEvent, key txn.Key) error {
	id := assignment.Create.ID
	if halted := m.Replicas.HaltedGroups(); halted != 0 && m.Replicas.Supports(raftfsm.Version16) {
		assignment.Avoid = halted
	}
	commit := func() error { return catalog.ExplainQuota(m.Replicas.Commit(ctx, 0, assignment)) }
	err := commit()
	if errors.Is(err, shard.ErrEventExists) {
		if free, _ := m.finishDeletion(ctx, id); free { // after an error the id counts as taken
			err = commit()
		}
	}
	if errors.Is(err, shard.ErrEventExists) && key.MayRetryAnonymous && key.Value != "" {
		// The first attempt may have derived the epoch from the caller's name, which newPlacement left out this time.
		assignment.Create.Epoch = keyEpoch(key.Caller, id, key.Value)
		err = commit()
	}
	if errors.Is(err, shard.ErrEventExists) {
		return existsError(ctx, m.Catalog, id)
	}
	if errors.Is(err, inventory.ErrIdempotencyMismatch) {
		return fmt.Errorf("%w: it created %s with other settings: change that event with PATCH or, in Go, ChangeEvent", err, id)
	}
	if err != nil {
		return err
	}
	// This process may still know an earlier event with the id.
	if ref := m.Catalog.Cached(id); ref != nil {
		_, _ = m.Catalog.Current(ctx, ref) // it forgets the event if that is deleted
	}
	return replicas.Applied(m.Replicas.AwaitWrites(ctx, 0))
}

// newPlacement returns the command that places the event in the directory. The epoch is derived from the idempotency key,
// if there is one, so a retry is recognised however late it comes.
func newPlacement(set *settings.Settings, sum [32]byte, key txn.Key) (*directory.PlaceEvent, error) {
	meta, err := set.Encode()
	if err != nil {
		return nil, err
	}
	p := &directory.PlaceEvent{Series: set.Series, ChartID: set.ChartID}
	p.Create = shard.CreateEvent{ID: set.EventID(), Chart: sum, Meta: meta, Rules: set.Rules(), OnsaleAt: set.Onsale()}
	rand.Read(p.Create.Secret[:])
	rand.Read(p.Create.Epoch[:])
	if key.MayRetryAnonymous {
		key.Caller = "" // the same request gives the same event, with or without a caller's name
	}
	if key.Value != "" {
		p.Create.Epoch = keyEpoch(key.Caller, p.Create.ID, key.Value)
	}
	return p, nil
}

// checkPossible rejects a new event that conflicts with the payment methods, the cluster's version or other events.
func (m *Manager) checkPossible(ctx context.Context, set *settings.Settings, by directory.Scope) error {
	if err := m.checkCharges(set.Pricing()); err != nil {
		return err
	}
	if what := set.NeedsBoxOffice(); what != "" {
		if err := m.Replicas.AwaitVersion(ctx, raftfsm.BoxOfficeVersion, what); err != nil {
			return err
		}
	}
	if err := cmp.Or(m.awaitSupport(ctx, set), m.checkSeries(ctx, set, by), m.checkRoom(ctx, set, by)); err != nil {
		return err
	}
	err := checkTimeIsFree(ctx, m.Catalog, set, set.EventID())
	if errors.Is(err, shard.ErrEventExists) {
		if placed, placedErr := m.isPlaced(ctx, set.EventID()); placed || placedErr != nil {
			return placedErr // this may be a retry
		}
	}
	return err
}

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
		_, err := guests.EnsureSecret(ctx, m.Replicas, m.Wall()) // now, so that no guest has to write to the log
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

// holdLimits returns the limits on holds to store with an event. During an upgrade it returns none, unless they limit a hold's
// lifetime, so that the event need not wait. A buyer's first claim after the upgrade then stores them.
func (m *Manager) holdLimits(set *settings.Settings) inventory.HoldLimits {
	l := set.LimitsToStore()
	if rules := set.GuestRules(); rules.Percent != 0 || m.Replicas.Supports(network.Since) {
		l.Guests = rules
	}
	if l.Life != 0 || l.NeedVersion17() || m.Replicas.Supports(raftfsm.Version16) {
		return l
	}
	return inventory.HoldLimits{}
}

// offerRules returns the rules for requests to store with an event. During an upgrade it returns none, and the first request after
// it stores them.
func (m *Manager) offerRules(set *settings.Settings, x *chart.Index) *inventory.OfferRules {
	if set.WaitingRoom == nil || !m.Replicas.Supports(shard.RequestsVersion) {
		return nil
	}
	return set.OfferRules(x)
}

// checkSeries rejects a series that has events of other venues. It is needed only during an upgrade: afterwards the directory
// keeps the series of organizers apart.
func (m *Manager) checkSeries(ctx context.Context, set *settings.Settings, by directory.Scope) error {
	venues := m.Venues(ctx)
	if set.Series == "" || len(venues) == 0 || len(by) > 0 {
		return nil
	}
	all, err := m.Catalog.All()
	if slices.ContainsFunc(all, func(l *directory.Listed) bool { return l.Series == set.Series && !slices.Contains(venues, l.Venue()) }) {
		return fmt.Errorf("%w: the series %q has events of other venues", access.ErrForbidden, set.Series)
	}
	return err
}

// keyEpoch returns the epoch of an event that a caller creates with an idempotency key.
func keyEpoch(caller, eventID, key string) [16]byte {
	h := sha256.Sum256([]byte("epoch\x00" + caller + "\x00" + eventID + "\x00" + key))
	return [16]byte(h[:])
}

// Finish creates a placed event in its group, opens its waiting room, and marks it active in the directory.
func (m *Manager) Finish(ctx context.Context, p *directory.Placement) error {
	var create shard.CreateEvent
	if err := m.Replicas.Reader(0).ViewDirectory(func(d *directory.Directory) { create = d.CreationOf(p) }); err != nil {
		return err
	}
	group := int(p.Group)
	if err := m.Replicas.Upgrade(ctx, group); err != nil {
		return err
	}
	set, err := settings.Read(create.ID, create.Meta)
	if err != nil {
		return err
	}

	// Complete the command that creates the event.
	create.Limits = m.holdLimits(&set)
	if set.WaitingRoom == nil {
		create.Limits.Guests.NoGuests = false // no guest can be waiting for the event yet, and most events then store no limits
	} else {
		x, err := m.Charts.Index(create.Chart)
		if err != nil {
			return err
		}
		create.Limits.Offers = m.offerRules(&set, x)
		if len(create.Meta)+len(set.FirstChannels)+len(fields.Append(nil, &create.Limits)) > boxoffice.MaxCommand {
			create.Limits.Offers = nil // the first request stores them with a command of their own
		}
	}
	activate := &directory.ActivateEvent{EventID: create.ID}
	if m.Replicas.Supports(raftfsm.Version16) { // from then on, an id can be used again
		create.Epoch = directory.UniqueEpoch(&create)
		activate.Placement = p.Nonce()
	}
	create.Channels, err = set.InitialChannels()
	if err != nil {
		return fmt.Errorf("%w: channels of event %s: %w", disk.ErrDamaged, create.ID, err)
	}

	// Send the chart to the group, and create the event there.
	var res shard.Result
	err = m.Charts.RetryIfDropped(ctx, group, func() (err error) {
		if err = m.sendCharts(ctx, group, &create); err == nil {
			res, err = m.Replicas.Commit(ctx, group, &create)
		}
		return err
	})
	// Another node may have finished the event, and it may have been changed since. It has its room then.
	changed := errors.Is(err, shard.ErrEventExists) && m.exists(ctx, group, &create)
	if err != nil && !changed {
		return fmt.Errorf("usher: cannot create event %s in group %d: %w", create.ID, group, err)
	}

	// Open the waiting room, and then activate the event.
	if set.WaitingRoom != nil && !changed {
		// While the cluster has nodes without waiting rooms, the room is left for Room to open.
		if err := m.openRoom(ctx, group, res.Event, create.ID, p.SeriesNo, &set); err != nil && !errors.Is(err, ErrNoWaitingRoom) {
			return err
		}
	}
	if _, err = m.Replicas.Commit(ctx, 0, activate); err != nil {
		return err
	}
	return m.Replicas.AwaitWrites(ctx, group) // the replica may still have an earlier event with the id
}

// exists reports whether a group has the event that the command creates, rather than another one with its id.
func (m *Manager) exists(ctx context.Context, group int, create *shard.CreateEvent) (same bool) {
	err := cmp.Or(m.Replicas.CatchUp(ctx, group, replicas.Linearizable), m.Replicas.Reader(group).View(func(s *shard.State) {
		no, found := s.Find(create.ID)
		same = found && s.Event(no).Secret() == create.Secret
	}))
	return err == nil && same
}

// sendCharts copies a new event's chart and plan to its group.
func (m *Manager) sendCharts(ctx context.Context, group int, create *shard.CreateEvent) error {
	if err := m.Charts.Copy(ctx, group, create.Chart); err != nil {
		return err
	}
	err := m.Charts.Copy(ctx, group, create.Plan)
	if !errors.Is(err, directory.ErrUnknownChart) {
		return err
	}
	// The directory has dropped the plan as unused, just before the event was placed.
	x, err := m.Charts.Index(create.Chart)
	if err == nil {
		_, err = m.Charts.PutPlan(ctx, x)
	}
	return cmp.Or(err, m.Replicas.AwaitWrites(ctx, 0), m.Charts.Copy(ctx, group, create.Plan))
}

// saleEnd returns when a new event's sale ends, in unix ms, or 0 for never. If the settings name no end, it is the end of the event's
// day, unless that has passed or the sale begins only after it.
func (m *Manager) saleEnd(ctx context.Context, set *settings.Settings) (int64, error) {
	now := time.UnixMilli(m.Replicas.Reader(0).Now())
	chosenEnd, chosen := set.ChosenOffsale()
	if !chosen {
		end, err := set.DefaultOffsale(now)
		if err != nil || end == 0 {
			return 0, err
		}
		if ok, err := m.clusterSupports(ctx, raftfsm.SaleEndsVersion); err != nil || !ok {
			return 0, err
		}
		return end, nil
	}
	// A relative end may have passed, so that a whole day's slots can be created at noon.
	if set.OffsaleAt != nil && now.Before(set.EndOfDay()) && !now.Before(chosenEnd) {
		placed, err := m.isPlaced(ctx, set.EventID()) // if so, this may be a retry
		if err == nil && !placed {
			err = input.Invalid("offsale_at", "%s has passed, and event_date %s has not: nothing could be sold", set.Format(*set.OffsaleAt), set.EventDate)
		}
		if err != nil {
			return 0, err
		}
	}
	return max(chosenEnd.UnixMilli(), 1), m.Replicas.AwaitVersion(ctx, raftfsm.SaleEndsVersion, "events with offsale_at")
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

// isPlaced reports whether the directory has the event.
func (m *Manager) isPlaced(ctx context.Context, eventID string) (placed bool, err error) {
	if err := m.Replicas.AwaitWrites(ctx, 0); err != nil {
		return false, err
	}
	err = m.Replicas.Reader(0).ViewDirectory(func(d *directory.Directory) { placed = d.Placement(eventID) != nil })
	return placed, err
}
