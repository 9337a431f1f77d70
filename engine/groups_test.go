package engine_test

import (
	"errors"
	"testing"

	"github.com/usherhq/usher/engine"
)

// TestRecordChecksum: the checksum of an event's group is new after each call, and depends on the event's seats.
func TestRecordChecksum(t *testing.T) {
	t.Parallel()
	e, ev := open(t, engine.Config{Groups: 2})
	ctx := t.Context()
	group := must(e.Groups().Of(ctx, ev))(t)
	record := func() engine.StateChecksum {
		t.Helper()
		noError(t, e.Groups().RecordChecksum(ctx, group))
		return *e.Admin().Status()[group].Checksum
	}
	before := record()
	hold(t, e, ev, "A-1")
	if after := record(); after.Index < before.Index+2 || after.Digest == before.Digest {
		t.Errorf("%+v before a hold, and %+v after it", before, after)
	}

	wantInvalid(t, "a third group", e.Groups().RecordChecksum(ctx, 3), "group")
	if _, err := e.Groups().Of(ctx, "nowhere:2030-01-01"); !errors.Is(err, engine.ErrUnknownEvent) {
		t.Errorf("an unknown event: %v", err)
	}
}
