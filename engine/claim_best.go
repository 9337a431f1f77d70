package engine

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/usherhq/usher/engine/internal/boxoffice/billing"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/settings"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/seating"
)

// The log searches for a claim's best seats itself. This replica searches where it cannot: a change of a hold or a booking is priced before
// it enters the log, and a refusal must name the nights that are in the way.
//
// c.parts[i] is the claim's part for c.pkg.Nights[i]. Nights may have different charts, so a search over several works in the seat numbers of
// the first.

// addBest adds the best seats to wanted, the request for a changed hold. held lists the hold's present seats. The claim only
// validates the search, and is not sent to the log.
func (c *claim) addBest(ctx context.Context, ref *catalog.Event, best *BestRequest, held []uint32, wanted *HoldRequest) error {
	// Convert the named seats and the search to numbers, and find the channel's key.
	named, err := resolvePlaces(ref, wanted.SeatIDs, nil)
	if err != nil {
		return err
	}
	part, err := c.resolveOne(ref, &HoldRequest{Best: best, ChannelKey: wanted.ChannelKey, Channels: wanted.Channels})
	if err != nil {
		return err
	}
	if err := c.openChannels(ctx, wanted.Channels); err != nil {
		return err
	}

	// Search this node's replica. A key must open one of the event's channels.
	var found []string
	err = txn.Local(ctx, ref, func(v txn.View) error {
		if part.item.Channel != [16]byte{} && v.Inventory().ChannelWithKey(part.item.Channel) == "" {
			return ErrUnknownChannel
		}
		seats, err := v.Inventory().BestForChange(part.item.Best, c.reach(v, &part.item), held, named)
		found, _ = placesOf(v.Event, seats)
		return err
	})
	if err == ErrSeatsUnavailable {
		return &SeatsUnavailableError{EventID: ref.ID}
	}
	if err != nil {
		return err
	}
	return wanted.addSeats(found)
}

// addSeats adds the seats that a search has found. Ticket types without a seat or an area are assigned to them, from the last
// seat backwards.
func (r *HoldRequest) addSeats(ids []string) error {
	var tickets []TicketRequest
	left := len(ids)
	for _, t := range r.Tickets {
		if t.SeatID != "" || t.AreaID != "" {
			tickets = append(tickets, t)
			continue
		}
		for range max(t.Count, 1) {
			left--
			if left < 0 {
				return input.Invalid("best.ticket_types."+t.Type, "more tickets have a type than there are places: %d", len(ids))
			}
			tickets = append(tickets, TicketRequest{Type: t.Type, SeatID: ids[left]})
		}
	}
	r.SeatIDs = slices.Concat(r.SeatIDs, ids)
	r.Tickets = tickets
	return nil
}

const maxSearches = 4

// retrySearch retries change if another buyer took the seats that its search found.
func retrySearch[T any](best *BestRequest, change func() (T, error)) (T, error) {
	for search := 1; ; search++ {
		result, err := change()
		if !maySearchAgain(best, search, err) {
			return result, err
		}
	}
}

// searchAgain is retrySearch as a txn.Op.Reconsider, so that only the last search's rejection is remembered.
func searchAgain(best *BestRequest) func(error) error {
	searches := 0
	return func(rejection error) error {
		searches++
		if maySearchAgain(best, searches, rejection) {
			return nil
		}
		return rejection
	}
}

func maySearchAgain(best *BestRequest, searches int, err error) bool {
	taken, lost := errors.AsType[*SeatsUnavailableError](err)
	lostFoundSeats := lost && len(taken.Conflicts) > 0 // Without conflicts, the search itself has found nothing.
	return best != nil && lostFoundSeats && searches < maxSearches
}

// addBestOfNights replaces r.Best by the best seats that are free on all nights. held is the hold being changed, or nil.
func (c *claim) addBestOfNights(ctx context.Context, r *HoldRequest, held []heldNight) error {
	first := c.pkg.Nights[0]
	named, err := resolvePlaces(first, r.SeatIDs, nil)
	if err != nil {
		return err
	}

	// The candidates are the seats that are free on every night, apart from those that the request names anyway.
	search, err := c.readSearch(ctx, r, held)
	if err != nil {
		return err
	}
	nights := seating.Nights{Free: c.pkg.Seats(), Rules: rulesAmong(search.nights)}
	for _, seat := range named {
		if nights.Free.Has(seat) {
			nights.Named = append(nights.Named, seat)
		}
		nights.Free.Remove(seat)
	}
	for _, ofNight := range search.free {
		nights.Free.And(ofNight)
	}
	nights.Adjacent, err = c.freeOnAdjacent(ctx)
	if err != nil {
		return err
	}

	// Search among the candidates, and put the result into the request as named seats.
	seats, found := search.plan.FindSame(search.best, &nights, nil)
	if !found && search.plan.RefusesNamed(&nights) {
		nights.Rules = nil // The named seats are at fault, and the log's refusal lists their orphans.
		seats, found = search.plan.FindSame(search.best, &nights, nil)
	}
	if !found {
		return &SeatsUnavailableError{EventID: first.ID}
	}
	r.Best = nil
	return r.addSeats(first.SeatIDs(seats))
}

