package site

import (
	"bytes"
	"fmt"
	"html/template"
	"io/fs"
	"path"
	"regexp"
	"strings"

	"github.com/yuin/goldmark"
	"github.com/yuin/goldmark/ast"
	"github.com/yuin/goldmark/extension"
	tables "github.com/yuin/goldmark/extension/ast"
	"github.com/yuin/goldmark/renderer"
	"github.com/yuin/goldmark/renderer/html"
	"github.com/yuin/goldmark/text"
	"github.com/yuin/goldmark/util"
)

// This file renders one Markdown file of the documentation as HTML; start at read. It parses the file with goldmark, and rewrites
// the syntax tree before rendering it: links, headings, diagrams, example requests and tables.

// read renders the Markdown file with this name and source. all is the whole documentation, for resolving links.
func read(all fs.FS, name string, source []byte) (*page, error) {
	r := reader{page: &page{Name: name, URL: urlOf(name)}, all: all, source: source, ids: map[string]int{}}
	doc := markdown.Parser().Parse(text.NewReader(source))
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
	if err := markdown.Renderer().Render(&body, source, doc); err != nil {
		return nil, fmt.Errorf("%s: %w", name, err)
	}
	r.Body = template.HTML(body.String())
	return r.page, nil
}

const repository = "https://github.com/usherhq/usher/blob/main/"

var markdown = goldmark.New(
	goldmark.WithExtensions(extension.GFM),
	// The files are our own, and may have line breaks in tables.
	goldmark.WithRendererOptions(html.WithUnsafe(), renderer.WithNodeRenderers(util.Prioritized(markupRenderer{}, 0))),
)

// markup is a node of the syntax tree that writes literal HTML before and after its children.
type markup struct {
	ast.BaseBlock
	open, end string
}

var kindMarkup = ast.NewNodeKind("Markup")

func (*markup) Kind() ast.NodeKind              { return kindMarkup }
func (m *markup) Dump(source []byte, level int) { ast.DumpHelper(m, source, level, nil, nil) }

type markupRenderer struct{}

func (markupRenderer) RegisterFuncs(r renderer.NodeRendererFuncRegisterer) {
	r.Register(kindMarkup, func(w util.BufWriter, _ []byte, n ast.Node, entering bool) (ast.WalkStatus, error) {
		m := n.(*markup)
		if entering {
			_, _ = w.WriteString(m.open) // the writer keeps its error
		} else {
			_, _ = w.WriteString(m.end)
		}
		return ast.WalkContinue, nil
	})
}

// reader renders one file.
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
			n.Destination = []byte(r.address(string(n.Destination)))
		case *ast.Link:
			to := r.address(string(n.Destination))
			n.Destination = []byte(to)

			// A README is an index. Record the links that begin a paragraph, cell or heading, for the navigation.
			if n.PreviousSibling() == nil && path.Base(r.Name) == "README.md" {
				to, _, _ = strings.Cut(to, "#")
				r.listed = append(r.listed, listed{group, to, r.text(n)})
			}
		}
	})
}

// address converts a link in a Markdown file to its URL on a running server.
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
		return "/" + name // a description, which every server has
	}
	if !ours {
		return repository + file + fragment
	}
	if info, err := fs.Stat(r.all, below); err == nil && info.IsDir() {
		below += "/README.md"
	}
	return urlOf(below) + fragment
}

// headings gives each heading its anchor, and a link to itself.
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
		h.SetAttributeString("id", []byte(id))
		if h.Level == 1 {
			r.Title = words
			return
		}
		h.AppendChild(h, &markup{open: ` <a class="here" href="#` + id + `" aria-label="Link to this section">#</a>`})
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
	n.ReplaceChild(n, n.FirstChild(), &markup{open: `<span class="method ` + m[1] + `">` + m[1] + `</span> <code>` + template.HTMLEscapeString(m[2]) + `</code>`})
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
	wrapper := &markup{open: `<div class="table">`, end: "</div>\n"}
	isFieldList := len(titles) == 3 && titles[1]+titles[2] == ""
	if !isFieldList {
		n.Parent().ReplaceChild(n.Parent(), n, wrapper)
		wrapper.AppendChild(wrapper, n)
		if strings.Join(titles, "") == "" {
			n.RemoveChild(n, head)
		}
		return
	}

	// Rebuild each row as a term, with its type, and a definition.
	wrapper.open = `<dl class="fields">`
	wrapper.end = "</dl>\n"
	for row := head.NextSibling(); row != nil; row = row.NextSibling() {
		entry := &markup{open: "<div>", end: "</div>\n"}
		name := &markup{open: "<dt>", end: "</dt>"}
		kind := &markup{open: ` <span class="kind">`, end: "</span>"}
		what := &markup{open: "<dd>", end: "</dd>"}
		for _, to := range []*markup{name, kind, what} {
			cell := row.FirstChild()
			if cell == nil {
				break
			}
			move(to, cell.FirstChild(), nil)
			row.RemoveChild(row, cell)
		}
		name.AppendChild(name, kind)
		entry.AppendChild(entry, name)
		if what.HasChildren() {
			entry.AppendChild(entry, what)
		}
		wrapper.AppendChild(wrapper, entry)
	}
	n.Parent().ReplaceChild(n.Parent(), n, wrapper)
}

// move moves a node and those that follow it into another one, up to the node end.
func move(to, from, end ast.Node) {
	for from != end {
		next := from.NextSibling()
		to.AppendChild(to, from)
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

// text returns the words of a node without their markup.
func (r reader) text(n ast.Node) string {
	var out strings.Builder
	r.walk(n, func(n ast.Node) {
		if t, ok := n.(*ast.Text); ok {
			out.Write(t.Segment.Value(r.source))
			if t.SoftLineBreak() {
				out.WriteByte(' ')
			}
		}
	})
	return out.String()
}

// language returns the language of a block of code, "" for all other nodes.
func (r reader) language(n ast.Node) string {
	if block, ok := n.(*ast.FencedCodeBlock); ok {
		return string(block.Language(r.source))
	}
	return ""
}
