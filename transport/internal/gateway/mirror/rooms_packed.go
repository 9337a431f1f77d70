package mirror

import (
	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/transport/internal/gateway/link"
)

// This file is the compact binary form in which a node sends the positions of queue tickets to a gateway. One function, fields, both
// encodes and decodes, because a link.Packer either writes or fills the fields that it is given. The order of the fields is the wire
// format.

// pack encodes Positions into Packed, and clears Positions. Each ticket gets a length-prefixed string, which is empty for a nil
// position.
func (r *PositionsResponse) pack(tickets []string) {
	all := link.Packer{Data: make([]byte, 0, 128*len(tickets))}
	one := link.Packer{}
	last := &FoundPosition{}
	for i, f := range r.Positions {
		one.Data = one.Data[:0]
		if f != nil {
			f.fields(&one, tickets[i], last)
			last = f
		}
		all.Bytes(&one.Data)
	}
	r.Positions = nil
	r.Packed = all.Data
}

// unpack reverses pack, if the upstream has used it.
func (r *PositionsResponse) unpack(tickets []string) error {
	all := link.Unpacker(r.Packed)
	one := link.Unpacker(nil)
	last := &FoundPosition{}
	for i := 0; i < len(tickets) && len(all.Data) > 0; i++ {
		var f *FoundPosition
		all.Bytes(&one.Data)
		if one.Data != nil {
			f = new(FoundPosition)
			f.fields(one, tickets[i], last)
			last = f
		}
		r.Positions = append(r.Positions, f)
	}
	if all.Err != nil || one.Err != nil || len(r.Positions) != len(tickets) {
		return errMalformedPositions
	}
	return nil
}

// fields encodes or decodes a position; see link.Packer. Strings that equal those of last, the previous position, take one byte.
func (f *FoundPosition) fields(c *link.Packer, ticket string, last *FoundPosition) {
	link.PackNumber(c, &f.Number)
	link.PackNumber(c, &f.Version)
	c.TextLike(&f.Line, last.Line)
	c.TextLike(&f.Epoch, last.Epoch)
	c.TextLike(&f.Basis, last.Basis)

	p := &f.Position
	like := &last.Position
	c.TextLike(&p.Ticket, ticket)
	c.TextLike(&p.EventID, like.EventID)
	c.TextLike((*string)(&p.State), string(like.State))
	c.TextLike(&p.Phase, like.Phase)
	c.TextLike(&p.PausedReason, like.PausedReason)
	c.TextLike(&p.Epoch, like.Epoch)
	c.TextLike(&p.Message, like.Message)
	c.Text(&p.Reason, &p.Tier, &p.Entrant, &p.AdmissionToken)
	c.Texts(&p.Events)
	c.Flags(&p.Paused, &p.NothingLeft, &p.SaleOver, &p.SessionStarted)
	link.PackNumber(c, &p.RatePerMinute)
	link.PackNumber(c, &p.Drawn)
	link.PackNumber(c, &p.InLobby)
	c.Time(&p.ServerTime)
	if link.PackPresent(c, &p.Position) {
		link.PackNumber(c, p.Position)
	}
	if link.PackPresent(c, &p.Ahead) {
		link.PackNumber(c, p.Ahead)
	}
	if link.PackPresent(c, &p.ETA) {
		link.PackNumber(c, &p.ETA.Low)
		link.PackNumber(c, &p.ETA.High)
	}
	if link.PackPresent(c, &p.OpensAt) {
		c.Time(p.OpensAt)
	}
	if link.PackPresent(c, &p.ExpiresAt) {
		c.Time(p.ExpiresAt)
	}
	c.TextLike(&p.Channel, like.Channel)
	c.TextLike(&p.LineID, like.LineID)
	c.Text(&p.HoldID, (*string)(&p.NoHold))
	c.Flags(&p.TypesDropped)
	preferenceFields(c, p)
	if link.PackPresent(c, &p.Guaranteed) {
		link.PackNumber(c, p.Guaranteed)
	}
}

// preferenceFields encodes or decodes what a holder can change while waiting: their request for seats, and whether they have given a
// mail address. Equal values have equal bytes.
func preferenceFields(c *link.Packer, p *engine.Place) {
	c.Flags(&p.HasEmail)
	if !link.PackPresent(c, &p.Request) {
		return
	}
	r := p.Request
	link.PackNumber(c, &r.Quantity)
	link.PackNumber(c, &r.Accessible)
	link.PackNumber(c, &r.Companion)
	c.Flags(&r.Apart)
	c.Texts(&r.Categories)
	c.Counts(&r.Types)
	if link.PackPresent(c, &r.MaxPrice) {
		link.PackNumber(c, &r.MaxPrice.Amount)
		c.Text(&r.MaxPrice.Currency)
	}
}
