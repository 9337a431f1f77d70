package engine

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/internal/queue"
	"github.com/usherhq/usher/engine/internal/replicas"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/seating"
)

// itemBuilder converts an ItemRequest to the log's form.
type itemBuilder struct {
	ref     *eventRef
	in      *ItemRequest
	mode    Mode
	routed  bool // the router chose the mode, so the request cannot contradict it
	accept  Accept
	orphans seating.Orphans
	path    string // of the item in the request, with a final dot
}

func (b *itemBuilder) bad(field, format string, args ...any) error {
	return &InvalidError{b.path + field, fmt.Sprintf(format, args...)}
}

// build returns the item, and its number of seats and places.
func (b *itemBuilder) build() (it inventory.Item, people int, err error) {
	it = inventory.Item{Event: b.ref.no, Orphans: b.orphans}
	if it.IfGone, err = b.fan(); err != nil {
		return it, 0, err
	}
	if it.Seats, people, err = b.places(); err != nil {
		return it, 0, err
	}
	if b.in.Best != nil {
		if it.Best, err = b.best(); err != nil {
			return it, 0, err
		}
		people += b.in.Best.Quantity
		it.IfGone = inventory.GoneRefuse // a search for the best seats has no substitutes
	}
	switch {
	case people == 0:
		return it, 0, b.bad("seat_ids", "is required, or best, or areas")
	case people > MaxSeatsPerHold:
		return it, 0, b.bad("seat_ids", "%d seats and places, at most %d are possible", people, MaxSeatsPerHold)
	}
	if err := b.versions(&it); err != nil {
		return it, 0, err
	}
	if b.in.ChannelKey != "" {
		if err := checkText(b.path+"channel_key", b.in.ChannelKey); err != nil {
			return it, 0, err
		}
		it.Channel = channelHash(b.ref.id, b.in.ChannelKey)
	}
	return it, people, nil
}

// fan returns what the claim does if seats are taken: what the caller accepts, or else the mode's default.
func (b *itemBuilder) fan() (inventory.IfGone, error) {
	switch b.accept {
	case "", AcceptSubstitute:
		if b.mode == ModeSkipLocked {
			return inventory.GoneReplace, nil
		}
		return inventory.GoneRefuse, nil // the caller accepts substitutes, but this mode takes none
	case AcceptExact:
		return inventory.GoneRefuse, nil
	case AcceptSuggest:
		return inventory.GoneSuggest, nil
	}
	return 0, &InvalidError{"accept", fmt.Sprintf("%q is not one of exact, suggest, substitute", b.accept)}
}

// places returns the codes of the seats and areas in the log.
func (b *itemBuilder) places() (codes []uint32, people int, err error) {
	if b.in.SeatIDs != nil && b.in.Best != nil {
		return nil, 0, b.bad("best", "is instead of seat_ids")
	}
	if len(b.in.SeatIDs) > 0 {
		codes, err = b.ref.resolve(b.in.SeatIDs, MaxSeatsPerHold, newSeats)
		if err != nil {
			return nil, 0, withPath(b.path, err)
		}
	}
	people = len(codes)
	areas := make([]uint32, 0, len(b.in.Areas))
	for i, a := range b.in.Areas {
		no, ok := b.ref.chart.FindArea(a.AreaID)
		switch {
		case !ok:
			return nil, 0, fmt.Errorf("%w: %s", ErrUnknownArea, a.AreaID)
		case a.Quantity < 1 || a.Quantity > MaxSeatsPerHold:
			return nil, 0, b.bad(fmt.Sprintf("areas[%d].quantity", i), "%d is not between 1 and %d", a.Quantity, MaxSeatsPerHold)
		}
		areas = append(areas, inventory.AreaCode(uint32(no), uint32(a.Quantity)))
		people += a.Quantity
	}
	slices.Sort(areas)
	for i := 1; i < len(areas); i++ {
		before, _, _ := inventory.SplitCode(areas[i-1])
		if a, _, _ := inventory.SplitCode(areas[i]); a == before {
			return nil, 0, b.bad("areas", "area %s twice", b.ref.chart.Areas()[a].AreaID)
		}
	}
	return append(codes, areas...), people, nil
}

