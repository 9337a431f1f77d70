package vouchers

import (
	"context"
	"slices"

	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/engine/pricing"
)

// This file helps to apply one list of vouchers to several events of a series. The codes are generated once, so that all events get
// the same codes, and a withdrawal can be previewed for each event.

// WithCodes returns a copy of a list in which each voucher has a code, and separately the vouchers whose codes it has generated. They
// are the codes that Add would generate for the event.
func WithCodes(ctx context.Context, ref *catalog.Event, list []pricing.CodedVoucher, key txn.Key) (all, made []pricing.CodedVoucher, _ error) {
	fresh, err := makeCodes(ctx, ref, list, key)
	all = slices.Clone(list)
	for i := range all {
		if all[i].Code == "" {
			all[i].Code = fresh[len(made)]
			made = append(made, all[i])
		}
	}
	return all, made, err
}

// PreviewWithdraw returns how many vouchers Withdraw would withdraw for these codes, as staff have typed them.
func PreviewWithdraw(ctx context.Context, ref *catalog.Event, typed []string) (int, error) {
	counted := map[string]bool{}
	return countWhere(ctx, ref, typed, func(v txn.View, code string) bool {
		code = pricing.Code(code)
		_, has := Find(v, code)
		isRepeated := counted[code]
		counted[code] = true
		return has && !isRepeated
	})
}

// countWhere counts the items of a list that match. It gives matches a view of the event, under the lock of the event's Raft group.
func countWhere[T any](ctx context.Context, ref *catalog.Event, list []T, matches func(txn.View, T) bool) (n int, _ error) {
	for chunk := range slices.Chunk(list, perCommand) { // so that the group's lock is held briefly
		if err := txn.Local(ctx, ref, func(v txn.View) error {
			for _, one := range chunk {
				if matches(v, one) {
					n++
				}
			}
			return nil
		}); err != nil {
			return 0, err
		}
	}
	return n, nil
}
