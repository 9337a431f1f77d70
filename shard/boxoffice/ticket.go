package boxoffice

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/seating"
)

// A ticket keeps its index in the booking's [TicketList]. What changes is its code, which goes into the printed ticket ID. A
// ticket is sold with the code of its place. Every change that outdates the printed ticket gives it a code that no ticket of the
// booking has had. So an old code never admits again, but still identifies its ticket, until a full list forgets it
// (ticket_history.go).

// MaxTicketType limits a ticket type's name, in bytes.
const MaxTicketType = inventory.MaxTypeName

// Ticket is a booking's right to one place.
type Ticket struct {
	// Key is the ticket's first code, under which its name and check-ins are stored. It never changes.
	Key    uint32
	Code   uint32 // the only code that admits
	Seat   uint32 // as TicketPlace returns it
	Type   string // empty if there is none
	Amount int64  // what was paid for it, in minor units: its price and fees, minus its share of a discount
	Off    int64  // how much more it would have cost without a discount; 0 until the booking's tickets are first changed
	Ended  bool   // it was cancelled, or given back for resale. It becomes valid again only if it is taken back unsold

	// A ticket's codes have ascending serial numbers, called issues. A reissue revokes all earlier codes. These fields describe the
	// last two reissues, and are 0 if there was no such reissue.
	Revoked    uint32 // the issue of the reissue before the last
	Reissue    uint32 // the issue of the last reissue
	ReissuedAt int64  // of the last reissue, unix ms
}

// SoldTicket returns a ticket as it was sold. code is its seat's number or, for a booking's nth place in an area,
// inventory.AreaCode with the quantity n.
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

// Arrived reports whether the ticket came from an exchange for another night, and so was not part of this night's sale. Such a
// ticket begins with a later code.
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

func codeOf(index int, issue uint32) uint32 { return laterCode | uint32(index)<<issueBits | issue }

// split takes a later code apart. ok is false for the code of a place, whose issue is 0.
func split(code uint32) (index int, issue uint32, ok bool) {
	if code>>30 != 1 {
		return 0, 0, false
	}
	return int(code &^ laterCode >> issueBits), code & maxIssue, true
}

func issueOf(code uint32) uint32 {
	_, issue, _ := split(code)
	return issue
}

// CountsScan reports whether an offline door's scan of code at the time at, in unix ms, uses the ticket up. It does unless the
// code was already revoked then.
//
// Only the time of the last reissue is stored. The scan of a code that an earlier reissue revoked does not count, so that it
// cannot lock the ticket's owner out.
func (t *Ticket) CountsScan(code uint32, at int64) bool {
	issue := issueOf(code)
	neverRevoked := issue >= t.Reissue
	revokedAfterScan := issue >= t.Revoked && at < t.ReissuedAt
	return neverRevoked || revokedAfterScan
}

// TicketList holds all tickets that a booking has or had. Its methods do not change it, because snapshots share it.
type TicketList []Ticket

// Fields implements [fields.Value].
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
			codes[last]++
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

func (t *Ticket) codesFitIndex(i int) bool {
	if index, _, isLater := split(t.Key); isLater && index != i {
		return false
	}
	if index, _, isLater := split(t.Code); isLater {
		return index == i
	}
	return t.Code == t.Key
}

func (t *Ticket) hasPossibleValues() bool {
	amountsAreValid := t.Amount >= 0 && t.Off >= 0
	issuesAscend := t.Revoked <= t.Reissue && t.Reissue <= issueOf(t.Code)
	return t.Seat == TicketPlace(t.Seat) && amountsAreValid && issuesAscend
}
