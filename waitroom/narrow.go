package waitroom

// This file has the forms for rooms of up to NarrowNights events. The released Go API exposes them through package quota.

// Narrow is Nights.Low. Its methods are those of Nights.
type Narrow uint32

func (n Narrow) wide() Nights          { return Nights{Low: uint32(n)} }
func (n Narrow) Set() uint16           { return uint16(n) }
func (n Narrow) Preferred() []int      { return n.wide().Preferred() }
func (n Narrow) List(events int) []int { return n.wide().List(events) }

// Wanted returns the entrant's nights.
func (e *Entrant) Wanted() Nights { return Nights{uint32(e.Nights), e.HighNights} }

// Wanting returns the entrant with these nights.
func (e Entrant) Wanting(n Nights) Entrant {
	e.Nights = Narrow(n.Low)
	e.HighNights = n.High
	return e
}

// SaleOver is SalesOver.
func (r *Room) SaleOver(n Narrow, now int64) bool { return r.SalesOver(n.wide(), now) }

// EachUnused is EachUnusedAdmission.
func (r *Room) EachUnused(fn func(lane uint8, place uint32, nights Narrow)) {
	r.EachUnusedAdmission(func(lane uint8, place uint32, n Nights) { fn(lane, place, Narrow(n.Low)) })
}
