package shard

import (
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/network"
)

// GuestSeatsVersion is the cluster version from which a guest may hold less of a small event than other buyers.
const GuestSeatsVersion = 19

func (s *State) limitsAsGuest(m network.Mark) bool { return m != 0 && s.version >= GuestSeatsVersion }

// RefuseGuest returns inventory.ErrHeldLimit if a guest may not hold more places. It is for waiting lists, whose offers get their mark
// only after the grant. invited is the limit of an invitation that the holder has not used yet, or 0. Read-only.
func (s *State) RefuseGuest(event uint32, holder []byte, m network.Mark, invited, more uint32, out *inventory.Outcome) error {
	if !s.limitsAsGuest(m) {
		return nil
	}
	e := s.Event(event)
	return e.RefuseBuyer(&inventory.Terms{Holder: holder, Guest: true, MaxSeats: max(invited, s.allowed(e, holder))}, more, out)
}
