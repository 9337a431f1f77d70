package api

import (
	"cmp"
	"context"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/history"
	"github.com/usherhq/usher/internal/auditlog"
	"github.com/usherhq/usher/transport/internal/dispatch"
	"github.com/usherhq/usher/transport/internal/problem"
	"github.com/usherhq/usher/transport/internal/scope"
)

const maxActions = 1000

// historyRoutes needs access.Read, because buyers are not told the names of staff.
func (a *API) historyRoutes() []Route {
	return []Route{
		dispatch.Define("GET", "/v1/bookings/{booking_id}/history", access.Read, scope.Booking, readStaffID("booking_id"), a.bookingHistory, dispatch.OK).Costly(),
	}
}

// bookingHistory joins the engine's history with the names and reasons in the audit log, by type and time.
func (a *API) bookingHistory(ctx context.Context, bookingID string) (history.History, error) {
	h, err := a.Backend.Office.BookingHistory(ctx, bookingID)
	if err != nil || len(h.Items) == 0 {
		return h, err
	}

	// The audit log returns the newest entries first.
	log, err := a.Backend.Keys.Audit(ctx, access.AuditQuery{About: h.BookingID, Since: h.Items[0].At.Add(-clockSkew), Limit: maxActions})
	slices.Reverse(log.Items)
	h.Items = attribute(h.Items, actionsOn(h.BookingID, log.Items))
	return h, err
}

func readStaffID(name string) func(*Request) string {
	return func(c *Request) string {
		rejectBuyer(c)
		return dispatch.ReadID(name)(c)
	}
}

// rejectBuyer rejects a request in which a proxy names a buyer, whom a server that trusts its callers would otherwise take for staff.
func rejectBuyer(c *Request) {
	if c.ActFor("") && c.Caller.Holder != "" {
		c.Reject(&problem.Problem{Kind: problem.Forbidden, Detail: "this call is for staff, but " + dispatch.HolderHeader + " names a buyer"})
	}
}

type auditedCall struct {
	itemTypes []history.Type // the history items that the call can produce
	// fallbackType is the item to add if a successful call matches none, because it moved no money or a later change replaced its
	// item. If it is empty, an unmatched call has changed nothing.
	fallbackType history.Type
}

var cancellations = []history.Type{history.Cancelled, history.TicketsCancelled}

// auditedCalls is keyed by the method and the path after the booking's ID.
var auditedCalls = map[string]auditedCall{
	"PATCH ":         {fallbackType: history.Changed},
	"DELETE ":        {itemTypes: cancellations},
	"POST /cancel":   {cancellations, history.TicketsCancelled},
	"POST /move":     {[]history.Type{history.Moved}, history.Moved},
	"POST /reissue":  {[]history.Type{history.Reissued}, history.Reissued},
	"POST /assign":   {itemTypes: []history.Type{history.Assigned, history.Unassigned}},
	"POST /payout":   {itemTypes: []history.Type{history.PaidOut}},
	"POST /refund":   {itemTypes: []history.Type{history.KeptRefunded}},
	"POST /tender":   {itemTypes: []history.Type{history.TenderCorrected}},
	"POST /resale":   {itemTypes: []history.Type{history.Listed}},
	"DELETE /resale": {itemTypes: []history.Type{history.Withdrawn}},
	"POST /disputes": {itemTypes: []history.Type{history.Disputed, history.DisputeWon, history.DisputeLost}},
}

type auditedAction struct {
	access.AuditEntry
	auditedCall
	auditlog.Effect
}

// actionsOn returns the requests that may have changed a booking. All attempts of a request are one action.
func actionsOn(bookingID string, entries []access.AuditEntry) (all []auditedAction) {
	for _, e := range entries {
		method, target, _ := strings.Cut(e.Action, " ")
		path, _, _ := strings.Cut(target, "?")
		rest, isOfBooking := strings.CutPrefix(path, "/v1/bookings/"+bookingID)
		rejected := e.Status >= http.StatusBadRequest && e.Status < http.StatusInternalServerError
		call, known := auditedCalls[method+" "+rest]
		if !isOfBooking || !known || rejected {
			continue
		}
		action := auditedAction{e, call, auditlog.ParseEffect(e.ResultNote)}
		if i := slices.IndexFunc(all, action.retries); i >= 0 {
			all[i].addRetry(&action)
		} else {
			all = append(all, action)
		}
	}
	return all
}

