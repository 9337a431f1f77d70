package main

import (
	"encoding/json"
	"errors"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

func TestOnlyACompleteRunPasses(t *testing.T) {
	started := event{Action: "run", Test: "TestA"}
	passed := event{Action: "pass", Test: "TestA"}
	logs := func(line string) event { return event{Action: "output", Test: "TestA", Output: line} }
	enough := logs("a_test.go:1: [rapid] OK, passed 600 tests")
	end := event{Action: "pass"}
	for name, tc := range map[string]struct {
		events []event
		ok     bool
	}{
		"passed":          {[]event{started, enough, passed, end}, true},
		"too few rounds":  {[]event{started, logs("a_test.go:1: [rapid] OK, passed 599 tests"), passed, end}, false},
		"skipped subtest": {[]event{started, enough, {Action: "skip", Test: "TestA/b"}, passed, end}, false},
		"failed":          {[]event{started, {Action: "fail", Test: "TestA"}, {Action: "fail"}}, false},
		"data race":       {[]event{started, enough, logs("WARNING: DATA RACE"), passed, end}, false},
		"cut off":         {[]event{started, enough, passed}, false},
		"no test":         {[]event{end}, false},
		"no output":       {nil, false},
	} {
		var in strings.Builder
		for _, e := range tc.events {
			e.Package = "example.com/model"
			if err := json.NewEncoder(&in).Encode(e); err != nil {
				t.Fatal(err)
			}
		}
		r := newReport(io.Discard, []minimum{{"model", "TestA", "rapid", 600}})
		if err := errors.Join(r.read(strings.NewReader(in.String())), r.conclude()); (err == nil) != tc.ok {
			t.Errorf("%s: got %v", name, err)
		}
		if p := r.packages["example.com/model"]; p != nil && p.ended != "" && (p.outcomeOf("TestA").Failure == "") != tc.ok {
			t.Errorf("%s: the outcome to keep is %+v", name, p.outcomeOf("TestA"))
		}
		if got := r.ran.String(); len(tc.events) > 1 && got != "example.com/model TestA\n" {
			t.Errorf("%s: recorded %q", name, got)
		}
	}
}

// TestTimeoutShowsGoroutines: Go files the dump under the test that wrote last, which may be one that has passed.
func TestTimeoutShowsGoroutines(t *testing.T) {
	var in, out strings.Builder
	for _, e := range []event{
		{Action: "run", Test: "TestHangs"}, {Action: "run", Test: "TestA"}, {Action: "pass", Test: "TestA"},
		{Action: "output", Test: "TestA", Output: "panic: test timed out after 15m0s\n"},
		{Action: "output", Test: "TestA", Output: "goroutine 7 [chan receive]:\n"},
		{Action: "fail"},
	} {
		if err := json.NewEncoder(&in).Encode(e); err != nil {
			t.Fatal(err)
		}
	}
	r := newReport(&out, nil)
	if err := errors.Join(r.read(strings.NewReader(in.String())), r.conclude()); err == nil || !strings.Contains(out.String(), "goroutine 7") {
		t.Errorf("got %v, and the report:\n%s", err, &out)
	}
}

func TestPendingTests(t *testing.T) {
	root := t.TempDir()
	for name, text := range map[string]string{
		"go.mod":          "module m",
		"a/fast_test.go":  "package a\nfunc TestMain() {}\nfunc Testify() {}\nfunc TestFast() {}\nfunc Example() {}\nfunc Example_b() {\n// Output: b\n}",
		"a/slow_test.go":  "//go:build slow\n\npackage a\nfunc FuzzSlow() {}",
		"a/typo_test.go":  "//go:build solw\n\npackage a\nfunc TestTypo() {}",
		"other/go.mod":    "module other",
		"other/o_test.go": "package other\nfunc TestOther() {}",
	} {
		file := filepath.Join(root, name)
		if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(file, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	slow := []string{"m/a Example_b", "m/a FuzzSlow", "m/a TestFast"}
	if got, err := declaredTests(root, []string{"slow"}, false); err != nil || !slices.Equal(got, slow) {
		t.Errorf("with the tag slow: %q, %v", got, err)
	}
	all, err := declaredTests(root, nil, true)
	if err != nil {
		t.Fatal(err)
	}
	var out strings.Builder
	if err := printPending(&out, all, strings.Join(slow, "\n"), nil); err != nil || out.String() != "m/a TestTypo\nother TestOther\n" {
		t.Errorf("pending everywhere: %q, %v", &out, err)
	}
	if printPending(io.Discard, all, "", []minimum{{dir: "a", test: "TestRenamed"}}) == nil {
		t.Error("a minimum for a test that does not exist was accepted")
	}
}
