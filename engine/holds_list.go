package engine

import (
	"context"
	"errors"

	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/records"
	"github.com/usherhq/usher/engine/internal/core/replicas"
)

// This file lists the active holds of one holder. Package records finds them, and readHold converts each.

// Holds lists a holder's active holds, including those being paid for. A multi-event hold is in the list of each event,
// and once in the list of all events. There is no index by holder: the list of all events scans all holds, a few at a
// time. Errors: ErrUnknownEvent, *InvalidError, read errors.
func (eng *Engine) Holds(ctx context.Context, q HoldQuery) (_ HoldPage, err error) {
	e := instanceOf(eng)
	q.HolderID, err = input.Holder(q.HolderID)
	if err := e.checkReady(ctx, input.PageLimit(&q.Limit), err); err != nil {
		return HoldPage{}, err
	}
	ctx = replicas.OneRead(ctx)

	// The scan calls the function for each hold that it finds. The function converts the hold, and reports whether to list it.
	page, err := records.Holds(ctx, e.catalog, records.HoldQuery(q), func(r records.Ref) (Hold, bool, error) {
		h, _, err := readHold(ctx, r.Event, r.Number)
		if errors.Is(err, ErrUnknownHold) {
			return h, false, nil
		}
		active := h.Status == HoldHeld || h.Status == HoldPaying // it may have ended since the scan
		return h, active && InScope(q.Scope, h.HolderID, h.EventID, h.Items), err
	})
	if err != nil {
		return HoldPage{}, err
	}
	return HoldPage(page), nil
}

// HoldQuery selects a holder's active holds.
type HoldQuery struct {
	HolderID string
	EventID  string // empty: of all events
	After    string // HoldPage.Next of the previous page of the same query
	Limit    int    // 1…1000; 0 means 100

	Scope *access.Identity // list only what this caller may see; see InScope
}

// HoldPage is one page of holds, by event, oldest first.
type HoldPage struct {
	Items []Hold `json:"items"`
	Next  string `json:"next,omitempty"` // empty on the last page
	// Incomplete means that items may be missing, because a group has halted: see ErrHalted.
	Incomplete bool `json:"incomplete,omitempty"`
}