// versions sets the versions at which the caller read the seats.
func (b *itemBuilder) versions(it *inventory.Item) error {
	if b.in.IfVersion != nil {
		it.Since, it.IfSince = *b.in.IfVersion, true
	}
	reads := b.in.Expected != nil || it.IfSince
	switch {
	case b.mode == ModeOptimistic && !b.routed && !reads && b.accept != "" && b.accept != AcceptExact:
		return b.bad("accept", "mode optimistic takes what was read, or nothing")
	case reads && (it.Best != nil || it.IfGone == inventory.GoneReplace):
		return b.bad("expected", "what was read is exactly what is taken: not with best, nor with substitutes")
	case b.in.Expected == nil:
		return nil
	}
	it.Versions = make([]uint64, len(it.Seats))
	seats := len(it.Seats) - len(b.in.Areas)
	if len(b.in.Expected) != seats || len(b.in.Areas) > 0 {
		return b.bad("expected", "%d versions of %d seats; areas go with if_version", len(b.in.Expected), seats)
	}
	known := make([]bool, seats)
	for i, x := range b.in.Expected {
		no, ok := b.ref.chart.Find(x.SeatID)
		at, among := slices.BinarySearch(it.Seats, no)
		if !ok || !among || known[at] {
			return b.bad(fmt.Sprintf("expected[%d].seat_id", i), "%q is not one of seat_ids, or is there twice", x.SeatID)
		}
		known[at], it.Versions[at] = true, x.Version
	}
	return nil
}

func (b *itemBuilder) best() (*seating.Best, error) {
	in := b.in.Best
	out := &seating.Best{Apart: in.Apart, AcrossAisle: in.AcrossAisle}
	for _, f := range []struct {
		name     string
		v        int
		min, max int
		to       *uint16
	}{
		{"quantity", in.Quantity, 1, MaxSeatsPerHold, &out.Quantity},
		{"accessible", in.Accessible, 0, in.Quantity, &out.Accessible},
		{"companion", in.Companion, 0, in.Quantity - in.Accessible, &out.Companion},
	} {
		if f.v < f.min || f.v > f.max {
			return nil, b.bad("best."+f.name, "%d is not between %d and %d", f.v, f.min, max(f.min, f.max))
		}
		*f.to = uint16(f.v)
	}
	if in.Apart && in.Quantity > inventory.MaxApart {
		return nil, b.bad("best.quantity", "%d: a party that may sit apart has at most %d", in.Quantity, inventory.MaxApart)
	}
	c := b.ref.chart.Chart()
	if in.Category != "" {
		i := slices.IndexFunc(c.Categories, func(x chart.Category) bool { return x.Name == in.Category })
		if i < 0 {
			return nil, b.bad("best.category", "the chart has no category %q", in.Category)
		}
		out.Category = uint16(i + 1)
	}
	if in.Section != "" {
		i := slices.IndexFunc(c.Sections, func(x chart.Section) bool { return x.Name == in.Section })
		if i < 0 {
			return nil, b.bad("best.section", "the chart has no section %q", in.Section)
		}
		out.Section = uint16(i + 1)
	}
	return out, b.near(out)
}

func (b *itemBuilder) near(out *seating.Best) error {
	in := b.in.Best
	switch {
	case in.Near != "" && in.NearPoint != nil:
		return b.bad("best.near", "is a seat or a point")
	case in.Near != "":
		no, ok := b.ref.chart.Find(in.Near)
		if !ok {
			return &UnknownSeatError{[]string{in.Near}}
		}
		out.NearSeat = no + 1
	case in.NearPoint != nil:
		out.NearPoint = true
		out.X, out.Y = b.ref.scale.ConvertNearest(in.NearPoint.X, in.NearPoint.Y)
	}
	return nil
}

// refOf finds an item's event by its group and number, and returns the item's index too.
func (c *claim) refOf(group int, no uint32) (*eventRef, int) {
	for i, ref := range c.refs {
		if ref.group == group && ref.no == no {
			return ref, i
		}
	}
	return c.refs[0], 0
}

