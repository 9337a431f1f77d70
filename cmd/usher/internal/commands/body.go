package commands

import (
	"fmt"
	"reflect"
	"strings"

	"github.com/usherhq/usher/cmd/usher/internal/cli"
)

type object = map[string]any

// addGiven adds flags to body, except zero values and empty lists, and returns body.
func addGiven(body, flags object) object {
	for name, value := range flags {
		v := reflect.ValueOf(value)
		isList := v.Kind() == reflect.Slice || v.Kind() == reflect.Map
		isEmptyList := isList && v.Len() == 0
		if !v.IsZero() && !isEmptyList {
			body[name] = value
		}
	}
	return body
}

func onlyGiven(flags object) object { return addGiven(object{}, flags) }

// addAmount adds an amount such as 5.00EUR to body, under the flag's name, unless text is empty.
func addAmount(body object, flag, text string) error {
	if text == "" {
		return nil
	}
	amount, problem := cli.ParseAmount(text)
	if problem != "" {
		return fmt.Errorf("--%s %q: %s", flag, text, problem)
	}
	body[strings.ReplaceAll(flag, "-", "_")] = amount
	return nil
}

// nestedObject returns settings[name], which it creates if necessary, so that a flag can replace one price or limit of --settings
// and keep the others.
func nestedObject(settings object, name string) object {
	inner, ok := settings[name].(object)
	if !ok {
		inner = object{}
		settings[name] = inner
	}
	return inner
}
