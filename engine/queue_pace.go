package engine

import (
	"context"

	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/pace"
)

// HealthReport counts a shop's requests since the last report of the same reporter.
type HealthReport struct {
	EventID  string
	Requests int // 0…MaxReportedRequests
	Slow     int // those of Requests that were slow or failed
}

// MaxReportedRequests is the highest HealthReport.Requests.
const MaxReportedRequests = 1_000_000_000

// ReportHealth tells an event's waiting room how its shop is doing. Each of the shop's servers can report, at a steady interval of 1 to
// 10 s. A report applies to all lines of the room, and a room with a fixed pace ignores it.
//
// Errors: *InvalidError, ErrUnknownEvent, ErrNoWaitingRoom, ErrNoQuorum. Drop a report that has failed.
func (rooms *Rooms) ReportHealth(ctx context.Context, r HealthReport) error {
	e := instanceOf(rooms.eng)
	_, room, err := e.eventRoom(ctx, r.EventID)
	if err != nil {
		return err
	}
	if err := input.InRange("requests", r.Requests, 0, MaxReportedRequests); err != nil {
		return err
	}
	if err := input.InRange("slow", r.Slow, 0, r.Requests); err != nil {
		return err
	}
	return room.ReportHealth(ctx, pace.Counts{Requests: int64(r.Requests), Slow: int64(r.Slow)})
}
