// Package docs embeds the documentation that every server serves at /docs.
package docs

import (
	"crypto/sha256"
	"embed"
	"fmt"
)

// Files contains all pages and images.
//
//go:embed *.md */*.md *.svg *.png diagrams
var Files embed.FS

// Diagram returns the path in [Files] of the image that was rendered from a Mermaid diagram's source.
func Diagram(source []byte) string {
	sum := sha256.Sum256(source)
	return fmt.Sprintf("diagrams/%x.svg", sum[:6])
}
