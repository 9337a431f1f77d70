package transport

import (
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
)

// TestRevokedKeyChangesNothing makes every write of the description on a server that still accepts a revoked key, as a node does
// that was paused or cut off.
func TestRevokedKeyChangesNothing(t *testing.T) {
	w := newRightsWorld(t)
	key := must(w.e.Access().Create(t.Context(), access.NewKey{Name: "stolen", Role: access.Admin}))
	stale := engine.Caller{Name: key.Name, Identity: must(w.e.Access().Recognise(t.Context(), key.Secret))}
	must(w.e.Access().Revoke(t.Context(), key.KeyID))
	w.changesNothing(stale)
}

func TestRevokedSessionChangesNothing(t *testing.T) {
	w := newRightsWorld(t)
	s := must(w.e.Access().SignIn(t.Context(), access.Person{Name: "stolen", Role: access.Admin}, 0))
	stale := engine.Caller{Name: s.Name, Identity: must(w.e.Access().RecogniseSession(t.Context(), s.Secret))}
	check(w.e.Access().RevokeSession(t.Context(), s.SessionID))
	w.changesNothing(stale)
}

func (w *rightsWorld) changesNothing(stale engine.Caller) {
	t := w.T
	w.h = newServer(t, onEngine(w.e), config(func(c *Config) {
		c.Callers = func(*http.Request) (engine.Caller, error) { return stale, nil }
	})).unchecked()

	for _, row := range rights {
		method, _, _ := strings.Cut(row.call, " ")
		onlyReads := method == "GET" || strings.HasSuffix(row.call, "/quotes") || strings.HasSuffix(row.call, "/preview") || strings.HasSuffix(row.call, "/channel") ||
			strings.HasSuffix(row.call, "{name}/seats")
		isPublic := strings.HasPrefix(row.want, "20")
		if onlyReads || isPublic || strings.Contains("POST /v1/batch POST /v1/admissions POST /v1/webhooks/{method}", row.call) || strings.Contains(row.call, "/v1/sign-in") {
			continue
		}
		for way, send := range map[string]func(string, string, asked) reply{"http": w.overHTTP, "batch": w.inBatch, "socket": w.overSocket} {
			if row.only != "" && !strings.Contains(row.only, way) {
				continue
			}
			w.nextHolder()
			r := row.ask(w)
			before := w.state()
			got := send("X-None: 1", method, r)
			if changed := w.state() != before; changed || got.status != 401 || got.str("outcome") != "not_applied" {
				t.Errorf("%s %s %s: %d %s; something changed: %v", way, row.call, row.about, got.status, got.body, changed)
			}
		}
	}
}

// revokingWriter is a client whose key is revoked when the first bytes of its response arrive.
type revokingWriter struct {
	http.ResponseWriter
	revoke func()
}

func (w revokingWriter) Write(data []byte) (int, error) {
	w.revoke()
	return w.ResponseWriter.Write(data)
}

func TestExportEndsWithItsKey(t *testing.T) {
	w := newRightsWorldOf(t, 3000)
	rows := make([]engine.ImportItem, 2500) // several pages
	for i := range rows {
		rows[i] = engine.ImportItem{EventID: w.event, SeatIDs: []string{w.seat()}}
		rows[i].OrderReference = rows[i].SeatIDs[0]
	}
	for some := range slices.Chunk(rows, engine.MaxImport) {
		must(w.e.ImportBookings(t.Context(), engine.ImportRequest{Items: some}))
	}
	for _, path := range []string{"/v1/bookings?format=csv&event_id=" + w.event, "/v1/events/" + w.event + "/tickets?format=csv"} {
		key := must(w.e.Access().Create(t.Context(), access.NewKey{Name: "stolen", Role: access.Viewer}))
		server := httptest.NewServer(http.HandlerFunc(func(to http.ResponseWriter, r *http.Request) {
			// At the node, which may have sent everything before a gateway writes its first byte.
			w.h.node.Handler().ServeHTTP(revokingWriter{to, func() { must(w.e.Access().Revoke(t.Context(), key.KeyID)) }}, r)
		}))
		r := must(http.NewRequest("GET", server.URL+path, nil))
		r.Header.Set("Authorization", "Bearer "+key.Secret)
		res, err := server.Client().Do(r)
		if err == nil {
			_, err = io.Copy(io.Discard, res.Body)
			res.Body.Close()
		}
		if err == nil {
			t.Errorf("%s was sent to its end, with status %d", path, res.StatusCode)
		}
		server.Close()
	}
}
