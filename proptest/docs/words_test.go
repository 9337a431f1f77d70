//go:build slow

package docs_test

import (
	"bytes"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// bannedWords lists paraphrases that must not stand in for a technical term, because a search for the term would miss them.
// Words that also have an ordinary meaning here, such as "answer" or "right", are left to the writer.
var bannedWords = []struct{ pattern, use string }{
	{`mend(s|ed|ing)?`, "fix"},
	{`(set|sets|setting) (\w+ )?aside`, "dead-letter, for messages; otherwise skip or reserve"},
	{`for ever`, "forever, indefinitely"},
	{`for good`, "permanently"},
	{`data folders?`, "data directory"},
	{`under way`, "in flight, in progress"},
	{`laps(e|es|ed|ing)`, "expire"},
	{`money (goes|go|went|has gone|is going|comes) back`, "is refunded"},
	{`late money`, "late payment"},
	{`it is a read\.`, "Read-only."},
	{`busy callers?`, "API-only listener, high-volume client"},
	{`plant(s|ed|ing)? (a |the )?bugs?|bugs? (is|are|can be|was|were) planted`, "mutant, mutation test"},
	{`(has|have|had|takes?|took|taken|loses?|lost|losing|gets?|got|keeps?|gives? up|hands? over) the lead`, "leadership"},
	{`damaged`, "corrupt"},
	{`blanks`, "spaces, whitespace"},
	{`(leaves?|left|leaving) (the )?memory`, "is evicted"},
	{`(founds?|founded|founding) (a|the) cluster|founders?`, "bootstrap"},
	{`recogni[sz](es?|ed|ing) (a |the |its )?callers?|callers? (is|was|are) (not )?recogni[sz]ed`, "authenticate"},
	{`free fields?`, "metadata"},
	{`wishes`, "criteria"},
	{`people, not programs|is no program`, "bot protection, bot"},
	{`processors?`, "CPU; for payments, provider"},
	{`patience`, "timeout"},
	{`dear(er|est)`, "more expensive, most expensive"},
	{`payment notices?`, "provider webhook"},
	{`mistakes`, "errors, invalid input"},
}

var (
	// checkedFile matches the files that contain prose.
	checkedFile = regexp.MustCompile(`\.(go|md|ya?ml|m?js|tsx?|html|css|sh|txtar|service|tmpl)$|^[^.]+$`)

	// uncheckedPath matches dependencies, bundles, data written by released versions, and this file.
	uncheckedPath = regexp.MustCompile(`(^|/)(\.git|node_modules|dist|app/generated|altcha|testdata/(released|fuzz)|LICENSE|docs/words_test\.go)$`)

	// notProse matches text that may quote a released name, such as the error code "damaged" or the status "lapsed".
	notProse = regexp.MustCompile(strings.Join([]string{
		"`[^`\\s]+`",                             // a code span without spaces
		`"[\w.]+"|'[\w.]+'`,                      // a string that is a single name
		`\]\([^)\s]+\)`,                          // a link target
		`(enum|x-errors): \[[^\]\n]*\]`,          // a list of values in the API description
		`(?m)^\w+:$`,                             // a key in errors.yaml
		`[,|] ?lapsed[,|]|--> lapsed|lapsed -->`, // the status in a list of values, or in a state diagram
		`\b(Lapsed?|Damaged|Mistakes|Founders?|Patience)\b`, // a Go identifier in a comment
	}, "|"))

	// lineBreak matches the end of a line with the next line's comment marker, so that wrapped phrases are found.
	lineBreak = `(?: |\n[ \t]*(?://|#|\*)?[ \t]*)`
)

// keepMarker exempts a line that has to quote a released name or stored text.
const keepMarker = "wording:keep"

// TestWording checks documents, API descriptions, messages, help texts and comments for banned words.
func TestWording(t *testing.T) {
	var groups []string
	for _, w := range bannedWords {
		groups = append(groups, "("+strings.NewReplacer("(", "(?:", " ", lineBreak).Replace(w.pattern)+")")
	}
	banned := regexp.MustCompile(`\b(?:` + strings.Join(groups, "|") + `)(?:[^\w]|$)`)

	root := os.DirFS(filepath.Join("..", ".."))
	checked := 0
	err := fs.WalkDir(root, ".", func(name string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case uncheckedPath.MatchString(name) && entry.IsDir():
			return fs.SkipDir
		case uncheckedPath.MatchString(name) || !entry.Type().IsRegular() || !checkedFile.MatchString(entry.Name()):
			return nil
		}
		text, err := fs.ReadFile(root, name)
		if err != nil || bytes.IndexByte(text, 0) >= 0 { // a NUL byte means a binary
			return err
		}
		checked++
		prose := strings.ToLower(notProse.ReplaceAllString(string(text), "_"))
		lines := strings.Split(prose, "\n")
		for _, match := range banned.FindAllStringSubmatchIndex(prose, -1) {
			line := strings.Count(prose[:match[0]], "\n")
			for i, w := range bannedWords {
				from, to := match[2*i+2], match[2*i+3]
				if from >= 0 && !strings.Contains(lines[line], keepMarker) && !inCode(name, lines[line], prose[from:to]) {
					t.Errorf("%s:%d: %q: write %s", name, line+1, prose[from:to], w.use)
				}
			}
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	if checked < 1000 {
		t.Errorf("checked only %d files: is the root of the repository right?", checked)
	}
}

// inCode reports whether word is an identifier in a line of Go or JavaScript, rather than part of a comment or string.
// Identifiers may be released names.
func inCode(file, line, word string) bool {
	if ext := filepath.Ext(file); ext != ".go" && ext != ".js" && ext != ".mjs" || strings.ContainsAny(word, " \n") {
		return false
	}
	before, _, _ := strings.Cut(line, word)
	isComment := strings.Contains(before, "//") || strings.Contains(before, "/*") || strings.HasPrefix(strings.TrimSpace(before), "* ")
	inString := strings.Count(before, `"`)%2 == 1 || strings.Count(before, "`")%2 == 1 || strings.Count(before, "'")%2 == 1
	return !isComment && !inString
}
