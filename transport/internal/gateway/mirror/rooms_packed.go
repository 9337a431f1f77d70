package mirror

import (
	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/transport/internal/gateway/link"
)

// pack encodes Positions into Packed, and clears Positions. Each ticket gets a length-prefixed string, which is empty for a nil
// position.
func (r *PositionsResponse) pack(tickets []string) {
	list := link.Packer{Data: make([]byte, 0, 128*len(tickets))}
	item := link.Packer{}
	last := &FoundPosition{}
	for i, f := range r.Positions {
		item.Data = item.Data[:0]
		if f != nil {
			f.fields(&item, tickets[i], last)
			last = f
		}
		list.Bytes(&item.Data)
	}
	r.Positions = nil
	r.Packed = list.Data
}

func (r *PositionsResponse) unpack(tickets []string) error {
	list := link.Unpacker(r.Packed)
	item := link.Unpacker(nil)
	last := &FoundPosition{}
	for i := 0; i < len(tickets) && len(list.Data) > 0; i++ {
		var f *FoundPosition
		list.Bytes(&item.Data)
		if item.Data != nil {
			f = new(FoundPosition)
			f.fields(item, tickets[i], last)
			last = f
		}
		r.Positions = append(r.Positions, f)
	}
	if list.Err != nil || item.Err != nil || len(r.Positions) != len(tickets) {
		return errMalformedPositions
	}
	return nil
}

// fields encodes or decodes a position. The order of the fields is the wire format. Strings that equal those of last, the
// previous position, take one byte.
func (f *FoundPosition) fields(c *link.Packer, ticket string, last *FoundPosition) {
	link.PackNumber(c, &f.Number)
	link.PackNumber(c, &f.Version)
	c.TextLike(&f.Line, last.Line)
	c.TextLike(&f.Epoch, last.Epoch)
	c.TextLike(&f.Basis, last.Basis)

	p := &f.Position
	previous := &last.Position
	c.TextLike(&p.Ticket, ticket)
	c.TextLike(&p.EventID, previous.EventID)
	c.TextLike((*string)(&p.State), string(previous.State))
	c.TextLike(&p.Phase, previous.Phase)
	c.TextLike(&p.PausedReason, previous.PausedReason)
	c.TextLike(&p.Epoch, previous.Epoch)
	c.TextLike(&p.Message, previous.Message)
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
	c.TextLike(&p.Channel, previous.Channel)
	c.TextLike(&p.LineID, previous.LineID)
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
