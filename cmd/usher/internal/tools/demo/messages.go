package demo

import (
	"fmt"
	"io"
	"strings"
	"sync"
	"text/template"

	"github.com/dustin/go-humanize"

	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/cmd/usher/internal/server"
	"github.com/usherhq/usher/cmd/usher/internal/tools/demo/rush"
)

// messages prints the demo's text on the terminal. It is safe for concurrent use.
type messages struct {
	mu sync.Mutex
	w  io.Writer // it remembers its first error
}

func (m *messages) printf(format string, args ...any) {
	m.mu.Lock()
	defer m.mu.Unlock()
	fmt.Fprintf(m.w, format+"\n", args...)
}

var welcome = template.Must(template.New("").Parse(`
{{.Halls}} on sale, on a cluster of three nodes.
{{if .Rush}}
You can watch at {{.URL}}
{{else}}
  Open {{.URL}}

  1. Start a rush. A simulated crowd comes for the seats, and you can stand in line with it.
  2. Kill the leader in the middle of it, and watch the sale go on.
  3. Read the audit: was a seat sold twice, or a sale lost?

More to try: {{.URL}}docs/guides/demo
{{- if .Operations}}
Metrics: {{.Operations}}metrics
{{- end}}
Ctrl-C ends the demo{{if .Data}}. Its data stays in {{.Data}}{{else}}, and deletes its data{{end}}.
{{end}}`))

func (m *messages) welcome(d *demo) {
	data := map[string]any{"Halls": hallsAre(d.halls), "URL": server.URLOf(d.public), "Rush": d.cmd.Rush, "Data": d.cmd.Data, "Operations": ""}
	if d.operators != nil {
		data["Operations"] = server.URLOf(d.operators)
	}
	var text strings.Builder
	_ = welcome.Execute(&text, data) // a Builder does not fail
	m.printf("%s", &text)
}

// hallsAre returns the subject and verb of a sentence about the halls: "Your hall of 60 seats is".
func hallsAre(halls []*demoHall) string {
	var names []string
	for _, h := range halls {
		names = append(names, fmt.Sprintf("%s of %s seats", h.what, grouped(h.chart.Seats())))
	}
	if len(names) == 1 {
		return names[0] + " is"
	}
	return strings.Join(names, " and ") + " are"
}

func grouped[N int | int64](n N) string { return humanize.Comma(int64(n)) }

func (m *messages) rushStarted(state rush.State, seats rush.Seats) {
	how := "through a waiting room"
	if !state.WaitingRoom {
		how = "without a waiting room"
	}
	m.printf("%s people come for %s seats, %s. The sale opens in %.0f s.", grouped(state.People), grouped(seats.Total), how, -state.Seconds)
	if state.People < state.FullCrowd {
		m.printf("The machine is busy. Otherwise %s would come.", grouped(state.FullCrowd))
	}
}

func (m *messages) progress(state rush.State, seats rush.Seats, now measurement) {
	if state.Phase == rush.Selling && state.Seconds >= 1 {
		m.printf("%4.0f s  %7s sold  %7s in line  %7s inside  %9s claims refused",
			state.Seconds, grouped(seats.Sold), grouped(now.InLine), grouped(now.Inside), grouped(state.ClaimsRefused))
	}
}

func (m *messages) rushEnded(state rush.State, seats rush.Seats) {
	if state.Phase != rush.SoldOut {
		m.printf("With %s of %s seats sold, %s.", grouped(seats.Sold), grouped(seats.Total), state.Problem)
		return
	}
	m.printf("Sold out after %.0f s: %s seats. %s claims were granted and %s refused, with a latency of %.1f ms (p50) and %.1f ms (p99).",
		state.Seconds, grouped(seats.Sold), grouped(state.ClaimsGranted), grouped(state.ClaimsRefused), state.P50, state.P99)
}

func (m *messages) audited(a *rush.Audit) {
	digests := "agree"
	if !a.DigestsAgree {
		digests = "differ"
	}
	planted := ""
	if a.Planted {
		planted = " Two false sales were planted."
	}
	m.printf("Audit of %s sales on %s: %s sold twice, %s lost. The digests %s.%s",
		grouped(a.Sales), cli.Counted(a.Checked(), "replica"), cli.Counted(a.SoldTwice, "seat"), cli.Counted(a.SalesLost, "sale"), digests, planted)
}
