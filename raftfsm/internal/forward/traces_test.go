package forward

import (
	"errors"
	"reflect"
	"testing"

	"go.opentelemetry.io/otel/trace"

	"github.com/usherhq/usher/raftfsm/outcome"
)

func TestTracesTravelWithTheirCommands(t *testing.T) {
	span := func(n byte) trace.SpanContext {
		return trace.NewSpanContext(trace.SpanContextConfig{TraceID: trace.TraceID{15: n}, SpanID: trace.SpanID{n, 7: 1}, TraceFlags: trace.FlagsSampled, Remote: true})
	}
	want := []traced{{0, span(1)}, {2, span(2)}}
	body := append(appendTraces(nil, want), sampleBatch()...)
	b, err := ReadTracedBatch(body)
	if err != nil || !reflect.DeepEqual(b.traces, want) {
		t.Fatalf("got %+v, %v", b, err)
	}
	b.Free()
	for n := range body {
		if _, err := ReadTracedBatch(body[:n]); !errors.Is(err, outcome.ErrBadBatch) {
			t.Fatalf("the first %d bytes: %v", n, err)
		}
	}
	if _, err := ReadTracedBatch(append(appendTraces(nil, []traced{{maxBatchCommands, span(1)}}), sampleBatch()...)); !errors.Is(err, outcome.ErrBadBatch) {
		t.Errorf("a trace without a command: %v", err)
	}
}
