package engine

import (
	"context"
	"errors"

	"github.com/usherhq/usher/engine/renewal"
)

// StartRenewals holds last season's seats for each subscriber.
func (eng *Engine) StartRenewals(ctx context.Context, r renewal.Request) (renewal.Report, error) {
	return renewal.Report{}, errors.ErrUnsupported
}

// Renewals returns a page of the report of a package's renewals.
func (eng *Engine) Renewals(ctx context.Context, q renewal.Query) (renewal.Report, error) {
	return renewal.Report{}, errors.ErrUnsupported
}
