package group_test

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/group"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/seating"
	"github.com/usherhq/usher/waitroom"
)

func init() { maps.Copy(jobs, requestJobs) }

// requestJobs serve the requests of a waiting room with 16 nights. Each night has a tenth of n seats, unless the job says otherwise.
var requestJobs = map[string]func(r *run, n int){
	"requests/usual": func(r *run, n int) {
		r.tour(striped(n/10, n/50), waitroom.NarrowNights, inventory.Rules{PerHolder: 8, Orphans: seating.OrphansAvoid})
		r.serve(0, n/50, func(i int) waitroom.Request { return ranked(1+i%6, i%2) })
	},
	// All 64 searches of a request fail at the last piece. Each kind comes just often enough to get rankings, which evict the others.
	"requests/fragmented":    func(r *run, n int) { serveFragmented(r, n, 50, "", oddParty) },
	"requests/many_nights":   func(r *run, n int) { serveFragmentedTour(r, 40_000, min(n/1000, waitroom.MaxNights), 50, "", oddParty) },
	"requests/large_house":   func(r *run, n int) { serveFragmentedTour(r, n, 2, 1, "", oddParty) },
	"requests/large_channel": func(r *run, n int) { serveFragmentedTour(r, n, 2, 50, "club", oddParty) },
	"requests/price_sets": func(r *run, n int) {
		serveFragmented(r, n, 1, "", func(i int) waitroom.Request {
			q := oddParty(i)
			q.Categories = [4]uint8{}
			q.HasMaxPrice = true
			q.MaxPrice = int64(61 - i/4%20)
			q.Types[0] = waitroom.TypeCount{Type: uint8(1 + i/4%15), Count: q.Quantity}
			return q
		})
	},
	"requests/new_rankings":             func(r *run, n int) { serveManyKinds(r, n/10, waitroom.NarrowNights, 1600) },
	"requests/new_rankings_mixed_rows":  func(r *run, n int) { serveManyKinds(r, n/10, waitroom.NarrowNights, 1) },
	"requests/new_rankings_large_house": func(r *run, n int) { serveManyKinds(r, n, 1, 1600) },
	"requests/channel":                  func(r *run, n int) { serveFragmented(r, n, 50, "club", oddParty) },
	"requests/tables": func(r *run, n int) {
		r.must(&shard.Upgrade{Version: shard.PartialSearchVersion})
		spec := striped(n/10, 50)
		for i := range spec.Seats {
			spec.Seats[i].Row = i%10 == 0
			spec.Seats[i].Whole = i%10 == 0
		}
		r.tour(spec, waitroom.NarrowNights, inventory.Rules{})
		r.serve(0, 24, oddParty)
	},
	"requests/areas_and_lots": func(r *run, n int) {
		spec := striped(50, 1)
		lots := []uint32{}
		for area := range uint32(min(n/1000, seating.MaxPlanAreas)) {
			spec.Areas, lots = append(spec.Areas, seating.PlanArea{Capacity: 1}), append(lots, inventory.AreaCode(area, 1))
		}
		r.tour(spec, waitroom.NarrowNights, inventory.Rules{})
		for event := range uint32(waitroom.NarrowNights) {
			r.must(&shard.Restrict{Event: event, Places: lots, Label: inventory.Label{Channel: "club"}, Hash: [16]byte{1}})
		}
		r.serve(r.line("club"), 600, func(i int) waitroom.Request { return waitroom.Request{Quantity: uint8(1 + i/560)} })
	},
	"requests/too_expensive": func(r *run, n int) {
		r.tour(striped(100, 1), waitroom.NarrowNights, inventory.Rules{PerHolder: 8})
		r.serve(0, n/500, func(int) waitroom.Request {
			q := ranked(4, 58)
			q.HasMaxPrice = true
			q.Types = [3]waitroom.TypeCount{{Type: 13, Count: 1}, {Type: 14, Count: 1}, {Type: 15, Count: 1}}
			return q
		})
	},
	// The offers of four lines end at once, and the leader's Admit comes before its Expire.
	"requests/expiries": func(r *run, n int) {
		r.tour(striped(n/10, n), waitroom.NarrowNights, inventory.Rules{PerHolder: 60})
		for event := range uint32(4) {
			r.allot(event, fmt.Sprint(event))
			r.ask(r.line(fmt.Sprint(event)), n/200, func(int) waitroom.Request { return waitroom.Request{Quantity: 15} })
		}
		r.pass(time.Minute)
		r.begin()
		for r.now += hour; r.Rooms.Due(r.now); {
			r.must(&waitroom.Admit{Limit: stepLimit, Shared: true})
		}
	},
	"requests/after_outage": func(r *run, n int) {
		crowdOfHolders(r, n/4)
		r.ask(0, 1, oddParty)
		r.begin()
		for r.now += 2 * hour; r.Rooms.Due(r.now); {
			r.must(&waitroom.Admit{Limit: stepLimit, Shared: true})
		}
	},
	"requests/first_after_sales": func(r *run, n int) {
		crowdOfHolders(r, n)
		r.serve(0, 1, func(int) waitroom.Request { return waitroom.Request{Quantity: 2} })
	},
}

