package proptest

import (
	"go/scanner"
	"go/token"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
)

// fence matches a block of code in a document.
var fence = regexp.MustCompile("(?ms)^ *```.*?^ *```$")

// manualPages returns the files of all pages below docs.
func manualPages(t *testing.T) (pages []string) {
	t.Helper()
	err := filepath.WalkDir(filepath.Join(repository, "docs"), func(path string, _ fs.DirEntry, err error) error {
		if strings.HasSuffix(path, ".md") {
			pages = append(pages, path)
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return pages
}

// TestDocsLinks checks that every link within the documents leads to an existing page and heading.
func TestDocsLinks(t *testing.T) {
	pages := manualPages(t)
	pages = append(pages, filepath.Join(repository, "README.md"), filepath.Join(repository, "CONTRIBUTING.md"), filepath.Join(repository, "deploy", "README.md"))
	texts, headings := map[string]string{}, map[string][]string{}
	for _, page := range pages {
		raw, err := os.ReadFile(page)
		if err != nil {
			t.Fatal(err)
		}
		texts[page] = fence.ReplaceAllString(string(raw), "")
		for _, m := range regexp.MustCompile(`(?m)^#+ (.+)$`).FindAllStringSubmatch(texts[page], -1) {
			headings[page] = append(headings[page], anchorOf(m[1]))
		}
	}
	links := 0
	for page, text := range texts {
		for _, m := range regexp.MustCompile(`\]\(([^/)\s:][^)\s:]*)\)`).FindAllStringSubmatch(text, -1) {
			links++
			path, anchor, _ := strings.Cut(m[1], "#")
			to := page
			if path != "" {
				to = filepath.Join(filepath.Dir(page), path)
			}
			if _, err := os.Stat(to); err != nil {
				t.Errorf("%s links to %s: %v", page, m[1], err)
			} else if anchor != "" && !slices.Contains(headings[to], anchor) {
				t.Errorf("%s links to %s, but there is no such heading", page, m[1])
			}
		}
	}
	if links < 100 {
		t.Errorf("only %d links were found, so this test checked hardly anything", links)
	}
}

// TestDocsDiagrams checks that sequence diagrams have no semicolon: Mermaid treats it as the end of a line,
// and shows an error in place of the diagram.
func TestDocsDiagrams(t *testing.T) {
	pages := manualPages(t)
	diagrams := 0
	for _, page := range pages {
		raw, err := os.ReadFile(page)
		if err != nil {
			t.Fatal(err)
		}
		for _, m := range regexp.MustCompile("(?ms)^```mermaid\nsequenceDiagram\n(.*?)^```$").FindAllStringSubmatch(string(raw), -1) {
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

// anchorOf returns the anchor that GitHub gives a heading.
func anchorOf(heading string) string {
	kept := regexp.MustCompile(`[^\p{L}\p{N}_ -]`).ReplaceAllString(strings.ToLower(heading), "")
	return strings.ReplaceAll(kept, " ", "-")
}

// TestManualQuotesMessages checks that the program really writes the messages that the documents quote: a
// quotation of three words or more must be in a string of the sources.
func TestManualQuotesMessages(t *testing.T) {
	texts := sourceTexts(t)
	quoted := 0
	for _, page := range []string{"server", "cluster", "payments", "monitoring", "troubleshooting"} {
		raw, err := os.ReadFile(filepath.Join(repository, "docs", "operations", page+".md"))
		if err != nil {
			t.Fatal(err)
		}
		for _, m := range regexp.MustCompile("`([^`\n]+)`").FindAllStringSubmatch(fence.ReplaceAllString(string(raw), ""), -1) {
			if regexp.MustCompile(`^(usher |kubectl|kill |echo |sysctl |[^a-z…]|no space left|certificate signed by)| --|[{\[]`).MatchString(m[1]) {
				continue // a command, a flag, JSON, or a message of the kernel or of Go
			}
			for part := range strings.SplitSeq(m[1], "…") {
				words := strings.Fields(part)
				if len(words) < 3 {
					continue
				}
				quoted++
				if n := longestRun(texts, words); n < 3 || 2*n < len(words) {
					t.Errorf("docs/operations/%s.md quotes the message %q, but the program does not write it", page, part)
				}
			}
		}
	}
	if quoted < 30 {
		t.Errorf("only %d quoted messages were found, so this test checked hardly anything", quoted)
	}
}

// longestRun returns the length of the longest sequence of words that the texts contain. Not all words can
// match, because numbers and names are inserted into a message at run time.
func longestRun(texts string, words []string) int {
	longest := 0
	for from := range words {
		for to := from + longest + 1; to <= len(words) && strings.Contains(texts, strings.Join(words[from:to], " ")); to++ {
			longest = to - from
		}
	}
	return longest
}

// sourceTexts returns all strings of the program's sources, one a line; strings joined by + are on one
// line.
func sourceTexts(t *testing.T) string {
	t.Helper()
	var texts strings.Builder
	err := filepath.WalkDir(repository, func(path string, _ fs.DirEntry, err error) error {
		if err != nil || !strings.HasSuffix(path, ".go") || strings.HasSuffix(path, "_test.go") {
			return err
		}
		source, err := os.ReadFile(path)
		if err != nil {
			return err
		}
		files := token.NewFileSet()
		var s scanner.Scanner
		s.Init(files.AddFile(path, -1, len(source)), source, nil, 0)
		joined := false
		for {
			_, kind, literal := s.Scan()
			if kind == token.EOF {
				return nil
			}
			if kind == token.STRING {
				text, err := strconv.Unquote(literal)
				if err != nil {
					return err
				}
				if !joined {
					texts.WriteByte('\n')
				}
				texts.WriteString(text)
			}
			joined = kind == token.ADD
		}
	})
	if err != nil {
		t.Fatal(err)
	}
	return texts.String()
}

// TestDocsTestCommands checks that the `go test` commands in the documents select something: go test passes
// if its -run or -bench matches nothing.
func TestDocsTestCommands(t *testing.T) {
	command := regexp.MustCompile(`\bgo test \./(\S+)(.*)`)
	selector := regexp.MustCompile(`-(run|bench) ('[^']*'|[\w/$]+)`)
	declared := regexp.MustCompile(`(?m)^func ((?:Test|Fuzz|Benchmark)\w+)\(`)
	pages := manualPages(t)
	selected := 0
	for _, page := range append(pages, filepath.Join(repository, "README.md"), filepath.Join(repository, "CONTRIBUTING.md")) {
		text, err := os.ReadFile(page)
		if err != nil {
			t.Fatal(err)
		}
		for _, call := range command.FindAllStringSubmatch(string(text), -1) {
			if strings.HasSuffix(call[1], "...") {
				continue // TestDocsNameWhatThereIs looks for the name
			}
			files, err := filepath.Glob(filepath.Join(repository, call[1], "*_test.go"))
			if err != nil || len(files) == 0 {
				t.Errorf("%s: %s has no tests", page, call[0])
				continue
			}
			var names []string
			for _, file := range files {
				source, err := os.ReadFile(file)
				if err != nil {
					t.Fatal(err)
				}
				for _, m := range declared.FindAllStringSubmatch(string(source), -1) {
					names = append(names, m[1])
				}
			}
			for _, m := range selector.FindAllStringSubmatch(call[2], -1) {
				pattern := strings.Trim(m[2], "'")
				if pattern == "^$" {
					continue // no tests, only benchmarks
				}
				top, _, _ := strings.Cut(pattern, "/") // behind it are subtests
				matches, err := regexp.Compile(top)
				if err != nil || !slices.ContainsFunc(names, func(name string) bool {
					return strings.HasPrefix(name, "Benchmark") == (m[1] == "bench") && matches.MatchString(name)
				}) {
					t.Errorf("%s: %s: -%s %s selects nothing", page, call[0], m[1], pattern)
				}
				selected++
			}
		}
	}
	if selected < 10 {
		t.Errorf("only %d selections were found, so this test checked hardly anything", selected)
	}
}
