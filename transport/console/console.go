// Package console serves the back office for box-office staff, promoters, door staff and admins. It is a page that calls the
// public API and nothing else. Give [Handler] to [transport.Config] as Console; a program that does not import this package
// does not carry the console's files.
//
// The sources are in app. `.ci/run generate` builds them into dist, which is checked in, so that a build needs only Go.
package console

import (
	"bytes"
	"html/template"
	"io/fs"
	"net/http"
	"path"
	"regexp"
	"strings"
	"sync"

	"github.com/usherhq/usher/transport/internal/content"
	"github.com/usherhq/usher/transport/internal/proxy"
)

const root = "/console/"

// policy extends the usual Content-Security-Policy to allow the QR decoder, which is WebAssembly, and images that a script has
// made or read from a file.
var policy = strings.NewReplacer(
	"script-src 'self'", "script-src 'self' 'wasm-unsafe-eval'",
	"img-src 'self'", "img-src 'self' blob:",
).Replace(content.SecurityPolicy)

// Handler serves the console at /console/. Every path below it that does not name a file is a screen, and gets the page.
func Handler() http.Handler { return handler{} }

// HandlerWithBanner is like [Handler], but the page begins with the markup that banner returns for the request, as in usher
// demo. The markup can have no inline scripts or styles, and the console does not style it, so it needs a <link> to a
// stylesheet of the same origin. banner is called concurrently.
func HandlerWithBanner(banner func(*http.Request) template.HTML) http.Handler {
	return handler{banner: banner}
}

type handler struct {
	banner func(*http.Request) template.HTML // nil: none
}

func (h handler) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	content.Secure(w.Header(), policy, content.NoPopups)
	w.Header().Set("Permissions-Policy", "camera=(self), geolocation=(), microphone=()") // the door scans tickets
	all := loaded()
	base := proxy.BasePath(r)
	switch f, isFile := all[r.URL.Path]; {
	case isFile:
		f.Below(base).ServeHTTP(w, r)
	case r.URL.Path+"/" == root:
		http.Redirect(w, r, base+root, http.StatusMovedPermanently)
	case strings.HasPrefix(r.URL.Path, root) && !namesFile(r.URL.Path):
		h.page(r).ServeHTTP(w, r)
	default:
		http.NotFound(w, r)
	}
}

func (h handler) page(r *http.Request) *content.File {
	f := loaded()[root+"index.html"].Below(proxy.BasePath(r))
	if h.banner == nil {
		return f
	}
	return content.NewFile("index.html", bytes.Replace(f.Plain, []byte("<body>"), []byte("<body>\n  "+h.banner(r)), 1))
}

// namesFile tells files from screens. Files are only in the root and in texts/. Further down, a dot can belong to an ID:
// /console/charts/hall.seated.
func namesFile(urlPath string) bool {
	dir, name := path.Split(urlPath)
	dirHasFiles := dir == root || dir == root+"texts/"
	return dirHasFiles && path.Ext(name) != ""
}

// shared matches the files that pages of other origins may load: those of <usher-chart-designer>.
var shared = regexp.MustCompile(`^(designer\.js|designer\.d\.ts|texts/.+)$`)

// loaded reads the files at the first request, so that they do not delay a server's start. It panics only if the build is broken.
var loaded = sync.OnceValue(func() map[string]*content.File {
	all := map[string]*content.File{root + "icon.svg": content.NewFile("icon.svg", content.Icon)}
	tree := built()
	err := fs.WalkDir(tree, ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		data, err := fs.ReadFile(tree, name)
		all[root+name] = content.NewFile(name, data)
		all[root+name].Shared = shared.MatchString(name)
		return err
	})
	if err != nil {
		panic("console: " + err.Error())
	}

	all[root+"index.html"] = content.NewFile("index.html", content.Versioned(all[root+"index.html"].Plain, all))
	return all
})