// striped returns a hall without an area, in which the category changes after so many seats.
func striped(seats, stripe int) *seating.PlanSpec {
	spec := hall(seats)
	spec.Categories = inventory.MaxOfferCategories
	spec.Areas = nil
	for i := range spec.Seats {
		spec.Seats[i].Category = uint16(i / stripe % inventory.MaxOfferCategories)
	}
	return spec
}

// widestRules has the most categories and ticket types. Each type has the prices 0…62 in another order.
func widestRules() (rules *inventory.OfferRules, names waitroom.Names) {
	rules = &inventory.OfferRules{HoldSeconds: 600, Lists: []inventory.OfferList{{}}}
	for i := range inventory.MaxOfferTypes {
		rules.Types = append(rules.Types, string(rune('a'+i)))
		names.Types = append(names.Types, inventory.NameHash(rules.Types[i]))
	}
	for c := range uint32(inventory.MaxOfferCategories) {
		rules.Categories, names.Categories = append(rules.Categories, inventory.NamedCategory{Name: uint64(c + 1), Number: c + 1}), append(names.Categories, uint64(c+1))
		for t := range uint32(1 + inventory.MaxOfferTypes) {
			rules.Lists[0].Prices = append(rules.Lists[0].Prices, int64((c+4*t)%inventory.MaxOfferCategories))
		}
	}
	return rules, names
}

// tour creates events that share a waiting room, which opens in a minute.
func (r *run) tour(spec *seating.PlanSpec, nights int, rules inventory.Rules) {
	plan := r.put(spec.Encode(), len(spec.Seats))
	offers, _ := widestRules()
	for range nights {
		event := r.must(&shard.CreateEvent{ID: fmt.Sprint("event ", r.State.Events()), Chart: plan, Plan: plan, Rules: rules, Limits: inventory.HoldLimits{Offers: offers}}).Event
		r.must(&waitroom.OpenRoom{ID: "tour", Event: event, Config: waitroom.Config{
			MaxActive: waitroom.MaxCount, NewPerMinute: waitroom.MaxCount, FirstUse: hour, Session: hour, OpensAt: r.now + 60_000,
		}})
	}
}

// allot gives all free seats of an event to a channel.
func (r *run) allot(event uint32, channel string) {
	e := r.State.Event(event)
	r.must(&boxoffice.ChangeEvent{Event: event, Rules: e.Rules(), Limits: e.HoldLimits(), Channels: inventory.ChannelChanges{
		{Name: channel, Hash: [16]byte{1}, SetSeats: true, IfFree: inventory.SeatRuns{{Count: e.Seats()}}},
	}})
}

