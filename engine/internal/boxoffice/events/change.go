package events

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/eventspec"
	"github.com/usherhq/usher/engine/internal/boxoffice/vouchers"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/settings"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/waitroom"
)

type Change struct {
	Override bool                       // make the change even if it breaks the waiting room's guarantee, or leaves the ends of blocks behind
	Apply    func(*settings.Spec) error // edits a copy of the settings
	// Vouchers names the codes of the event's separate voucher list that are added to the copy for Apply to edit.
	Vouchers []string
	Nights   []string // the events that a new waiting room of the series is for; empty: all whose sale has not ended
}

// PlanChange reserves the venue's quota, and returns the command that applies change. The caller sets the command's idempotency key.
func (m *Manager) PlanChange(ctx context.Context, ref *catalog.Event, change Change) (*boxoffice.ChangeEvent, []chart.Problem, error) {
	planned, err := m.plan(ctx, ref, change)
	if err != nil {
		return nil, nil, err
	}
	if err := m.reserveRoom(ctx, &planned.room); err != nil {
		return nil, nil, err
	}
	if err := m.storeRoomRules(ctx, &planned.room); err != nil {
		return nil, nil, err
	}
	return planned.cmd, planned.warnings, m.reserve(ctx, ref, planned.cmd.Meta, planned.cmd.Priced, directory.Footprint{})
}

// plannedChange has passed its checks, but has reserved no quota yet.
type plannedChange struct {
	cmd      *boxoffice.ChangeEvent
	next     *settings.Settings // with the vouchers as the change has left them, wherever they are stored
	warnings []chart.Problem
	room     plannedRoom
}

// plan validates a change and builds its command. It reserves no quota, so previews use it too.
func (m *Manager) plan(ctx context.Context, ref *catalog.Event, change Change) (*plannedChange, error) {
	voucherEdit, editableVouchers, err := vouchers.Begin(ctx, ref, change.Vouchers)
	if err != nil {
		return nil, err
	}
	cmd := &boxoffice.ChangeEvent{Event: ref.No, IfVersion: ref.Version, Override: change.Override && ref.Settings.Guarantees()}
	next, err := m.changed(ctx, ref, func(spec *settings.Spec) error {
		spec.Vouchers = editableVouchers
		if err := change.Apply(spec); err != nil || spec.AllowGuessable {
			return err
		}
		return CheckSecrets(ctx, ref, spec.Vouchers, spec.Channels)
	}, &cmd.Channels)
	if err != nil {
		return nil, err
	}
	if !change.Override {
		if err := checkBlocksOutlast(ctx, ref, next); err != nil {
			return nil, err
		}
	}

	cmd.OffsaleAt, err = saleEndAfter(ref, next)
	if err != nil {
		return nil, err
	}
	cmd.OnsaleAt = next.Onsale()
	cmd.Rules = next.Rules()
	cmd.Priced = !ref.Settings.SamePrices(next)
	cmd.Limits = limitsOn(next, ref.Chart)
	room, err := m.planRoom(ctx, ref, next, change.Nights)
	if err != nil {
		return nil, err
	}
	cmd.Room = room.cmd
	cmd.UndoScansBefore, err = scansToUndo(ctx, ref, next)
	if err != nil {
		return nil, err
	}

	warnings, err := m.scheduleWarnings(ctx, ref, next, cmd.OffsaleAt)
	if err != nil {
		return nil, err
	}
	seatWarnings, err := channelWarnings(ctx, ref, cmd.Channels)
	if err != nil {
		return nil, err
	}
	if err := voucherEdit.Finish(ctx, next, cmd); err != nil {
		return nil, err
	}
	cmd.Reschedule, err = m.Catalog.PlanReschedule(ctx, ref, next)
	if err != nil {
		return nil, err
	}
	if len(fields.Append(nil, cmd)) > boxoffice.MaxCommand {
		return nil, settings.ErrChannelsTooLarge
	}

	// Warn only about what the change introduces.
	if !ref.Settings.IsUnprotected() {
		warnings = append(warnings, next.GuestWarnings()...)
	}
	warnings = append(warnings, next.PresalePriceWarnings(&ref.Settings, m.Wall())...)
	warnings = append(warnings, next.ProductWarnings(&ref.Settings, ref.Chart.Shown())...)
	if cmd.Priced {
		warnings = append(warnings, m.chargeWarnings(next)...)
	}
	if !maps.Equal(next.Prices, ref.Settings.Prices) {
		warnings = append(warnings, next.PriceWarnings(ref.Chart.Shown().Chart())...)
	}
	return &plannedChange{cmd: cmd, next: next, warnings: slices.Concat(warnings, seatWarnings, voucherEdit.Warnings(next)), room: room}, nil
}

