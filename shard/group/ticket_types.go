package group

import (
	"slices"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
)

// A claim's terms are checked before its seats. Two kinds of claims can succeed although one of their ticket types is not available:
// one with alternatives, and the retry of a bundle's part, which has no idempotency key, and may hold the last tickets itself.

func isAboutType(err error) bool {
	return err == boxoffice.ErrTypeSoldOut || err == boxoffice.ErrTypeNotOnSale
}

// mayReconsider reports whether a claim whose terms were rejected with err is of one of these kinds.
func mayReconsider(e *Envelope, err error) bool {
	c, ok := e.Cmd.(*shard.Claim)
	return ok && (c.Any || c.Txn != shard.Txn{}) && isAboutType(err)
}

// reconsider is called with the rejection of a claim's terms in out. It reports whether to go on with the command that it has put
// into cmd. Otherwise out is the claim's result.
func (g *Group) reconsider(now int64, e *Envelope, cmd *shard.Command, out *shard.Result) bool {
	if !mayReconsider(e, out.Err) {
		return false
	}
	var other shard.Result
	c := *e.Cmd.(*shard.Claim)
	possible := false
	if !c.Any {
		other.Reset(now)
		if g.State.ReplayTxn(&c, &other) {
			*out = other
		}
		return false
	}
	for i := range c.Items {
		switch k := slices.IndexFunc(e.Terms.Events, func(t boxoffice.EventTerms) bool { return t.Event == c.Items[i].Event }); {
		case k < 0 || !g.Office.Refuses(now, &boxoffice.Terms{Events: e.Terms.Events[k : k+1]}, &other):
			possible = true
		case isAboutType(other.Err):
			c.Skip |= 1 << i
		default:
			*out = other
			return false
		}
	}
	if possible {
		*cmd = &c
		out.Reset(now)
	}
	return possible
}
