package saga

import "github.com/usherhq/usher/shard"

// whileDisputed withholds a refund while a chargeback is open, since it would pay the buyer twice. Afterwards it reports that the
// chargeback has covered the refund.
func (j *judge) whileDisputed() Verdict {
	if j.checkout.Disputes.Open {
		return j.lookUpLater()
	}
	return j.report(shard.ReportCovered)
}

// refusedAsDisputed retries the refund slowly, since a dispute takes weeks.
func (j *judge) refusedAsDisputed() Verdict {
	v := j.lookUpLater()
	v.Alarm = "a refund was refused because the payment is disputed; do not refund the buyer another way"
	v.Why = j.err

	// If chargebacks have already reduced the refund, the buyer is still owed the rest, and this is an ordinary refusal.
	if j.checkout.Disputes.Covered > 0 {
		v.Alarm = refundRefused
		j.mem.refusals++
	}
	return v
}
