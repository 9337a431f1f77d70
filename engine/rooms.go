package engine

// Rooms has the calls of those who run a waiting room: its state and pace, its invitations, and the proofs of its admissions and its draw.
// Buyers need none of them; they begin with [Engine.Join]. Its methods are safe for concurrent use.
type Rooms struct {
	eng *Engine
}

// Rooms returns the calls that run waiting rooms.
//
//go:noinline
func (eng *Engine) Rooms() *Rooms { return &Rooms{eng} }
