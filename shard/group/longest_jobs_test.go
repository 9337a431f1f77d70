package group_test

import (
	"fmt"
	"slices"
	"time"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/seating"
	"github.com/usherhq/usher/waitroom"
)

// jobs are what the benchmark measures. The size n is a number of seats, and other numbers follow from it. At seating.MaxSeats
// they reach the limits of the API.
var jobs = map[string]func(r *run, n int){
	"chart/upload": func(r *run, n int) {
		doc := make([]byte, shard.MaxChartBytes/seating.MaxSeats*n)
		r.begin()
		r.put(doc, n)
	},
	"chart/first_event": func(r *run, n int) {
		spec := hall(n)
		r.begin()
		r.create(spec, 2)
	},
	"chart/change":          func(r *run, n int) { changeChart(r, n, false) },
	"chart/change_reversed": func(r *run, n int) { changeChart(r, n, true) },

	"block/with_reasons": func(r *run, n int) {
		r.create(hall(n), 1)
		for part := range slices.Chunk(seats(0, n), inventory.MaxBlockSeats) {
			r.must(&shard.Block{Seats: part, Reason: []byte("camera")})
		}
		r.begin()
		r.must(&shard.Block{Seats: seats(0, min(n, inventory.MaxBlockSeats)), Unblock: true})
	},
	"block/allot": func(r *run, n int) {
		r.create(hall(n), 1)
		r.begin()
		for part := range slices.Chunk(seats(0, n), inventory.MaxBlockSeats) {
			r.must(&shard.Allot{Seats: part, Name: []byte("club"), Hash: [16]byte{1}, Reason: []byte("members")})
		}
	},
	"channels/one":  func(r *run, n int) { changeChannels(r, n, 1) },
	"channels/many": func(r *run, n int) { changeChannels(r, n, inventory.MaxChannels) },

	"sale/single_seats": func(r *run, n int) {
		r.create(hall(n), 1)
		r.begin()
		r.sellOut(0, 1)
		r.pass(72 * time.Hour)
	},
	"sale/large_bookings": func(r *run, n int) {
		r.create(hall(n), 1)
		r.begin()
		r.sellOut(0, seating.MaxSeatsPerHold)
		r.must(&shard.CancelSeats{Booking: 1})
		move := &boxoffice.MoveBooking{Booking: 2, Hold: 2, Settings: 1}
		for i, seat := range r.State.Event(0).BookingSeats(2) {
			move.Pairs, move.Places = append(move.Pairs, boxoffice.Pair{From: seat, To: uint32(i)}), append(move.Places, boxoffice.Place{Seat: uint32(i)})
		}
		r.must(move)
		r.must(&boxoffice.CheckIn{Ticket: boxoffice.TicketRef{Booking: 2}})
	},
	"sale/first_limit": func(r *run, n int) {
		r.create(hall(n), 1)
		r.sellOut(0, 1)
		r.begin()
		r.must(&boxoffice.ChangeEvent{Rules: inventory.Rules{PerHolder: 4}})
	},
	"sale/import": func(r *run, n int) {
		r.create(hall(n), 1)
		r.begin()
		for part := range slices.Chunk(seats(0, n), 24*seating.MaxSeatsPerHold) { // as many as fit into a command
			c := new(boxoffice.ImportBookings)
			for one := range slices.Chunk(part, seating.MaxSeatsPerHold) {
				c.Items = append(c.Items, boxoffice.ImportedBooking{Seats: one, Holder: []byte("old"), Order: boxoffice.Order{Reference: fmt.Sprint(one[0])}})
			}
			r.must(c)
		}
	},
	"cancel/single_seats":   func(r *run, n int) { cancelEvent(r, n, 1) },
	"cancel/large_bookings": func(r *run, n int) { cancelEvent(r, n, seating.MaxSeatsPerHold) },

	"expiry/single_seats": func(r *run, n int) { expire(r, n, 1, 1) },
	"expiry/large_holds":  func(r *run, n int) { expire(r, n, 4, seating.MaxSeatsPerHold) },
	"expiry/claim_after_outage": func(r *run, n int) {
		r.create(hall(n), 1)
		r.holdAll(0, 1)
		r.begin()
		r.now += hour
		r.must(best(1, 2))
	},

	"best/fragmented": func(r *run, n int) { searchApart(r, hall(n), 1) },
	"best/many_events": func(r *run, n int) {
		searchApart(r, hall(n), seating.MaxSeatsPerHold/inventory.MaxApart)
	},
	"best/one_point": func(r *run, n int) {
		spec := hall(n)
		for i := range spec.Seats {
			spec.Seats[i].X = 0
			spec.Seats[i].Y = 0
		}
		searchApart(r, spec, 1)
	},
	"best/tables": func(r *run, n int) {
		spec := hall(n)
		for i := range spec.Seats {
			spec.Seats[i].Row = i%10 == 0
			spec.Seats[i].Whole = i%10 == 0 && i > 1000
		}
		searchApart(r, spec, 1)
	},

	"waitlist/many_criteria": func(r *run, n int) {
		holds := waitForHeld(r, n, func(i int) boxoffice.Wish {
			a, c := uint32(i%50), uint32(i/50%50)
			return boxoffice.Wish{Quantity: 100 - uint32(i/2500)%(99-max(a+c, 1)), Accessible: a, Companion: c, Apart: a+c < 2}
		})
		r.must(&shard.Release{Hold: holds[0]})
		r.pass(0)
	},
	"waitlist/many_offers": func(r *run, n int) {
		waitForHeld(r, n, func(i int) boxoffice.Wish { return boxoffice.Wish{Quantity: uint32(1 + i%5)} })
		r.pass(time.Hour)
		if p, _ := r.Office.Party(0, uint32(n/10)); p.Status != boxoffice.PartyOffered {
			r.Fatalf("the last party is %+v", p)
		}
		r.must(&boxoffice.CancelEvent{})
		r.pass(72 * time.Hour)
	},

	"resale/repeated": func(r *run, n int) {
		r.create(hall(seating.MaxSeatsPerHold), 1)
		r.sellOut(0, seating.MaxSeatsPerHold)
		r.begin()
		for range n / 1000 {
			r.giveBack(1)
			r.must(&boxoffice.TakeBack{Booking: 1})
		}
		r.pass(72 * time.Hour)
	},
	"resale/whole_area": func(r *run, n int) {
		r.create(hall(n), 1)
		r.fillArea(seating.MaxSeatsPerHold)
		last := r.State.Event(0).Bookings()
		for booking := range last {
			r.giveBack(booking + 1)
		}
		r.begin()
		r.must(&boxoffice.TakeBack{Booking: last / 2})
		r.buy(0, r.hold(0, []uint32{inventory.AreaCode(0, seating.MaxSeatsPerHold)}))
	},

	"room/draw":       func(r *run, n int) { draw(r, 1, 10*n) },
	"room/many_draws": func(r *run, n int) { draw(r, 100, n/10) },
	"room/invitations": func(r *run, n int) {
		r.create(hall(50), 1)
		r.queue(0, waitroom.Config{Invited: true}, 0)
		r.begin()
		for part := range slices.Chunk(seats(0, n/2), waitroom.MaxInvitees) {
			invite := new(waitroom.Invite)
			join := new(waitroom.JoinInvited)
			for _, i := range part {
				code := fmt.Sprint("code-", i)
				invite.List = append(invite.List, waitroom.Invitation{Code: code})
				join.Invitees = append(join.Invitees, waitroom.Invitee{Entrant: entrant(int(i)), Code: code, Holder: code})
			}
			r.must(invite)
			r.must(join)
		}
		r.must(&waitroom.Withdraw{Code: "code-1"})
	},
}

