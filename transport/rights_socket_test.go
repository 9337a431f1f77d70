package transport

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/usherhq/usher/transport/apidocs"
	"github.com/usherhq/usher/transport/internal/live"
)

// socketRights says how each frame of a client is answered, for each of rightsColumns: "ok", or the code of the error.
// The caller has sent its key or token over the websocket.
var socketRights = map[string]struct {
	frame func(w *rightsWorld) string
	want  string
}{
	"subscribeEvent": {func(w *rightsWorld) string { return fmt.Sprintf(`{"id":7,"subscribe":{"event_id":%q}}`, w.event) }, allOK},
	"focus": {func(w *rightsWorld) string {
		return fmt.Sprintf(`{"id":7,"focus":{"event_id":%q,"section":"S1"}}`, w.event)
	}, allOK},
	"unsubscribe": {func(w *rightsWorld) string { return fmt.Sprintf(`{"id":7,"unsubscribe":{"event_id":%q}}`, w.event) }, allOK},
	"subscribeHold": {
		func(w *rightsWorld) string {
			return fmt.Sprintf(`{"id":7,"subscribe":{"hold_id":%q}}`, w.newHold().HoldID)
		},
		"unauthenticated unauthenticated   ok unknown_hold unknown_hold   ok ok ok ok   unknown_hold unknown_hold unknown_hold",
	},
	"subscribeEntry": {
		func(w *rightsWorld) string {
			return fmt.Sprintf(`{"id":7,"subscribe":{"entry_id":%q}}`, strings.TrimPrefix(w.waiting().path, "/v1/waitlist/"))
		},
		"unauthenticated unauthenticated   ok unknown_entry unknown_entry   ok ok ok ok   unknown_entry unknown_entry unknown_entry",
	},
	"subscribeTicket": {
		func(w *rightsWorld) string {
			return fmt.Sprintf(`{"id":7,"subscribe":{"ticket":%q}}`, w.joinRoom(w.queued, w.holder).Ticket)
		},
		"unauthenticated unauthenticated   ok ok unknown_ticket   forbidden ok ok ok   forbidden unknown_ticket unknown_ticket",
	},
	// Who sends a key hears whether it is one. That is the first frame of every caller here.
	"auth": {func(w *rightsWorld) string {
		return fmt.Sprintf(`{"id":7,"auth":{"token":%q}}`, bearerOf(w.as("admin")))
	}, allOK},
	// TestWhoMayCall makes every call also over a websocket.
	"call": {func(*rightsWorld) string { return `{"id":7,"call":"GET /v1/events"}` }, allOK},
}

const allOK = "ok ok   ok ok ok   ok ok ok ok   ok ok ok"

func bearerOf(header string) string {
	_, token, _ := strings.Cut(header, "Bearer ")
	return token
}

// TestWhoMaySend sends every frame that the description has for each caller.
func TestWhoMaySend(t *testing.T) {
	w := newRightsWorld(t)
	for name, row := range socketRights {
		want := strings.Fields(row.want)
		for _, c := range w.callers {
			w.nextHolder()
			s := w.h.dial(live.ProtocolJSON)
			if token := bearerOf(c.header(w.holder)); token != "" {
				s.send(`{"id":1,"auth":{"token":%q}}`, token)
				if got := s.codeOf(1); got != map[bool]string{true: "unauthenticated", false: "ok"}[c.column == "wrong"] {
					t.Errorf("%s: its key is answered %s", c.name, got)
				}
			}
			s.send("%s", row.frame(w))
			if got := s.codeOf(7); got != want[slices.Index(rightsColumns, c.column)] {
				t.Errorf("%s for %s: %s, want %s", name, c.name, got, want[slices.Index(rightsColumns, c.column)])
			}
			_ = s.ws.Close()
		}
	}
	var api struct {
		Operations map[string]struct {
			Action   string
			Messages []struct {
				Ref string `json:"$ref"`
			}
		}
	}
	if err := json.Unmarshal(apidocs.AsyncAPI(), &api); err != nil {
		t.Fatal(err)
	}
	var all []string
	for _, operation := range api.Operations {
		for _, m := range operation.Messages {
			if operation.Action == "receive" {
				all = append(all, m.Ref[strings.LastIndex(m.Ref, "/")+1:])
			}
		}
	}
	slices.Sort(all)
	if rows := slices.Sorted(maps.Keys(socketRights)); !slices.Equal(rows, all) {
		t.Errorf("the table has rows for\n%q\nand described are\n%q", rows, all)
	}
}

// codeOf returns the code of the error that answers the request with this id, or "ok".
func (c *client) codeOf(id uint64) string {
	c.t.Helper()
	for {
		var m struct {
			ID    *uint64
			Error struct{ Code string }
		}
		if err := c.ws.ReadJSON(&m); err != nil {
			c.t.Fatal(err)
		}
		switch {
		case m.ID == nil || *m.ID != id:
		case m.Error.Code != "":
			return m.Error.Code
		default:
			return "ok"
		}
	}
}
