// This program makes calls as the commands of usher do, and reads their messages as a user would.
// transport/outcomes_clients_slow_test.go describes its input and output.
package main

import (
	"context"
	"encoding/json"
	"log"
	"os"
	"path/filepath"
	"strings"

	"github.com/usherhq/usher/cmd/usher/internal/client"
)

type order struct {
	Servers, Key string // without Servers, the previous command goes on
	Calls        []call
}

type call struct {
	Method, Path, Body, Type string
	File                     []byte
	Headers                  map[string]string
	Keyed                    bool
}

type report struct{ Outcome, Code string }

func main() {
	keyFile := filepath.Join(os.Args[1], "key")
	var api *client.API
	for in := json.NewDecoder(os.Stdin); in.More(); {
		var o order
		check(in.Decode(&o))
		c := o.Calls[0]
		if o.Servers != "" {
			check(os.WriteFile(keyFile, []byte(o.Key), 0o600))
			var flags client.WriteFlags
			flags.Server = o.Servers
			flags.KeyFile = keyFile
			flags.IdempotencyKey = c.Headers["Idempotency-Key"]
			api = open(flags, c.Keyed)
		}
		_, err := api.Do(context.Background(), client.Request{Method: c.Method, Path: c.Path, Body: append(c.File, c.Body...), ContentType: c.Type}, nil)
		check(json.NewEncoder(os.Stdout).Encode([]report{reportOf(err)}))
	}
}

func open(flags client.WriteFlags, keyed bool) *client.API {
	var target client.Target = flags
	if !keyed {
		target = flags.ServerChange
	}
	api, err := target.API()
	check(err)
	return api
}

func reportOf(err error) report {
	switch {
	case err == nil || strings.Contains(err.Error(), "has been done"):
		return report{Outcome: "applied"}
	case strings.Contains(err.Error(), "may have been done"):
		return report{"unknown", err.Error()}
	}
	return report{"not_applied", err.Error()}
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
