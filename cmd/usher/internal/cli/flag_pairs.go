package cli

import (
	"fmt"
	"strconv"
	"strings"
)

// Pairs reads values of the form NAME=VALUE, where the value may be empty. want is the form for messages, e.g. "FROM=TO, e.g.
// A-1=C-7".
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

// Counts reads values of the form NAME=N, where N is a whole number. want describes the form, for error messages.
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
