package auditlog

import (
	"context"
	"encoding/json"
	"slices"
)

// Effect is what a request adds to its entry's result for a booking's history. The state keeps only the present tickets, so
// nothing else knows what a change has replaced.
type Effect struct {
	Request string  `json:"r,omitempty"` // a hash of the idempotency key, which all attempts of the request share
	From    []Place `json:"f,omitempty"` // the tickets that have ended or were replaced
	To      []Place `json:"t,omitempty"`
	Free    bool    `json:"0,omitempty"` // the change has neither charged nor refunded anything
}

// Place has the fields of history.Place, with short names in JSON.
type Place struct {
	EventID    string `json:"e"`
	Through    string `json:"l,omitempty"`
	SeatID     string `json:"s,omitempty"`
	AreaID     string `json:"a,omitempty"`
	TicketType string `json:"y,omitempty"`
}

type effectKey struct{}

// Context returns a context in which the engine fills in e before its method returns.
func (e *Effect) Context(ctx context.Context) context.Context {
	return context.WithValue(ctx, effectKey{}, e)
}

func EffectIn(ctx context.Context) *Effect {
	e, _ := ctx.Value(effectKey{}).(*Effect)
	return e
}

// maxEffect is the size of an encoded effect in bytes. Quoting at most doubles it, and it then still fits directory.MaxAuditRecord.
const maxEffect = 1900

// Note encodes the effect, and returns "" for nil. Of a change that is too large it keeps only the events, or else nothing.
func (e *Effect) Note() string {
	if e == nil {
		return ""
	}
	note, _ := json.Marshal(e)
	if len(note) > maxEffect {
		note, _ = json.Marshal(Effect{Request: e.Request, From: eventsOf(e.From), To: eventsOf(e.To), Free: e.Free})
	}
	if len(note) > maxEffect {
		note, _ = json.Marshal(Effect{Request: e.Request, Free: e.Free})
	}
	return string(note)
}

func eventsOf(places []Place) (events []Place) {
	for _, p := range places {
		if event := (Place{EventID: p.EventID, Through: p.Through}); !slices.Contains(events, event) {
			events = append(events, event)
		}
	}
	return events
}

// ParseEffect returns the zero Effect for any text but a result of [Effect.Note].
func ParseEffect(note string) (e Effect) {
	_ = json.Unmarshal([]byte(note), &e)
	return e
}
