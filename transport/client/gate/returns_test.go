package gate

import (
	"testing"
	"time"
)

var fromBank = []string{"Origin", bank, "Referer", bank + "/", "Sec-Fetch-Site", "cross-site"}

// awayInAFullRoom returns a visitor whose place has gone to another.
func (w *world) awayInAFullRoom(https bool) *browser {
	ada := w.browser()
	ada.https = https
	ada.reaches("/buy")
	w.sleep(10 * time.Minute)
	w.room.tickets = append(w.room.tickets, &ticket{id: "tick_other", holder: "other"})
	w.equal("inside", w.state().inside, 1)
	return ada
}

func TestReturnReachesTheSite(t *testing.T) {
	for name, c := range map[string]struct {
		https          bool
		method, target string
		headers        []string
	}{
		"a bank's form":             {true, "POST", "/paid", fromBank},
		"a bank's redirect":         {true, "GET", "/paid", fromBank},
		"a sign-in on another host": {true, "GET", "/signed-in", []string{"Sec-Fetch-Site", "same-site"}},
		"a bank's frame":            {true, "POST", "/paid", append([]string{"Sec-Fetch-Dest", "iframe"}, fromBank...)},
		"a bank's app":              {true, "GET", "/paid?order=7", []string{"Sec-Fetch-Site", "none"}},
		"a form over HTTP":          {false, "POST", "/paid", []string{"Origin", bank}},
		"a redirect over HTTP":      {false, "GET", "/paid?order=7", []string{"Upgrade-Insecure-Requests", "1"}},
	} {
		inAllModes(t, Config{}, func(w *world) {
			ada := w.awayInAFullRoom(c.https)
			w.equal(name, ada.navigate(c.method, c.target, c.headers...).Body.String(), c.method+" "+c.target)
			w.equal("its script", ada.follow("POST", "/cart").Code, 200)
			w.equal("the next page", ada.navigate("GET", "/order", "Referer", origin+"/paid").Body.String(), "GET /order")
			w.equal("tickets", w.state().tickets, 2)
			w.sleep(time.Minute)
			ada.waits("/buy")
		})
	}
}

func TestReturnIsNoWayAroundTheQueue(t *testing.T) {
	inAllModes(t, Config{}, func(w *world) {
		ada := w.awayInAFullRoom(true)
		old := ada.request("GET", "/").Header.Get("Cookie")
		w.equal("her own page's link", ada.navigate("GET", "/buy?a", "Sec-Fetch-Site", "same-origin").Code, 302)
		w.equal("a bookmark", ada.navigate("GET", "/buy", "Sec-Fetch-Site", "none").Code, 302)
		w.equal("another site's script", ada.follow("POST", "/buy", append([]string{"Sec-Fetch-Mode", "cors"}, fromBank...)...).Code, 401)
		for _, want := range []int{200, 200, 200, 401} {
			w.equal("a return", ada.navigate("POST", "/paid", fromBank...).Code, want)
			w.sleep(time.Minute)
		}

		eve := w.browser()
		eve.frozen = true
		eve.https = true
		w.equal("the old permit", eve.navigate("POST", "/paid", append([]string{"Cookie", old}, fromBank...)...).Code, 401)
		eve.frozen = false
		w.equal("a stranger", eve.navigate("POST", "/paid", fromBank...).Code, 401)
		w.equal("a stranger over HTTP", w.browser().navigate("POST", "/paid", fromBank...).Code, 401)
	})
}

func TestReturnWithoutCookiesIsOnlyForThatBrowser(t *testing.T) {
	inAllModes(t, Config{}, func(w *world) {
		ada := w.awayInAFullRoom(false)
		w.equal("another browser", ada.navigate("POST", "/paid", "Origin", bank, "User-Agent", "other").Code, 401)
		for _, want := range []int{200, 200, 200, 401} {
			w.equal("hers", ada.navigate("POST", "/paid", "Origin", bank).Code, want)
			w.sleep(time.Minute)
		}
	})
}

