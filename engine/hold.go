package engine

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/usherhq/usher/engine/internal/publicid"
	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/raftfsm/propose"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

// Hold reserves everything in the request, or nothing. When it returns, a majority of replicas has the hold
// in its log. Errors: *InvalidError, *UnknownSeatError, *SeatsUnavailableError (with the unavailable
// seats), *VersionConflictError, *LimitError, *ClaimSizeError, *OrphanError, *PartOfWholeError, ErrUnknownEvent, ErrUnknownArea, ErrNotOnSale,
// ErrAdmissionRequired, ErrAdmissionInvalid, ErrAdmissionForeign, ErrAdmissionExpired,
// ErrAdmissionReplayed, ErrUnknownChannel, ErrNoPlan, those of idempotency keys, and those of consensus.
func (e *Engine) Hold(ctx context.Context, r HoldRequest) (h Hold, err error) {
	if err := e.check(ctx); err != nil {
		return h, err
	}
	if r.HolderID, err = e.holder(ctx, r.HolderID); err != nil {
		return h, err
	}
	var ref *eventRef
	if len(r.Items) == 0 {
		if ref, err = e.catalogue.event(ctx, r.EventID); err != nil {
			return h, err
		}
		if mode := r.mode(ref); r.plain(mode) && !ref.gated && ref.sellsPlainly(&r) {
			if err = e.refuseLost(ctx, ref, &r, mode); err == nil {
				err = e.holdPlain(ctx, ref, &r, mode, nil, &h)
			}
			if _, unknown := err.(*UnknownSeatError); !unknown { // holdOther asks whether the chart has grown
				return h, err
			}
		}
	}
	other := r // the copy escapes to the heap, so that r stays on the stack
	err = e.holdOther(ctx, ref, &other, &h)
	return h, err
}

// holdOther handles claims that are not plain, and writes the new hold to h. ref is nil if the request has items.
func (e *Engine) holdOther(ctx context.Context, ref *eventRef, r *HoldRequest, h *Hold) (err error) {
	if err := e.checkLongHold(ctx, r.TTL); err != nil {
		return err
	}
	if ref == nil {
		var refs []*eventRef
		if *h, refs, err = e.holdItems(ctx, r); err != nil && changeMayAllow(err) && e.catalogue.changedAtLeader(ctx, refs) {
			*h, _, err = e.holdItems(ctx, r)
		}
		return err
	}
	if *h, err = e.holdRoutedOrAdmitted(ctx, ref, r); err != nil && changeMayAllow(err) && e.catalogue.changedAtLeader(ctx, []*eventRef{ref}) {
		if ref, err = e.catalogue.event(ctx, r.EventID); err == nil {
			*h, err = e.holdRoutedOrAdmitted(ctx, ref, r)
		}
	}
	return err
}

// mode returns the request's mode, or else the event's.
func (r *HoldRequest) mode(ref *eventRef) Mode {
	if r.Mode == "" {
		return ref.settings.Strategy
	}
	return r.Mode
}

// plain reports whether the request is for exactly the seats that it names, in a mode that needs nothing
// more.
func (r *HoldRequest) plain(mode Mode) bool {
	return (mode == ModeDirect || mode == ModeLease) && r.exact() && len(r.Channels) == 0
}

// sellsPlainly reports whether the event's settings have nothing to add to a plain request, and nothing against it.
func (ref *eventRef) sellsPlainly(r *HoldRequest) bool {
	return !ref.list.billed && ref.settings.Limits.allow(len(r.SeatIDs))
}

// exact reports whether the request is for the seats that it names, without further conditions.
func (r *HoldRequest) exact() bool {
	return r.Best == nil && len(r.Areas) == 0 && r.Expected == nil && r.IfVersion == nil && r.Orphans == "" &&
		r.ChannelKey == "" && len(r.Tickets) == 0 && r.Voucher == "" && !r.AnyOf && !r.SameSeats && (r.Accept == "" || r.Accept == AcceptExact) && r.TTL <= longestHold
}

