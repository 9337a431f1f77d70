package gate

import (
	"net/http"
	"strings"
	"testing"
	"time"
)

func TestReturnsByteForByte(t *testing.T) {
	targets := []string{
		"/buy?size=9&size=10&q=a%2Bb", "/buy?", "/buy?a;b=%zz&usher_token=x", "/B%75y/%2f", "//other.test/buy", `/\other.test`, "/static/../buy", "/größe",
		"/" + strings.Repeat("a", maxShortTarget-1), `/buy?q=";,\ü%23` + strings.Repeat("%2Bb", 1800), "/buy?q=" + strings.Repeat("c", 600),
	}
	inWorld(t, Config{}, func(w *world) {
		ada := w.admitted()
		bob := w.browser()
		var tabs []string
		for _, target := range targets {
			ada.reaches(target)
			tabs = append(tabs, bob.waits(target))
		}
		w.equal("tickets", w.state().tickets, 2)
		w.sleep(7 * time.Minute)
		for i, back := range tabs {
			w.equal("the page", bob.navigate("GET", back).Body.String(), "GET "+targets[i])
		}
		w.equal("too long", w.browser().navigate("GET", "/"+strings.Repeat("a", 8000)).Code, 414)
	})
}

func TestNoOpenRedirect(t *testing.T) {
	inWorld(t, Config{}, func(w *world) {
		ada := w.admitted()
		for _, target := range []string{"https://other.test/", "@other.test", ".other.test", "/\r\nA: b", ""} {
			got := ada.send(ada.request("GET", enterPath+"?to="+encoding.EncodeToString([]byte(target))))
			w.equal(target, got.Header().Get("Location"), origin+"/")
		}
	})
}

func TestCrawlerTakesNoPlace(t *testing.T) {
	inWorld(t, Config{FailOpen: true}, func(w *world) {
		crawler := w.browser()
		crawler.frozen = true
		w.equal("a page", crawler.navigate("GET", "/buy").Code, 503)
		w.equal("an entrance", crawler.navigate("GET", enterPath).Code, 503)
		crawler.reaches("/robots.txt")
		w.equal("calls", w.state().calls, 0)
	})
}

func TestLinkAdmitsOnlyItsBrowser(t *testing.T) {
	inWorld(t, Config{}, func(w *world) {
		w.admitted()
		bob := w.browser()
		link := bob.waits("/buy")
		w.sleep(7 * time.Minute)
		eve := w.browser()
		eve.waits(link)
		eve.waits(link) // now with a cookie of her own
		w.equal("Bob's page", bob.navigate("GET", link).Body.String(), "GET /buy")
		w.equal("as a guest", eve.navigate("GET", asGuests(link)).Code, 403)
	})
}

// asGuests edits a link, so that its token seems to be a guest's.
func asGuests(link string) string { return strings.Replace(link, "&"+ticketMark+"=", "&edited=", 1) }

// In another browser, the queue page lacks the gate's ticket, and joins as a guest.
func TestCopiedQueueAddressWaitsOnce(t *testing.T) {
	inAllModes(t, Config{}, func(w *world) {
		w.admitted()
		back, _, _ := strings.Cut(w.browser().waits("/buy?size=9"), "&usher_ticket")
		w.room.tickets = append(w.room.tickets, &ticket{id: "tick_copy", holder: "guest"})
		w.room.size = 3
		w.equal("the page", w.browser().navigate("GET", withTurn(back, "tick_copy")).Body.String(), "GET /buy?size=9")
		w.equal("tickets", w.state().tickets, 3)
	})
}

func TestCancelledRoomOpensOnlyAGateThatFailsOpen(t *testing.T) {
	for status, want := range map[string]int{"cancelled": 200, "ended": 503} {
		inWorld(t, Config{FailOpen: true}, func(w *world) {
			w.room.event = map[string]any{"status": status}
			w.fail(func(out http.ResponseWriter, r *http.Request) bool {
				return strings.HasSuffix(r.URL.Path, "/queue") && refuse(409, "not_on_sale", "")(out, r)
			})
			w.equal(status, w.browser().navigate("GET", "/buy").Code, want)
		})
	}
}

