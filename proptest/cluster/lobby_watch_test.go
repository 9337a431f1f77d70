//go:build slow && !race

package cluster

import (
	"cmp"
	"math/rand/v2"
	"net/http"
	"slices"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/proptest/process"
)

// watch checks the room's numbers at random nodes, until the test stops it.
func (l *lobby) watch() {
	for ; !l.stopped.Load(); time.Sleep(20 * time.Millisecond) {
		var r engine.Room
		if l.Nodes[rand.IntN(len(l.Nodes))].Public().Read(l.path("/room"), &r) != nil {
			continue // the node may be down
		}
		if r.Admitted+r.InShop > lobbyInside || r.AdmittedMinute > lobbyMinute {
			l.T.Errorf("too many people were admitted: %d may enter, %d are in the shop, %d were admitted within a minute", r.Admitted, r.InShop, r.AdmittedMinute)
		}
		// Everybody who was ever admitted is inside or over, because nobody leaves the line. At the opening
		// there is credit for the admissions of one second.
		let := r.Admitted + r.InShop + r.Over
		if most := int(time.Since(l.opens).Seconds()*lobbyMinute/60) + lobbyMinute/60 + 1; let > max(0, most) || let > 0 && r.Phase == "before" {
			l.T.Errorf("too many people were admitted: %d within %v of the opening, in phase %s", let, time.Since(l.opens), r.Phase)
		}
	}
}

// lineUp sorts people in the order of admission: one of gold for every three others.
func (l *lobby) lineUp() {
	l.T.Helper()
	drawn := l.redraw(l.Nodes[0])
	turn := func(p *lobbyPerson) int {
		position := drawn[p.first.Entrant]
		switch {
		case position == 0: // joined after the draw
			return 3 * lobbyPeople
		case p.tier == "gold":
			return 3 * position
		}
		return position
	}
	l.line = slices.SortedFunc(slices.Values(l.people), func(a, b *lobbyPerson) int { return cmp.Compare(turn(a), turn(b)) })
}

// next returns a random person who may be inside. To ask for all people would take a busy machine too long.
func (l *lobby) next() *lobbyPerson {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.line[rand.IntN(min(len(l.line), len(l.admitted)+lobbyInside))]
}

// serve lets admitted people leave, which makes room for others.
func (l *lobby) serve() {
	for ; !l.stopped.Load(); time.Sleep(time.Millisecond) {
		p := l.next()
		now, err := l.position(l.Nodes[rand.IntN(len(l.Nodes))], p.first.Ticket)
		if err != nil || now.State != engine.QueueAdmitted || now.AdmissionToken == "" {
			continue
		}
		l.note(now.Ticket, false)
		for range 200 {
			node := l.Nodes[rand.IntN(len(l.Nodes))]
			a, err := node.Public().Do(process.Request{Method: http.MethodDelete, Path: "/v1/queue/" + now.Ticket})
			if err == nil && a.Status == http.StatusNoContent {
				l.note(now.Ticket, true)
				break
			}
			time.Sleep(50 * time.Millisecond)
		}
	}
}

// note records that a ticket was admitted, and whether it is known to have left.
func (l *lobby) note(ticket string, left bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.admitted[ticket] = l.admitted[ticket] || left
}

func (l *lobby) position(n *process.Node, ticket string) (p engine.Place, err error) {
	err = n.Public().Read("/v1/queue/"+ticket, &p)
	return p, err
}
