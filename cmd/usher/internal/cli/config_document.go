package cli

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"unicode"

	"go.yaml.in/yaml/v4"

	"github.com/usherhq/usher/internal/charset"
)

const maxConfigFile = 1 << 20

type yamlDocument struct {
	dir   string // absolute; where relative paths start
	pairs []yamlPair
}

type yamlPair struct{ key, value *yaml.Node }

func readDocument(file string) (doc yamlDocument, err error) {
	raw, dir, err := readConfigFile(file)
	if err != nil {
		return doc, fmt.Errorf("--config: %w", err)
	}
	pairs, line, err := parseYAML(raw)
	switch {
	case err != nil && line > 0:
		return doc, fmt.Errorf("%s:%d: %w", file, line, err)
	case err != nil:
		return doc, fmt.Errorf("%s: %w", file, err)
	}
	return yamlDocument{dir, pairs}, nil
}

// readConfigFile returns a file's content, and the absolute directory at which its relative paths start. For a pipe, that is the
// working directory. Symbolic links are not resolved, because in a Kubernetes volume they lead to a directory that the next update
// deletes.
func readConfigFile(file string) (raw []byte, dir string, err error) {
	f, err := os.Open(file)
	if err != nil {
		looksLikeYAML := strings.Contains(file, ": ") || strings.ContainsAny(file, "{\n")
		if looksLikeYAML {
			return nil, "", errors.New("it takes the name of a file, not its content")
		}
		return nil, "", err
	}
	defer f.Close()
	info, err := f.Stat()
	if err != nil {
		return nil, "", err
	}
	if info.IsDir() {
		return nil, "", fmt.Errorf("%s is a directory", file)
	}
	raw, err = io.ReadAll(io.LimitReader(f, maxConfigFile+1))
	if err != nil {
		return nil, "", err
	}
	if len(raw) > maxConfigFile {
		return nil, "", fmt.Errorf("%s has more than %d MiB, so it is not a configuration file", file, maxConfigFile>>20)
	}
	dir = filepath.Dir(file)
	isStream := !info.Mode().IsRegular() || dir == "/dev" || dir == "/dev/fd"
	if isStream {
		dir = "."
	}
	dir, err = filepath.Abs(dir)
	return raw, dir, err
}

// parseYAML returns the file's pairs, or an error with its line, which is 0 if it is unknown.
func parseYAML(raw []byte) (pairs []yamlPair, line int, err error) {
	text, err := charset.Decode(raw, "")
	if bad, ok := errors.AsType[*charset.Error](err); ok {
		return nil, bad.Line, fmt.Errorf("%w: save the file as UTF-8", err)
	}
	lines := strings.Split(string(text), "\n")
	for i, l := range lines {
		if strings.ContainsFunc(l, isForbiddenControl) {
			return nil, i + 1, errors.New("the line has a control character")
		}
	}

	// JSON is YAML too, except for a few escapes in strings.
	if json.Valid(text) {
		text = jsonString.ReplaceAllFunc(text, requote)
	}
	return decodePairs(text, lines)
}

func isForbiddenControl(r rune) bool { return unicode.IsControl(r) && r != '\t' && r != '\r' }

func decodePairs(text []byte, lines []string) (pairs []yamlPair, line int, _ error) {
	var top *yaml.Node
	decoder := yaml.NewDecoder(bytes.NewReader(text))
	for {
		var doc yaml.Node
		err := decoder.Decode(&doc)
		if err == io.EOF {
			return pairsOf(top)
		}
		if err != nil {
			line, err = explainSyntax(err, lines)
			return nil, line, err
		}
		if isNull(doc.Content[0]) {
			continue // the document has only comments, or follows a --- at the end
		}
		if top != nil {
			return nil, doc.Line, errors.New("a second document begins here: want only one, so remove the ---")
		}
		top = doc.Content[0]
	}
}

var jsonString = regexp.MustCompile(`"([^"\\]|\\.)*"`)

// requote rewrites a JSON string without the escapes that the YAML library refuses: \/ and surrogate pairs.
func requote(quoted []byte) []byte {
	var text string
	_ = json.Unmarshal(quoted, &text) // the whole file is valid
	return strconv.AppendQuote(nil, text)
}

const wantPairs = "want lines such as log-level: info, with a colon and a space after the key"

// pairsOf returns the pairs of the top-level mapping, which is nil for an empty file.
func pairsOf(top *yaml.Node) (pairs []yamlPair, line int, err error) {
	if top == nil {
		return nil, 0, nil
	}
	if top.Kind != yaml.MappingNode {
		return nil, top.Line, errors.New(wantPairs)
	}
	for i := 0; i < len(top.Content); i += 2 {
		pairs = append(pairs, yamlPair{top.Content[i], top.Content[i+1]})
	}
	return pairs, 0, nil
}

func isNull(n *yaml.Node) bool { return n.Kind == yaml.ScalarNode && n.ShortTag() == "!!null" }

// syntaxError splits an error of the YAML library into the line number and the cause. The library gives no number for an error in
// the first line.
var syntaxError = regexp.MustCompile(`^(?:yaml: )?(?:line (\d+): )?((?s).*)$`)

// syntaxSuspects match common YAML errors. The library's own messages name neither the cause nor, often, the right line.
var syntaxSuspects = []struct {
	line   *regexp.Regexp
	advice string
}{
	{regexp.MustCompile(`^ *\t\s*[^\s#]`), "the line is indented with a tab: YAML allows only spaces"},
	{regexp.MustCompile(`^[^#']*"([^"\\]|\\["\\])*\\[^"\\]`), `in double quotes a backslash begins an escape: use single quotes, or write \\`},
	{regexp.MustCompile("^\\s*([\\w-]+:|-)\\s+([*@%`]|\\[[^\\]]*\\]:)"), "the value begins with a character that has a meaning in YAML: put it in quotes"},
	{regexp.MustCompile(`^\s*[\w-]+:\s+\[[^'"]*\[`), "a value in the list has brackets: put it in quotes"},
	{regexp.MustCompile(`^\s*//`), "a comment begins with #"},
	{regexp.MustCompile(`^(export )?[\w-]+(\s*=|:\S|\s+[^\s:])`), wantPairs},
}

func explainSyntax(err error, lines []string) (line int, _ error) {
	m := syntaxError.FindStringSubmatch(err.Error())
	line, _ = strconv.Atoi(m[1])

	isJSON := strings.HasPrefix(strings.TrimSpace(lines[0]), "{")
	for i, l := range lines {
		if isJSON {
			l = strings.TrimSpace(l) // JSON may be indented with tabs
		}
		for _, s := range syntaxSuspects {
			if s.line.MatchString(l) {
				return i + 1, errors.New(s.advice)
			}
		}
	}
	switch cause := m[2]; {
	case strings.HasPrefix(cause, "unknown anchor"): // the library's message would quote the value, which may be a secret
		return line, errors.New("a value begins with *, which has a meaning in YAML: put it in quotes")
	case strings.HasPrefix(cause, "mapping values are not allowed"):
		return max(line, 1), errors.New("unexpected colon: indent all keys equally, and put a value in quotes if it has a colon and a space")
	default:
		return max(line, 1), fmt.Errorf("invalid YAML in or after this line: %s", cause)
	}
}
