package saga

import "github.com/usherhq/usher/shard"

// whileDisputed handles a refund that a dispute withholds, once a lookup has shown that the provider has not made it.
func (h *judge) whileDisputed() Verdict {
	if h.c.Disputes.Open {
		return h.lookUpLater()
	}
	return h.report(shard.ReportCovered)
}

// refusedAsDisputed handles payment.ErrDisputed. A dispute takes weeks, so the refund is retried slowly.
func (h *judge) refusedAsDisputed() Verdict {
	v := h.lookUpLater()
	v.Alarm, v.Why = "a refund was refused because the payment is disputed; do not refund the buyer another way", h.err
	if h.c.Disputes.Covered > 0 { // the chargeback has been deducted, so the buyer is owed this amount
		v.Alarm = "the refund was refused"
	}
	return v
}
