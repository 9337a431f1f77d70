package main

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// rules has the words of each line of .ci/inputs by what precedes the colon, such as "step sim". That file explains them.
type rules map[string][]string

func readRules(root string) (rules, error) {
	text, err := os.ReadFile(filepath.Join(root, ".ci/inputs"))
	if err != nil {
		return nil, err
	}
	all := rules{}
	for line := range strings.Lines(string(text)) {
		line = strings.TrimSpace(line)
		if line == "" || line[0] == '#' {
			continue
		}
		name, words, found := strings.Cut(line, ":")
		if !found {
			return nil, fmt.Errorf(".ci/inputs: no colon in %q", line)
		}
		for word := range strings.FieldsSeq(words) {
			if _, set, isSet := strings.Cut(word, "@"); isSet && all["set "+set] == nil {
				return nil, fmt.Errorf(".ci/inputs: %s is not defined before %q", word, line)
			}
			all[name] = append(all[name], word)
		}
	}
	return all, nil
}

// has reports whether the files of a rule include this one. The last pattern that matches decides.
func (r rules) has(rule, name string) bool {
	for _, word := range slices.Backward(r[rule]) {
		pattern, excludes := strings.CutPrefix(word, "!")
		set, isSet := strings.CutPrefix(pattern, "@")
		if isSet && r.has("set "+set, name) || !isSet && matches(pattern, name) {
			return !excludes
		}
	}
	return false
}

// stepReads reports whether a file is an input of a step.
func (r rules) stepReads(step, name string) bool {
	return !r.declares(step) || r.has("step "+step, name) || r.has("set runner", name)
}

func (r rules) declares(step string) bool { return r["step "+step] != nil }

// steps returns the sorted steps that have a line of a kind, "step" or "subject".
func (r rules) steps(kind string) (steps []string) {
	for rule := range r {
		if step, found := strings.CutPrefix(rule, kind+" "); found {
			steps = append(steps, step)
		}
	}
	slices.Sort(steps)
	return steps
}

// lists reports whether a line that consists of names, such as "divided", has this one.
func (r rules) lists(line, name string) bool { return slices.Contains(r[line], name) }

// matches reports whether a pattern matches a path or one of its directories. A star also matches slashes.
func matches(pattern, name string) bool {
	before, after, hasStar := strings.Cut(pattern, "*")
	rest, found := strings.CutPrefix(name, before)
	if !found || !hasStar {
		return found && (rest == "" || rest[0] == '/')
	}
	for i := range len(rest) + 1 {
		if matches(after, rest[i:]) {
			return true
		}
	}
	return false
}
