package cli

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/alecthomas/kong"
	"go.yaml.in/yaml/v4"
)

type setting struct {
	flag   *kong.Flag
	source string   // the flag, the variable, FILE:LINE, or "default"
	texts  []string // its value, or the items of its list
}

const byDefault = "default"

// noSeparator is kong's Tag.Sep for a list flag whose values it does not split at commas.
const noSeparator = -1

// settings returns the flags that have a value, in the order of the help.
func (c *Config) settings() (all []setting) {
	for _, flag := range ConfigKeys(c.ctx.Selected()) {
		s := setting{flag: flag}
		given := c.onCommandLine(flag)
		variable := variableOf(flag)
		inFile := c.inFile(flag)
		switch {
		case given != nil:
			s.source = "--" + flag.Name
			s.texts = given[len(given)-1:] // the last use wins; for a list of strings, parsed supplies all items
		case variable != "":
			s.source = variable
			s.texts = []string{os.Getenv(variable)}
		case inFile.value != nil:
			s.source = fmt.Sprintf("%s:%d", c.file, inFile.line)
			s.texts = inFile.texts
		case flag.Default != "":
			s.source = byDefault
			s.texts = []string{flag.Default}
		default:
			continue
		}
		s.texts = parsed(flag, s.texts)
		all = append(all, s)
	}

	// Keep the flags of a help group together.
	groupPosition := func(s setting) int {
		return slices.IndexFunc(c.ctx.Selected().Flags, func(f *kong.Flag) bool { return f.Tag.Group == s.flag.Tag.Group })
	}
	slices.SortStableFunc(all, func(a, b setting) int { return groupPosition(a) - groupPosition(b) })
	return all
}

// onCommandLine returns the text of each use of a flag. kong records only which arguments remained after each step of parsing, so
// the difference between two steps is what the flag consumed.
func (c *Config) onCommandLine(flag *kong.Flag) (texts []string) {
	for i, step := range c.ctx.Path {
		// A step is Resolved if its value came from the file.
		if step.Flag != flag || step.Resolved {
			continue
		}
		before := c.ctx.Path[i-1].Remainder()
		consumed := len(before) - len(step.Remainder())
		var text string
		if consumed > 1 {
			text = before[consumed-1]
		} else {
			_, text, _ = strings.Cut(before[0], "=")
		}
		texts = append(texts, text)
	}
	return texts
}

// parsed returns the texts to show for a flag. Only plain types come from kong's parsed value, so that sizes and durations stay
// as they were written: 30d, not 720h0m0s.
func parsed(flag *kong.Flag, texts []string) []string {
	value := reflect.Indirect(flag.Target)
	if list, ok := value.Interface().([]string); ok {
		switch {
		case IsPath(flag):
			return PathList(list)
		case flag.PlaceHolder == "URL" && flag.Tag.Sep == noSeparator:
			return URLList(list)
		}
		return list
	}
	switch plain := value.Interface().(type) {
	case string, bool, int, float64:
		return []string{fmt.Sprint(plain)}
	}
	return texts
}

// Show writes the configuration as a file that --config takes, with the source of each value, and without secrets. Paths are
// absolute, so that the file means the same in any directory.
func (c *Config) Show(w io.Writer) error {
	top := &yaml.Node{Kind: yaml.MappingNode}
	group := ""
	for _, s := range c.settings() {
		key := &yaml.Node{Kind: yaml.ScalarNode, Value: s.flag.Name}

		if s.flag.Tag.Group != group {
			key.HeadComment = "# " + s.flag.Tag.Group
			if group != "" {
				key.HeadComment = "\n" + key.HeadComment
			}
			group = s.flag.Tag.Group
		}
		value, err := s.node()
		if err != nil {
			return err
		}
		comment := OnScreen(s.source)
		if hasItems := len(value.Content) > 0; hasItems {
			key.LineComment = comment
		} else {
			value.LineComment = comment
		}
		top.Content = append(top.Content, key, value)
	}
	out := yaml.NewEncoder(w)
	out.SetIndent(2)
	if err := out.Encode(top); err != nil {
		return err
	}
	return out.Close()
}

func (s setting) node() (*yaml.Node, error) {
	shown := []string{}
	for _, text := range s.texts {
		text = redact(s.flag, text)
		if IsPath(s.flag) && text != "" && !isRedacted(text) {
			var err error
			text, err = filepath.Abs(text)
			if err != nil {
				return nil, err
			}
		}

		// Escape the separator, so that an item is not split when the output is read again.
		if s.flag.IsSlice() && s.flag.Tag.Sep != noSeparator {
			text = kong.JoinEscaped([]string{text}, s.flag.Tag.Sep)
		}
		shown = append(shown, text)
	}

	n := new(yaml.Node)
	unquotedTypes := []reflect.Type{reflect.TypeFor[bool](), reflect.TypeFor[int](), reflect.TypeFor[float64]()}
	switch kind := plainType(s.flag); {
	case s.flag.IsSlice():
		return n, n.Encode(shown)
	case slices.Contains(unquotedTypes, kind):
		return &yaml.Node{Kind: yaml.ScalarNode, Value: shown[0]}, nil
	}
	return n, n.Encode(shown[0]) // in quotes if another reader of YAML would take it for a number or a boolean
}

func (c *Config) Files() error {
	for _, s := range c.settings() {
		for _, name := range s.texts {
			if s.flag.PlaceHolder != "FILE" || name == "" {
				continue
			}
			if _, err := os.Stat(name); err != nil {
				return fmt.Errorf("--%s: %w", s.flag.Name, err)
			}
		}
	}
	return nil
}

var flagInText = regexp.MustCompile(`--[a-z][a-z0-9-]*`)

// Explain removes secrets from the values that an error quotes. It also adds where the flags that the error names were set, since
// the user may not have typed any of them.
func (c *Config) Explain(err error) error {
	if c.ctx == nil {
		return err
	}
	settings := c.settings()
	text := withoutSecrets(err.Error(), settings)
	if c.file != "" {
		text += sourcesOfNamedFlags(err.Error(), settings)
	}
	return explainedError{text, err}
}

// withoutSecrets removes the settings' secrets from a message, whether or not they are quoted.
func withoutSecrets(message string, settings []setting) string {
	for _, s := range settings {
		for _, value := range s.texts {
			if shown := redact(s.flag, value); shown != value {
				message = strings.NewReplacer(value, shown, strconv.Quote(value), strconv.Quote(shown)).Replace(message)
			}
		}
	}
	return message
}

func sourcesOfNamedFlags(message string, settings []setting) string {
	named := flagInText.FindAllString(message, -1)
	var sources []string
	for _, s := range settings {
		flag := "--" + s.flag.Name
		setElsewhere := s.source != flag && s.source != byDefault
		if setElsewhere && slices.Contains(named, flag) {
			sources = append(sources, s.flag.Name+" is set in "+s.source)
		}
	}
	if sources == nil {
		return ""
	}
	return " (" + strings.Join(sources, ", ") + ")"
}

type explainedError struct {
	text string
	err  error
}

func (e explainedError) Error() string { return e.text }
func (e explainedError) Unwrap() error { return e.err }