// SpecOf returns a copy of an event's settings for a change. It lists every channel with its presale, but without its seats or key.
func SpecOf(ref *catalog.Event) (settings.Spec, error) {
	spec, err := ref.Settings.DeepCopy()
	if err != nil {
		return spec, err
	}
	if spec.WaitingRoom != nil {
		present, err := PresentRoom(ref, evenIfArchived)
		if err != nil {
			return spec, err
		}
		spec.WaitingRoom.MaxActive = present.MaxActive
		spec.WaitingRoom.NewPerMinute = present.NewPerMinute
	}
	spec.Channels = make(map[string]eventspec.Channel)
	err = txn.Group(ref.Replicas, ref.Group, func(s *shard.State) {
		for name := range s.Event(ref.No).ChannelSeats() {
			spec.Channels[name] = eventspec.Channel{}
			if p, has := ref.Settings.Presales[name]; has {
				spec.Channels[name] = eventspec.Channel{Presale: &p}
			}
		}
	})
	return spec, err
}

func (m *Manager) changed(ctx context.Context, ref *catalog.Event, change func(*settings.Spec) error, channels *inventory.ChannelChanges) (*settings.Settings, error) {
	spec, err := SpecOf(ref)
	if err != nil {
		return nil, err
	}
	existingChannels := input.SortedKeys(spec.Channels)
	if err := change(&spec); err != nil {
		return nil, err
	}
	if spec.Limits != nil && spec.Limits.IsEmpty() {
		spec.Limits = nil // its last limit was removed
	}
	spec.WaitingRoom, err = withStoredLimits(ref, spec.WaitingRoom)
	if err != nil {
		return nil, err
	}
	next, err := ref.Settings.Changed(&spec)
	if err != nil {
		return nil, err
	}
	if err := cmp.Or(ref.Settings.CheckImmutable(next), next.CheckPrices(ref.Chart.Shown()), next.CheckGuarantee(ref.Chart.Shown())); err != nil {
		return nil, err
	}
	setRounding(next)
	if next.Narrows(&ref.Settings) && m.Replicas.Supports(inventory.NeedsTermsVersion) {
		next.Narrowed = true
	}
	*channels, err = settings.ChannelChanges(ref.ID, ref.Chart, existingChannels, spec.Channels)
	if err != nil {
		return nil, err
	}
	return next, m.checkChange(ctx, ref, next)
}

// checkChange checks only what differs, so that a new name is not rejected because of a price that the current payment methods do
// not accept.
func (m *Manager) checkChange(ctx context.Context, ref *catalog.Event, next *settings.Settings) error {
	was := &ref.Settings
	if err := m.ensureGuestSecret(ctx, next); err != nil {
		return err
	}
	lacksSeatingPlan := ref.PlanSum == [32]byte{}
	restrictsOrphans := settings.OrphanPolicies[next.Orphans] != settings.OrphanPolicies[eventspec.OrphansAllow]
	if lacksSeatingPlan && next.Orphans != was.Orphans && restrictsOrphans {
		return input.Invalid("orphans", "needs to know which seats are adjacent, and an earlier release created the event without that: change the event's chart to the same chart first")
	}
	if err := next.CheckProductNames(was, ref.Chart.Shown()); err != nil {
		return err
	}
	if next.GuestCheckout && !was.GuestCheckout {
		if err := settings.RequirePrices(newlyUnpriced(ref, next)); err != nil {
			return err
		}
	}
	if !was.SamePrices(next) {
		if err := checkCurrency(ctx, ref, next.Pricing().Currency()); err != nil {
			return err
		}
		if err := cmp.Or(m.checkCharges(next.Pricing()), settings.RequirePrices(newlyUnpriced(ref, next))); err != nil {
			return err
		}
	}

	// The derived id differs only if the event moves to another venue, date, time or space, which must then be free.
	if next.EventID() == was.EventID() {
		return nil
	}
	return checkTimeIsFree(ctx, m.Catalog, next, ref.ID)
}

// newlyUnpriced returns the categories that lack a price only with next. An event of an earlier release may lack some already.
// They are not on sale, and must not prevent other changes.
func newlyUnpriced(ref *catalog.Event, next *settings.Settings) []string {
	return slices.DeleteFunc(next.Unpriced(ref.Chart), func(category string) bool { return slices.Contains(ref.Prices.Unpriced, category) })
}

// checkCurrency rejects a currency other than that of the event's holds and bookings, because moves and resale subtract the price
// of one seat from that of another.
func checkCurrency(ctx context.Context, ref *catalog.Event, currency string) error {
	if currency == "" || currency == ref.Prices.Currency {
		return nil
	}
	inUse, err := ref.CurrencyInUse()
	if err == nil && inUse != "" && inUse != currency {
		err = input.Invalid("prices", "cannot be in %s while the event has holds or bookings in %s", currency, inUse)
	}
	return cmp.Or(err, checkMaxPrices(ref, currency), txn.Local(ctx, ref, func(v txn.View) error { return vouchers.CheckCurrency(v, currency) }))
}

// checkMaxPrices rejects a new currency while a request in the waiting room has a price limit, which is stored without its currency.
func checkMaxPrices(ref *catalog.Event, currency string) error {
	if ref.Settings.WaitingRoom == nil || ref.Prices.Currency == "" {
		return nil
	}
	found := false
	err := ref.Replicas.Reader(ref.Group).ViewRooms(func(rs *waitroom.Rooms) { found = rs.HasMaxPrice(ref.No) })
	if err == nil && found {
		err = input.Invalid("prices", "cannot be in %s while buyers wait with a max_price in %s: create another event for that currency", currency, ref.Prices.Currency)
	}
	return err
}
