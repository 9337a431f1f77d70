package engine

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"github.com/usherhq/usher/engine/internal/publicid"
	"github.com/usherhq/usher/engine/internal/queue"
	"github.com/usherhq/usher/engine/internal/replicas"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

// respond turns the result of a claim in one group into its hold, which it writes to h, or into its error.
func (c *claim) respond(ctx context.Context, res *shard.Result, h *Hold) error {
	granted := res.Granted
	if granted == nil && res.Err == nil { // the shorter command grants what it names
		granted = []inventory.Granted{{Event: res.Event, Hold: res.Number, Token: res.Token, Version: res.Version, Seats: c.parts[0].item.Seats}}
	}
	c.countAttempts(c.group(), res, granted)
	switch {
	case res.Err != nil:
		if err := c.beginSession(ctx); err != nil {
			return err
		}
		return c.refusal(c.group(), res)
	case res.Replayed:
		_ = c.beginSession(ctx) // a known key gets its first response, whatever has become of the admission
		return c.replay(ctx, res, h)
	}
	return c.grant(ctx, res, granted, h)
}

// count counts the end of a claim in the metrics, and returns err.
func (c *claim) count(err error) error {
	c.e.metrics.Claim(c.mode.number(), err)
	if c.admission.shown {
		c.e.metrics.AdmissionOfClaim(err, c.admission.mayBeginSession())
	}
	if c.routing != nil {
		c.e.metrics.Route(c.mode.number())
		c.e.modes.latency.add(time.Since(c.more.routedAt))
	}
	return err
}

// partOf finds a part by the group and number of its event.
func (c *claim) partOf(group int, event uint32) *claimPart {
	for i := range c.parts {
		if p := &c.parts[i]; p.ref.group == group && p.ref.no == event {
			return p
		}
	}
	return &c.parts[0]
}

// grant writes a new hold to h. granted has one element for each part, or only that of the part that was chosen.
func (c *claim) grant(ctx context.Context, res *shard.Result, granted []inventory.Granted, h *Hold) error {
	home := &c.parts[0]
	if len(granted) < len(c.parts) {
		home = c.partOf(c.group(), granted[0].Event)
	}
	ref, g := home.ref, &granted[0]
	id := (*[publicid.Len]byte)(c.shortHolder[:]) // the command has been applied, and a buffer of its own would escape
	ref.ciphers.Put(id, publicid.Hold, ref.group, ref.no, res.Number)
	h.HoldID, h.SeatIDs = string(id[:]), slices.Clone(c.asAsked)
	h.set(ref, &inventory.HoldInfo{
		State: inventory.HoldHeld, HeldAt: res.Now, Expires: res.Expires, Lease: c.mode == ModeLease, Holder: c.holder, Seats: g.Seats,
	}, res.Token, g.Version, res.Now)
	h.Substituted, h.Routing = home.substituted(g.Seats), c.routing
	if len(granted) == 1 {
		return c.setPrice(ctx, home, res, g, h)
	}
	for i := range granted {
		p, g := &c.parts[i], &granted[i]
		it := HoldItem{EventID: p.ref.id, FencingToken: g.Token, Version: g.Version, Substituted: p.substituted(g.Seats)}
		it.SeatIDs, it.Areas = p.ref.places(g.Seats)
		h.Items = append(h.Items, it)
		if s, err := c.bill(ctx, p, false, g); err != nil {
			return err
		} else if s.Bill != nil {
			h.Amount, h.parts.known = addPrice(h.Amount, h.parts.known, p.ref.id, s.Bill)
		}
	}
	return nil
}

