package boxoffice

import (
	"maps"
	"slices"

	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/inventory"
)

// TicketChange names a ticket by its index in a booking's TicketList. For Exchange it also says what the ticket becomes.
type TicketChange struct {
	Index uint32
	// Unused means that the ticket was picked from several because it was unused, so it must still be.
	Unused bool

	Seat   uint32
	Type   string
	Amount int64
	Off    int64
}

func listTicketChanges(f *fields.Fields, changes *[]TicketChange) {
	fields.List(f, changes, MaxTickets, func(f *fields.Fields, c *TicketChange) {
		f.U32(&c.Index)
		f.Bool(&c.Unused)
		f.U32(&c.Seat)
		f.Text(&c.Type, MaxTicketType)
		f.I64(&c.Amount)
		f.I64(&c.Off)
	})
}

// Accepts reports whether changes name valid tickets, in ascending order.
func (l TicketList) Accepts(changes []TicketChange) bool {
	for i, c := range changes {
		isValid := int(c.Index) < len(l) && !l[c.Index].Ended
		isOutOfOrder := i > 0 && c.Index <= changes[i-1].Index
		if !isValid || isOutOfOrder {
			return false
		}
	}
	return true
}

// IssueStep is how far a ticket's issue advances with each new code.
type IssueStep uint32

// issueStepFor returns a larger step for an event that was restored from a backup, whose salt is not zero, to skip the codes that
// were issued and revoked after the backup.
func issueStepFor(salt [16]byte) IssueStep {
	if salt == [16]byte{} {
		return 1
	}
	return 64 + IssueStep(salt[0])
}

// End returns the list with some tickets ended. l.Accepts(changes) must be true, as for Exchange and Reissue.
func (l TicketList) End(changes []TicketChange) TicketList {
	l = slices.Clone(l)
	for _, c := range changes {
		l[c.Index].Ended = true
	}
	return l
}

// Exchange returns the list with other places, types and amounts. A ticket keeps its code if only its amount changes.
func (l TicketList) Exchange(changes []TicketChange, step IssueStep) TicketList {
	l = slices.Clone(l)
	for _, c := range changes {
		t := &l[c.Index]
		if t.Seat != c.Seat || t.Type != c.Type {
			l.renew(int(c.Index), step)
		}
		t.Seat = c.Seat
		t.Type = c.Type
		t.Amount = c.Amount
		t.Off = c.Off
	}
	return l
}

// ChangedTickets returns the changes with which Exchange turns before into after. It copies Unused from the changes in picked.
func ChangedTickets(before, after TicketList, picked []TicketChange) (changes []TicketChange) {
	for i, t := range after {
		if old := before[i]; t.Seat != old.Seat || t.Type != old.Type || t.Amount != old.Amount || t.Off != old.Off {
			unused := slices.ContainsFunc(picked, func(c TicketChange) bool { return int(c.Index) == i && c.Unused })
			changes = append(changes, TicketChange{Index: uint32(i), Unused: unused, Seat: t.Seat, Type: t.Type, Amount: t.Amount, Off: t.Off})
		}
	}
	return changes
}

// Reissue returns the list with new codes for some tickets, whose earlier codes are revoked at now, in unix ms.
func (l TicketList) Reissue(changes []TicketChange, now int64, step IssueStep) TicketList {
	l = slices.Clone(l)
	for _, c := range changes {
		l.renew(int(c.Index), step)
		t := &l[c.Index]
		t.Revoked = t.Reissue
		t.Reissue = issueOf(t.Code)
		t.ReissuedAt = now
	}
	return l
}

// Restore returns the list after tickets are taken back from resale. Those at indexes keep their codes, so that what the buyer
// has printed still admits. Those in others were given back by an older command, before the booking had a list, and are appended.
func (l TicketList) Restore(indexes []int, others []Ticket) TicketList {
	l = slices.Clone(l)
	for _, i := range indexes {
		l[i].Ended = false
	}

	keys := make(map[uint32]bool, len(l))
	for _, t := range l {
		keys[t.Key] = true
	}
	for _, t := range others {
		t.Key = t.Seat
		for t.InArea() && keys[t.Key] { // the older command gives back the last places of an area
			t.Key++
		}
		if keys[t.Key] {
			t.Key = codeOf(len(l), 0)
		}
		t.Code = t.Key
		keys[t.Key] = true
		l = append(l, t)
	}
	return l
}

// Receive returns the list with new tickets appended, in exchange for tickets of another night. It ignores the indexes of the
// changes. The result predicts the valid tickets, but not their codes: it may be longer than MaxTickets.
func (l TicketList) Receive(changes []TicketChange, step IssueStep) TicketList {
	return l.receiveAt(len(l), changes, step)
}

func (l TicketList) receiveAt(first int, changes []TicketChange, step IssueStep) TicketList {
	l = slices.Concat(l, make(TicketList, max(first+len(changes)-len(l), 0)))
	for i, c := range changes {
		index := first + i
		code := codeOf(index, issueOf(l[index].Code)+uint32(step))
		l[index] = Ticket{Key: code, Code: code, Seat: c.Seat, Type: c.Type, Amount: c.Amount, Off: c.Off}
	}
	return l
}

func (l TicketList) renew(i int, step IssueStep) {
	l[i].Code = codeOf(i, min(issueOf(l[i].Code)+uint32(step), maxIssue))
}

// CodesUsedUp reports whether a ticket has taken its last code. Such a list must not be stored, so that no code repeats.
func (l TicketList) CodesUsedUp() bool {
	return len(l) > MaxTickets || slices.ContainsFunc(l, func(t Ticket) bool { return issueOf(t.Code) == maxIssue })
}

// TicketDifference returns the places that a change frees and takes, as a booking lists them.
func TicketDifference(before, after TicketList) (free, take []uint32) {
	gain := make(map[uint32]int)
	for _, t := range before.Valid() {
		gain[t.Seat]--
	}
	for _, t := range after.Valid() {
		gain[t.Seat]++
	}
	for _, seat := range slices.Sorted(maps.Keys(gain)) {
		change := gain[seat]
		code := seat
		if area, _, inArea := inventory.SplitCode(seat); inArea {
			code = inventory.AreaCode(area, uint32(max(change, -change)))
		}
		switch {
		case change < 0:
			free = append(free, code)
		case change > 0:
			take = append(take, code)
		}
	}
	return free, take
}
