package request

import (
	"encoding/json"
	"errors"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/usherhq/usher/transport/internal/problem"
)

// FuzzBody compares the decoder with encoding/json. What the decoder accepts is an object that encoding/json reads the
// same. What it refuses is a 400 that names a field.
func FuzzBody(f *testing.F) {
	for _, body := range []string{
		``, `null`, `{} {}`, "{\"holder_id\":\"\xff\"}", `{"event_id":7}`, `{"event_id":"e","event_id":"e"}`,
		`{"event_id":"e","seat_ids":["a","b"],"holder_id":"h","ttl_seconds":60}`,
		`{"event_id":"e","seat_ids":["a",null],"holder_id":"h","ttl_seconds":-1}`,
		`{"event_id":"e","seat_ids":[],"Holder_id":"h","ttl_seconds":1e2}`,
		`{"best":{"quantity":2,"near":{"x":1,"y":-2.5}},"areas":[{"area_id":"pit","quantity":2}]}`,
		`{"holder_id":"h","items":[{"event_id":"e","seat_ids":["a"],"expected":[{"seat_id":"a","version":3}],"if_version":9}]}`,
		`{"event_id":"\ud800\u0041\ud83d\ude00\ud800","seat_ids":["\udc00"],"holder_id":"h"}`,
		`{"a":{"b":[{"c":"\ud800\""}]},"holder_id":"x"}`,
	} {
		f.Add([]byte(body))
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		body := ReadObject(data)
		eventID := body.Text("event_id")
		seats := body.Texts("seat_ids")
		holder := body.Text("holder_id")
		ttl := body.OptionalInteger("ttl_seconds", 1, 3600)
		err := body.Done()
		var p *problem.Problem
		if err != nil {
			if !errors.As(err, &p) || p.Status != 400 || p.Extra["field"] == nil {
				t.Fatalf("refused with %v", err)
			}
			return
		}
		var want struct {
			EventID string   `json:"event_id"`
			SeatIDs []string `json:"seat_ids"`
			Holder  string   `json:"holder_id"`
			TTL     int64    `json:"ttl_seconds"`
		}
		if err := json.Unmarshal(data, &want); err != nil {
			t.Fatalf("accepted what encoding/json refuses: %v", err)
		}
		same := eventID == want.EventID && holder == want.Holder && ttl == want.TTL && len(seats) == len(want.SeatIDs)
		for i := range seats {
			same = same && seats[i] == want.SeatIDs[i]
		}
		if !same {
			t.Fatalf("read %q %q %q %d, encoding/json %+v", eventID, seats, holder, ttl, want)
		}
	})
}

// FuzzSyntax checks that ReadObject and encoding/json agree on what is well formed, and on the members of an object.
func FuzzSyntax(f *testing.F) {
	for _, value := range []string{
		`0`, `-0.5e+7`, `01`, `-`, `1.`, `1e`, `.5`, `+1`, `true`, `tru`, `nulll`, `""`, `"\u00e9\/"`, `"\u00g9"`, `"\u12"`, `"\x"`, "\"\t\"", `"\`,
		`"a long text with ü, \" and \\ in it"`, "\"eight by\x1f\"", "\"\xa2\xdc\x9f\x80 eight\"", `[]`, `[ ]`, `[1,]`, `[,1]`, `[1 2]`, `[}`, `{]`, "1\x00",
		`{ "b" : [ { } , { "c" : null } ] }`, `{"b"}`, `{"b":}`, `{"b":1,}`, `{b:1}`, `1,"a":2`, `1} {"b":2`,
		nested(MaxDepth - 1), nested(MaxDepth), nested(10_000),
	} {
		f.Add(`{"a":` + value + `}`)
	}
	f.Fuzz(func(t *testing.T, text string) {
		body := ReadObject(text)
		defer body.Free()
		var want map[string]json.RawMessage
		wrong := json.Unmarshal([]byte(text), &want) != nil || want == nil || !utf8.ValidString(text)
		if err := body.Failed(); err != nil || wrong {
			if err == nil || !wrong && !strings.Contains(err.Error(), "is given twice") && strings.Count(text, "[")+strings.Count(text, "{") <= MaxDepth && len(want) <= maxMembers {
				t.Fatalf("error %v, but encoding/json finds it wrong: %v", err, wrong)
			}
			return
		}
		for name, value := range want {
			if got := body.AnyText(name); got != string(value) {
				t.Fatalf("%q is %s, want %s", name, got, value)
			}
		}
		if err := body.Done(); err != nil {
			t.Fatal(err)
		}
	})
}
