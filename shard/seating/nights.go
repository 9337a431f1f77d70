package seating

import "slices"

// Nights is the input of a search for the same seats in several events. Its seat numbers are those of the plan that is searched.
type Nights struct {
	Free     SeatSet   // the candidates: free in every event, and not in Named
	Adjacent []SeatSet // as in [Plan.FindBestInSpan]
	Named    []uint32  // seats that the claim takes besides those that are found
	Rules    []Night   // the events that have a policy on orphans
}

// Night is an event that judges by its own map whether a claim leaves orphans.
type Night struct {
	Free      SeatSet // in the event's own numbers, like Tolerated
	Orphans   Orphans
	Tolerated []uint32 // orphans that do not count, because the hold that is being changed leaves them already

	// These fields are nil unless the event has another plan than the one that is searched.
	Plan    *Plan
	Numbers []uint32 // by seat of the searched plan: its number in the event; nil if they are equal
}

// Reset removes all events, and keeps their memory.
func (n *Nights) Reset() { *n = Nights{Free: n.Free[:0], Rules: n.Rules[:0]} }

// Add adds an event that has the plan to be searched. It copies free.
func (n *Nights) Add(free SeatSet, policy Orphans) {
	if len(n.Free) == 0 {
		n.Free = append(n.Free, free...)
	} else {
		n.Free.And(free)
	}
	if policy == OrphansAllow {
		return
	}
	n.Rules = slices.Grow(n.Rules, 1)[:len(n.Rules)+1]
	night := &n.Rules[len(n.Rules)-1]
	*night = Night{Free: append(night.Free[:0], free...), Orphans: policy}
}

// FindSame returns the best seats that every event would grant by name. Among these, it prefers a group that leaves no orphan in
// any event with a policy. For a party that sits apart, each piece is judged together with those before it.
func (p *Plan) FindSame(request *Best, nights *Nights, buffers *Buffers) ([]uint32, bool) {
	if buffers == nil {
		buffers = &Buffers{}
	}
	if len(nights.Rules) > 0 {
		buffers.nights = nights
	}
	seats, found := p.FindBestInSpan(request, nights.Free, nights.Adjacent, OrphansAllow, buffers)
	buffers.nights = nil
	return seats, found
}

// RefusesNamed reports whether the policy of some event refuses a claim of only nights.Named.
func (p *Plan) RefusesNamed(nights *Nights) bool {
	return new(judge).verdict(p, nights.Rules, nights.Named, nil) == refused
}

// allowedByNights returns those groups of n in f.groups that every event allows, or only the clean ones if there are any.
func (f *search) allowedByNights(n uint32) SeatSet {
	f.allowed = append(f.allowed[:0], f.groups...)
	copy(f.clean, f.groups)
	earlier := slices.Concat(f.nights.Named, f.numbersOf(f.taken))

	// Judge 64 groups at a time, as if the claim had no other seats. If those seats are refused, so is any group that is far from them.
	if f.judge.verdict(f.plan, f.nights.Rules, earlier, nil) == refused {
		clear(f.allowed)
		clear(f.clean)
	} else {
		f.dropOrphaning(n)
	}

	// Where that is not the whole truth, ask each event about each group.
	doubtful := f.doubtfulGroups(n, earlier)
	end := f.plan.Seats()
	for first := doubtful.next(0, end); first < end; first = doubtful.next(first+1, end) {
		f.allowed.Remove(first)
		f.clean.Remove(first)
		switch f.judge.verdict(f.plan, f.nights.Rules, earlier, f.groupAt(first, n)) {
		case noOrphans:
			f.clean.Add(first)
		case unavoidableOrphans:
			f.allowed.Add(first)
		}
	}
	if f.clean.notEmpty() {
		return f.clean
	}
	return f.allowed
}

