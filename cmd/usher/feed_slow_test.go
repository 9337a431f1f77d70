//go:build slow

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
