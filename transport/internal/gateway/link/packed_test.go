package link

import (
	"reflect"
	"testing"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/transport/internal/testutil"
)

func TestPackedCallersHaveEveryField(t *testing.T) {
	for _, want := range []engine.Caller{testutil.Filled[engine.Caller](), engine.BuyerCaller("ann"), engine.BuyerCaller(""), {}} {
		want.Name = ""
		want.Locality = 0
		payload := AppendCaller(nil, want)
		if got, err := DecodeCaller(append(payload, "a later release's field"...)); err != nil || !reflect.DeepEqual(got, want) {
			t.Errorf("got %+v %+v, %v\nwant %+v %+v", got, got.Identity, err, want, want.Identity)
		}
		for n := range payload {
			if got, err := DecodeCaller(payload[:n]); err == nil && got.Identity == nil && want.Identity != nil {
				t.Errorf("the first %d bytes are a trusted caller", n)
			}
		}
	}
}

func TestTunnelFormats(t *testing.T) {
	request := &TunnelRequest{[]byte("c"), []byte("f"), true}
	frame := &TunnelFrame{"ok", []byte("p"), false}
	for payload, want := range map[string]TunnelRecord{
		"\x01\x01c\x01f": request, `{"Client":"Yw==","Frame":"Zg==","Binary":true}`: request,
		"\x00\x02ok\x01p": frame, `{"Label":"ok","Payload":"cA=="}`: frame,
	} {
		if got := EncodeTunnel(want, IsPacked([]byte(payload))); string(got) != payload {
			t.Errorf("got %q, want %q", got, payload)
		}
		got := reflect.New(reflect.TypeOf(want).Elem()).Interface().(TunnelRecord)
		if err := DecodeTunnel([]byte(payload), got); err != nil || !reflect.DeepEqual(got, want) {
			t.Errorf("%q: got %+v, %v", payload, got, err)
		}
	}
}
