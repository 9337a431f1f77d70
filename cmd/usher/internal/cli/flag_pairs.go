package cli

import (
	"fmt"
	"strconv"
	"strings"
)

// Pairs reads NAME=VALUE, where the value may be empty. want describes the form in errors.
func Pairs(texts []string, want string) (map[string]string, error) {
	all := make(map[string]string, len(texts))
	for _, text := range texts {
		name, value, ok := strings.Cut(text, "=")
		name = strings.TrimSpace(name)
		if !ok || name == "" {
			return nil, fmt.Errorf("%q: want %s", text, want)
		}
		if _, twice := all[name]; twice {
			return nil, fmt.Errorf("%s is given twice", name)
		}
		all[name] = strings.TrimSpace(value)
	}
	return all, nil
}

// Counts is [Pairs] for whole numbers.
func Counts(texts []string, want string) (map[string]int, error) {
	given, err := Pairs(texts, want)
	if err != nil {
		return nil, err
	}
	all := make(map[string]int, len(given))
	for name, text := range given {
		all[name], err = strconv.Atoi(text)
		if err != nil {
			return nil, fmt.Errorf("%q: want %s", name+"="+text, want)
		}
	}
	return all, nil
}
