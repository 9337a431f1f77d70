package gate

import (
	"bufio"
	"net/http"
	"os/exec"
	"strings"
	"testing"

	"github.com/gorilla/websocket"

	"github.com/usherhq/usher/proptest/process"
)

// Front starts the site of StartSite, a gate with these flags, and any proxy. It returns the origin for visitors.
type Front func(t *testing.T, flags ...string) (origin string)

// Flags guard /buy, and admit one visitor at a time.
var Flags = []string{"--guard", "/buy", "--except", "/static", "--except", "/buy?route=callback", "--done", "/buy/thanks", "--max-active", "1"}

func CheckAll(t *testing.T, start Front) {
	for name, run := range map[string]func(*testing.T, string){
		"visits": checkVisits, "harmless": checkHarmless, "hosts": checkHosts, "streams": checkStreams,
	} {
		t.Run(name, func(t *testing.T) { run(t, start(t, Flags...)) })
	}
	t.Run("return", func(t *testing.T) { checkReturn(t, start(t, append([]string{"--idle", "1s"}, Flags...)...)) })
}

func Check(t *testing.T, args ...string) (report string, passed bool) {
	out, err := exec.CommandContext(t.Context(), process.Binary(t), append([]string{"protect", "check"}, args...)...).CombinedOutput()
	return strings.Join(strings.Fields(string(out)), " "), err == nil
}

// checkHarmless has the clients that are no visitors, and the requests that a visitor does not mean.
func checkHarmless(t *testing.T, origin string) {
	report, passed := Check(t, origin, "/buy", "/about")
	equal(t, report, passed && strings.HasSuffix(report, "/buy guarded /about open, as --guard and --except say"), true)
	crawler := newBrowser(t, origin).withoutCookies().with("User-Agent", "Mozilla/5.0 (compatible; bingbot/2.0)")
	crawler.reaches("/buy")

	// Neither has taken Ada's place. The site gets only its own cookies.
	ada := newBrowser(t, origin)
	ada.reaches("/buy")
	equal(t, "no cookies", ada.headersAtSite("GET")["Cookie"] == nil, true)
	equal(t, "the site's cookies", ada.with("Cookie", "a=1; b=2").headersAtSite("GET").Get("Cookie"), "a=1; b=2")
	upgrade := ada.with("Connection", "Upgrade", "Upgrade", "h2c", "Http2-Settings", "AAMAAABk").headersAtSite("GET")
	equal(t, "a tunnel with HTTP/2", upgrade.Get("Upgrade") != "" && upgrade["Http2-Settings"] != nil, false)

	ada.with("Sec-Purpose", "prefetch").reaches("/buy/thanks")
	ada.with("Sec-Fetch-Mode", "no-cors", "Sec-Fetch-Dest", "image", "Sec-Fetch-Site", "cross-site").reaches("/buy/thanks")
	ada.with("Accept", "application/json").reaches("/buy")

	busy := crawler.get("/buy")
	equal(t, "a crawler", busy.Status+" "+busy.Header.Get("Retry-After"), "503 Service Unavailable 60")
	provider := newBrowser(t, origin).withoutCookies().with("Accept", "*/*")
	equal(t, "a callback", provider.send("POST", "/buy?order=7&route=callback", " paid").text, "POST /buy?order=7&route=callback paid")
	equal(t, "a second route", provider.send("POST", "/buy?route=callback&route=pay", "").StatusCode, 401)
	script := provider.with("Origin", "http://app.shop.test", "Sec-Fetch-Mode", "cors")
	preflight := script.with("Access-Control-Request-Method", "POST")
	equal(t, "a preflight of Ada's browser", preflight.send("OPTIONS", "/buy", "").StatusCode, 200)
	equal(t, "a stranger's preflight", strings.Contains(preflight.with("User-Agent", "other").send("OPTIONS", "/buy", "").text, "OPTIONS /buy"), false)
	equal(t, "who can read the 401", script.get("/buy").Header.Get("Access-Control-Allow-Origin"), "http://app.shop.test")
	frame := newBrowser(t, origin).with("Sec-Fetch-Dest", "iframe").get("/buy")
	equal(t, "a frame", strings.Contains(frame.text, `target="_top"`), true)
	report, passed = Check(t, origin)
	equal(t, report, passed, true)
}

