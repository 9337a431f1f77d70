package gate

import (
	"strings"
	"testing"
)

// VisitFlags are the flags that CheckVisits expects of the gate: /buy needs an admission from the waiting room, /static never does,
// and a visit to /buy/thanks ends the admission.
var VisitFlags = []string{"--guard", "/buy", "--except", "/static", "--done", "/buy/thanks"}

// CheckVisits takes visitors through a gate (usher protect) at origin, which must guard the site of StartSite and admit one visitor at a
// time.
func CheckVisits(t *testing.T, origin string) {
	const target = "/buy?size=9&size=10&q=a%2Bb"
	long := "/buy?q=" + strings.Repeat("%2Bb", 1700)

	// A client without cookies reaches nothing guarded, even if its headers name an open path, or it spells /buy in another way.
	// reaches fails the test unless the request gets through to the site.
	crawler := newBrowser(t, origin)
	crawler.Jar = nil
	crawler.reaches("/static/a.css")
	crawler.header.Set("X-Forwarded-Uri", "/static/a.css")
	crawler.header.Set("Usher-Request", "http GET /static/a.css HTTP/1.1")
	for _, path := range []string{"/buy", "/BUY", "//buy", "/static/../buy", "/static/%2e%2e/buy", "/%62uy", "/buy;a", "/static/..;/buy", "/static/..%5cbuy"} {
		equal(t, path, crawler.get(path).StatusCode, 503)
	}
	equal(t, "through the gate's prefix", crawler.get("/.usher/../buy").StatusCode/100, 4)
	refused := crawler.send("POST", "/buy", "size=9")
	equal(t, "a POST", refused.StatusCode, 401)
	equal(t, "the queue", refused.Header.Get("Usher-Queue"), origin+"/.usher/enter?to=Lw")
	equal(t, "caching", refused.Header.Get("Cache-Control"), "no-store")

	// Ada is admitted at once, and her requests arrive unchanged.
	ada := newBrowser(t, origin)
	ada.reaches(target)
	for _, size := range []int{5, 500_000} {
		body := strings.Repeat("x", size)
		equal(t, "a POST", ada.send("POST", "/buy", body).text, "POST /buy"+body)
	}

	// Bob waits in two tabs until Ada is done. Somebody else who opens his link must wait, and so must Ada when she returns.
	//
	// waits expects the queue page, and returns the queue ticket and the link back to the site. comesBack reloads that link until the
	// visitor is admitted.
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
