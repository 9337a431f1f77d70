package api

import (
	"cmp"
	"context"
	"encoding/json"
	"strconv"
	"strings"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/transport/internal/answer"
	"github.com/usherhq/usher/transport/internal/people"
	"github.com/usherhq/usher/transport/internal/problem"
	"github.com/usherhq/usher/transport/internal/request"
)

// In a rush nearly all calls are claims. However one arrives, readClaim reads it, admit in taking.go checks it, and
// AppendGranted writes its response. The route does these steps for net/http. Batches, websockets and the API-only listener do
// them without building an http.Request, and the first two pass the engine many claims at once.

// ClaimPath is where claims are posted.
const ClaimPath = "/v1/reservations"

const (
	admissionHeader = "Admission-Token" // the token that the waiting room gave the buyer
	maxAdmission    = 1024              // characters
)

// readClaim reads a claim. own is the holder that the caller's token names; holder is the one that the token or the header names.
func readClaim(own string, h request.Header, body *request.Fields) (r engine.HoldRequest, holder string, err error) {
	body.Share()
	holder, err = knownHolder(own, h)
	r = readReservation(body, holder)
	if holder != "" {
		_, err = actingHolder(own, h, r.HolderID)
	}
	var badKey, badAdmission error
	r.IdempotencyKey, badKey = request.IdempotencyKey(h)
	r.AdmissionToken, badAdmission = request.HeaderText(h, admissionHeader, maxAdmission)
	return r, holder, cmp.Or(badKey, body.Done(), err, badAdmission)
}

// NeedsRoute reports whether a claim with these headers and a body of this many bytes must go to its route: because the body
// may be in a form that is refused, or because the answer to a bot check may have to be sent to a service.
func NeedsRoute(h request.Header, size int) bool {
	kind := h.Values("Content-Type")
	return size > request.MaxBody || len(kind) == 0 || kind[0] != "application/json" ||
		len(h.Values("Content-Encoding")) > 0 || len(h.Values(people.Header)) > 0
}

// ReadClaim reads a claim that does not need its route, for the caller in ctx. The errors are those of the route.
func ReadClaim(ctx context.Context, h request.Header, body string) (engine.HoldRequest, error) {
	fields := request.ReadObject(body)
	defer fields.Free()
	r, _, err := readClaim(engine.CallerFrom(ctx).Holder, h, fields)
	return r, err
}

// manyHolder is an engine that decides many claims at once; see [engine.Engine.HoldAsync].
type manyHolder interface {
	HoldAsync(ctx context.Context, rs []engine.HoldRequest, answer func(i int, r engine.HoldResult))
}

// HoldsMany reports whether the engine can decide many claims at once. If not, HoldAsync must not be called.
func (a *API) HoldsMany() bool {
	_, ok := a.engine.Engine.(manyHolder)
	return ok
}

// HoldAsync is Hold for many claims, without waiting; see [engine.Engine.HoldAsync]. It overwrites rs, so answer gets each
// request besides its original index. Errors have yet to pass Refusal.
func (a *API) HoldAsync(ctx context.Context, rs []engine.HoldRequest, answer func(i int, r *engine.HoldRequest, res engine.HoldResult)) {
	type admitted struct {
		index   int
		decided func(holdID string)
	}
	all := make([]admitted, 0, len(rs))
	for i := range rs {
		decided, err := a.engine.admit(ctx, &rs[i])
		if err != nil {
			answer(i, &rs[i], engine.HoldResult{Err: err})
			continue
		}
		if len(all) < i {
			rs[len(all)] = rs[i]
		}
		all = append(all, admitted{i, decided})
	}
	a.engine.Engine.(manyHolder).HoldAsync(ctx, rs[:len(all)], func(k int, res engine.HoldResult) {
		holdID := ""
		if res.Err == nil {
			holdID = res.Hold.HoldID
			asRequested(&rs[k], res.Hold)
		}
		all[k].decided(holdID)
		answer(all[k].index, &rs[k], res)
	})
}

// UsualResponse is how many bytes are enough for the response to a claim of a few seats, with ticket types and fees.
const UsualResponse = 1024

// AppendGranted appends the response to a granted claim. If it holds seats of several events, the fields about one event describe
// the first item. FuzzGranted compares it with encoding/json, and fails for a field of Hold or Price that is forgotten here.
func AppendGranted(to []byte, h *engine.Hold) []byte { return appendGranted(to, h, h.Price()) }

