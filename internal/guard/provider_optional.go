package guard

import (
	"context"
	"errors"
	"time"

	"github.com/usherhq/usher/engine/payment"
)

// A guarded provider implements all optional interfaces. Where the wrapped one lacks them, it accepts every price, has no limits
// and knows no failed refunds. The other lists return errors.ErrUnsupported.
var (
	_ payment.PriceChecker  = (*provider)(nil)
	_ payment.Limited       = (*provider)(nil)
	_ payment.NoticeLister  = (*provider)(nil)
	_ payment.DisputeLister = (*provider)(nil)
	_ payment.RefundChecker = (*provider)(nil)
	_ payment.Lister        = (*provider)(nil)
)

func (p *provider) CheckPrice(price payment.Money) error {
	inner, ok := p.inner.(payment.PriceChecker)
	if !ok {
		return nil
	}
	return p.guard.Run(p.name, "CheckPrice", func() error { return inner.CheckPrice(price) })
}

func (p *provider) Limits() (l payment.Limits) {
	if inner, ok := p.inner.(payment.Limited); ok {
		_ = p.guard.Run(p.name, "Limits", func() error { l = inner.Limits(); return nil }) // Run logs the panic
	}
	return l
}

func (p *provider) RecentNotices(ctx context.Context, since time.Time) ([]payment.Notice, error) {
	inner, ok := p.inner.(payment.NoticeLister)
	if !ok {
		return nil, errors.ErrUnsupported
	}
	return call(ctx, p, "RecentNotices", func() ([]payment.Notice, error) { return inner.RecentNotices(ctx, since) })
}

func (p *provider) Disputes(ctx context.Context, paymentID string) ([]payment.Dispute, error) {
	inner, ok := p.inner.(payment.DisputeLister)
	if !ok {
		return nil, errors.ErrUnsupported
	}
	return call(ctx, p, "Disputes", func() ([]payment.Dispute, error) { return inner.Disputes(ctx, paymentID) })
}

func (p *provider) Payments(ctx context.Context, since time.Time, after string) (page []payment.Listed, next string, err error) {
	inner, ok := p.inner.(payment.Lister)
	if !ok {
		return nil, "", errors.ErrUnsupported
	}
	err = p.run(ctx, "Payments", func() (err error) {
		page, next, err = inner.Payments(ctx, since, after)
		return err
	})
	return page, next, err
}

func (p *provider) FailedRefunds(ctx context.Context) ([]payment.FailedRefund, error) {
	inner, ok := p.inner.(payment.RefundWatcher)
	if !ok {
		return nil, nil
	}
	return call(ctx, p, "FailedRefunds", func() ([]payment.FailedRefund, error) { return inner.FailedRefunds(ctx) })
}

func (p *provider) CheckRefunds(ctx context.Context, paymentID string, known []payment.FailedRefund) ([]payment.FailedRefund, error) {
	inner, ok := p.inner.(payment.RefundChecker)
	if !ok {
		return nil, errors.ErrUnsupported
	}
	return call(ctx, p, "CheckRefunds", func() ([]payment.FailedRefund, error) { return inner.CheckRefunds(ctx, paymentID, known) })
}

func (p *provider) SeeTo(ctx context.Context, refund, how string) error {
	inner, ok := p.inner.(payment.RefundWatcher)
	if !ok {
		return payment.ErrUnknownPayment
	}
	return p.run(ctx, "SeeTo", func() error { return inner.SeeTo(ctx, refund, how) })
}
