package group

import (
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/apikey"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/opcode"
	"github.com/usherhq/usher/waitroom"
)

// Result is the result of a command of any kind.
type Result struct {
	shard.Result
	Joined []waitroom.Joined // of a join: one for each entrant, in order, in memory that the caller owns
}

// Applies reports whether a shard group can apply c.
func Applies(c opcode.Command) bool {
	switch c.(type) {
	case shard.Command, waitroom.Command, boxoffice.Command, *apikey.Revoke, *apikey.RevokeExpiring, *Accept, *IndexHolders, *Erase, *Filler:
		return true
	}
	return false
}

// Apply applies a command at the time now, and writes the result to out. It returns false unless Applies(e.Cmd).
func (g *Group) Apply(now int64, e *Envelope, out *Result) (known bool) {
	out.Joined = nil
	if e.APIKey != 0 && g.isRevoked(now, e, &out.Result) {
		return Applies(e.Cmd)
	}
	if e.FormerKey == nil {
		return g.apply(now, e, out)
	}
	event, key := e.RequestKey()
	g.State.ApplyRetried(now, event, key, *e.FormerKey, &out.Result, func() { known = g.apply(now, e, out) })
	return known
}

func (g *Group) apply(now int64, e *Envelope, out *Result) bool {
	switch c := e.Cmd.(type) {
	case *shard.Hold:
		// Fast path: a plain hold concerns neither rooms nor box office, as long as that has no records about any event.
		if !c.Lease && !c.Admitted && e.Terms == nil && !g.Office.HasFiles() {
			g.State.Apply(now, c, &out.Result)
		} else {
			g.applyClaim(now, e, c, &out.Result)
		}
		return true
	case *shard.Claim:
		g.applyClaim(now, e, c, &out.Result)
		return true
	case shard.Command:
		g.applyToSeats(now, c, &out.Result)
	case waitroom.Command:
		g.applyToRooms(now, c, out)
	case *boxoffice.ChangeHold:
		g.changeHold(now, c, &out.Result)
	case *boxoffice.ChangePackageHold:
		g.changePackageHold(now, c, &out.Result)
	case boxoffice.Command:
		g.applyToOffice(now, c, &out.Result)
	case *apikey.Revoke:
		out.Reset(now)
		g.revoked.Add(c.Key)
	case *apikey.RevokeExpiring:
		out.Reset(now)
		g.revoked.AddExpiring(now, c)
	case *Accept:
		out.Reset(now)
		out.Err = g.accept(now, c, &out.Result)
	case *IndexHolders:
		out.Reset(now)
		out.More = g.indexHolders(c.Room, holdersInStep)
	case *Erase:
		g.erase(now, c, &out.Result)
	case *Filler:
		out.Reset(now)
	default:
		return false
	}
	g.Office.After(now)
	return true
}

// HasRevocation reports whether a revocation is in effect already. Read-only.
func (g *Group) HasRevocation(c opcode.Command) bool { return g.revoked.Covers(c) }

// isRevoked reports whether the key of a command's caller is revoked, and then writes the rejection to out.
func (g *Group) isRevoked(now int64, e *Envelope, out *shard.Result) bool {
	if !g.revoked.Has(e.APIKey) {
		return false
	}
	out.Reset(now)
	out.Err = apikey.ErrRevoked
	return true
}

// applyClaim applies c, the claim in e. Decided makes the same checks in the same order.
func (g *Group) applyClaim(now int64, e *Envelope, c shard.Command, out *shard.Result) {
	// Before: the terms must be valid, and the waiting lists of the events are served first. A retry gets its first result,
	// whatever has become of its terms or its session.
	newTerms := e.Terms != nil && !g.replay(now, e, out)
	if newTerms && g.Office.Refuses(now, e.Terms, out) && !g.reconsider(now, e, &c, out) {
		return
	}
	hasFiles := g.Office.HasFiles()
	for i := 0; hasFiles && i < e.ClaimedItems(); i++ {
		if err := g.Office.BeforeClaim(now, e.ClaimedEvent(i)); err != nil && !g.replay(now, e, out) {
			out.Reset(now)
			out.Event = e.ClaimedEvent(i)
			out.Err = err
			g.Office.After(now)
			return
		}
	}
	if newTerms && g.Office.RefusesAfterOffers(now, e.Terms, out) && !g.reconsider(now, e, &c, out) {
		g.Office.After(now)
		return
	}

	if !e.HasAdmission() {
		g.State.Apply(now, c, out)
	} else if !newTerms && g.replay(now, e, out) || g.enter(now, e, out) {
		// Either this is a retry, whose result Apply replays, or the admission is valid.
		g.State.Apply(now, c, out)
		if isNew(out) {
			g.noteGrant(e, out)
		}
	}

	// After: the office notes at which prices the seats were granted.
	if hasFiles && e.ClaimedItems() == 1 { // otherwise out.Count may say which item was granted
		g.Office.NoteSettings(e.ClaimedEvent(0), out)
	}
	if e.Terms != nil && isNew(out) { // first, so that offers count the claim's voucher
		g.Office.NoteTerms(e.Terms, out)
	}
	if h, ok := c.(*shard.Hold); hasFiles || !ok || h.Lease || h.Admitted { // not for a plain hold, as on apply's fast path
		g.Office.After(now)
	}
}

// replay writes the first result of a claim to out, and returns false if its idempotency key is not known.
func (g *Group) replay(now int64, e *Envelope, out *shard.Result) bool {
	event, key := e.RequestKey()
	return key != nil && !key.IsZero() && g.State.Replay(now, event, key, out)
}

// isNew reports whether a command has succeeded, and was not a retry.
func isNew(out *shard.Result) bool { return out.Err == nil && !out.Replayed }

// Prefetch adds to f the memory that a command needs if it is a claim. Read-only.
func (g *Group) Prefetch(f *inventory.Prefetch, e *Envelope) {
	switch c := e.Cmd.(type) {
	case *shard.Hold:
		f.Add(g.State.Event(c.Event), c.Seats, c.Holder, &c.Key, e.FormerKey)
	case *shard.Claim:
		if len(c.Items) > 0 {
			f.Add(g.State.Event(c.Items[0].Event), c.Items[0].Seats, c.Holder, &c.Key, e.FormerKey)
		}
	}
	if e.HasAdmission() {
		f.Sum += g.Rooms.Touch(e.Admission)
	}
}
