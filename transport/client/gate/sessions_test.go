package gate

import (
	"fmt"
	"net/http"
	"runtime"
	"strconv"
	"testing"
	"time"
)

// browses makes a request after each pause. All must pass without waiting.
func (b *browser) browses(requests int, pause time.Duration) {
	b.Helper()
	for range requests {
		b.sleep(pause)
		began := time.Now()
		b.equal("status", b.call(), 200)
		b.equal("wait", time.Since(began), time.Duration(0))
	}
}

func TestActiveVisitorStaysUntilTheSessionEnds(t *testing.T) {
	inWorld(t, Config{}, func(w *world) {
		ada := w.admitted()
		w.fail(func(http.ResponseWriter, *http.Request) bool {
			time.Sleep(time.Second)
			return false
		})
		ada.browses(1, 74*time.Second) // the last moment without a renewal
		ada.browses(1, 5*time.Minute)
		ada.browses(640, 5*time.Second)
		w.equal("inside", w.state().inside, 1)
		w.equal("fewer calls than minutes", w.state().calls < 60, true)
		w.sleep(time.Minute)
		w.equal("after an hour", ada.call(), 401)
		w.sleep(time.Minute)
		w.equal("forgotten", w.gate.sessions.permitOf("tick_0") == nil, true)
	})
}

func TestIdleVisitorIsOut(t *testing.T) {
	inWorld(t, Config{}, func(w *world) {
		ada := w.admitted()
		w.sleep(378 * time.Second)
		w.equal("inside", w.state().inside, 0)
		w.fail(hang)
		w.equal("during an outage", ada.call(), 401)
		w.fail(nil)
		w.equal("at this gate", ada.call(), 401)
		w.useNewGate()
		w.equal("at another gate", ada.call(), 401)
		ada.reaches("/buy")
		w.equal("tickets", w.state().tickets, 2)
	})
}

func TestPassWorksDuringAnOutage(t *testing.T) {
	inWorld(t, Config{}, func(w *world) {
		ada := w.admitted()
		w.fail(hang)
		ada.browses(20, time.Minute)
		w.useNewGate()
		w.equal("after a restart", ada.call(), 200)
		ada.browses(20, time.Minute)
	})
}

func TestVisitorMovesBetweenGates(t *testing.T) {
	inWorld(t, Config{}, func(w *world) {
		ada := w.admitted()
		first := w.gate
		w.useNewGate()
		ada.browses(20, time.Minute)
		w.gate = first
		w.equal("back at the first", ada.call(), 200)

		w.config.Secret = "another secret of the gate"
		w.useNewGate()
		ada.reaches("/buy")
		w.equal("tickets", w.state().tickets, 1)
	})
}

func TestDone(t *testing.T) {
	inWorld(t, Config{Done: []string{"/thanks"}}, func(w *world) {
		ada := w.admitted()
		ada.frozen = true
		image := func() int { return ada.send(ada.request("GET", "/logo.png", "Accept", "image/*")).Code }
		working := w.site
		w.site = http.NotFound
		ada.navigate("GET", "/thanks")
		w.site = working
		w.equal("after an error", ada.call(), 200)

		w.fail(hang)
		ada.reaches("/thanks")
		ada.reaches("/thanks/")
		w.equal("when done", ada.call(), 401)
		w.equal("the page's image", image(), 200)
		w.sleep(doneGrace)
		w.equal("a late image", image(), 401)
		w.equal("a late reload", ada.send(ada.request("GET", "/thanks")).Code, 302)
		w.fail(nil)
		w.sleep(5 * time.Second)
		w.equal("inside", w.state().inside, 0)

		w.useNewGate()
		ada.call()
		w.sleep(flushInterval)
		w.equal("once another gate has checked", ada.call(), 401)
	})
}

func TestDoneVisitorQueuesBehindOthers(t *testing.T) {
	inWorld(t, Config{}, func(w *world) {
		ada := w.admitted()
		w.browser().waits("/buy")
		w.sleep(time.Millisecond)
		w.site = w.gate.Done
		ada.call()
		ada.waits("/buy")
		w.equal("tickets", w.state().tickets, 3)
	})
}

