package gate

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"
)

var (
	crawler   = []string{"Accept", "text/html", "User-Agent", "Mozilla/5.0 (compatible; Googlebot/2.1)"}
	ownScript = []string{"Sec-Fetch-Mode", "cors", "Sec-Fetch-Site", "same-origin"}
	ownFrame  = []string{"Sec-Fetch-Dest", "iframe", "Sec-Fetch-Site", "same-origin", "Referer", origin + "/tickets"}
	preflight = []string{"Origin", appOrigin, "Access-Control-Request-Method", "POST", "Sec-Fetch-Mode", "cors"}
)

const appOrigin = "http://app.shop.test"

func TestSiteGetsOnlyItsOwnCookies(t *testing.T) {
	inAllModes(t, Config{Guard: []string{"/buy"}}, func(w *world) {
		ada := w.browser()
		ada.reaches("/buy")
		w.site = func(out http.ResponseWriter, r *http.Request) { fmt.Fprintf(out, "%q", r.Header["Cookie"]) }
		for _, path := range []string{"/buy", "/about"} {
			w.equal(path, ada.navigate("GET", path).Body.String(), "[]")
			const own = `cart={"a": "ü"}; usher_passport=1; bare`
			w.equal(path, ada.navigate("GET", path, "Cookie", own).Body.String(), fmt.Sprintf("[%q]", own))
		}
	})
}

func TestPageCannotReadCookiesFromAnApproval(t *testing.T) {
	inWorld(t, Config{}, func(w *world) {
		ada := w.admitted()
		for _, path := range []string{"/.usher/auth", "/.usher/nginx/check"} {
			got := httptest.NewRecorder()
			r := ada.request("GET", path, "Cookie", "session=secret", nginxHeader, "http GET / HTTP/1.1", "X-Forwarded-Method", "GET", "X-Forwarded-Uri", "/")
			w.gate.ForwardAuth().ServeHTTP(got, r)
			w.equal(path, got.Code, 200)
			w.equal(path, got.Header().Get("Cookie"), "")
		}
	})
}

func TestReadsWithoutCookiesPassWhileThereIsSpace(t *testing.T) {
	clients := map[string][]string{
		"a crawler":        crawler,
		"a feed reader":    {"Accept", "application/atom+xml", "User-Agent", "Reader"},
		"a mail's image":   {"Accept", "image/webp,*/*"},
		"a font with CORS": {"Sec-Fetch-Mode", "cors", "Sec-Fetch-Dest", "font"},
	}
	inAllModes(t, Config{}, func(w *world) {
		bot := w.browser()
		bot.frozen = true
		for name, headers := range clients {
			w.equal(name, bot.send(bot.request("GET", "/shoes", headers...)).Body.String(), "GET /shoes")
			w.equal(name+" writes", bot.send(bot.request("POST", "/shoes", headers...)).Code, 401)
		}
		w.equal("the room", w.state(), roomState{calls: 2})

		w.admitted()
		for name, headers := range clients {
			got := bot.follow("GET", "/shoes", headers...)
			if strings.Contains(headers[len(headers)-2], "User-Agent") {
				w.equal(name+" in a full room", fmt.Sprint(got.Code, got.Header()["Retry-After"]), "503 [60]")
			} else {
				w.equal(name+" in a full room", got.Code, 401)
			}
		}
		for _, path := range []string{"/.well-known/acme-challenge/a", "/site.webmanifest"} {
			bot.reaches(path)
		}
	})
}

func TestCrawlerReadsNothingThatAVisitorCouldNot(t *testing.T) {
	for name, closed := range map[string]*room{
		"paused":          {status: map[string]any{"state": "paused"}},
		"not yet open":    {status: map[string]any{"phase": "before"}},
		"behind its pace": {status: map[string]any{"waiting": 1}},
		"by invitation":   {event: map[string]any{"waiting_room": map[string]any{"invited_only": true}}},
		"over":            {event: map[string]any{"offsale_at": time.Unix(1, 0)}},
		"unavailable":     {fault: hang},
	} {
		inWorld(t, Config{}, func(w *world) {
			w.room.status = closed.status
			w.room.event = closed.event
			w.fail(closed.fault)
			bot := w.browser()
			bot.frozen = true
			w.equal(name, bot.follow("GET", "/drop", crawler...).Code, 503)
		})
	}
}

