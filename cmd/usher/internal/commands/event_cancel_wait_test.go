package commands

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/cmd/usher/internal/client"
	"github.com/usherhq/usher/engine"
)

// refundServer has an event with a refund of each kind. When the event is read, all are done.
func refundServer(t *testing.T) client.ServerFlag {
	mux := http.NewServeMux()
	for route, body := range map[string]string{
		"POST /v1/events/gala/cancel": `{"event_id":"gala","status":"cancelled","refunds":{"total":5,"done":1,"failed":1,"owed":2}}`,
		"GET /v1/events/gala":         `{"event_id":"gala","status":"cancelled","refunds":{"total":7,"done":7,"failed":0}}`,
		"GET /v1/disputes":            `{"items":[{"dispute_id":"case-1"}]}`,
	} {
		mux.HandleFunc(route, func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Content-Type", "application/json")
			fmt.Fprint(w, body)
		})
	}
	server := httptest.NewServer(mux)
	t.Cleanup(server.Close)
	return client.ServerFlag{Server: server.URL}
}

func TestCancelSaysWhatItWaitsFor(t *testing.T) {
	for inJSON, result := range map[bool]string{
		true:  `{"event_id":"gala","status":"cancelled","refunds":{"total":7,"done":7,"failed":0}}` + "\n",
		false: "event gala is cancelled: \nrefunds: 7 of 7 done, 0 failed\n",
	} {
		t.Run(fmt.Sprint("json ", inJSON), func(t *testing.T) {
			t.Parallel()
			var out, notes strings.Builder
			c := eventCancelCmd{Event: "gala", Reason: "rain", Wait: true}
			c.ServerFlag = refundServer(t)
			c.JSON = inJSON
			if err := c.Run(t.Context(), cli.NewTerm(nil, &out, &notes)); err != nil || out.String() != result {
				t.Errorf("the result is %q, %v; want %q", out.String(), err, result)
			}
			for _, want := range []string{"complete 3 refunds", "1 open dispute", "1 refund that the provider has refused", "2 refunds that you must pay out"} {
				if !strings.Contains(notes.String(), want) {
					t.Errorf("stderr lacks %q:\n%s", want, notes.String())
				}
			}
		})
	}
}

func TestCancelReportsOnlyWhatHasChanged(t *testing.T) {
	var out, notes strings.Builder
	w := refundWait{term: cli.NewTerm(nil, &out, &notes), server: refundServer(t), said: map[string]bool{}}
	e := &engine.Event{EventID: "gala", Refunds: &engine.RefundCounts{Total: 3, Owed: 1}}
	w.report(t.Context(), e)
	notes.Reset()
	w.report(t.Context(), e)
	e.Refunds.Done = 2
	w.report(t.Context(), e)
	if got := notes.String(); strings.Count(got, "\n") != 1 || !strings.Contains(got, "complete 1 refund") {
		t.Errorf("the later reports are %q, want only the new count", got)
	}
}
