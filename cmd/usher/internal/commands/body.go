package commands

import (
	"fmt"
	"reflect"
	"strings"

	"github.com/usherhq/usher/cmd/usher/internal/cli"
)

// This file helps commands to build the JSON body of a request from their flags.

// object is a JSON object in the body of a request.
type object = map[string]any

// addGiven adds the values of the flags that were given to body, and returns it. Zero values and empty lists are left out.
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

// onlyGiven returns a body with the values of the flags that were given.
func onlyGiven(flags object) object { return addGiven(object{}, flags) }

// addAmount adds the value of a flag to the body of a request, under the flag's name, unless it is empty.
// text is an amount of money with its currency, such as 5.00EUR.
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

// nestedObject returns the object settings[name], and creates it if necessary. Writing into it lets a flag replace one price or
// limit of --settings, and keep the others.
func nestedObject(settings object, name string) object {
	inner, ok := settings[name].(object)
	if !ok {
		inner = object{}
		settings[name] = inner
	}
	return inner
}
