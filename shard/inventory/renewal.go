package inventory

// All renewals of a season expire at one moment, and there may be half a million. A claim may have to wait for Sweep, so Sweep
// ignores renewals. An expired renewal cannot be used, but its seats stay held until EndRenewals reaches it.

// GrantRenewal creates a renewal that lasts until the given time, and returns its hold's number. Standing places come from the
// named channel first. bundle ties it to the season's other events. The caller has checked that the seats are free.
func (e *Event) GrantRenewal(now, until int64, seats []uint32, holder []byte, channel string, bundle uint32) uint32 {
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

// EndRenewals ends expired renewals in the order of their numbers. After each, it calls more with the number of the renewal's
// bundle, and stops if more returns false.
func (e *Event) EndRenewals(now int64, more func(bundle uint32) bool) {
	// The scan computes the due time anew, from the renewals that it leaves.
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

func (e *Event) noteRenewal(page *holdPage, slot uint32) {
	if page.state[slot] == HoldHeld && page.flags[slot]&HoldRenewal != 0 {
		e.renewalsDue = min(e.RenewalsDue(), page.expires[slot])
	}
}

// mayEndAt returns the time from which a sweep or a claim may end a hold.
func (p *holdPage) mayEndAt(slot uint32) int64 {
	if p.flags[slot]&HoldRenewal != 0 {
		return never
	}
	return p.expires[slot]
}
