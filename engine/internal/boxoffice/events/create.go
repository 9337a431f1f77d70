// Package events manages the life of an event: its creation with its waiting room, changes of its settings, date and chart, the
// live figures of its sale, its end and its deletion. Package settings has the checks that need no state. An event's "meta" is
// its encoded settings.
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
	"time"

	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/internal/boxoffice/vouchers"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/claims"
	"github.com/usherhq/usher/engine/internal/core/guests"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/queue"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/engine/internal/core/settings"
	"github.com/usherhq/usher/engine/internal/core/syncmap"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/engine/invalid"
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

const directoryGroup = 0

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

	planning    syncmap.Map // a lock for each list of venues, so that an organizer plans one chart change at a time
	addingItems syncmap.Map // a lock for each venue: see LockItems
}

// Create checks an event's settings and commits its "placement", the directory's record that reserves the id and assigns a group.
// Finish does the rest, when the catalog first looks the event up. Create returns the settings as they are stored.
func (m *Manager) Create(ctx context.Context, spec *settings.Spec, key txn.Key) (*settings.Settings, []chart.Problem, error) {
	set, err := m.newSettings(ctx, *spec, key)
	if err != nil {
		return nil, nil, err
	}
	created, warnings, err := m.create(ctx, set, spec, key)
	if set.ChartID == "" && errors.Is(err, directory.ErrUnknownChart) { // a deletion has dropped the generated chart as unused
		created, warnings, err = m.create(ctx, set, spec, key)
	}

	// A request with an idempotency key that is rejected now may have succeeded before.
	if key.Value == "" || !replicas.IsRejection(err) {
		return created, warnings, err
	}
	created, err = m.createdBefore(ctx, set, key, err)
	return created, nil, err
}

// createdBefore handles a retry that was rejected, for example because the chart has changed since. It returns the settings of
// the first attempt's event, or the rejection if there is none.
func (m *Manager) createdBefore(ctx context.Context, set *settings.Settings, key txn.Key, rejection error) (*settings.Settings, error) {
	id := set.EventID()
	var placement *directory.Placement
	var sum [32]byte
	if err := cmp.Or(m.Replicas.CatchUp(ctx, directoryGroup, replicas.Linearizable), m.Replicas.Reader(directoryGroup).ViewDirectory(func(d *directory.Directory) {
		placement = d.Placement(id)
		sum, _ = d.ChartNamed(set.ChartID)
	})); err != nil {
		return nil, err
	}
	if placement == nil {
		return nil, rejection
	}

	if !isEpochOfKey(placement.Create.Epoch, id, key) {
		return nil, rejection
	}

	first, err := settings.Read(id, placement.Create.Meta)
	if err != nil {
		return nil, err
	}
	set.Rounded = first.Rounded        // an earlier release may have created the event without rounding
	if sum != placement.Create.Chart { // the seats of channels are stored by their numbers in the chart
		set.FirstChannels = first.FirstChannels
	}
	if meta, err := set.Encode(); err != nil || !bytes.Equal(meta, placement.Create.Meta) {
		return nil, rejection
	}
	return &first, nil
}

// isEpochOfKey reports whether an epoch was derived from key. With MayRetryAnonymous, the first attempt may have lacked the
// caller's name.
func isEpochOfKey(epoch [16]byte, eventID string, key txn.Key) bool {
	if epoch == keyEpoch(key.Caller, eventID, key.Value) {
		return true
	}
	return key.MayRetryAnonymous && epoch == keyEpoch("", eventID, key.Value)
}

func (m *Manager) create(ctx context.Context, set *settings.Settings, spec *settings.Spec, key txn.Key) (*settings.Settings, []chart.Problem, error) {
	sum, err := m.chartOf(ctx, set)
	if err != nil {
		return nil, nil, err
	}
	index, err := m.Charts.Index(sum)
	if err != nil {
		return nil, nil, err
	}
	if err := cmp.Or(set.CheckPrices(index), set.CheckGuarantee(index), set.SetInitialChannels(spec.Channels, index)); err != nil {
		return nil, nil, err
	}
	setRounding(set)
	if err := cmp.Or(settings.RequirePrices(set.Unpriced(index)), set.CheckProductNames(nil, index), CheckNewSecrets(spec, nil)); err != nil {
		return nil, nil, err
	}

	assignment, err := newPlacement(set, sum, key)
	if err != nil {
		return nil, nil, err
	}
	assignment.By = m.Venues(ctx)
	if err := m.checkPossible(ctx, set, assignment.By); err != nil {
		return nil, nil, err
	}
	assignment.Create.OffsaleAt, err = m.saleEnd(ctx, set)
	if err != nil {
		return nil, nil, err
	}
	assignment.Create.Plan, err = m.Charts.PutPlan(ctx, index)
	if err != nil {
		return nil, nil, err
	}
	if assignment.Create.Plan == (catalog.ChartSum{}) { // an earlier release has stored the chart
		return nil, nil, input.Invalid("chart_id", "%s is too large to be sold: upload it with at most %d areas, %d sections and as many categories",
			set.ChartID, chart.MaxAreas, chart.MaxGroups)
	}
	priceWarnings := slices.Concat(set.PriceWarnings(index.Chart()), set.PresalePriceWarnings(nil, m.Wall()), m.chargeWarnings(set))
	warnings := slices.Concat(priceWarnings, vouchers.WarningsOf(set.Vouchers), set.GuestWarnings(), set.ProductWarnings(nil, index))
	return set, warnings, m.assignGroup(ctx, assignment, key)
}

