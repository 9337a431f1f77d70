//go:build slow

package cluster

import (
	"encoding/hex"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"testing"

	otlp "go.opentelemetry.io/proto/otlp/trace/v1"
	"google.golang.org/protobuf/proto"

	"github.com/usherhq/usher/proptest/process"
)

// collector receives OTLP over HTTP.
type collector struct {
	t *testing.T

	mu    sync.Mutex
	spans map[string]collected // by span id
	raw   strings.Builder
}

type collected struct {
	*otlp.Span
	process string // a node's id, or "gateway"
}

func (c *collector) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	var data otlp.TracesData // has the fields of the request
	body, err := io.ReadAll(r.Body)
	if err != nil {
		return // its process was killed
	}
	if err := proto.Unmarshal(body, &data); err != nil || r.URL.Path != "/v1/traces" {
		c.t.Errorf("%s: %v", r.URL, err)
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.raw.Write(body)
	for _, of := range data.ResourceSpans {
		attrs := map[string]string{}
		for _, a := range of.Resource.Attributes {
			attrs[a.Key] = a.Value.GetStringValue()
		}
		name := attrs["service.instance.id"]
		if attrs["service.name"] == "usher-gateway" {
			name = "gateway"
		}
		for _, scope := range of.ScopeSpans {
			for _, s := range scope.Spans {
				c.spans[string(s.SpanId)] = collected{s, name}
			}
		}
	}
}

// has returns an error unless a trace has a span at the end of each path.
func (c *collector) has(traceID string, paths ...string) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	var got []string
	for _, s := range c.spans {
		if hex.EncodeToString(s.TraceId) != traceID {
			continue
		}
		var path []string
		for ok := true; ok; s, ok = c.spans[string(s.ParentSpanId)] {
			path = slices.Insert(path, 0, s.process+": "+s.Name)
		}
		got = append(got, strings.Join(path, " > "))
	}
	for _, want := range paths {
		if !slices.Contains(got, want) {
			return fmt.Errorf("no span at\n%s\namong\n%s", want, strings.Join(got, "\n"))
		}
	}
	return nil
}

// TestClusterTraces follows a claim and a slow payment from a gateway through a follower to the leader and its provider.
func TestClusterTraces(t *testing.T) {
	t.Parallel()
	spans := &collector{t: t, spans: map[string]collected{}}
	server := httptest.NewServer(spans)
	t.Cleanup(server.Close)
	flags := []string{"--otlp-endpoint", server.URL, "--trace-sample", "0", "--slow-request", "300ms"}
	c := newCluster(t, process.Config{Shards: 1, Flags: flags})
	for _, w := range process.Hall(process.Events[:1]) {
		c.Nodes[0].Public().Must(t, http.StatusCreated, w, nil)
	}
	key, shop := c.CreateKey("gateway"), c.CreateKey("shop")
	var gateways []*process.Node // one for each node, since the leader can change
	for _, n := range c.Nodes {
		n.Secret = shop.Secret
		gateways = append(gateways, c.StartGatewayWith(flags, key, n))
	}

	var g *process.Node
	seat := 0
	c.Eventually(func() error {
		seat++
		leader := c.Leader(1)
		at := slices.IndexFunc(c.Nodes, func(n *process.Node) bool { return n != leader })
		follower := c.Nodes[at]
		id := fmt.Sprint("order-", seat)
		traceID := fmt.Sprintf("%032x", seat)
		g = gateways[at]
		var hold struct {
			HoldID string `json:"hold_id"`
		}
		claim := seatClaim(seat)
		claim.Header = map[string]string{"Traceparent": "00-" + traceID + "-00f067aa0ba902b7-01"}
		if _, err := g.Public().Expect(http.StatusCreated, claim, &hold); err != nil {
			return err
		}
		pay := process.Post("/v1/bookings", `{"hold_id":"`+hold.HoldID+`","email":"ada@example.com","payment":{"method":"sandbox","delay_ms":500}}`)
		pay.Header = map[string]string{"Traceparent": claim.Header["Traceparent"], "X-Request-Id": id}
		if _, err := g.Public().Expect(http.StatusCreated, pay, nil); err != nil || c.Leader(1) != leader {
			return fmt.Errorf("the leader has changed, or: %v", err)
		}
		path := func(route, last string) string {
			return fmt.Sprintf("gateway: %[1]s > gateway: upstream > %[2]s: %[1]s > %[2]s: log > %[2]s: forward > %[3]s: %[4]s", route, follower.ID, leader.ID, last)
		}
		c.Eventually(func() error {
			return spans.has(traceID, path("POST /v1/reservations", "propose"), path("POST /v1/bookings", "propose"),
				path("POST /v1/bookings", "provider authorize"), path("POST /v1/bookings", "provider capture"))
		})
		for n, stage := range map[*process.Node]string{g: "upstream_ms=", follower: "payment_ms="} {
			_, line, _ := strings.Cut(n.LogFrom(0), "request_id="+id+" ")
			line, _, _ = strings.Cut(line, "\n")
			if !strings.Contains(line, stage) || !strings.Contains(line, "trace_id="+traceID) {
				t.Errorf("%s has logged %q", n.ID, line)
			}
			t.Logf("%s: %s", n.ID, line)
		}
		return nil
	})
	spans.mu.Lock()
	if raw := spans.raw.String(); strings.Contains(raw, "ada@") || strings.Contains(raw, shop.Secret) {
		t.Error("the traces have an address or a secret")
	}
	spans.mu.Unlock()

	// Sales and shutdowns do not wait for a collector that is gone.
	server.Close()
	claim := seatClaim(0)
	claim.Header = map[string]string{"Traceparent": "00-" + strings.Repeat("f", 32) + "-00f067aa0ba902b7-01"}
	c.Eventually(func() error {
		_, err := g.Public().Expect(http.StatusCreated, claim, nil)
		return err
	})
	c.Eventually(func() error {
		return process.Unless(strings.Contains(g.LogFrom(0), "traces could not be sent"), "the gateway has not logged its loss")
	})
	g.Stop(t)
}
