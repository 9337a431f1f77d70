// Package web serves the buyer's page, and the JavaScript client and web components that other pages import. All are
// embedded in the binary. The directory is also the npm package @usherhq/usher.
//
// The sources are ES modules in static. Browsers load the files in dist, which bundle those modules into a few small
// files. `.ci/run generate` builds them and the TypeScript declarations in types. Both are checked in, so that a build
// needs only Go.
package web

import (
	"bytes"
	"embed"
	"errors"
	"html/template"
	"io/fs"
	"maps"
	"net/http"
	"regexp"
	"strings"
	"sync"

	"github.com/usherhq/usher/transport/apidocs"
	"github.com/usherhq/usher/transport/internal/content"
	"github.com/usherhq/usher/transport/internal/proxy"
)

//go:generate go run -C bundle .

//go:embed static/index.html static/altcha/LICENSE.txt dist/*.js dist/*.css dist/client/chart.js dist/texts types/usher.d.ts
var tree embed.FS

var pageFiles = sync.OnceValue(func() map[string]*content.File { return load(tree) })

// policy allows images of the view from a seat, which venues host themselves.
var policy = strings.Replace(content.SecurityPolicy, "img-src 'self'", "img-src 'self' https:", 1)

// stripePolicy also allows what Stripe's elements need
// (https://docs.stripe.com/security/guide#content-security-policy). Stripe's script adds scripts and frames by URL,
// which Trusted Types would forbid.
var stripePolicy = strings.NewReplacer(
	"script-src 'self'", "script-src 'self' https://js.stripe.com https://*.js.stripe.com",
	"connect-src 'self'", "connect-src 'self' https://api.stripe.com",
	"require-trusted-types-for 'script'", "frame-src https://js.stripe.com https://*.js.stripe.com https://hooks.stripe.com",
).Replace(policy)

type page struct {
	files  map[string]*content.File
	policy string
	opener string // the Cross-Origin-Opener-Policy header
	banner func(*http.Request) template.HTML
}

// Handler serves the page at /, the client at /usher.js with its types at /usher.d.ts, expandChart at /client/chart.js, the
// web components at /elements.js with their languages under /texts/, the page's other files, and the documentation as
// [apidocs.Handler] does. Unknown paths get a 404, methods other than GET and HEAD a 405. Buyers pay in the sandbox.
func Handler() http.Handler {
	return page{files: pageFiles(), policy: policy, opener: content.NoPopups}
}

// HandlerWithBanner is like [Handler], but the page begins with the markup that banner returns for the request, as in usher
// demo. The markup can have no scripts or styles of its own; the page styles an element of the class "banner", with a <p> and a
// <nav> in it. banner is called concurrently.
func HandlerWithBanner(banner func(*http.Request) template.HTML) http.Handler {
	return page{files: pageFiles(), policy: policy, opener: content.NoPopups, banner: banner}
}

var publishableKey = regexp.MustCompile(`^pk_\w+$`)

// HandlerWithStripeMethods is like [Handler], but buyers pay through Stripe: by card, and with methods, which are those of the
// provider's stripe.Config.Methods. The key is public, so anything other than a publishable key is an error.
func HandlerWithStripeMethods(key string, methods []string) (http.Handler, error) {
	if !publishableKey.MatchString(key) {
		return nil, errors.New(`the key is not a Stripe publishable key, which begins with "pk_"`)
	}
	attributes := `payment="stripe" stripe-key="` + key + `"`
	if len(methods) > 0 {
		attributes += ` stripe-methods="` + template.HTMLEscapeString(strings.Join(methods, ",")) + `"`
	}
	return page{files: payingBy(pageFiles(), attributes), policy: stripePolicy, opener: content.AllowPopups}, nil // wallets such as Google Pay open a window
}

// WithoutSandbox returns the page for visitors who may book only what is free. A page that pays through Stripe stays the same.
func (p page) WithoutSandbox() http.Handler {
	p.files = payingBy(p.files, `payment="none"`)
	return p
}

func payingBy(files map[string]*content.File, attributes string) map[string]*content.File {
	all := maps.Clone(files)
	index := bytes.Replace(all["/"].Plain, []byte(`payment="sandbox"`), []byte(attributes), 1)
	all["/index.html"] = content.NewFile("index.html", index)
	all["/"] = all["/index.html"]
	return all
}

// First returns the URLs that the page requests first when it opens an event. They must be spelled exactly as in app.js
// and elements/visit.js.
func (page) First(eventID, chartID, chartSHA256 string) []string {
	event := "/v1/events/" + eventID
	if chartID == "" { // a standalone waiting room
		return []string{"/v1/events?limit=100", event}
	}
	return []string{
		"/v1/charts/" + chartID + "?sha256=" + chartSHA256 + "&format=compact",
		"/v1/events?limit=100", event, event + "/seats?format=packed",
	}
}

func (p page) ReadingFrom(origin string) http.Handler {
	p.policy = strings.Replace(p.policy, "connect-src 'self'", "connect-src 'self' "+origin, 1)
	return p
}

func (p page) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	content.Secure(w.Header(), p.policy, p.opener)
	f, ok := p.files[r.URL.Path]
	if !ok {
		apidocs.Handler().ServeHTTP(w, r)
		return
	}
	isIndex := f == p.files["/"]
	f = f.Below(proxy.BasePath(r))
	if p.banner != nil && isIndex {
		f = content.NewFile("index.html", bytes.Replace(f.Plain, []byte("<body>"), []byte("<body>\n  "+p.banner(r)), 1))
	}
	f.ServeHTTP(w, r)
}

// shared matches the files that pages of other origins may load.
var shared = regexp.MustCompile(`^/(usher\.js|usher\.d\.ts|elements\.js|onsale\.js|season\.js|client/chart\.js|texts/.+)$`)

// load panics if the build is broken, because a binary without its page must not start serving.
func load(tree fs.FS) map[string]*content.File {
	all := map[string]*content.File{"/icon.svg": content.NewFile("icon.svg", content.Icon)}
	for _, root := range []string{"static", "dist", "types"} {
		err := fs.WalkDir(tree, root, func(name string, entry fs.DirEntry, err error) error {
			if err != nil || entry.IsDir() {
				return err
			}
			data, err := fs.ReadFile(tree, name)
			if err != nil {
				return err
			}
			url := strings.TrimPrefix(name, root)
			all[url] = content.NewFile(name, data)
			all[url].Shared = shared.MatchString(url)
			return nil
		})
		if err != nil {
			panic("web: " + err.Error())
		}
	}
	all["/index.html"] = content.NewFile("index.html", content.Versioned(all["/index.html"].Plain, all))
	all["/"] = all["/index.html"]
	return all
}
