package transport

import (
	"bufio"
	"context"
	"encoding/json"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
)

// TestSlowCallOfABatchDelaysNoOther: a client that accepts lines gets the quick calls' responses while the slow one goes on.
func TestSlowCallOfABatchDelaysNoOther(t *testing.T) {
	for name, way := range map[string]option{"node": onlyNode, "gateway": func(s *setup) { s.gateway = true }} {
		t.Run(name, func(t *testing.T) {
			proceed := make(chan struct{})
			h := newServer(t, way, seats(2000), answering(map[string]answer{"GET /v1/events/{event_id}/blocks": func(Call) (any, error) {
				<-proceed
				return nil, context.DeadlineExceeded
			}})).mainPort()
			response := h.postForLines(
				frameOf(0, "GET", "/v1/events/"+testEventID+"/blocks", ""), claimFrame(1, "s1"), frameOf(2, "GET", "/v1/charts/hall", ""))
			defer response.Body.Close()
			lines := bufio.NewReader(response.Body)
			statuses := map[int]int{}
			readLine := func() {
				var answer struct{ ID, Status int }
				check(json.Unmarshal(must(lines.ReadBytes('\n')), &answer))
				statuses[answer.ID] = answer.Status
			}

			readLine()
			readLine()
			if statuses[1] != 201 || statuses[2] != 200 {
				t.Errorf("the quick calls have the statuses %v", statuses)
			}
			if used(h.budget().Requests) == 0 {
				t.Error("the call in flight is charged to nobody")
			}
			close(proceed)
			readLine()
			if _, err := lines.ReadByte(); err == nil || statuses[0] != 503 {
				t.Errorf("the statuses are %v, and the next byte gives %v", statuses, err)
			}
			h.awaitIdleBudget()
		})
	}
}

func TestQuickBatchIsNotStreamed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		response := newServer(t, onlyNode).postForLines(frameOf(0, "GET", "/v1/caller", ""))
		defer response.Body.Close()
		if kind := response.Header.Get("Content-Type"); kind != "application/json" {
			t.Errorf("the response is %s", kind)
		}
	})
}

func (h *testServer) postForLines(calls ...string) *http.Response {
	body := strings.NewReader(`{"calls":[` + strings.Join(calls, ",") + `]}`)
	request := must(http.NewRequestWithContext(h.Context(), "POST", h.url+"/v1/batch", body))
	request.Header = headerOf([]string{"Content-Type: application/json", "Accept: application/x-ndjson, application/json"})
	return must(h.carrier.RoundTrip(request))
}
