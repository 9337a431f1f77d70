package engine

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"time"

	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/eventspec"
	"github.com/usherhq/usher/engine/internal/boxoffice/vouchers"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/localtime"
	"github.com/usherhq/usher/engine/internal/core/settings"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/engine/pricing"
	"github.com/usherhq/usher/shard"
)

// seriesStep applies or previews the operation on one night. All nights get the caller's idempotency key, since each event keeps
// its own keys.
type seriesStep func(*catalog.Event, *NightResult) error

func stepOfSeries(ctx context.Context, eng *Engine, ref *catalog.Event, r *SeriesChange, out *SeriesResult) (seriesStep, error) {
	switch {
	case r.Settings != nil:
		change := *r.Settings
		change.Change = sharingNewVouchers(change.Change)
		return settingsStep(ctx, eng, change, out.Items, r.DryRun), nil
	case r.Block != nil:
		return blockStep(ctx, eng, ref, r)
	case r.WithdrawVouchers != nil:
		return withdrawalStep(ctx, eng, *r.WithdrawVouchers, r.DryRun), nil
	}

	// The codes to add are generated once, so that all nights get the same.
	key := r.AddVouchers.IdempotencyKey
	given := slices.Clone(r.AddVouchers.List)
	for i := range given {
		given[i].Voucher = sharedByDefault(given[i].Voucher, ref.Settings.Series)
	}
	list, made, err := vouchers.WithCodes(ctx, ref, given, idempotencyKey(ctx, "add vouchers", key))
	if !r.DryRun {
		out.Made = made
	}
	warnings := vouchers.Warnings(r.AddVouchers.List)
	return func(night *catalog.Event, result *NightResult) (err error) {
		result.Changed = len(list)
		result.Warnings = warnings
		addition := VoucherAddition{EventID: night.ID, List: list, IdempotencyKey: key, AllowGuessable: r.AddVouchers.AllowGuessable}
		if r.DryRun {
			result.Changed, err = vouchers.PreviewAdd(ctx, night, addition.list())
		} else {
			_, err = eng.AddVouchers(ctx, addition)
		}
		return err
	}, err
}

// sharedByDefault makes the limits of a voucher without a Scope count for all nights together, or a single-use code could be used
// once on each.
func sharedByDefault(v Voucher, series string) Voucher {
	hasLimits := v.Uses > 0 || v.Tickets > 0
	if v.Scope == "" && hasLimits && series != "" {
		v.Scope = eventspec.ScopeSeries
	}
	return v
}

func sharingNewVouchers(change func(*EventSpec) error) func(*EventSpec) error {
	if change == nil {
		return nil
	}
	return func(s *EventSpec) error {
		before := maps.Clone(s.Vouchers)
		if err := change(s); err != nil {
			return err
		}
		after := maps.Clone(s.Vouchers) // change may give every night the same map
		for code, v := range after {
			if _, had := before[pricing.Code(code)]; !had {
				after[code] = sharedByDefault(v, s.Series)
			}
		}
		s.Vouchers = after
		return nil
	}
}

func withdrawalStep(ctx context.Context, eng *Engine, r VoucherWithdrawal, dryRun bool) seriesStep {
	return func(night *catalog.Event, result *NightResult) (err error) {
		r.EventID = night.ID
		if dryRun {
			result.Changed, err = vouchers.PreviewWithdraw(ctx, night, r.Codes)
		} else {
			result.Changed, err = eng.WithdrawVouchers(ctx, r)
		}
		return err
	}
}

func settingsStep(ctx context.Context, eng *Engine, r EventChange, selected []NightResult, dryRun bool) seriesStep {
	nights := nightsToChange(selected)
	return func(night *catalog.Event, result *NightResult) (err error) {
		r.EventID = night.ID
		if !dryRun {
			ev, err := instanceOf(eng).changeEvent(ctx, r, nights)
			result.Warnings = ev.Warnings
			return err
		}

		var res shard.Result
		change := settingsChange(&r, nights)
		result.Changes, result.Warnings, err = instanceOf(eng).events.PreviewChange(ctx, night, change, &res)
		result.Changed = len(result.Changes)
		if res.Err != nil {
			return cmp.Or(changeRejected(night, &res), rejection(night, &res, nil))
		}
		return err
	}
}

func blockStep(ctx context.Context, eng *Engine, ref *catalog.Event, r *SeriesChange) (seriesStep, error) {
	end, err := blockEnd(r.Block, ref)
	return func(night *catalog.Event, result *NightResult) error {
		block := *r.Block
		block.EventID = night.ID
		if r.ShiftUntil {
			block.Until = movedWithStart(unixMilli(end), &ref.Settings.Spec, &night.Settings.Spec).Format(time.RFC3339Nano)
		}
		if r.DryRun {
			return previewBlock(ctx, night, &block, result)
		}
		res, err := eng.Block(ctx, block)
		result.Changed = res.Changed
		if res.Warning != "" {
			result.Warnings = []chart.Problem{{Where: "waiting_room.guarantee", Problem: res.Warning}}
		}
		return err
	}, err
}

func previewBlock(ctx context.Context, night *catalog.Event, r *BlockRequest, result *NightResult) error {
	if err := checkBlockKey(ctx, night, r); err != nil {
		return err
	}
	cmd, err := restriction(r, night)
	if err != nil {
		return err
	}
	var res shard.Result
	wouldChange, err := txn.Get(ctx, night, func(v txn.View) (bool, error) { return cmd.Preview(v.Inventory(), v.Now, &res), nil })
	if res.Err != nil {
		return cmp.Or(blockRejected(r, night, &res), rejection(night, &res, nil))
	}
	result.Changed = res.Changed()
	if wouldChange {
		result.Status = ChangePossible
	}
	return err
}

// movedWithStart shifts t from one event to another, at the same distance from the start. It goes by the venues' wall clocks, so
// noon stays noon across a change of daylight saving time.
func movedWithStart(t time.Time, from, to *settings.Spec) time.Time {
	startMinute := func(s *settings.Spec) int64 {
		at, _ := time.Parse(time.DateOnly+"15:04", s.EventDate+cmp.Or(s.ShowTime, "00:00")) // an event's date and time are valid
		return at.Unix() / 60
	}
	clock := localtime.Clock(t.In(localtime.Zone(from.Timezone)))
	shift := startMinute(to) - startMinute(from) // may exceed a time.Duration
	moved := time.Unix(clock.Unix()+60*shift, int64(clock.Nanosecond())).UTC()
	return localtime.At(moved, localtime.Zone(to.Timezone))
}
