package calls

import (
	"bytes"
	"context"
	"encoding/json"
	"strings"
	"testing"

	"github.com/usherhq/usher/transport/internal/dispatch"
	"github.com/usherhq/usher/transport/internal/request"
	"github.com/usherhq/usher/transport/internal/testutil"
)

// posted is the [dispatch.Conn] of a batch.
type posted struct {
	exchange
	sent []byte
}

func (*posted) CanStream() error { return nil }

func (p *posted) Send() error {
	p.sent = bytes.Join(append(p.Response.Chunks, p.Response.Body), nil)
	p.Sent = p.Response.Status
	return nil
}

func post(ctx context.Context, s *Server, body string) []byte {
	p := &posted{server: s, ctx: ctx}
	p.Request = dispatch.Request{Conn: p, Method: "POST", Header: &request.HeaderList{}, Text: body}
	p.SetTarget("/v1/batch")
	s.Pipeline.Match(&p.Request)
	s.Pipeline.Serve(&p.Request)
	return p.sent
}

func batchServer() *Server {
	s := serverOf(oracle{})
	s.Pipeline.Add(s.BatchRoute())
	return s
}

// What a call may allocate: so much for each of its bytes, and so much in any case. The oracle's panics, whose stacks are
// recorded, take most of the latter.
const perByte, perCall = 128, 64 << 10

// FuzzBatch sends a text as a batch, as the calls of one, and as a websocket's frame. repeat makes long inputs of short ones.
func FuzzBatch(f *testing.F) {
	for _, text := range []string{plainFrame, realFrame, `0`, `{}`, `{"call":"GET /v1/events"}`, `{"calls":[{"call":"POST /v1/batch"}]}`, `[[[[`, `{"headers":{"a":"b"}}`} {
		f.Add(text, uint16(1))
		f.Add(text, uint16(65535/len(text)))
	}
	f.Add(`{"call":"PATCH /v1/bookings/b","body":{"metadata":{"a":[`+strings.Repeat("{},", 1000)+`{}]}}}`, uint16(20))
	s := batchServer()
	f.Fuzz(func(t *testing.T, text string, repeat uint16) {
		n := min(int(repeat), 1<<20/(len(text)+1))
		for _, body := range []string{text, `{"calls":[` + strings.Repeat(text+",", n) + text + `]}`} {
			var list struct{ Calls []json.RawMessage }
			if json.Unmarshal([]byte(body), &list) != nil || len(list.Calls) > maxBatch {
				list.Calls = nil // none may be read
			}
			var got []byte
			testutil.AllocatesAtMost(t, perByte*len(body)+perCall*len(list.Calls), func() { got = post(t.Context(), s, body) })
			var res struct {
				Answers []json.RawMessage
				Code    string
			}
			if err := json.Unmarshal(got, &res); err != nil || res.Code == "" && len(res.Answers) != len(list.Calls) || res.Code == "internal" {
				t.Fatalf("%.200s\nanswered with %.200s", body, got)
			}
		}
		testutil.AllocatesAtMost(t, perByte*len(text), func() { s.Do(t.Context(), ReadCall(request.ReadObject(text), nil), nil) })
	})
}

func TestCallsAreCountedBeforeTheyAreListed(t *testing.T) {
	s := batchServer()
	body := `{"calls":[` + strings.Repeat("0,", 1<<20) + `0]}`
	testutil.AllocatesAtMost(t, 0, func() {
		if got := post(t.Context(), s, body); !bytes.Contains(got, []byte(`"field":"calls"`)) {
			t.Errorf("%.200s", got)
		}
	})
}

func TestABatchBeginsNoCallAfterItsCallerHasGone(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if got := post(ctx, batchServer(), `{"calls":[{"call":"DELETE /v1/bookings/b"}]}`); !bytes.Contains(got, []byte(`"outcome":"not_applied"`)) {
		t.Errorf("%s", got)
	}
}