// holdRoutedOrAdmitted handles requests that need routing or an admission.
func (e *Engine) holdRoutedOrAdmitted(ctx context.Context, ref *eventRef, r *HoldRequest) (Hold, error) {
	mode, routing, err := e.modes.mode([]*eventRef{ref}, r)
	if err != nil {
		return Hold{}, err
	}
	if routing != nil {
		defer e.modes.latency.startTimer()()
	}
	if !r.exact() || len(r.Channels) > 0 || !ref.sellsPlainly(r) || !r.plain(mode) && mode != ModeQueue {
		return e.holdOne(ctx, ref, r, mode, routing)
	}
	a, err := e.admit(ctx, ref, r, mode)
	if err != nil {
		return Hold{}, err
	}
	h := Hold{Routing: routing}
	err = e.holdPlain(ctx, ref, r, mode, &a, &h)
	return h, err
}

// holdPlain claims exactly the seats that the request names, and writes the new hold to h. a may be nil. In a rush nearly all claims take this path.
//
// When the answer comes, the stacks of a crowd of callers are no longer in the processor's cache. So the path copies no large
// values, and has done by then what it can.
func (e *Engine) holdPlain(ctx context.Context, ref *eventRef, r *HoldRequest, mode Mode, a *claimAdmission, h *Hold) error {
	admitted := a != nil && a.ok
	req, err := ref.holdRequest(ctx, r, mode, admitted)
	if err != nil {
		return err
	}
	if admitted {
		if err := e.beginSession(ctx, a); err != nil {
			req.Free()
			return err
		}
		req.Cmd.Admission = a.passFor(ref.group)
	}
	seatIDs, holder := slices.Clone(r.SeatIDs), r.HolderID
	req, err = e.replicas.Decide(ctx, ref.group, req, r.IdempotencyKey != "")
	if err != nil {
		e.metrics.Claim(mode.number(), err)
		return err
	}
	res := &req.Result.Result
	if res.Err != nil {
		err = ref.refusal(res, seatIDs)
	} else {
		h.HoldID, h.SeatIDs = ref.holdID(res.Number), seatIDs
		h.granted(ref, res, holder, mode)
		err = e.priceNew(ctx, ref, res, req.Cmd.Hold.Seats, h)
	}
	e.metrics.Claim(mode.number(), err)
	e.countAttempts(ref, req.Cmd.Hold.Seats, res, err)
	req.Free()
	return err
}

// newHold returns the hold that a claim was granted, without its seats.
func (ref *eventRef) newHold(res *shard.Result, holder string, mode Mode) (h Hold) {
	h.HoldID = ref.holdID(res.Number)
	h.granted(ref, res, holder, mode)
	return h
}

// granted sets all fields of an empty Hold but its id and its seats. It sets them one by one, because a copy of
// the whole struct costs more.
func (h *Hold) granted(ref *eventRef, res *shard.Result, holder string, mode Mode) {
	now := unixMilli(res.Now)
	h.EventID, h.HolderID, h.Status, h.FencingToken = ref.id, holder, HoldHeld, res.Token
	h.HeldAt, h.ExpiresAt, h.ServerTime, h.Version = now, unixMilli(res.Expires), now, res.Version
	h.Mode = leaseMode(mode == ModeLease)
}

// asOfCommand sets a hold that was just read back to the state that a command left: the answer leaves out
// later changes.
func (h *Hold) asOfCommand(res *shard.Result) {
	h.Status, h.BookingID, h.Payment = HoldHeld, "", nil
	h.ExpiresAt, h.ServerTime, h.Version = unixMilli(res.Expires), unixMilli(res.Now), res.Version
}

func unixMilli(ms int64) time.Time { return time.UnixMilli(ms).UTC() }

// leaseMode returns the value of Hold.Mode.
func leaseMode(lease bool) Mode {
	if lease {
		return ModeLease
	}
	return ""
}

// defaultLease is how long a lease without a TTL lasts.
const defaultLease = 30 * time.Second

