// Package site renders the Markdown files in docs as web pages. Start reading at New.
package site

import (
	"bytes"
	"embed"
	"encoding/json"
	"html/template"
	"io/fs"
	"maps"
	"net/http"
	"path"
	"slices"
	"strings"

	"github.com/usherhq/usher/transport/internal/content"
	"github.com/usherhq/usher/transport/internal/proxy"
)

//go:embed static
var static embed.FS

//go:embed *.html
var layouts embed.FS

var layout = template.Must(template.ParseFS(layouts, "*.html"))

type Site struct {
	files   map[string]*content.File // by path
	missing []byte
}

type page struct {
	Name     string // of the file: api/events.md
	URL      string
	Title    string
	Short    string     // the title in the navigation, as the index names the page
	Nested   bool       // whether the navigation shows it below the README of its directory
	Headings []*heading // without the title
	Body     template.HTML
	listed   []listed // what it links to, if it is an index
}

type heading struct {
	Level    int
	Text, ID string
	Call     string // the method and path that this section describes, if it does
}

func (h *heading) Method() string {
	method, _, _ := strings.Cut(h.Call, " ")
	return method
}

// listed is a link that begins a line, a cell or a heading of an index.
type listed struct{ group, url, text string }

type group struct {
	Title string
	Pages []*page
}

// New renders each Markdown file. described maps paths to the API descriptions. New panics on an error, since all its input is
// embedded at build time.
func New(markdown fs.FS, described map[string][]byte) *Site {
	s := &Site{files: map[string]*content.File{"/docs/icon.svg": content.NewFile("icon.svg", content.Icon)}}
	s.add(must(fs.Sub(static, "static")), nil)

	pages := map[string]*page{}
	s.add(markdown, func(name string, data []byte) {
		p := must(read(markdown, name, data))
		pages[p.URL] = p
	})

	groups := navigation(pages)
	var order []*page
	for _, g := range groups {
		order = append(order, g.Pages...)
	}
	s.files["/docs/index.json"] = content.NewFile("index.json", searchIndex(pages["/docs/"], order))

	made := map[string]*content.File{}
	for _, p := range pages {
		v := view{Page: p, Groups: groups}
		if i := slices.Index(order, p); i > 0 {
			v.Before = order[i-1]
		}
		if i := slices.Index(order, p); i < len(order)-1 {
			v.After = order[i+1]
		}
		f := content.NewFile(".html", s.html(v))
		made[p.URL] = f
		if short, ok := strings.CutSuffix(p.URL, "/"); ok {
			made[short] = f
		}
	}
	s.missing = s.html(view{Groups: groups, Page: &page{Title: "Page not found", Body: "<h1>Page not found</h1><p>Use the search, or browse the list of pages.</p>"}})
	maps.Copy(s.files, made)
	// The descriptions are added last, so that s.html appends no version to their URLs, which people copy into their tools.
	for name, data := range described {
		s.files[name] = content.NewFile(name, data)
		s.files[name].Shared = true
	}
	return s
}

// add adds all files. Markdown files are passed to read instead.
func (s *Site) add(from fs.FS, read func(name string, data []byte)) {
	err := fs.WalkDir(from, ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		data, err := fs.ReadFile(from, name)
		if path.Ext(name) == ".md" {
			read(name, data)
		} else {
			s.files["/docs/"+name] = content.NewFile(name, data)
		}
		return err
	})
	if err != nil {
		panic("site: " + err.Error())
	}
}

func must[T any](v T, err error) T {
	if err != nil {
		panic("site: " + err.Error())
	}
	return v
}

type view struct {
	Page          *page
	Groups        []*group
	Before, After *page
}

// Expands opens only the page's own group, or else the first, so that all groups fit on the screen.
func (v view) Expands(g *group) bool {
	own := slices.IndexFunc(v.Groups, func(g *group) bool { return slices.Contains(g.Pages, v.Page) })
	return g == v.Groups[max(own, 0)]
}

// html lays out a page. It appends each file's version to the links to that file, so that browsers can cache the files.
func (s *Site) html(v view) []byte {
	var out bytes.Buffer
	if err := layout.ExecuteTemplate(&out, "page.html", v); err != nil {
		panic("site: " + err.Error())
	}
	return content.Versioned(out.Bytes(), s.files)
}

func (s *Site) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	content.Secure(w.Header(), content.SecurityPolicy, content.NoPopups)

	base := proxy.BasePath(r)
	if f, ok := s.files[r.URL.Path]; ok {
		f.Below(base).ServeHTTP(w, r)
		return
	}
	w.Header().Set("Content-Type", "text/html; charset=utf-8")
	w.WriteHeader(http.StatusNotFound)
	_, _ = w.Write(content.LinksBelow(base, s.missing)) // an error here means that the client has gone
}

// navigation returns all pages in the order of docs/README.md. A directory's README is followed by the pages that it
// lists. Unlisted pages come last in the first group that has other pages of their directory.
func navigation(pages map[string]*page) []*group {
	var groups []*group
	seen := map[*page]bool{pages["/docs/"]: true}
	add := func(title string, p *page, short string) {
		if p == nil || seen[p] {
			return
		}
		seen[p] = true
		p.Short = short
		i := slices.IndexFunc(groups, func(g *group) bool { return g.Title == title })
		if i < 0 {
			i = len(groups)
			groups = append(groups, &group{Title: title})
		}
		groups[i].Pages = append(groups[i].Pages, p)
	}

	for _, l := range pages["/docs/"].listed {
		p := pages[l.url]
		add(l.group, p, l.text)
		if p == nil || path.Base(p.Name) != "README.md" {
			continue
		}
		for _, inner := range p.listed {
			if below := pages[inner.url]; below != nil && below != p && strings.HasPrefix(inner.url, p.URL) {
				below.Nested = true
				add(l.group, below, inner.text)
			}
		}
	}

	var rest []*page
	for _, p := range pages {
		if !seen[p] {
			rest = append(rest, p)
		}
	}
	slices.SortFunc(rest, func(a, b *page) int { return strings.Compare(a.Name, b.Name) })
	for _, p := range rest {
		add(groupOfDirectory(groups, path.Dir(p.Name)), p, p.Title)
	}
	return groups
}

func groupOfDirectory(groups []*group, dir string) string {
	for _, g := range groups {
		if slices.ContainsFunc(g.Pages, func(p *page) bool { return path.Dir(p.Name) == dir }) {
			return g.Title
		}
	}
	return "More"
}

// searchIndex lists all headings for the search: text, address, page, and the call that the section describes.
func searchIndex(start *page, order []*page) []byte {
	var all [][4]string
	for _, p := range append([]*page{start}, order...) {
		all = append(all, [4]string{p.Title, p.URL})
		for _, h := range p.Headings {
			all = append(all, [4]string{h.Text, p.URL + "#" + h.ID, p.Title, h.Call})
		}
	}
	return must(json.Marshal(all))
}
