package site

import (
	"bytes"
	"fmt"
	"html/template"
	"io"
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/yuin/goldmark/v2/ast"
	"github.com/yuin/goldmark/v2/extension"
	tables "github.com/yuin/goldmark/v2/extension/ast"
	"github.com/yuin/goldmark/v2/parser"
	"github.com/yuin/goldmark/v2/renderer"
	"github.com/yuin/goldmark/v2/renderer/html"
	"github.com/yuin/goldmark/v2/text"
)

// read renders one Markdown file. all is the whole documentation, for resolving links.
func read(all fs.FS, name string, source []byte) (*page, error) {
	r := reader{page: &page{Name: name, URL: urlOf(name)}, all: all, source: source, ids: map[string]int{}}
	doc := markdown.Parse(source)
	r.links(doc)
	r.headings(doc)
	r.diagrams(doc)
	if err := r.examples(doc); err != nil {
		return nil, fmt.Errorf("%s: %w", name, err)
	}

	// Collect the tables before rewriting them, since that replaces nodes of the tree.
	var tableNodes []ast.Node
	r.walk(doc, func(n ast.Node) {
		if n.Kind() == tables.KindTable {
			tableNodes = append(tableNodes, n)
		}
	})
	for _, n := range tableNodes {
		r.table(n)
	}
	var body bytes.Buffer
	if err := asHTML.Render(&body, source, doc); err != nil {
		return nil, fmt.Errorf("%s: %w", name, err)
	}
	r.Body = template.HTML(body.String())
	return r.page, nil
}

const repository = "https://github.com/usherhq/usher/blob/main/"

var (
	markdown = parser.New(parser.WithExtensions(extension.NewGFMParser()))
	asHTML   = html.New(
		html.WithExtensions(extension.NewGFMHTMLRenderer()),
		html.WithUnsafe(), // the files are our own, and may have line breaks in tables
		html.WithNodeRenderer(kindMarkup, html.NodeRendererFunc(renderMarkup)),
	)
)

// markup is a node of the syntax tree that writes literal HTML before and after its children.
type markup struct {
	ast.BaseBlock
	open, end string
}

var kindMarkup = ast.NewNodeKind("Markup")

func newMarkup(open, end string) *markup {
	m := &markup{open: open, end: end}
	m.Init(m)
	return m
}

func (*markup) Kind() ast.NodeKind          { return kindMarkup }
func (m *markup) Dump([]byte) *ast.NodeDump { return ast.NewNodeDump(m, nil) }

func renderMarkup(w io.Writer, _ []byte, n ast.Node, entering bool, _ renderer.Context) (ast.WalkStatus, error) {
	m := n.(*markup)
	tag := m.end
	if entering {
		tag = m.open
	}
	_, err := io.WriteString(w, tag)
	return ast.WalkContinue, err
}

type reader struct {
	*page
	all    fs.FS
	source []byte
	ids    map[string]int // how many headings have this anchor
}

// urlOf returns the address of a page: /docs/api/events for api/events.md, /docs/api/ for api/README.md.
func urlOf(name string) string {
	return "/docs/" + strings.TrimSuffix(strings.TrimSuffix(name, ".md"), "README")
}

// links rewrites links between files as links between pages. Files outside docs link to GitHub.
func (r reader) links(doc ast.Node) {
	group := ""
	r.walk(doc, func(n ast.Node) {
		switch n := n.(type) {
		case *ast.Heading:
			if n.Level == 2 {
				group = r.text(n)
			}
		case *ast.Image:
			n.Destination = text.NewSingleLineValueFromString(r.address(n.Destination.Value(r.source)), text.IdentityDecoder)
		case *ast.Link:
			to := r.address(n.Destination.Value(r.source))
			n.Destination = text.NewSingleLineValueFromString(to, text.IdentityDecoder)

			// A README is an index, from which the navigation is made.
			if n.PreviousSibling() == nil && path.Base(r.Name) == "README.md" {
				to, _, _ = strings.Cut(to, "#")
				r.listed = append(r.listed, listed{group, to, r.text(n)})
			}
		}
	})
}

func (r reader) address(link string) string {
	file, fragment, _ := strings.Cut(link, "#")
	if file == "" || file[0] == '/' || strings.Contains(file, ":") {
		return link
	}
	if fragment != "" {
		fragment = "#" + fragment
	}
	file = path.Join("docs", path.Dir(r.Name), file)
	below, ours := strings.CutPrefix(file, "docs/")
	if name, ok := strings.CutPrefix(file, "transport/apidocs/"); ok && strings.HasSuffix(name, ".json") {
		return "/" + name
	}
	if !ours {
		return repository + file + fragment
	}
	if info, err := fs.Stat(r.all, below); err == nil && info.IsDir() {
		below += "/README.md"
	}
	return urlOf(below) + fragment
}