func appendGranted(to []byte, h *engine.Hold, price *engine.Price) []byte {
	to = appendText(append(to, `{"hold_id":`...), h.HoldID)
	to = appendText(append(to, `,"event_id":`...), h.EventID)
	to = append(to, `,"seat_ids":[`...)
	for _, id := range h.SeatIDs {
		to = append(appendText(to, id), ',')
	}
	to = closeList(to)
	if len(h.Areas) > 0 {
		to = append(to, `,"areas":[`...)
		for _, a := range h.Areas {
			to = appendText(append(to, `{"area_id":`...), a.AreaID)
			to = append(strconv.AppendInt(append(to, `,"quantity":`...), int64(a.Quantity), 10), "},"...)
		}
		to = closeList(to)
	}
	to = appendText(append(to, `,"holder_id":`...), h.HolderID)
	to = appendText(append(to, `,"status":`...), string(h.Status))
	to = strconv.AppendUint(append(to, `,"fencing_token":`...), h.FencingToken, 10)
	to = appendTime(append(to, `,"expires_at":`...), h.ExpiresAt)
	to = appendTime(append(to, `,"server_time":`...), h.ServerTime)
	to = strconv.AppendUint(append(to, `,"version":`...), h.Version, 10)
	if h.Amount != (engine.Money{}) {
		to = appendMoney(append(to, `,"amount":`...), h.Amount)
	}
	if price != nil {
		to = appendPrice(append(to, `,"price":`...), price)
	}
	if h.Mode != "" {
		to = appendText(append(to, `,"mode":`...), string(h.Mode))
	}
	if len(h.Items) > 0 {
		to = appendJSON(append(to, `,"items":`...), answer.Hold(*h).Items)
	}
	if len(h.Substituted) > 0 {
		to = appendJSON(append(to, `,"substituted":`...), h.Substituted)
	}
	if r := h.Routing; r != nil {
		to = appendText(append(to, `,"routing":{"pattern":`...), string(r.Pattern))
		to = append(appendText(append(to, `,"because":`...), r.Because), '}')
	}
	return append(to, '}')
}

func appendPrice(to []byte, price *engine.Price) []byte {
	if price.Places == nil {
		return appendJSON(to, price)
	}
	to = append(to, `{"places":[`...)
	for i := range price.Places {
		p := &price.Places[i]
		to = appendOptional(append(to, '{'), `"event_id":`, p.EventID)
		to = appendOptional(to, `"seat_id":`, p.SeatID)
		to = appendOptional(to, `"area_id":`, p.AreaID)
		to = appendOptional(to, `"ticket_type":`, p.TicketType)
		to = append(appendMoney(append(to, `"price":`...), p.Price), "},"...)
	}
	if len(price.Fees) > 0 {
		to = append(closeList(to), `,"fees":[`...)
	}
	for _, f := range price.Fees {
		to = appendAmount(to, f.EventID, `"name":`, f.Name, f.Amount)
	}
	if len(price.Discounts) > 0 {
		to = append(closeList(to), `,"discounts":[`...)
	}
	for _, d := range price.Discounts {
		to = appendAmount(to, d.EventID, `"voucher":`, d.Voucher, d.Amount)
	}
	return append(closeList(to), '}')
}

// appendAmount appends a fee or a discount, and a comma.
func appendAmount(to []byte, eventID, field, name string, amount engine.Money) []byte {
	to = appendOptional(append(to, '{'), `"event_id":`, eventID)
	to = appendText(append(to, field...), name)
	return append(appendMoney(append(to, `,"amount":`...), amount), "},"...)
}

// appendOptional appends a field and a comma, unless the value is empty.
func appendOptional(to []byte, field, value string) []byte {
	if value == "" {
		return to
	}
	return append(appendText(append(to, field...), value), ',')
}

// closeList ends a list, each of whose elements is followed by a comma.
func closeList(to []byte) []byte {
	if to[len(to)-1] == ',' {
		to = to[:len(to)-1]
	}
	return append(to, ']')
}

func appendMoney(to []byte, m engine.Money) []byte {
	to = strconv.AppendInt(append(to, `{"amount":`...), m.Amount, 10)
	return append(appendText(append(to, `,"currency":`...), m.Currency), '}')
}

// AppendTaken appends the problem document of a claim whose seats are taken, without a search for others. It returns
// false for all other errors. It is the same as that of [API.Refusal], for a tenth of the time: in a rush most claims
// are answered so.
func AppendTaken(to []byte, err error) ([]byte, bool) {
	taken, ok := err.(*engine.SeatsUnavailableError) // an error around it may have another outcome
	if !ok || len(taken.Areas) > 0 || len(taken.Suggested) > 0 {
		return to, false
	}
	to = append(to, `{"alternatives":[],"code":"seats_unavailable","conflicts":[`...)
	for _, c := range taken.Conflicts {
		to = appendText(append(to, `{"seat_id":`...), c.SeatID)
		to = append(appendText(append(to, `,"status":`...), c.Status.String()), "},"...)
	}
	to = appendText(append(closeList(to), `,"detail":`...), problem.Trimmed(taken))
	to = appendText(append(to, `,"event_id":`...), taken.EventID)
	to = strconv.AppendBool(append(to, `,"help":"`+problem.Help+`seats_unavailable","outcome":"not_applied","retryable":`...), taken.Undecided)
	to = append(to, `,"status":409,"title":"Seats are not available","type":"about:blank","version":`...)
	return append(strconv.AppendUint(to, taken.Version, 10), '}'), true
}

func appendTime(to []byte, t time.Time) []byte {
	to = t.UTC().AppendFormat(append(to, '"'), time.RFC3339Nano)
	return append(to, '"')
}

func appendJSON(to []byte, v any) []byte {
	data, _ := json.Marshal(v) // cannot fail: there are only strings and numbers
	return append(to, data...)
}

// verbatim has the ASCII characters that encoding/json does not escape.
var verbatim = func() (is [256]bool) {
	for c := ' '; c <= '~'; c++ {
		is[c] = !strings.ContainsRune(`"\<>&`, c)
	}
	return is
}()

// appendText appends a string as encoding/json writes it.
func appendText(to []byte, s string) []byte {
	for i := range len(s) {
		if !verbatim[s[i]] {
			return appendJSON(to, s)
		}
	}
	return append(append(append(to, '"'), s...), '"')
}
