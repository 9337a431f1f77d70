package cli

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"github.com/agnivade/levenshtein"
	"github.com/alecthomas/kong"
	"go.yaml.in/yaml/v4"
)

// flagOf returns the flag that a key names. Only the exact spelling is accepted, so that a search for a key finds every file that
// sets it.
func flagOf(p yamlPair, command *kong.Node, app *kong.Application) (*kong.Flag, error) {
	key := p.key.Value
	flags := ConfigKeys(command)
	if f := flagNamed(flags, key); f != nil && p.key.Kind == yaml.ScalarNode {
		return f, nil
	}

	// Never quote a key that may be a secret.
	switch {
	case !keyForm.MatchString(key) || looksSecret(key):
		return nil, errors.New("unknown key: " + wantPairs)
	case key == configFlag(command.Flags).Name:
		return nil, errors.New("a configuration file cannot include another one")
	}

	// The key may belong to another command, as in a node's file that is given to a gateway.
	for _, other := range app.Leaves(true) {
		if flagNamed(ConfigKeys(other), key) != nil {
			return nil, fmt.Errorf("%s is a key of %s, not of this command", key, other.FullPath())
		}
	}

	// The user may have written a secret where the key for its file is wanted.
	flags = slices.DeleteFunc(flags, func(f *kong.Flag) bool { return f.Hidden })
	if flagNamed(flags, key+"-file") != nil {
		return nil, fmt.Errorf("unknown key %q: a secret goes into a file of its own, which %s-file names", key, key)
	}

	// The user may have nested the key, as in "log: {level: debug}" for log-level.
	if p.value.Kind == yaml.MappingNode && len(p.value.Content) > 0 {
		inner := p.value.Content[0].Value
		if meant := append(spelledLike(flags, key+inner), spelledLike(flags, inner)...); len(meant) > 0 {
			return nil, fmt.Errorf("unknown key %q: keys are not nested, did you mean %s?", key, meant[0])
		}
	}

	if meant := suggestKeys(flags, key); len(meant) > 0 {
		return nil, fmt.Errorf("unknown key %q, did you mean %s?", key, strings.Join(meant, " or "))
	}
	return nil, fmt.Errorf("unknown key %q: the keys are the flags in %s --help", key, command.FullPath())
}

// keyForm matches a key that a message may quote. Anything else may be a value that has slipped into the place of a key.
var keyForm = regexp.MustCompile(`^[\pL\pN\p{Pd}\p{Zs}\p{Cf}_.]{1,50}$`)

func flagNamed(flags []*kong.Flag, name string) *kong.Flag {
	if i := slices.IndexFunc(flags, func(f *kong.Flag) bool { return f.Name == name }); i >= 0 {
		return flags[i]
	}
	return nil
}

func letters(name string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsLetter(r) || unicode.IsDigit(r) {
			return unicode.ToLower(r)
		}
		return -1
	}, name)
}

// spelledLike returns at most one flag, whose name or variable differs from key only in case and separators.
func spelledLike(flags []*kong.Flag, key string) []string {
	for _, f := range flags {
		if slices.ContainsFunc(append([]string{f.Name}, f.Envs...), func(name string) bool { return letters(name) == letters(key) }) {
			return []string{f.Name}
		}
	}
	return nil
}

const maxSuggestions = 4

func suggestKeys(flags []*kong.Flag, key string) (meant []string) {
	meant = spelledLike(flags, key)
	if meant != nil {
		return meant
	}

	// A typo has at most two edits, and fewer in a short key. Related names are a fallback.
	key = letters(key)
	least := min(2, len(key)/2)
	var related []string
	for _, f := range flags {
		name := letters(f.Name)
		nameContainsKey := len(key) >= 3 && strings.Contains(name, key) // a shorter key would match too many names
		switch d := levenshtein.ComputeDistance(name, key); {
		case d < least:
			meant = []string{f.Name}
			least = d
		case d == least:
			meant = append(meant, f.Name)
		case nameContainsKey || strings.HasPrefix(key, name):
			related = append(related, f.Name)
		}
	}
	if meant == nil {
		meant = related
	}
	return meant[:min(len(meant), maxSuggestions)]
}
