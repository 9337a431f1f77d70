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
	for payload, want := range map[string]TunnelRecord{
		"\x01\x01c\x01f":  &TunnelRequest{[]byte("c"), []byte("f"), true},
		"\x00\x02ok\x01p": &TunnelFrame{"ok", []byte("p"), false},
	} {
		if got := EncodeTunnel(want); string(got) != payload {
			t.Errorf("got %q, want %q", got, payload)
		}
		got := reflect.New(reflect.TypeOf(want).Elem()).Interface().(TunnelRecord)
		if err := DecodeTunnel([]byte(payload), got); err != nil || !reflect.DeepEqual(got, want) {
			t.Errorf("%q: got %+v, %v", payload, got, err)
		}
	}
}