// nightsSearch numbers its seats as on the first night.
type nightsSearch struct {
	plan   *seating.Plan
	best   *seating.Best
	free   []seating.SeatSet // by night: the seats that the caller may have
	nights []seating.Night   // by night: how it judges orphans
}

func rulesAmong(nights ...[]seating.Night) []seating.Night {
	return slices.DeleteFunc(slices.Concat(nights...), func(n seating.Night) bool { return n.Orphans == seating.OrphansAllow })
}

// askForBest returns the criteria in the first night's seat numbers. It also puts them and the requested channel into the parts,
// where openChannels reads them.
func (c *claim) askForBest(r *HoldRequest) (*seating.Best, error) {
	first := c.pkg.Nights[0]
	best, err := (&itemBuilder{ref: first, in: ItemRequest{Best: r.Best}}).best()
	if err != nil {
		return nil, err
	}
	for i, night := range c.pkg.Nights {
		c.parts[i] = claimPart{ref: night, item: inventory.Item{Best: best}, byChannel: len(r.Channels) > 0 && r.ChannelKey == ""}
		if !night.NumbersSeatsLike(first) { // on another chart only the quantity keeps its meaning
			c.parts[i].item.Best = &seating.Best{Quantity: best.Quantity}
		}
		if r.ChannelKey != "" {
			c.parts[i].item.Channel = settings.ChannelHash(night.ID, r.ChannelKey)
		}
	}
	return best, nil
}

// readSearch reads each night's free seats. The seats in held count as free.
func (c *claim) readSearch(ctx context.Context, r *HoldRequest, held []heldNight) (*nightsSearch, error) {
	best, err := c.askForBest(r)
	if err != nil {
		return nil, err
	}
	if err := cmp.Or(c.checkChannelKeys(ctx), c.openChannels(ctx, r.Channels)); err != nil {
		return nil, err
	}

	// Collect each night's free seats that the caller's channel allows, and convert them to the numbers of the first night.
	search := &nightsSearch{best: best}
	if err := eachPackageNight(ctx, c.pkg, func(i int, v txn.View) error {
		var own []uint32
		if held != nil {
			own = billing.SeatsOf(held[i].Seats)
		}
		night := nightOfSearch(v.Inventory(), c.reach(v, &c.parts[i].item), settings.OrphanPolicies[r.Orphans], own)
		if i == 0 {
			search.plan = v.Inventory().Plan()
		} else if !v.NumbersSeatsLike(c.pkg.Nights[0]) {
			night.Plan = v.Inventory().Plan()
			night.Numbers = c.pkg.NumbersOn(i)
		}
		free := c.pkg.Seats()
		c.pkg.Intersect(free, i, night.Free)
		search.free = append(search.free, free)
		search.nights = append(search.nights, night)
		return nil
	}); err != nil {
		return nil, err
	}
	if search.plan == nil {
		return nil, ErrNoPlan
	}
	return search, nil
}

// nightOfSearch returns the seats that a caller may have, including own, those of a hold being changed. The stricter of the
// event's and the caller's orphan policies applies.
func nightOfSearch(ev *inventory.Event, reach inventory.Reach, asked seating.Orphans, own []uint32) seating.Night {
	night := seating.Night{Free: ev.FreeIn(nil, reach)}
	for _, seat := range own {
		night.Free.Add(seat)
	}
	if ev.Plan() != nil { // Otherwise the log refuses any policy.
		night.Orphans = max(asked, ev.Rules().Orphans)
		night.Tolerated = ev.Plan().NewOrphans(night.Free.Has, own, seating.OrphansForbid, nil)
	}
	return night
}

// freeOnAdjacent returns the free seats of the events around a span. The search prefers seats that are taken there, so that long
// gaps stay whole for long stays.
func (c *claim) freeOnAdjacent(ctx context.Context) (sets []seating.SeatSet, _ error) {
	adjacent, err := c.pkg.Adjacent(ctx)
	if err != nil {
		return nil, err
	}
	for _, night := range adjacent {
		if err := txn.Local(ctx, night, func(v txn.View) error {
			if v.NumbersSeatsLike(c.pkg.Nights[0]) {
				sets = append(sets, v.Inventory().FreeIn(nil, inventory.Reach{}))
			}
			return nil
		}); err != nil {
			return nil, err
		}
	}
	return sets, nil
}

