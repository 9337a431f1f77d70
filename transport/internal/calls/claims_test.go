package calls

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/transport/internal/api"
	"github.com/usherhq/usher/transport/internal/backend"
	"github.com/usherhq/usher/transport/internal/dispatch"
	"github.com/usherhq/usher/transport/internal/observe"
	"github.com/usherhq/usher/transport/internal/request"
)

// oracle decides a claim by its fields alone, so the same claim always gets the same answer.
type oracle struct{ backend.Sales }

var refusals = []error{
	nil, nil, engine.ErrUnknownEvent, engine.ErrNoQuorum, errors.New("broken"), engine.ErrIdempotencyMismatch,
	&engine.SeatsUnavailableError{EventID: "e", Version: 7, Conflicts: []engine.SeatConflict{{SeatID: "s1", Status: engine.SeatHeld}}},
	&engine.SeatsUnavailableError{EventID: "ø", Undecided: true, Conflicts: []engine.SeatConflict{{SeatID: "s1", Status: engine.SeatHeld}, {SeatID: "s2", Status: engine.SeatBooked}}},
	&engine.SeatsUnavailableError{EventID: "e", Areas: []engine.AreaConflict{{AreaID: "pit", Left: 3}}}, &engine.SeatsUnavailableError{EventID: "e"},
	fmt.Errorf("lost: %w", &engine.SeatsUnavailableError{EventID: "e"}),
	&engine.InvalidError{Field: "seat_ids[1]", Problem: "twice"},
}

func (oracle) Hold(_ context.Context, r engine.HoldRequest) (engine.Hold, error) {
	asked, _ := json.Marshal(r)
	sum := crc32.ChecksumIEEE(asked)
	at := time.UnixMilli(int64(sum)).In(time.FixedZone("", 3600))
	h := engine.Hold{
		HoldID: fmt.Sprintf("hold_%x", sum), EventID: r.EventID, SeatIDs: r.SeatIDs, HolderID: r.HolderID, Status: engine.HoldHeld,
		FencingToken: uint64(sum), HeldAt: at, ExpiresAt: at.Add(r.TTL), ServerTime: at, Version: uint64(sum >> 3), Mode: r.Mode,
	}
	if sum%5 == 0 {
		h.Routing = &engine.Routing{Pattern: engine.ModeLease, Because: r.IdempotencyKey}
	}
	return h, refusals[int(sum)%len(refusals)]
}

func (o oracle) HoldAsync(ctx context.Context, rs []engine.HoldRequest, answer func(int, engine.HoldResult)) {
	for i, r := range rs {
		if h, err := o.Hold(ctx, r); err != nil {
			answer(i, engine.HoldResult{Err: err})
		} else {
			answer(i, engine.HoldResult{Hold: &h})
		}
	}
}

// serverOf has an engine that was never opened, so all else fails, such as the search for other seats.
func serverOf(sales backend.Sales) *Server {
	b := backend.Of(new(engine.Engine))
	b.Sales = sales
	log := slog.New(slog.DiscardHandler)
	s := &Server{
		Pipeline: dispatch.New(dispatch.Config{Backend: b, Latency: dispatch.NewLatency(), Observer: observe.New(log, time.Second, nil)}),
		API:      api.New(api.Config{Backend: b, Log: log, CacheBytes: 1 << 20}),
		Resume:   func(ctx context.Context, _ *dispatch.Request) (context.Context, error) { return ctx, nil },
	}
	s.Pipeline.Add(s.API.Routes()...)
	return s
}

// recorded grants every hold, and keeps the last request.
type recorded struct {
	backend.Sales
	asked engine.HoldRequest
}

func (e *recorded) Hold(_ context.Context, r engine.HoldRequest) (engine.Hold, error) {
	e.asked = r
	return engine.Hold{HoldID: "hold_1", SeatIDs: r.SeatIDs}, nil
}

func TestRoutesNeedNoListener(t *testing.T) {
	e := &recorded{}
	call := func(body string) string {
		frame := `{"call":"POST /v1/reservations","idempotency_key":"k","headers":{"x-request-id":"r"},"body":` + body + `}`
		return string(serverOf(e).Do(t.Context(), ReadCall(request.ReadObject(frame), nil), nil).Text)
	}
	got := call(`{"event_id":"e","seat_ids":["s1"],"holder_id":"ann","ttl_seconds":5}`)
	if !strings.HasPrefix(got, `{"status":201,"headers":{"Location":"/v1/reservations/hold_1","X-Request-Id":"r"},"body":{"hold_id":"hold_1",`) {
		t.Errorf("got %s", got)
	}
	if e.asked.TTL != 5*time.Second || e.asked.IdempotencyKey != "k" {
		t.Errorf("the engine was asked %+v", e.asked)
	}
	if got := call(`{"event_id":"e","seat":1}`); !strings.HasPrefix(got, `{"status":400,`) {
		t.Errorf("invalid input: %s", got)
	}
}