// changeChart takes the last row out of a chart that is half sold. Reversed, no two seats keep their order.
func changeChart(r *run, n int, reversed bool) {
	r.create(hall(n), 1)
	for part := range slices.Chunk(seats(0, n/2), seating.MaxSeatsPerHold) {
		r.buy(0, r.hold(0, part))
	}
	spec := hall(n)
	numbers := seats(0, n-50)
	if reversed {
		slices.Reverse(numbers)
	}
	spec.Seats = spec.Seats[:n-50]
	spec.Numbers = seating.NumbersOf(uint32(n), numbers)
	plan := r.put(spec.Encode(), n-50)
	r.begin()
	r.must(&boxoffice.ChangeChart{From: r.State.Event(0).PlanSum(), Chart: plan, Plan: plan, Epoch: [16]byte{1}})
}

// changeChannels divides all seats among channels, and ends these.
func changeChannels(r *run, n, channels int) {
	r.create(hall(n), 1)
	var give, end inventory.ChannelChanges
	for i, each := 0, n/channels; i < channels; i++ {
		name := fmt.Sprint("channel ", i)
		give = append(give, inventory.ChannelChange{Name: name, Hash: [16]byte{1, byte(i)}, SetSeats: true, Seats: inventory.SeatRuns{{First: uint32(i * each), Count: uint32(each)}}})
		end = append(end, inventory.ChannelChange{Name: name, End: true})
	}
	r.begin()
	r.must(&boxoffice.ChangeEvent{Channels: give})
	r.must(&boxoffice.ChangeEvent{Channels: end})
}