// dropOrphaning removes from f.clean the groups of n that leave an orphan in some event with this plan, and from f.allowed those
// that the event refuses.
func (f *search) dropOrphaning(n uint32) {
	// A group across an aisle takes each of its outer runs up to that aisle, so its orphans are unavoidable.
	aisleAhead := f.spare
	clear(aisleAhead)
	if f.request.AcrossAisle && n > 1 {
		copy(aisleAhead, f.plan.stretches.starts)
		aisleAhead.dilate(n - 1)
	}

	starts := f.plan.stretches.starts
	for _, night := range f.nights.Rules {
		if night.Plan != nil {
			continue
		}
		free := f.plan.positionSet(night.Free)
		for w, groups := range f.allowed {
			if groups == 0 {
				continue
			}
			orphaning := f.plan.leaveOrphan(free, w, n)
			f.clean[w] &^= orphaning
			if night.Orphans == OrphansAvoid { // an orphan is avoidable if a seat stays free at the group's other end too
				freeBefore := free.back(w, 1) &^ starts[w]
				freeAfter := free.ahead(w, n) &^ starts.ahead(w, n)
				orphaning &= freeBefore & freeAfter &^ aisleAhead.ahead(w, 1)
			}
			f.allowed[w] &^= orphaning
		}
	}
}

// doubtfulGroups returns, in f.spare, the groups of n that dropOrphaning may have misjudged: those within two seats of the claim's
// earlier seats or of a tolerated orphan, and all groups if an event has another plan.
func (f *search) doubtfulGroups(n uint32, earlier []uint32) SeatSet {
	doubtful := f.spare
	clear(doubtful)
	addAround := func(seats []uint32) {
		for _, seat := range seats {
			position, inPlan := f.plan.positionOf(seat)
			for first := position - min(position, n+1); inPlan && first < min(position+3, f.plan.Seats()); first++ {
				doubtful.Add(first)
			}
		}
	}
	addAround(earlier)
	for _, night := range f.nights.Rules {
		if night.Plan != nil {
			copy(doubtful, f.groups)
			break
		}
		addAround(night.Tolerated)
	}
	doubtful.And(f.groups)
	return doubtful
}

func (f *search) numbersOf(positions []uint32) []uint32 {
	numbers := slices.Sorted(slices.Values(positions))
	f.plan.toNumbers(numbers)
	return numbers
}

// groupAt returns the numbers of a group's seats. They are valid until the next call.
func (f *search) groupAt(first, n uint32) []uint32 {
	f.border = f.border[:0]
	for position := first; position < first+n; position++ {
		f.border = append(f.border, position)
	}
	f.plan.toNumbers(f.border)
	return f.border
}

type verdict uint8

const (
	noOrphans          verdict = iota
	unavoidableOrphans         // the group leaves orphans that the policies allow
	refused
)

type judge struct {
	earlier, all            []uint32 // the claim's seats without and with the group, in the numbers of one event
	orphans, earlierOrphans []uint32
}

// verdict judges a claim of the earlier seats and a group. Orphans that the earlier seats leave anyway may refuse the claim, but do
// not otherwise count against the group.
func (j *judge) verdict(searched *Plan, nights []Night, earlier, group []uint32) verdict {
	result := noOrphans
	for i := range nights {
		night := &nights[i]
		plan := searched
		if night.Plan != nil {
			plan = night.Plan
		}
		j.earlier = night.appendNumbers(j.earlier[:0], earlier)
		j.all = night.appendNumbers(append(j.all[:0], j.earlier...), group)
		counts := func(orphan uint32) bool { return !slices.Contains(night.Tolerated, orphan) }

		j.orphans = plan.NewOrphans(night.Free.Has, j.all, night.Orphans, j.orphans)
		if slices.ContainsFunc(j.orphans, counts) {
			return refused
		}
		if night.Orphans == OrphansForbid {
			continue
		}
		j.orphans = plan.NewOrphans(night.Free.Has, j.all, OrphansForbid, j.orphans)
		j.earlierOrphans = plan.NewOrphans(night.Free.Has, j.earlier, OrphansForbid, j.earlierOrphans)
		isNew := func(orphan uint32) bool { return counts(orphan) && !slices.Contains(j.earlierOrphans, orphan) }
		if slices.ContainsFunc(j.orphans, isNew) {
			result = unavoidableOrphans
		}
	}
	return result
}

// appendNumbers appends the event's own numbers for seats of the searched plan, and sorts the list.
func (n *Night) appendNumbers(list, seats []uint32) []uint32 {
	for _, seat := range seats {
		if n.Numbers != nil {
			seat = n.Numbers[seat]
		}
		list = append(list, seat)
	}
	slices.Sort(list)
	return list
}
