package claims

import (
	"fmt"
	"testing"

	"github.com/usherhq/usher/engine"
)

// TestLostClaimsStayOutOfTheLog claims seats that are taken, with all features of each event. The first such claim of a buyer must
// reach the log, because it begins the session. The others must not.
func TestLostClaimsStayOutOfTheLog(t *testing.T) {
	t.Parallel()
	const rounds = 20
	s := oneNode(t)
	logged := func() (entries uint64) {
		for _, g := range s.nodes[0].Admin().Status() {
			entries += g.Last
		}
		return entries
	}
	for _, via := range entryPoints {
		x := s.newSale(t, 0)
		for _, e := range x.events {
			claimAs := func(holder string, n int) {
				claims := make([]*claim, n)
				for i := range claims {
					c := &claim{event: e, EventID: e.id, HolderID: holder, SeatIDs: []string{"A-1", "A-2"}}
					if e.children {
						c.Tickets = []engine.TicketRequest{{Type: "child", SeatID: "A-2"}}
						c.Voucher = tenth
					}
					claims[i] = c
					if i%2 == 0 {
						x.giveKey(c)
					}
					x.show(c, x.admissionOf(e, holder))
				}
				outcomes, _ := x.send([]call{{via, s.nodes[0], claims}}, func() {})
				x.explain(outcomes)
				if a := claims[0].shown; a != nil {
					x.compareSession(a)
				}
			}
			claimAs("winner", 1)
			for _, together := range []int{1, 4} {
				loser := fmt.Sprint(together, " at ", e.id) // a new buyer, whose session has not begun
				claimAs(loser, together)
				before := logged()
				for range rounds {
					claimAs(loser, together)
				}
				// The leader may write an entry of its own meanwhile, such as a checksum.
				if n := logged() - before; n > rounds/4 {
					t.Errorf("%s, room %q, %+v: %d calls of %d lost claims made %d log entries", via.name, e.room, e.settings, rounds, together, n)
				}
			}
		}
	}
}