// refusal converts the log's refusal to an error with seat ids and suggested seats.
func (c *claim) refusal(res *shard.Result) error {
	ref, i := c.refOf(c.refs[0].group, res.Event)
	return c.refusalOf(ref, i, res)
}

func (c *claim) refusalOf(ref *eventRef, i int, res *shard.Result) error {
	err := ref.refusal(res, nil)
	var taken *SeatsUnavailableError
	if errors.As(err, &taken) && len(res.Granted) > 0 {
		taken.Suggested = ref.substituted(c.items[i].Seats, res.Granted[0].Seats)
	}
	return err
}

// answerGranted returns the hold for a claim that one group granted.
func (c *claim) answerGranted(ctx context.Context, res *shard.Result) (Hold, error) {
	if res.Replayed {
		ref := c.refs[0]
		if c.req.AnyOf && int(res.Count) < len(c.refs) {
			ref = c.refs[res.Count]
		}
		return c.repeatedAnswer(ctx, ref, res)
	}
	home := res.Granted[0]
	ref, i := c.refOf(c.refs[0].group, home.Event)
	h := ref.newHold(res, c.req.HolderID, c.mode)
	h.Version = home.Version
	h.SeatIDs, h.Areas = ref.places(home.Seats)
	h.Substituted = c.substituted(ref, i, home.Seats)
	if err := c.setPrice(ctx, &h, res, res.Granted); err != nil {
		return Hold{}, err
	}
	if len(c.refs) == 1 || c.req.AnyOf {
		return h, nil
	}
	for _, g := range res.Granted {
		ref, i := c.refOf(c.refs[0].group, g.Event)
		h.Items = append(h.Items, c.item(ref, i, &g))
	}
	return h, nil
}

func (c *claim) item(ref *eventRef, i int, g *inventory.Granted) HoldItem {
	it := HoldItem{EventID: ref.id, FencingToken: g.Token, Version: g.Version, Substituted: c.substituted(ref, i, g.Seats)}
	it.SeatIDs, it.Areas = ref.places(g.Seats)
	return it
}

// repeatedAnswer returns the hold for a claim that was granted before.
func (c *claim) repeatedAnswer(ctx context.Context, ref *eventRef, res *shard.Result) (Hold, error) {
	h, seats, err := c.e.readBack(ctx, ref, res.Number)
	if err != nil {
		return Hold{}, replicas.Applied(err)
	}
	h.asOfCommand(res)
	_, i := c.refOf(ref.group, ref.no)
	h.Substituted = c.substituted(ref, i, seats)
	return h, nil
}

func (c *claim) substituted(ref *eventRef, i int, got []uint32) []Substitution {
	if c.items[i].IfGone != inventory.GoneReplace {
		return nil
	}
	return ref.substituted(c.items[i].Seats, got)
}

// substituted pairs the wanted seats that were not granted with the granted seats that were not wanted,
// both in chart order.
func (ref *eventRef) substituted(wanted, got []uint32) (out []Substitution) {
	ref, got = ref.knowing(got)
	gone, others := seatsWithout(wanted, got), seatsWithout(got, wanted)
	for i := range min(len(gone), len(others)) {
		out = append(out, Substitution{Wanted: ref.chart.ID(gone[i]), Got: ref.chart.ID(others[i])})
	}
	return out
}

// seatsWithout returns the seats of a that are not in b, without areas. Both are in ascending order.
func seatsWithout(a, b []uint32) (out []uint32) {
	for _, x := range a {
		_, among := slices.BinarySearch(b, x)
		if _, _, area := inventory.SplitCode(x); !among && !area {
			out = append(out, x)
		}
	}
	return out
}

