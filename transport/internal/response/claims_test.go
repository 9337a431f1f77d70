package response

import (
	"encoding/json"
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/pricing"
	"github.com/usherhq/usher/transport/internal/problem"
)

// granted is the response to a claim, for encoding/json. Its fields have the names of those of [engine.Hold].
type granted struct {
	HoldID          string                `json:"hold_id"`
	EventID         string                `json:"event_id"`
	SeatIDs         []string              `json:"seat_ids"`
	Areas           []engine.AreaRequest  `json:"areas,omitempty"`
	Counts          engine.Counts         `json:"counts,omitempty"`
	HolderID        string                `json:"holder_id"`
	Status          engine.HoldStatus     `json:"status"`
	FencingToken    uint64                `json:"fencing_token"`
	ExpiresAt       time.Time             `json:"expires_at"`
	ExtendableUntil time.Time             `json:"extendable_until,omitzero"`
	ServerTime      time.Time             `json:"server_time"`
	Version         uint64                `json:"version"`
	Amount          engine.Money          `json:"amount,omitzero"`
	Price           *pricing.Price        `json:"price,omitempty"`
	Mode            engine.Mode           `json:"mode,omitempty"`
	Package         string                `json:"package,omitempty"`
	Through         string                `json:"through,omitempty"`
	Items           []engine.HoldItem     `json:"items,omitempty"`
	Substituted     []engine.Substitution `json:"substituted,omitempty"`
	Routing         *engine.Routing       `json:"routing,omitempty"`
	Warnings        []chart.Problem       `json:"warnings,omitempty"`
}

// notGranted are the fields of a hold that the response to a claim does not have.
var notGranted = []string{"HeldAt", "BookingID", "ReplacedBy", "Payment", "Renewal"}

// FuzzGranted fills every field of a hold and its price at random, including fields that are added later. The response must be
// what encoding/json writes.
func FuzzGranted(f *testing.F) {
	for seed := range uint64(100) {
		f.Add(seed, "Åsa \"<&>\\ \u2028\x7f\xff\n"[seed%18:])
	}
	f.Fuzz(func(t *testing.T, seed uint64, text string) {
		var h engine.Hold
		var want granted
		random := rand.New(rand.NewPCG(seed, 0))
		fill(reflect.ValueOf(&h).Elem(), random, text)
		fill(reflect.ValueOf(&want.Price).Elem(), random, text)
		for field, value := range reflect.ValueOf(Hold(h)).Fields() {
			if to := reflect.ValueOf(&want).Elem().FieldByName(field.Name); to.IsValid() {
				to.Set(value)
			} else if field.IsExported() && !slices.Contains(notGranted, field.Name) {
				t.Fatalf("Hold.%s belongs in granted and in appendGranted, or else in notGranted", field.Name)
			}
		}
		wanted, err := json.Marshal(want)
		if got := appendGranted(nil, &h, want.Price); err != nil || string(got) != string(wanted) {
			t.Errorf("got  %s\nwant %s, %v", got, wanted, err)
		}
	})
}

// fill sets v at random. It leaves some parts zero, and some lists empty.
func fill(v reflect.Value, random *rand.Rand, text string) {
	switch kind := v.Kind(); {
	case !v.CanSet() || kind != reflect.Struct && random.IntN(4) == 0:
	case v.Type() == reflect.TypeFor[time.Time]():
		v.Set(reflect.ValueOf(time.UnixMilli(random.Int64N(1 << 42)).In(time.FixedZone("", 7200))))
	case kind == reflect.Struct:
		for _, field := range v.Fields() {
			fill(field, random, text)
		}
	case kind == reflect.Pointer:
		v.Set(reflect.New(v.Type().Elem()))
		fill(v.Elem(), random, text)
	case kind == reflect.Slice:
		n := random.IntN(3)
		v.Set(reflect.MakeSlice(v.Type(), n, n))
		for i := range n {
			fill(v.Index(i), random, text)
		}
	case kind == reflect.Map:
		v.Set(reflect.MakeMap(v.Type()))
		for range random.IntN(4) {
			key := reflect.New(v.Type().Key()).Elem()
			value := reflect.New(v.Type().Elem()).Elem()
			fill(key, random, text)
			fill(value, random, text)
			v.SetMapIndex(key, value)
		}
	case kind == reflect.String:
		v.SetString([]string{"a", "b,", "A-11", text[:random.IntN(len(text)+1)]}[random.IntN(4)])
	case kind == reflect.Interface:
		v.Set(reflect.ValueOf([]any{text, true, 1.5}[random.IntN(3)]))
	case kind == reflect.Bool:
		v.SetBool(true)
	case v.CanInt():
		v.SetInt(int64(random.Uint64()))
	default:
		v.SetUint(random.Uint64()) // panics for a kind that fill has yet to learn
	}
}

func TestTakenIsTheProblemDocument(t *testing.T) {
	taken := &engine.SeatsUnavailableError{EventID: "inn:2030-01-02", Version: 7, Conflicts: []engine.SeatConflict{{SeatID: `1"01`}}}
	for _, err := range []error{
		taken,
		&engine.SpanUnavailableError{Cause: taken, EventIDs: []string{taken.EventID, "inn:2030-01-04"}},
		&engine.SpanUnavailableError{Cause: &engine.SeatsUnavailableError{EventID: taken.EventID}, EventIDs: []string{taken.EventID}},
	} {
		p := problem.Of(err)
		p.Extra["alternatives"] = []string{}
		want := p.Body(engine.OutcomeNotApplied)
		if got, ok := AppendTaken(nil, err); !ok || string(got)+"\n" != string(want) {
			t.Errorf("got  %s\nwant %s", got, want)
		}
	}
}
