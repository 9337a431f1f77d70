package boxoffice

import (
	"cmp"
	"math"
	"slices"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/seating"
)

// Wish holds the criteria of a party on a waiting list or in a waiting room. An offer is a hold that meets them: either seats, which
// must be side by side unless Apart is set, or places in one standing area.
type Wish struct {
	Quantity   uint32 // 1…MaxParty, with Accessible and Companion
	Category   uint32 // the preferred category, numbered from 1; 0 for any
	Accessible uint32
	Companion  uint32
	Apart      bool      // the seats need not be side by side
	Fallbacks  [3]uint32 // the categories to try after Category, in order; 0 ends the list
	Among      uint64    // if not 0, a bit mask of the categories that "any" stands for; bit 0 is category 1
}

func (w *Wish) list(f *fields.Fields) {
	f.U32(&w.Quantity)
	f.U32(&w.Category)
	f.U32(&w.Accessible)
	f.U32(&w.Companion)
	f.Bool(&w.Apart)
}

// listChoices covers the fields that need shard.RequestsVersion, and so come last in their command or record.
func (w *Wish) listChoices(f *fields.Fields) {
	for i := range w.Fallbacks {
		f.U32(&w.Fallbacks[i])
	}
	f.U64(&w.Among)
}

// SetCategories sets the acceptable categories, the preferred one first. There are at most four.
func (w *Wish) SetCategories(ranked []uint32) {
	if len(ranked) > 0 {
		w.Category = ranked[0]
		copy(w.Fallbacks[:], ranked[1:])
	}
}

// choices returns the acceptable categories in order, where 0 means any.
func (w *Wish) choices() []uint32 {
	all := append(make([]uint32, 0, 4), w.Category)
	for i := 0; i < len(w.Fallbacks) && w.Fallbacks[i] != 0; i++ {
		all = append(all, w.Fallbacks[i])
	}
	return all
}

// accepts reports whether a category satisfies a choice. Both count from 1, whereas a plan's areas number categories from 0.
func (w *Wish) accepts(choice, category uint32) bool {
	if choice == category {
		return true
	}
	isAmong := w.Among == 0 || w.Among>>(category-1)&1 != 0
	return choice == 0 && isAmong
}

// merged follows a merge of categories. Among stays as it is, because it was derived from prices.
func (w Wish) merged(into map[uint32]uint32) Wish {
	ranked := w.choices()
	for i, category := range ranked {
		ranked[i] = cmp.Or(into[category], category)
	}
	w.SetCategories(ranked)
	return w
}

func (w *Wish) valid(e *inventory.Event) bool {
	switch {
	case w.Quantity == 0 || w.Quantity > MaxParty:
		return false
	case w.Accessible > w.Quantity || w.Companion > w.Quantity:
		return false
	case w.Category > math.MaxUint16: // a search takes the category in 16 bits
		return false
	}
	plan := e.Plan()
	if plan == nil {
		return false
	}
	return w.best().Fits(plan) && slices.Max(w.Fallbacks[:]) <= uint32(plan.Categories())
}

func (w *Wish) best() *seating.Best { return w.bestIn(w.Category) }

func (w *Wish) bestIn(choice uint32) *seating.Best {
	return &seating.Best{
		Quantity: uint16(w.Quantity), Category: uint16(choice), Among: w.Among, Accessible: uint16(w.Accessible), Companion: uint16(w.Companion), Apart: w.Apart,
	}
}

func (w *Wish) canStand() bool { return w.Accessible+w.Companion == 0 }

// Possible reports whether the criteria could be met if all seats were free. The event must have a plan.
func (w *Wish) Possible(e *inventory.Event) bool {
	for no, a := range e.Plan().Areas() {
		if e.Area(no).Capacity >= w.Quantity && w.acceptsArea(a) {
			return true
		}
	}
	return w.possibleInSeats(e.Plan())
}

func (w *Wish) possibleInSeats(p *seating.Plan) bool {
	all := seating.NewSeatSet(p.Count())
	for seat := range p.Count() {
		all.Add(seat)
	}
	return slices.ContainsFunc(w.choices(), func(choice uint32) bool {
		_, hasSeats := p.FindBest(w.bestIn(choice), all, seating.OrphansAllow, nil)
		return hasSeats
	})
}

func (w *Wish) acceptsArea(a seating.PlanArea) bool {
	return w.canStand() && slices.ContainsFunc(w.choices(), func(choice uint32) bool { return w.accepts(choice, uint32(a.Category)+1) })
}