// refusal converts the state machine's refusal to an error with names. ids are the requested seats, if the
// caller has their ids.
func (ref *eventRef) refusal(res *shard.Result, ids []string) error {
	switch {
	case res.Err == ErrSeatsUnavailable:
		return ref.unavailable(res, ids, nil)
	case errors.Is(res.Err, ErrVersionConflict):
		return ref.versionConflict(res)
	case errors.Is(res.Err, ErrLimitExceeded):
		limit := int(res.Number) // of the holder's invitation
		if limit == 0 && ref.settings.Limits != nil {
			limit = ref.settings.Limits.PerHolder
		}
		return &LimitError{EventID: ref.id, Limit: limit, Has: int(res.Count)}
	case errors.Is(res.Err, ErrOrphanSeats):
		return &OrphanError{EventID: ref.id, SeatIDs: ref.conflictIDs(res)}
	case errors.Is(res.Err, ErrPartOfWhole):
		return &PartOfWholeError{EventID: ref.id, SeatIDs: ref.conflictIDs(res)}
	case errors.Is(res.Err, ErrSaleOver):
		return ref.saleOver(res.Now)
	}
	return queue.AdmissionError(res.Err)
}

// saleOver says why the log found the sale over at now, in unix ms.
func (ref *eventRef) saleOver(now int64) error {
	c, err := ref.cancellation()
	if unexplained := c.At == 0 && (ref.offsale == 0 || ref.offsale > now); err == nil && unexplained { // this replica is behind
		ctx, cancel := context.WithTimeout(context.Background(), replicas.StaleWait)
		defer cancel()
		if ref.from.changedAtLeader(ctx, []*eventRef{ref}) {
			if newer, err := ref.from.event(ctx, ref.id); err == nil {
				ref = newer
			}
		}
		c, err = ref.cancellation()
	}
	if err == nil && c.At != 0 {
		return &EventCancelledError{EventID: ref.id, Reason: c.Reason}
	}
	return &SaleOverError{EventID: ref.id, OffsaleAt: unixMilli(ref.offsale)}
}

// oneUnavailable is the error for a single seat, in one piece of memory.
type oneUnavailable struct {
	SeatsUnavailableError
	conflict [1]SeatConflict
}

// unavailable is refusal for an ErrSeatsUnavailable. In a rush most of these concern a single seat, whose id the
// caller has. That needs one piece of memory, taken from *room unless room is nil, and no access to the chart,
// whose seats are spread over memory.
func (ref *eventRef) unavailable(res *shard.Result, ids []string, room *[]oneUnavailable) error {
	if len(ids) == 1 && len(res.Conflicts) == 1 {
		var one *oneUnavailable
		if room == nil {
			one = new(oneUnavailable)
		} else {
			if len(*room) == 0 {
				*room = make([]oneUnavailable, errorsInBlock)
			}
			one, *room = &(*room)[0], (*room)[1:]
		}
		c := &res.Conflicts[0]
		one.EventID, one.Version, one.Undecided = ref.id, res.Version, c.Undecided
		one.conflict[0] = SeatConflict{SeatID: ids[0], Status: SeatStatus(c.Status)}
		one.Conflicts = one.conflict[:]
		return &one.SeatsUnavailableError
	}
	out := &SeatsUnavailableError{EventID: ref.id, Version: res.Version, Conflicts: make([]SeatConflict, 0, len(res.Conflicts))}
	for _, c := range res.Conflicts {
		out.Undecided = out.Undecided || c.Undecided
		if no, left, ok := inventory.SplitCode(c.Seat); ok {
			out.Areas = append(out.Areas, AreaConflict{AreaID: ref.chart.Areas()[no].AreaID, Left: int(left)})
		} else {
			out.Conflicts = append(out.Conflicts, SeatConflict{SeatID: ref.chart.ID(c.Seat), Status: SeatStatus(c.Status)})
		}
	}
	return out
}

func (ref *eventRef) conflictIDs(res *shard.Result) []string {
	seats := make([]uint32, len(res.Conflicts))
	for i, c := range res.Conflicts {
		seats[i] = c.Seat
	}
	return ref.ids(seats)
}

func (ref *eventRef) versionConflict(res *shard.Result) error {
	out := &VersionConflictError{EventID: ref.id, Version: res.Version}
	for _, c := range res.Conflicts {
		if no, _, ok := inventory.SplitCode(c.Seat); ok {
			out.Areas = append(out.Areas, AreaVersion{AreaID: ref.chart.Areas()[no].AreaID, Version: c.Version})
		} else {
			out.Seats = append(out.Seats, SeatAt{SeatID: ref.chart.ID(c.Seat), Version: c.Version, Status: SeatStatus(c.Status)})
		}
	}
	return out
}