// SpanUnavailableError says which events keep a span from being sold; no seat was taken.
type SpanUnavailableError struct {
	// EventIDs are the events in the way, by date: those that lack any of the named seats and areas, or that have no suitable
	// seats left. If all have suitable seats, but never the same ones, it is a minimal set of events with none in common.
	EventIDs []string
	// Cause lists the seats and areas that one of these events lacks.
	Cause *SeatsUnavailableError
}

func (e *SpanUnavailableError) Error() string {
	events := strings.Join(e.EventIDs, ", ")
	switch {
	case len(e.Cause.Conflicts) > 0:
		return fmt.Sprintf("usher: not all of the seats are available on %s", events)
	case len(e.Cause.Areas) > 0:
		return fmt.Sprintf("usher: too few places are free on %s", events)
	}
	return fmt.Sprintf("usher: no matching seats are available throughout, because of %s", events)
}

// Unwrap makes errors.Is(err, ErrSeatsUnavailable) true, and lets errors.As find the Cause.
func (e *SpanUnavailableError) Unwrap() error { return e.Cause }

func (c *claim) nameNightsInTheWay(ctx context.Context, r *HoldRequest, err error) error {
	taken, isRefusal := errors.AsType[*SeatsUnavailableError](err)
	if !isRefusal || c.pkg == nil || !c.pkg.IsSpan() {
		return err
	}

	// The refusal stands whatever this replica finds, so an error here only leaves the list shorter.
	_ = c.e.replicas.AwaitWrites(ctx, c.group())
	inTheWay := c.nightsLackingPlaces(ctx, r)
	searchHasFailed := r.Best != nil && len(taken.Areas) == 0
	if searchHasFailed {
		if search, err := c.readSearch(ctx, r, nil); err == nil {
			inTheWay = append(inTheWay, search.nightsInTheWay()...)
		}
	}

	// List the nights by date. The refusal's own event counts only if the refusal lists seats or areas, or no other night was found.
	refusal := &SpanUnavailableError{Cause: taken}
	namesItsNight := len(taken.Conflicts)+len(taken.Areas) > 0 || len(inTheWay) == 0
	for i, night := range c.pkg.Nights {
		namedByRefusal := namesItsNight && night.ID == taken.EventID
		if namedByRefusal || slices.Contains(inTheWay, i) {
			refusal.EventIDs = append(refusal.EventIDs, night.ID)
		}
	}

	// If the refusal came from the search, its event may not be in the way at all. Make it name a night that is.
	if !namesItsNight && refusal.EventIDs[0] != taken.EventID {
		taken.EventID = refusal.EventIDs[0]
		taken.Version = 0 // the version belonged to the span's first event
	}
	return refusal
}

func (c *claim) nightsLackingPlaces(ctx context.Context, r *HoldRequest) (nights []int) {
	if len(r.SeatIDs)+len(r.Areas) == 0 {
		return nil
	}
	_ = eachPackageNight(ctx, c.pkg, func(i int, v txn.View) error {
		places, err := resolvePlaces(v.Event, r.SeatIDs, r.Areas)
		if err == nil && !v.Inventory().HasFree(v.Now, places, c.reach(v, &c.parts[i].item)) {
			nights = append(nights, i)
		}
		return err
	})
	return nights
}

// nightsInTheWay returns the indexes for SpanUnavailableError.EventIDs, or none if the search succeeds.
func (s *nightsSearch) nightsInTheWay() (nights []int) {
	var buffers seating.Buffers
	hasSeats := func(free seating.SeatSet, judges ...[]seating.Night) bool {
		_, found := s.plan.FindSame(s.best, &seating.Nights{Free: free, Rules: rulesAmong(judges...)}, &buffers)
		return found
	}

	// If some nights have no such seats even alone, these nights are the answer.
	for i, free := range s.free {
		if !hasSeats(free, s.nights[i:i+1]) {
			nights = append(nights, i)
		}
	}
	if len(nights) > 0 {
		return nights
	}

	// Otherwise the nights have seats, but not the same ones. freeFrom[i] holds the seats that are free on night i and all later
	// nights.
	freeFrom := make([]seating.SeatSet, len(s.free)+1)
	freeFrom[len(s.free)] = seating.AllSeats(s.plan.Count())
	for i, free := range slices.Backward(s.free) {
		freeFrom[i] = slices.Clone(free)
		freeFrom[i].And(freeFrom[i+1])
	}
	if hasSeats(freeFrom[0], s.nights) {
		return nil
	}

	// Drop each night that is not needed to make the search fail. A night stays if the search would succeed on the listed nights
	// and all later ones.
	freeOnListed := seating.AllSeats(s.plan.Count())
	var listed []seating.Night
	for i, free := range s.free {
		without := freeFrom[i+1]
		without.And(freeOnListed)
		if hasSeats(without, listed, s.nights[i+1:]) {
			nights = append(nights, i)
			listed = append(listed, s.nights[i])
			freeOnListed.And(free)
		}
	}
	return nights
}
