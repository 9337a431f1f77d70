package group

import (
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/apikey"
	"github.com/usherhq/usher/shard/audit"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/waitroom"
)

// Apply applies the command in e, and writes its result to out. now is the time of the log entry, in unix ms. A rejection, such as
// a seat that is taken, is a result like any other, and is in out.Err. Apply returns false only for an unknown type of command.
func (g *Group) Apply(now int64, e *Envelope, out *Result) (known bool) {
	out.Joined = nil // out is reused, and only a command of the waiting rooms sets this field
	if e.Audit != nil {
		g.outbox.Add(e.Audit)
	}

	// Reject the command if its caller's API key is revoked. The ID 0 names no key.
	if e.APIKey != 0 && g.rejectIfRevoked(now, e, &out.Result) {
		return Applies(e.Cmd)
	}

	// The hash of an idempotency key includes the caller, so a request that was first sent without an API key, and is retried
	// with one, has two hashes. Both must give one result.
	if e.FormerKey != nil {
		event, key := e.RequestKey()
		g.State.ApplyRetried(now, event, key, *e.FormerKey, &out.Result, func() { known = g.dispatch(now, e, out) })
		return known
	}

	return g.dispatch(now, e, out)
}

func (g *Group) dispatch(now int64, e *Envelope, out *Result) (known bool) {
	switch cmd := e.Cmd.(type) {
	// A Hold is a claim for seats of one event, and a Claim is the general form. Both return early, because applyClaim itself
	// calls Office.After.
	case *shard.Hold:
		// The fast path: a plain hold needs only the seats while the box office is unused.
		atListPrices := e.Terms == nil
		needsOnlySeats := isPlainHold(cmd) && atListPrices && !g.Office.InUse()
		if needsOnlySeats {
			g.State.Apply(now, cmd, &out.Result)
		} else {
			g.applyClaim(now, e, cmd, &out.Result)
		}
		return true
	case *shard.Claim:
		g.applyClaim(now, e, cmd, &out.Result)
		return true

	case *shard.Reject:
		if !g.Office.ReplayCheckin(now, cmd.Event, cmd.Key.Hash, &out.Result) {
			g.State.Apply(now, cmd, &out.Result)
		}
	case shard.Command:
		g.applyToSeats(now, cmd, &out.Result)
	case waitroom.Command:
		g.applyToRooms(now, cmd, out)
	case *boxoffice.ChangeHold:
		g.changeHold(now, cmd, &out.Result)
	case *boxoffice.ChangePackageHold:
		g.changePackageHold(now, cmd, &out.Result)
	case boxoffice.Command:
		g.applyToOffice(now, cmd, &out.Result)

	case *apikey.Revoke:
		out.Reset(now)
		g.revoked.Add(cmd.Key)
	case *apikey.RevokeExpiring:
		out.Reset(now)
		g.revoked.AddExpiring(now, cmd)
	case *audit.Trim:
		out.Reset(now)
		g.outbox.Trim(cmd)
	case *Accept:
		out.Reset(now)
		out.Err = g.accept(now, cmd, &out.Result)
	case *TakeOver:
		out.Reset(now)
		out.Err = g.takeOver(now, cmd, &out.Result)
	case *IndexHolders:
		out.Reset(now)
		out.More = g.indexHolders(cmd.Room, holdersInStep)
	case *Erase:
		g.erase(now, cmd, &out.Result)
	case *Filler:
		out.Reset(now)
	default:
		return false
	}

	// The command may have sold or freed seats, so let the box office react.
	g.Office.After(now)
	return true
}

func isPlainHold(hold *shard.Hold) bool { return !hold.Lease && !hold.Admitted }
