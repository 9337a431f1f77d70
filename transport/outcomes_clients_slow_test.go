//go:build slow

package transport

import (
	"cmp"
	"crypto/rand"
	"encoding/json"
	"io"
	"net/http"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/usherhq/usher/transport/apidocs"
	"github.com/usherhq/usher/transport/internal/gateway/upstream"
)

// driver makes calls with one kind of client, which gives each call two attempts. Most drivers are programs. They read a driverOrder
// from each line of their input, and write a line with a driverReport for each of its calls.
type driver func(driverOrder) []driverReport

type driverOrder struct {
	Servers, Key string        // of a new client; without Servers, the previous one is used
	Calls        []drivenWrite // to make concurrently
}

// drivenWrite describes a write in the terms of every client.
type drivenWrite struct {
	Operation          string
	Method, Path, Type string
	IDs                []string // the path's parameters
	Body               string
	Headers            map[string]string
	Keyed              bool   // it accepts an idempotency key
	File               []byte // in place of Body, which is JSON
}

// driverReport is what a client has told its user. A success has the outcome "applied".
type driverReport struct{ Outcome, Code string }

type describedWrite struct {
	OperationID string
	Parameters  []struct {
		Name string
		Ref  string `json:"$ref"`
	}
}

var describedWrites = sync.OnceValue(func() map[string]describedWrite {
	var api struct {
		Paths map[string]map[string]describedWrite
	}
	check(json.Unmarshal(apidocs.OpenAPI(), &api))
	writes := map[string]describedWrite{}
	for path, methods := range api.Paths {
		for method, write := range methods {
			if method != "get" && strings.HasPrefix(path, "/v1/") {
				writes[strings.ToUpper(method)+" "+path] = write
			}
		}
	}
	return writes
})

// drivenWriteOf converts a request for a call of the description, such as "POST /v1/events".
func drivenWriteOf(call string, r asked) drivenWrite {
	method, pattern, _ := strings.Cut(call, " ")
	d := drivenWrite{Operation: describedWrites()[call].OperationID, Method: method, Path: r.path, Body: r.body, IDs: []string{}, Headers: map[string]string{}}
	for _, p := range describedWrites()[call].Parameters {
		d.Keyed = d.Keyed || strings.Contains(p.Name+p.Ref, "Idempotency")
	}
	segments := strings.Split(r.path, "/")
	for i, name := range strings.Split(pattern, "/") {
		if strings.HasPrefix(name, "{") {
			d.IDs = append(d.IDs, must(url.PathUnescape(segments[i])))
		}
	}
	for name, values := range headerOf(r.headers) {
		d.Headers[name] = values[0]
	}
	d.Keyed = d.Keyed || d.Headers["Idempotency-Key"] != ""
	d.Type = cmp.Or(d.Headers["Content-Type"], "application/json")
	if r.body != "" && !json.Valid([]byte(r.body)) {
		d.File = []byte(r.body)
		d.Body = ""
	}
	return d
}

func goDriver(t *testing.T) driver {
	return startDriver(t, exec.Command(buildDriver(t, "client", "testdata/drivers/main.go")))
}

func commandDriver(t *testing.T) driver {
	return startDriver(t, exec.Command(buildDriver(t, "..", "../cmd/usher/internal/client/testdata/driver/main.go"), t.TempDir()))
}

func backendDriver(t *testing.T) driver {
	return startDriver(t, exec.Command("node", "testdata/drivers/main.mjs", "backend"))
}

func browserDriver(t *testing.T) driver {
	return startDriver(t, exec.Command("node", "testdata/drivers/main.mjs", "browser"))
}

func buildDriver(t *testing.T, module, source string) (program string) {
	must(os.Stat(source)) // so that the runner sees it as an input
	program = filepath.Join(t.TempDir(), "driver.exe")
	if out, err := exec.Command("go", "build", "-C", module, "-o", program, must(filepath.Abs(source))).CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	return program
}

func startDriver(t *testing.T, program *exec.Cmd) driver {
	program.Stderr = t.Output()
	input := must(program.StdinPipe())
	output := json.NewDecoder(must(program.StdoutPipe()))
	check(program.Start())
	t.Cleanup(func() {
		_ = input.Close()
		_ = program.Wait() // an earlier end has failed the test
	})
	return func(o driverOrder) (reports []driverReport) {
		_ = json.NewEncoder(input).Encode(o) // or else the next line fails too
		if err := output.Decode(&reports); err != nil {
			t.Errorf("the driver has ended at %+v: %v", o.Calls[0], err)
			return make([]driverReport, len(o.Calls))
		}
		return reports
	}
}

func plainDriver(t *testing.T) driver {
	return func(o driverOrder) []driverReport {
		return []driverReport{byTheManual(t, o.Calls[0], o.Key, func() string { return o.Servers })}
	}
}

// gatewayDriver sends each attempt over plain HTTP to a new gateway, whose upstreams are the order's servers.
func gatewayDriver(t *testing.T, node *testServer, gatewayKey string) driver {
	var current http.Handler
	var mu sync.Mutex
	front := node.serve(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		mu.Lock()
		defer mu.Unlock()
		current.ServeHTTP(w, r)
	}))
	return func(o driverOrder) []driverReport {
		var gateways []*Server
		report := byTheManual(t, o.Calls[0], o.Key, func() string {
			g := newGateway(Config{DirectCalls: true}, upstream.Config{URLs: []string{o.Servers}, Key: gatewayKey})
			gateways = append(gateways, g)
			mu.Lock()
			defer mu.Unlock()
			current = g.Handler()
			return front.url
		})
		for _, g := range gateways {
			g.Close()
		}
		return []driverReport{report}
	}
}

// byTheManual makes a write as the section "Proxies" of docs/reference/backend-clients.md says.
func byTheManual(t *testing.T, d drivenWrite, key string, server func() string) (report driverReport) {
	idempotencyKey := rand.Text()
	for range 2 {
		r := must(http.NewRequestWithContext(t.Context(), d.Method, server()+d.Path, strings.NewReader(d.Body+string(d.File))))
		r.Close = true // or net/http would retry by itself
		r.Header.Set("Authorization", "Bearer "+key)
		r.Header.Set("Content-Type", d.Type)
		for name, value := range d.Headers {
			r.Header.Set(name, value)
		}
		if d.Keyed {
			r.Header.Set("Idempotency-Key", idempotencyKey)
		}

		inDoubt := report.Outcome == "unknown"
		var isFinal bool
		report, isFinal = plainAttempt(r)
		if inDoubt && report.Outcome == "not_applied" && !isFinal {
			report.Outcome = "unknown"
		}
		if report.Outcome != "unknown" || !d.Keyed {
			break
		}
	}
	return report
}

func plainAttempt(r *http.Request) (_ driverReport, isFinal bool) {
	res, err := http.DefaultTransport.RoundTrip(r)
	if err != nil {
		return driverReport{"unknown", "network"}, false
	}
	defer res.Body.Close()
	body, err := io.ReadAll(res.Body)
	switch {
	case err != nil || res.Header.Get("Usher-Cluster") == "":
		return driverReport{"unknown", res.Status}, false
	case res.StatusCode/100 == 2:
		return driverReport{Outcome: "applied"}, true
	}
	var problem struct {
		driverReport
		Remembered bool
	}
	check(json.Unmarshal(body, &problem))
	return problem.driverReport, problem.Remembered
}
