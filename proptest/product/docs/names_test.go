//go:build slow

package docs

import (
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// TestDocsNameWhatThereIs checks that every test and file named in the documents exists.
func TestDocsNameWhatThereIs(t *testing.T) {
	tests := testNames(t)
	testName := regexp.MustCompile(`\b(?:Test|Fuzz|Benchmark)[A-Z][A-Za-z0-9]+\b`)
	fileName := regexp.MustCompile(`\b(?:shard|waitroom|raftfsm|engine|transport|cmd|proptest|docs|deploy)/[A-Za-z0-9_./*-]*[A-Za-z0-9]\b`)
	served := regexp.MustCompile(`(?:[^.]|^)/docs/\S*`) // a URL on a running server
	for _, doc := range manualPages(t) {
		text := readFile(t, doc)
		for _, name := range testName.FindAllString(text, -1) {
			if !tests[name] && !strings.Contains(text, "func "+name) {
				t.Errorf("%s names %s, which does not exist", doc, name)
			}
		}
		for _, name := range fileName.FindAllString(served.ReplaceAllString(text, " "), -1) {
			if found, err := filepath.Glob(filepath.Join(repository, name)); err != nil || len(found) == 0 {
				t.Errorf("%s names %s, which does not exist", doc, name)
			}
		}
	}
}

func testNames(t *testing.T) map[string]bool {
	t.Helper()
	names := map[string]bool{}
	declared := regexp.MustCompile(`(?m)^func ((?:Test|Fuzz|Benchmark)\w+)\(`)
	err := filepath.WalkDir(repository, func(path string, _ fs.DirEntry, err error) error {
		if err != nil || !strings.HasSuffix(path, "_test.go") {
			return err
		}
		text, err := os.ReadFile(path)
		for _, m := range declared.FindAllSubmatch(text, -1) {
			names[string(m[1])] = true
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return names
}

// TestDocsTestCommands checks that the `go test` commands in the documents select something: go test passes
// if its -run or -bench matches nothing.
func TestDocsTestCommands(t *testing.T) {
	command := regexp.MustCompile(`\bgo test (?:-tags slow )?\./([\w./-]+)(.*)`)
	selector := regexp.MustCompile(`-(run|bench) ('[^']*'|[\w/$]+)`)
	declared := regexp.MustCompile(`(?m)^func ((?:Test|Fuzz|Benchmark)\w+)\(`)
	selected := 0
	for _, page := range manualPages(t) {
		text := readFile(t, page)
		for _, call := range command.FindAllStringSubmatch(text, -1) {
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
				source := readFile(t, file)
				if strings.HasPrefix(source, "//go:build slow") && !strings.Contains(call[0], "-tags slow") {
					continue
				}
				for _, m := range declared.FindAllStringSubmatch(source, -1) {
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

// TestManualNamesAlerts: every alert is explained in the manual.
func TestManualNamesAlerts(t *testing.T) {
	there := regexp.MustCompile(`(?m)^ +- alert: (\w+)$`)
	const monitoring = "docs/operations/monitoring.md"
	alertNamed := regexp.MustCompile(`\bUsher[A-Z][A-Za-z]+\b`)
	page := readFile(t, filepath.Join(repository, monitoring))
	var all []string
	for _, m := range there.FindAllStringSubmatch(readFile(t, filepath.Join(repository, "deploy", "alerts.yaml")), -1) {
		all = append(all, m[1])
		if !strings.Contains(page, "`"+m[1]+"`") {
			t.Errorf("%s has nothing about the alert %s", monitoring, m[1])
		}
	}
	for _, name := range alertNamed.FindAllString(page, -1) {
		if !slices.Contains(all, name) {
			t.Errorf("%s: there is no alert %s", monitoring, name)
		}
	}
}
