package claims

import (
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/invalid"
	"github.com/usherhq/usher/engine/pricing"
	"github.com/usherhq/usher/proptest/process"
)

// response is the result of a claim, in one form for all entry points.
type response struct {
	Code    string `json:"code,omitempty"`    // of the error; empty if the claim was granted
	Details string `json:"details,omitempty"` // of the error, see detailsOf

	EventID  string               `json:"event_id,omitempty"`
	HolderID string               `json:"holder_id,omitempty"`
	Status   string               `json:"status,omitempty"`
	SeatIDs  []string             `json:"seat_ids,omitempty"`
	Areas    []engine.AreaRequest `json:"areas,omitempty"`
	Amount   engine.Money         `json:"amount,omitzero"`
	Price    *pricing.Price       `json:"price,omitempty"`
	stamp
}

// stamp is the part of a response that the model cannot predict. A retry must get the same.
type stamp struct {
	HoldID     string    `json:"hold_id,omitempty"`
	Token      uint64    `json:"fencing_token,omitempty"`
	Version    uint64    `json:"version,omitempty"`
	ServerTime time.Time `json:"server_time,omitzero"`
	ExpiresAt  time.Time `json:"expires_at,omitzero"`
}

// undecided is the code of a response that does not say how the claim has ended, or that asks for a retry.
const undecided = "undecided"

func detailsOf(details ...any) string { return fmt.Sprint(details...) }

func (r response) String() string { return text(r) }

func text(v any) string {
	b, err := json.Marshal(v)
	if err != nil {
		panic(err) // never fails for the types of this package
	}
	return string(b)
}

// codes are those of the errors without details.
var codes = map[error]string{
	engine.ErrUnknownEvent: "unknown_event", engine.ErrUnknownArea: "unknown_area", engine.ErrUnknownVoucher: "unknown_voucher",
	engine.ErrVoucherUsedUp: "voucher_used_up", engine.ErrTicketsMissing: "tickets_missing", engine.ErrIdempotencyMismatch: "idempotency_mismatch",
	engine.ErrAdmissionRequired: "admission_required", engine.ErrAdmissionInvalid: "admission_invalid", engine.ErrAdmissionForeign: "admission_foreign",
	engine.ErrAdmissionExpired: "admission_expired", engine.ErrAdmissionReplayed: "admission_replayed", engine.ErrSettingsChanged: "settings_changed",
}

func fromEngine(h *engine.Hold, err error) response {
	if err == nil {
		return response{
			EventID: h.EventID, HolderID: h.HolderID, Status: string(h.Status), SeatIDs: h.SeatIDs, Areas: h.Areas, Amount: h.Amount, Price: h.Price(),
			stamp: stamp{h.HoldID, h.FencingToken, h.Version, h.ServerTime, h.ExpiresAt},
		}
	}
	if e, ok := errors.AsType[*engine.SeatsUnavailableError](err); ok {
		var taken []string
		for _, c := range e.Conflicts {
			taken = append(taken, c.SeatID+" "+c.Status.String())
		}
		return unavailable(taken, e.Areas)
	}
	if e, ok := errors.AsType[*engine.LimitError](err); ok {
		return refusal("limit_exceeded", e.Has, e.Limit)
	}
	if e, ok := errors.AsType[*engine.ClaimSizeError](err); ok {
		return refusal("claim_size", e.Quantity, e.Max)
	}
	if e, ok := errors.AsType[*engine.OrphanError](err); ok {
		return refusal("orphan_seats", e.SeatIDs)
	}
	if e, ok := errors.AsType[*invalid.UnknownSeatError](err); ok {
		return refusal("unknown_seat", e.SeatIDs)
	}
	if _, ok := errors.AsType[*engine.InvalidError](err); ok {
		return refusal("bad_request")
	}
	for known, code := range codes {
		if errors.Is(err, known) {
			return refusal(code)
		}
	}
	return refusal(undecided, err)
}

func unavailable(taken []string, areas []engine.AreaConflict) response {
	for _, a := range areas {
		taken = append(taken, fmt.Sprint(a.AreaID, " ", a.Left))
	}
	return refusal("seats_unavailable", taken)
}

func fromAPI(a process.Response, err error) (r response) {
	if err != nil || a.Status >= 500 {
		return refusal(undecided, a, err)
	}
	var p struct {
		Code      string
		SeatIDs   []string `json:"seat_ids"`
		Conflicts []struct {
			SeatID string `json:"seat_id"`
			Status string
		}
		Areas                []engine.AreaConflict
		Has, Limit, Quantity int
		Max                  int `json:"max_per_claim"`
	}
	into := any(&p)
	if a.Status == 201 {
		into = &r
	}
	if err := json.Unmarshal([]byte(a.Body), into); err != nil {
		return refusal("malformed", a, err)
	}
	switch p.Code {
	case "":
		return r
	case "seats_unavailable":
		var taken []string
		for _, c := range p.Conflicts {
			taken = append(taken, c.SeatID+" "+c.Status)
		}
		return unavailable(taken, p.Areas)
	case "limit_exceeded":
		return refusal(p.Code, p.Has, p.Limit)
	case "claim_size":
		return refusal(p.Code, p.Quantity, p.Max)
	case "orphan_seats", "unknown_seat":
		return refusal(p.Code, p.SeatIDs)
	}
	return refusal(p.Code)
}
