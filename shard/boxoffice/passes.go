package boxoffice

import (
	"slices"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/opcode"
)

// A pass has no record. It names the place and an "issue", the serial number that a ticket's code gets when it is reissued. On
// each night, the pass stands for the place's ticket if Ticket.Reissue equals the pass's issue, so a door reads no other night's
// tickets. Passes are sold with issue 0. Replacing them gives all tickets the same new even issue. A ticket that is reissued
// alone gets an odd issue, and so leaves its pass.

// Pass names a season pass within its booking.
type Pass struct {
	Position int // which of the booking's places it is for, from 0; the same on all nights
	Issue    uint32
}

// Code returns the number that is in the pass's id.
func (p Pass) Code() uint32 { return codeOf(p.Position, p.Issue) }

// PassWith is the inverse of Pass.Code.
func PassWith(code uint32) (p Pass) {
	p.Position, p.Issue, _ = split(code)
	return p
}

// IsPassIssue reports whether an issue can belong to a pass, rather than to a ticket that was reissued alone.
func IsPassIssue(issue uint32) bool { return issue%2 == 0 }

// CodeFor returns the code under which a scan of pass p is recorded for ticket i, normally the ticket's current code.
//
// If the ticket was reissued after the pass was made, it is the revoked code with the pass's issue, so that an offline scan from
// before the reissue is judged like one of the old ticket. Ticket.Key stands for every issue up to the ticket's first, unless the
// pass was revoked before the ticket existed.
func (l TicketList) CodeFor(i int, p Pass) uint32 {
	t := &l[i]
	firstIssue := issueOf(t.Key)
	wasRevokedBefore := p.Issue < t.Revoked && t.Revoked <= firstIssue
	switch {
	case p.Issue >= t.Reissue:
		return t.Code
	case p.Issue <= firstIssue && !wasRevokedBefore:
		return t.Key
	}
	return codeOf(i, p.Issue)
}

// ReissueScope says which tickets a ReissueSeason changes.
type ReissueScope uint8

// The scopes. The numbers are in the log and never change.
const (
	ReissueNamed  ReissueScope = 0 // the tickets in SeasonNight.Changes
	ReissueNights ReissueScope = 1 // all valid tickets
	ReissuePasses ReissueScope = 2 // all valid tickets, and the tickets for resale, which may return. The passes are replaced
)

// ReissueSeason reissues tickets of a package's booking on several nights, all or none.
type ReissueSeason struct {
	Event, Booking uint32 // the booking's first record
	Scope          ReissueScope
	Nights         []SeasonNight
	Key            inventory.Key
}

// SeasonNight is one night of a ReissueSeason. Hold and From are the hold and the tickets that the engine has read, and must be
// current.
type SeasonNight struct {
	Event, Booking, Hold uint32
	From                 Tickets
	Changes              []TicketChange
}

var opReissueSeason = opcode.Define[ReissueSeason](opcode.Op{Number: 239, Since: shard.SeasonsVersion, Office: true})

func (*ReissueSeason) Op() *opcode.Op { return opReissueSeason }

// RequestKey implements [shard.Keyed].
func (c *ReissueSeason) RequestKey() (uint32, *inventory.Key) { return c.Event, &c.Key }

// Work implements [opcode.Costly].
func (c *ReissueSeason) Work() int { return 8 * (1 + len(c.Nights)) }

// Fields implements [fields.Value].
func (c *ReissueSeason) Fields(f *fields.Fields) {
	f.U32(&c.Event)
	f.U32(&c.Booking)
	fields.Enum(f, &c.Scope, ReissuePasses)
	fields.List(f, &c.Nights, shard.MaxItems, func(f *fields.Fields, n *SeasonNight) {
		f.U32(&n.Event)
		f.U32(&n.Booking)
		f.U32(&n.Hold)
		n.From.list(f)
		listTicketChanges(f, &n.Changes)
	})
	key(f, &c.Key)
}

// apply sets out.Number to the booking. The errors are those of ChangeTickets.
func (c *ReissueSeason) apply(o *Office, now int64, out *shard.Result) {
	o.seats.OnceForever(now, c.Event, &c.Key, out, func(e *inventory.Event) {
		var before []Tickets
		var issue uint32
		before, issue, out.Err = c.plan(o, now, e)
		if out.Err != nil {
			return
		}
		for i, night := range c.Nights {
			after := slices.Clone(before[i].List)
			for _, index := range c.pick(o, &night, after) {
				ticket := &after[index]
				ticket.Code = codeOf(index, issue)
				ticket.Revoked = ticket.Reissue
				ticket.Reissue = issue
				ticket.ReissuedAt = now
			}
			o.write(night.Event).paid.setTickets(o.gen, night.Booking, before[i].next(after))
			o.countReissue(night.Event, night.Booking)
			o.seats.NoteSeats(now, night.Event, night.Booking, inventory.ChangeDetails)
		}
		e.AnswerBooking(c.Booking, &out.Outcome)
	})
}

// plan returns the present tickets of each night, and an issue that none of them has had.
func (c *ReissueSeason) plan(o *Office, now int64, firstEvent *inventory.Event) (before []Tickets, issue uint32, _ error) {
	if !hasBooking(firstEvent, c.Booking) {
		return nil, 0, inventory.ErrUnknownBooking
	}
	for _, night := range c.Nights {
		e := o.seats.Event(night.Event)
		if e == nil || !hasBooking(e, night.Booking) {
			return nil, 0, inventory.ErrUnknownBooking
		}

		change := ChangeTickets{Event: night.Event, Booking: night.Booking, Action: ActionReissue, Settings: o.SettingsVersion(night.Event), Hold: night.Hold, From: night.From}
		if err := change.refuseBooking(o, now, o.isPaying(c.Event, c.Booking)); err != nil {
			return nil, 0, err
		}

		tickets := change.before(o)
		if err := change.refuseOutdated(o, e, tickets.List); err != nil {
			return nil, 0, err
		}
		if !tickets.List.Accepts(night.Changes) || tickets.List.Check() != nil {
			return nil, 0, inventory.ErrBadRequest
		}

		// The step is larger after a restore, to skip codes that the backup lacks.
		for _, t := range tickets.List {
			issue = max(issue, issueOf(t.Code)+uint32(issueStepFor(e.Salt())))
		}
		before = append(before, tickets)
	}

	if IsPassIssue(issue) != (c.Scope == ReissuePasses) {
		issue++
	}
	if issue >= maxIssue {
		return nil, 0, o.exhausted(ErrCodesUsedUp)
	}
	return before, issue, nil
}

func (c *ReissueSeason) pick(o *Office, n *SeasonNight, tickets TicketList) (indexes []int) {
	if c.Scope == ReissueNamed {
		for _, change := range n.Changes {
			indexes = append(indexes, int(change.Index))
		}
		return indexes
	}
	for i, t := range tickets {
		if !t.Ended {
			indexes = append(indexes, i)
		}
	}

	// Tickets that are up for resale have ended, but may be taken back.
	for _, r := range o.Resales(n.Event, n.Booking) {
		if c.Scope == ReissuePasses && r.Status == ResaleOpen && r.Ticket != 0 {
			indexes = append(indexes, int(r.Ticket-1))
		}
	}
	return indexes
}
