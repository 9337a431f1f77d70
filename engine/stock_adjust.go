package engine

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/internal/boxoffice/checkout"
	"github.com/usherhq/usher/engine/internal/boxoffice/events"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/engine/internal/core/settings"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

// Adjustment changes how many units a stock has: all of its items, or none.
type Adjustment struct {
	// IdempotencyKey is required: 1–128 printable ASCII characters. The same adjustment with the same key counts once, however late it
	// is sent again. If another caller has sent the same key and counts, the error is ErrIdempotencyMismatch.
	IdempotencyKey string `json:"-"`
	// Counts are deltas: positive for a delivery, and negative for a write-off, which takes only free units.
	Counts Counts `json:"counts,omitempty"`
	// Set is a stocktake: the new Level.OnHand of items that are not in Counts. Each needs IfOnHand, so that no sale is missed.
	Set Counts `json:"set,omitempty"`
	// IfOnHand is the Level.OnHand that items of Set or Counts must have. A new item has 0.
	IfOnHand Counts `json:"if_on_hand,omitempty"`
	Reason   string `json:"reason,omitempty"` // for the history, up to 255 bytes
	// Prices are those of new items, which a stock with prices requires. [Engine.ChangeEvent] changes a price.
	Prices map[string]Money `json:"prices,omitempty"`
	// Through is the last night of a span that begins with the event: see HoldRequest.Through. Counts then apply to each night.
	Through string `json:"through,omitempty"`
	// Override takes units even if WaitingRoom.Guarantee keeps them for admitted buyers.
	Override bool `json:"override,omitempty"`
}

// maxAdjustTries limits the retries after other nodes have added items first.
const maxAdjustTries = 256

// Adjust adds deltas to the counts of items. key is the idempotency key. It is the short form of [Stock.Apply].
func (s *Stock) Adjust(ctx context.Context, key string, deltas Counts) (Levels, error) {
	return s.Apply(ctx, Adjustment{IdempotencyKey: key, Counts: deltas})
}

// Apply records a delivery, a write-off or a stocktake, and returns the current levels of its items, on the first night if it has several.
// It creates the stock and the items that do not exist, unless their count would be negative. Errors: *InvalidError, ErrUnknownItem,
// *OutOfStockError, *CountChangedError, *PromisedError, ErrEventCancelled, ErrUnknownEvent and ErrUnknownArea for an event,
// *quota.Error, idempotency errors, and consensus errors.
func (s *Stock) Apply(ctx context.Context, a Adjustment) (levels Levels, err error) {
	e := instanceOf(s.eng)
	if err := cmp.Or(e.check(ctx), a.check(s.id)); err != nil {
		return nil, err
	}

	// A missing stock has no log, so the directory stores the rejection. Such an attempt has announced itself there before the
	// stock was placed, so a replica that has the stock also knows of the attempt.
	_, _, err = e.find(ctx, catalog.EventID(s.id))
	key := idempotencyKey(ctx, "adjust", a.IdempotencyKey)
	request := []any{s.id, a}
	if err == nil && !txn.IsAnnounced(e.replicas, key, request) {
		return s.apply(ctx, a)
	}
	if err != nil && !errors.Is(err, ErrUnknownEvent) {
		return nil, err
	}
	err = txn.Once(ctx, e.replicas, key, request, func(ctx context.Context) (err error) {
		levels, err = s.apply(ctx, a)
		return err
	})
	return levels, err
}

func (s *Stock) apply(ctx context.Context, a Adjustment) (Levels, error) {
	e := instanceOf(s.eng)
	request, err := json.Marshal(a)
	if err != nil {
		return nil, err
	}
	adjuster := &adjuster{e: e, Adjustment: a, items: a.items()}
	ref, err := adjuster.findOrCreate(ctx, s)
	if err != nil {
		return nil, err
	}
	adjuster.nights = []*catalog.Event{ref} // a retry is answered without Command
	return commit(ctx, txn.Op[Levels]{
		Event: ref, Key: idempotencyKey(ctx, "adjust", a.IdempotencyKey), Fields: []string{string(request)},
		Optimistic: true, MaxTries: maxAdjustTries,
		Command: func(ref *catalog.Event, key inventory.Key) (command.Command, error) {
			if err := adjuster.findNights(ctx, ref); err != nil {
				return nil, err
			}
			return adjuster.command(ctx, key)
		},
		Rejected: func(_ *catalog.Event, res *shard.Result) error { return adjuster.rejection(res) },
		ReadBack: func(ref *catalog.Event, _ *shard.Result) (Levels, error) {
			return txn.Get(ctx, ref, func(v txn.View) (Levels, error) {
				levels := make(Levels, len(adjuster.items))
				for _, item := range adjuster.items {
					addLevel(levels, v, item)
				}
				return levels, nil
			})
		},
	})
}

