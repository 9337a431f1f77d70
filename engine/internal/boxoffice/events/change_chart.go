package events

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"strings"

	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/engine/internal/core/settings"
	"github.com/usherhq/usher/engine/internal/core/syncmap"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

// An event can move to another chart while it is on sale. Seats that stay keep their numbers, so holds and bookings remain valid.
// The event's chart therefore "grows": its index still has the removed seats, and Shown returns it as buyers see it.

// Move says which chart an event moves to. See engine.ChartChange for the fields.
type Move struct {
	ChartID, SHA256            string
	Renamed, RenamedCategories map[string]string
	Prices                     map[string]payment.Money
	Override                   bool
	// Upload replaces ChartID with a chart that is not stored. Only a preview can use it.
	Upload *chart.Index
	// Items replaces ChartID for a stock, and adds to its items.
	Items []string
}

// PlanChart writes a chart and its seating plan to an event's group, and returns the command that moves the event. The caller
// sets the command's key.
func (m *Manager) PlanChart(ctx context.Context, ref *catalog.Event, to Move) (_ *boxoffice.ChangeChart, warnings []chart.Problem, err error) {
	cmd := &boxoffice.ChangeChart{Event: ref.No, IfVersion: ref.Version, From: ref.PlanSum, Override: to.Override && ref.Settings.Guarantees()}
	cmd.KeepBlocks = !to.Override && m.Replicas.Supports(boxoffice.KeepBlocksVersion)
	rand.Read(cmd.Epoch[:])
	done, err := m.lockPlanning(ctx)
	if err != nil {
		return nil, nil, err
	}
	defer done()
	move, err := m.checkChart(ctx, ref, to)
	if err != nil {
		return nil, nil, err
	}
	if err := settings.RequirePrices(move.unpriced); err != nil {
		return nil, nil, err
	}
	if _, err := allowedEffects(ctx, ref, move, to); err != nil {
		return nil, nil, err
	}

	plan := move.plan
	newChart := move.index
	next := move.next
	cmd.Chart = move.sum

	// Priced makes the state machine keep the old settings and chart for the sales made with them. Renaming seats in a series
	// needs that too, because a pass identifies its seat by the id that it had when sold.
	onlyAddsItems := len(to.Items) > 0 && ref.Settings.HasPrices() // no sale can depend on their prices yet
	changesPrices := !onlyAddsItems && (!ref.Settings.SamePrices(next) || !sameCategories(ref.Chart, newChart))
	renamesSeatsInSeries := move.renames && ref.Settings.Series != ""
	cmd.Priced = changesPrices || renamesSeatsInSeries
	cmd.Meta, err = next.Encode()
	if err != nil {
		return nil, nil, err
	}
	cmd.Plan = plan.Sum
	cmd.Offers = offerRules(next, newChart)
	cmd.Products = next.ProductLimits(newChart)
	cmd.SetRenamed(renamedPlaces(ref.Chart, newChart))
	cmd.Merged = move.merged

	use := directory.ChartUse{ChartID: to.ChartID, Sum: cmd.Chart, Plan: cmd.Plan, Changed: true}
	if err := m.reserve(ctx, ref, cmd.Meta, cmd.Priced, directory.Footprint{Seats: uint32(newChart.Len()), Charts: []directory.ChartUse{use}}); err != nil {
		return nil, nil, err
	}
	if err := m.Charts.RetryIfDropped(ctx, ref.Group, func() error {
		if err := m.Charts.Copy(ctx, ref.Group, cmd.Chart); err != nil {
			return err
		}
		return m.Charts.Send(ctx, ref.Group, plan)
	}); err != nil {
		return nil, nil, err
	}

	// Look again, since blocks may change while the chart is sent. KeepBlocks covers those that are made after this.
	effects, err := allowedEffects(ctx, ref, move, to)
	return cmd, append(effects.all(), m.chargeWarnings(next)...), err
}

type chartMove struct {
	sum     [32]byte // zero for an upload
	plan    *shard.Chart
	index   *chart.Index // of the new chart, grown: see chart.Grown
	next    *settings.Settings
	merged  []boxoffice.MergedCategory
	renames bool
	// unpriced lists the categories that still need a price. A preview only reports them, since it is how a caller learns of them.
	unpriced []string
}