// ttl returns how long the hold lasts.
func (ref *eventRef) ttl(r *HoldRequest, mode Mode) (time.Duration, error) {
	ttl := r.TTL
	switch {
	case ttl != 0:
	case mode == ModeLease && r.Mode == ModeLease:
		ttl = defaultLease
	default:
		// A lease chosen by the event or the router lasts as long as a normal hold: a caller that did not
		// ask for a lease will not renew it.
		ttl = time.Duration(ref.settings.HoldSeconds) * time.Second
	}
	return ttl, checkTTL("ttl_seconds", ttl)
}

// holdRequest checks the request and resolves its names to numbers.
func (ref *eventRef) holdRequest(ctx context.Context, r *HoldRequest, mode Mode, admitted bool) (*propose.Request, error) {
	req := propose.NewRequest()
	h := &req.Cmd.Hold
	var err error
	req.Cmd.FormerKey, err = ref.setTerms(ctx, h, r, mode)
	if err == nil {
		h.Seats, err = ref.resolve(r.SeatIDs, MaxSeatsPerHold, req.Seats)
	}
	if err != nil {
		req.Free()
		return nil, err
	}
	h.Holder, h.Admitted = req.Holder(r.HolderID), admitted
	req.Cmd.Op = command.HoldOp(h)
	return req, nil
}

// setTerms checks the request, and sets all fields of h but Seats, Holder and Admitted. former is that of requestKey.
func (ref *eventRef) setTerms(ctx context.Context, h *shard.Hold, r *HoldRequest, mode Mode) (former *[16]byte, err error) {
	if err := checkHolder(r.HolderID); err != nil {
		return nil, err
	}
	ttl, err := ref.ttl(r, mode)
	if err != nil {
		return nil, err
	}
	h.Event, h.TTL, h.Lease, h.Key = ref.no, ttl.Milliseconds(), mode == ModeLease, inventory.Key{}
	if r.IdempotencyKey == "" {
		return nil, nil
	}
	h.Key, former, err = requestKey(ctx, "hold", ref, r.IdempotencyKey, r.plainFields()...)
	return former, err
}

// plainFields returns what the fingerprint of a plain request covers. Channels are the caller's, not the request's: when
// they change, a repeated request is still the same.
func (r *HoldRequest) plainFields() []string {
	fields := append([]string{r.HolderID, strconv.FormatInt(int64(r.TTL), 10)}, r.SeatIDs...)
	if r.Mode == ModeLease {
		fields = append(fields, string(r.Mode))
	}
	return fields
}

// newSeats allocates memory for resolve.
func newSeats(n int) []uint32 { return make([]uint32, n) }

// resolve converts seat ids to numbers in ascending order. room provides the memory for n of them.
func (ref *eventRef) resolve(ids []string, limit int, room func(int) []uint32) ([]uint32, error) {
	if len(ids) == 0 || len(ids) > limit {
		return nil, &InvalidError{"seat_ids", fmt.Sprintf("%d seats, 1…%d are possible", len(ids), limit)}
	}
	buf := room(len(ids))
	var unknown []string
	for i, id := range ids {
		n, ok := ref.chart.Find(id)
		if !ok {
			unknown = append(unknown, id)
			continue
		}
		buf[i] = n
	}
	if unknown != nil {
		return nil, &UnknownSeatError{unknown}
	}
	slices.Sort(buf)
	for i := 1; i < len(buf); i++ {
		if buf[i] == buf[i-1] {
			id := ref.chart.ID(buf[i])
			first := slices.Index(ids, id)
			return nil, &InvalidError{fmt.Sprintf("seat_ids[%d]", first+1+slices.Index(ids[first+1:], id)), fmt.Sprintf("seat %s twice", id)}
		}
	}
	return buf, nil
}

