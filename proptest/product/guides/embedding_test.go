package guides

import (
	"context"
	"errors"
	"fmt"
	"log"
	"log/slog"
	"maps"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	dto "github.com/prometheus/client_model/go"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/engine/objectstore/filestore"
	"github.com/usherhq/usher/proptest/process"
	"github.com/usherhq/usher/transport"
	"github.com/usherhq/usher/transport/gateway"
	"github.com/usherhq/usher/transport/web"
)

// TestEmbeddingSnippets checks that each Go snippet of docs/reference/go-library.md stands in this file, where a test runs it.
func TestEmbeddingSnippets(t *testing.T) {
	file, err := os.ReadFile("embedding_test.go")
	if err != nil {
		t.Fatal(err)
	}
	here := unindented(string(file))
	all := blocks(t, "docs/reference/go-library.md", "go")
	for _, snippet := range all {
		if !strings.Contains(here, unindented(snippet)) {
			t.Errorf("no test runs this snippet:\n%s", snippet)
		}
	}
	if len(all) < 7 {
		t.Errorf("only %d snippets were found", len(all))
	}
}

// unindented returns text with neither indentation nor gofmt's spaces before comments.
func unindented(text string) string {
	var b strings.Builder
	for line := range strings.Lines(text) {
		b.WriteString(strings.Join(strings.Fields(line), " ") + "\n")
	}
	return b.String()
}

func TestEmbeddingManyClaims(t *testing.T) {
	e := enginetest.Open(t)
	ctx := t.Context()
	event := enginetest.Hall(t, e)

	results := e.HoldMany(ctx, []engine.HoldRequest{
		{EventID: event, SeatIDs: []string{"A-1", "A-2"}, HolderID: "ada", IdempotencyKey: "order-1"},
		{EventID: event, SeatIDs: []string{"A-3"}, HolderID: "bob", IdempotencyKey: "order-2"},
	})
	for i, r := range results {
		if r.Err != nil {
			log.Printf("claim %d: %v (%s)", i, r.Err, engine.OutcomeOf(r.Err))
			continue
		}
		fmt.Println(r.Hold.HolderID, "has", r.Hold.SeatIDs)
	}

	requests := make(chan []engine.HoldRequest, 1)
	requests <- []engine.HoldRequest{{EventID: event, SeatIDs: []string{"A-4"}, HolderID: "eve"}}
	close(requests)
	var answers sync.WaitGroup
	answers.Add(1)
	reply := func(r engine.HoldRequest, got engine.HoldResult) {
		defer answers.Done()
		if got.Err != nil || got.Hold.HolderID != r.HolderID {
			t.Errorf("%+v gets %+v", r, got)
		}
	}
	for arrived := range requests { // whatever has come since the last time
		e.HoldAsync(ctx, arrived, func(i int, r engine.HoldResult) { reply(arrived[i], r) })
	}
	answers.Wait()

	first := results[0].Hold
	second := results[1].Hold
	errs := e.ReleaseMany(ctx, []engine.ReleaseRequest{{HoldID: first.HoldID}, {HoldID: second.HoldID}})
	if err := errors.Join(errs...); err != nil || len(errs) != 2 {
		t.Error(errs)
	}
}

func TestEmbeddingWatchAll(t *testing.T) {
	e := enginetest.Open(t)
	ctx, stop := context.WithCancel(t.Context())
	cursors := map[string]engine.Cursor{}
	shown := map[string]string{}
	forget := func(string) { clear(shown) }
	show := func(_, seat string, status engine.SeatStatus) { shown[seat] = status.String() }
	showArea := func(_, area string, free int) {
		shown[area] = fmt.Sprint(free)
		stop() // the claim below has both
	}
	follow := func() error {
		w, err := e.WatchAll(ctx, engine.EventFilter{Series: "residency"}, cursors)
		if err != nil {
			return err
		}
		defer w.Close()
		for {
			d, err := w.Next(ctx)
			if err != nil {
				return err
			}
			if d.From == 0 {
				forget(d.EventID) // the delta has all that ever changed
			}
			for seat, status := range d.SeatsByID() {
				show(d.EventID, seat, status)
			}
			for area, free := range d.AreasByID() {
				showArea(d.EventID, area, free)
			}
			cursors[d.EventID] = d.Cursor // to go on from here after a restart
		}
	}
	event := enginetest.Hall(t, e, func(s *engine.EventSpec) { s.Series = "residency" })
	_, err := e.Hold(ctx, engine.HoldRequest{EventID: event, SeatIDs: []string{"B-7"}, Areas: []engine.AreaRequest{{AreaID: "pit", Quantity: 4}}, HolderID: "ada"})
	if err != nil {
		t.Fatal(err)
	}
	if err := follow(); !errors.Is(err, context.Canceled) {
		t.Error(err)
	}
	if want := map[string]string{"B-7": "held", "pit": "96"}; !maps.Equal(shown, want) || cursors[event].Version == 0 {
		t.Errorf("%v, %v", shown, cursors)
	}
}

