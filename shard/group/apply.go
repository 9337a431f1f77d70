package group

import (
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/apikey"
	"github.com/usherhq/usher/shard/audit"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/waitroom"
)

// This file is where a command from the Raft log takes effect. Every replica runs the same commands in the same order, so
// everything here is deterministic. A group of events has three components, and one command can change all of them:
//
//   - g.State, the seats, with their holds and bookings;
//   - g.Rooms, the waiting rooms, which give a buyer an admission: the permission to claim seats;
//   - g.Office, the box office, with prices, vouchers and the waiting lists for sold-out events.
//
// Apply hands each command to its component. A claim, which is a request for seats, involves all three: applyClaim checks
// its voucher and ticket types with the box office, and its admission with the waiting room, before the seats grant or refuse it.

// Apply applies the command in e, and writes its result to out. now is the time of the log entry, in unix ms. A rejection, such as
// a seat that is taken, is a result like any other, and is in out.Err. Apply returns false only for an unknown type of command.
func (g *Group) Apply(now int64, e *Envelope, out *Result) (known bool) {
	out.Joined = nil // out is reused, and only a command of the waiting rooms sets this field
	if e.Audit != nil {
		g.outbox.Add(e.Audit)
	}

	// Reject the command if the API key of its caller has been revoked. The ID 0 means that the command names no key.
	if e.APIKey != 0 && g.rejectIfRevoked(now, e, &out.Result) {
		return Applies(e.Cmd) // reports whether the type of the command is known
	}

	// A retry is recognized by the hash of its idempotency key, and that hash includes the caller. So a request that was first sent
	// without an API key, and is retried with one, has two hashes. FormerKey is the earlier hash, and ApplyRetried gives
	// the attempts one result under both.
	if e.FormerKey != nil {
		event, key := e.RequestKey()
		g.State.ApplyRetried(now, event, key, *e.FormerKey, &out.Result, func() { known = g.dispatch(now, e, out) })
		return known
	}

	return g.dispatch(now, e, out)
}

// dispatch applies a command according to its type. It returns false if the type is unknown.
func (g *Group) dispatch(now int64, e *Envelope, out *Result) (known bool) {
	switch cmd := e.Cmd.(type) {
	// A claim has two forms: a Hold names seats of one event, and a Claim is the general form. Both cases return early, because
	// applyClaim itself lets the box office react.
	case *shard.Hold:
		// The fast path: a plain hold needs only the seats, as long as the box office has stored nothing about any event.
		atListPrices := e.Terms == nil // the hold has no voucher and no ticket types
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

	// The other commands of the three components. A change of a hold may present an admission, so it has a case of its own.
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

	// The commands of the group itself. Reset makes out an empty, successful result.
	case *apikey.Revoke:
		out.Reset(now)
		g.revoked.Add(cmd.Key)
	case *apikey.RevokeExpiring:
		out.Reset(now)
		g.revoked.AddExpiring(now, cmd)
	case *audit.Trim:
		out.Reset(now)
		g.outbox.Trim(cmd)
	case *Accept: // a buyer takes the seats that a waiting room has held for them
		out.Reset(now)
		out.Err = g.accept(now, cmd, &out.Result)
	case *TakeOver: // an anonymous guest goes on in a waiting room as another holder
		out.Reset(now)
		out.Err = g.takeOver(now, cmd, &out.Result)
	case *IndexHolders: // one step of building an index that waiting rooms need
		out.Reset(now)
		out.More = g.indexHolders(cmd.Room, holdersInStep)
	case *Erase: // removes personal data
		g.erase(now, cmd, &out.Result)
	case *Filler: // only lengthens the log
		out.Reset(now)
	default:
		return false
	}

	// The command may have sold or freed seats. Let the box office react: it records sales, and offers freed seats to waiting lists.
	g.Office.After(now)
	return true
}

// isPlainHold reports whether a hold uses neither of two options: a lease, which makes later operations present the hold's token,
// and a waiting room's admission.
func isPlainHold(hold *shard.Hold) bool { return !hold.Lease && !hold.Admitted }
