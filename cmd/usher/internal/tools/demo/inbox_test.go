package demo

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/usherhq/usher/engine/mail"
	"github.com/usherhq/usher/transport/web"
)

func TestInboxIsBoundedAndShowsTextAsText(t *testing.T) {
	in := &inbox{publicURL: "http://demo.example/"}
	for i := range inboxSize + 5 {
		m := &mail.Message{Kind: mail.GuestCode, To: "<script>@a.example", Code: fmt.Sprintf("code-%02d", i), Event: &mail.Event{Name: "<script>"}}
		if err := in.Send(t.Context(), m); err != nil {
			t.Fatal(err)
		}
	}
	for path, status := range map[string]int{"/mail": 200, "/mail/": 200, "/mail/" + in.messages()[inboxSize-1].ID: 200, "/mail/gone": 404} {
		w := httptest.NewRecorder()
		pages{web.Handler().(buyersPage), in}.ServeHTTP(w, httptest.NewRequest(http.MethodGet, path, nil))
		body := w.Body.String()
		if w.Code != status || !strings.Contains(body, "code-05") || strings.Contains(body, "code-04") || strings.Contains(body, "<script") ||
			!strings.HasPrefix(w.Header().Get("Content-Security-Policy"), "sandbox;") {
			t.Errorf("%s: %d, %v\n%s", path, w.Code, w.Header(), body)
		}
	}
}
