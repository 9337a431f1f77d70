package inventory

import "slices"

// All renewals of a season expire at one moment, and may be half a million holds. No claim can afford to end them, so Sweep
// ignores them: an expired renewal can no longer be used, but keeps its seats until EndRenewals reaches it.

// Renewal reports whether the hold has HoldRenewal.
func (h Hold) Renewal() bool { return h.page.flags[h.slot]&HoldRenewal != 0 }

// MarkRenewal gives a new hold HoldRenewal.
func (e *Event) MarkRenewal(n uint32) {
	e.setFlag(n, HoldRenewal, true)
	e.noteRenewal(e.hold(n))
}

// sweptAt returns from when a claim may end a hold.
func (p *holdPage) sweptAt(i uint32) int64 {
	if p.flags[i]&HoldRenewal != 0 {
		return never
	}
	return p.expires[i]
}

func (e *Event) noteRenewal(p *holdPage, i uint32) {
	if p.state[i] == HoldHeld && p.flags[i]&HoldRenewal != 0 {
		e.renewalsDue = min(e.RenewalsDue(), p.expires[i])
	}
}

// RenewalsDue returns a time in unix milliseconds before which no renewal expires.
func (e *Event) RenewalsDue() int64 { return orNever(e.renewalsDue) }

// EndRenewals ends expired renewals in the order of their numbers. It calls more after each, and stops if that returns false.
func (e *Event) EndRenewals(now int64, more func(bundle uint32) bool) {
	e.renewalsDue = 0
	for first, p := range e.holdPages() {
		for i := uint32(0); p.active > 0 && i < p.used; i++ {
			if p.state[i] != HoldHeld || p.flags[i]&HoldRenewal == 0 || p.expires[i] > now {
				e.noteRenewal(p, i)
			} else if e.EndHold(now, first+i, HoldExpired); !more(p.bundle(i)) {
				e.renewalsDue = now
				return
			}
		}
	}
}

// GrantRenewal is Grant for a renewal, which takes the places of the named channel first. It returns the hold's number.
func (e *Event) GrantRenewal(now, until int64, seats []uint32, holder []byte, channel string, bundle uint32) uint32 {
	var out Outcome
	e.Grant(now, seats, &Terms{TTL: until - now, Holder: holder, Channel: e.ChannelOfPlaces(&Item{Channel: e.KeyOf(channel)})}, bundle, &out)
	e.MarkRenewal(out.Number)
	return out.Number
}

// SplitsWhole reports whether a seat belongs to a table or box that is sold whole, and that has a seat which is not in the list.
func (e *Event) SplitsWhole(seat uint32, list []uint32) bool {
	return e.hasWhole() && slices.ContainsFunc(e.plan.RestOfWhole(seatsOnly([]uint32{seat}), nil), func(other uint32) bool { return !slices.Contains(list, other) })
}
