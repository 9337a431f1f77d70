package group

import (
	"slices"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
)

// A ticket type that is sold out or not on sale rejects a claim, with two exceptions. A claim with alternative events (Claim.Any)
// can succeed at an event that has the type. One group's share of a bundle (Claim.Txn) has no idempotency key, and its retry may
// find the type sold out by its own first attempt.

// reconsider is called with the rejection of a claim's terms in out. If alternatives remain, it resets out, and returns a copy of
// the claim that skips the others. Otherwise it returns nil, and out is the result.
func (g *Group) reconsider(now int64, e *Envelope, out *shard.Result) shard.Command {
	if !mayReconsider(e, out.Err) {
		return nil
	}
	claim := *e.Cmd.(*shard.Claim)
	var other shard.Result

	if !claim.Any {
		other.Reset(now)
		if g.State.ReplayTxn(&claim, &other) {
			*out = other
		}
		return nil
	}

	// Skip the alternatives that lack a ticket type. Any other objection rejects the whole claim.
	anyRemains := false
	for i := range claim.Items {
		event := claim.Items[i].Event
		index := slices.IndexFunc(e.Terms.Events, func(t boxoffice.EventTerms) bool { return t.Event == event })
		hasTerms := index >= 0
		refused := hasTerms && g.Office.Refuses(now, &boxoffice.Terms{Events: e.Terms.Events[index : index+1]}, &other)
		switch {
		case !refused:
			anyRemains = true
		case isAboutType(other.Err):
			claim.Skip |= 1 << i
		default:
			*out = other
			return nil
		}
	}
	if !anyRemains {
		return nil
	}
	out.Reset(now)
	return &claim
}

func mayReconsider(e *Envelope, err error) bool {
	claim, ok := e.Cmd.(*shard.Claim)
	if !ok || !isAboutType(err) {
		return false
	}
	spansGroups := claim.Txn != shard.Txn{}
	return claim.Any || spansGroups
}

func isAboutType(err error) bool {
	return err == boxoffice.ErrTypeSoldOut || err == boxoffice.ErrTypeNotOnSale
}
