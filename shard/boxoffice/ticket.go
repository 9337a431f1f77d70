package boxoffice

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/seating"
)

// This file represents the individual tickets of a booking. Each has a place, a type and a price of its own, even in a standing
// area.
//
// A ticket always keeps its index in the booking's [TicketList]; tickets that are exchanged from other nights are appended. What
// changes is its code, which goes into the printed ticket ID. A ticket is sold with the code of its place. Every change that
// outdates the printed ticket gives it a code that no ticket of the booking has had. So an old code never admits again, but still
// identifies its ticket, until a full list forgets it (ticket_history.go).
//
// There are three ranges of codes, from low to high: seat numbers; "later" codes, which changes issue; and area codes, which pack a
// standing area and a quantity or an ordinal.

// MaxTicketType is the maximum size in bytes of a ticket type's name.
const MaxTicketType = inventory.MaxTypeName

// Ticket is the right of a booking to one seat, or to one place in an area.
type Ticket struct {
	// Key never changes. The ticket's name and check-in are stored under it. It is the ticket's first code.
	Key    uint32
	Code   uint32 // the only code that admits
	Seat   uint32 // a seat's number, or the code that all places of an area share: see TicketPlace
	Type   string // empty if there is none
	Amount int64  // what was paid for it, in minor units: its price and fees, minus its share of a discount
	Off    int64  // how much more it would have cost without a discount; 0 until the booking's tickets are first changed
	Ended  bool   // it was cancelled, or given back for resale. It becomes valid again only if it is taken back unsold

	// A ticket's codes have ascending serial numbers, called issues. A reissue revokes all earlier codes. These fields describe the
	// last two reissues, and are 0 if there was no such reissue.
	Revoked    uint32 // the issue that the reissue before the last gave the ticket
	Reissue    uint32 // the issue that the last reissue gave the ticket
	ReissuedAt int64  // when the last reissue was made, unix ms
}

// SoldTicket returns a ticket that has not changed since it was sold. code is the number of its seat. For the nth place that a
// booking has in an area, it is inventory.AreaCode with the quantity n.
func SoldTicket(code uint32) Ticket { return Ticket{Key: code, Code: code, Seat: TicketPlace(code)} }

// TicketPlace maps all places of an area to one code, the area's code with quantity 1. It returns a seat's number unchanged.
func TicketPlace(code uint32) uint32 {
	if area, _, inArea := inventory.SplitCode(code); inArea {
		return inventory.AreaCode(area, 1)
	}
	return code
}

// InArea reports whether the ticket is for a standing area.
func (t *Ticket) InArea() bool {
	_, _, is := inventory.SplitCode(t.Seat)
	return is
}

// Arrived reports whether the ticket came from an exchange of a ticket for another event (night) of the booking, and so was not part
// of this night's sale. Such a ticket begins with a later code.
func (t *Ticket) Arrived() bool { return issueOf(t.Key) > 0 }

// Succeeds reports whether a code with the ticket's index is older than the ticket, and so belongs to a ticket that is forgotten.
func (t *Ticket) Succeeds(code uint32) bool { return issueOf(code) < issueOf(t.Key) }

// A "later" code is a code that a change has issued. From the top, it consists of the bits 01, the ticket's index and the issue. Its
// value therefore lies between the seat numbers and the area codes.
const (
	laterCode = 1 << 30
	issueBits = 19
	maxIssue  = 1<<issueBits - 1
	// MaxTickets is the maximum length of a list.
	MaxTickets = laterCode >> issueBits
)

var _ [MaxTickets - 2*seating.MaxSeatsPerHold]struct{} // fails to compile if MaxTickets is too small

// codeOf returns the later code for the ticket at this index, with this issue.
func codeOf(index int, issue uint32) uint32 { return laterCode | uint32(index)<<issueBits | issue }

// split returns the ticket's index and the issue in a later code. ok is false for the code of a place, whose issue is 0.
func split(code uint32) (index int, issue uint32, ok bool) {
	if code>>30 != 1 {
		return 0, 0, false
	}
	return int(code &^ laterCode >> issueBits), code & maxIssue, true
}

// issueOf returns the serial number in a code, which is 0 for the code of a place.
func issueOf(code uint32) uint32 {
	_, issue, _ := split(code)
	return issue
}