func checkHosts(t *testing.T, origin string) {
	got := newBrowser(t, origin).at("shop.test").get("/buy/www")
	equal(t, "the page", got.Request.URL.Hostname()+" "+got.text, "www.shop.test GET /buy")
}

func checkReturn(t *testing.T, origin string) {
	ada := newBrowser(t, origin)
	ada.reaches("/buy")
	bob := newBrowser(t, origin)
	bob.comesBack("/buy", "/buy")
	stays := bob.with("Accept", "application/json")

	// A browser sends no cookies with another site's form over plain HTTP.
	fromBank := []string{"Origin", "https://bank.test", "Referer", "https://bank.test/"}
	eve := newBrowser(t, origin).with("User-Agent", "another browser")
	equal(t, "a stranger's form", eve.with(fromBank...).send("POST", "/buy/paid", " 7").StatusCode, 401)
	equal(t, "without cookies", ada.withoutCookies().with(fromBank...).send("POST", "/buy/paid", " 7").text, "POST /buy/paid 7")
	stays.reaches("/buy")
	equal(t, "with cookies", ada.with(fromBank...).send("POST", "/buy/paid", " 7").text, "POST /buy/paid 7")
	ada.with("Accept", "application/json").reaches("/buy/order")
}

func checkStreams(t *testing.T, origin string) {
	ada := newBrowser(t, origin)
	ada.reaches("/buy")
	stream, err := ada.Get(origin + "/stream")
	check(t, err)
	defer stream.Body.Close()
	line, err := bufio.NewReader(stream.Body).ReadString('\n')
	check(t, err)
	equal(t, "the stream", line, "begun\n")

	address := "ws://" + process.HostOf(origin)
	_, refused, err := new(websocket.Dialer).Dial(address+"/buy/socket", nil)
	equal(t, "a stranger's websocket", err, websocket.ErrBadHandshake)
	equal(t, "its status", refused.StatusCode, http.StatusUnauthorized)
	socket, _, err := (&websocket.Dialer{Jar: ada.Jar}).Dial(address+"/buy/socket", nil)
	check(t, err)
	defer socket.Close()
	check(t, socket.WriteJSON("Ada"))
	check(t, socket.ReadJSON(&line))
	equal(t, "the websocket", line, "hello Ada")
}

func checkVisits(t *testing.T, origin string) {
	const target = "/buy?size=9&size=10&q=a%2Bb"
	long := "/buy?q=" + strings.Repeat("%2Bb", 1700)

	// A client without cookies reaches nothing guarded, even if its headers name an open path, or it spells /buy in another way.
	crawler := newBrowser(t, origin).withoutCookies()
	crawler.reaches("/static/a.css")
	crawler.header.Set("X-Forwarded-Uri", "/static/a.css")
	crawler.header.Set("Usher-Request", "http GET /static/a.css HTTP/1.1")
	for _, path := range []string{"/buy", "/BUY", "//buy", "/static/../buy", "/static/%2e%2e/buy", "/%62uy", "/buy;a", "/static/..;/buy", "/static/..%5cbuy"} {
		equal(t, path, crawler.get(path).StatusCode, 503)
	}
	equal(t, "through the gate's prefix", crawler.get("/.usher/../buy").StatusCode >= 400, true)
	refused := crawler.send("POST", "/buy", "size=9")
	equal(t, "a POST", refused.StatusCode, 401)
	equal(t, "the queue", refused.Header.Get("Usher-Queue"), origin+"/.usher/enter?to=Lw")
	equal(t, "caching", refused.Header.Get("Cache-Control"), "no-store")

	ada := newBrowser(t, origin)
	ada.reaches(target)
	for _, size := range []int{5, 500_000} {
		body := strings.Repeat("x", size)
		equal(t, "a POST", ada.send("POST", "/buy", body).text, "POST /buy"+body)
	}

	// Bob waits in two tabs until Ada is done. Somebody else who opens his link must wait, and so must Ada when she returns.
	bob := newBrowser(t, origin)
	ticket, back := bob.waits(target)
	again, backToLong := bob.waits(long)
	equal(t, "the second tab's ticket", again, ticket)
	ada.reaches("/buy/thanks")
	bob.comesBack(back, target)
	bob.comesBack(backToLong, long)
	newBrowser(t, origin).waits(back)
	ada.waits(target)
}
