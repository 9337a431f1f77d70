package guard

import (
	"context"
	"errors"
	"time"

	"github.com/usherhq/usher/engine/payment"
)

// A guarded provider implements all optional interfaces of payment.Provider. For those that the wrapped provider lacks,
// it accepts every price, has no limits and reports no failed refunds; its other lists return errors.ErrUnsupported.
var (
	_ payment.PriceChecker  = (*provider)(nil)
	_ payment.Limited       = (*provider)(nil)
	_ payment.NoticeLister  = (*provider)(nil)
	_ payment.DisputeLister = (*provider)(nil)
	_ payment.RefundWatcher = (*provider)(nil)
	_ payment.Lister        = (*provider)(nil)
)

func (p *provider) CheckPrice(price payment.Money) error {
	given, ok := p.given.(payment.PriceChecker)
	if !ok {
		return nil
	}
	return p.guard.Run(p.name, "CheckPrice", func() error { return given.CheckPrice(price) })
}

func (p *provider) Limits() (l payment.Limits) {
	if given, ok := p.given.(payment.Limited); ok {
		_ = p.guard.Run(p.name, "Limits", func() error { l = given.Limits(); return nil }) // Run logs the panic
	}
	return l
}

func (p *provider) RecentNotices(ctx context.Context, since time.Time) (all []payment.Notice, err error) {
	given, ok := p.given.(payment.NoticeLister)
	if !ok {
		return nil, errors.ErrUnsupported
	}
	err = p.guard.Run(p.name, "RecentNotices", func() (err error) {
		all, err = given.RecentNotices(ctx, since)
		return err
	})
	return all, err
}

func (p *provider) Disputes(ctx context.Context, paymentID string) (all []payment.Dispute, err error) {
	given, ok := p.given.(payment.DisputeLister)
	if !ok {
		return nil, errors.ErrUnsupported
	}
	err = p.guard.Run(p.name, "Disputes", func() (err error) {
		all, err = given.Disputes(ctx, paymentID)
		return err
	})
	return all, err
}

func (p *provider) Payments(ctx context.Context, since time.Time, after string) (page []payment.Listed, next string, err error) {
	given, ok := p.given.(payment.Lister)
	if !ok {
		return nil, "", errors.ErrUnsupported
	}
	err = p.guard.Run(p.name, "Payments", func() (err error) {
		page, next, err = given.Payments(ctx, since, after)
		return err
	})
	return page, next, err
}

func (p *provider) FailedRefunds(ctx context.Context) (all []payment.FailedRefund, err error) {
	if given, ok := p.given.(payment.RefundWatcher); ok {
		err = p.guard.Run(p.name, "FailedRefunds", func() (err error) {
			all, err = given.FailedRefunds(ctx)
			return err
		})
	}
	return all, err
}

func (p *provider) SeeTo(ctx context.Context, refund, how string) error {
	given, ok := p.given.(payment.RefundWatcher)
	if !ok {
		return payment.ErrUnknownPayment
	}
	return p.guard.Run(p.name, "SeeTo", func() error { return given.SeeTo(ctx, refund, how) })
}