// refuseProducts rejects a holder who would wait in vain, because the limits of products forbid everything that meets the
// criteria. The caller has ended expired holds. Read-only.
func (w *Wish) refuseProducts(e *inventory.Event, holder []byte, out *inventory.Outcome) error {
	if e.HoldLimits().Products == nil {
		return nil
	}
	var forbidden []uint32
	for i, a := range e.Plan().Areas() {
		if !w.acceptsArea(a) {
			continue
		}
		if e.ProductLeft(holder, uint32(i)) >= int(w.Quantity) {
			return nil
		}
		forbidden = append(forbidden, inventory.AreaCode(uint32(i), w.Quantity))
	}
	if forbidden == nil || w.possibleInSeats(e.Plan()) {
		return nil
	}
	return e.RefuseProducts(holder, forbidden[:1], nil, out)
}

type allowance = func(area uint32) int

func allowanceOf(e *inventory.Event, holder []byte) allowance {
	return func(area uint32) int { return e.ProductLeft(holder, area) }
}

// items returns the claims that may meet the criteria, the best first. limited says whether it has passed over an area only
// because of the buyer's allowance.
func (w *Wish) items(e *inventory.Event, reach inventory.Reach, left allowance) (items []inventory.Item, limited bool) {
	places := e.PlacesByArea(reach)
	for _, choice := range w.choices() {
		if e.SeatsIn(reach) >= w.Quantity {
			items = append(items, inventory.Item{Event: e.No(), Best: w.bestIn(choice)})
		}
		for i := 0; i < e.Areas() && w.canStand(); i++ {
			if places[i] >= w.Quantity && w.accepts(choice, uint32(e.Plan().Areas()[i].Category)+1) {
				if left(uint32(i)) < int(w.Quantity) {
					limited = true
					continue
				}
				items = append(items, inventory.Item{Event: e.No(), Seats: []uint32{inventory.AreaCode(uint32(i), w.Quantity)}})
				break
			}
		}
	}
	return items, limited
}

// hold tries the claims until one is granted. work is in the unit of entryWork.
func (w *Wish) hold(e *inventory.Event, reach inventory.Reach, left allowance, claim func(inventory.Item, *shard.Result)) (hold uint32, work int, err error) {
	work = len(w.choices()) * (e.Areas() / talliedInWork)
	err = inventory.ErrSeatsUnavailable
	items, limited := w.items(e, reach, left)
	for _, it := range items {
		work += w.work(e, &it)
		var out shard.Result
		claim(it, &out)
		if err = out.Err; err != inventory.ErrSeatsUnavailable && err != inventory.ErrOrphanSeats {
			return out.Number, work, err
		}
	}
	if limited { // another buyer with the same criteria can get places
		err = inventory.ErrLimitExceeded
	}
	return 0, work, err
}

// supply summarizes an event's free seats and places, so that most parties can be ruled out without a search.
type supply struct {
	seats  uint32
	tally  seating.Tally     // nil if the seats were not counted by kind
	places map[uint32]uint32 // the most free places in any one area, by category; 0 stands for any category
}

func supplyOf(e *inventory.Event) supply {
	s := supply{seats: e.Counts().Available, places: make(map[uint32]uint32)}
	for i := range e.Areas() {
		a := e.Area(i)
		category := uint32(e.Plan().Areas()[i].Category) + 1
		free := a.Free()
		s.places[0], s.places[category] = max(s.places[0], free), max(s.places[category], free)
	}
	return s
}

// mayMeet returns false only if no offer can meet the criteria.
func (s *supply) mayMeet(w *Wish) bool {
	return slices.ContainsFunc(w.choices(), func(choice uint32) bool {
		return s.mayHaveSeats(w, choice) || s.hasPlaces(w, choice)
	})
}

func (s *supply) mayHaveSeats(w *Wish, choice uint32) bool {
	if s.seats < w.Quantity {
		return false
	}
	return s.tally == nil || !s.tally.RulesOut(w.bestIn(choice))
}

func (s *supply) hasPlaces(w *Wish, choice uint32) bool {
	return w.canStand() && s.places[choice] >= w.Quantity
}

// work estimates the cost of a claim. It assumes a search from scratch, because replicas differ in what they have cached.
func (w *Wish) work(e *inventory.Event, it *inventory.Item) int {
	search := 0
	if it.Best != nil {
		search = 1 + int(e.Seats())/seatsInWork
		if w.Among != 0 {
			search += e.Plan().CategoryWords() / talliedInWork
		}
	}
	if w.Apart {
		search *= 2 + int(w.Quantity)/piecesInSearch // a party that may sit apart can need several searches
	}
	return offerWork + search
}
