package vouchers

import (
	"context"
	"maps"
	"slices"

	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/settings"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/engine/pricing"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/fields"
)

// This file turns a change of the vouchers in an event's settings into a command. The caller calls Begin, lets the request change the
// vouchers that Begin returned, and calls Finish with the new settings.

// Edit is the part of a change of an event's settings that concerns vouchers.
//
// Vouchers are stored in the event's settings, and in a separate voucher list, which overrides the settings. Changing one in the
// settings counts as a price change, and an event can keep only a limited number of past prices for its holds. So an edit adds new
// vouchers to the settings, but changes and withdraws existing ones in the list. The settings are rewritten when prices change
// anyway, or when they would become too large.
type Edit struct {
	ref    *catalog.Event             // this node's copy of the event, with the settings before the change
	before map[string]pricing.Voucher // the vouchers before the change, by code
}

// Begin starts an edit. shown holds the vouchers that the request may change: all those in the event's settings, and those in its
// voucher list whose codes are in named. It is nil if there are none.
func Begin(ctx context.Context, ref *catalog.Event, named []string) (e *Edit, shown map[string]pricing.Voucher, err error) {
	e = &Edit{ref, map[string]pricing.Voucher{}}
	shown = map[string]pricing.Voucher{}
	err = txn.Local(ctx, ref, func(v txn.View) error {
		for _, code := range slices.AppendSeq(slices.Clone(named), maps.Keys(ref.Settings.Vouchers)) {
			code = pricing.Code(code)
			if one, valid := Find(v, code); valid {
				e.before[code] = one
				shown[code], _ = Find(v, code) // a copy that the change may write to
			}
		}
		return nil
	})
	if len(shown) == 0 {
		shown = nil
	}
	return e, shown, err
}

// Warnings returns the warnings about the codes that the changed settings add.
func (e *Edit) Warnings(next *settings.Settings) []chart.Problem {
	fresh := maps.Clone(next.Vouchers)
	maps.DeleteFunc(fresh, func(code string, _ pricing.Voucher) bool { _, had := e.before[code]; return had })
	return WarningsOf(fresh)
}

// Finish writes the changed settings and vouchers to cmd. On entry, cmd.Priced must say whether prices other than vouchers have
// changed.
func (e *Edit) Finish(ctx context.Context, next *settings.Settings, cmd *boxoffice.ChangeEvent) error {
	ref := e.ref
	after := next.Vouchers

	// Read the present entries of the voucher list.
	listed := map[string]boxoffice.Voucher{}
	if err := txn.Local(ctx, ref, func(v txn.View) error {
		for _, code := range e.codes(after) {
			if entry, ok := v.Office.Voucher(v.No, code); ok {
				listed[code] = entry
			}
		}
		return nil
	}); err != nil {
		return err
	}

	// If no other price changes, try to put the changes into the list.
	stored := *next
	var err error
	if !cmd.Priced {
		stored.Vouchers, cmd.Vouchers = e.plan(after, listed, keepSettings)
		cmd.Meta, err = stored.Encode()
		if err == nil && e.canCarry(cmd) {
			return nil
		}
	}

	// Otherwise rewrite the vouchers in the settings, which counts as a price change.
	stored.Vouchers, cmd.Vouchers = e.plan(after, listed, rewriteSettings)
	cmd.Priced = true
	// The settings now have the final vouchers, so DropOverrides makes the list remove the entries that have overridden them.
	cmd.DropOverrides = ref.OverridesVouchers || e.rewrites(stored.Vouchers)
	if len(cmd.Vouchers) > boxoffice.MaxVoucherChanges {
		return input.Invalid("vouchers", "changes %d vouchers, at most %d are allowed", len(cmd.Vouchers), boxoffice.MaxVoucherChanges)
	}
	cmd.Meta, err = stored.Encode()
	return err
}

// rewrites reports whether stored changes or drops a voucher that is now in the settings. Finish then sets DropOverrides, because a party
// on the waiting list may have asked for the old voucher.
func (e *Edit) rewrites(stored map[string]pricing.Voucher) bool {
	for code, old := range e.ref.Settings.Vouchers {
		if changed, exists := stored[code]; !exists || entryOf(e.ref, code, changed) != entryOf(e.ref, code, old) {
			return true
		}
	}
	return false
}

// canCarry reports whether cmd has room for its changes to the voucher list.
func (e *Edit) canCarry(cmd *boxoffice.ChangeEvent) bool {
	n := len(cmd.Vouchers)
	if n == 0 {
		return true
	}
	return n <= boxoffice.MaxVoucherChanges && len(fields.Append(nil, cmd)) <= boxoffice.MaxCommand-maxKey
}

// maxKey is the size in bytes of the idempotency key that the command gets later.
const maxKey = 48

// codes returns all codes that the edit concerns, in order.
func (e *Edit) codes(after map[string]pricing.Voucher) []string {
	all := slices.Concat(input.SortedKeys(e.ref.Settings.Vouchers), input.SortedKeys(e.before), input.SortedKeys(after))
	slices.Sort(all)
	return slices.Compact(all)
}

// These are the values of plan's parameter rewrite.
const (
	keepSettings    = false
	rewriteSettings = true
)

// plan decides for each code where its voucher is stored. after holds the vouchers as they are to be, and listed the present entries
// of the voucher list. It returns the vouchers for the settings, and the changes to the list.
//
// Without rewrite, the vouchers that are in the settings stay as they are, and entries of the list override them. With rewrite, the
// settings get their final values, and the caller must make the list drop its overriding entries.
func (e *Edit) plan(after map[string]pricing.Voucher, listed map[string]boxoffice.Voucher, rewrite bool) (stored map[string]pricing.Voucher, changes []boxoffice.Voucher) {
	stored = map[string]pricing.Voucher{}
	for _, code := range e.codes(after) {
		fromSettings, inSettings := e.ref.Settings.Vouchers[code]
		before, existed := e.before[code] // as buyers saw it, which may be an entry of the list
		wanted, exists := after[code]

		// The list gets the change if it overrides the settings' voucher, or if the voucher is only in the list.
		overridesSettings := inSettings && !rewrite
		isOnlyListed := !inSettings && existed
		if overridesSettings || isOnlyListed {
			if inSettings {
				stored[code] = fromSettings
			}
			entry := entryOf(e.ref, code, wanted)
			isAddedOrRemoved := existed != exists
			if isAddedOrRemoved || entry != entryOf(e.ref, code, before) {
				entry.InSettings = inSettings
				entry.Withdrawn = !exists
				changes = append(changes, entry)
			}
			continue
		}

		// Otherwise the settings get the final voucher.
		if exists {
			stored[code] = wanted
		}
		if entry, ok := listed[code]; ok && !entry.InSettings { // an entry of an earlier voucher with this code would override the settings
			changes = append(changes, boxoffice.Voucher{Code: code, Withdrawn: true})
		}
	}
	return stored, changes
}
