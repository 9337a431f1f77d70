//go:build slow

package season

import (
	"crypto/ed25519"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"
)

// doors are the theatre's doors. The scanner of each calls the node with the same index.
var doors = []string{"north", "south", "stage"}

// attendee is somebody with a ticket for the premiere.
type attendee struct {
	ticket
	place   *place // in the ledger
	checkin checkin
}

type checkin struct {
	CheckinID   string `json:"checkin_id"`
	CheckedInAt string `json:"checked_in_at"`
	Door        string
}

// openDoors lets the audience of the premiere in. Every ticket is shown at all three doors at once, and opens one of them.
func (th *theatre) openDoors() {
	th.together(40, func(i int) { th.buy(premiere, fmt.Sprint("guest-", i), stallsSeat(2*i), stallsSeat(2*i+1)) })
	keys := th.ticketKeys(premiere)
	_, accepted := keys.check(th.tickets(th.buy(moveNight, "elsewhere", "C4-1"))[0].Signed)
	need(!accepted, "a scanner without a network accepts another night's ticket")

	attendees := th.attendees(premiere)
	attendees = attendees[:len(attendees)-5] // some stay at home
	scans := make([]answer, len(attendees)*len(doors))
	th.together(len(scans), func(i int) { scans[i] = th.scan(i%len(doors), attendees[i/len(doors)].Signed) })
	for i, g := range attendees {
		said, ok := keys.check(g.Signed)
		need(ok && said == claims{g.TicketID, premiere.id(), g.SeatID, g.AreaID}, "a scanner without a network reads %+v (%v) from %+v", said, ok, g.ticket)
		g.cameIn(scans[i*len(doors):][:len(doors)])
	}

	// Ten go out again, and five of them come back by the next door.
	th.together(10, func(i int) {
		g := attendees[i]
		th.call("DELETE /v1/checkins/"+g.checkin.CheckinID, nil).is(http.StatusOK)
		next := (slices.Index(doors, g.checkin.Door) + 1) % len(doors)
		g.place.cameIn = false
		g.checkin = checkin{}
		if i%2 == 0 {
			g.cameIn([]answer{th.scan(next, g.Signed)})
		}
	})
	th.countAtDoors(attendees)
}

// attendees fetches the signed tickets of a night, and finds each in the ledger.
func (th *theatre) attendees(n night) (all []*attendee) {
	for _, s := range th.ledger.of(n) {
		tickets := th.tickets(s)
		need(len(tickets) == len(s.places), "%s has the tickets %+v for %+v", s.holderID, tickets, s.places)
		for i := range s.places {
			at := slices.IndexFunc(tickets, func(t ticket) bool { return t.place() == s.places[i].id })
			need(at >= 0, "%s has no ticket for %s", s.holderID, s.places[i].id)
			all = append(all, &attendee{ticket: tickets[at], place: &s.places[i]})
			tickets = slices.Delete(tickets, at, at+1)
		}
	}
	return all
}

func (th *theatre) scan(door int, text string) answer {
	return th.callAt(door, "POST /v1/checkins", object{"ticket": text, "door": doors[door], "event_id": premiere.id()})
}

// cameIn notes the scans of a guest's ticket. One must have succeeded, and the others must say when and where that was.
func (g *attendee) cameIn(scans []answer) {
	first := slices.IndexFunc(scans, func(a answer) bool { return a.Status == http.StatusCreated })
	need(first >= 0, "no door opens for %s: %+v", g.place.id, scans)
	scans[first].into(http.StatusCreated, &g.checkin)
	for _, a := range slices.Delete(slices.Clone(scans), first, first+1) {
		a.refused("already_checked_in")
		var earlier checkin
		a.into(http.StatusConflict, &earlier)
		need(earlier.Door == g.checkin.Door && earlier.CheckedInAt == g.checkin.CheckedInAt, "%s came in as %+v, but another door is told %s", g.place.id, g.checkin, a.Body)
	}
	g.place.cameIn = true
}

// countAtDoors compares Usher's count for each door with the scanners' own.
func (th *theatre) countAtDoors(attendees []*attendee) {
	want := map[string]int{}
	for _, g := range attendees {
		if g.place.cameIn {
			want[g.checkin.Door]++
		}
	}
	// The counts are those of the node that is asked, which may be a moment behind.
	waitFor(fmt.Sprint("the doors to count ", want), func() (any, bool) {
		var counts struct {
			Doors []struct {
				Door      string
				CheckedIn int `json:"checked_in"`
			}
		}
		th.call("GET "+premiere.path()+"/checkins", nil).into(http.StatusOK, &counts)
		got := map[string]int{}
		for _, d := range counts.Doors {
			if d.CheckedIn > 0 {
				got[d.Door] = d.CheckedIn
			}
		}
		return got, maps.Equal(got, want)
	})
	th.t.Logf("the doors let in %v", want)
}

// ticketKeys are the public keys of an event. A scanner without a network has nothing else.
type ticketKeys []ed25519.PublicKey

// claims is what a ticket's text says.
type claims struct{ Jti, Aud, Seat, Area string }

func (th *theatre) ticketKeys(n night) (keys ticketKeys) {
	var set struct{ Keys []struct{ X string } }
	th.call("GET "+n.path()+"/ticket-keys", nil).into(http.StatusOK, &set)
	for _, k := range set.Keys {
		raw, err := base64.RawURLEncoding.DecodeString(k.X)
		need(err == nil && len(raw) == ed25519.PublicKeySize, "the key %q: %v", k.X, err)
		keys = append(keys, raw)
	}
	return keys
}

// check reads a ticket as RFC 7515 says. It uses neither Usher's code nor the library that Usher signs with.
func (keys ticketKeys) check(text string) (said claims, ok bool) {
	segments := strings.Split(text, ".")
	if len(segments) != 3 {
		return said, false
	}
	body, err := base64.RawURLEncoding.DecodeString(segments[1])
	if err != nil || json.Unmarshal(body, &said) != nil {
		return said, false
	}
	signature, err := base64.RawURLEncoding.DecodeString(segments[2])
	return said, err == nil && slices.ContainsFunc(keys, func(k ed25519.PublicKey) bool {
		return ed25519.Verify(k, []byte(segments[0]+"."+segments[1]), signature)
	})
}