// CountsScan reports whether an entry at an offline door uses the ticket up. The door scanned code at the time at, in unix ms. The
// entry counts unless the code was already revoked at that time.
//
// The ticket stores only the time of its last reissue. If an earlier reissue revoked the code, it is unknown whether the scan came
// first. The scan then does not count, so that it cannot lock the ticket's owner out.
func (t *Ticket) CountsScan(code uint32, at int64) bool {
	issue := issueOf(code)
	neverRevoked := issue >= t.Reissue
	revokedAfterScan := issue >= t.Revoked && at < t.ReissuedAt
	return neverRevoked || revokedAfterScan
}

// TicketList holds all tickets that a booking has or had. Its methods do not change it, because snapshots share it.
type TicketList []Ticket

// Fields encodes or decodes the tickets, depending on the direction of f.
func (l *TicketList) Fields(f *fields.Fields) {
	fields.List(f, (*[]Ticket)(l), MaxTickets, func(f *fields.Fields, t *Ticket) {
		f.U32(&t.Key)
		f.U32(&t.Code)
		f.U32(&t.Seat)
		f.Text(&t.Type, MaxTicketType)
		f.I64(&t.Amount)
		f.I64(&t.Off)
		f.Bool(&t.Ended)
		f.U32(&t.Revoked)
		f.U32(&t.Reissue)
		f.I64(&t.ReissuedAt)
	})
}

// Find returns the index of the ticket that has or had a code, or -1 if there is none. If that ticket is forgotten, another has the
// index: see Ticket.Succeeds.
func (l TicketList) Find(code uint32) int {
	i, issue, later := split(code)
	switch {
	case !later:
		return slices.IndexFunc(l, func(t Ticket) bool { return t.Key == code })
	case i >= len(l) || issue > issueOf(l[i].Code):
		return -1
	}
	return i
}

// Lacks reports whether a code comes from a change that the list does not have.
func (l TicketList) Lacks(code uint32) bool { return issueOf(code) > 0 && l.Find(code) < 0 }

// Valid returns the tickets that have not ended: seats in the order of their numbers, then places in areas.
func (l TicketList) Valid() TicketList {
	bySeat := func(a, b Ticket) int { return cmp.Compare(a.Seat, b.Seat) }
	ended := func(t Ticket) bool { return t.Ended }
	if !slices.ContainsFunc(l, ended) && slices.IsSortedFunc(l, bySeat) {
		return l
	}
	valid := slices.DeleteFunc(slices.Clone(l), ended)
	slices.SortStableFunc(valid, bySeat)
	return valid
}

// Seats returns the places of the valid tickets as a booking lists them, with one code for each area.
func (l TicketList) Seats() (codes []uint32) {
	for _, t := range l.Valid() {
		if last := len(codes) - 1; last >= 0 && t.InArea() && TicketPlace(codes[last]) == t.Seat {
			codes[last]++ // one more place in the same area
		} else {
			codes = append(codes, t.Seat)
		}
	}
	return codes
}

// Check returns an error if two tickets could be confused, or if one has an impossible value.
func (l TicketList) Check() error {
	keys := make(map[uint32]bool, len(l))
	for i, t := range l {
		if keys[t.Key] || !t.codesFitIndex(i) || !t.hasPossibleValues() {
			return fmt.Errorf("ticket %d is %+v", i, t)
		}
		keys[t.Key] = true
	}
	return nil
}

// codesFitIndex reports whether the ticket's key and code identify the ticket at index i. A later code must contain that index, and any
// other code must still be the key.
func (t *Ticket) codesFitIndex(i int) bool {
	if index, _, isLater := split(t.Key); isLater && index != i {
		return false
	}
	if index, _, isLater := split(t.Code); isLater {
		return index == i
	}
	return t.Code == t.Key
}

// hasPossibleValues reports whether Seat has the form of TicketPlace, no amount is negative, and the issues are in order.
func (t *Ticket) hasPossibleValues() bool {
	amountsAreValid := t.Amount >= 0 && t.Off >= 0
	issuesAscend := t.Revoked <= t.Reissue && t.Reissue <= issueOf(t.Code)
	return t.Seat == TicketPlace(t.Seat) && amountsAreValid && issuesAscend
}
