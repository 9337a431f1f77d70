package events

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/engine/internal/core/settings"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/engine/invalid"
)

// checkBlocksOutlast rejects a postponement by a day or more while a block ends before the old start. House seats that were to be
// released on the evening would go on sale long before it. A later end has been moved already.
func checkBlocksOutlast(ctx context.Context, ref *catalog.Event, next *settings.Settings) error {
	oldStart := ref.Settings.StartsAt
	if ref.Settings.ShowTime == "" {
		oldStart = ref.Settings.EndOfDay()
	}
	const aDay = 23 * time.Hour // when clocks go forward
	if next.StartsAt.Sub(ref.Settings.StartsAt) < aDay || next.EventDate == ref.Settings.EventDate {
		return nil
	}
	var timed blocks
	if err := txn.Read(replicas.WithLevel(ctx, replicas.Linearizable), ref, func(v txn.View) error {
		timed = timedBlocks(v)
		return nil
	}); err != nil {
		return err
	}
	timed.list = slices.DeleteFunc(timed.list, func(b *block) bool { return b.Until > oldStart.UnixMilli() })
	if len(timed.list) == 0 {
		return nil
	}
	causes := timed.warnings(func(b *block) string {
		return "would still release " + b.size() + " on " + next.Format(time.UnixMilli(b.Until))
	})
	return input.Refused(invalid.ReleasesEarly, "event_date", "%s. Block or allot the places until a later time first, or set override to keep these ends", summarize(causes))
}

// postponementWarnings lists the expiry times of blocks, channels and vouchers, which do not move with an event. Only staff know
// whether one depends on the show, as for house seats, or on the calendar, as for a presale.
func postponementWarnings(ctx context.Context, ref *catalog.Event, next *settings.Settings) ([]chart.Problem, error) {
	var timed blocks
	var vouchers int
	var now, firstEnd int64
	if err := txn.Read(ctx, ref, func(v txn.View) error {
		timed = timedBlocks(v)
		now = v.Now
		vouchers, firstEnd = timedVouchers(v, next)
		return nil
	}); err != nil {
		return nil, err
	}
	shift := next.StartsAt.UnixMilli() - ref.Settings.StartsAt.UnixMilli()
	all := timed.warnings(func(b *block) string {
		text := fmt.Sprintf("still releases %s on %s", b.size(), next.Relative(time.UnixMilli(b.Until)))
		if moved := b.Until + shift; moved > now && shift != 0 {
			text += ". To move it with the event, set its end to " + next.Format(time.UnixMilli(moved))
		}
		return text
	})
	if vouchers > 0 {
		all = append(all, chart.Problem{Where: "vouchers", Problem: fmt.Sprintf(
			"the validity of %s does not move with the event: the earliest end is %s", plural(vouchers, "voucher"), next.Relative(time.UnixMilli(firstEnd)))})
	}
	return all, nil
}

func timedBlocks(v txn.View) (timed blocks) {
	ev := v.Inventory()
	for seat := range ev.Seats() {
		if ev.Until(seat) != 0 {
			timed.addSeat(v, seat)
		}
	}
	for _, lot := range ev.Lots() {
		if lot.Until > v.Now {
			timed.of(lot.Label).places += int(lot.Free + lot.Taken)
		}
	}
	return timed
}

// timedVouchers counts the vouchers that have yet to expire, except those whose expiry staff have changed in next. first is the
// earliest expiry, in unix ms.
func timedVouchers(v txn.View, next *settings.Settings) (count int, first int64) {
	note := func(code string, end int64) {
		if end <= v.Now {
			return
		}
		_, wasInSettings := v.Settings.Vouchers[code]
		changed, isInNext := next.Vouchers[code]
		isSeenByChange := wasInSettings || isInNext // a change sees only some vouchers of the separate list
		if isSeenByChange && settings.VoucherLimits(&changed).Until != end {
			return
		}
		count++
		if count == 1 || end < first {
			first = end
		}
	}

	// The event's separate voucher list overrides the settings.
	for code, own := range v.Settings.Vouchers {
		if _, overridden := v.Office.Voucher(v.No, code); !overridden {
			note(code, settings.VoucherLimits(&own).Until)
		}
	}
	for _, entry := range v.Office.Vouchers(v.No, 0) {
		if !entry.Withdrawn {
			note(entry.Code, entry.Limits.Until)
		}
	}
	return count, first
}
