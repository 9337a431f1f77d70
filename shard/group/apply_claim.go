package group

import "github.com/usherhq/usher/shard"

// This file applies a claim, which is a request for seats, to all three components of a group: g.Office, the box office with its
// prices and waiting lists; g.Rooms, the waiting rooms, which give a buyer an admission; and g.State, the seats. Whenever seats may
// have been sold or freed, g.Office.After must run, so that the box office records the sales and serves its waiting lists.
//
// The leader's Decided predicts rejections with the same checks in the same order, so a change to a check belongs in both.

// applyClaim applies the claim in e, in five steps. A step that rejects the claim writes the reason to out.
//
// A claim whose idempotency key is already known is a retry. A retry must get its first result, even if its voucher or its
// admission has expired since, so no step rejects a retry.
func (g *Group) applyClaim(now int64, e *Envelope, claim shard.Command, out *shard.Result) {
	// The terms of a claim are its ticket types, its voucher and its presale. A claim at list prices has none.
	mustCheckTerms := false
	if e.Terms != nil {
		isRetry := g.replayIfRetry(now, e, out)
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
	officeInUse := g.Office.InUse() // The box office has stored something about an event, such as a voucher or a waiting list.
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
		isRetry = g.replayIfRetry(now, e, out)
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
		if err != nil && !g.replayIfRetry(now, e, out) {
			out.Reset(now)
			out.Event = event
			out.Err = err
			return false
		}
	}
	return true
}

// replayIfRetry looks up a claim's idempotency key. If the key is known, it writes the claim's first result to out, and returns true.
func (g *Group) replayIfRetry(now int64, e *Envelope, out *shard.Result) (isRetry bool) {
	event, key := e.RequestKey()
	hasKey := key != nil && !key.IsZero()
	return hasKey && g.State.Replay(now, event, key, out)
}

// isNew reports whether a command has succeeded just now, as opposed to being rejected or being a retry.
func isNew(out *shard.Result) bool { return out.Err == nil && !out.Replayed }
