package features

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"

	"github.com/usherhq/usher/engine"
)

func (s *onsale) verify() {
	s.settle()
	for _, v := range s.visitors {
		s.verifyPosition(v)
	}
	for _, channel := range s.channels {
		s.verifyDemand(channel)
	}
	s.world.verify()
}

// isRenamed reports whether a category has got another name. The model does not predict under which one a request is then shown.
func (s *onsale) isRenamed() bool {
	return slices.ContainsFunc(s.shows, func(n *show) bool { return len(n.names) > 0 })
}

func (s *onsale) verifyPosition(v *visitor) {
	type view struct {
		state            engine.QueueState
		channel, hold    string
		miss             engine.NoHoldReason
		dropped, started bool
	}
	p := s.position(v)
	same(view{p.State, p.Channel, p.HoldID, p.NoHold, p.TypesDropped, p.SessionStarted},
		view{v.state, v.channel, cmp.Or(v.offer, new(order)).holdID, v.miss, v.dropped, v.started}, "the place of", v)
	if !s.isRenamed() {
		same(string(must(json.Marshal(p.Request))), string(must(json.Marshal(v.request))), "the request of", v)
	}
	switch v.state {
	case engine.QueueWaiting:
		same(*p.Ahead, slices.Index(s.line(v.channel, (*visitor).waits), v), "the people ahead of", v)
		if s.hasOpened(v.channel) {
			same(p.NothingLeft, s.possible(v) == nil, "whether nothing is left for", v)
		}
	case engine.QueueAdmitted:
		same(p.ExpiresAt.Sub(start), v.deadline.Sub(start), "the deadline of", v)
	}
	if v.offer != nil && isHeld(v.offer) {
		h := must(s.e.HoldByID(staff, p.HoldID))
		same(p.EventID, h.EventID, "the event of", v)
		same(h.HolderID != v.holder, v.isPending(), "whether the offer is pending for", v)
		same(h.ExpiresAt.Sub(start), v.offer.expires.Sub(start), "the expiry of the offer to", v)
	}
}

// about returns the context for staff's calls about a line.
func (s *onsale) about(channel string) context.Context {
	if channel == "" {
		return staff
	}
	lines := must(s.e.Rooms().Room(staff, s.shows[0].id)).Lines
	same(len(lines), 1, "the lines of channels")
	return engine.WithLine(staff, lines[0].LineID)
}

func (s *onsale) verifyDemand(channel string) {
	describe := func(eventID, category string, quantity int) string {
		if s.isRenamed() {
			category = ""
		}
		return fmt.Sprintf("%d of %q at %q", quantity, category, eventID)
	}
	var got, want []string
	d := must(s.e.Rooms().RoomDemand(s.about(channel), s.shows[0].id))
	for _, it := range d.Items {
		got = append(got, slices.Repeat([]string{describe(it.EventID, it.Category, it.Quantity)}, it.Requests)...)
	}
	for _, v := range s.line(channel, (*visitor).asks) {
		eventID := ""
		if v.ranked {
			eventID = v.shows[0].id
		}
		want = append(want, describe(eventID, cmp.Or(v.request.Categories...), v.request.Quantity))
	}
	same(sorted(got), sorted(want), "the demand in line", channel)
	same(d.People, len(s.line(channel, (*visitor).waits)), "the people in line", channel)
}

// reopen also compares the progress documents. They are cached for a second of real time, so only an engine's first is certain to be
// current.
func (s *onsale) reopen() {
	s.sawIf(slices.ContainsFunc(s.visitors, (*visitor).isPending), "reopened with an offer")
	s.world.reopen()
	s.verify()
	for _, channel := range where(s.channels, s.hasOpened) {
		d := must(s.e.Rooms().Progress(s.about(channel), s.shows[0].id))
		ahead := 0
		for _, v := range s.line(channel, (*visitor).waits) {
			same(d.RequestedAhead(s.position(v).ProgressTicket()), ahead, "the tickets requested ahead of", v)
			s.sawIf(ahead > 0, "requested ahead")
			ahead += cmp.Or(v.request, new(engine.SeatRequest)).Quantity
		}
		for i, n := range s.shows {
			left := map[string]int{}
			ofFree := map[string][]int64{}
			for _, p := range s.reach(n, channel).open {
				left[p.category] += n.free(p)
				if n.free(p) > 0 {
					ofFree[p.category] = append(ofFree[p.category], n.prices.firstPrice(p, ""))
				}
			}
			for _, c := range d.Nights[i].Stock.Categories {
				category := n.meaning[c.Name]
				prices := s.firstPrices(n.prices, category, channel, "")
				lowest := slices.Min(prices)
				if ofFree[category] != nil {
					lowest = slices.Min(ofFree[category])
				}
				same(c.Left, left[category], "what is left of", c.Name, "at", n.id, "in line", channel)
				same([2]int64{c.Price, max(c.Price, c.MaxPrice)}, [2]int64{lowest, slices.Max(prices)}, "the prices of", c.Name, "in line", channel)
				delete(left, category)
			}
			need(len(left) == 0, "the stock of %s lacks %v", n.id, left)
		}
	}
}
