//go:build slow && !race

package browser

import (
	"net/http"
	"testing"

	"github.com/usherhq/usher/engine"
)

// TestBrowserInvitation joins a waiting room for invited people: with a wrong code, with one that somebody else has used, and
// with the one in the address.
func TestBrowserInvitation(t *testing.T) {
	path := findBrowser(t)
	s := openFieldWith(t, engine.Config{})
	q := &browserQueue{browserPage: openPage(t, path, s)}
	q.until(`$('#curtain').hidden`)
	a := s.must("POST", "/v1/events", "application/json", []byte(`{"venue_id":"field","event_date":"2030-03-01","chart_id":"field",`+
		`"waiting_room":{"max_active":5,"new_per_minute":6000,"invited_only":true}}`), http.StatusCreated)
	s.event = a["event_id"].(string)
	s.must("POST", "/v1/events/"+s.event+"/room/invitations", "application/json", []byte(`[{"code":"ADA-2030"},{"code":"BOB-2030"}]`), http.StatusOK)
	s.must("POST", "/v1/events/"+s.event+"/queue", "application/json", []byte(`{"holder_id":"bob","invitation":"BOB-2030"}`), http.StatusCreated)

	q.goTo("?event=" + s.event + "#invitation=ada%202030")
	q.until(`$('#queue-invitation')?.value === 'ada 2030'`)
	for _, try := range []struct{ code, shot, says string }{
		{"", "missing", "This queue is by invitation only"},
		{"ADA-2031", "unknown", "This invitation code is not valid"},
		{"bob 2030", "used", "Someone else has already used this invitation"},
	} {
		evaluate[string](q.browserPage, `$('#queue-invitation').value = `+"`"+try.code+"`")
		q.press("join")
		q.until(`$('#queue .notice.warn')?.textContent.startsWith(` + "`" + try.says + "`)")
		q.shot("invitation-" + try.shot)
	}
	evaluate[string](q.browserPage, `$('#queue-invitation').value = 'ada 2030'`)
	q.press("join")
	q.state("admitted")
	q.shot("invitation-accepted")
}
