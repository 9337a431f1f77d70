package tickets

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/records"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
)

// Pass is not stored, but derived from the booking, a position and an issue: see passes.go.
type Pass struct {
	Ticket    // the pass's own id, and the place, type and name that it shows
	Signed    string
	Package   string
	EventIDs  []string // the nights that it admits to
	TicketIDs []string
}

// Passes returns the wanted passes of a booking that admit to some night. Only a package or a span has any.
func Passes(ctx context.Context, secrets *access.Access, first *catalog.Event, booking uint32, wanted func(boxoffice.Pass) bool) (all []Pass, _ error) {
	soldAs, err := PackageOf(ctx, first, booking)
	if soldAs == nil {
		return nil, err
	}

	// Collect, for each position, the tickets that a pass still stands for. A ticket that was reissued alone has a code of its own.
	byPosition := make(map[int][]passTicket)
	var issue uint32 // the newest; nights that are long over may have an earlier one
	if err := records.EachPart(ctx, records.Ref{Event: first, Number: booking}, func(v txn.View, n uint32) error {
		night, err := NightOf(v, n)
		issue = max(issue, night.Issue())
		for position, t := range night.Tickets {
			pass := boxoffice.Pass{Position: position, Issue: t.Reissue}
			admitsByPass := boxoffice.IsPassIssue(pass.Issue) && night.Refusal(pass) == ""
			if admitsByPass {
				ticket := passTicket{Ticket: AtDoor(v, n, t), event: v.Event, weight: passWeight(v, t)}
				byPosition[position] = append(byPosition[position], ticket)
			}
		}
		return err
	}); err != nil {
		return nil, err
	}

	key, err := Key(ctx, secrets, first.ID)
	if err != nil {
		return nil, err
	}
	for _, position := range slices.Sorted(maps.Keys(byPosition)) {
		pass := boxoffice.Pass{Position: position, Issue: issue}
		if !wanted(pass) {
			continue
		}
		if soldAs.IsSpan() { // a stay may have gained earlier nights
			slices.SortFunc(byPosition[position], func(a, b passTicket) int { return catalog.InOrder(a.event, b.event) })
		}
		signed := passFor(byPosition[position])
		signed.TicketID = first.Ciphers.Pass(first.Group, first.No, booking, pass.Code())
		signed.Package = soldAs.Name
		signed.Signed, err = key.Sign(Payload{TicketID: signed.TicketID, EventID: PassAudience})
		if err != nil {
			return nil, err
		}
		all = append(all, signed)
	}
	return all, nil
}

type passTicket struct {
	Ticket
	event *catalog.Event
	// weight is the ticket's vote for the place that the pass shows, which may differ between nights.
	weight int
}

// passWeight favours nights that are still on sale. Having the place originally sold only breaks a tie.
func passWeight(v txn.View, t *boxoffice.Ticket) (weight int) {
	if t.Seat == boxoffice.TicketPlace(t.Key) {
		weight++
	}
	if !v.Inventory().SaleOver(v.Now) {
		weight += shard.MaxItems
	}
	return weight
}

// passFor shows the place whose tickets weigh most together.
func passFor(nights []passTicket) (pass Pass) {
	weights := make(map[[3]string]int)
	bestWeight := 0
	for _, ticket := range nights {
		pass.EventIDs = append(pass.EventIDs, ticket.EventID)
		pass.TicketIDs = append(pass.TicketIDs, ticket.TicketID)
		pass.Name = cmp.Or(pass.Name, ticket.Name)
		place := [...]string{ticket.SeatID, ticket.AreaID, ticket.TicketType}
		weights[place] += ticket.weight
		if weights[place] >= bestWeight {
			bestWeight = weights[place]
			pass.SeatID = ticket.SeatID
			pass.AreaID = ticket.AreaID
			pass.Section = ticket.Section
			pass.Row = ticket.Row
			pass.Number = ticket.Number
			pass.Category = ticket.Category
			pass.TicketType = ticket.TicketType
		}
	}
	return pass
}

// PassTarget locates a pass's booking. Resolving it also stores the result of FindPass in *t.
func PassTarget(secrets *access.Access, text string, t *boxoffice.TicketRef) catalog.Target {
	return func(ctx context.Context, c *catalog.Catalog) (ref *catalog.Event, _ uint32, err error) {
		ref, *t, err = FindPass(ctx, c, secrets, text)
		if err == nil {
			ref.Preload()
		}
		return ref, t.Booking, err
	}
}
