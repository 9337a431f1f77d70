package erasures

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/raftfsm/outcome"
)

// Organizers share the slots for open erasures. An organizer is identified by the venues of its API key, and an empty list means
// all venues.
//
// A node checks the share before it proposes. The state machine enforces only the total, so that replicas of all releases agree,
// and a restore never fails because of a share.

// reservedSlots are only for organizers without an open erasure. Otherwise ten keys with different venues, or one key for all
// venues, could take all slots.
const reservedSlots = directory.MaxOpenErasures / 10

// checkShare lets an organizer use half of the slots that others leave free. An erasure of only some of its venues counts as its
// own, because a call from a web page is limited to the venues that allow the page's origin.
func checkShare(organizer []string, open []*directory.Erasure) error {
	own := 0
	free := directory.MaxOpenErasures - len(open)
	isForeign := func(venue string) bool { return !slices.Contains(organizer, venue) }
	for _, e := range open {
		bothOrNeitherUnlimited := (len(e.Venues) == 0) == (len(organizer) == 0)
		if bothOrNeitherUnlimited && !slices.ContainsFunc(e.Venues, isForeign) {
			own++
		}
	}
	if own == 0 {
		return nil
	}
	onlyReservedLeft := free <= reservedSlots
	hasHalf := len(organizer) > 0 && own >= free // an organizer with all venues is not limited to half
	if onlyReservedLeft || hasHalf {
		return overloaded("the caller's share of erasures is used up, with %d in progress", own)
	}
	return nil
}

func overloaded(format string, args ...any) error {
	return replicas.NotApplied(fmt.Errorf("%w: %s", outcome.ErrOverload, fmt.Sprintf(format, args...)))
}

// lock serializes an organizer's erasures in this process, so that concurrent calls exceed a share by at most one for each other node.
func (s *Service) lock(ctx context.Context, organizer []string) (unlock func(), err error) {
	stored, _ := s.adding.LoadOrStore(strings.Join(organizer, ","), make(chan struct{}, 1))
	slot := stored.(chan struct{})
	wait, cancel := context.WithTimeout(ctx, Wait)
	defer cancel()
	if replicas.Acquire(wait, slot) == nil {
		return func() { <-slot }, nil
	}
	if ctx.Err() != nil {
		return nil, replicas.NotApplied(ctx.Err())
	}
	return nil, overloaded("too many erasures of the caller are being recorded")
}

// rotation schedules erasures round-robin, by first venue and then by the whole list of venues. So an organizer gets no more
// turns than it has venues, however many keys it has. The zero value is ready to use.
type rotation struct {
	turns         int
	venues, lists map[string]int // the number of the last turn, by first venue and by list of venues
}

// next returns the erasure whose turn it is, the first among those with the same venues. waiting must not be empty.
func (r *rotation) next(waiting []*directory.Erasure) *directory.Erasure {
	r.turns++
	if r.turns == 1 {
		r.venues = make(map[string]int)
		r.lists = make(map[string]int)
	}

	venue := func(e *directory.Erasure) string { return cmp.Or(e.Venues...) }
	list := func(e *directory.Erasure) string { return strings.Join(e.Venues, ",") }
	e := slices.MinFunc(waiting, func(a, b *directory.Erasure) int {
		if order := r.venues[venue(a)] - r.venues[venue(b)]; order != 0 || slices.Equal(a.Venues, b.Venues) {
			return order
		}
		return r.lists[list(a)] - r.lists[list(b)]
	})
	r.venues[venue(e)] = r.turns
	r.lists[list(e)] = r.turns
	return e
}