// FuzzFrame checks that Decide answers a claim with the same bytes as its route. All other frames get an answer, too.
func FuzzFrame(f *testing.F) {
	for _, text := range []string{
		`{"id":7,"call":"POST /v1/reservations","body":{"event_id":"hall:2027-05-01","seat_ids":["A-11","A-12"],"holder_id":"ann"},"idempotency_key":"order-1"}`,
		`{"id":0,"call":"POST /v1/reservations","body":{"event_id":"e","seat_ids":["s"],"holder_id":"<b>","ttl_seconds":30,"mode":"lease"}}`,
		` { "body" : { "seat_ids" : [ ] , "holder_id" : "b" , "event_id" : "e" } , "call" : "POST /v1/reservations" } `,
		`{"id":1,"call":"POST /v1/reservations","body":{"event_id":"e","seat_ids":["s"],"holder_id":"\u00c5sa"}}`,
		`{"id":1,"call":"POST /v1/reservations","body":{"event_id":"e","seat_ids":["s"],"holder_id":"b","mode":"auto"}}`,
		`{"id":01,"call":"POST /v1/reservations","body":{"event_id":"e","seat_ids":["s",],"holder_id":"b","ttl_seconds":3601}}`,
		`{"id":9007199254740992,"call":"POST /v1/reservations","body":{"event_id":"e","event_id":"e","seat_ids":["s"],"holder_id":"b","ttl_seconds":1.5}}`,
		basketFrame, realFrame, strings.Replace(realFrame, `"headers":{`, `"headers":{"usher-holder":"bob",`, 1),
		strings.Replace(realFrame, `"headers":{`, `"headers":{"Idempotency-Key":"twice","admission-token":"",`, 1),
		strings.Replace(realFrame, `"headers":{`, `"headers":{"Content-Encoding":"gzip","Origin":"https://shop.example",`, 1),
		`{"id":1,"call":"POST /v1/reservations","headers":{"Usher-Holder":"UTF-8''%C3%85sa"},"body":{"items":[{"event_id":"e","best":{"quantity":2}}]}}`,
		`{"id":1,"call":"POST /v1/reservations","headers":{"Content-Type":"application/json"}}`, `{"id":1,"call":"POST /v1/reservations","body":[]}`,
		`{"id":2,"call":"GET /v1/reservations/hold_1?consistency=leader","headers":{"Admission-Token":"t","Usher-Holder":"ann"}}`,
		`{"call":"DELETE","headers":{"a b":"c"}}`, `{"id":3,"call":"GET http://x/"}`, `{"id":3,"call":"GET //x/%zz"}`, `[]`, `{`,
	} {
		f.Add([]byte(text))
	}
	s := serverOf(oracle{})
	f.Fuzz(func(t *testing.T, data []byte) {
		call := ReadCall(request.ReadObject(data), nil)
		general := string(s.Do(t.Context(), call, nil).Text) // all other calls fail or panic, which is an answer too
		if !json.Valid([]byte(general)) {
			t.Fatalf("%s\nanswered with %s", data, general)
		}
		if !s.IsClaim(call) {
			return
		}
		answer := make(chan string, 1)
		s.Decide(t.Context(), []*Call{call}, func(_ int, frame Frame) { answer <- string(frame.Text) })
		if got := <-answer; got != general {
			t.Fatalf("%s\nas a claim %s\nas a call  %s", data, got, general)
		}
	})
}

const plainFrame = `{"id":7,"call":"POST /v1/reservations","body":{"event_id":"hall:2027-05-01","seat_ids":["A-11","A-12"],"holder_id":"ann"},"idempotency_key":"order-1"}`

const basketFrame = `{"id":7,"call":"POST /v1/reservations","body":{"stock_id":"shop","counts":{"socks":2,"air.42":1,"caps":1},"holder_id":"ann"},"idempotency_key":"order-1"}`

var realFrame = `{"id":7,"call":"POST /v1/reservations","idempotency_key":"order-1","headers":{"Admission-Token":"` + strings.Repeat("t", 200) +
	`"},"body":{"event_id":"hall:2027-05-01","seats":[{"seat_id":"A-11"},{"seat_id":"A-12","ticket_type":"child"}],"holder_id":"ann"}}`

func TestRealClaimsAreDecidedTogether(t *testing.T) {
	s := serverOf(oracle{})
	for _, opened := range [][]string{nil, {"ann"}} {
		if !s.IsClaim(ReadCall(request.ReadObject(realFrame), opened)) {
			t.Errorf("over a connection that acts for %q, a real claim goes to its route", opened)
		}
	}
}

// BenchmarkClaims measures everything but the engine and the socket: reading frames of claims, and writing their answers.
func BenchmarkClaims(b *testing.B) {
	for _, x := range []struct {
		name, frame string
		err         error
	}{{"granted", plainFrame, nil}, {"taken", plainFrame, refusals[6]}, {"real", realFrame, nil}, {"basket", basketFrame, nil}} {
		b.Run(x.name, func(b *testing.B) {
			s := serverOf(decided{err: x.err})
			frame := []byte(x.frame)
			b.ReportAllocs()
			for n := 0; n < b.N; n += 256 {
				claims := make([]*Call, 256)
				for i := range claims {
					claims[i] = ReadCall(request.ReadObject(frame), nil)
				}
				s.Decide(b.Context(), claims, func(int, Frame) {})
			}
		})
	}
}

// decided gives every claim the same answer.
type decided struct {
	oracle
	err error
}

func (d decided) HoldAsync(_ context.Context, rs []engine.HoldRequest, answer func(int, engine.HoldResult)) {
	at := time.UnixMilli(1_800_000_000_123)
	for i := range rs {
		answer(i, engine.HoldResult{Hold: &engine.Hold{HoldID: "hold_0400000000007xx3je53vbxt5gjym", EventID: rs[i].EventID, SeatIDs: rs[i].SeatIDs,
			HolderID: rs[i].HolderID, Status: engine.HoldHeld, FencingToken: 7, ExpiresAt: at, ServerTime: at, Version: 9}, Err: d.err})
	}
}
