//go:build slow

package docs

import (
	"encoding/json"
	"flag"
	"fmt"
	"html"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/usherhq/usher/docs"
)

// draw is set by go generate. Drawing needs npm, which gets Mermaid, and Chromium.
var draw = flag.Bool("update", false, "draw the diagrams that have changed")

const mermaid = "mermaid@11.6.0"

// TestDiagrams checks that each Mermaid diagram of the documentation has its picture, and that no other picture is there.
func TestDiagrams(t *testing.T) {
	const folder = repository + "/docs/"
	block := regexp.MustCompile("(?ms)^```mermaid\n(.*?)^```$")
	missing := map[string]string{}
	pictures := []string{}
	err := fs.WalkDir(docs.Files, ".", func(name string, _ fs.DirEntry, err error) error {
		if err != nil || filepath.Ext(name) != ".md" {
			return err
		}
		text, err := fs.ReadFile(docs.Files, name)
		for _, m := range block.FindAllSubmatch(text, -1) {
			picture := docs.Diagram(m[1])
			pictures = append(pictures, picture)
			if _, err := fs.Stat(docs.Files, picture); err != nil {
				missing[picture] = string(m[1])
			}
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	old, err := fs.Glob(docs.Files, "diagrams/*")
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range old {
		if slices.Contains(pictures, name) {
			continue
		}
		if !*draw {
			t.Errorf("docs/%s is the picture of no diagram: run go generate ./proptest/product/docs", name)
		} else if err := os.Remove(folder + name); err != nil {
			t.Error(err)
		}
	}
	if *draw && len(missing) > 0 {
		for name, svg := range drawn(t, missing) {
			if err := os.WriteFile(folder+name, []byte(svg+"\n"), 0o644); err != nil {
				t.Error(err)
			}
		}
		return
	}
	for name, text := range missing {
		t.Errorf("docs/%s is missing: run go generate ./proptest/product/docs. It shows\n%s", name, text)
	}
}

// drawingPage draws the diagrams that are put in for %s, and shows the pictures as JSON. Names of elements are taken from the
// diagram's, so that each run gives the same.
const drawingPage = `<meta charset="utf-8"><body><script src="package/dist/mermaid.min.js"></script><script type="module">
	mermaid.initialize({ startOnLoad: false, theme: 'neutral', deterministicIds: true,
		fontFamily: 'system-ui, sans-serif', flowchart: { wrappingWidth: 420, subGraphTitleMargin: { top: 4, bottom: 10 } }, sequence: { width: 290 } });
	onerror = (message) => document.body.replaceChildren(message);
	const pictures = {};
	for (const [name, text] of Object.entries(%s)) {
		pictures[name] = (await mermaid.render(name.replace(/\W/g, '-'), text)).svg;
	}
	document.body.replaceChildren(JSON.stringify(pictures));
</script>`

// drawn returns the pictures of diagrams, by name.
func drawn(t *testing.T, diagrams map[string]string) (pictures map[string]string) {
	t.Helper()
	dir := t.TempDir()
	run := func(command ...string) string {
		var stderr strings.Builder
		c := exec.CommandContext(t.Context(), command[0], command[1:]...)
		c.Dir = dir
		c.Stderr = &stderr
		out, err := c.Output()
		if err != nil {
			t.Fatalf("%v: %v\n%s", command, err, &stderr)
		}
		return strings.TrimSpace(string(out))
	}
	run("tar", "xzf", run("npm", "pack", "--silent", mermaid), "package/dist/mermaid.min.js")
	list, err := json.Marshal(diagrams)
	if err != nil {
		t.Fatal(err)
	}
	page := filepath.Join(dir, "draw.html")
	if err := os.WriteFile(page, fmt.Appendf(nil, drawingPage, list), 0o600); err != nil {
		t.Fatal(err)
	}
	// Virtual time passes only while the page is idle, so the budget ends after the drawing, however long that takes.
	chromium := []string{"chromium", "--headless", "--host-resolver-rules=MAP * ~NOTFOUND", "--no-proxy-server", "--virtual-time-budget=10000", "--dump-dom", page}
	if os.Geteuid() == 0 {
		chromium = append(chromium, "--no-sandbox") // root cannot run it otherwise
	}
	_, body, _ := strings.Cut(strings.TrimSuffix(run(chromium...), "</body></html>"), "<body>")
	body = html.UnescapeString(body)
	if err := json.Unmarshal([]byte(body), &pictures); err != nil {
		t.Fatalf("Mermaid has failed: %s", body)
	}
	return pictures
}

// TestDocsDiagrams checks that sequence diagrams have no semicolon: Mermaid treats it as the end of a line,
// and shows an error in place of the diagram.
func TestDocsDiagrams(t *testing.T) {
	pages := manualPages(t)
	diagrams := 0
	for _, page := range pages {
		raw := readFile(t, page)
		for _, m := range regexp.MustCompile("(?ms)^```mermaid\nsequenceDiagram\n(.*?)^```$").FindAllStringSubmatch(raw, -1) {
			diagrams++
			if strings.Contains(m[1], ";") {
				t.Errorf("%s has a sequence diagram with a semicolon:\n%s", page, m[1])
			}
		}
	}
	if diagrams == 0 {
		t.Error("no diagram was found, so this test checked nothing")
	}
}