const keyLife = 24 * time.Hour

func (a *auditedAction) retries(first auditedAction) bool {
	if a.Request == "" || a.Action != first.Action || a.Name != first.Name {
		return false
	}
	if first.Status == 0 && first.Request == "" { // its node has stopped before it could add the result, which has the key
		return !a.isDescribed() && a.At.Sub(first.At) <= longestCall
	}
	return a.Request == first.Request && a.At.Sub(first.At) <= keyLife
}

// addRetry completes an action whose own outcome was not known.
func (a *auditedAction) addRetry(retry *auditedAction) {
	if a.Status == http.StatusOK {
		return
	}
	a.Status = retry.Status
	a.Request = retry.Request
	if retry.isDescribed() { // the retry has made the change itself
		a.At = retry.At
		a.Effect = retry.Effect
	}
}

func (a *auditedAction) isDescribed() bool { return len(a.From)+len(a.To) > 0 }

func (a *auditedAction) explain(item *history.Item) {
	item.By = cmp.Or(item.By, a.Name)
	item.Reason = cmp.Or(item.Reason, a.Reason)
	switch item.Type {
	case history.Moved:
		item.From = historyPlaces(a.From)
		item.To = historyPlaces(a.To)
	case history.TicketsCancelled:
		item.Places = historyPlaces(a.From)
	}
}

func historyPlaces(noted []auditlog.Place) (places []history.Place) {
	for _, p := range noted {
		places = append(places, history.Place(p))
	}
	return places
}

const (
	// An audit entry is begun just before its change, but has the time of the directory, whose clock may differ by clockSkew.
	clockSkew = 2 * time.Second
	// longestCall is how long after its entry a change can be made.
	longestCall    = time.Minute
	longestPayment = time.Hour
)

// attribute explains each item by its closest action, using each action once, and adds items for successful actions that are left
// over. Both lists are oldest first, and so is the result.
func attribute(items []history.Item, actions []auditedAction) []history.Item {
	for i := range items {
		item := &items[i]
		closest := closestCause(item, actions)
		if closest < 0 {
			continue
		}
		actions[closest].explain(item)
		actions = slices.Delete(actions, closest, closest+1)
	}

	cancelledIndex := slices.IndexFunc(items, func(it history.Item) bool { return it.Type == history.Cancelled })
	for _, a := range actions {
		// A cancelled booking can be cancelled again, to no effect.
		cancelsAgain := cancelledIndex >= 0 && a.fallbackType == history.TicketsCancelled && !a.At.Before(items[cancelledIndex].At)
		if a.fallbackType != "" && a.Status == http.StatusOK && !cancelsAgain {
			item := history.Item{Type: a.fallbackType, At: a.At.UTC()}
			a.explain(&item)
			items = append(items, item)
		}
	}
	slices.SortStableFunc(items, func(a, b history.Item) int { return a.At.Compare(b.At) })
	return items
}

// awaitsPayment reports whether a move may have become the item much later, once the buyer had paid.
func (a *auditedAction) awaitsPayment(item *history.Item) bool {
	return item.Paid != nil && a.isDescribed() && !a.Free && item.At.Sub(a.At) <= longestPayment
}

// closestCause returns the index of the action that most likely caused the item, or -1.
func closestCause(item *history.Item, actions []auditedAction) int {
	closest := -1
	var shortest time.Duration
	for j, a := range actions {
		delay := item.At.Sub(a.At)
		inTime := delay >= -clockSkew && (delay <= longestCall || a.awaitsPayment(item))
		movesMoney := item.Type == history.Moved && cmp.Or(item.Paid, item.Refunded, item.Owed) != nil
		if !inTime || !slices.Contains(a.itemTypes, item.Type) || movesMoney && a.Free {
			continue
		}

		// Only clocks that differ put an entry after its change, so it ranks behind a delay of longestCall.
		distance := delay
		if delay < 0 {
			distance = longestCall + delay.Abs()
		}
		if closest < 0 || distance < shortest {
			closest = j
			shortest = distance
		}
	}
	return closest
}
