package group

import (
	"slices"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
)

// The pricing terms of a claim, including its ticket types, are checked before its seats. Normally a ticket type that is sold out
// or not on sale rejects the claim. This file has the two exceptions:
//
//   - A claim that lists alternative events (Claim.Any) can still succeed at an event that has the type.
//   - A claim that is one group's share of a reservation over several groups (Claim.Txn) has no idempotency key. Its retry may
//     find the type sold out because its own first attempt holds the last tickets.

// reconsider is called with the rejection of a claim's terms in out. If some of the claim's alternatives remain, it resets out, and
// returns a copy of the claim that skips the others. Otherwise it returns nil, and out is the claim's result.
func (g *Group) reconsider(now int64, e *Envelope, out *shard.Result) shard.Command {
	if !mayReconsider(e, out.Err) {
		return nil
	}
	claim := *e.Cmd.(*shard.Claim)
	var other shard.Result

	// A claim without alternatives belongs to a reservation over several groups. If it is a retry, it gets its first result.
	if !claim.Any {
		other.Reset(now)
		if g.State.ReplayTxn(&claim, &other) {
			*out = other
		}
		return nil
	}

	// Check the terms of each alternative by itself, and skip the alternatives that lack a ticket type. Any other objection
	// rejects the whole claim.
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
			claim.Skip |= 1 << i // Skip has a bit for each item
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

// mayReconsider reports whether a claim whose terms were rejected with err is one of the two exceptions.
func mayReconsider(e *Envelope, err error) bool {
	claim, ok := e.Cmd.(*shard.Claim)
	if !ok || !isAboutType(err) {
		return false
	}
	spansGroups := claim.Txn != shard.Txn{}
	return claim.Any || spansGroups
}

// isAboutType reports whether terms were rejected because a ticket type is not available.
func isAboutType(err error) bool {
	return err == boxoffice.ErrTypeSoldOut || err == boxoffice.ErrTypeNotOnSale
}
