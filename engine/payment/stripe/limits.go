package stripe

import "github.com/usherhq/usher/engine/payment"

// The default rates are a fifth below Stripe's limits (https://docs.stripe.com/rate-limits), which
// leaves room for the shop's own requests.
const (
	liveRate = 80
	testRate = 20
	// kindRate is for requests of one kind, such as POST /v1/payment_intents. With a Config.Rate above
	// 80 it is a quarter of that rate.
	kindRate = 20
	// atOnce bounds the requests in flight, and grows with Config.Rate like kindRate. Stripe limits concurrency too, reportedly
	// to 50.
	atOnce = 45
)

// Limits implements payment.Limited.
func (p *Provider) Limits() payment.Limits {
	rate := p.cfg.Rate
	switch {
	case rate > 0:
	case p.TestMode():
		rate = testRate
	default:
		rate = liveRate
	}
	return payment.Limits{
		PerSecond: float64(rate), PerKind: max(kindRate, float64(rate)/4), AtOnce: max(atOnce, rate*atOnce/liveRate),
		Kinds: map[string][]string{
			"authorize": {"create", "confirm"}, "capture": {"capture"}, "void": {"cancel"},
			"refund": {"retrieve", "refund"}, "lookup": {"retrieve"},
			"lookup by key": {"create", "retrieve"}, "void by key": {"create", "cancel"},
		},
	}
}
