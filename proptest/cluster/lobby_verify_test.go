//go:build slow && !race

package cluster

import (
	"crypto/sha256"
	"encoding/csv"
	"encoding/hex"
	"fmt"
	"net/http"
	"strconv"
	"strings"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/proptest/model/rooms"
	"github.com/usherhq/usher/proptest/process"
)

// verify compares every node with what people were told.
func (l *lobby) verify() {
	l.T.Helper()
	drawn := l.redraw(l.Nodes[0])
	for _, n := range l.Nodes[1:] {
		if other := l.redraw(n); fmt.Sprint(other) != fmt.Sprint(drawn) {
			l.T.Errorf("all nodes must show the same draw, but node %s shows another one", n.ID)
		}
	}
	tickets := map[string]string{}
	lobbied := 0
	for _, p := range l.people {
		if other := tickets[p.first.Ticket]; other != "" {
			l.T.Errorf("%s and %s have the same ticket", other, p.holder)
		}
		tickets[p.first.Ticket] = p.holder
		if position := drawn[p.first.Entrant]; position != 0 {
			p.seen = position
			lobbied++
		} else if p.first.State == engine.QueueLobby {
			l.T.Errorf("%s was in the lobby, but is not in the draw", p.holder)
		}
	}
	if lobbied != len(drawn) || lobbied < lobbyPeople/4 || lobbied == lobbyPeople {
		l.T.Errorf("%d of %d people joined the draw, which has %d entrants; the test needs some in it and some after it", lobbied, lobbyPeople, len(drawn))
	}
	for i, n := range l.Nodes {
		l.verifyPositions(n)
		for k := i; k < lobbyPeople; k += 97 {
			l.joinsAgain(k)
		}
	}
	l.T.Logf("%d in the draw, %d let in", lobbied, len(l.admitted))
}

// joinsAgain checks that a waiting person who joins again gets the same place.
func (l *lobby) joinsAgain(i int) {
	l.T.Helper()
	p := l.people[i]
	now, err := l.position(l.Nodes[0], p.first.Ticket)
	if err != nil || now.State != engine.QueueWaiting {
		return
	}
	if again := l.join(i); again.first.Ticket != p.first.Ticket || again.first.Drawn != p.seen {
		l.T.Errorf("%s joined again and must keep the place, but got %+v instead of ticket %s at place %d", p.holder, again.first, p.first.Ticket, p.seen)
	}
}

// redraw repeats the published draw, and returns the places by entrant.
func (l *lobby) redraw(n *process.Node) map[string]int {
	l.T.Helper()
	var d engine.Draw
	if err := n.Public().Read(l.path("/room/draw"), &d); err != nil {
		l.T.Fatal(err)
	}
	seed, err := hex.DecodeString(d.Seed)
	if sum := sha256.Sum256(seed); err != nil || !d.Done || hex.EncodeToString(sum[:]) != l.commit || d.Commitment != l.commit {
		l.T.Fatalf("the draw must be done with the seed whose hash %s was published before, but is %+v", l.commit, d)
	}
	a := n.Public().Must(l.T, http.StatusOK, process.Get(l.path("/room/entrants")), nil)
	rows, err := csv.NewReader(strings.NewReader(a.Body)).ReadAll()
	if err != nil || len(rows) < 2 || strings.Join(rows[0], ",") != "entrant,tier,place" {
		l.T.Fatalf("%v, %d rows", err, len(rows))
	}
	rows = rows[1:]
	var ids [][16]byte
	for _, row := range rows {
		id, err := hex.DecodeString(row[0])
		if err != nil || len(id) != 16 {
			l.T.Fatalf("entrant %q", row[0])
		}
		ids = append(ids, [16]byte(id))
	}
	entropy, err := hex.DecodeString(d.Entropy)
	if err != nil {
		l.T.Fatal(err)
	}
	order, digest := rooms.DrawOrder([32]byte(seed), entropy, ids)
	if hex.EncodeToString(digest[:]) != d.Digest || d.Entrants != len(rows) {
		l.T.Fatalf("%d rows of digest %x, published is %+v", len(rows), digest, d)
	}
	positions := map[string]int{}
	next := map[string]int{}
	for _, i := range order {
		tier := rows[i][1]
		next[tier]++
		if rows[i][2] != strconv.Itoa(next[tier]) {
			l.T.Fatalf("entrant %v has place %d", rows[i], next[tier])
		}
		positions[rows[i][0]] = next[tier]
	}
	return positions
}

// verifyPositions checks that everybody has the acknowledged position, and that the admitted people were
// the first of their lanes.
func (l *lobby) verifyPositions(n *process.Node) {
	l.T.Helper()
	last := map[string]int{}
	first := map[string]int{}
	at := map[int]string{}
	taken := map[string]string{}
	for _, p := range l.people {
		now, err := l.position(n, p.first.Ticket)
		if err != nil || now.Entrant != p.first.Entrant || now.Tier != p.tier || now.Drawn == 0 {
			l.T.Errorf("%s was told %+v, and now %+v: %v", p.holder, p.first, now, err)
			continue
		}
		if p.seen == 0 {
			p.seen = now.Drawn // joined after the draw: the place that the first node reports
		}
		if p.first.Drawn != 0 && p.first.Drawn != p.seen || now.Drawn != p.seen {
			l.T.Errorf("%s had place %d at first, then %d, and has %d", p.holder, p.first.Drawn, p.seen, now.Drawn)
		}
		key := fmt.Sprint(p.tier, now.Drawn)
		if other := taken[key]; other != "" {
			l.T.Errorf("%s and %s have place %s", other, p.holder, key)
		}
		taken[key] = p.holder
		l.mu.Lock()
		left, was := l.admitted[p.first.Ticket]
		l.mu.Unlock()
		switch now.State {
		case engine.QueueWaiting:
			if was || now.Position == nil || at[*now.Position] != "" {
				l.T.Errorf("%s waits again, or at no position, or where somebody does: %+v", p.holder, now)
				continue
			}
			at[*now.Position] = p.holder
			if first[p.tier] == 0 || now.Drawn < first[p.tier] {
				first[p.tier] = now.Drawn
			}
		case engine.QueueAdmitted, engine.QueueLeft:
			last[p.tier] = max(last[p.tier], now.Drawn)
			if left && now.State == engine.QueueAdmitted {
				l.T.Errorf("%s has left, and is inside again: %+v", p.holder, now)
			}
		default:
			l.T.Errorf("%s is in state %s (%s)", p.holder, now.State, now.Reason)
		}
	}
	for tier, position := range last {
		if first[tier] != 0 && first[tier] < position {
			l.T.Errorf("node %s: place %d of tier %q was let in, and %d waits", n.ID, position, tier, first[tier])
		}
	}
	for i := range len(at) {
		if at[i+1] == "" {
			l.T.Errorf("nobody is at %d of %d", i+1, len(at))
		}
	}
	if last["gold"] == 0 || last[""] == 0 {
		l.T.Errorf("let in up to places %v", last)
	}
}