func TestEmbeddingSeveralEngines(t *testing.T) {
	ctx := t.Context()
	data := t.TempDir()
	registry := prometheus.NewRegistry()
	houses := map[string]*engine.Engine{}
	open := func() error {
		for _, house := range []string{"opera", "club"} {
			e, err := engine.Open(ctx, engine.Config{
				Dir:        filepath.Join(data, house),
				Groups:     1, // one log in place of eight: enough for a house
				Logger:     slog.Default().With("house", house),
				Registerer: prometheus.WrapRegistererWith(prometheus.Labels{"house": house}, registry),
			})
			if err != nil {
				return err
			}
			defer e.Close()
			houses[house] = e
		}
		found, err := registry.Gather()
		if i := slices.IndexFunc(found, func(f *dto.MetricFamily) bool { return f.GetName() == "usher_group_leader" }); i < 0 || len(found[i].GetMetric()) != 4 {
			t.Errorf("%d metrics, without one for each group of both houses", len(found))
		}
		return err
	}
	if err := open(); err != nil || len(houses) != 2 {
		t.Error(err)
	}
}

func TestEmbeddingCluster(t *testing.T) {
	t.Parallel()
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	data := t.TempDir()
	peers := []string{process.FreeAddress(t), process.FreeAddress(t), process.FreeAddress(t)}
	engines := make([]*engine.Engine, len(peers))
	errs := make([]error, len(peers))
	var opening sync.WaitGroup
	for i, peer := range peers { // three addresses on loopback
		opening.Go(func() {
			engines[i], errs[i] = engine.Open(ctx, engine.Config{
				Dir: filepath.Join(data, fmt.Sprint(i)), Groups: 1,
				Cluster: &engine.Cluster{Listen: peer, Join: peers, BootstrapExpect: len(peers), Insecure: true},
			})
		})
	}
	opening.Wait()
	for _, e := range engines {
		defer e.Close()
	}
	if err := errors.Join(errs...); err != nil {
		t.Fatal(err)
	}
	if _, err := engines[2].Event(engine.WithConsistency(ctx, engine.Linearizable), enginetest.Hall(t, engines[0])); err != nil {
		t.Error(err)
	}
}

func TestEmbeddingServer(t *testing.T) {
	e := enginetest.Open(t)
	hello := func(http.ResponseWriter, *http.Request) {}
	serve := func() error {
		api, err := transport.New(transport.Config{Engine: transport.View(e)})
		if err != nil {
			return err
		}
		mux := http.NewServeMux()
		mux.Handle("/v1/", api.Handler())   // the API, and the websocket at /v1/live
		mux.Handle("/docs/", api.Handler()) // its documentation
		mux.HandleFunc("GET /hello", hello)

		defer api.Close()
		for _, path := range []string{"/v1/events", "/docs/", "/hello"} {
			answer := httptest.NewRecorder()
			mux.ServeHTTP(answer, httptest.NewRequest("GET", path, nil))
			if answer.Code != http.StatusOK {
				t.Errorf("%s: %d %v", path, answer.Code, answer.Header())
			}
		}
		return nil
	}
	if err := serve(); err != nil {
		t.Error(err)
	}
}

func TestEmbeddingMaps(t *testing.T) {
	e := enginetest.Open(t)
	hall := enginetest.Hall(t, e)
	api, err := transport.New(transport.Config{Engine: transport.View(e)})
	if err != nil {
		t.Fatal(err)
	}
	defer api.Close()
	mux := http.NewServeMux()
	mux.Handle("/v1/", api.MapHandler())

	for path, want := range map[string]int{"/v1/events/" + hall + "/seats": 200, "/v1/bookings?event_id=" + hall: 404} {
		answer := httptest.NewRecorder()
		mux.ServeHTTP(answer, httptest.NewRequest("GET", path, nil))
		if answer.Code != want {
			t.Errorf("%s: %d %s", path, answer.Code, answer.Body)
		}
	}
}

