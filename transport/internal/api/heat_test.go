package api

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/heat"
)

const hotEvent = "hall:2030-05-01"

// hotEngine reports on every event but those whose id begins with "none". It counts the reports on hotEvent.
type hotEngine struct {
	reports int
}

func (e *hotEngine) Heat(_ context.Context, eventID string, _ int) (heat.Report, error) {
	if strings.HasPrefix(eventID, "none") {
		return heat.Report{}, engine.ErrUnknownEvent
	}
	if eventID == hotEvent {
		e.reports++
	}
	return heat.Report{}, nil
}

func TestHeatReportsAreBounded(t *testing.T) {
	var reports heatReports
	f := &hotEngine{}
	began := time.Now()
	for i := range 3 * maxHeatReports {
		for _, id := range []string{fmt.Sprint("hall", i), hotEvent} {
			if _, _, err := reports.get(t.Context(), f.Heat, id); err != nil {
				t.Fatal(err)
			}
		}
		if len(reports.byEvent) > maxHeatReports {
			t.Fatalf("%d reports are kept", len(reports.byEvent))
		}
	}
	if f.reports > 8+int(time.Since(began)/heatFresh) {
		t.Errorf("%d reports of one event", f.reports)
	}
}

// TestUnknownEventsTakeNoHeatReport: requests for events that do not exist leave the reports of the others.
func TestUnknownEventsTakeNoHeatReport(t *testing.T) {
	var reports heatReports
	f := &hotEngine{}
	began := time.Now()
	for i := range 3 * maxHeatReports {
		if _, _, err := reports.get(t.Context(), f.Heat, hotEvent); err != nil {
			t.Fatal(err)
		}
		if _, _, err := reports.get(t.Context(), f.Heat, fmt.Sprint("none", i)); err == nil {
			t.Fatal("a report of nothing")
		}
	}
	if f.reports > 1+int(time.Since(began)/heatFresh) || len(reports.byEvent) != 1 {
		t.Errorf("%d reports of one event; %d are kept", f.reports, len(reports.byEvent))
	}
}