func TestOnlyTheVisitorEndsATurn(t *testing.T) {
	page := []string{"Accept", "text/html", "Sec-Fetch-Mode", "navigate"}
	for name, c := range map[string]struct {
		method  string
		headers []string
		ends    bool
	}{
		"a page":               {"GET", page, true},
		"a bank's form":        {"POST", append(page, "Sec-Fetch-Site", "cross-site"), true},
		"the site's frame":     {"GET", append(page, "Sec-Fetch-Site", "same-origin", "Sec-Fetch-Dest", "iframe"), true},
		"a script's write":     {"POST", []string{"Sec-Fetch-Mode", "cors", "Sec-Fetch-Site", "same-origin"}, true},
		"a prefetch":           {"GET", append(page, "Sec-Purpose", "prefetch"), false},
		"Turbo's prefetch":     {"GET", []string{"Accept", "text/html", "X-Sec-Purpose", "prefetch"}, false},
		"a script's read":      {"GET", []string{"Sec-Fetch-Mode", "cors", "Sec-Fetch-Site", "same-origin"}, false},
		"HEAD":                 {"HEAD", page, false},
		"an image":             {"GET", []string{"Accept", "image/*"}, false},
		"another site's frame": {"GET", append(page, "Sec-Fetch-Site", "cross-site", "Sec-Fetch-Dest", "iframe"), false},
		"another site's write": {"POST", []string{"Sec-Fetch-Mode", "no-cors", "Sec-Fetch-Site", "cross-site"}, false},
	} {
		inAllModes(t, Config{Done: []string{"/?page=thanks"}}, func(w *world) {
			ada := w.admitted()
			w.equal(name, ada.send(ada.request(c.method, "/?order=7&page=thanks", c.headers...)).Code, 200)
			w.sleep(time.Second)
			w.equal(name+" ends the turn", w.state().inside == 0, c.ends)
		})
	}
}

func TestHandlerOfAPrefetchEndsNoTurn(t *testing.T) {
	inWorld(t, Config{}, func(w *world) {
		ada := w.admitted()
		w.site = w.gate.Done
		ada.send(ada.request("GET", "/thanks", "Sec-Purpose", "prefetch"))
		w.sleep(time.Second)
		w.equal("inside", w.state().inside, 1)
	})
}

func TestDepartedVisitorsLeaveNoSession(t *testing.T) {
	inAllModes(t, Config{Done: []string{"/thanks"}}, func(w *world) {
		w.admitted().reaches("/thanks")
		w.sleep(time.Second)
		w.equal("when done", len(w.gate.sessions.byTicket), 0)
		bob := w.admitted()
		w.sleep(8 * time.Minute)
		w.equal("when idle", len(w.gate.sessions.byTicket), 0)

		w.fail(hang)
		w.equal("during an outage", bob.call(), 401)
		w.fail(nil)
		calls := w.state().calls
		for range 5 {
			w.equal("afterwards", bob.call(), 401)
		}
		w.equal("calls", w.state().calls, calls+1)
		w.equal("when refused", len(w.gate.sessions.byTicket), 0)

		w.sleep(2*rememberFor + time.Minute)
		w.equal("in the end", w.gate.sessions.done.has("tick_0"), false)
	})
}

func TestRecordsAreSmallAndBounded(t *testing.T) {
	liveHeap := func() int {
		var stats runtime.MemStats
		runtime.GC()
		runtime.ReadMemStats(&stats)
		return int(stats.HeapAlloc)
	}
	before := liveHeap()
	records := newRecent()
	for i := range 2*maxRecent + 1 {
		records.note(strconv.Itoa(i))
	}
	each := (liveHeap() - before) / maxRecent
	if each > 50 || records.has("0") || !records.has(strconv.Itoa(maxRecent)) {
		t.Errorf("%d bytes each, %d and %d records", each, len(records.current), len(records.previous))
	}
}

func TestSessionsAreBounded(t *testing.T) {
	all := newSessions(nil, time.Minute)
	for i := range maxSessions + 10 {
		all.finish(&permit{Ticket: fmt.Sprint(i)})
	}
	if len(all.byTicket) != maxSessions || len(all.due) != maxSessions {
		t.Errorf("%d sessions, %d due", len(all.byTicket), len(all.due))
	}
}
