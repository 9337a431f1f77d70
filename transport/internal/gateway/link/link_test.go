package link

import (
	"errors"
	"fmt"
	"net/http"
	"net/netip"
	"reflect"
	"strings"
	"testing"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/transport/internal/request"
)

// These bytes must stay, because gateways and nodes of different releases talk to each other.
const (
	clientBytes   = "\x02\x08Bearer t\x01o\x04\xc0\x00\x02\x01\x01h\x06Cookie\x01c\x00"
	callBytes     = "\x01\x01c\x04POST\x02/p\x01K\x01v\x00\x02{}"
	responseBytes = "\xc9\x01\x01t\x02/l\x01K\x01v\x00\x02{}"
)

func TestFormat(t *testing.T) {
	same := func(got, want any, err error) {
		t.Helper()
		if err != nil || !reflect.DeepEqual(got, want) {
			t.Errorf("got %#v, %v\nwant %#v", got, err, want)
		}
	}
	const newer = "a later release's field"
	client := Client{"Bearer t", "o", netip.MustParseAddr("192.0.2.1"), false, true, false, false, "h", http.Header{"Cookie": {"c"}}}
	same(client.Encode(), clientBytes, nil)
	readClient, err := DecodeClient(clientBytes + newer)
	same(readClient, client, err)

	call := Call{"c", "POST", "/p", http.Header{"K": {"v"}, "Cookie": {"stays"}, KeyHeader: {"stays"}}, "{}", true, false, "", "", ""}
	same(string(call.Append(nil)), callBytes, nil)
	readCall, err := DecodeCall([]byte(callBytes+newer), new(request.HeaderList))
	same(string(readCall.Append(nil)), callBytes, err)

	res := Response{201, "t", "/l", http.Header{"K": {"v"}}, []byte("{}")}
	same(string(res.Append(nil, nil)), responseBytes, nil)
	readRes, err := DecodeResponse([]byte(responseBytes + newer))
	same(readRes, res, err)

	records, err := split(nil, []byte("\x01\x81\x01\x02ab\x05\x07\x00"))
	same(records, []Record{{KindCall, 129, []byte("ab")}, {KindCancel, 7, []byte{}}}, err)
}

func TestErrors(t *testing.T) {
	if err := DecodeError(EncodeError(fmt.Errorf("%w: x", engine.ErrUnknownEvent))); !errors.Is(err, engine.ErrUnknownEvent) {
		t.Errorf("got %v", err)
	}
	if sent := string(EncodeError(errors.New("a secret"))); strings.Contains(sent, "secret") {
		t.Errorf("a gateway learns the cause of an internal error: %s", sent)
	}
}

// FuzzDecode checks that no input makes a decoder panic, and that what was read can be passed on by another gateway.
func FuzzDecode(f *testing.F) {
	for _, seed := range []string{clientBytes, callBytes, responseBytes, strings.Repeat("\xff", 12)} {
		f.Add([]byte(seed))
		f.Add([]byte(seed[:len(seed)-1]))
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		_, _ = split(nil, data)
		_, _ = DecodeCall(data, new(request.HeaderList))
		if c, err := DecodeClient(string(data)); err == nil {
			if again, err := DecodeClient(c.Encode()); err != nil || !reflect.DeepEqual(c, again) {
				t.Errorf("%+v became %+v, %v", c, again, err)
			}
		}
		if res, err := DecodeResponse(data); err == nil {
			if again, err := DecodeResponse(res.Append(nil, nil)); err != nil || !reflect.DeepEqual(res, again) {
				t.Errorf("%+v became %+v, %v", res, again, err)
			}
		}
	})
}
