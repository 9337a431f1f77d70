package saga

import (
	"strings"

	"github.com/usherhq/usher/shard"
)

// A declined payment ends its hold in the log. If the decline is temporary, or the event lets the buyer try again, the
// payment is recorded as failed instead, which keeps the hold, and this stored prefix marks it as a decline.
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