func (a *Adjustment) items() []string {
	return slices.Sorted(slices.Values(slices.AppendSeq(input.SortedKeys(a.Counts), maps.Keys(a.Set))))
}

func (a *Adjustment) delta(item string) int {
	if onHand, isSet := a.Set[item]; isSet {
		return onHand - a.IfOnHand[item]
	}
	return a.Counts[item]
}

func (a *Adjustment) check(id string) error {
	size := len(a.Counts) + len(a.Set)
	switch {
	case size == 0:
		return input.Invalid("counts", "is required, unless the request has set")
	case size > MaxStockItems:
		return input.Invalid("counts", "has %d items, at most %d are allowed", size, MaxStockItems)
	case a.Through != "" && settings.IsStockID(id):
		return input.Invalid("through", "is for the nights of a series, and %s is a stock", id)
	case a.Through != "" && len(a.IfOnHand)+len(a.Set) > 0:
		return input.Invalid("through", "cannot be combined with set or if_on_hand, because nights differ in what they have sold")
	case len(a.Prices) > 0 && !settings.IsStockID(id):
		return input.Invalid("prices", "are for the new items of a stock, and %s is an event", id)
	}
	if err := cmp.Or(
		input.Required("Idempotency-Key", a.IdempotencyKey != ""), input.CheckOptionalText("Idempotency-Key", a.IdempotencyKey),
		input.CheckPrintable("reason", a.Reason, inventory.MaxReasonLen),
		checkCounts("counts", a.Counts, -MaxOnHand), checkCounts("set", a.Set, 0), checkCounts("if_on_hand", a.IfOnHand, 0),
	); err != nil {
		return err
	}

	for _, item := range input.SortedKeys(a.Set) {
		if _, twice := a.Counts[item]; twice {
			return input.Invalid("set."+item, "is in counts too")
		}
		if _, compared := a.IfOnHand[item]; !compared {
			return input.Invalid("if_on_hand."+item, "is required with set: give the on_hand that the item had when it was counted")
		}
	}
	items := a.items()
	return cmp.Or(checkAmong("if_on_hand", input.SortedKeys(a.IfOnHand), items), checkAmong("prices", input.SortedKeys(a.Prices), items))
}

func checkCounts(field string, counts Counts, least int) error {
	for _, item := range input.SortedKeys(counts) {
		if err := cmp.Or(input.CheckID(field, item), input.InRange(field+"."+item, counts[item], least, MaxOnHand)); err != nil {
			return err
		}
	}
	return nil
}

func checkAmong(field string, keys, items []string) error {
	for _, key := range keys {
		if _, found := slices.BinarySearch(items, key); !found {
			return input.Invalid(field+"."+key, "is for an item that is in neither counts nor set")
		}
	}
	return nil
}

// adjuster is one call of Stock.Apply. A new stock and new items take commands of their own first. Those add nothing that can be
// sold, so a retry completes an interrupted call.
type adjuster struct {
	Adjustment
	e      *instance
	items  []string
	nights []*catalog.Event
}

func (a *adjuster) findOrCreate(ctx context.Context, s *Stock) (*catalog.Event, error) {
	ref, _, err := a.e.find(ctx, catalog.EventID(s.id))
	if !errors.Is(err, ErrUnknownEvent) || !settings.IsStockID(s.id) {
		return ref, err
	}

	// A request that is going to fail must leave no stock behind.
	_, badItems := events.ItemChart("counts", nil, a.items)
	if err := cmp.Or(settings.CheckStockID(s.id), badItems, a.checkNew(s.id, a.items)); err != nil {
		return nil, err
	}
	if len(a.Prices) > 0 {
		unpriced := slices.DeleteFunc(slices.Clone(a.items), func(item string) bool { return a.Prices[item].Currency != "" })
		if err := settings.RequirePrices(unpriced); err != nil {
			return nil, err
		}
	}
	_, err = s.eng.CreateEvent(ctx, EventSpec{StockID: s.id, Prices: a.Prices})
	if err != nil && !errors.Is(err, ErrEventExists) {
		return nil, notAdjusted(err)
	}
	ref, _, err = a.e.find(ctx, catalog.EventID(s.id))
	return ref, err
}