func TestTurnGivesReturnsToOneBrowser(t *testing.T) {
	inAllModes(t, Config{}, func(w *world) {
		eve := w.admitted()
		id := visitorCookie + "=" + string(visitorOf(eve.request("GET", "/")))
		eve.navigate("GET", "/buy", "User-Agent", "second")
		w.browser().navigate("GET", "/buy", "User-Agent", "second", "Cookie", id)
		w.equal("status", eve.navigate("POST", "/paid", "Origin", bank, "User-Agent", "second").Code, 401)
	})
}

// Sites post a bank's result to themselves, so that their own SameSite cookies are sent.
func TestReturnThroughAnOpenPage(t *testing.T) {
	for _, https := range []bool{true, false} {
		inAllModes(t, Config{Guard: []string{"/buy"}}, func(w *world) {
			ada := w.awayInAFullRoom(https)
			for range 2 * maxReturns { // open pages use up no return
				w.equal("the open page", ada.navigate("POST", "/paid", fromBank...).Code, 200)
				w.sleep(time.Minute)
			}
			w.equal("long after it", ada.navigate("POST", "/buy/confirm", "Sec-Fetch-Site", "same-origin").Code, 401)
			ada.navigate("POST", "/paid", fromBank...)
			w.equal("its form", ada.navigate("POST", "/buy/confirm", "Sec-Fetch-Site", "same-origin").Code, 200)
		})
	}
}

func TestReturnToAnEmptyRoomIsAWholeTurn(t *testing.T) {
	inAllModes(t, Config{}, func(w *world) {
		ada := w.admitted()
		w.sleep(10 * time.Minute)
		w.equal("the page", ada.navigate("GET", "/buy", fromBank...).Code, 200)
		w.browser().waits("/buy")
		w.sleep(2 * time.Minute)
		w.equal("later", ada.call(), 200)
	})
}

func TestReturnToARoomThatOnlySeemsEmpty(t *testing.T) {
	for _, method := range []string{"GET", "POST"} {
		inAllModes(t, Config{}, func(w *world) {
			ada := w.awayInAFullRoom(true)
			w.room.status = map[string]any{"in_shop": 0, "waiting": 0}
			w.equal("the page", ada.navigate(method, "/paid", fromBank...).Body.String(), method+" /paid")
		})
	}
}

func TestReturnNeedsARecentTurn(t *testing.T) {
	for away, want := range map[time.Duration]int{110 * time.Minute: 200, 2 * time.Hour: 401} {
		inAllModes(t, Config{}, func(w *world) {
			ada := w.awayInAFullRoom(true)
			w.sleep(away - 10*time.Minute)
			w.equal(away.String(), ada.navigate("POST", "/paid", fromBank...).Code, want)
		})
	}
	inAllModes(t, Config{Done: []string{"/thanks"}}, func(w *world) {
		ada := w.awayInAFullRoom(true)
		w.equal("the last page", ada.navigate("GET", "/thanks", fromBank...).Code, 200)
		w.sleep(time.Second)
		w.equal("when done", ada.navigate("POST", "/paid", fromBank...).Code, 401)
	})
}

func TestReturnNeedsNeitherUsherNorTheSameGate(t *testing.T) {
	inAllModes(t, Config{}, func(w *world) {
		ada := w.awayInAFullRoom(true)
		w.fail(hang)
		w.equal("the return", ada.navigate("POST", "/paid", fromBank...).Code, 200)
		w.useNewGate()
		w.equal("at another gate", ada.call(), 200)
	})
}

func TestTurnThatComesDuringAReturnIsUsed(t *testing.T) {
	inAllModes(t, Config{}, func(w *world) {
		ada := w.awayInAFullRoom(true)
		link := ada.waits("/buy")
		ada.navigate("POST", "/paid", fromBank...)
		w.room.size = 2
		w.equal("the page", ada.navigate("GET", link).Body.String(), "GET /buy")
		w.sleep(2 * time.Minute)
		w.equal("later", ada.call(), 200)
	})
}
