package engine

import (
	"context"

	"github.com/usherhq/usher/shard/boxoffice"
)

// VoucherUse is a voucher of an event, and how much it is used.
type VoucherUse struct {
	Code string `json:"code"`
	Voucher
	Used int `json:"used"` // by so many holds and bookings now; one that ends gives its use back
}

// Vouchers returns an event's vouchers, ordered by code. Errors: ErrUnknownEvent, those of reads.
func (e *Engine) Vouchers(ctx context.Context, eventID string) ([]VoucherUse, error) {
	if err := e.check(ctx); err != nil {
		return nil, err
	}
	ref, err := e.catalogue.event(ctx, eventID)
	if err != nil {
		return nil, err
	}
	if err := e.replicas.AwaitFreshness(ctx, ref.group); err != nil {
		return nil, err
	}
	var list []VoucherUse
	err = e.readPrice(ctx, ref, func(ref *eventRef, o *boxoffice.Office) error {
		for _, code := range sortedKeys(ref.settings.Vouchers) {
			v := VoucherUse{code, ref.settings.Vouchers[code], int(o.VoucherUses(ref.no, code))}
			if v.Amount != nil {
				v.Amount = new(*v.Amount) // the settings are shared
			}
			list = append(list, v)
		}
		return nil
	})
	return list, err
}
