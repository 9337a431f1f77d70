package transport

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/engine/payment/signed"
	"github.com/usherhq/usher/raftfsm"
	"github.com/usherhq/usher/raftfsm/machine/faulty"
	"github.com/usherhq/usher/raftfsm/propose"
	"github.com/usherhq/usher/raftfsm/testkit"
	"github.com/usherhq/usher/transport/internal/live"
)

// logPanic appends a command that panics to a group's log, in the data directory of an engine that is closed.
func logPanic(t *testing.T, dir string, group int) {
	var id struct {
		NodeIDs []string `json:"node_ids"`
		Groups  int      `json:"groups"`
	}
	check(json.Unmarshal(must(os.ReadFile(filepath.Join(dir, "engine.json"))), &id))
	n := must(raftfsm.OpenNode(raftfsm.Config{Dir: dir, NodeID: id.NodeIDs[0], Voters: id.NodeIDs, Groups: id.Groups, MustExist: true}))
	defer testkit.Close(t, n)
	testkit.Eventually(t, "the node to be ready", func() bool { return n.Ready() == nil })
	r := propose.NewRequest()
	r.Cmd = faulty.NewBug().Hold(0, 0)
	if err := n.Propose(t.Context(), group, r); !errors.Is(err, engine.ErrHalted) {
		t.Fatalf("the command that panics: %v", err)
	}
}

// TestHaltedGroup: the events of a halted group fail, all others sell, and every list says that it is incomplete.
func TestHaltedGroup(t *testing.T) {
	cfg := engine.Config{Dir: t.TempDir(), Groups: 2, Payments: map[string]payment.Provider{"sandbox": payment.NewSandbox(0)}}
	shop := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
	t.Cleanup(shop.Close)
	cfg.Hooks = []engine.Hook{{URL: shop.URL, Secrets: []signed.Secret{must(signed.ParseSecret("whsec_" + strings.Repeat("a", 32)))}}}
	e := enginetest.OpenOnDisk(t, enginetest.WithConfig(cfg))
	_, _, err := e.PutChart(t.Context(), "hall", hallChart(20))
	check(err)
	var events []engine.Event
	for _, date := range []string{"2030-05-01", "2030-05-02"} {
		events = append(events, must(e.CreateEvent(t.Context(), engine.EventSpec{VenueID: "hall", EventDate: date, ShowTime: "20:00", ChartID: "hall",
			Prices: map[string]engine.Money{"gold": {Amount: 5000, Currency: "EUR"}, "grey": {Currency: "EUR"}}})))
	}
	const group = 2             // events are spread over the groups in turn
	halted := events[1].EventID // the first is testEventID
	hold := must(e.Hold(t.Context(), engine.HoldRequest{EventID: halted, SeatIDs: []string{"s1"}, HolderID: "ann"}))
	check(e.Close())
	logPanic(t, cfg.Dir, group)

	h := newServer(t, onEngine(enginetest.OpenOnDisk(t, enginetest.WithConfig(cfg))))
	ops := h.ops()
	ops.get("/readyz").is(200)
	h.claim(halted, "bob", `"seat_ids":["s2"]`).fails(503, "halted").field("outcome", "not_applied")
	h.book("s1")
	webhook := h.post("/v1/venues/arena/webhooks", `{"url":"https://shop.example/"}`).is(201) // the venue has no bookings, so nothing is sent
	for _, path := range []string{"/v1/events", "/v1/bookings?holder_id=ann", "/v1/reservations?holder_id=ann", "/v1/feed", "/v1/disputes", "/v1/mail/failed", webhook.location() + "/dead-letters"} {
		h.get(path).is(200).field("incomplete", true).lacks(halted)
	}
	for _, path := range []string{"/payments/open", "/payments/ended", "/hooks/failed"} {
		ops.get(path).is(200).field("incomplete", true)
	}
	h.get("/v1/bookings?holder_id=ann").count("items", 1)
	h.get("/v1/bookings?holder_id=ann", "Accept: text/csv").fails(503, "halted")

	c := h.follower(live.ProtocolJSON)
	c.send(`{"id":2,"subscribe":{"event_id":%q}}`, halted)
	c.rejected(2, "halted")
	c.until(h.take(3))

	p := h.engine.Admin().Status()[group].Panic
	ops.post(fmt.Sprintf("/cluster/skip?group=%d&entry=%d&command=%d", group, p.Entry, p.Command), "", asOperator).is(200)
	h.get("/v1/reservations/" + hold.HoldID).is(200)
	h.get("/v1/events").count("items", 2).field("incomplete", nil)
}