func (r reader) headings(doc ast.Node) {
	r.walk(doc, func(n ast.Node) {
		h, ok := n.(*ast.Heading)
		if !ok {
			return
		}
		words := r.text(h)
		id := Anchor(words)
		r.ids[id]++
		if r.ids[id] > 1 {
			id = fmt.Sprintf("%s-%d", id, r.ids[id]-1)
		}
		h.SetAttribute("id", text.NewMultiLineValueFromString(id, text.IdentityDecoder))
		if h.Level == 1 {
			r.Title = words
			return
		}
		h.AppendChild(newMarkup(` <a class="here" href="#`+id+`" aria-label="Link to this section">#</a>`, ""))
		r.Headings = append(r.Headings, &heading{Level: h.Level, Text: words, ID: id, Call: r.call(h.NextSibling())})
	})
}

var callPattern = regexp.MustCompile(`^(GET|HEAD|POST|PUT|PATCH|DELETE) (/\S*)$`)

// call returns the method and path with which a paragraph begins, or "", and marks them up for styling.
func (r reader) call(n ast.Node) string {
	if n == nil || n.Kind() != ast.KindParagraph || n.FirstChild().Kind() != ast.KindCodeSpan {
		return ""
	}
	words := r.text(n.FirstChild())
	m := callPattern.FindStringSubmatch(words)
	if m == nil {
		return ""
	}
	n.ReplaceChild(n.FirstChild(), newMarkup(`<span class="method `+m[1]+`">`+m[1]+`</span> <code>`+template.HTMLEscapeString(m[2])+`</code>`, ""))
	return words
}

// table renders a three-column table in which only the first column has a heading as a definition list of field, type
// and description. Other tables are made scrollable.
func (r reader) table(n ast.Node) {
	head := n.FirstChild()
	var titles []string
	for cell := head.FirstChild(); cell != nil; cell = cell.NextSibling() {
		titles = append(titles, r.text(cell))
	}
	wrapper := newMarkup(`<div class="table">`, "</div>\n")
	isFieldList := len(titles) == 3 && titles[1]+titles[2] == ""
	if !isFieldList {
		n.Parent().ReplaceChild(n, wrapper)
		wrapper.AppendChild(n)
		if strings.Join(titles, "") == "" {
			n.RemoveChild(head)
		}
		return
	}

	wrapper.open = `<dl class="fields">`
	wrapper.end = "</dl>\n"
	for _, row := range bodyRows(n) {
		entry := newMarkup("<div>", "</div>\n")
		name := newMarkup("<dt>", "</dt>")
		kind := newMarkup(` <span class="kind">`, "</span>")
		what := newMarkup("<dd>", "</dd>")
		for _, to := range []*markup{name, kind, what} {
			cell := row.FirstChild()
			if cell == nil {
				break
			}
			move(to, cell.FirstChild(), nil)
			row.RemoveChild(cell)
		}
		name.AppendChild(kind)
		entry.AppendChild(name)
		if what.HasChildren() {
			entry.AppendChild(what)
		}
		wrapper.AppendChild(entry)
	}
	n.Parent().ReplaceChild(n, wrapper)
}

func bodyRows(table ast.Node) []ast.Node {
	body := table.LastChild()
	if body.Kind() != tables.KindTableBody {
		return nil
	}
	return slices.Collect(body.Children())
}

func move(to, from, end ast.Node) {
	for from != end {
		next := from.NextSibling()
		to.AppendChild(from)
		from = next
	}
}

func (r reader) walk(n ast.Node, do func(ast.Node)) {
	_ = ast.Walk(n, func(n ast.Node, entering bool) (ast.WalkStatus, error) { // the function returns no error
		if entering {
			do(n)
		}
		return ast.WalkContinue, nil
	})
}

func (r reader) text(n ast.Node) string {
	var out strings.Builder
	r.walk(n, func(n ast.Node) {
		switch n := n.(type) {
		case *ast.CodeSpan:
			out.WriteString(n.Value.Value(r.source))
		case *ast.Text:
			out.WriteString(n.Value.Value(r.source))
			if n.SoftLineBreak() {
				out.WriteByte(' ')
			}
		}
	})
	return out.String()
}

func (r reader) language(n ast.Node) string {
	block, ok := n.(*ast.CodeBlock)
	if !ok {
		return ""
	}
	language, _ := block.Language(r.source)
	return language
}

func (r reader) idOf(h *ast.Heading) string {
	id, _ := h.Attribute("id")
	return id.Value(r.source)
}
