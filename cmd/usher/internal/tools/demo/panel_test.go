package demo

import (
	"net/http"
	"net/http/httptest"
	"testing"
)

// A page of another site cannot press the panel's buttons. This demo has not started, so its own page gets a 503.
func TestControlsAreForTheDemosOwnPage(t *testing.T) {
	for _, c := range []struct {
		host, site string
		want       int
	}{
		{"127.0.0.1:8080", "same-origin", http.StatusServiceUnavailable},
		{"localhost", "", http.StatusServiceUnavailable},
		{"[::1]:8080", "", http.StatusServiceUnavailable},
		{"127.0.0.1:8080", "cross-site", http.StatusForbidden},
		{"rebound.example:8080", "same-origin", http.StatusForbidden},
	} {
		r := httptest.NewRequest(http.MethodPost, "http://"+c.host+"/demo/nodes/leader/stop", nil)
		r.RemoteAddr = "127.0.0.1:50000"
		r.Header.Set("Sec-Fetch-Site", c.site)
		w := httptest.NewRecorder()
		onlyLocal(new(demo).panelHandler()).ServeHTTP(w, r)
		if w.Code != c.want {
			t.Errorf("%+v: got %d", c, w.Code)
		}
	}
}
