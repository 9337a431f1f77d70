package demo

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"html/template"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/usherhq/usher/engine"
)

var pageBannerMarkup = template.Must(template.New("").Parse(`<link rel="stylesheet" href="/demo/banner.css">
  {{- if .Panel}}<link rel="stylesheet" href="/demo/panel.css"><script type="module" src="/demo/panel.js"></script>{{end}}
  <aside class="banner" lang="en" dir="ltr" aria-label="About this demo">
    <p><strong>Demo</strong> {{.Note}}</p>
    <nav aria-label="Demo">
      {{- range .Tabs}}<a href="{{.URL}}"{{if .Current}} aria-current="page"{{end}}>{{.Name}}</a>{{end -}}
      {{- if .OnSaleRoom}}<a href="{{.OnSaleRoom}}">On-sale room</a>{{end -}}
      <a href="/mail">Mail</a><a href="/console/">Console</a><a href="/docs">Docs</a></nav>
  </aside>`))

type banner struct {
	Note       string
	Tabs       []tab
	OnSaleRoom string // the console's screen for the event that the page shows
	Panel      bool
}

type tab struct {
	Name, URL string
	Current   bool
}

// frontPage redirects to the event that the panel follows, because the page by itself would show the earliest of all. Requests
// wait until the shows are on sale.
func (d *demo) frontPage(page http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		select {
		case <-d.opened:
		case <-r.Context().Done():
			return
		}
		query := r.URL.Query()
		if strings.TrimSpace(query.Get("event")+query.Get("venue")) != "" {
			page.ServeHTTP(w, r)
			return
		}
		query.Del("venue")
		query.Set("event", d.onSale.Load().controls.meter.following().eventID)
		http.Redirect(w, r, "/?"+query.Encode(), http.StatusFound)
	})
}

func (d *demo) pageBanner(r *http.Request) template.HTML {
	b := banner{Note: "Payments are simulated.", Panel: true}
	if sale := d.onSale.Load(); sale != nil {
		b = sale.banner(r.Context(), r.URL.Query(), sale.controls.meter.following().eventID, sale.controls.hasQuorum())
	}
	return b.markup()
}

func (b banner) markup() template.HTML {
	var out strings.Builder
	_ = pageBannerMarkup.Execute(&out, b) // a Builder does not fail
	return template.HTML(out.String())
}

// banner returns the banner for the page with this query. A rush has no tab of its own, so the first show's tab links to
// followed, the event on the panel.
func (sale *onSale) banner(ctx context.Context, query url.Values, followed string, quorum bool) banner {
	home := sale.shows[0]
	current := cmp.Or(query.Get("event"), home.id)
	b := banner{Note: "Payments are simulated."}
	if !query.Has("venue") { // the page shows one event, and not a venue's list
		b.OnSaleRoom = "/console/events/" + url.PathEscape(current) + "/onsale"
		b.Panel = current == home.id || isRush(current)
	}

	for _, s := range slices.SortedFunc(slices.Values(sale.shows), func(a, b *show) int { return a.days - b.days }) {
		link := url.Values{"event": {s.id}}
		if s == home {
			link.Set("event", followed)
		}
		if query.Has("lang") {
			link["lang"] = query["lang"]
		}
		holdsPanel := s == home && b.Panel
		isCurrent := s.id == current || holdsPanel
		b.Tabs = append(b.Tabs, tab{Name: s.tab, URL: "/?" + link.Encode(), Current: isCurrent})
		if s.id == current {
			b.Note = s.note(ctx, sale.crowd)
		}
	}

	if isRush(current) {
		b.Note = "This rush is over. Its bookings remain."
	}
	if isRush(current) && current == followed {
		b.Note = "The crowd and all payments are simulated. The nodes and their faults are real."
	}
	if !b.Panel && !quorum {
		b.Note = fmt.Sprintf("Two of the three nodes are down, so nothing is sold. Bring one back under %s.", home.tab)
	}
	return b
}

func (d *demo) consoleBanner(*http.Request) template.HTML {
	back := "/"
	if sale := d.onSale.Load(); sale != nil {
		back += "?" + url.Values{"event": {sale.controls.meter.following().eventID}}.Encode()
	}
	return template.HTML(`<link rel="stylesheet" href="/demo/console.css"><nav class="demo-link" aria-label="Demo"><a href="` + back + `">← Demo</a></nav>`)
}

// note says what is simulated at a show. c is nil if there are no simulated buyers.
func (s *show) note(ctx context.Context, c *crowd) string {
	event, err := s.engine().Event(engine.WithConsistency(ctx, engine.Local), s.id)
	switch {
	case event.Unpublished:
		return "This show is unpublished. In the demo, everybody counts as staff and still sees it."
	case errors.Is(err, engine.ErrUnknownEvent), err == nil && !isOnSale(&event, time.Now()):
		return "This show is off sale. It is back when the demo starts again."
	case c == nil:
		return "Payments are simulated." + s.voucherHint(&event)
	case event.WaitingRoom != nil && !s.gated:
		return "Payments are simulated. No simulated buyer joins a waiting room that you have added."
	case s.gated:
		return "The people in the queue and all payments are simulated. Join them."
	case s.soldOut() && !event.ResaleClosed:
		return "Join the waiting list: simulated buyers give tickets back within seconds."
	case s.voucher == "":
		return fmt.Sprintf("About %.*f simulated buyers arrive each second. Payments are simulated too.", decimals(c.currentRate()), c.currentRate())
	}
	return "The other buyers and all payments are simulated." + s.voucherHint(&event)
}

func (s *show) voucherHint(event *engine.Event) string {
	if s.voucher == "" || !event.HasVouchers || s.soldOut() {
		return ""
	}
	return fmt.Sprintf(" Try the voucher %s.", s.voucher)
}

func decimals(rate float64) int {
	if rate < 2 {
		return 1
	}
	return 0
}
