package engine

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/seating"
)

// Limits of a stock.
const (
	MaxStockItems = seating.MaxPlanAreas // items
	MaxOnHand     = inventory.MaxOnHand  // unsold units of one item
)

// Stock counts units of named items, such as sneakers in sizes. Its id works in every call that takes an event's:
// [Engine.ChangeEvent] gives it limits, prices or a waiting room. Its methods are safe for concurrent use.
type Stock struct {
	eng *Engine
	id  string
}

// Stock returns the stock with this id, which the first adjustment creates. The id is VENUE or VENUE:NAME, where NAME begins with a
// letter. With the id of an event, the items are that event's areas, such as the room types of a night.
//
//go:noinline
func (eng *Engine) Stock(id string) *Stock { return &Stock{eng, id} }

// Counts are numbers of units, by item. An item's name is 1–64 of A-Z a-z 0-9 . _ -, and its product is the name up to the first dot.
type Counts map[string]int

// Areas returns the counts in the form of HoldRequest.Areas, sorted by item.
func (c Counts) Areas() []AreaRequest {
	return convert(input.SortedKeys(c), func(item string) AreaRequest { return AreaRequest{AreaID: item, Quantity: c[item]} })
}

// String lists the counts for people, as in "air.42: 1, socks: 2".
func (c Counts) String() string {
	lines := convert(c.Areas(), func(a AreaRequest) string { return fmt.Sprintf("%s: %d", a.AreaID, a.Quantity) })
	return strings.Join(lines, ", ")
}

// Level counts the units of an item. OnHand + Sold is all that was delivered, less what was written off.
type Level struct {
	Free    int `json:"free"`
	Held    int `json:"held"`
	Sold    int `json:"sold"`    // less returns
	Blocked int `json:"blocked"` // blocked, or free for a channel only
	OnHand  int `json:"on_hand"` // Free + Held + Blocked: a unit leaves it when it is sold, not when it is shipped
}

// Levels are the levels of items, by name.
type Levels map[string]Level

// StockLevels are the levels of a stock, or of the areas of an event.
type StockLevels struct {
	StockID string `json:"stock_id"`
	Items   Levels `json:"items"`
	// FreeOnly is set in a response of the HTTP API to a caller who gets only Level.Free.
	FreeOnly bool `json:"free_only,omitempty"`
}

// Hold claims a basket for a holder, all of it or nothing. key is the idempotency key. It is [Engine.Hold] with HoldRequest.Counts, which
// also takes a TTL or an admission, and lists the errors. If units are short, the error is an *OutOfStockError.
func (s *Stock) Hold(ctx context.Context, key, holderID string, counts Counts) (Hold, error) {
	return s.eng.Hold(ctx, HoldRequest{EventID: s.id, Counts: counts, HolderID: holderID, IdempotencyKey: key})
}

// Levels returns the levels of all items. A caller who is not staff of the stock gets only Level.Free. Errors: ErrUnknownEvent, read errors.
func (s *Stock) Levels(ctx context.Context) (Levels, error) {
	ref, _, err := instanceOf(s.eng).find(ctx, catalog.EventID(s.id))
	if err != nil {
		return nil, err
	}
	levels, err := readLevels(ctx, ref, txn.Fresh)
	if !identityFrom(ctx).IsStaffOf(ref.ID) {
		for item, level := range levels {
			levels[item] = Level{Free: level.Free}
		}
	}
	return levels, err
}

func readLevels(ctx context.Context, ref *catalog.Event, reader txn.Reader) (levels Levels, err error) {
	err = reader.ViewHead(ctx, ref, func(v txn.View) error {
		levels = make(Levels, v.Head().Areas())
		for _, a := range v.Chart.Shown().Areas() {
			addLevel(levels, v, a.AreaID)
		}
		return nil
	})
	return levels, err
}

func addLevel(l Levels, v txn.View, item string) {
	if no, found := v.Chart.FindArea(item); found {
		a := areaOf(v.Event, v.Head(), no)
		l[item] = Level{Free: int(a.Free()), Held: int(a.Held), Sold: int(a.Booked), Blocked: int(a.Blocked), OnHand: int(a.OnHand())}
	}
}