func TestCORS(t *testing.T) {
	inAllModes(t, Config{}, func(w *world) {
		w.admitted()
		stranger := w.browser()
		w.equal("a preflight", stranger.follow("OPTIONS", "/cart", preflight...).Code, 200)
		for _, header := range []string{"Cookie", "Authorization", "Content-Type", "X-HTTP-Method-Override"} {
			w.equal("with "+header, stranger.follow("OPTIONS", "/cart", append([]string{header, "a=b"}, preflight...)...).Code, 401)
		}

		refused := stranger.follow("POST", "/cart", "Origin", appOrigin, "Sec-Fetch-Mode", "cors")
		w.equal("a call", refused.Code, 401)
		for name, want := range map[string]string{"Allow-Origin": appOrigin, "Allow-Credentials": "true", "Expose-Headers": QueueHeader} {
			w.equal(name, refused.Header().Get("Access-Control-"+name), want)
		}
	})
}

func TestPreflightGetsOnlyTheSitesPermissions(t *testing.T) {
	inWorld(t, Config{Except: []string{"/open"}}, func(w *world) {
		w.admitted()
		w.site = func(out http.ResponseWriter, r *http.Request) {
			for _, name := range []string{"Access-Control-Allow-Origin", "Vary", "Set-Cookie", "Location", "Link"} {
				out.Header().Set(name, "a=b")
			}
			out.WriteHeader(http.StatusAccepted)
			fmt.Fprint(out, "the page")
		}
		got := w.browser().send(w.browser().request("OPTIONS", "/cart", preflight...))
		w.equal("the response", fmt.Sprint(got.Code, got.Header(), got.Body), "202 map[Access-Control-Allow-Origin:[a=b] Vary:[a=b]] ")
		w.equal("an open path", w.browser().send(w.browser().request("OPTIONS", "/open", preflight...)).Body.String(), "the page")
	})
}

func TestForwardAuthPassesOnlyPreflightsOfVisitorsInside(t *testing.T) {
	for _, proxy := range []string{"Caddy", "nginx"} {
		inWorld(t, Config{}, func(w *world) {
			w.mode = modes[proxy]
			from := func(address string) *httptest.ResponseRecorder {
				r := w.browser().request("OPTIONS", "/cart", preflight...)
				r.RemoteAddr = address + ":1"
				return w.browser().send(r)
			}
			const adas, strangers = "192.0.2.1", "198.51.100.9"
			w.equal("while the room has space", from(strangers).Code, 200)

			ada := w.admitted()
			for range 10 {
				w.sleep(2 * time.Minute)
				w.equal("Ada's", from(adas).Code, 200)
				ada.reaches("/")
			}
			refused := from(strangers)
			w.equal("a stranger's", refused.Code, 401)
			w.equal("the way out is named", strings.Contains(refused.Body.String(), "--pass-preflights"), true)

			w.room.status = map[string]any{"state": "paused"}
			w.sleep(time.Hour)
			w.equal("Ada's, after her turn", from(adas).Code, 401)

			w.config.PassPreflights = true
			w.useNewGate()
			w.equal("for a site that sends no page", from(strangers).Code, 200)
		})
	}
}

