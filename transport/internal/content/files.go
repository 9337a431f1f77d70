package content

import (
	"bytes"
	"compress/gzip"
	"crypto/sha256"
	_ "embed" // for the icon
	"encoding/base64"
	"net/http"
	"path"
	"strconv"
	"strings"
	"sync"
)

// SecurityPolicy allows a page to run only its own files: no inline script or style, and no other origin. No page may show it
// in a frame, because clicks can be stolen that way. 'self' includes the websocket of the same host.
const SecurityPolicy = "default-src 'self'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self'; object-src 'none'; " +
	"base-uri 'none'; form-action 'none'; frame-ancestors 'none'; require-trusted-types-for 'script'"

// Icon is the SVG that all pages have as their icon.
//
//go:embed icon.svg
var Icon []byte

// Files are revalidated, unless their URL has a version (/app.js?v=…). The version is not part of the path, so that any node can
// serve it during a rolling upgrade.
const (
	caching   = "no-cache, max-age=0" // Fastly ignores no-cache
	immutable = "public, max-age=31536000, immutable"
)

// fileTypes replaces the table of package mime, which depends on the host.
var fileTypes = map[string]string{
	".html": "text/html; charset=utf-8",
	".css":  "text/css; charset=utf-8",
	".js":   "text/javascript; charset=utf-8",
	".json": "application/json",
	".png":  "image/png",
	".svg":  "image/svg+xml",
	".txt":  "text/plain; charset=utf-8",
	".wasm": "application/wasm",
	".ts":   "text/plain; charset=utf-8", // package mime may take it for a video
}

// File is a file ready to send. Each encoding has its own ETag, because a strong tag names bytes, not content.
type File struct {
	Version  string
	Shared   bool // pages of other origins may load it too
	Plain    []byte
	kind     string
	plainTag string

	packing   sync.Once
	packed    []byte // gzip; nil if that would not be smaller
	packedTag string

	mounting sync.Once
	base     string
	mounted  *File
}

func NewFile(name string, content []byte) *File {
	f := &File{kind: typeOf(name), Plain: content, plainTag: tagOf(content)}
	f.Version = strings.Trim(f.plainTag, `"`)
	return f
}

// pack compresses the file at its first request, so that the first visitor does not wait for all files of a page.
func (f *File) pack() {
	if len(f.Plain) < worthPacking {
		return
	}
	if packed := compress(f.Plain); len(packed) < len(f.Plain)*9/10 {
		f.packed = packed
		f.packedTag = tagOf(packed)
	}
}

// worthPacking is the size, in bytes, from which a compressed file can save a packet.
const worthPacking = 1000

// Versioned returns an HTML page in which the addresses of files have their versions.
func Versioned(page []byte, files map[string]*File) []byte {
	for url, f := range files {
		page = bytes.ReplaceAll(page, []byte(`="`+url+`"`), []byte(`="`+url+`?v=`+f.Version+`"`))
	}
	return page
}

// LinksBelow returns an HTML page with a base path before its absolute paths. base must be from proxy.BasePath.
func LinksBelow(base string, page []byte) []byte {
	for _, attribute := range []string{` href="`, ` src="`} {
		page = bytes.ReplaceAll(page, []byte(attribute+"/"), []byte(attribute+base+"/"))
	}
	return page
}

// Below returns an HTML page with a base path before its links, and other files unchanged. An application may let clients choose
// the base path, so only the page for the first one is cached and compressed.
func (f *File) Below(base string) *File {
	if base == "" || f.kind != fileTypes[".html"] {
		return f
	}
	f.mounting.Do(func() {
		f.mounted = NewFile(".html", LinksBelow(base, f.Plain))
		f.base = base
	})
	if base == f.base {
		return f.mounted
	}
	other := NewFile(".html", LinksBelow(base, f.Plain))
	other.packing.Do(func() {})
	return other
}

// The values of Cross-Origin-Opener-Policy. With both, a page that opens this one gets no handle on it.
const (
	NoPopups    = "same-origin"
	AllowPopups = "same-origin-allow-popups" // windows that the page opens can report back to it
)

// Secure sets the headers that keep a page's scripts to what the policy allows. opener is [NoPopups] or [AllowPopups].
func Secure(h http.Header, policy, opener string) {
	h.Set("Content-Security-Policy", policy)
	h.Set("X-Content-Type-Options", "nosniff")
	h.Set("Referrer-Policy", "same-origin")
	h.Set("Permissions-Policy", "camera=(), geolocation=(), microphone=()")
	h.Set("Cross-Origin-Opener-Policy", opener)
}

func (f *File) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	h := w.Header()
	if r.Method != http.MethodGet && r.Method != http.MethodHead {
		h.Set("Allow", "GET, HEAD")
		http.Error(w, http.StatusText(http.StatusMethodNotAllowed), http.StatusMethodNotAllowed)
		return
	}

	h.Set("Cache-Control", caching)
	if r.URL.RawQuery == "v="+f.Version {
		h.Set("Cache-Control", immutable)
	}
	if f.Shared {
		h.Set("Access-Control-Allow-Origin", "*")
		h.Set("Cross-Origin-Resource-Policy", "cross-origin")
	}

	f.packing.Do(f.pack)
	body, tag := f.Plain, f.plainTag
	if f.packed != nil {
		h.Set("Vary", "Accept-Encoding")
		if acceptsGzip(r.Header.Values("Accept-Encoding")) {
			body, tag = f.packed, f.packedTag
		}
	}
	if notModified(w, r, tag) {
		return
	}
	if tag == f.packedTag {
		h.Set("Content-Encoding", "gzip")
	}
	h.Set("Content-Type", f.kind)
	h.Set("Content-Length", strconv.Itoa(len(body)))
	if r.Method == http.MethodGet {
		_, _ = w.Write(body) // an error here means that the client has gone
	}
}

func typeOf(name string) string {
	if kind, ok := fileTypes[path.Ext(name)]; ok {
		return kind
	}
	return "application/octet-stream"
}

// tagOf returns 128 bits of SHA-256 as an ETag. A file has the same tag on every node, so that any node can respond
// with 304.
func tagOf(content []byte) string {
	sum := sha256.Sum256(content)
	return `"` + base64.RawURLEncoding.EncodeToString(sum[:16]) + `"`
}

// packers are used again, because making one takes as long as packing a file.
var packers = sync.Pool{New: func() any {
	w, err := gzip.NewWriterLevel(nil, gzip.BestCompression)
	if err != nil {
		panic("content: " + err.Error())
	}
	return w
}}

func compress(content []byte) []byte {
	var out bytes.Buffer
	w := packers.Get().(*gzip.Writer)
	defer packers.Put(w)
	w.Reset(&out)
	_, err := w.Write(content)
	if err == nil {
		err = w.Close()
	}
	if err != nil {
		panic("content: " + err.Error())
	}
	return out.Bytes()
}
