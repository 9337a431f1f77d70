package group

import (
	"slices"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
)

// Whenever seats may have been sold or freed, Office.After must run, so that the box office records the sales and serves its
// waiting lists.
//
// Decided predicts the rejections of applyClaim with the same checks in the same order, so a change to a check belongs in both.

// applyClaim takes a claim through the box office, the waiting room and the seats, and writes the result to out. No phase rejects
// a retry, which must get its first result even if its voucher or its admission has expired since.
func (g *Group) applyClaim(now int64, e *Envelope, claim shard.Command, out *shard.Result) {
	officeInUse := g.Office.InUse()
	if officeInUse && g.rejectIfUnchecked(now, e, out) {
		return
	}

	// Only a new claim with terms, such as ticket types or a voucher, needs them checked.
	mustCheckTerms := false
	if e.Terms != nil {
		isRetry := g.replayIfRetry(now, e, out)
		mustCheckTerms = !isRetry
	}

	// Check the terms. A claim with alternative events is narrowed to those whose terms are valid.
	if mustCheckTerms && g.Office.Refuses(now, e.Terms, out) {
		claim = g.reconsider(now, e, out)
		if claim == nil {
			return // nothing has changed, so Office.After is not needed
		}
	}

	// Buyers on a waiting list come before this claim, so offer them the seats of expired holds.
	if officeInUse && !g.serveWaitingLists(now, e, out) {
		g.Office.After(now)
		return
	}

	// Check the terms again, because those offers may have used up the voucher or the ticket types.
	if mustCheckTerms && g.Office.RefusesAfterOffers(now, e.Terms, out) {
		claim = g.reconsider(now, e, out)
		if claim == nil {
			g.Office.After(now)
			return
		}
	}

	// Check the admission, if any, and grant or refuse the seats. For a retry, State.Apply repeats the first result.
	if e.HasAdmission() {
		knownToBeNew := mustCheckTerms
		g.applyWithAdmission(now, e, claim, knownToBeNew, out)
	} else {
		g.State.Apply(now, claim, out)
	}

	// Record the price. For a single event, the result also names the version of the prices, which saves the caller a read.
	if officeInUse && e.ClaimedItems() == 1 {
		g.Office.NoteSettings(e.ClaimedEvent(0), out)
	}
	if e.Terms != nil && isNew(out) {
		g.Office.NoteTerms(e.Terms, out)
	}

	// Let the box office react. This comes last, so that its offers count the claim's voucher as used.
	hold, isHold := claim.(*shard.Hold)
	isPlain := isHold && isPlainHold(hold)
	if officeInUse || !isPlain {
		g.Office.After(now)
	}
}

// rejectIfUnchecked reports whether a claim lacks terms that one of its events needs, because its node has not applied a change
// of the settings. out is then the rejection, or the first result of a retry.
func (g *Group) rejectIfUnchecked(now int64, e *Envelope, out *shard.Result) bool {
	for item := range e.ClaimedItems() {
		event := e.ClaimedEvent(item)
		stored := g.State.Event(event)
		if stored == nil || !stored.NeedsTerms() || e.hasTermsFor(event) {
			continue
		}
		out.Reset(now)
		if !g.replayIfRetry(now, e, out) {
			out.Event = event
			out.Err = boxoffice.ErrSettingsChanged
		}
		return true
	}
	return false
}

// applyWithAdmission applies a claim that comes through a waiting room. knownToBeNew means that the caller has ruled out a retry,
// which saves a lookup of the key.
func (g *Group) applyWithAdmission(now int64, e *Envelope, claim shard.Command, knownToBeNew bool, out *shard.Result) {
	isRetry := false
	if !knownToBeNew {
		isRetry = g.replayIfRetry(now, e, out)
	}

	if !isRetry && !g.enter(now, e, out) {
		return
	}

	g.State.Apply(now, claim, out)
	if isNew(out) {
		g.noteGrant(e, out)
	}
}

// serveWaitingLists lets the waiting lists of a claim's events take the seats of expired holds. If a list has not been served
// completely, it rejects the claim in out, unless the claim is a retry.
func (g *Group) serveWaitingLists(now int64, e *Envelope, out *shard.Result) (proceed bool) {
	for item := range e.ClaimedItems() {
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

// replayIfRetry writes the claim's first result to out if its idempotency key is known.
func (g *Group) replayIfRetry(now int64, e *Envelope, out *shard.Result) (isRetry bool) {
	event, key := e.RequestKey()
	hasKey := key != nil && !key.IsZero()
	return hasKey && g.State.Replay(now, event, key, out)
}

func isNew(out *shard.Result) bool { return out.Err == nil && !out.Replayed }

// hasTermsFor counts a plain span's versions of the settings as terms.
func (e *Envelope) hasTermsFor(event uint32) bool {
	if claim, ok := e.Cmd.(*shard.Claim); ok && len(claim.Settings) > 0 {
		return true
	}
	return e.Terms != nil && slices.ContainsFunc(e.Terms.Events, func(t boxoffice.EventTerms) bool { return t.Event == event })
}
