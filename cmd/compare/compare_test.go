//go:build linux

package main

import (
	"bytes"
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/usherhq/usher/cmd/compare/internal/load"
)

func TestPlan(t *testing.T) {
	all := newPlan(normal)
	names := map[string]bool{}
	for _, l := range all.loads(normal) {
		if names[l.Name] {
			t.Errorf("%s is measured twice a round", l.Name)
		}
		names[l.Name] = true
	}
	if part, err := all.only([]string{"map", "callers"}); err != nil || part.ids() != "map, callers" {
		t.Errorf("got %s, %v", part.ids(), err)
	}
	if _, err := all.only([]string{"map", "nosuch"}); err == nil {
		t.Error("an unknown row was taken")
	}
}

// Usher's and Valkey's median rates are equal here, although Usher is faster in most pairs.
func TestHeadlineHasTheMedianOfThePairsRatios(t *testing.T) {
	p, err := newPlan(normal).only([]string{"readme", "real"})
	if err != nil {
		t.Fatal(err)
	}
	sales := p.rows[slices.IndexFunc(p.rows, func(r row) bool { return r.id == "sales-64" })]
	var r results
	for _, pair := range [][2]float64{{200, 100}, {400, 200}, {100, 400}} {
		r.Rounds = append(r.Rounds, map[string]load.Figures{
			sales.usher.Name:          {PerSecond: pair[0], P50: 1, P99: 3, Costs: map[string]float64{load.CPU: 50, load.ClientCPU: 20}},
			sales.rivals[0].load.Name: {PerSecond: pair[1]},
		})
	}
	got := r.markdown(p)
	for _, want := range []string{
		"|---|\n| Sales, 64 callers | 200 /s | 200 /s | 2 × (0.25–2) |  |  |\n\n",
		"| Sales, 64 callers: Usher | 200 /s (100–400) | 1 ms | 3 ms | 50 µs | 20 µs |\n",
	} {
		if !strings.Contains(got, want) {
			t.Errorf("no %q in\n%s", want, got)
		}
	}
}

func TestOnlyLikeRunsAreJoined(t *testing.T) {
	save := func(r results) string {
		r.Rounds = []map[string]load.Figures{{}}
		file := filepath.Join(t.TempDir(), "run.json")
		if err := r.write(file); err != nil {
			t.Fatal(err)
		}
		return file
	}
	for i, other := range []results{{Started: time.Now()}, {Machine: "other"}, {Usher: "other"}, {Programs: map[string]string{"Redis": "8"}}, {Against: []string{"other"}}} {
		if _, err := readResults([]string{save(results{}), save(other)}); (err == nil) != (i == 0) {
			t.Errorf("%+v: %v", other, err)
		}
	}
}

func TestMarkdown(t *testing.T) {
	p, err := newPlan(normal).only([]string{"claims", "one", "lease"})
	if err != nil {
		t.Fatal(err)
	}
	name := func(l *load.Load) string { return l.Name }
	claims := p.rows[0]
	one := p.rows[1]
	lease := p.rows[2]
	r := &results{Machine: "2 cores", Programs: map[string]string{"Redis": "7.0.15", "nginx": "1.22.1"}, Rounds: []map[string]load.Figures{
		{name(claims.usher): {PerSecond: 300}, name(claims.rivals[0].load): {PerSecond: 100}, name(one.usher): {PerSecond: 1, P50: 3, Limit: 2}, name(lease.usher): {PerSecond: 340_000}},
		{name(claims.usher): {PerSecond: 200}, name(claims.rivals[0].load): {PerSecond: 200}},
	}}
	got := r.markdown(p)
	for _, want := range []string{
		"beside Redis 7.0.15, nginx 1.22.1.",
		"| library: claims of 4,096 callers | 250 /s (200–300) | Redis, pipelined by 128: 150 /s (100–200) | 2 × (1–3) |\n",
		"| library: one caller's claim, median | 3 ms | the limit of disk and network: 2 ms | 1.5 × |\n",
		"| library: attempts at leases of 4,096 callers | 340,000 /s |  |  |\n",
	} {
		if !strings.Contains(got, want) {
			t.Errorf("no %q in\n%s", want, got)
		}
	}
}

// TestCommand runs three rows for a moment, and writes them again from their file.
func TestCommand(t *testing.T) {
	dir := t.TempDir()
	file, out := filepath.Join(dir, "run.json"), filepath.Join(dir, "out")
	f := flags{Rounds: 1, Quick: true, Only: []string{"map", "one", "sales-1"}, SkipMissing: true, Data: os.TempDir(), JSON: file, Out: out, Profile: dir}
	var text, progress, again bytes.Buffer
	if err := f.run(t.Context(), &text, &progress); err != nil {
		t.Fatalf("%v\n%s", err, &progress)
	}
	if !strings.Contains(text.String(), "| library: one caller's claim, median | ") {
		t.Errorf("no row in\n%s", &text)
	}
	for _, of := range []string{"leader", "client"} {
		if profile, err := os.ReadFile(filepath.Join(dir, "sales-1-caller-usher", "cpu."+of+".pprof")); len(profile) == 0 {
			t.Errorf("no profile of the %s: %v", of, err)
		}
	}
	saved, err := os.ReadFile(filepath.Join(out, "compare.md"))
	if err != nil || string(saved) != text.String() {
		t.Errorf("compare.md has %s, %v", saved, err)
	}
	if err := (&flags{Only: f.Only, From: []string{file}}).run(t.Context(), &again, &progress); err != nil || again.String() != text.String() {
		t.Errorf("from its file, %v:\n%s\nwant\n%s", err, &again, &text)
	}
}

// TestInterrupted ends a run while a server and its client are busy, and looks for what they left.
func TestInterrupted(t *testing.T) {
	if _, err := exec.LookPath("redis-server"); err != nil {
		t.Skip(err)
	}
	data, err := os.MkdirTemp("", "compare-test-")
	if err != nil {
		t.Fatal(err)
	}
	defer os.RemoveAll(data)
	ctx, stop := context.WithCancel(t.Context())
	ended := make(chan error, 1)
	go func() {
		f := flags{Rounds: 1, Only: []string{"hot"}, Usher: "/bin/false", SkipMissing: true, Data: data}
		ended <- f.run(ctx, new(bytes.Buffer), new(bytes.Buffer))
	}()
	running := func() bool {
		found, _ := filepath.Glob("/proc/[0-9]*/cwd")
		for _, path := range found {
			if dir, _ := os.Readlink(path); strings.HasPrefix(dir, data) {
				return true
			}
		}
		return false
	}
	for !running() {
		select {
		case err := <-ended:
			t.Fatal("ended by itself: ", err)
		case <-time.After(time.Millisecond):
		}
	}
	stop()
	if err := <-ended; err == nil {
		t.Error("an interrupted run reported success")
	}
	if running() {
		t.Error("a program is still running")
	}
	if left, err := os.ReadDir(data); err != nil || len(left) > 0 {
		t.Errorf("left %v, %v", left, err)
	}
}
