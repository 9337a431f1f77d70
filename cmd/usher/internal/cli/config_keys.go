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

// This file maps a key in the YAML file of --config to the command-line flag of the same name. For an unknown key, it guesses what
// the user meant.

// flagOf returns the flag of command that the key of p names. Only the exact spelling is accepted, so that a search for a key
// finds every file that sets it. app is the whole command line, as the library kong models it.
func flagOf(p yamlPair, command *kong.Node, app *kong.Application) (*kong.Flag, error) {
	key := p.key.Value
	flags := ConfigKeys(command)
	if f := flagNamed(flags, key); f != nil && p.key.Kind == yaml.ScalarNode {
		return f, nil
	}

	// The key is unknown. Find the most helpful error, but never quote a key that may be a secret.
	switch {
	case !keyForm.MatchString(key) || looksSecret(key):
		return nil, errors.New("unknown key: " + wantPairs)
	case key == configFlag(command.Flags).Name:
		return nil, errors.New("a configuration file cannot include another one")
	}

	// The key may belong to another command, as in a node's file that is given to a gateway.
	// Leaves(true) lists the commands that can be run, without the hidden ones.
	for _, other := range app.Leaves(true) {
		if flagNamed(ConfigKeys(other), key) != nil {
			return nil, fmt.Errorf("%s is a key of %s, not of this command", key, other.FullPath())
		}
	}

	// The user may have written a secret itself, where the key for its file is wanted. Hidden flags are never suggested.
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

	// Otherwise assume a typo.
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

// letters returns a name in lower case and without separators, so that log_level, logLevel and --log-level compare equal.
func letters(name string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsLetter(r) || unicode.IsDigit(r) {
			return unicode.ToLower(r)
		}
		return -1
	}, name)
}

// spelledLike returns the name of the flag whose name or environment variable differs from key only in case and separators. The
// result has at most one element.
func spelledLike(flags []*kong.Flag, key string) []string {
	for _, f := range flags {
		if slices.ContainsFunc(append([]string{f.Name}, f.Envs...), func(name string) bool { return letters(name) == letters(key) }) {
			return []string{f.Name}
		}
	}
	return nil
}

const maxSuggestions = 4

// suggestKeys returns the flag names that key was probably meant to be. It prefers another spelling of the same name, then the
// names with the smallest edit distance, and last the names that contain key or with which key begins.
func suggestKeys(flags []*kong.Flag, key string) (meant []string) {
	meant = spelledLike(flags, key)
	if meant != nil {
		return meant
	}

	// Collect the closest names in meant, and the merely related names as a fallback. A typo has at most two edits, and fewer in a
	// short key.
	key = letters(key)
	least := min(2, len(key)/2) // falls to the smallest distance that was found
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
