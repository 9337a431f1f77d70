package forward

import (
	"context"
	"fmt"

	"go.opentelemetry.io/otel/trace"

	"github.com/usherhq/usher/raftfsm/outcome"
	"github.com/usherhq/usher/raftfsm/telemetry"
	"github.com/usherhq/usher/raftfsm/wire"
)

// Layout of a CallTracedBatch: the number of sampled commands (4 bytes); for each its index in the batch (4), its trace id (16)
// and the id of the span that forwards it (8); then the body of a CallBatch. The response is that of a CallBatch.
const traceBytes = 4 + len(trace.TraceID{}) + len(trace.SpanID{})

type traced struct {
	index int // in its batch
	span  trace.SpanContext
}

func appendTraces(buf []byte, all []traced) []byte {
	buf = wire.PutU32(buf, uint32(len(all)))
	for _, t := range all {
		traceID := t.span.TraceID()
		spanID := t.span.SpanID()
		buf = append(append(wire.PutU32(buf, uint32(t.index)), traceID[:]...), spanID[:]...)
	}
	return buf
}

func ReadTracedBatch(body []byte) (*Batch, error) {
	rd := wire.Reader{Buf: body}
	list := rd.Take(int(rd.U32()) * traceBytes)
	if rd.Err != nil {
		return nil, fmt.Errorf("%w: its traces do not fit into %d bytes", outcome.ErrBadBatch, len(body))
	}
	b, err := ReadBatch(rd.Buf)
	if err != nil {
		return nil, err
	}

	rd.Buf = list // its length is a multiple of traceBytes, so no read below can fail
	for len(rd.Buf) > 0 {
		index := int(rd.U32())
		c := trace.SpanContextConfig{TraceFlags: trace.FlagsSampled, Remote: true}
		copy(c.TraceID[:], rd.Take(len(c.TraceID)))
		copy(c.SpanID[:], rd.Take(len(c.SpanID)))
		if index >= len(b.requests) {
			b.Free()
			return nil, fmt.Errorf("%w: a trace is for command %d of %d", outcome.ErrBadBatch, index, len(b.requests))
		}
		b.traces = append(b.traces, traced{index, trace.NewSpanContext(c)})
	}
	return b, nil
}

// Trace starts a span for each sampled command. Answer ends them.
func (b *Batch) Trace(ctx context.Context, t *telemetry.Tracer, node string) {
	if t == nil {
		return
	}
	for _, c := range b.traces {
		b.spans = append(b.spans, t.Propose(trace.ContextWithRemoteSpanContext(ctx, c.span), node, b.Group, b.requests[c.index].Cmd))
	}
}

func (b *Batch) endSpans() {
	for i, span := range b.spans {
		telemetry.EndSpan(span, b.requests[b.traces[i].index].Err())
	}
}
