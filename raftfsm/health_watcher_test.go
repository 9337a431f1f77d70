package raftfsm

import (
	"bytes"
	"errors"
	"log/slog"
	"strings"
	"testing"
	"time"
)

// logged is a Watcher whose log the test reads.
type logged struct {
	*healthWatcher
	out bytes.Buffer
	now time.Time
}

func newLogged() *logged {
	w := &logged{now: time.Date(2027, 5, 1, 0, 0, 0, 0, time.UTC)}
	w.healthWatcher = newHealthWatcher(slog.New(slog.NewTextHandler(&w.out, &slog.HandlerOptions{ReplaceAttr: func(_ []string, a slog.Attr) slog.Attr {
		if a.Key == slog.TimeKey {
			return slog.Attr{}
		}
		return a
	}})))
	return w
}

// said runs Update for a number of rounds, one second apart, and returns what was logged.
func (w *logged) said(looks int, answers map[string]healthResponse, leaderless ...int) string {
	w.out.Reset()
	for range looks {
		w.now = w.now.Add(time.Second)
		w.Update(w.now, answers, leaderless)
	}
	return w.out.String()
}

func wantSaid(t *testing.T, when, got string, want ...string) {
	t.Helper()
	lines := strings.Split(strings.TrimSuffix(got, "\n"), "\n")
	if got == "" {
		lines = nil
	}
	if len(lines) != len(want) {
		t.Fatalf("%s: %d lines, want %d:\n%s", when, len(lines), len(want), got)
	}
	for i := range want {
		for _, piece := range strings.Split(want[i], "…") {
			if !strings.Contains(lines[i], piece) {
				t.Errorf("%s: %s\nlacks %s", when, lines[i], piece)
			}
		}
	}
}

func TestNodeThatIsAwayIsOneLine(t *testing.T) {
	w := newLogged()
	up := healthResponse{}
	gone := healthResponse{Err: errors.New("connection refused")}
	wantSaid(t, "all is well", w.said(100, map[string]healthResponse{"n1": up, "n2": up, "n3": up}))
	wantSaid(t, "a quick restart", w.said(confirmRounds-1, map[string]healthResponse{"n1": up, "n2": gone, "n3": up})+w.said(1, map[string]healthResponse{"n1": up, "n2": up, "n3": up}))
	wantSaid(t, "n2 is away", w.said(3600, map[string]healthResponse{"n1": up, "n2": gone, "n3": up}),
		`level=WARN msg="usher: a node is unreachable" peer=n2 since=2027-05-01T…err="connection refused"`)
	wantSaid(t, "n3 is removed, n2 is back", w.said(100, map[string]healthResponse{"n1": up, "n2": up}),
		`level=INFO msg="usher: a node is reachable again" peer=n2 after=59m58s`)
}

func TestGroupsWithoutLeaderAreOneLine(t *testing.T) {
	w := newLogged()
	wantSaid(t, "an election", w.said(confirmRounds-1, nil, 0, 2)+w.said(1, nil))
	wantSaid(t, "none for long", w.said(confirmRounds, nil, 0, 2)+w.said(100, nil, 0, 1, 2), "level=ERROR…have no leader…[0 2]")
	wantSaid(t, "nearly all have one", w.said(100, nil, 1))
	wantSaid(t, "all have one", w.said(100, nil), "level=INFO…all groups have a leader again")
}

// A replica that installs a snapshot hears of no leader meanwhile.
func TestGroupThatAnotherNodeLeadsIsNotLeaderless(t *testing.T) {
	w := newLogged()
	others := map[string]healthResponse{"n1": {Report: healthReport{Leads: []int{1}}}, "n2": {Report: healthReport{Leads: []int{2}}}}
	wantSaid(t, "during an install", w.said(100, others, 1, 2))
	wantSaid(t, "nobody leads group 3", w.said(100, others, 1, 3), "level=ERROR…have no leader…groups=[3]")
}

func TestEndsOfCertificates(t *testing.T) {
	w := newLogged()
	const day = 24 * time.Hour
	start := w.now
	with := func(n2 time.Duration) map[string]healthResponse {
		long := &Certificate{NotAfter: start.Add(300 * day), CANotAfter: start.Add(3000 * day)}
		return map[string]healthResponse{
			"n1": {Report: healthReport{Certificate: long}}, "n3": {},
			"n2": {Report: healthReport{Certificate: &Certificate{NotAfter: start.Add(n2), CANotAfter: start.Add(3000 * day)}}},
		}
	}
	wantSaid(t, "long before", w.said(100, with(20*day)))
	w.now = start.Add(6*day + time.Second)
	wantSaid(t, "14 days before", w.said(1000, with(20*day)), "level=WARN…expire soon…n2: 2027-05-21T00:00:00Z")
	w.now = start.Add(7*day + time.Minute)
	wantSaid(t, "a day later", w.said(1000, with(20*day)), "level=WARN…expire soon")
	w.now = start.Add(18*day + time.Second)
	wantSaid(t, "2 days before", w.said(1000, with(20*day)), "level=ERROR…within two days")
	w.now = start.Add(20*day + time.Second)
	wantSaid(t, "at the end", w.said(1000, with(20*day)), "level=ERROR…have expired")
	wantSaid(t, "renewed", w.said(1000, with(400*day)))
	both := with(400 * day)
	both["n1"] = healthResponse{Report: healthReport{Certificate: &Certificate{NotAfter: start.Add(300 * day), CANotAfter: w.now.Add(day)}}}
	wantSaid(t, "a CA ends", w.said(1000, both), "level=ERROR…the CA of n1")
}
