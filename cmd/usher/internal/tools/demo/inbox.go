package demo

import (
	"context"
	"crypto/rand"
	_ "embed"
	"html/template"
	"io"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/usherhq/usher/engine/mail"
	"github.com/usherhq/usher/transport/mailer"
)

const (
	inboxPath = "/mail"
	inboxSize = 50 // messages, of up to about 250 KB each
	// inboxPolicy lets a message run no script and load nothing, as in a mail program.
	inboxPolicy = "sandbox; default-src 'none'; img-src data:; style-src 'unsafe-inline'; base-uri 'none'; frame-ancestors 'none'"
)

// inbox is the demo's mail.Sender, which shows the latest messages on a page. Simulated buyers have no addresses, so all are for
// visitors.
type inbox struct {
	publicURL string

	mu     sync.Mutex
	latest []received // newest first; never changed in place
}

type received struct {
	ID, To, Subject string
	At              time.Time
	html            string
}

//go:embed inbox.html.tmpl
var inboxSource string

var inboxMarkup = template.Must(template.New("").Parse(inboxSource))

func (in *inbox) Send(_ context.Context, m *mail.Message) error {
	subject, html, err := mailer.Preview(m, in.publicURL)
	if err != nil {
		return &mail.RejectedError{Code: 554, Reason: err.Error()}
	}
	in.mu.Lock()
	defer in.mu.Unlock()
	newest := received{ID: rand.Text(), To: m.To, Subject: subject, At: time.Now(), html: html}
	kept := in.latest[:min(len(in.latest), inboxSize-1)]
	in.latest = append([]received{newest}, kept...)
	return nil
}

func (in *inbox) messages() []received {
	in.mu.Lock()
	defer in.mu.Unlock()
	return in.latest
}

// serve shows a message, or the list if id is empty or no longer known.
func (in *inbox) serve(w http.ResponseWriter, id string) {
	h := w.Header()
	h.Set("Content-Type", "text/html; charset=utf-8")
	h.Set("Content-Security-Policy", inboxPolicy)
	h.Set("Cache-Control", "no-store")
	all := in.messages()
	if i := slices.IndexFunc(all, func(m received) bool { return m.ID == id }); i >= 0 {
		_, _ = io.WriteString(w, all[i].html) // the visitor may have left
		return
	}
	if id != "" {
		w.WriteHeader(http.StatusNotFound)
	}
	_ = inboxMarkup.Execute(w, map[string]any{"Messages": all, "Size": inboxSize})
}

// buyersPage is the page handler that the type pages wraps. A plain http.Handler would hide First, from which the server learns
// what to preload.
type buyersPage interface {
	http.Handler
	First(eventID, chartID, chartSHA256 string) []string
}

type pages struct {
	buyersPage
	inbox *inbox
}

func (p pages) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if id, ok := strings.CutPrefix(r.URL.Path+"/", inboxPath+"/"); ok {
		p.inbox.serve(w, strings.Trim(id, "/"))
		return
	}
	p.buyersPage.ServeHTTP(w, r)
}
