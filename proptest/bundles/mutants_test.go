package bundles

import (
	"github.com/usherhq/usher/proptest/seats"
	"github.com/usherhq/usher/shard"
)

// changeResolve changes the commands that tell groups about a bundle.
func changeResolve(change func(c *shard.Resolve) seats.Op) func(op seats.Op) seats.Op {
	return func(op seats.Op) seats.Op {
		if c, ok := op.(*shard.Resolve); ok {
			n := *c
			return change(&n)
		}
		return op
	}
}

// groupMutants are mutants of the coordinator or the driver. Each group follows its commands, so only the
// checks over all groups can kill them.
var groupMutants = map[string]func(op seats.Op) seats.Op{
	"the home group always tells that the bundle ended": changeResolve(func(c *shard.Resolve) seats.Op { c.State = shard.BundleEnded; return c }),
	"the home group always tells that it was booked":    changeResolve(func(c *shard.Resolve) seats.Op { c.State = shard.BundleBooked; return c }),
	"the home group always tells that it is held":       changeResolve(func(c *shard.Resolve) seats.Op { c.State = shard.BundleHeld; return c }),
	"a change is acknowledged, but was never sent":      changeResolve(func(*shard.Resolve) seats.Op { return nil }),
	"the change is sent for another bundle":             changeResolve(func(c *shard.Resolve) seats.Op { c.Txn.Bundle++; return c }),
	"the prices are not sent":                           changeResolve(func(c *shard.Resolve) seats.Op { c.Parts = nil; return c }),
	"a cancelled bundle is reported as ended":           changeResolve(func(c *shard.Resolve) seats.Op { c.State -= c.State / shard.BundleCancelled * 2; return c }),
	"acknowledgements are lost": func(op seats.Op) seats.Op {
		if _, ok := op.(*shard.Ack); ok {
			return nil
		}
		return op
	},
	"a late bundle is never given up": func(op seats.Op) seats.Op {
		if c, ok := op.(*shard.Decide); ok && c.Late {
			return nil
		}
		return op
	},
	"a part is left out of the commit": func(op seats.Op) seats.Op {
		if c, ok := op.(*shard.Decide); ok && c.Commit && len(c.Parts) > 1 {
			n := *c
			n.Parts = c.Parts[:len(c.Parts)-1]
			return &n
		}
		return op
	},
	"parts in other groups are held without a bundle": func(op seats.Op) seats.Op {
		if c, ok := op.(*shard.Claim); ok && c.Txn.Home != 0 {
			n := *c
			n.Txn = shard.Txn{}
			return &n
		}
		return op
	},
}

// changeReport changes the provider's reports that groups get.
func changeReport(is, becomes shard.Report) func(op seats.Op) seats.Op {
	return func(op seats.Op) seats.Op {
		if c, ok := op.(*shard.Settle); ok && c.Word == is {
			n := *c
			n.Word = becomes
			return &n
		}
		return op
	}
}

func init() {
	groupMutants["reserved money is reported as captured"] = changeReport(shard.ReportAuthorized, shard.ReportCaptured)
	groupMutants["captured money is reported as voided"] = changeReport(shard.ReportCaptured, shard.ReportVoided)
	groupMutants["reserved money is reported as failed"] = changeReport(shard.ReportAuthorized, shard.ReportFailed)
	groupMutants["a capture is reported as failed"] = changeReport(shard.ReportCaptured, shard.ReportFailed)
	groupMutants["a refund is reported as authorized"] = changeReport(shard.ReportRefunded, shard.ReportAuthorized)
	groupMutants["money that could not be captured is reported as captured"] = changeReport(shard.ReportUncollected, shard.ReportCaptured)
}

// groupSeeds is the number of runs in which a mutant must be killed. The test stops at the first run that
// kills it, so a high limit costs little.
const groupSeeds = 400