func (r *run) line(channel string) (room uint32) {
	return r.must(&waitroom.OpenChannel{Channel: channel}).Number
}

// ask lets the holders "0", "1" and so on join a room with requests.
func (r *run) ask(room uint32, people int, request func(i int) waitroom.Request) {
	_, names := widestRules()
	for r.must(&group.IndexHolders{Room: room}).More {
	}
	r.must(&waitroom.AllowRequests{Room: room, Names: names})
	for part := range slices.Chunk(seats(0, people), waitroom.MaxJoinRequests) {
		join := &waitroom.Join{Room: room, Requests: true}
		for _, i := range part {
			join.Entrants = append(join.Entrants, asker(int(i), request(int(i))))
		}
		r.must(join)
	}
}

func asker(i int, q waitroom.Request) waitroom.Entrant {
	return waitroom.Entrant{ID: waitroom.HashHolder(new(waitroom.NewEntrantKey([32]byte{})), fmt.Sprint(i)), Request: q.Pack()}
}

// serve measures ask, and the admission of everybody.
func (r *run) serve(room uint32, people int, request func(i int) waitroom.Request) {
	r.begin()
	r.ask(room, people, request)
	r.pass(time.Minute)
	if last, _ := r.Rooms.Room(room).Ticket(uint32(people), r.now); last.Offer.Hold == 0 && last.Offer.Miss < waitroom.MissPrice {
		r.Fatalf("the last ticket is %+v", last)
	}
}

// ranked returns a request for the four categories after the first skip.
func ranked(quantity, skip int) waitroom.Request {
	c := uint8(skip)
	return waitroom.Request{Quantity: uint8(quantity), Categories: [4]uint8{c + 1, c + 2, c + 3, c + 4}}
}

func oddParty(i int) waitroom.Request {
	q := ranked([]int{11, 15, 11, 5}[i/4%4], i/4%14*4)
	q.Apart = true
	return q
}

// serveFragmented leaves only pairs of free seats, and forbids orphans.
func serveFragmented(r *run, n, stripe int, channel string, request func(i int) waitroom.Request) {
	serveFragmentedTour(r, n/10, waitroom.NarrowNights, stripe, channel, request)
}

func serveFragmentedTour(r *run, size, nights, stripe int, channel string, request func(i int) waitroom.Request) {
	r.must(&shard.Upgrade{Version: shard.PartialSearchVersion})
	r.fragmentedTour(size, nights, stripe, channel)
	r.serve(r.line(channel), 48, request)
}

func (r *run) fragmentedTour(size, nights, stripe int, channel string) {
	r.tour(striped(size, stripe), nights, inventory.Rules{Orphans: seating.OrphansForbid})
	gaps := slices.DeleteFunc(seats(0, size), func(seat uint32) bool { return seat%50%3 != 2 })
	for event := range uint32(nights) {
		for part := range slices.Chunk(gaps, inventory.MaxBlockSeats) {
			r.must(&shard.Block{Event: event, Seats: part})
		}
		if channel != "" {
			r.allot(event, channel)
		}
	}
}

// serveManyKinds grants 140 kinds of requests in turn, so that all get their rankings at once.
func serveManyKinds(r *run, size, nights, stripe int) {
	r.tour(striped(size, stripe), nights, inventory.Rules{Orphans: seating.OrphansForbid})
	r.serve(0, 1000, func(i int) waitroom.Request {
		return waitroom.Request{Quantity: uint8(1 + i%7), HasMaxPrice: true, MaxPrice: int64(61 - i%20)}
	})
}

// crowdOfHolders gives all seats but one of each night to different holders.
func crowdOfHolders(r *run, n int) {
	r.tour(striped(n/10, n), waitroom.NarrowNights, inventory.Rules{PerHolder: 20})
	for event := range uint32(waitroom.NarrowNights) {
		r.must(&shard.Release{Event: event, Hold: r.holdAll(event, 1)[2]})
	}
}