// checkChart checks all that does not depend on the event's sales. It writes nothing.
func (m *Manager) checkChart(ctx context.Context, ref *catalog.Event, to Move) (*chartMove, error) {
	if err := ref.Settings.NeedSeats("chart_id"); err != nil {
		return nil, err
	}
	sum, shown, err := m.destination(ctx, ref, to)
	if err != nil {
		return nil, err
	}
	if err := settings.CheckRenamedCategories(to.RenamedCategories, ref.Chart.Shown().Chart(), shown.Chart()); err != nil {
		return nil, err
	}
	to.Renamed, err = renamedWithKept(ctx, ref, shown, to.Renamed)
	if err != nil {
		return nil, err
	}

	plan, grown, err := m.Charts.Grow(ref.Group, ref.ChartSum, ref.PlanSum, shown, to.Renamed, to.RenamedCategories)
	switch {
	case errors.Is(err, chart.ErrBadRename):
		return nil, input.Invalid("renamed", "%v", err)
	case errors.Is(err, chart.ErrTooMany):
		return nil, input.Invalid("chart_id", "%v", err)
	case err != nil:
		return nil, err
	case grown == nil:
		return nil, input.Invalid("chart_id", "has too many sections, categories or areas, counted together with those of the event's earlier charts")
	}
	if err := checkRemovedAreas(ctx, ref, grown); err != nil {
		return nil, err
	}
	merged := mergedCategories(ref.Chart, grown, to.RenamedCategories)
	if len(merged) > boxoffice.MaxMerged {
		return nil, input.Invalid("renamed_categories", "has %d new names that the event has or once had, at most %d are allowed", len(merged), boxoffice.MaxMerged)
	}

	next := ref.Settings.OnChart(to.ChartID, grown, to.Renamed, to.RenamedCategories, to.Prices)
	if err := cmp.Or(next.CheckPrices(grown.Shown()), next.CheckGuarantee(grown.Shown())); err != nil {
		return nil, err
	}
	setRounding(next)
	if err := m.checkCharges(next.Pricing()); err != nil {
		return nil, err
	}
	if err := checkCurrency(ctx, ref, next.Pricing().Currency()); err != nil {
		return nil, err
	}
	move := &chartMove{sum: sum, plan: plan, index: grown, next: next, merged: merged, renames: len(to.Renamed) > 0}
	if ref.Settings.HasPrices() || next.NeedsPrices() { // a chart with only new categories leaves next without any prices
		move.unpriced = next.WithoutPrice(grown)
	}
	return move, nil
}

// checkRemovedAreas rejects a chart that lacks an area whose places have all come from adjustments. The log sees a removal only as a
// capacity that falls to 0 in the plan, so it would keep these places.
func checkRemovedAreas(ctx context.Context, ref *catalog.Event, next *chart.Index) error {
	return txn.Local(ctx, ref, func(v txn.View) error {
		for no, a := range ref.Chart.Areas() {
			isRemoved := next.AreaPlace(uint32(no)) == chart.NoSeat
			if places := v.Head().Area(no).Capacity; isRemoved && a.Capacity == 0 && places > 0 {
				return input.Invalid("chart_id", "lacks the area %s, which has %d places from adjustments: adjust it to 0 first", a.AreaID, places)
			}
		}
		return nil
	})
}

// mergedCategories lists the categories that were renamed to an existing name, and so got its number. Numbers count from 1.
func mergedCategories(old, next *chart.Index, renamed map[string]string) (merged []boxoffice.MergedCategory) {
	numbers := make(map[string]uint32)
	for i, c := range next.Chart().Categories {
		numbers[c.Name] = uint32(i + 1)
	}
	for i, c := range old.Chart().Categories {
		if newName, ok := renamed[c.Name]; ok && numbers[newName] != uint32(i+1) {
			merged = append(merged, boxoffice.MergedCategory{From: uint32(i + 1), Into: numbers[newName]})
		}
	}
	return merged
}

func (m *Manager) destination(ctx context.Context, ref *catalog.Event, to Move) (sum [32]byte, x *chart.Index, err error) {
	switch {
	case len(to.Items) > 0:
		sum, err = m.putItems(ctx, "counts", ref.Chart.Areas(), to.Items)
	case ref.Settings.IsStock():
		err = input.Invalid("chart_id", "is not possible for a stock: an adjustment adds items")
	case to.Upload != nil:
		return sum, to.Upload, nil
	default:
		sum, err = m.Catalog.ChartForEvent(ctx, to.ChartID, to.SHA256)
	}
	if err == nil {
		x, err = m.Charts.Index(sum)
	}
	return sum, x, err
}

func sameLabel(old, next *chart.Index, seat uint32) bool {
	return old.Seat(seat).Number == next.Seat(seat).Number && old.Row(seat) == next.Row(seat) && old.Section(seat) == next.Section(seat)
}

// renamedPlaces lists the codes of the seats and areas whose ids, labels or categories differ.
func renamedPlaces(old, next *chart.Index) (codes []uint32) {
	for seat := range uint32(old.Len()) {
		if old.ID(seat) != next.ID(seat) || old.Category(seat) != next.Category(seat) || !sameLabel(old, next, seat) {
			codes = append(codes, seat)
		}
	}
	for i, a := range old.Areas() {
		if b := next.Areas()[i]; a.AreaID != b.AreaID || a.Category != b.Category {
			codes = append(codes, inventory.AreaCode(uint32(i), 1))
		}
	}
	return codes
}

// lockPlanning lets an organizer plan one chart change at a time. A new plan takes as much memory as its chart, before any quota
// can count it.
func (m *Manager) lockPlanning(ctx context.Context) (done func(), err error) {
	return awaitTurn(ctx, &m.planning, strings.Join(m.Venues(ctx), ","))
}

func (m *Manager) LockItems(ctx context.Context, stock *catalog.Event) (done func(), err error) {
	return awaitTurn(ctx, &m.addingItems, stock.Settings.VenueID)
}

func awaitTurn(ctx context.Context, locks *syncmap.Map, name string) (done func(), err error) {
	v, _ := locks.LoadOrStore(name, make(chan struct{}, 1))
	turn := v.(chan struct{})
	if err := replicas.Acquire(ctx, turn); err != nil {
		return nil, replicas.NotApplied(err)
	}
	return func() { <-turn }, nil
}

func sameCategories(old, x *chart.Index) bool {
	for n := range uint32(old.Len()) {
		if old.Category(n) != x.Category(n) {
			return false
		}
	}
	for n := range old.Areas() {
		if old.Areas()[n].Category != x.Areas()[n].Category {
			return false
		}
	}
	return true
}