func TestEmptyRoomStopsNoRequestOfAPage(t *testing.T) {
	for name, c := range map[string]struct {
		method  string
		headers []string
		isNew   bool // the visitor has had no turn
	}{
		"a script":                       {"POST", ownScript, false},
		"a script over HTTP":             {"GET", []string{"Accept", "*/*", "Referer", origin + "/shoes"}, false},
		"a new visitor's script":         {"PUT", append([]string{"Origin", origin}, ownScript...), true},
		"a new visitor's form":           {"POST", []string{"Accept", "text/html", "Origin", origin}, true},
		"a form without a referrer":      {"POST", []string{"Accept", "text/html", "Origin", "null", "User-Agent", "hers"}, true},
		"a new visitor's read over HTTP": {"GET", []string{"Accept", "*/*", "Referer", origin + "/shoes"}, true},
		"a frame":                        {"GET", ownFrame, true},
		"a websocket":                    {"GET", []string{"Sec-WebSocket-Key", "a"}, false},
		"another origin's script":        {"POST", []string{"Sec-Fetch-Mode", "cors", "Origin", "http://app.shop.test"}, false},
	} {
		for isFull, want := range map[bool]int{false: 200, true: 401} {
			inAllModes(t, Config{}, func(w *world) {
				ada := w.browser()
				if !c.isNew {
					ada.reaches("/")
					w.sleep(10 * time.Minute)
				}
				if isFull {
					w.admitted()
				}
				w.equal(name, ada.follow(c.method, "/cart", c.headers...).Code, want)
			})
		}
	}
}

func TestParallelReadsOfANewPageTakeNoPlaces(t *testing.T) {
	inAllModes(t, Config{}, func(w *world) {
		ada := w.browser()
		w.equal("status", ada.send(ada.request("GET", "/cart", ownScript...)).Code, 200)
		w.equal("tickets", w.state().tickets, 0)
	})
}

func TestUploadAfterAPauseIsSentOnce(t *testing.T) {
	inAllModes(t, Config{}, func(w *world) {
		ada := w.admitted()
		w.sleep(10 * time.Minute)
		upload := []string{"Accept", "text/html", "Origin", origin, "Content-Type", "multipart/form-data; boundary=a"}
		w.equal("hers", ada.send(ada.request("POST", "/files", upload...)).Code, 200)
		bob := w.browser()
		w.equal("a new visitor's", bob.send(bob.request("POST", "/files", upload...)).Code, 307)
	})
}

func TestCrawlerWithCookiesJoinsNoQueue(t *testing.T) {
	inAllModes(t, Config{}, func(w *world) {
		w.admitted()
		w.equal("a crawler", w.browser().follow("GET", "/shoes", crawler...).Code, 503)
		w.equal("a phone", w.browser().navigate("GET", "/shoes", "User-Agent", "Mozilla/5.0 (CUBOT X30)", "Sec-Fetch-Mode", "navigate").Code, 302)
	})
}

func TestFrameGetsALinkToTheQueue(t *testing.T) {
	for want, headers := range map[string][]string{
		"/tickets":    ownFrame,
		"/buy?size=9": {"Sec-Fetch-Dest", "iframe", "Sec-Fetch-Site", "cross-site", "Referer", "http://partner.test/"},
	} {
		inAllModes(t, Config{Guard: []string{"/buy"}}, func(w *world) {
			w.browser().reaches("/buy")
			bob := w.browser()
			got := bob.navigate("GET", "/buy?size=9", headers...)
			link := got.Header().Get(QueueHeader)
			w.equal("the link", strings.Contains(got.Body.String(), `href="`+link+`" target="_top"`), true)
			w.equal("tickets", w.state().tickets, 1)
			back := bob.waits(link)
			w.sleep(7 * time.Minute)
			w.equal("the page", bob.navigate("GET", back).Body.String(), "GET "+want)
		})
	}
}

func TestCookiesInAnotherSitesFrameArePartitioned(t *testing.T) {
	inAllModes(t, Config{}, func(w *world) {
		ada := w.browser()
		ada.https = true
		for site, want := range map[string]bool{"cross-site": true, "same-origin": false} {
			ada.frozen = true
			got := ada.send(ada.request("GET", "/buy", "Sec-Fetch-Dest", "iframe", "Sec-Fetch-Site", site))
			w.equal(site, got.Result().Cookies()[0].Partitioned, want)
		}
	})
}
