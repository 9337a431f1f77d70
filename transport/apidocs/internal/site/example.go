package site

import (
	"regexp"
	"slices"
	"strings"

	"github.com/yuin/goldmark/v2/ast"
	tables "github.com/yuin/goldmark/v2/extension/ast"
)

type request struct {
	Method, Path, Body string
	Headers            []header
}

type header struct {
	Name, Value string
	Needed      bool
}

func (r request) Write() bool { return r.Method != "GET" && r.Method != "HEAD" }

func (r request) Lines() int { return strings.Count(r.Body, "\n") + 1 }

// examples turns the requests on a page into forms. The last request in a call's section is its main example, which
// is shown next to the text, after the first paragraph.
func (r reader) examples(doc ast.Node) error {
	for n := doc.FirstChild(); n != nil; {
		next := n.NextSibling()
		if r.language(n) == "http" {
			form, err := r.form(n, nil)
			if err != nil {
				return err
			}
			doc.ReplaceChild(n, form)
		} else if h, ok := n.(*ast.Heading); ok && h.Level == 2 && r.describesCall(h) {
			next = endOfSection(h)
			if err := r.callSection(doc, h, next); err != nil {
				return err
			}
		}
		n = next
	}
	return nil
}

func endOfSection(title *ast.Heading) ast.Node {
	n := title.NextSibling()
	for n != nil && !isSection(n) {
		n = n.NextSibling()
	}
	return n
}

func isSection(n ast.Node) bool {
	h, ok := n.(*ast.Heading)
	return ok && h.Level <= 2
}

func (r reader) describesCall(n *ast.Heading) bool {
	return slices.ContainsFunc(r.Headings, func(h *heading) bool { return h.Call != "" && h.ID == r.idOf(n) })
}

// callSection wraps the nodes from title up to end in three blocks: the head (heading, address and first paragraph), the main
// example, and the rest.
func (r reader) callSection(doc ast.Node, title *ast.Heading, end ast.Node) error {
	section := newMarkup(`<section class="call" aria-labelledby="`+r.idOf(title)+`">`, "</section>\n")
	head := newMarkup(`<div class="head">`, "</div>\n")
	example := newMarkup(`<div class="example">`, "</div>\n")
	rest := newMarkup(`<div class="rest">`, "</div>\n")
	doc.InsertBefore(title, section)

	var mainRequest ast.Node
	var headers []header
	for n := ast.Node(title); n != end; n = n.NextSibling() {
		if r.language(n) == "http" {
			mainRequest = n
		}
		if n.Kind() == tables.KindTable {
			headers = append(headers, r.headersIn(n)...)
		}
	}

	if mainRequest != nil {
		response := mainRequest.NextSibling()
		form, err := r.form(mainRequest, headers)
		if err != nil {
			return err
		}
		example.AppendChild(form)
		if response != end && r.language(response) == "json" {
			example.AppendChild(newMarkup(`<p class="label">Answer</p>`, ""))
			move(example, response, response.NextSibling())
		}
		doc.RemoveChild(mainRequest)
	}

	firstOfRest := title.NextSibling().NextSibling()
	if firstOfRest != end && firstOfRest.Kind() == ast.KindParagraph {
		firstOfRest = firstOfRest.NextSibling()
	}
	move(head, title, firstOfRest)
	move(rest, firstOfRest, end)
	section.AppendChild(head)
	section.AppendChild(example)
	section.AppendChild(rest)
	return r.examples(rest)
}

var headerPattern = regexp.MustCompile(`^header ([\w-]+)(\??)$`)

func (r reader) headersIn(table ast.Node) (all []header) {
	for _, row := range bodyRows(table) {
		m := headerPattern.FindStringSubmatch(r.text(row.FirstChild()))
		if m == nil {
			continue
		}
		all = append(all, header{Name: m[1], Needed: m[2] == ""})
	}
	return all
}

// form returns the form for a request in HTTP syntax, with extra fields for the given headers. Requests that Usher
// itself sends are only displayed.
func (r reader) form(block ast.Node, headers []header) (*markup, error) {
	code := block.(*ast.CodeBlock).Value
	head, body, _ := strings.Cut(code.Str(r.source), "\n\n")
	lines := strings.Split(strings.TrimSpace(head), "\n")
	m := callPattern.FindStringSubmatch(lines[0])
	if m == nil {
		shown := newMarkup("", "")
		shown.AppendChild(ast.NewCodeBlock(ast.CodeBlockKindFenced, code))
		return shown, nil
	}

	call := request{Method: m[1], Path: m[2], Body: strings.TrimSpace(body)}
	for _, line := range lines[1:] {
		name, value, _ := strings.Cut(line, ": ")
		call.Headers = append(call.Headers, header{Name: name, Value: value})
	}
	for _, also := range headers {
		if !slices.ContainsFunc(call.Headers, func(h header) bool { return h.Name == also.Name }) {
			call.Headers = append(call.Headers, also)
		}
	}
	var out strings.Builder
	err := layout.ExecuteTemplate(&out, "request.html", call)
	return newMarkup(out.String(), ""), err
}
