//go:build slow

package transport

import (
	"fmt"
	"slices"
	"strings"
	"testing"
)

// TestWhoMayCall makes every call of the description for each caller. Callers with permission must succeed and have an effect,
// and for the others nothing may change.
func TestWhoMayCall(t *testing.T) {
	t.Parallel()
	checkRights(t, "http")
}

// TestWhoMayCallInOtherWays is TestWhoMayCall for the API-only listener, batches and websockets.
func TestWhoMayCallInOtherWays(t *testing.T) {
	t.Parallel()
	checkRights(t, "api", "batch", "socket")
}

func checkRights(t *testing.T, through ...string) {
	w := newRightsWorldOf(t, 24_000)
	ways := map[string]func(h string, method string, r asked) reply{
		"http":   w.overHTTP,
		"api":    w.overAPIPort,
		"batch":  w.inBatch,
		"socket": w.overSocket,
	}
	for _, row := range rights {
		want := strings.Fields(row.want)
		if len(want) != len(rightsColumns) {
			t.Fatalf("%s %s has %d columns", row.call, row.about, len(want))
		}
		method, _, _ := strings.Cut(row.call, " ")
		for _, way := range through {
			send := ways[way]
			if row.only != "" && !slices.Contains(strings.Fields(row.only), way) {
				continue
			}
			for _, c := range w.callers {
				if c.column == "wrong" && (way == "batch" || way == "socket") {
					continue // it is rejected before the call is read: see their own rows
				}
				w.nextHolder()
				r := row.ask(w)
				before := w.state()
				got := send(c.header(w.holder), method, r)
				changed := w.state() != before
				status, list := strings.CutSuffix(want[slices.Index(rightsColumns, c.column)], "-")
				name := fmt.Sprintf("%s %s %s for %s (%s)", way, row.call, row.about, c.name, c.column)
				if fmt.Sprint(got.status) != status {
					t.Errorf("%s: %d, want %s: %.300s", name, got.status, status, got.body)
					continue
				}
				if changes := got.status < 300 && method != "GET" && !row.idle && !strings.Contains("POST /v1/batch POST /v1/admissions POST /v1/webhooks/{method}", row.call); changed != changes {
					t.Errorf("%s: %d, and something changed: %v", name, got.status, changed)
				}
				if got.status < 300 && method != "GET" && w.isAudited(method+" "+r.path) != row.needsOperator() {
					t.Errorf("%s: it is in the audit: %v", name, !row.needsOperator())
				}
				if r.shows != "" && got.status == 200 && strings.Contains(string(got.body), r.shows) == list {
					t.Errorf("%s: the list has the object: %v\n%.300s", name, !list, got.body)
				}
				if method == "GET" && way == "http" && got.status != 101 {
					if head := w.overHTTP(c.header(w.holder), "HEAD", r).status; head != got.status {
						t.Errorf("%s: HEAD gets %d", name, head)
					}
				}
			}
		}
	}
	w.h.awaitIdleBudget()
}
