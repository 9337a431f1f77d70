package vouchers

import (
	"context"
	"slices"

	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/engine/pricing"
)

// WithCodes fills in the codes that Add would generate, so that several events of a series can get the same ones. made lists the
// vouchers that lacked one.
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
