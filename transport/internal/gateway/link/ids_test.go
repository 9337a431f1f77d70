package link

import (
	"slices"
	"testing"

	"github.com/usherhq/usher/transport/internal/observe"
	"github.com/usherhq/usher/transport/internal/request"
)

func TestTheGatewaysIDsReplaceTheClients(t *testing.T) {
	var sent, got request.HeaderList
	sent.Add(observe.IDHeader, "not valid")
	sent.Add(observe.ParentHeader, "of the client")
	buffer := make([]byte, 0, 1<<10)
	for parent, want := range map[string]string{"": "of the client", "of the gateway": "of the gateway"} {
		c := &Call{Method: "POST", Target: "/v1/reservations", Header: &sent, RequestID: "id", Traceparent: parent}
		got.Reset()
		if _, err := DecodeCall(c.Append(buffer), &got); err != nil {
			t.Fatal(err)
		}
		if !slices.Equal(got.Values(observe.IDHeader), []string{"id"}) || !slices.Equal(got.Values(observe.ParentHeader), []string{want}) {
			t.Errorf("got %+v", request.HTTPHeader(&got))
		}
		if n := testing.AllocsPerRun(100, func() { c.Append(buffer) }); n != 0 {
			t.Errorf("encoding a claim takes %v allocations", n)
		}
	}
}