func cancelEvent(r *run, n, each int) {
	r.create(hall(n), 1)
	r.sellOut(0, each)
	r.begin()
	r.must(&boxoffice.CancelEvent{Refund: true})
	r.pass(0)
}

// expire lets the holds on all seats of some events expire at the same moment, and be forgotten.
func expire(r *run, n, events, each int) {
	r.create(hall(n), events)
	for event := range uint32(events) {
		r.holdAll(event, each)
	}
	r.begin()
	r.pass(time.Hour)
	r.pass(72 * time.Hour)
}

// best returns a claim for a party that may be split up, at each of the first events.
func best(events int, quantity uint16) *shard.Claim {
	c := &shard.Claim{TTL: hour, Holder: []byte("party")}
	for event := range uint32(events) {
		c.Items = append(c.Items, inventory.Item{Event: event, Best: &seating.Best{Quantity: quantity, Apart: true}})
	}
	return c
}

// searchApart seats the largest party at events in which no two free seats are side by side.
func searchApart(r *run, spec *seating.PlanSpec, events int) {
	r.create(spec, events)
	even := slices.DeleteFunc(seats(0, len(spec.Seats)), func(seat uint32) bool { return seat%2 == 1 })
	for event := range uint32(events) {
		for part := range slices.Chunk(even, inventory.MaxBlockSeats) {
			r.must(&shard.Block{Event: event, Seats: part})
		}
	}
	r.begin()
	r.must(best(events, inventory.MaxApart))
}

// waitForHeld holds all of n seats, and lets a tenth as many parties wait. It returns the holds.
func waitForHeld(r *run, n int, wish func(i int) boxoffice.Wish) (holds []uint32) {
	spec := hall(n)
	spec.Areas = nil
	r.create(spec, 1)
	holds = r.holdAll(0, seating.MaxSeatsPerHold)
	for i := range n / 10 {
		r.must(&boxoffice.JoinWaitlist{Wish: wish(i), Holder: fmt.Append(nil, "party ", i), Offer: hour})
	}
	r.begin()
	return holds
}

// draw fills the lobbies of rooms that open at the same moment, admits the first, and lets their admissions expire.
func draw(r *run, rooms, people int) {
	r.create(hall(50), rooms)
	r.begin()
	for event := range uint32(rooms) {
		r.queue(event, waitroom.Config{Lobby: true, OpensAt: r.now + 1}, people)
	}
	r.pass(time.Minute)
	r.pass(2 * time.Hour)
}
