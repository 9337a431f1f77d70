package client

import (
	"io"
	"net/http"
	"strings"
	"testing"
)

func TestErrorsNameRequestsThatTheServerLogs(t *testing.T) {
	for body, want := range map[string]bool{`{"status":503,"code":"no_quorum"}`: true, `{"status":409,"code":"seats_unavailable"}`: false} {
		header := http.Header{"Content-Type": {"application/problem+json"}, "X-Request-Id": {"R1"}}
		if err := ProblemIn(&http.Response{Header: header, Body: io.NopCloser(strings.NewReader(body))}); strings.Contains(err.Error(), "request id R1") != want {
			t.Errorf("%s: %v", body, err)
		}
	}
}
