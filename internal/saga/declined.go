package saga

import (
	"strings"

	"github.com/usherhq/usher/shard"
)

// This file lets a hold outlive a declined payment. A shard.Settle is the command that reports a payment's state to the log, and its
// Word is that state.

// keptDeclinePrefix marks the reason of a failed payment that was really declined. The log ends the hold of a declined payment, but
// keeps the hold of a failed payment. So a decline is recorded as a failure if it is temporary, or if the event lets the buyer try
// again.
const keptDeclinePrefix = shard.KeptDecline

// KeepHold changes the report of a declined payment so that its hold stays held until it expires. It changes no other report.
func KeepHold(s *shard.Settle) {
	if s.Word == shard.ReportDeclined {
		s.Reason = reason(keptDeclinePrefix + string(s.Reason))
		s.Word = shard.ReportFailed
	}
}

// KeptHold reports whether a checkout's payment was declined after KeepHold, so that its hold has stayed held.
func KeptHold(c *shard.CheckoutInfo) bool {
	return c.State == shard.CheckoutFailed && strings.HasPrefix(c.Reason, keptDeclinePrefix)
}
