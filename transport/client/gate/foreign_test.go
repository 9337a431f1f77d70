package gate

import (
	"net/http"
	"testing"
)

func TestSuccessOfAProxyAdmitsNobody(t *testing.T) {
	inWorld(t, Config{}, func(w *world) {
		w.admitted()
		eve := w.browser()
		turn := eve.waits("/buy")
		w.fail(func(to http.ResponseWriter, _ *http.Request) bool {
			respond(to, map[string]string{"status": "ok"})
			return true
		})
		w.equal("with a token that nobody has verified", eve.navigate("GET", turn).Code, http.StatusServiceUnavailable)
		w.equal("a new visitor", w.browser().navigate("GET", "/buy").Code, http.StatusServiceUnavailable)
	})
}
