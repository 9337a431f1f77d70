package saga

import (
	"strings"

	"github.com/usherhq/usher/shard"
)

// keptDeclinePrefix marks the reason of a failed payment that was really declined. The log keeps the hold only after a failure,
// so a decline is recorded as one if it is temporary, or if the event lets the buyer try again.
const keptDeclinePrefix = shard.KeptDecline

// KeepHold changes the report of a declined payment so that its hold stays until it expires.
func KeepHold(s *shard.Settle) {
	if s.Word == shard.ReportDeclined {
		s.Reason = reason(keptDeclinePrefix + string(s.Reason))
		s.Word = shard.ReportFailed
	}
}

func KeptHold(c *shard.CheckoutInfo) bool {
	return c.State == shard.CheckoutFailed && strings.HasPrefix(c.Reason, keptDeclinePrefix)
}
