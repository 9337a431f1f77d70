package demo

import (
	"context"
	"embed"
	"encoding/json"
	"errors"
	"io/fs"
	"math"
	"net/http"
	"strconv"
	"strings"
	"time"

	"github.com/usherhq/usher/transport"
)

const (
	panelPath = "/demo/"
	// controlTimeout bounds a control that waits for the cluster.
	controlTimeout = 30 * time.Second
)

// dist holds the build of transport/console/app/src/demo. `.ci/run generate` makes it.
//
//go:embed dist
var dist embed.FS

var errStarting = errors.New("the demo is starting")

// panelHandler belongs to the demo and not to a node, so it responds whichever nodes are down.
func (d *demo) panelHandler() http.Handler {
	files, _ := fs.Sub(dist, "dist") // the name is valid
	mux := http.NewServeMux()
	mux.Handle("GET /demo/{file}", http.StripPrefix(panelPath, http.FileServerFS(files)))
	mux.HandleFunc("GET /demo/state", d.serveState)
	control := func(path string, do func(ctx context.Context, c *controls, r *http.Request) error) {
		mux.HandleFunc("POST "+path, func(w http.ResponseWriter, r *http.Request) { d.serveControl(w, r, do) })
	}
	control("/demo/rush", startVisitorsRush)
	control("/demo/reset", func(ctx context.Context, c *controls, _ *http.Request) error { return c.reset(ctx) })
	const honest, withFalseSales = false, true
	control("/demo/audit", func(ctx context.Context, c *controls, _ *http.Request) error { return c.auditNow(ctx, honest) })
	control("/demo/plant", func(ctx context.Context, c *controls, _ *http.Request) error { return c.auditNow(ctx, withFalseSales) })
	for verb, f := range map[string]fault{"stop": stopNode, "cut": cutNode} {
		control("/demo/nodes/{id}/"+verb, func(_ context.Context, c *controls, r *http.Request) error {
			_, err := c.breakNode(r.PathValue("id"), f)
			return err
		})
	}
	control("/demo/nodes/{id}/restore", func(_ context.Context, c *controls, r *http.Request) error { return c.restoreNode(r.PathValue("id")) })
	return onlyOwnPages(mux)
}

// startVisitorsRush starts a rush from the panel, and audits it once it has sold out.
func startVisitorsRush(ctx context.Context, c *controls, r *http.Request) error {
	waitingRoom := r.URL.Query().Get("waiting_room") != "false"
	lobby := scriptLobby
	if waitingRoom {
		lobby = visitorLobby
	}
	started, err := c.startRush(ctx, waitingRoom, lobby)
	if err != nil {
		return err
	}
	c.auditWhenSoldOut(started)
	return nil
}

// onlyOwnPages refuses requests from other websites that the visitor has open, so that they cannot press the panel's buttons.
func onlyOwnPages(h http.Handler) http.Handler {
	sameOrigin := http.NewCrossOriginProtection().Handler(h)
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Cache-Control", "no-store")
		w.Header().Set("X-Content-Type-Options", "nosniff")
		sameOrigin.ServeHTTP(w, r)
	})
}

// onlyLocal keeps strangers from the whole demo, because no key guards its panel or the mail in its inbox.
func onlyLocal(h http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if !transport.IsLocal(r) {
			writeMessage(w, http.StatusForbidden, errors.New("the demo serves only direct callers on its own machine: open it at 127.0.0.1, without a proxy"))
			return
		}
		h.ServeHTTP(w, r)
	})
}

func (d *demo) serveState(w http.ResponseWriter, r *http.Request) {
	sale := d.onSale.Load()
	if sale == nil {
		writeMessage(w, http.StatusServiceUnavailable, errStarting)
		return
	}
	since, _ := strconv.ParseInt(r.URL.Query().Get("since"), 10, 64) // without a time, all samples
	writeJSON(w, http.StatusOK, sale.controls.state(since))
}

// serveControl carries out a button's action, even if the visitor leaves the page meanwhile.
func (d *demo) serveControl(w http.ResponseWriter, r *http.Request, do func(context.Context, *controls, *http.Request) error) {
	sale := d.onSale.Load()
	if sale == nil {
		writeMessage(w, http.StatusServiceUnavailable, errStarting)
		return
	}
	if d.cmd.Rush {
		writeMessage(w, http.StatusConflict, errors.New("the terminal is in control: start the demo without --rush to use the buttons"))
		return
	}
	ctx, cancel := context.WithTimeout(sale.controls.ctx, controlTimeout)
	defer cancel()
	if err := do(ctx, sale.controls, r); err != nil {
		writeMessage(w, http.StatusConflict, err)
		return
	}
	writeJSON(w, http.StatusOK, sale.controls.state(math.MaxInt64)) // without samples, since none is that late
}

// writeMessage responds with an error as a sentence for the visitor.
func writeMessage(w http.ResponseWriter, status int, err error) {
	text := strings.TrimPrefix(err.Error(), "usher: ")
	if !strings.HasPrefix(text, "node-") && !strings.HasPrefix(text, "replica-") {
		text = strings.ToUpper(text[:1]) + text[1:]
	}
	writeJSON(w, status, map[string]string{"message": text + "."})
}

func writeJSON(w http.ResponseWriter, status int, body any) {
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(status)
	_ = json.NewEncoder(w).Encode(body) // the visitor may have left
}
