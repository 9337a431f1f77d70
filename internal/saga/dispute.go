package saga

import "github.com/usherhq/usher/shard"

// This file decides what happens to a refund while its payment is disputed. In a dispute, or chargeback, the buyer's bank takes the
// money back, so a refund would pay the buyer twice. A judge interprets one response of the payment provider, and its Verdict says
// what to write to the log and which alarm to raise.

// whileDisputed handles a refund that is withheld because of a chargeback, and that the provider has not made. It waits while the
// dispute is open, and then reports that the chargeback has replaced (covered) the refund.
func (j *judge) whileDisputed() Verdict {
	if j.checkout.Disputes.Open {
		return j.lookUpLater()
	}
	return j.report(shard.ReportCovered)
}

// refusedAsDisputed handles payment.ErrDisputed. A dispute takes weeks, so the refund is retried slowly.
func (j *judge) refusedAsDisputed() Verdict {
	v := j.lookUpLater()
	v.Alarm = "a refund was refused because the payment is disputed; do not refund the buyer another way"
	v.Why = j.err

	// Covered is the amount that chargebacks have paid in place of refunds. If the refund was already reduced by it, the buyer is
	// still owed the rest, and this counts as an ordinary refusal.
	if j.checkout.Disputes.Covered > 0 {
		v.Alarm = refundRefused
		j.mem.refusals++
	}
	return v
}
