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

	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/internal/boxoffice/vouchers"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/claims"
	"github.com/usherhq/usher/engine/internal/core/guests"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/queue"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/engine/internal/core/settings"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/engine/invalid"
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

// This file is the first half of an event's creation. Create checks the settings, and commits a "placement" to the directory: a record
// that reserves the event's id and assigns it to a Raft group. Finish, in create_finish.go, later creates the event in that group.
//
// An event's "epoch" is a random value, unless the request has an idempotency key. It is then derived from the key, which lets a retry
// recognize its own event. "Meta" is the encoded settings, and a chart is identified by its SHA-256 "sum". A "standalone" event has no
// chart of its own.

// directoryGroup is the number of the Raft group that lists all events and charts.
const directoryGroup = 0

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

	planning    sync.Map // a lock for each list of venues, so that an organizer plans one chart change at a time
	addingItems sync.Map // a lock for each venue: see LockItems
}

// Create checks an event's settings and places the event in the directory, which makes its id unique. Finish does the rest,
// when the catalog first looks the event up. Create returns the settings as they are stored, and warnings about prices,
// vouchers and guests.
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

// createdBefore handles a retry that was rejected, for example because the chart has changed since the first attempt. It returns
// the settings of the event that the first attempt created, or the rejection if there is none.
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

	// The retry must also have the same settings.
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

// isEpochOfKey reports whether an event's epoch was derived from an idempotency key. With MayRetryAnonymous, the first attempt may have
// derived it without the caller's name.
func isEpochOfKey(epoch [16]byte, eventID string, key txn.Key) bool {
	if epoch == keyEpoch(key.Caller, eventID, key.Value) {
		return true
	}
	return key.MayRetryAnonymous && epoch == keyEpoch("", eventID, key.Value)
}

// create does the work of Create, for settings that have passed the checks that need no state.
func (m *Manager) create(ctx context.Context, set *settings.Settings, spec *settings.Spec, key txn.Key) (*settings.Settings, []chart.Problem, error) {
	// Check the settings against the chart.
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
	if err := settings.RequirePrices(set.Unpriced(index)); err != nil {
		return nil, nil, err
	}

	// Build the placement, which is the directory's record of the new event, and commit it.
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
	// The plan is the form of the chart in which the state machine searches for the best seats.
	assignment.Create.Plan, err = m.Charts.PutPlan(ctx, index)
	if err != nil {
		return nil, nil, err
	}
	if assignment.Create.Plan == (catalog.ChartSum{}) { // an earlier release has stored the chart
		return nil, nil, input.Invalid("chart_id", "%s is too large to be sold: upload it with at most %d areas, %d sections and as many categories",
			set.ChartID, chart.MaxAreas, chart.MaxGroups)
	}
	priceWarnings := slices.Concat(set.PriceWarnings(index.Chart()), set.PresalePriceWarnings(nil, m.Wall()), m.chargeWarnings(set))
	warnings := slices.Concat(priceWarnings, vouchers.WarningsOf(set.Vouchers), set.GuestWarnings(), set.GuaranteeWarnings(index), set.ProductWarnings(nil, index))
	return set, warnings, m.assignGroup(ctx, assignment, key)
}

// chartOf returns the chart of a new event. A standalone event gets an empty one, so that nothing else needs a case for it. A stock
// begins with the items that it has prices for.
func (m *Manager) chartOf(ctx context.Context, set *settings.Settings) (catalog.ChartSum, error) {
	if set.ChartID != "" {
		return m.Catalog.ChartForEvent(ctx, set.ChartID, "")
	}
	if set.IsStock() {
		if err := m.Replicas.AwaitVersion(ctx, boxoffice.StockVersion); err != nil {
			return catalog.ChartSum{}, err
		}
	}
	return m.putItems(ctx, "prices", nil, input.SortedKeys(set.Prices))
}

// assignGroup commits a placement: the directory's record of a new event and its group. It is safe to retry: a second placement with the
// same epoch finds the first one's event.
func (m *Manager) assignGroup(ctx context.Context, assignment *directory.PlaceEvent, key txn.Key) error {
	id := assignment.Create.ID
	// Keep the new event out of the groups whose replicas have stopped.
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
		// Current checks the cached event against the state, and drops it from the cache if it was deleted.
		_, _ = m.Catalog.Current(ctx, ref)
	}
	return replicas.Applied(m.Replicas.AwaitWrites(ctx, directoryGroup))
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
	if key.MayRetryAnonymous { // the first attempt may have been sent without the caller's name
		key.Caller = "" // the same request gives the same event, with or without a caller's name
	}
	if key.Value != "" {
		p.Create.Epoch = keyEpoch(key.Caller, p.Create.ID, key.Value)
	}
	return p, nil
}

// checkPossible rejects a new event that conflicts with the payment methods or other events.
func (m *Manager) checkPossible(ctx context.Context, set *settings.Settings, by directory.Scope) error {
	if err := m.checkCharges(set.Pricing()); err != nil {
		return err
	}
	if err := cmp.Or(m.awaitProducts(ctx, set), m.ensureGuestSecret(ctx, set), m.checkRoom(ctx, set, by)); err != nil {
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

// ensureGuestSecret creates the secret that signs guests' tokens if the settings need it, so that no buyer waits for that in a sale.
func (m *Manager) ensureGuestSecret(ctx context.Context, set *settings.Settings) error {
	if !set.GuestCheckout && !set.ConfirmEmail && set.MailTo == "" {
		return nil
	}
	_, err := guests.EnsureSecret(ctx, m.Replicas, m.Wall())
	return err
}

// keyEpoch returns the epoch of an event that a caller creates with an idempotency key.
func keyEpoch(caller, eventID, key string) [16]byte {
	h := sha256.Sum256([]byte("epoch\x00" + caller + "\x00" + eventID + "\x00" + key))
	return [16]byte(h[:])
}

// saleEnd returns when a new event's sale ends, in unix ms, or 0 for never. If the settings name no end, it is the end of the event's
// day, so a past event is created with its sale over.
func (m *Manager) saleEnd(ctx context.Context, set *settings.Settings) (int64, error) {
	now := time.UnixMilli(m.Replicas.Reader(directoryGroup).Now())
	chosenEnd, chosen := set.ChosenOffsale()
	if !chosen {
		return set.DefaultOffsale()
	}
	// Reject an explicit offsale_at that has passed while the event's day has not. An end that is relative to the event's start is
	// accepted even if it has passed, so that a whole day's time slots can be created at noon.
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

// isPlaced reports whether the directory has the event.
func (m *Manager) isPlaced(ctx context.Context, eventID string) (placed bool, err error) {
	if err := m.Replicas.AwaitWrites(ctx, directoryGroup); err != nil {
		return false, err
	}
	err = m.Replicas.Reader(directoryGroup).ViewDirectory(func(d *directory.Directory) { placed = d.Placement(eventID) != nil })
	return placed, err
}
