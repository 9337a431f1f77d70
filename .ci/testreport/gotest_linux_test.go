//go:build slow

package main

import (
	"path"
	"slices"
	"strings"
	"testing"
)

// In goToy, the step whole runs packages without -run, and the step single runs the tests of one with it. Only b can start processes.
var goToy = map[string]string{
	"steps": `TIERS=([all]='whole single')
whole() { go_test "$RAN" ./a ./b ./lib -p 1; }
single() { go_test "$RAN" ./c -run '^Test'; grep -q 'toy/c TestTwo' "$RAN"; }`,
	".ci/inputs": "set tests: *_test.go\nset product: script\ndivided: whole single",
	"go.mod":     "module toy\n\ngo 1.27\n",
	"script":     "",
	"manual.md":  "",
	"lib/lib.go": "package lib\n",
	"note/note.go": `package note
import ("os"; "strings"; "syscall"; "testing")
func Ran(t *testing.T) {
	f, _ := os.OpenFile(os.Getenv("RUNS"), os.O_APPEND|os.O_WRONLY, 0)
	f.WriteString(strings.TrimPrefix(t.Name(), "Test") + "\n")
	switch os.Getenv("DURING") {
	case "fail " + t.Name(): t.Fail()
	case "kill " + t.Name(): syscall.Kill(0, syscall.SIGKILL)
	case "edit " + t.Name(): os.WriteFile("../lib/lib.go", []byte("package lib // new\n"), 0)
	}
}`,
	"a/testdata/fixture": "",
	"a/a_test.go": `package a
import ("os"; "testing"; _ "toy/lib"; "toy/note")
func TestA(t *testing.T) { note.Ran(t); os.ReadFile("../manual.md"); os.ReadDir("../pages") }
func TestA2(t *testing.T) { note.Ran(t) }
`,
	"b/b_test.go": `package b
import ("os"; "os/exec"; "testing"; "toy/note")
func TestB(t *testing.T) {
	note.Ran(t)
	if os.Getenv("DURING") == "forbidden" { exec.Command(os.Getenv("REAL") + "/forbidden").Run() }
}
`,
	"c/c_test.go": `package c
import ("testing"; "toy/note")
func TestOne(t *testing.T) { note.Ran(t) /* one */ }
func TestTwo(t *testing.T) { note.Ran(t) /* two */ }
`,
}

func TestResumeGoTests(t *testing.T) {
	const every = "A A2 B One Two"
	for name, attempts := range map[string][]attempt{
		"edits": {
			{args: "all", ran: every},
			{edit: "touch unread", args: resume},
			{edit: "echo >>lib/lib.go", args: resume, ran: "A A2"},
			{edit: "echo >>a/testdata/fixture", args: resume, ran: "A A2"},
			{edit: "echo >>manual.md", args: resume, ran: "A A2"},
			{edit: "mkdir pages && touch pages/new", args: resume, ran: "A A2"},
			{edit: "sed -i 's/note.Ran(t) }/note.Ran(t); }/' a/a_test.go", args: resume, ran: "A A2"},
			{edit: "echo >>script", args: resume, ran: "B"},
			{edit: "sed -i s/two/2/ c/c_test.go", args: resume, ran: "Two"},
			{edit: "echo 'func unused() { missing() }' >>c/c_test.go", args: resume, fails: true},
			{edit: "sed -i 's/missing()//' c/c_test.go && echo >>go.mod", args: resume, ran: every},
		},
		"a failure stays": {
			{args: "all", during: "fail TestOne", ran: every, fails: true},
			{edit: "echo >>script", args: resume, ran: "B", fails: true},
			{edit: "sed -i s/one/1/ c/c_test.go", args: resume, ran: "One"},
		},
		"a forbidden call stays a failure": {
			{args: "all", during: "forbidden", ran: every, fails: true},
			{edit: "touch unread", args: resume, fails: true},
		},
		"an edit during the run": {
			{args: "all", during: "edit TestA", ran: every},
			{edit: "echo 'package lib' >lib/lib.go", args: resume, ran: "A A2"},
		},
		"an interrupted step": {
			// With a call of go test for each, the result of a is stored before b begins.
			{edit: `sed -i 's|./a ./b ./lib -p 1|./a; go_test "$RAN" ./b|' steps`, args: "all", during: "kill TestB", ran: "A A2 B", fails: true},
			{args: resume, ran: "B One Two"},
		},
		"a step that is not divided": {
			{edit: `sed -i 's/^divided.*/step whole: script\nstep single: script/' .ci/inputs`, args: "all", ran: every},
			{edit: "touch unread", args: resume},
			{edit: "echo >>manual.md", args: resume, ran: "A A2 B"},
		},
	} {
		t.Run(name, func(t *testing.T) { newToy(t, goToy).try(attempts...) })
	}
}

// TestInputsOfRealPackages checks the inputs that real packages have before their tests open anything.
func TestInputsOfRealPackages(t *testing.T) {
	t.Chdir("../..")
	r := must(newRun(t.TempDir()))
	units := must(r.newUnits(must(parseTestArgs(strings.Fields("./engine ./proptest/cluster ./shard ./transport ./waitroom -tags slow -run ^Test")))))
	for file, want := range map[string]string{
		"go.sum":                         "engine cluster shard transport waitroom",
		".ci/steps/tests.sh":             "engine cluster shard transport waitroom",
		"shard/snapshot_checkout.go":     "engine cluster shard transport",
		"shard/testdata/snapshot_v3.bin": "shard",
		"cmd/usher/main.go":              "engine cluster transport", // they start processes
		"docs/operations/cluster.md":     "engine cluster transport",
		"engine/fixture_test.go":         "engine",
		"proptest/cluster/main_test.go":  "cluster",
		"CONTRIBUTING.md":                "",

		"proptest/browser/page/purchase.test.js": "",
	} {
		var readers []string
		for _, u := range units {
			if slices.Contains(u.inputs, file) || slices.Contains(u.testFiles, file) {
				readers = append(readers, path.Base(u.name))
			}
		}
		if _, exists := r.Tree.Files[file]; !exists || strings.Join(readers, " ") != want {
			t.Errorf("%s (exists: %t) is an input of %q, want %q", file, exists, readers, want)
		}
	}

	if units[1].sourceOf("TestKill") == "" {
		t.Error("TestKill depends on all tests of its package")
	}
	if units[3].sourceOf("TestSuitesThroughGateway") != "" {
		t.Error("TestSuitesThroughGateway does not depend on the tests that it runs")
	}
}
