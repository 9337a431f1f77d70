package transport_test

import (
	"bytes"
	"errors"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/gorilla/websocket"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/transport"
	"github.com/usherhq/usher/transport/gateway"
)

// TestRestoredClusterWins has a gateway whose upstreams are the restored cluster and, behind another gateway, the old one. It has never
// seen either before, and the restored one comes up later.
func TestRestoredClusterWins(t *testing.T) {
	serve := func(s interface {
		Handler() http.Handler
		Close()
	}, err error) *httptest.Server {
		if err != nil {
			t.Fatal(err)
		}
		app := httptest.NewUnstartedServer(s.Handler())
		t.Cleanup(func() { s.Close(); app.Close() })
		return app
	}
	url := func(s *httptest.Server) string { return "http://" + s.Listener.Addr().String() }
	old := enginetest.Open(t)
	event := enginetest.Hall(t, old)
	var file bytes.Buffer
	cfg := engine.Config{Dir: t.TempDir()}
	err := old.Backup(t.Context(), &file)
	if err == nil {
		_, err = engine.Restore(t.Context(), bytes.NewReader(file.Bytes()), cfg.Dir, engine.RestoreOptions{Replace: true})
	}
	if err != nil {
		t.Fatal(err)
	}
	restored := enginetest.OpenOnDisk(t, enginetest.WithConfig(cfg))
	oldNode, newNode := serve(transport.New(transport.Config{Engine: transport.View(old)})), serve(transport.New(transport.Config{Engine: transport.View(restored)}))
	oldNode.Start()
	inner := serve(gateway.New(gateway.Config{Upstreams: []string{url(oldNode)}}))
	inner.Start()
	grants := func(at *httptest.Server, seat string) func() bool {
		return func() bool {
			w := httptest.NewRecorder()
			claim := `{"event_id":"` + event + `","seat_ids":["` + seat + `"],"holder_id":"ada"}`
			at.Config.Handler.ServeHTTP(w, localRequest("POST", "/v1/reservations", strings.NewReader(claim)))
			return w.Code == http.StatusCreated
		}
	}
	enginetest.Eventually(t, "the inner gateway's link", grants(inner, "A-2"))
	outer := serve(gateway.New(gateway.Config{Upstreams: []string{url(inner), url(newNode)}}))
	enginetest.Eventually(t, "a hold of the old cluster", grants(outer, "A-1"))
	page, _, err := websocket.DefaultDialer.Dial("ws://"+oldNode.Listener.Addr().String()+"/v1/live", nil)
	if err != nil {
		t.Fatal(err)
	}
	defer page.Close()
	subscribe := map[string]any{"id": 1, "subscribe": map[string]any{"event_id": event}}
	err = errors.Join(page.SetReadDeadline(time.Now().Add(time.Minute)), page.WriteJSON(subscribe), page.ReadJSON(new(any)))

	newNode.Start()
	enginetest.Eventually(t, "the old cluster to stop", func() bool { return errors.Is(old.Ready(), engine.ErrOtherCluster) })
	enginetest.Eventually(t, "a hold of the restored cluster", grants(outer, "A-1"))
	for err == nil {
		_, _, err = page.ReadMessage()
	}
	if closed, ok := errors.AsType[*websocket.CloseError](err); !ok || closed.Code == websocket.CloseAbnormalClosure {
		t.Errorf("a page at the old node is not told to reconnect: %v", err)
	}
}