func TestEmbeddingIntercept(t *testing.T) {
	e := enginetest.Open(t)
	hall := enginetest.Hall(t, e)
	api, err := transport.New(transport.Config{
		Engine: transport.View(e),
		Intercept: func(ctx context.Context, c transport.Call, next func(context.Context) (any, error)) (any, error) {
			if c.Name == "DELETE /v1/events/{event_id}" {
				return nil, fmt.Errorf("%w: %s stays on record", engine.ErrForbidden, c.IDs["event_id"])
			}
			if claim, ok := c.Request.(*engine.HoldRequest); ok {
				claim.TTL = 2 * time.Minute
			}
			result, err := next(ctx)
			if hold, ok := result.(*engine.Hold); ok {
				log.Println(c.Name, hold.HoldID)
			}
			return result, err
		},
	})
	if err != nil {
		t.Fatal(err)
	}
	defer api.Close()
	send := func(method, path, body string) int {
		r := httptest.NewRequest(method, "http://localhost"+path, strings.NewReader(body))
		r.RemoteAddr = "127.0.0.1:50000"
		answer := httptest.NewRecorder()
		api.Handler().ServeHTTP(answer, r)
		return answer.Code
	}
	if got := send("DELETE", "/v1/events/"+hall, ""); got != http.StatusForbidden {
		t.Errorf("deleting the event: %d", got)
	}
	send("POST", "/v1/reservations", `{"event_id":"`+hall+`","seat_ids":["A-1"],"holder_id":"ada"}`)
	holds, err := e.Holds(t.Context(), engine.HoldQuery{EventID: hall, HolderID: "ada"})
	if err != nil || len(holds.Items) != 1 || holds.Items[0].ExpiresAt.Sub(holds.Items[0].HeldAt) != 2*time.Minute {
		t.Errorf("the holds are %+v: %v", holds, err)
	}
}

func TestEmbeddingCallers(t *testing.T) {
	e := enginetest.Open(t)
	hall := enginetest.Hall(t, e)
	session := func(r *http.Request) (string, error) {
		if user, _, ok := r.BasicAuth(); ok {
			return user, nil
		}
		return "", errors.New("no session")
	}
	api, err := transport.New(transport.Config{
		Engine: transport.View(e),
		Callers: func(r *http.Request) (engine.Caller, error) {
			user, err := session(r) // yours
			if err != nil {
				return engine.Caller{}, err // 401, except for what everybody may see
			}
			if user == "the box office" {
				return engine.Caller{Name: user, Identity: &access.Identity{Role: access.BoxOffice}}, nil
			}
			return engine.BuyerCaller(user), nil
		},
	})
	if err != nil {
		t.Fatal(err)
	}
	defer api.Close()
	claim := fmt.Sprintf(`{"event_id":%q,"seat_ids":["A-1"],"holder_id":"ada"}`, hall)
	for _, c := range []struct {
		user, method, path, body string
		status                   int
	}{
		{"", "GET", "/v1/events", "", 200}, {"", "POST", "/v1/reservations", claim, 401}, {"bob", "POST", "/v1/reservations", claim, 403},
		{"ada", "POST", "/v1/reservations", claim, 201}, {"ada", "GET", "/v1/feed", "", 403}, {"the box office", "GET", "/v1/feed", "", 200},
	} {
		r := httptest.NewRequest(c.method, c.path, strings.NewReader(c.body))
		r.Header.Set("Content-Type", "application/json")
		if c.user != "" {
			r.SetBasicAuth(c.user, "")
		}
		answer := httptest.NewRecorder()
		api.Handler().ServeHTTP(answer, r)
		if answer.Code != c.status {
			t.Errorf("%s %s for %q: %d %s", c.method, c.path, c.user, answer.Code, answer.Body)
		}
	}
}

func TestEmbeddingTests(t *testing.T) {
	clock := enginetest.NewClock(time.Date(2030, 5, 1, 18, 0, 0, 0, time.UTC))
	e := enginetest.Open(t, enginetest.WithClock(clock))
	hall := enginetest.Hall(t, e) // 30 seats, A-1 to C-10, and standing room
	hold, err := e.Hold(t.Context(), engine.HoldRequest{EventID: hall, SeatIDs: []string{"A-1"}, HolderID: "ada"})
	if err != nil {
		t.Fatal(err)
	}
	clock.Advance(8 * time.Minute)
	hold, err = e.HoldByID(t.Context(), hold.HoldID)
	if hold.Status != engine.HoldExpired {
		t.Errorf("after eight minutes the hold is %s (%v)", hold.Status, err)
	}
}

