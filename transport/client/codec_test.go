package client

import (
	"encoding/json"
	"math/rand/v2"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/usherhq/usher/transport/client/internal/wire"
)

var awkwardStrings = []string{"", "A-1-1", "Åsa 李", `"\`, "<&>", "\x00\n\x7f", "\u2028", "\xff", "\ufffd", "😀", "}],"}

// fill sets some of the fields, elements and pointers in v to random values.
func fill(v reflect.Value, random *rand.Rand, depth int) {
	if depth > 0 && (depth > 7 || random.IntN(3) == 0) {
		return
	}
	switch value := v.Addr().Interface().(type) {
	case *time.Time:
		*value = time.UnixMilli(random.Int64N(1 << 42)).In(time.FixedZone("", 1800*random.IntN(3)))
		return
	case *any:
		*value = []any{"text", 1.5, nil, map[string]any{"a": []any{true}}}[random.IntN(4)]
		return
	}
	switch v.Kind() {
	case reflect.String:
		v.SetString(awkwardStrings[random.IntN(len(awkwardStrings))])
	case reflect.Bool:
		v.SetBool(true)
	case reflect.Int, reflect.Int64:
		v.SetInt(int64(random.Uint64()) >> random.IntN(64))
	case reflect.Float64:
		v.SetFloat(random.NormFloat64())
	case reflect.Pointer:
		v.Set(reflect.New(v.Type().Elem()))
		fill(v.Elem(), random, depth+1)
	case reflect.Slice:
		v.Set(reflect.MakeSlice(v.Type(), random.IntN(4), 3))
		for i := range v.Len() {
			fill(v.Index(i), random, depth+1)
		}
	case reflect.Map:
		v.Set(reflect.MakeMap(v.Type()))
		for range random.IntN(3) {
			key := reflect.New(v.Type().Key()).Elem()
			element := reflect.New(v.Type().Elem()).Elem()
			fill(key, random, depth+1)
			fill(element, random, depth+1)
			v.SetMapIndex(key, element)
		}
	case reflect.Struct:
		for i := range v.NumField() {
			if v.Field(i).CanSet() {
				fill(v.Field(i), random, depth+1)
			}
		}
	}
}

// combinedTypes returns the types in the methods of Client that have a generated encoder or decoder, and Problem.
func combinedTypes() []reflect.Type {
	all := []reflect.Type{reflect.TypeFor[Problem]()}
	client := reflect.TypeFor[*Client]()
	for i := range client.NumMethod() {
		method := client.Method(i).Type
		for j := range method.NumIn() {
			if reflect.PointerTo(method.In(j)).Implements(reflect.TypeFor[encodable]()) {
				all = append(all, method.In(j))
			}
		}
		if method.NumOut() > 0 && method.Out(0).Implements(reflect.TypeFor[decodable]()) {
			all = append(all, method.Out(0).Elem())
		}
	}
	return all
}

func randomValue(t reflect.Type, seed uint64) any {
	v := reflect.New(t)
	fill(v.Elem(), rand.New(rand.NewPCG(seed, 0)), 0)
	return v.Interface()
}

// decodesLikeJSON reports whether the generated decoder of a type accepts a text, and fails if its result is not that of encoding/json.
func decodesLikeJSON(t *testing.T, typ reflect.Type, text string) (accepted bool) {
	t.Helper()
	got, want := reflect.New(typ).Interface(), reflect.New(typ).Interface()
	d := wire.NewDecoder(text)
	got.(decodable).decode(d)
	if !d.Done() {
		return false
	}
	if err := json.Unmarshal([]byte(text), want); err != nil || !reflect.DeepEqual(got, want) {
		t.Fatalf("%s is decoded as\n%+v\nbut by encoding/json as\n%+v, %v", text, got, want, err)
	}
	return true
}

func TestCodecsAgreeWithEncodingJSON(t *testing.T) {
	for _, typ := range combinedTypes() {
		for seed := range uint64(100) {
			v := randomValue(typ, seed)
			want, wantErr := json.Marshal(v)
			if got, err := marshal(v); (err == nil) != (wantErr == nil) || err == nil && string(got) != string(want) {
				t.Fatalf("%v is encoded as\n%s, %v\nbut by encoding/json as\n%s, %v", typ, got, err, want, wantErr)
			}
			if _, ok := v.(decodable); ok && !decodesLikeJSON(t, typ, string(want)) {
				t.Fatalf("the decoder of %v gives up on %s", typ, want)
			}
		}
	}
}

func FuzzDecoders(f *testing.F) {
	types := []reflect.Type{reflect.TypeFor[Hold](), reflect.TypeFor[Booking](), reflect.TypeFor[Problem]()}
	for _, typ := range types {
		text, _ := json.MarshalIndent(randomValue(typ, 1), "", "\t") // the test above covers errors
		f.Add(string(text))
	}
	for _, fields := range []string{
		`"HOLD_ID":"a"`, `"hold\u005fid":"a"`, `"ſtatus":"a"`, `"hold_id":null`, `"hold_id":"a",`, `"hold_id":"a` + "\n" + `"`, `"hold_id":"\ud800"`,
		`"version":01`, `"version":-0`, `"version":1.0`, `"version":1e2`, `"version":- 1`, `"version":9223372036854775808`, `"renewal":truefalse`,
		`"seat_ids":["a"],"seat_ids":[]`, `"seat_ids":[null]`, `"seat_ids":["a",]`, `"amount":{"amount":1},"amount":{"currency":"EUR"}`,
		`"new":[{"a":"]"}]`, `"new":[}`, `"new":tru`, `"server_time":null`, `"server_time":"soon"`, `"metadata":{"a":{"b":1},"a":{"c":2}}`, `}{`, "}\x00",
	} {
		f.Add("{" + fields + "}")
	}
	f.Fuzz(func(t *testing.T, text string) {
		for _, typ := range types {
			decodesLikeJSON(t, typ, text)
		}
	})
}

func FuzzEncodedString(f *testing.F) {
	for _, s := range awkwardStrings {
		f.Add(s)
	}
	f.Fuzz(func(t *testing.T, s string) {
		var e wire.Encoder
		e.String(s)
		if want, _ := json.Marshal(s); string(e.Text) != string(want) {
			t.Errorf("%q is encoded as %s instead of %s", s, e.Text, want)
		}
	})
}

// FuzzBatchAnswers checks that no response makes a batch panic, and that a passenger gets exactly the body that has its id.
func FuzzBatchAnswers(f *testing.F) {
	f.Add(`{"id":1,"status":201,"headers":{"a":"}"},"body":{"b":["\"]"]}}`)
	f.Add(`{"body":{"id":0},"status":409,"id":7}`)
	f.Fuzz(func(t *testing.T, text string) {
		b := newBatch([]*passenger{{done: make(chan struct{})}, {done: make(chan struct{})}}, 0)
		defer b.cancel()
		b.readAnswer(wire.NewDecoder(text))
		var want map[string]json.RawMessage
		if json.Unmarshal([]byte(text), &want) != nil {
			return
		}
		for id, p := range b.passengers {
			if p.settled.Load() && (p.result.reply.body != string(want["body"]) || strings.TrimPrefix(string(want["id"]), "-") != string(rune('0'+id))) {
				t.Errorf("passenger %d gets %+v from %s", id, p.result.reply, text)
			}
		}
	})
}

func TestHotTypesNeedFewAllocations(t *testing.T) {
	const text = `{"hold_id":"hold_1","event_id":"e","seat_ids":["A-1","A-2"],"holder_id":"Åsa","status":"held","fencing_token":7,` +
		`"expires_at":"2030-05-01T10:08:00Z","server_time":"2030-05-01T10:00:00.123Z","version":31,"amount":{"amount":1,"currency":"EUR"}}`
	claim := &HoldRequest{EventID: "e", SeatIDs: []string{"A-1", "A-2"}, HolderID: "Åsa"}
	allocations := testing.AllocsPerRun(10, func() {
		_, encodeErr := marshal(claim)
		_, decodeErr := unmarshal[Hold](text)
		if encodeErr != nil || decodeErr != nil {
			t.Fatal(encodeErr, decodeErr)
		}
	})
	if allocations > 6 { // the encoder, its text, the decoder, the hold, its seats and its amount
		t.Errorf("%v allocations", allocations)
	}
}
