package api

import (
	"context"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/transport/internal/answer"
	"github.com/usherhq/usher/transport/internal/backend"
)

// voucherLister is an engine whose events have vouchers.
type voucherLister interface {
	Vouchers(ctx context.Context, eventID string) ([]engine.VoucherUse, error)
}

type voucherList struct {
	Items []engine.VoucherUse `json:"items"` // never null
}

// voucherRoutes are for those who run sales, because a code is worth money.
func (a *API) voucherRoutes() []Route {
	own, can := backend.As[voucherLister](a.engine.Engine, a.limits.Core)
	if !can {
		return nil
	}
	list := func(ctx context.Context, eventID string) (voucherList, error) {
		if err := a.engine.event(ctx, eventID); err != nil {
			return voucherList{}, err
		}
		items, err := own.Vouchers(ctx, eventID)
		return voucherList{answer.NeverNull(items)}, err
	}
	return []Route{define("GET", "/v1/events/{event_id}/vouchers", readEventID, list, ok).needs(access.Run)}
}