func TestChecksAreLeftToThePage(t *testing.T) {
	for _, code := range []string{"check_required", "invitation_required", "confirmation_required"} {
		inWorld(t, Config{FailOpen: true}, func(w *world) {
			w.room.tickets = []*ticket{{id: "tick_guest", holder: "guest"}}
			w.fail(func(out http.ResponseWriter, r *http.Request) bool {
				return strings.HasSuffix(r.URL.Path, "/queue") && refuse(403, code, "")(out, r)
			})
			ada := w.browser()
			w.equal(code, ada.navigate("GET", ada.waits("/buy")+"tick_guest").Body.String(), "GET /buy")
		})
	}
}

func TestVisitorWhoBeganAtTheQueuePage(t *testing.T) {
	inWorld(t, Config{}, func(w *world) {
		w.room.tickets = []*ticket{{id: "tick_guest", holder: "guest"}}
		const link = Prefix + "?usher_token=tick_guest"
		w.equal("the page", w.browser().navigate("GET", link).Body.String(), "GET /")
		w.equal("a second browser", w.browser().navigate("GET", link).Code, 403)
	})
}

func TestScriptsGetTheQueuesAddress(t *testing.T) {
	inWorld(t, Config{}, func(w *world) {
		w.admitted()
		ada := w.browser()
		var address string
		for _, r := range []*http.Request{
			ada.request("POST", "/cart"),
			ada.request("POST", "/cart", "Accept", "text/html"),
			ada.request("GET", "/cart", "Accept", "*/*"),
			ada.request("GET", "/cart", "Accept", "application/json"),
			ada.request("GET", "/cart", "Accept", "text/html", "Sec-Fetch-Mode", "cors"),
			ada.request("GET", "/cart", "Sec-Fetch-Mode", "navigate", "Sec-Purpose", "prefetch"),
		} {
			r.Header.Set("Referer", origin+"/shoes?size=9")
			got := ada.send(r)
			address = got.Header().Get(QueueHeader)
			w.equal("status", got.Code, 401)
			w.equal("the body has the address", strings.Contains(got.Body.String(), address), true)
		}
		w.equal("tickets", w.state().tickets, 1)
		w.sleep(7 * time.Minute)
		w.equal("the page", ada.navigate("GET", address).Body.String(), "GET /shoes?size=9")
	})
}

func TestFormSurvivesAPause(t *testing.T) {
	inWorld(t, Config{}, func(w *world) {
		ada := w.admitted()
		w.sleep(10 * time.Minute)
		w.equal("with space", ada.navigate("POST", "/pay").Body.String(), "POST /pay")
		w.sleep(10 * time.Minute)
		w.admitted()
		refused := ada.navigate("POST", "/pay")
		w.equal("without space", refused.Code, 401)
		w.equal("the form's tab stays", strings.Contains(refused.Body.String(), `target="_blank"`), true)
	})
}

func TestOnlyOutagesOpenTheGate(t *testing.T) {
	for name, c := range map[string]struct {
		fault        func(http.ResponseWriter, *http.Request) bool
		closed, open int
	}{
		"timeout":       {hang, 503, 200},
		"proxy's 502":   {refuse(502, "", ""), 503, 200},
		"proxy's 429":   {refuse(429, "", ""), 503, 200},
		"key's limit":   {refuse(429, "rate_limited", "key-calls: …"), 503, 200},
		"holder's":      {refuse(429, "rate_limited", "holder-joins: …"), 429, 429},
		"address's":     {refuse(429, "rate_limited", "address-joins: …"), 429, 429},
		"network's":     {refuse(429, "network_limit", ""), 429, 429},
		"closed room":   {refuse(409, "room_closed", ""), 503, 503},
		"deleted event": {refuse(404, "unknown_event", ""), 503, 200},
		"a forged host": {refuse(400, "bad_request", ""), 503, 503},
	} {
		for failOpen, want := range map[bool]int{false: c.closed, true: c.open} {
			inWorld(t, Config{FailOpen: failOpen}, func(w *world) {
				w.fail(c.fault)
				w.equal(name, w.browser().navigate("GET", "/buy").Code, want)
			})
		}
	}
}

