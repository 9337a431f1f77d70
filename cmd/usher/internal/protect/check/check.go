// Package check is usher protect check, which tests a guarded site from outside. It compares what a new visitor gets with what
// the gate says of itself. It never follows a redirect to the gate's entrance, so it takes no place.
package check

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/cmd/usher/internal/client"
	"github.com/usherhq/usher/cmd/usher/internal/protect/gate"
)

type Cmd struct {
	URL   string   `arg:"" name:"url" help:"The site's public address, e.g. https://shop.example."`
	Paths []string `arg:"" name:"path" optional:"" help:"Paths to request, with any query. Default: that of the URL, or else those of the gate's --guard."`
	client.CAFlag
}

func (c *Cmd) Help() string {
	return `It requests each path as a new visitor would, but joins no queue. Run it outside the site's own network. It exits with 1 if there is something to fix.`
}

// finding is a line of the report. It is a problem if it has a fix.
type finding struct {
	subject, text, fix string
}

func (c *Cmd) Run(ctx context.Context, t *cli.Term) error {
	if err := c.Trust(); err != nil {
		return err
	}
	origin, paths, err := c.targets()
	if err != nil {
		return err
	}
	findings, err := examine(ctx, &visitor{origin: origin}, paths)
	if errors.Is(err, http.ErrSchemeMismatch) {
		return fmt.Errorf("%s has no HTTPS: try http://%[1]s", origin.Host)
	}
	if err != nil {
		return err
	}

	width := 0
	for _, f := range findings {
		width = max(width, len(f.subject))
	}
	problems := 0
	for _, f := range findings {
		t.Line("%-*s  %s", width, f.subject, f.text)
		if f.fix != "" {
			t.Line("%-*s  Fix: %s", width, "", f.fix)
			problems++
		}
	}
	if problems > 0 {
		return fmt.Errorf("%s to fix", cli.Counted(problems, "problem"))
	}
	return nil
}

func (c *Cmd) targets() (origin *url.URL, paths []string, err error) {
	text := strings.TrimSpace(c.URL)
	if !strings.Contains(text, "://") {
		text = "https://" + text
	}
	site, err := url.Parse(text)
	if err != nil || site.Host == "" || site.Scheme != "http" && site.Scheme != "https" {
		return nil, nil, fmt.Errorf("%q: want an address such as https://shop.example", client.WithoutUser(c.URL))
	}
	if site.RequestURI() != "/" && !strings.HasPrefix(site.Path+"/", gate.Prefix) {
		paths = append(paths, targetOf(site))
	}
	for _, path := range c.Paths {
		reference := strings.TrimSpace(path)
		if strings.HasPrefix(reference, site.Host+"/") {
			reference = "//" + reference
		}
		u, err := site.ResolveReference(&url.URL{Path: "/"}).Parse(reference)
		if err != nil || !strings.EqualFold(u.Host, site.Host) {
			return nil, nil, fmt.Errorf("%q: want a path of %s, such as /buy", path, site.Host)
		}
		if !slices.Contains(paths, targetOf(u)) {
			paths = append(paths, targetOf(u))
		}
	}
	return &url.URL{Scheme: site.Scheme, User: site.User, Host: site.Host}, paths, nil
}

// examine makes all requests. It fails only if the site cannot be reached.
func examine(ctx context.Context, v *visitor, paths []string) (findings []finding, err error) {
	seen, err := v.findGate(ctx)
	if err != nil {
		return nil, err
	}
	if seen.Diagnosis == nil {
		findings = append(findings, judgeMissingGate(seen.response))
	} else {
		findings, err = examineGate(ctx, v, seen)
		if err != nil {
			return nil, err
		}
	}

	if len(paths) == 0 {
		paths = []string{"/"}
		if seen.Diagnosis != nil {
			paths = escaped(seen.Guard)
		}
	}
	for _, path := range paths {
		p, err := v.probe(ctx, path)
		if err != nil {
			return nil, err
		}
		findings = append(findings, judgePath(p, v.site()))
	}
	return findings, nil
}

func examineGate(ctx context.Context, v *visitor, seen view) ([]finding, error) {
	again, err := v.diagnose(ctx, "", "")
	if err != nil {
		return nil, err
	}
	forged, err := v.diagnose(ctx, "/forged", forgedAddress)
	if err != nil {
		return nil, err
	}
	queue, queueErr := v.get(ctx, seen.Queue, nil)
	return []finding{
		judgeGate(seen, again, v.site()), judgeOrigin("origin", seen.Origin, v.site()), judgeAddress(seen, forged), judgeRoom(seen, queue, queueErr),
	}, nil
}

// escaped returns the routes of a gate's configuration as a browser would send them.
func escaped(routes []string) (targets []string) {
	for _, route := range routes {
		path, query, _ := strings.Cut(route, "?")
		targets = append(targets, targetOf(&url.URL{Path: path, RawQuery: query}))
	}
	return targets
}

// targetOf escapes the spaces of a query, which package url leaves.
func targetOf(u *url.URL) string { return strings.ReplaceAll(u.RequestURI(), " ", "%20") }
