package inventory

// This file handles renewals. A renewal is a long hold that keeps a subscriber's seats for the next season.
//
// All renewals of a season expire at one moment, and there may be half a million of them. Ordinary holds are ended by Sweep, and a
// claim may have to wait for that. Ending so many holds would delay the claim too long, so Sweep ignores renewals. An expired renewal
// can no longer be used, but its seats stay held until EndRenewals reaches it.

// GrantRenewal creates a renewal that lasts until the given time, and returns its hold's number. Standing places come from the
// named channel first. bundle is the number that ties it to the subscriber's holds for the season's other events. The caller has checked
// that the seats are free.
func (e *Event) GrantRenewal(now, until int64, seats []uint32, holder []byte, channel string, bundle uint32) uint32 {
	// Grant takes a channel by its number. KeyOf turns the name into the hash of the channel's key, and ChannelOfPlaces turns that
	// hash into the number.
	item := Item{Channel: e.KeyOf(channel)}
	terms := Terms{TTL: until - now, Holder: holder, Channel: e.ChannelOfPlaces(&item)}
	var out Outcome
	e.Grant(now, seats, &terms, bundle, &out)
	e.MarkRenewal(out.Number)
	return out.Number
}

// MarkRenewal turns hold n, which was just granted, into a renewal.
func (e *Event) MarkRenewal(n uint32) {
	e.setFlag(n, HoldRenewal, true)
	e.noteRenewal(e.hold(n))
}

// EndRenewals ends expired renewals in the order of their numbers. After each, it calls more with the number of the renewal's bundle,
// and stops if more returns false. A bundle ties together one subscriber's holds for all events of the season.
func (e *Event) EndRenewals(now int64, more func(bundle uint32) bool) {
	// The scan computes the next due time anew, from the renewals that it leaves. Holds are stored in pages: first is the number of a
	// page's first hold, and page.active counts the page's holds in state HoldHeld.
	e.renewalsDue = 0
	for first, page := range e.holdPages() {
		for slot := uint32(0); page.active > 0 && slot < page.used; slot++ {
			expired := page.state[slot] == HoldHeld && page.flags[slot]&HoldRenewal != 0 && page.expires[slot] <= now
			if !expired {
				e.noteRenewal(page, slot)
				continue
			}
			e.EndHold(now, first+slot, HoldExpired)
			if !more(page.bundle(slot)) {
				e.renewalsDue = now // the scan is incomplete, so it is due again at once
				return
			}
		}
	}
}

// RenewalsDue returns a time in unix milliseconds before which no renewal expires.
func (e *Event) RenewalsDue() int64 { return orNever(e.renewalsDue) }

// noteRenewal lowers RenewalsDue to a hold's expiry, if the hold is an active renewal.
func (e *Event) noteRenewal(page *holdPage, slot uint32) {
	if page.state[slot] == HoldHeld && page.flags[slot]&HoldRenewal != 0 {
		e.renewalsDue = min(e.RenewalsDue(), page.expires[slot])
	}
}

// mayEndAt returns the time from which a sweep or a claim may end a hold. That is its expiry, or never for a renewal.
func (p *holdPage) mayEndAt(slot uint32) int64 {
	if p.flags[slot]&HoldRenewal != 0 {
		return never
	}
	return p.expires[slot]
}