func TestProvisionalPassEndsWithTheOutage(t *testing.T) {
	inWorld(t, Config{FailOpen: true}, func(w *world) {
		w.fail(refuse(503, "", ""))
		ada := w.admitted()
		w.sleep(10 * time.Minute)
		w.equal("during the outage", ada.call(), 200)
		w.fail(nil)
		w.admitted()
		ada.waits("/buy")
	})
}

func TestForgedPasses(t *testing.T) {
	inWorld(t, Config{}, func(w *world) {
		ada := w.admitted()
		genuine := cookieValue(ada.request("GET", "/"), permitCookie)
		eve := w.browser()
		for i := range genuine {
			for _, forged := range []string{genuine[:i], genuine[:i] + "~" + genuine[i+1:]} {
				w.equal(forged, eve.send(eve.request("POST", "/", "Cookie", permitCookie+"="+forged)).Code, 401)
			}
		}
		w.config.EventID = "other:2030-01-01"
		w.useNewGate()
		w.equal("at another room", ada.call(), 401)
	})
}

func TestCookiesOverHTTPS(t *testing.T) {
	inWorld(t, Config{}, func(w *world) {
		ada := w.browser()
		got := ada.send(ada.request("GET", "/", "X-Forwarded-Proto", "https")).Header()
		_, attributes, _ := strings.Cut(got.Get("Set-Cookie"), "; ")
		w.equal("attributes", attributes, "Path=/; Domain=shop.test; Max-Age=604800; HttpOnly; Secure; SameSite=None")
		w.equal("redirect", got.Get("Location"), "https://shop.test/.usher/enter?to=Lw&new")
	})
}

func TestUsedLinkCostsNoPlace(t *testing.T) {
	inWorld(t, Config{}, func(w *world) {
		w.room.tickets = []*ticket{{id: "tick_guest", holder: "guest"}}
		const link = Prefix + "?usher_token=tick_guest"
		w.browser().navigate("GET", link)
		bob := w.browser()
		before := bob.waits("/buy")
		w.equal("a friend's link", bob.navigate("GET", link).Code, 403)
		w.equal("Bob's place", bob.waits("/buy"), before)
	})
}

func TestVisitorWhoseTurnWasTakenCanQueueAgain(t *testing.T) {
	inWorld(t, Config{}, func(w *world) {
		w.admitted()
		bob := w.browser()
		link := bob.waits("/buy")
		w.sleep(7 * time.Minute)
		w.browser().navigate("GET", asGuests(link))
		w.equal("Bob's link", bob.navigate("GET", link).Code, 403)
		bob.waits("/buy")
	})
}

func TestPagesOfOtherClients(t *testing.T) {
	for client, headers := range map[string][]string{
		"Go, after a redirect": {"Referer", origin + "/buy"},
		"a service worker":     {"Accept", "text/html,*/*;q=0.8", "Sec-Fetch-Mode", "same-origin"},
	} {
		inWorld(t, Config{}, func(w *world) {
			ada := w.browser()
			address := "/buy"
			for _, want := range []int{302, 302, 200} {
				got := ada.send(ada.request("GET", address, headers...))
				w.equal(client, got.Code, want)
				address = strings.TrimPrefix(got.Header().Get("Location"), origin)
			}
		})
	}
}

// Usher gives the queue page no admission token for a ticket that the gate has got.
func TestLinkWithOnlyATicketAdmitsItsHolder(t *testing.T) {
	inAllModes(t, Config{}, func(w *world) {
		w.admitted()
		bob := w.browser()
		link, _, _ := strings.Cut(bob.waits("/buy"), "&"+tokenParam)
		w.sleep(7 * time.Minute)
		w.browser().waits(link)

		w.fail(func(out http.ResponseWriter, r *http.Request) bool {
			return strings.HasSuffix(r.URL.Path, "/queue") && refuse(429, "rate_limited", "")(out, r)
		})
		w.equal("the page", bob.navigate("GET", link).Body.String(), "GET /buy")
	})
}
