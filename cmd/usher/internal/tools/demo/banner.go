package demo

import (
	"cmp"
	"fmt"
	"html/template"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"sync/atomic"
)

// banner is the strip at the top of the demo's page. It says what is simulated, and links to the shows, the mail, the console and the docs.
type banner struct {
	onSale atomic.Pointer[onSale] // nil until the shows are on sale
}

type onSale struct {
	shows []*show
	crowd *crowd // nil without buyers
}

var bannerMarkup = template.Must(template.New("").Parse(`<aside class="banner" lang="en" dir="ltr" aria-label="About this demo">
    <p><strong>Demo</strong> {{.Note}}</p>
    <nav aria-label="Demo">
      {{- range .Tabs}}<a href="{{.URL}}"{{if .Current}} aria-current="page"{{end}}>{{.Name}}</a>{{end -}}
      <a href="/mail">Mail</a><a href="/console/">Console</a><a href="/docs">Docs</a></nav>
  </aside>`))

type tab struct {
	Name, URL string
	Current   bool
}

// markup returns the banner for a request of the page.
func (b *banner) markup(r *http.Request) template.HTML {
	note, tabs := "Payments are simulated.", []tab(nil)
	if sale := b.onSale.Load(); sale != nil {
		query := r.URL.Query()
		current := cmp.Or(query.Get("event"), sale.shows[0].id)
		for _, s := range slices.SortedFunc(slices.Values(sale.shows), func(a, b *show) int { return a.days - b.days }) {
			link := url.Values{"event": {s.id}}
			if query.Has("lang") {
				link["lang"] = query["lang"]
			}
			tabs = append(tabs, tab{s.tab, "/?" + link.Encode(), s.id == current})
			if s.id == current {
				note = s.note(sale.crowd)
			}
		}
	}
	var out strings.Builder
	_ = bannerMarkup.Execute(&out, map[string]any{"Note": note, "Tabs": tabs}) // a Builder does not fail
	return template.HTML(out.String())
}

// note says what is simulated at a show, and what a visitor can try. c is nil if there are no simulated buyers.
func (s *show) note(c *crowd) string {
	note := "The other buyers and all payments are simulated."
	switch {
	case c == nil:
		note = "Payments are simulated."
	case s.gated:
		return "The people in the queue and all payments are simulated. Join them."
	case s.soldOut():
		return "Join the waiting list: simulated buyers give tickets back within seconds."
	case s.voucher == "":
		return fmt.Sprintf("About %.*f simulated buyers arrive each second. Payments are simulated too.", decimals(c.currentRate()), c.currentRate())
	}
	if s.voucher != "" && !s.soldOut() {
		note += fmt.Sprintf(" Try the voucher %s.", s.voucher)
	}
	return note
}

// decimals returns how many decimals a rate needs.
func decimals(rate float64) int {
	if rate < 2 {
		return 1
	}
	return 0
}