// replay writes to h the hold that the claim's idempotency key was granted before.
func (c *claim) replay(ctx context.Context, res *shard.Result, h *Hold) error {
	p := &c.parts[0]
	if c.anyOf && res.GrantedItem() < len(c.parts) {
		p = &c.parts[res.GrantedItem()]
	}
	read, seats, err := c.e.readBack(ctx, p.ref, res.Number)
	if err != nil {
		return replicas.Applied(err)
	}
	*h = read
	h.asOfCommand(res)
	if c.asAsked != nil {
		h.SeatIDs = slices.Clone(c.asAsked)
		if price := h.parts.known; price != nil { // the first response has its places in that order too
			asked := make(map[string]int, len(c.asAsked))
			for i, id := range c.asAsked {
				asked[id] = i
			}
			slices.SortStableFunc(price.Places, func(a, b PlacePrice) int { return asked[a.SeatID] - asked[b.SeatID] })
		}
	}
	h.Substituted, h.Routing = p.substituted(seats), c.routing
	return nil
}

// replayOr ends a claim that cannot be proposed: with the earlier hold if its idempotency key was granted one, else with the
// error why.
func (c *claim) replayOr(ctx context.Context, why error, h *Hold) error {
	if c.key.IsZero() {
		return why
	}
	if c.anyOf && !c.oneGroup() {
		for i := range c.parts {
			if err := c.onlyItem(i).replayOr(ctx, why, h); !errors.Is(err, why) {
				return err
			}
		}
		return why
	}
	ref, known := c.parts[0].ref, false
	var res shard.Result
	g := c.e.replicas.Reader(ref.group)
	if err := g.View(func(s *shard.State) {
		key := s.KnownKey(g.Now(), ref.no, c.key, c.former)
		known = s.Replay(g.Now(), ref.no, &key, &res)
	}); err != nil {
		return err
	}
	if !known || res.Err != nil {
		return cmp.Or(res.Err, why)
	}
	return c.replay(ctx, &res, h)
}

// refusal converts a group's refusal to an error with seat ids and suggested seats. It returns nil for a grant.
func (c *claim) refusal(group int, res *shard.Result) error {
	p := c.partOf(group, res.Event)
	if res.Err != ErrSeatsUnavailable || len(res.Granted) == 0 {
		return p.ref.refusal(res, c.asAsked)
	}
	taken := p.ref.unavailable(res, nil)
	taken.Suggested = p.ref.substituted(p.item.Seats, res.Granted[0].Seats)
	return taken
}

func (p *claimPart) substituted(got []uint32) []Substitution {
	if p.item.IfGone != inventory.GoneReplace {
		return nil
	}
	return p.ref.substituted(p.item.Seats, got)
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
		return ref.unavailable(res, ids)
	case errors.Is(res.Err, ErrVersionConflict):
		return ref.versionConflict(res)
	case errors.Is(res.Err, ErrLimitExceeded):
		limit := int(res.Number) // of the holder's invitation
		if limit == 0 && ref.settings.Limits != nil {
			limit = ref.settings.Limits.PerHolder
		}
		return &LimitError{EventID: ref.id, Limit: limit, Has: res.HolderSeats()}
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
		if ref.from.changedAtLeader(ctx, ref) {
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

// unavailable is refusal for an ErrSeatsUnavailable. In a rush most of these concern a single seat, whose id the caller has. That
// needs one allocation, and no access to the chart, whose seats are spread over memory.
func (ref *eventRef) unavailable(res *shard.Result, ids []string) *SeatsUnavailableError {
	memory := new(struct {
		SeatsUnavailableError
		first [1]SeatConflict
	})
	out := &memory.SeatsUnavailableError
	out.EventID, out.Version, out.Conflicts = ref.id, res.Version, memory.first[:0]
	for _, c := range res.Conflicts {
		out.Undecided = out.Undecided || c.Undecided
		switch no, left, inArea := inventory.SplitCode(c.Seat); {
		case inArea:
			out.Areas = append(out.Areas, AreaConflict{AreaID: ref.chart.Areas()[no].AreaID, Left: int(left)})
		case len(ids) == 1 && len(res.Conflicts) == 1:
			out.Conflicts = append(out.Conflicts, SeatConflict{SeatID: ids[0], Status: SeatStatus(c.Status)})
		default:
			out.Conflicts = append(out.Conflicts, SeatConflict{SeatID: ref.chart.ID(c.Seat), Status: SeatStatus(c.Status)})
		}
	}
	return out
}