func TestEmbeddingBubble(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		e := enginetest.Open(t)
		hold, err := e.Hold(t.Context(), engine.HoldRequest{EventID: enginetest.Hall(t, e), SeatIDs: []string{"A-1"}, HolderID: "ada"})
		if err != nil {
			t.Fatal(err)
		}
		time.Sleep(9 * time.Minute) // takes no time
		hold, err = e.HoldByID(t.Context(), hold.HoldID)
		if hold.Status != engine.HoldExpired {
			t.Errorf("after nine minutes the hold is %s (%v)", hold.Status, err)
		}
	})
}

// ahead is the machine's clock, some time ahead.
type ahead struct {
	start time.Time
	by    time.Duration
}

func (c ahead) Wall() time.Time               { return time.Now().Add(c.by) }
func (c ahead) Monotonic() time.Duration      { return time.Since(c.start) }
func (c ahead) Boot() (string, time.Duration) { return "", c.Monotonic() }

func TestEmbeddingClock(t *testing.T) {
	const week = 7 * 24 * time.Hour
	e := enginetest.Open(t, enginetest.WithConfig(engine.Config{Clock: ahead{time.Now(), week}}))
	begins := time.Now().Add(week - time.Hour)
	hall := enginetest.Hall(t, e, func(s *engine.EventSpec) { s.OnsaleAt = &begins })
	if _, err := e.Hold(t.Context(), engine.HoldRequest{EventID: hall, SeatIDs: []string{"A-1"}, HolderID: "ada"}); err != nil {
		t.Error(err)
	}
}

const repository = "../../.."

// blocks returns a page's fenced code blocks in a language.
func blocks(t *testing.T, page, language string) []string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(repository, page))
	if err != nil {
		t.Fatal(err)
	}
	var found []string
	for _, b := range Blocks(string(text)) {
		if b.Language == language {
			found = append(found, b.Text)
		}
	}
	return found
}

func TestEmbeddingGateway(t *testing.T) {
	e := enginetest.Open(t)
	event := enginetest.Hall(t, e)
	api, err := transport.New(transport.Config{Engine: transport.View(e)})
	if err != nil {
		t.Fatal(err)
	}
	node := httptest.NewServer(api.Handler())
	defer node.Close()
	defer api.Close()
	readSeats := func(nodes []string, secret string) error {
		front, err := gateway.New(gateway.Config{
			Upstreams: nodes,  // their base URLs
			Key:       secret, // of a key with the role gateway
			Server:    transport.Config{Page: web.Handler()},
		})
		if err != nil {
			return err
		}
		defer front.Close()
		public := httptest.NewServer(front.Handler())
		defer public.Close()
		seats, err := process.API{Base: public.URL}.Seats(event)
		return process.Unless(len(seats) > 0, "no seats: %v", err)
	}
	if err := readSeats([]string{node.URL}, ""); err != nil {
		t.Error(err)
	}
}

func TestEmbeddingContinuousBackup(t *testing.T) {
	ctx := t.Context()
	dir := t.TempDir()
	backups := t.TempDir()
	newDir := t.TempDir()
	e, err := engine.Open(ctx, engine.Config{Dir: dir, Backup: &engine.ContinuousBackup{
		Store:     filestore.New(backups),
		Retention: 30 * 24 * time.Hour,
	}})
	if err != nil {
		t.Fatal(err)
	}
	event := enginetest.Hall(t, e)
	if err := errors.Join(e.Admin().FlushBackup(ctx), e.Close()); err != nil {
		t.Fatal(err)
	}
	moment := time.Now().Add(time.Second)
	restore := func() error {
		report, err := engine.RestoreFrom(ctx, engine.BackupSource{Store: filestore.New(backups), At: moment}, newDir, engine.RestoreOptions{})
		if err != nil {
			return err
		}
		log.Printf("restored the cut of %v; warnings: %q", report.Cut, report.Warnings)
		return nil
	}
	if err := restore(); err != nil {
		t.Fatal(err)
	}
	if _, err := enginetest.OpenOnDisk(t, enginetest.WithConfig(engine.Config{Dir: newDir})).Event(ctx, event); err != nil {
		t.Error(err)
	}
}
