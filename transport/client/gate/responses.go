package gate

import (
	"encoding/json"
	"errors"
	"fmt"
	"html"
	"net/http"
	"strconv"
)

// QueueHeader is a header of the gate's 401. It has the address to which a script should send the browser.
const QueueHeader = "Usher-Queue"

// redirect does not use [http.Redirect], which would change the address's bytes.
func redirect(w http.ResponseWriter, r *http.Request, address string) {
	w.Header().Set("Cache-Control", "no-store")
	w.Header().Set("Location", address)
	if isRead(r) {
		w.WriteHeader(http.StatusFound)
	} else {
		w.WriteHeader(http.StatusTemporaryRedirect)
	}
}

func notFound(w http.ResponseWriter, r *http.Request) {
	w.Header().Set("Cache-Control", "no-store")
	http.NotFound(w, r)
}

// requireAdmission responds to a request that cannot wait in the queue, with an address that leads through the queue to its page.
func requireAdmission(w http.ResponseWriter, r *http.Request, target string) {
	address := originOf(r) + entranceTo(w, r, pageOf(r, target))
	w.Header().Set(QueueHeader, address)
	w.Header().Set("WWW-Authenticate", "Usher")
	switch {
	case isNavigation(r) && isRead(r): // in a frame, which the queue page forbids
		queueElsewhere.write(w, address)
		return
	case isNavigation(r):
		notAdmitted.write(w, address)
		return
	}

	// A script of any origin may read this response, which has nothing of the site.
	if origin := r.Header.Get("Origin"); origin != "" {
		w.Header().Set("Access-Control-Allow-Origin", origin)
		w.Header().Set("Access-Control-Allow-Credentials", "true")
		w.Header().Set("Access-Control-Expose-Headers", QueueHeader)
	}
	w.Header().Set("Cache-Control", "no-store")
	w.Header().Set("Content-Type", "application/problem+json")
	w.WriteHeader(notAdmitted.status)
	problem := map[string]any{"status": notAdmitted.status, "code": "admission_required", "title": notAdmitted.title, "queue_url": address}
	if isPreflight(r) {
		problem["detail"] = preflightRefused
	}
	_ = json.NewEncoder(w).Encode(problem) // fails only if the client is gone
}

type notice struct {
	status       int
	title, text  string
	retrySeconds int  // when the page reloads itself; 0: never
	keepsTab     bool // the link opens another tab
}

// Search engines drop a page after any 4xx but 429, so a client without cookies gets a 503.
var (
	notAdmitted    = notice{http.StatusUnauthorized, "Please join the queue first", "This site is busy, so your form was not sent. Continue to wait in a new tab. At your turn, reload this page to send the form.", 0, true}
	queueElsewhere = notice{http.StatusUnauthorized, "Please join the queue", "This site is busy. Continue to wait for your turn.", 0, false}
	cookiesNeeded  = notice{http.StatusServiceUnavailable, "Please allow cookies", "This site has a waiting room, which needs a cookie to keep your place.", 60, false}
	turnInUse      = notice{http.StatusForbidden, "This turn is in use", "Another browser has entered with this link. Continue there, or join the queue.", 0, false}
	tooLong        = notice{http.StatusRequestURITooLong, "This address is too long", "Enter through the start page, and then open the address again.", 0, false}
	tooManyJoins   = notice{http.StatusTooManyRequests, "Too many attempts", "There were too many attempts from you or your network. This page retries in a minute.", 60, false}
	roomClosed     = notice{http.StatusServiceUnavailable, "The waiting room is closed", "It takes no new visitors at the moment. This page retries in a minute.", 60, false}
	unavailable    = notice{http.StatusServiceUnavailable, "Please wait a moment", "The waiting room is unavailable. This page retries by itself.", 10, false}
	unlistedProxy  = notice{http.StatusServiceUnavailable, "The waiting room is not set up", "It does not trust the proxy that hides your address. The site's operator must name that proxy in --trusted-proxy.", 60, false}
)

func noticeOf(err error) notice {
	if errors.Is(err, errOutage) {
		return unavailable
	}
	switch codeOf(err) {
	case "admission_in_use":
		return turnInUse
	case "rate_limited", "network_limit":
		return tooManyJoins
	case "room_closed", "room_full", "not_on_sale":
		return roomClosed
	default:
		return unavailable
	}
}

const noticePage = `<!doctype html>
<html lang="en">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta name="color-scheme" content="light dark">
<title>%[1]s</title>
<main style="font: 1.1rem/1.5 system-ui; max-width: 32rem; margin: 15vh auto; padding: 1rem">
<h1>%[1]s</h1>
<p>%[2]s</p>
<p><a href="%[3]s" target="%[4]s">Continue</a></p>
</main>
`

func (n notice) write(w http.ResponseWriter, link string) {
	h := w.Header()
	h.Set("Cache-Control", "no-store")
	h.Set("Content-Type", "text/html; charset=utf-8")
	if n.retrySeconds > 0 {
		h.Set("Retry-After", strconv.Itoa(n.retrySeconds))
		h.Set("Refresh", strconv.Itoa(n.retrySeconds))
	}
	w.WriteHeader(n.status)
	tab := "_top"
	if n.keepsTab {
		tab = "_blank"
	}
	fmt.Fprintf(w, noticePage, n.title, n.text, html.EscapeString(link), tab)
}

const preflightRefused = "a CORS preflight was refused, because the room is full and its sender has no turn: if the site never responds to " +
	"OPTIONS with a page, start the gate with --pass-preflights, or set Config.PassPreflights"