func (a *adjuster) checkNew(stockID string, items []string) error {
	for _, item := range items {
		switch {
		case a.IfOnHand[item] != 0:
			return &CountChangedError{StockID: stockID, OnHand: Counts{item: 0}}
		case a.delta(item) < 0:
			return fmt.Errorf("%w: %s", ErrUnknownItem, item)
		}
	}
	return nil
}

func (a *adjuster) findNights(ctx context.Context, ref *catalog.Event) error {
	a.nights = []*catalog.Event{ref}
	if ref.Settings.IsStock() {
		return a.findItems(ctx, ref)
	}
	if a.Through == "" {
		return nil
	}
	span, err := a.e.catalog.Span(ctx, ref.ID, a.Through)
	if err != nil {
		return err
	}
	if lines := len(span.Nights) * len(a.items); lines > boxoffice.MaxAdjustLines {
		return input.Invalid("through", "makes %d counts on all nights together, at most %d are allowed", lines, boxoffice.MaxAdjustLines)
	}
	a.nights = span.Nights
	return span.CheckScope(ctx)
}

// findItems adds the items that a stock lacks. A node's callers take turns, because each change of the chart would make the
// others start over.
func (a *adjuster) findItems(ctx context.Context, ref *catalog.Event) error {
	if _, missing, err := a.divideItems(ref); err != nil || len(missing) == 0 {
		return err
	}
	done, err := a.e.events.LockItems(ctx, ref)
	if err != nil {
		return err
	}
	defer done()
	ref, err = a.e.catalog.Current(ctx, ref)
	if err != nil {
		return err
	}
	a.nights[0] = ref
	return a.addItems(ctx, ref)
}

func (a *adjuster) divideItems(ref *catalog.Event) (known, missing []string, _ error) {
	for _, item := range a.items {
		_, found := ref.Chart.FindArea(item)
		price, priced := a.Prices[item]
		switch {
		case !found:
			missing = append(missing, item)
		case priced && price != ref.Settings.Prices[item]:
			return nil, nil, input.Invalid("prices."+item, "is for an item that exists: change its price in the stock's settings")
		default:
			known = append(known, item)
		}
	}
	return known, missing, nil
}

func (a *adjuster) addItems(ctx context.Context, ref *catalog.Event) error {
	known, missing, err := a.divideItems(ref)
	if err != nil || len(missing) == 0 {
		return err
	}

	// A request that is going to fail must leave no item behind.
	if err := cmp.Or(a.checkNew(ref.ID, missing), a.preview(ctx, ref, known)); err != nil {
		return err
	}
	_, err = commit(ctx, txn.Op[struct{}]{
		Event: ref, Key: idempotencyKey(ctx, "items", ""), Optimistic: true, IfVersion: ref.Version,
		Command: func(ref *catalog.Event, key inventory.Key) (command.Command, error) {
			cmd, _, err := a.e.events.PlanChart(ctx, ref, events.Move{Items: missing, Prices: a.Prices})
			if err == nil {
				cmd.Key = key
			}
			return cmd, err
		},
		ReadBack: func(before *catalog.Event, _ *shard.Result) (_ struct{}, err error) {
			a.e.events.LeaveChart(ctx, before)
			a.nights[0], err = a.e.catalog.Current(ctx, before)
			return struct{}{}, err
		},
	})
	return notAdjusted(err)
}

// notAdjusted keeps the error of an earlier step from saying that the call has taken effect.
func notAdjusted(err error) error {
	if err != nil && OutcomeOf(err) == OutcomeApplied {
		return replicas.MaybeApplied(err)
	}
	return err
}