// chartOf gives a standalone event an empty chart, so that nothing else needs a case for it. A stock begins with the items that
// it has prices for.
func (m *Manager) chartOf(ctx context.Context, set *settings.Settings) (catalog.ChartSum, error) {
	if set.ChartID != "" {
		return m.Catalog.ChartForEvent(ctx, set.ChartID, "")
	}
	return m.putItems(ctx, "prices", nil, input.SortedKeys(set.Prices))
}

// assignGroup commits a placement. It is safe to retry: a second placement with the same epoch finds the first one's event.
func (m *Manager) assignGroup(ctx context.Context, assignment *directory.PlaceEvent, key txn.Key) error {
	id := assignment.Create.ID
	assignment.Avoid = m.Replicas.HaltedGroups()
	commit := func() error { return catalog.ExplainQuota(m.Replicas.Commit(ctx, directoryGroup, assignment)) }
	err := commit()

	// The id may be taken by an event whose deletion was interrupted.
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
		// Current drops a deleted event from the cache.
		_, _ = m.Catalog.Current(ctx, ref)
	}
	return replicas.Applied(m.Replicas.AwaitWrites(ctx, directoryGroup))
}

// newPlacement derives the epoch from the idempotency key, if there is one, so a retry is recognised however late it comes.
func newPlacement(set *settings.Settings, sum [32]byte, key txn.Key) (*directory.PlaceEvent, error) {
	meta, err := set.Encode()
	if err != nil {
		return nil, err
	}
	p := &directory.PlaceEvent{Series: set.Series, ChartID: set.ChartID}
	p.Create = shard.CreateEvent{ID: set.EventID(), Chart: sum, Meta: meta, Rules: set.Rules(), OnsaleAt: set.Onsale()}
	rand.Read(p.Create.Secret[:])
	rand.Read(p.Create.Epoch[:])
	if key.MayRetryAnonymous { // the first attempt may have been sent without the caller's name
		key.Caller = ""
	}
	if key.Value != "" {
		p.Create.Epoch = keyEpoch(key.Caller, p.Create.ID, key.Value)
	}
	return p, nil
}

func (m *Manager) checkPossible(ctx context.Context, set *settings.Settings, by directory.Scope) error {
	if err := m.checkCharges(set.Pricing()); err != nil {
		return err
	}
	if err := cmp.Or(m.ensureGuestSecret(ctx, set), m.checkRoom(ctx, set, by)); err != nil {
		return err
	}
	if set.IsStock() {
		return nil
	}
	if err := m.checkOutsideSpans(ctx, set, by); err != nil {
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

// ensureGuestSecret creates the secret for guests' tokens early, so that no buyer waits for that in a sale.
func (m *Manager) ensureGuestSecret(ctx context.Context, set *settings.Settings) error {
	if !set.GuestCheckout && !set.ConfirmEmail && set.MailTo == "" {
		return nil
	}
	_, err := guests.EnsureSecret(ctx, m.Replicas, m.Wall())
	return err
}

func keyEpoch(caller, eventID, key string) [16]byte {
	h := sha256.Sum256([]byte("epoch\x00" + caller + "\x00" + eventID + "\x00" + key))
	return [16]byte(h[:])
}

// saleEnd returns when a new event's sale ends, in unix ms, or 0 for never. The default is the end of the event's day, so a past
// event is created with its sale over.
func (m *Manager) saleEnd(ctx context.Context, set *settings.Settings) (int64, error) {
	now := time.UnixMilli(m.Replicas.Reader(directoryGroup).Now())
	chosenEnd, chosen := set.ChosenOffsale()
	if !chosen {
		return set.DefaultOffsale()
	}
	// Only an explicit offsale_at is rejected for having passed. A relative end is accepted, so that a whole day's time slots can
	// be created at noon.
	explicitEndHasPassed := set.OffsaleAt != nil && !now.Before(chosenEnd)
	if explicitEndHasPassed && now.Before(set.EndOfDay()) {
		placed, err := m.isPlaced(ctx, set.EventID()) // if so, this may be a retry
		if err == nil && !placed {
			err = input.Refused(invalid.InThePast, "offsale_at", "%s has passed, and event_date %s has not: nothing could be sold", set.Format(*set.OffsaleAt), set.EventDate)
		}
		if err != nil {
			return 0, err
		}
	}
	return max(chosenEnd.UnixMilli(), 1), nil
}

func (m *Manager) isPlaced(ctx context.Context, eventID string) (placed bool, err error) {
	if err := m.Replicas.AwaitWrites(ctx, directoryGroup); err != nil {
		return false, err
	}
	err = m.Replicas.Reader(directoryGroup).ViewDirectory(func(d *directory.Directory) { placed = d.Placement(eventID) != nil })
	return placed, err
}
