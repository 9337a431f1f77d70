package lines

import "github.com/usherhq/usher/transport/internal/gateway/pack"

// pack moves Places into Packed: a string of bytes for each ticket, which is empty for nil.
func (r *PlacesResponse) pack(tickets []string) {
	all, one, last := pack.Codec{Data: make([]byte, 0, 128*len(tickets))}, pack.Codec{}, &Found{}
	for i, f := range r.Places {
		if one.Data = one.Data[:0]; f != nil {
			f.fields(&one, tickets[i], last)
			last = f
		}
		all.Bytes(&one.Data)
	}
	r.Places, r.Packed = nil, all.Data
}

// unpack reverses pack, if the upstream has used it.
func (r *PlacesResponse) unpack(tickets []string) error {
	all, one, last := pack.Reader(r.Packed), pack.Reader(nil), &Found{}
	for i := 0; i < len(tickets) && len(all.Data) > 0; i++ {
		var f *Found
		if all.Bytes(&one.Data); one.Data != nil {
			f = new(Found)
			f.fields(one, tickets[i], last)
			last = f
		}
		r.Places = append(r.Places, f)
	}
	if all.Err != nil || one.Err != nil || len(r.Places) != len(tickets) {
		return errMalformed
	}
	return nil
}

// fields lists the place of a ticket. last is the one before it in the response.
func (f *Found) fields(c *pack.Codec, ticket string, last *Found) {
	pack.Number(c, &f.Number)
	pack.Number(c, &f.Version)
	c.TextLike(&f.Line, last.Line)
	c.TextLike(&f.Epoch, last.Epoch)
	c.TextLike(&f.Basis, last.Basis)

	p, like := &f.Place, &last.Place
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
	pack.Number(c, &p.RatePerMinute)
	pack.Number(c, &p.Drawn)
	pack.Number(c, &p.InLobby)
	c.Time(&p.ServerTime)
	if pack.Present(c, &p.Position) {
		pack.Number(c, p.Position)
	}
	if pack.Present(c, &p.Ahead) {
		pack.Number(c, p.Ahead)
	}
	if pack.Present(c, &p.ETA) {
		pack.Number(c, &p.ETA.Low)
		pack.Number(c, &p.ETA.High)
	}
	if pack.Present(c, &p.OpensAt) {
		c.Time(p.OpensAt)
	}
	if pack.Present(c, &p.ExpiresAt) {
		c.Time(p.ExpiresAt)
	}
}
