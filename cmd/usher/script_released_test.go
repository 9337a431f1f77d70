package main

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"net/http"
	"os"
	"path/filepath"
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
// named fields may differ. New fields are allowed. So are the differences in FILE.corrected, which must all occur.
func answersAsBefore(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) < 2 {
		ts.Fatalf("usage: answers NAME FILE [FIELD…]")
	}
	base := map[string]string{"api": ts.Getenv(args[0]), "ops": ts.Getenv(args[0] + "_OPS")}
	corrected := correctionsOf(ts, args[1])
	for _, ignored := range args[2:] {
		maps.DeleteFunc(corrected, func(line string, _ bool) bool { return strings.Contains(line, "."+ignored+": ") })
	}
	asked := 0
	var unexpected []string
	for line := range strings.Lines(ts.ReadFile(args[1])) {
		var want, got any
		fields := strings.SplitN(line, " ", 3)
		ts.Check(json.Unmarshal([]byte(fields[2]), &want))
		status, body, err := requestOnceReady(http.MethodGet, base[fields[0]]+fields[1], "")
		ts.Check(err)
		if err := json.Unmarshal([]byte(body), &got); status != http.StatusOK || err != nil {
			ts.Fatalf("%s: %d, %v: %s", fields[1], status, err, body)
		}
		for _, lost := range lostMembers(fields[1]+" ", want, got, append(args[2:], ofTheMoment...)) {
			if !corrected[lost] {
				unexpected = append(unexpected, lost)
			}
			delete(corrected, lost)
		}
		asked++
	}
	if asked == 0 {
		ts.Fatalf("%s has no answers", args[1])
	}
	if len(unexpected)+len(corrected) > 0 {
		ts.Fatalf("these parts of %s have changed:\n%s\nand these corrections are not made:\n%s",
			args[1], strings.Join(unexpected, "\n"), strings.Join(slices.Sorted(maps.Keys(corrected)), "\n"))
	}
}

// correctionsOf returns the values in a file of responses that the release had wrong, as lostMembers describes them. They are the
// lines of FILE.corrected, if that exists, where comments name the fault.
func correctionsOf(ts *testscript.TestScript, file string) map[string]bool {
	text, err := os.ReadFile(ts.MkAbs(file + ".corrected"))
	if !errors.Is(err, fs.ErrNotExist) {
		ts.Check(err)
	}
	corrected := make(map[string]bool)
	for line := range strings.Lines(string(text)) {
		if strings.HasPrefix(line, "/") {
			corrected[strings.TrimSpace(line)] = true
		}
	}
	return corrected
}

// retriesAsBefore retries the claims in a file of testdata/released with their idempotency keys. Each must get the response that
// the earlier release gave, with the status that its hold has now. The server has to be ready.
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
			Response       map[string]any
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
		first.Response["status"] = holdStatus(ts, ts.Getenv(args[0]), first.Response["hold_id"].(string))
		if lost := lostMembers("response", first.Response, got, nil); lost != nil {
			ts.Fatalf("the retry of %s: %q\n%v", first.Request, lost, got)
		}
	}
}

func holdStatus(ts *testscript.TestScript, server, holdID string) string {
	res, err := http.Get(server + "/v1/reservations/" + holdID)
	ts.Check(err)
	var hold struct{ Status string }
	ts.Check(errors.Join(json.NewDecoder(res.Body).Decode(&hold), res.Body.Close()))
	return hold.Status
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
			f.BootID = ""
			f.Wall = time.Now().UnixMilli()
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

// lostMembers describes each member of an old response that a new one lacks or changes. path says where in the responses old and now are.
func lostMembers(path string, old, now any, but []string) (lost []string) {
	switch old := old.(type) {
	case map[string]any:
		have, _ := now.(map[string]any)
		for _, name := range slices.Sorted(maps.Keys(old)) {
			if !slices.Contains(but, name) || have[name] == nil {
				lost = append(lost, lostMembers(path+"."+name, old[name], have[name], but)...)
			}
		}
	case []any:
		have, _ := now.([]any)
		if len(have) != len(old) {
			return []string{fmt.Sprintf("%s: %d, were %d", path, len(have), len(old))}
		}
		for i := range old {
			lost = append(lost, lostMembers(fmt.Sprintf("%s[%d]", path, i), old[i], have[i], but)...)
		}
	default:
		if old != now {
			return []string{fmt.Sprintf("%s: %v, was %v", path, now, old)}
		}
	}
	return lost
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
