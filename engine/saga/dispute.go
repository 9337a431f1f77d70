package saga

import "github.com/usherhq/usher/shard"

// whileDisputed handles a refund that is withheld because of a chargeback, and that the provider has not made. It waits while the
// dispute is open, and then reports that the chargeback has replaced (covered) the refund.
func (h *judge) whileDisputed() Verdict {
	if h.c.Disputes.Open {
		return h.lookUpLater()
	}
	return h.report(shard.ReportCovered)
}

// refusedAsDisputed handles payment.ErrDisputed. A dispute takes weeks, so the refund is retried slowly.
func (h *judge) refusedAsDisputed() Verdict {
	v := h.lookUpLater()
	v.Alarm = "a refund was refused because the payment is disputed; do not refund the buyer another way"
	v.Why = h.err
	if h.c.Disputes.Covered > 0 { // the chargeback has been deducted, so the buyer is owed this amount
		v.Alarm = refundRefused
		h.m.refusals++
	}
	return v
}
