//go:build slow

package docs

import (
	"encoding/json"
	"flag"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"

	"github.com/usherhq/usher/docs"
)

// draw is set by go generate. Drawing needs npm, which gets Mermaid, and Chromium.
var draw = flag.Bool("update", false, "draw the diagrams that have changed")

const mermaid = "mermaid@11.6.0"

// TestDiagrams checks that each Mermaid diagram of the documentation has its picture, and that no other picture is there.
func TestDiagrams(t *testing.T) {
	const folder = repository + "/docs/"
	block := regexp.MustCompile("(?ms)^```mermaid\n(.*?)^```$")
	missing, pictures := map[string]string{}, []string{}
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
			t.Errorf("docs/%s is the picture of no diagram: run go generate ./proptest/docs", name)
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
		t.Errorf("docs/%s is missing: run go generate ./proptest/docs. It shows\n%s", name, text)
	}
}

// drawn returns the pictures of diagrams, by name.
func drawn(t *testing.T, diagrams map[string]string) map[string]string {
	t.Helper()
	dir := t.TempDir()
	for _, command := range [][]string{{"npm", "pack", "--silent", mermaid}, {"sh", "-c", "tar xzf *.tgz package/dist/mermaid.min.js"}} {
		c := exec.CommandContext(t.Context(), command[0], command[1:]...)
		c.Dir = dir
		if out, err := c.CombinedOutput(); err != nil {
			t.Fatalf("%v: %v\n%s", command, err, out)
		}
	}
	library, err := os.ReadFile(filepath.Join(dir, "package/dist/mermaid.min.js"))
	if err != nil {
		t.Fatal(err)
	}
	options := chromedp.DefaultExecAllocatorOptions[:]
	if os.Geteuid() == 0 {
		options = append(options, chromedp.NoSandbox) // root cannot run it otherwise
	}
	ctx, end := chromedp.NewExecAllocator(t.Context(), options...)
	defer end()
	ctx, end = chromedp.NewContext(ctx)
	defer end()
	list, err := json.Marshal(diagrams)
	if err != nil {
		t.Fatal(err)
	}
	// Pictures cannot have HTML in them. Names of elements are taken from the diagram's, so that each run gives the same.
	pictures, err := chromedp.Run(ctx, chromedp.Evaluate[map[string]string](string(library)+`;(async () => {
		mermaid.initialize({ startOnLoad: false, theme: 'neutral', deterministicIds: true,
			fontFamily: 'system-ui, sans-serif', flowchart: { wrappingWidth: 420, subGraphTitleMargin: { top: 4, bottom: 10 } }, sequence: { width: 290 } });
		const pictures = {};
		for (const [name, text] of Object.entries(`+string(list)+`)) {
			pictures[name] = (await mermaid.render(name.replace(/\W/g, '-'), text)).svg;
		}
		return pictures;
	})()`, chromedp.EvalAwaitPromise))
	if err != nil {
		t.Fatal(err)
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