// AdjustmentQuery selects a page of a stock's history.
type AdjustmentQuery struct {
	After string // AdjustmentPage.Next of the previous page
	Limit int    // 1…1000; 0 means 100
}

// AdjustmentPage is one page of a stock's history; Next is empty on the last page.
type AdjustmentPage struct {
	Items []AdjustmentRecord `json:"items"`
	Next  string             `json:"next,omitempty"`
}

// AdjustmentRecord is an adjustment or a write-off in a stock's history.
type AdjustmentRecord struct {
	At     time.Time `json:"at"`
	Counts Counts    `json:"counts"` // the deltas, also of a stocktake
	Reason string    `json:"reason,omitempty"`
	By     string    `json:"by,omitempty"` // the name of the caller's key
}

// maxDeltasInPage ends a page of adjustments early, because it is read under the group's lock.
const maxDeltasInPage = 8192

// Adjustments returns the history of adjustments, newest first. It reaches back about 60,000 adjustments of a few items, or 500 of
// MaxStockItems. Errors: *InvalidError, ErrUnknownEvent, read errors.
func (s *Stock) Adjustments(ctx context.Context, q AdjustmentQuery) (AdjustmentPage, error) {
	before, invalid := q.check()
	return read(ctx, instanceOf(s.eng), catalog.EventID(s.id), func(v txn.View, _ uint32) (AdjustmentPage, error) {
		page := AdjustmentPage{Items: []AdjustmentRecord{}}
		oldest, n := v.Office.Adjustments(v.No)
		if before > 0 {
			n = min(n, before-1)
		}
		deltas := 0
		for ; n >= max(oldest, 1); n-- {
			if len(page.Items) == q.Limit || deltas >= maxDeltasInPage {
				page.Next = strconv.FormatUint(uint64(n)+1, 10)
				break
			}
			record := v.Office.Adjustment(v.No, n)
			page.Items = append(page.Items, adjustmentRecord(v.Event, record))
			deltas += len(record.Deltas)
		}
		return page, nil
	}, invalid)
}

// check fills in Limit, and returns the cursor's record number, or 0.
func (q *AdjustmentQuery) check() (before uint32, _ error) {
	if err := input.PageLimit(&q.Limit); err != nil || q.After == "" {
		return 0, err
	}
	n, err := strconv.ParseUint(q.After, 10, 32)
	if err != nil || n == 0 {
		return 0, input.ErrCursor
	}
	return uint32(n), nil
}

func adjustmentRecord(ref *catalog.Event, r *boxoffice.Adjustment) AdjustmentRecord {
	record := AdjustmentRecord{At: unixMilli(r.At), Counts: make(Counts, len(r.Deltas)), Reason: r.Reason, By: r.By}
	for _, d := range r.Deltas {
		record.Counts[ref.Chart.Areas()[d.Area].AreaID] = int(d.Delta)
	}
	return record
}

// Errors of stocks: nothing has changed.
var (
	ErrUnknownItem  = catalog.ErrUnknownItem            // also an ErrUnknownArea
	ErrOutOfStock   = errors.New("usher: out of stock") // *OutOfStockError has the items
	ErrCountChanged = boxoffice.ErrCountChanged         // *CountChangedError has the items
)

// OutOfStockError names each item of which a claim or an adjustment wants more units than are free.
type OutOfStockError struct {
	StockID string // or the id of the night that is short
	Left    Counts // the free units of these items
}

func (e *OutOfStockError) Error() string {
	return fmt.Sprintf("%v: %s has left %v", ErrOutOfStock, e.StockID, e.Left)
}

// Is makes errors.Is(err, ErrOutOfStock) true.
func (e *OutOfStockError) Is(target error) bool { return target == ErrOutOfStock }

// CountChangedError names each item that has another number on hand than Adjustment.IfOnHand says.
type CountChangedError struct {
	StockID string
	OnHand  Counts
}

func (e *CountChangedError) Error() string {
	return fmt.Sprintf("%v: %s has on hand %v", ErrCountChanged, e.StockID, e.OnHand)
}

// Is makes errors.Is(err, ErrCountChanged) true.
func (e *CountChangedError) Is(target error) bool { return target == ErrCountChanged }
