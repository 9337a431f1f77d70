//go:build slow

package docs

import (
	"bytes"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"regexp/syntax"
	"slices"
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
	root := os.DirFS(repository)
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
		for _, found := range findBanned(name, string(text)) {
			t.Error(found)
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

func TestWordingFindsWrappedPhrases(t *testing.T) {
	got := findBanned("a.go", "// amended, `damaged`\n\nvar damaged int\n// It Takes the\n// lead.\n\n// for good, wording:keep")
	if len(got) != 1 || !strings.HasPrefix(got[0], "a.go:4:") {
		t.Errorf("got %q, want the phrase in line 4", got)
	}
}

// phrase is an element of bannedWords, compiled.
type phrase struct {
	*regexp.Regexp
	tree *syntax.Regexp
	use  string
}

var phrases = func() (all []phrase) {
	for _, w := range bannedWords {
		re := regexp.MustCompile(`\b(` + strings.ReplaceAll(w.pattern, " ", lineBreak) + `)(?:\W|$)`)
		tree, _ := syntax.Parse(re.String(), syntax.Perl) // it has just compiled
		all = append(all, phrase{re, tree, w.use})
	}
	return all
}()

func findBanned(file, text string) (found []string) {
	first := 1 // the paragraph's line
	for paragraph := range strings.SplitAfterSeq(text, "\n\n") {
		lower := strings.ToLower(paragraph)
		for _, p := range phrases {
			if !hasLiterals(lower, p.tree) {
				continue
			}
			prose := strings.ToLower(notProse.ReplaceAllString(paragraph, "_"))
			for _, match := range p.FindAllStringSubmatchIndex(prose, -1) {
				n := strings.Count(prose[:match[0]], "\n")
				word := prose[match[2]:match[3]]
				if line := strings.Split(prose, "\n")[n]; !strings.Contains(line, keepMarker) && !inCode(file, line, word) {
					found = append(found, fmt.Sprintf("%s:%d: %q: write %s", file, first+n, word, p.use))
				}
			}
		}
		first += strings.Count(paragraph, "\n")
	}
	return found
}

// hasLiterals reports whether text has the literals that any match needs. Package regexp alone takes a minute for the repository.
func hasLiterals(text string, re *syntax.Regexp) bool {
	switch re.Op {
	case syntax.OpLiteral:
		return strings.Contains(text, string(re.Rune))
	case syntax.OpConcat, syntax.OpCapture:
		return !slices.ContainsFunc(re.Sub, func(sub *syntax.Regexp) bool { return !hasLiterals(text, sub) })
	case syntax.OpAlternate:
		return slices.ContainsFunc(re.Sub, func(sub *syntax.Regexp) bool { return hasLiterals(text, sub) })
	}
	return true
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
