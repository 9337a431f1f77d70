package main

import (
	"bytes"
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/usherhq/usher/cmd/usher/internal/client"
)

// TestFeedOfLargeBookings: if a page is too long, the command asks for smaller pages, and prints each
// change once.
func TestFeedOfLargeBookings(t *testing.T) {
	const changes, size = 20, 1 << 20 // more than the longest answer
	srv := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		from, _ := strconv.Atoi(strings.TrimPrefix(r.URL.Query().Get("after"), "p"))
		limit, err := strconv.Atoi(r.URL.Query().Get("limit"))
		if err != nil {
			t.Error(err)
		}
		to := min(changes, from+limit)
		w.Header().Set("Content-Type", "application/json")
		fmt.Fprint(w, `{"items":[`)
		for i := from; i < to; i++ {
			fmt.Fprintf(w, `%s{"id":"msg_%d","pad":"%s"}`, strings.Repeat(",", min(1, i-from)), i, strings.Repeat("x", size))
		}
		fmt.Fprintf(w, `],"next":"p%d","more":%t}`, to, to < changes)
	}))
	defer srv.Close()
	var out, errs bytes.Buffer
	if code := run(context.Background(), []string{"feed", "--json", "--server", srv.URL}, nil, &out, &errs); code != 0 {
		t.Fatalf("exit code %d: %s", code, &errs)
	}
	lines := strings.Split(strings.TrimSpace(out.String()), "\n")
	for i, line := range lines {
		if !strings.HasPrefix(line, fmt.Sprintf(`{"id":"msg_%d",`, i)) {
			t.Fatalf("line %d is %.40s", i, line)
		}
	}
	if len(lines) != changes {
		t.Errorf("%d lines, want %d", len(lines), changes)
	}
}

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