// HoldByID returns a hold. An ended hold can be read for 24 hours of log time. Errors: ErrUnknownHold, those of reads.
func (e *Engine) HoldByID(ctx context.Context, holdID string) (Hold, error) {
	if err := e.check(ctx); err != nil {
		return Hold{}, err
	}
	ref, n, err := e.catalogue.find(ctx, publicid.Hold, holdID, ErrUnknownHold)
	if err != nil {
		return Hold{}, err
	}
	h, _, err := e.readHold(ctx, ref, n)
	return h, err
}

// readBack is readHold for a hold that this process has just written.
func (e *Engine) readBack(ctx context.Context, ref *eventRef, n uint32) (Hold, []uint32, error) {
	if err := e.replicas.AwaitWrites(ctx, ref.group); err != nil {
		return Hold{}, nil, err
	}
	return e.readHold(ctx, ref, n)
}

// readHold returns a hold's present state, and the codes of its seats. For a bundle only the hold in its
// first event can be read.
func (e *Engine) readHold(ctx context.Context, ref *eventRef, n uint32) (h Hold, seats []uint32, err error) {
	if err := e.replicas.AwaitFreshness(ctx, ref.group); err != nil {
		return Hold{}, nil, err
	}
	err = e.replicas.RetryAfterCatchUp(ctx, ref.group, func() error {
		h, seats, err = e.localHold(ctx, ref, n)
		return err
	})
	return h, seats, err
}

func (e *Engine) localHold(ctx context.Context, ref *eventRef, n uint32) (Hold, []uint32, error) {
	var info inventory.HoldInfo
	var bundle shard.BundleInfo
	var paid shard.CheckoutInfo
	var found, pays bool
	g := e.replicas.Reader(ref.group)
	h := Hold{EventID: ref.id, HoldID: ref.holdID(n)}
	err := g.View(func(s *shard.State) {
		ev := s.Event(ref.no)
		info, found = ev.HoldInfo(n)
		bundle, _ = s.Bundle(info.Bundle)
		if paid, pays = s.CheckoutOf(ref.no, n); !pays && info.State == inventory.HoldBooked {
			paid, pays = s.CheckoutOfBooking(ref.no, info.Booking), true
		}
		if moved := s.PaidFor(ref.no, paid.Booking); moved != 0 { // the hold has paid for a move, and its provider names it
			info.Booking, paid.Booking = moved, moved
		}
		h.FencingToken, h.Version = ev.Token(n), ev.Version()
	})
	if err != nil {
		return Hold{}, nil, err
	}
	if !found {
		return Hold{}, nil, ErrUnknownHold
	}
	if info.Bundle != 0 {
		if bundle.Home != 0 || bundle.State == shard.BundleOpen || len(bundle.Parts) == 0 {
			return Hold{}, nil, ErrUnknownHold
		}
		if h.Items, err = e.readItems(ctx, ref.group, &bundle); err != nil {
			return Hold{}, nil, err
		}
	}
	h.SeatIDs, h.Areas = ref.places(info.Seats)
	h.HolderID, h.Mode = info.Holder, leaseMode(info.Lease)
	h.Status = holdStatus[info.State]
	h.HeldAt, h.ServerTime = unixMilli(info.HeldAt), unixMilli(g.Now())
	if info.State == inventory.HoldBooked {
		h.BookingID = ref.bookingID(info.Booking)
	} else {
		h.ExpiresAt = unixMilli(info.Expires)
	}
	if pays {
		h.addPayment(ref, &paid)
	}
	if info.Bundle == 0 {
		err = e.priceHold(ctx, ref, n, info.Seats, &h)
	} else if h.Amount, h.parts.known, _, err = e.bundlePrice(ctx, ref.group, &bundle); errors.Is(err, ErrUnknownHold) {
		err = nil // a part that ended long ago has no seats any more
	}
	return h, info.Seats, err
}

var holdStatus = map[inventory.HoldState]HoldStatus{
	inventory.HoldHeld: HoldHeld, inventory.HoldBooked: HoldBooked, inventory.HoldReleased: HoldReleased, inventory.HoldExpired: HoldExpired,
}