func (a *adjuster) preview(ctx context.Context, ref *catalog.Event, items []string) error {
	if len(items) == 0 {
		return nil
	}
	night, err := a.night(ref, items)
	if err != nil {
		return err
	}
	cmd := boxoffice.Adjust{Nights: []boxoffice.AdjustNight{night}, Override: true} // the new items may make up for a broken promise
	res, err := txn.Get(ctx, ref, func(v txn.View) (res shard.Result, _ error) {
		res.Err = cmd.Refuse(v.Office, v.Now, &res)
		return res, nil
	})
	return cmp.Or(err, a.rejection(&res))
}

func (a *adjuster) command(ctx context.Context, key inventory.Key) (*boxoffice.Adjust, error) {
	by, err := checkout.Seller(identityFrom(ctx), "by", "")
	if err != nil {
		return nil, err
	}
	cmd := &boxoffice.Adjust{Reason: a.Reason, By: by, Override: a.Override, Key: key}
	if a.e.replicas.Supports(shard.LastingKeysVersion) {
		cmd.AnyCaller = a.keyOfAnyCaller()
	}
	for _, ref := range a.nights {
		night, err := a.night(ref, a.items)
		if err != nil {
			return nil, err
		}
		cmd.Nights = append(cmd.Nights, night)
	}
	return cmd, nil
}

// keyOfAnyCaller lets the log notice that a colleague has recorded the same delivery note, although keys are scoped to their callers.
// Its fields are hashed into the log, so they must never change.
func (a *Adjustment) keyOfAnyCaller() inventory.Key {
	fields := []string{"adjust by any caller", a.IdempotencyKey, a.Counts.String(), a.Set.String(), a.Through}
	return inventory.Key{Hash: input.HalfFingerprint(fields...), Print: input.Fingerprint(fields...)}
}

func (a *adjuster) night(ref *catalog.Event, items []string) (boxoffice.AdjustNight, error) {
	night := boxoffice.AdjustNight{Event: ref.No}
	if !ref.Settings.IsStock() { // only an event can lose an area to a concurrent change of its chart
		night.IfVersion = ref.Version
	}
	for _, item := range items {
		no, found := ref.Chart.FindArea(item)
		if !found || ref.Chart.AreaPlace(uint32(no)) == chart.NoSeat {
			return night, ref.UnknownArea(item + " in " + ref.ID)
		}
		onHand, compare := a.IfOnHand[item]
		delta := boxoffice.AreaDelta{Area: uint32(no), Delta: int64(a.delta(item))}
		night.Lines = append(night.Lines, boxoffice.AdjustLine{AreaDelta: delta, Compare: compare, OnHand: uint32(onHand)})
	}
	slices.SortFunc(night.Lines, func(x, y boxoffice.AdjustLine) int { return cmp.Compare(x.Area, y.Area) })
	return night, nil
}

func (a *adjuster) rejection(res *shard.Result) error {
	ref := a.nights[max(slices.IndexFunc(a.nights, func(night *catalog.Event) bool { return night.No == res.Event }), 0)]
	inTheWay := func(count func(c inventory.Conflict, quantity uint32) int) Counts {
		counts := make(Counts)
		for _, c := range res.Conflicts {
			no, quantity, _ := inventory.SplitCode(c.Seat)
			counts[ref.Chart.Areas()[no].AreaID] = count(c, quantity)
		}
		return counts
	}
	switch res.Err {
	case ErrSeatsUnavailable:
		return &OutOfStockError{StockID: ref.ID, Left: inTheWay(func(_ inventory.Conflict, left uint32) int { return int(left) })}
	case ErrCountChanged:
		return &CountChangedError{StockID: ref.ID, OnHand: inTheWay(func(c inventory.Conflict, _ uint32) int { return int(c.Version) })}
	case ErrIdempotencyMismatch:
		if byAnotherCaller := res.Count == 1; byAnotherCaller {
			return fmt.Errorf("%w: another caller has recorded these counts with this key. If this is a further adjustment, give it a key of its own", res.Err)
		}
	case ErrLimitExceeded:
		no, _, _ := inventory.SplitCode(res.Conflicts[0].Seat)
		return input.Invalid("counts."+ref.Chart.Areas()[no].AreaID, "would leave %s with more than %d on hand, or %d in all", ref.ID, MaxOnHand, inventory.MaxCapacity)
	}
	return rejection(ref, res, nil)
}
