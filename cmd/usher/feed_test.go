package main

import (
	"bytes"
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/usherhq/usher/cmd/usher/internal/client"
)

// TestFeedEndsAtATooLongChange: no retry makes a single change shorter, so usher feed --follow fails instead of asking forever.
func TestFeedEndsAtATooLongChange(t *testing.T) {
	srv := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		fmt.Fprintf(w, `{"items":[{"pad":"%s"}],"next":"p1"}`, strings.Repeat("x", client.MaxResponse))
	}))
	defer srv.Close()
	ctx, cancel := context.WithTimeout(t.Context(), 20*time.Second)
	defer cancel()
	var out, errs bytes.Buffer
	code := run(ctx, []string{"feed", "--follow", "--server", srv.URL, "--after", "p0"}, nil, &out, &errs)
	if lines := strings.Count(errs.String(), "\n"); code != exitFailed || ctx.Err() != nil || lines != 2 {
		t.Errorf("exit code %d, %v: %s", code, ctx.Err(), &errs)
	}
}
