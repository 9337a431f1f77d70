package site

import (
	"fmt"
	"io/fs"
	"regexp"

	"github.com/yuin/goldmark/v2/ast"

	"github.com/usherhq/usher/docs"
)

var size = regexp.MustCompile(`viewBox="\S+ \S+ (\d+)\S* (\d+)`)

// diagrams replaces each Mermaid block with its rendered image, and keeps the source below it for screen readers. A diagram
// without an image stays a code block.
func (r reader) diagrams(doc ast.Node) {
	for n := doc.FirstChild(); n != nil; n = n.NextSibling() {
		if r.language(n) != "mermaid" {
			continue
		}
		name := docs.Diagram(n.(*ast.CodeBlock).Value.Bytes(r.source))
		picture, err := fs.ReadFile(r.all, name)
		m := size.FindSubmatch(picture)
		if err != nil || m == nil {
			continue
		}
		shown := newMarkup(fmt.Sprintf(`<figure class="diagram"><img src="/docs/%s" width="%s" height="%s" alt="Diagram, with its source below"><details><summary>Source</summary>`, name, m[1], m[2]), "</details></figure>\n")
		doc.ReplaceChild(n, shown)
		shown.AppendChild(n)
		n = shown
	}
}
