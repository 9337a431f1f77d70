package main

import (
	"errors"
	"fmt"
	"reflect"
	"regexp"
	"slices"
	"strings"

	"github.com/alecthomas/kong"

	"github.com/usherhq/usher/cmd/usher/internal/cli"
)

// usageError rewrites kong's error so that it says what to type.
func usageError(k *kong.Kong, err error) error {
	if inFile, ok := errors.AsType[*cli.ConfigError](err); ok {
		return inFile
	}

	command := "usher"
	var bad *kong.ParseError
	if errors.As(err, &bad) && bad.Context != nil {
		for _, step := range bad.Context.Path {
			if step.Command != nil {
				command += " " + step.Command.Name
			}
		}
	}

	text := err.Error()
	for _, p := range plainer {
		text = p.kong.ReplaceAllString(text, p.ours)
	}
	if m := unexpected.FindStringSubmatch(text); m != nil && bad != nil {
		complaint, argument := m[1], m[2]
		if meant := guessMeant(k, bad.Context.Selected(), argument); meant != "" {
			text = complaint + ", did you mean " + meant + "?"
		}
	}
	return fmt.Errorf("%s (see %s --help)", text, command)
}

var plainer = []struct {
	kong *regexp.Regexp
	ours string
}{
	{regexp.MustCompile(`expected a valid \d+ bit u?int but got ("[^"]*")`), "want a whole number, not $1"},
	{regexp.MustCompile(`expected duration but got ("[^"]*").*`), "want a time with its unit, e.g. 30s or 10m, not $1"},
}

// unexpected matches kong's error, which may end with a command that is spelled similarly.
var unexpected = regexp.MustCompile(`^(unexpected argument (.+?))(, did you mean .+\?)?$`)

// guessMeant guesses what an unexpected word was meant to be: the value of the one required flag (usher check data), or the
// second half of a command (usher import). It returns "" if neither fits.
func guessMeant(k *kong.Kong, command *kong.Node, word string) string {
	if command != nil {
		needed := slices.DeleteFunc(slices.Clone(command.Flags), func(f *kong.Flag) bool { return !f.Required })
		if len(needed) != 1 || len(command.Positional) > 0 {
			return ""
		}
		return "--" + needed[0].Name + " " + cli.ShellQuoted(word)
	}

	var all []string
	for _, leaf := range k.Model.Leaves(visibleOnly) {
		subcommands := strings.TrimPrefix(leaf.Path(), "usher ")
		if _, second, _ := strings.Cut(subcommands, " "); second == word {
			all = append(all, leaf.FullPath())
		}
	}
	return strings.Join(all, " or ")
}

// These are the arguments of kong's Leaves, which lists the commands that can be run.
const withHidden, visibleOnly = false, true

// anyCase accepts the values of enum flags in any letter case.
func anyCase(k *kong.Kong) error {
	for _, command := range k.Model.Leaves(withHidden) {
		for _, f := range command.Flags {
			if f.Enum != "" {
				f.Mapper = lowerCase{f.Mapper}
			}
		}
	}
	return nil
}

// groupTitles ends the titles of groups of flags with a colon, like kong's own titles.
func groupTitles(k *kong.Kong) error {
	for _, command := range k.Model.Leaves(withHidden) {
		for _, f := range command.Flags {
			if f.Group != nil {
				f.Group.Title = f.Group.Key + ":"
			}
		}
	}
	return nil
}

type lowerCase struct{ kong.Mapper }

func (m lowerCase) Decode(ctx *kong.DecodeContext, target reflect.Value) error {
	err := m.Mapper.Decode(ctx, target)
	if err == nil && target.Kind() == reflect.String {
		target.SetString(strings.ToLower(target.String()))
	}
	return err
}
