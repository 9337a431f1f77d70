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

// Edit is the part of a change of the settings that concerns vouchers. Changing a voucher in the settings counts as a price
// change, and an event can keep only so many past prices for its holds. So an edit adds new vouchers to the settings, but changes
// and withdraws existing ones in the list. The settings are rewritten when prices change anyway, or when they would become too
// large.
type Edit struct {
	ref    *catalog.Event
	before map[string]pricing.Voucher
}

// Begin returns the vouchers that a request may change before Finish, or nil: those in the settings, and the named ones of the list.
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
	cmd.DropOverrides = ref.OverridesVouchers || e.rewrites(stored.Vouchers)
	if len(cmd.Vouchers) > boxoffice.MaxVoucherChanges {
		return input.Invalid("vouchers", "changes %d vouchers, at most %d are allowed", len(cmd.Vouchers), boxoffice.MaxVoucherChanges)
	}
	cmd.Meta, err = stored.Encode()
	return err
}

// rewrites reports whether stored changes or drops a voucher of the settings, which a party on the waiting list may have asked for.
func (e *Edit) rewrites(stored map[string]pricing.Voucher) bool {
	for code, old := range e.ref.Settings.Vouchers {
		if changed, exists := stored[code]; !exists || entryOf(e.ref, code, changed) != entryOf(e.ref, code, old) {
			return true
		}
	}
	return false
}

func (e *Edit) canCarry(cmd *boxoffice.ChangeEvent) bool {
	n := len(cmd.Vouchers)
	if n == 0 {
		return true
	}
	return n <= boxoffice.MaxVoucherChanges && len(fields.Append(nil, cmd)) <= boxoffice.MaxCommand-maxKey
}

// maxKey is the size in bytes of the idempotency key that the command gets later.
const maxKey = 48

func (e *Edit) codes(after map[string]pricing.Voucher) []string {
	all := slices.Concat(input.SortedKeys(e.ref.Settings.Vouchers), input.SortedKeys(e.before), input.SortedKeys(after))
	slices.Sort(all)
	return slices.Compact(all)
}

const (
	keepSettings    = false
	rewriteSettings = true
)

// plan splits the wanted vouchers, after, into those for the settings and the changes to the list. Without rewrite, the settings'
// vouchers stay as they are, and entries override them. With rewrite, the caller must make the list drop its overriding entries.
func (e *Edit) plan(after map[string]pricing.Voucher, listed map[string]boxoffice.Voucher, rewrite bool) (stored map[string]pricing.Voucher, changes []boxoffice.Voucher) {
	stored = map[string]pricing.Voucher{}
	for _, code := range e.codes(after) {
		fromSettings, inSettings := e.ref.Settings.Vouchers[code]
		before, existed := e.before[code] // as buyers saw it, which may be an entry of the list
		wanted, exists := after[code]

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

		if exists {
			stored[code] = wanted
		}
		if entry, ok := listed[code]; ok && !entry.InSettings { // an entry of an earlier voucher with this code would override the settings
			changes = append(changes, boxoffice.Voucher{Code: code, Withdrawn: true})
		}
	}
	return stored, changes
}
