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
			w.equal("the next page", ada.navigate("GET", "/order", "Upgrade-Insecure-Requests", "1").Body.String(), "GET /order")
			w.equal("its script", ada.call(), 200)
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
		for _, want := range []int{200, 200, 401} {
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
		w.equal("hers", ada.navigate("POST", "/paid", "Origin", bank).Code, 200)
		w.sleep(time.Minute)
		w.equal("once more", ada.navigate("POST", "/paid", "Origin", bank).Code, 401)
	})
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
