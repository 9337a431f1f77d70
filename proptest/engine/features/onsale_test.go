package features

import (
	"fmt"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/proptest/internal/property"
)

// TestRequestsFromSeeds predicts who gets which seats in an on-sale with requests.
func TestRequestsFromSeeds(t *testing.T) {
	t.Parallel()
	reach := property.Once(
		"request changed", "request withdrawn", "no request: not waiting", "reopened with an offer", "requested ahead",
		"offer after another in its entry", "offer on a later night", "offer in a later category", "offer in a renamed category",
		"offer in pieces", "offer with a wheelchair space", "offer avoids an orphan", "offer without its type",
		"offer: area", "offer: table", "offer: channel", "offer: type", "offer: fees", "presale offers general seats",
		"maximum price changes the seats", "new prices change the choices", "other offer counts against the limit",
		"no offer: no_seats", "no offer: too_expensive", "no offer: limit", "no offer: not_on_sale",
		"offer accepted", "offer accepted by a claim", "offer expires", "holder leaves an offer", "session ends with a booking",
		"no accept: limit", "no accept: released", "no book: not accepted", "waiting list offer", "waiting list before a request",
	)
	property.Seeds(t, 2, 60, reach, inWorld(t, func(w *world) error {
		s := openOnsale(w)
		steps := []func(){
			s.join, s.join, s.join, s.crowd, s.changeRequest, s.changeRequest, s.leave, s.leave, s.touch, s.touch, s.shop, s.endHold, s.endHold,
			s.importBooking, s.cancelBooking, s.wait, s.wait, s.tick, s.tick, s.tick, s.pause, s.changeEvent, s.changeEvent,
		}
		s.crowd()
		for i := range 120 {
			property.Pick(w, steps...)()
			s.verify()
			if i%40 == 30 {
				s.reopen()
			}
		}
		s.acceptAfterImports()
		return nil
	}))
}

// onsale is a world whose two nights share a waiting room. All its times are whole minutes.
type onsale struct {
	*world
	room     *room
	shows    []*show
	channels []string   // of the lines, oldest first; "": the general one
	visitors []*visitor // those of one line are in its order

	// These are by line.
	paused     map[string]bool
	opened     map[string]bool    // a line opens with its first step after its time
	admissions map[string][]int64 // their times, in tenths of a second

	maxActive               int
	firstUse, session, life time.Duration // life is that of a hold
	orphans                 engine.Orphans
	allSeats                bool
	presale, presaleEnd     time.Time // zero: none
}

// show is a night of an on-sale.
type show struct {
	*night
	onsale  time.Time
	meaning map[string]string // the category that last had each name
	waiter  *waiter           // package boxoffice models the order of a longer waiting list
}

// waiter is a party on the waiting list that has no offer yet.
type waiter struct {
	id, holder string
	request    *engine.SeatRequest
	choices    [][]string
	behind     []*visitor
	tried      int // show.chances at its last search
}

// visitor is a place in a line.
type visitor struct {
	id, holder, channel string
	shows               []*show // the wanted ones, the preferred one first
	ranked              bool
	request             *engine.SeatRequest
	askedAt             *priceList // of the first night, at the time of the request

	state    engine.QueueState
	deadline time.Time
	started  bool
	holds    []*order
	result
}

// result is what an admission has made of a request.
type result struct {
	offer   *order
	miss    engine.NoHoldReason
	dropped bool
}

func (v *visitor) String() string { return fmt.Sprintf("%s in line %q", v.holder, v.channel) }

func (v *visitor) waits() bool  { return v.state == engine.QueueWaiting }
func (v *visitor) inside() bool { return v.state == engine.QueueAdmitted }
func (v *visitor) live() bool   { return v.waits() || v.inside() }
func (v *visitor) asks() bool   { return v.waits() && v.request != nil }

// isPending reports whether the visitor has an offer that is held, and not accepted.
func (v *visitor) isPending() bool {
	return v.offer != nil && v.offer.holder != v.holder && v.offer.hold == engine.HoldHeld
}

// pendingFor is the holder of an offer until it is accepted.
func pendingFor(holder string) string { return "offer to " + holder }

func openOnsale(w *world) *onsale {
	minutes := func(from ...time.Duration) time.Duration { return property.Pick(w, from...) * time.Minute }
	s := &onsale{
		world: w, room: &room{used: map[string]bool{}}, channels: []string{""}, maxActive: property.Pick(w, 2, 3, 100),
		paused: map[string]bool{}, opened: map[string]bool{}, admissions: map[string][]int64{},
		firstUse: minutes(1, 3), session: minutes(2, 4), life: minutes(2, 5),
		orphans: property.Pick(w, engine.OrphansAllow, engine.OrphansAvoid, engine.OrphansForbid),
	}
	w.e = enginetest.Open(w.t, w.options()...)
	w.currency = property.Pick(w, currencies...)
	w.surveyed = true
	if property.OneIn(w, 3) {
		s.room.invited = map[string]int{}
	}
	opens := start.Add(time.Minute)
	if property.OneIn(w, 2) {
		s.channels = append(s.channels, fanClub)
		s.allSeats = property.OneIn(w, 2)
		s.presale = opens
		s.presaleEnd = property.Pick(w, time.Time{}, opens.Add(2*time.Minute))
		opens = opens.Add(4 * time.Minute)
	}
	for i, at := range []time.Time{opens, opens.Add(minutes(0, 2))} {
		n := &show{onsale: at, meaning: map[string]string{}, night: &night{
			layout: firstLayout(), prices: w.randomPrices(), limit: property.Pick(w, 0, 3, 5), series: "run", room: s.room, typeLimits: map[string]typeLimit{},
		}}
		spec := engine.EventSpec{EventDate: fmt.Sprint("2030-05-2", i), Series: n.series, OnsaleAt: &at, Orphans: s.orphans, HoldSeconds: int(s.life.Seconds())}
		w.create(n.night, spec, func(spec *engine.EventSpec) {
			n.apply(spec)
			r := spec.WaitingRoom
			fans := spec.Channels[fanClub]
			r.FirstUseSeconds = int(s.firstUse.Seconds())
			r.SessionSeconds = int(s.session.Seconds())
			r.MaxActive = s.maxActive
			r.Lobby = new(false) // the seed of a draw is random, so no run could be repeated. Package rooms has draws with requests
			if !s.presale.IsZero() {
				fans.Presale = &engine.Presale{From: timeSetting(s.presale), Until: timeSetting(s.presaleEnd), AllSeats: s.allSeats}
			}
			spec.Channels[fanClub] = fans
		})
		n.noteNames()
		s.shows = append(s.shows, n)
	}
	if s.room.invited != nil {
		w.invite(s.room)
	}
	return s
}

func (n *show) noteNames() {
	for _, category := range categories {
		n.meaning[n.names.of(category)] = category
	}
}
