package group

import (
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/apikey"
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
// Apply hands each command to its component. A claim, which is a request for seats, involves all three: see applyClaim.
// The leader's Decided predicts rejections with the same checks in the same order, so a change to a check belongs in both.

// Apply applies the command in e, and writes its result to out. now is the time of the log entry, in unix ms. A rejection, such as
// a seat that is taken, is a result like any other, and is in out.Err. Apply returns false only for an unknown type of command.
func (g *Group) Apply(now int64, e *Envelope, out *Result) (known bool) {
	out.Joined = nil // out is reused, and only a command of the waiting rooms sets this field

	// Reject the command if the API key of its caller has been revoked. The ID 0 means that the command names no key.
	if e.APIKey != 0 && g.rejectIfRevoked(now, e, &out.Result) {
		return Applies(e.Cmd) // reports whether the type of the command is known
	}

	// An earlier attempt of this request may have been stored under another hash of its idempotency key, the FormerKey.
	// ApplyRetried sees to it that the attempts have one result under either hash.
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
		needsOnlySeats := isPlainHold(cmd) && e.Terms == nil && !g.Office.HasFiles()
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
	case *Accept: // a buyer takes the seats that a waiting room has held for them
		out.Reset(now)
		out.Err = g.accept(now, cmd, &out.Result)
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

// applyClaim applies the claim in e, in five steps. A step that rejects the claim writes the reason to out.
//
// A claim whose idempotency key is already known is a retry. A retry must get its first result, even if its voucher or its
// admission has expired since, so no step rejects a retry.
func (g *Group) applyClaim(now int64, e *Envelope, claim shard.Command, out *shard.Result) {
	// The terms of a claim are its ticket types, its voucher and its presale. A claim at list prices has none.
	mustCheckTerms := false
	if e.Terms != nil {
		isRetry := g.replay(now, e, out)
		mustCheckTerms = !isRetry
	}

	// Step 1: check the terms. If a claim offers several events as alternatives, reconsider narrows it to the events whose terms
	// are valid, and returns nil if none is left.
	if mustCheckTerms && g.Office.Refuses(now, e.Terms, out) {
		claim = g.reconsider(now, e, out)
		if claim == nil {
			return // Nothing has changed yet, so the box office has nothing to react to.
		}
	}

	// Step 2: buyers on a waiting list come before this claim, so offer them the seats of holds that have expired.
	officeInUse := g.Office.HasFiles()
	if officeInUse && !g.serveWaitingLists(now, e, out) {
		g.Office.After(now)
		return
	}

	// Step 3: those offers may have used up the claim's voucher or ticket types, so check the terms again.
	if mustCheckTerms && g.Office.RefusesAfterOffers(now, e.Terms, out) {
		claim = g.reconsider(now, e, out)
		if claim == nil {
			g.Office.After(now)
			return
		}
	}

	// Step 4: grant or refuse the seats. For a retry, State.Apply repeats the first result.
	if e.HasAdmission() {
		knownToBeNew := mustCheckTerms // In that case the key was looked up above, and not found.
		g.applyWithAdmission(now, e, claim, knownToBeNew, out)
	} else {
		g.State.Apply(now, claim, out)
	}

	// Step 5: record what the seats cost. For a single event, the result also names the version of the prices, which saves the
	// caller a read.
	if officeInUse && e.ClaimedItems() == 1 {
		g.Office.NoteSettings(e.ClaimedEvent(0), out)
	}
	if e.Terms != nil && isNew(out) {
		g.Office.NoteTerms(e.Terms, out)
	}

	// Let the box office react, unless it is unused and the claim is a plain hold. This comes last, so that the box office's
	// offers count the claim's voucher as used.
	hold, isHold := claim.(*shard.Hold)
	isPlain := isHold && isPlainHold(hold)
	if officeInUse || !isPlain {
		g.Office.After(now)
	}
}

// applyWithAdmission applies a claim whose buyer has come through a waiting room. knownToBeNew means that the caller has already
// ruled out a retry, which saves a second lookup of the key.
func (g *Group) applyWithAdmission(now int64, e *Envelope, claim shard.Command, knownToBeNew bool, out *shard.Result) {
	isRetry := false
	if !knownToBeNew {
		isRetry = g.replay(now, e, out)
	}

	// A new claim needs an admission that is still valid. If it has none, enter writes the rejection to out.
	if !isRetry && !g.enter(now, e, out) {
		return
	}

	g.State.Apply(now, claim, out)
	if isNew(out) {
		g.noteGrant(e, out) // The waiting room tracks the holds of each admission.
	}
}

// serveWaitingLists lets the waiting lists of a claim's events take the seats of expired holds. It reports whether the claim may
// go on. If a list has not been served completely, it writes a rejection to out, unless the claim is a retry.
func (g *Group) serveWaitingLists(now int64, e *Envelope, out *shard.Result) (proceed bool) {
	for item := range e.ClaimedItems() { // a claim has one item for each of its events
		event := e.ClaimedEvent(item)
		err := g.Office.BeforeClaim(now, event)
		if err != nil && !g.replay(now, e, out) {
			out.Reset(now)
			out.Event = event
			out.Err = err
			return false
		}
	}
	return true
}

// replay looks up a claim's idempotency key. If the key is known, replay writes the claim's first result to out, and returns true.
func (g *Group) replay(now int64, e *Envelope, out *shard.Result) (isRetry bool) {
	event, key := e.RequestKey()
	hasKey := key != nil && !key.IsZero()
	return hasKey && g.State.Replay(now, event, key, out)
}

// isPlainHold reports whether a hold uses neither of two options: a lease, which makes later operations present the hold's token,
// and a waiting room's admission.
func isPlainHold(hold *shard.Hold) bool { return !hold.Lease && !hold.Admitted }

// isNew reports whether a command has succeeded just now, as opposed to being rejected or being a retry.
func isNew(out *shard.Result) bool { return out.Err == nil && !out.Replayed }
