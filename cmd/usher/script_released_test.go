package main

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"net/http"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"time"

	"github.com/rogpeppe/go-internal/testscript"

	"github.com/usherhq/usher/raftfsm/clock"
)

// ofTheMoment are fields whose value depends on the time of the request.
var ofTheMoment = []string{"server_time", "eta_seconds", "rate_per_minute"}

// answersAsBefore compares a server's responses with those in a file of testdata/released. A line of the file
// has api or ops, the path, and the JSON. Every field has to exist with its old value, but the value of the
// named fields may differ. New fields are allowed.
func answersAsBefore(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) < 2 {
		ts.Fatalf("usage: answers NAME FILE [FIELD…]")
	}
	base := map[string]string{"api": ts.Getenv(args[0]), "ops": ts.Getenv(args[0] + "_OPS")}
	asked := 0
	for line := range strings.Lines(ts.ReadFile(args[1])) {
		var want, got any
		fields := strings.SplitN(line, " ", 3)
		ts.Check(json.Unmarshal([]byte(fields[2]), &want))
		status, body, err := requestOnceReady(http.MethodGet, base[fields[0]]+fields[1], "")
		ts.Check(err)
		if err := json.Unmarshal([]byte(body), &got); status != http.StatusOK || err != nil {
			ts.Fatalf("%s: %d, %v: %s", fields[1], status, err, body)
		}
		if lost := firstLost(want, got, append(args[2:], ofTheMoment...)); lost != "" {
			ts.Fatalf("%s%s\n%s", fields[1], lost, body)
		}
		asked++
	}
	if asked == 0 {
		ts.Fatalf("%s has no answers", args[1])
	}
}

// retriesAsBefore retries the claims in a file of testdata/released with their idempotency keys. Each must get the response that
// the earlier release gave. The server has to be ready.
func retriesAsBefore(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) != 2 {
		ts.Fatalf("usage: retries NAME FILE")
	}
	claims := ts.ReadFile(args[1])
	if claims == "" {
		ts.Fatalf("%s has no claims", args[1])
	}
	for line := range strings.Lines(claims) {
		var first struct {
			Key, Admission string
			Request        json.RawMessage
			Response       any
		}
		ts.Check(json.Unmarshal([]byte(line), &first))
		req, err := http.NewRequest(http.MethodPost, ts.Getenv(args[0])+"/v1/reservations", bytes.NewReader(first.Request))
		ts.Check(err)
		req.Header = http.Header{"Content-Type": {"application/json"}, "Idempotency-Key": {first.Key}}
		if first.Admission != "" {
			req.Header.Set("Admission-Token", first.Admission)
		}
		res, err := http.DefaultClient.Do(req)
		ts.Check(err)
		var got any
		ts.Check(errors.Join(json.NewDecoder(res.Body).Decode(&got), res.Body.Close()))
		if lost := firstLost(first.Response, got, nil); lost != "" {
			ts.Fatalf("the retry of %s: response%s\n%v", first.Request, lost, got)
		}
	}
}

// noDowntime changes the time files of data directories as if they had been written just now, on another machine.
func noDowntime(ts *testscript.TestScript, neg bool, args []string) {
	for _, dir := range args {
		files := 0
		ts.Check(filepath.WalkDir(ts.MkAbs(dir), func(path string, d fs.DirEntry, err error) error {
			if err != nil || d.Name() != clock.FileName {
				return err
			}
			f, err := clock.ReadFile(path)
			ts.Check(err)
			f.BootID, f.Wall = "", time.Now().UnixMilli()
			raw, err := f.Encode()
			ts.Check(err)
			files++
			return os.WriteFile(path, raw, 0o600)
		}))
		if files == 0 {
			ts.Fatalf("%s has no %s", dir, clock.FileName)
		}
	}
}

// firstLost returns the first part of an old response that a new one lacks or changes, or "" if there is none.
func firstLost(old, now any, but []string) string {
	switch old := old.(type) {
	case map[string]any:
		have, _ := now.(map[string]any)
		for name, value := range old {
			if slices.Contains(but, name) && have[name] != nil {
				continue
			}
			if lost := firstLost(value, have[name], but); lost != "" {
				return "." + name + lost
			}
		}
		return ""
	case []any:
		have, _ := now.([]any)
		if len(have) != len(old) {
			return fmt.Sprintf(": %d, were %d", len(have), len(old))
		}
		for i := range old {
			if lost := firstLost(old[i], have[i], but); lost != "" {
				return fmt.Sprintf("[%d]%s", i, lost)
			}
		}
		return ""
	}
	if !reflect.DeepEqual(old, now) {
		return fmt.Sprintf(": %v, was %v", now, old)
	}
	return ""
}

// envFile sets the variables in a file of testdata/released, such as the ids that an earlier release has issued.
func envFile(ts *testscript.TestScript, neg bool, args []string) {
	for line := range strings.Lines(ts.ReadFile(args[0])) {
		name, value, _ := strings.Cut(strings.TrimSpace(line), "=")
		if value == "" {
			ts.Fatalf("%s has no value for %s", args[0], name)
		}
		ts.Setenv(name, value)
	}
}
