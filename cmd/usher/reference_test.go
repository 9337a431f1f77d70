//go:build slow

package main

import (
	"context"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/alecthomas/kong"
	"github.com/prometheus/client_golang/prometheus"

	"github.com/usherhq/usher/cmd/usher/internal/https"
	"github.com/usherhq/usher/cmd/usher/internal/server"
	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/objectstore/filestore"
	"github.com/usherhq/usher/engine/payment/signed"
	"github.com/usherhq/usher/transport"
	"github.com/usherhq/usher/transport/gateway"
)

// manual returns all pages that explain the program to its users, by path.
func manual(t *testing.T) map[string]string {
	t.Helper()
	pages := map[string]string{}
	for _, pattern := range []string{"../../README.md", "../../CONTRIBUTING.md", "../../docs/*.md", "../../docs/[cgior]*/*.md", "../../deploy/README.md"} {
		paths, err := filepath.Glob(pattern)
		if err != nil || len(paths) == 0 {
			t.Fatalf("%s: %v, %v", pattern, paths, err)
		}
		for _, path := range paths {
			pages[strings.TrimPrefix(path, "../../")] = readFile(t, path)
		}
	}
	return pages
}

// commandLine returns the flags of each command, and all environment variables.
func commandLine(t *testing.T) (flags map[string][]string, variables []string) {
	t.Helper()
	parser, err := kong.New(&rootCmd{}, kong.Name("usher"), kong.DefaultEnvars("USHER"))
	if err != nil {
		t.Fatal(err)
	}
	flags = map[string][]string{}
	for _, leaf := range parser.Model.Leaves(true) {
		name := strings.TrimPrefix(leaf.Path(), "usher ")
		for _, group := range leaf.AllFlags(true) {
			for _, f := range group {
				flags[name] = append(flags[name], f.Name)
				variables = append(variables, f.Envs...)
			}
		}
	}
	return flags, variables
}

// readsVariable matches code that reads an environment variable.
var readsVariable = regexp.MustCompile(`(?:(?:Getenv|LookupEnv|FromEnv|Rounds)\((?:t, )?"|Variable = "|process\.env\.)(USHER_[A-Z0-9_]+)`)

// testVariables returns the environment variables that tests, and the packages under proptest, read.
func testVariables(t *testing.T) (variables []string) {
	t.Helper()
	err := filepath.WalkDir("../..", func(path string, d os.DirEntry, err error) error {
		if err != nil {
			return err
		}
		if (d.Name() == ".git" || d.Name() == "node_modules") && d.IsDir() {
			return filepath.SkipDir
		}
		if strings.HasSuffix(path, "_test.go") || strings.HasPrefix(path, "../../proptest/") && (strings.HasSuffix(path, ".go") || strings.HasSuffix(path, ".js")) {
			for _, m := range readsVariable.FindAllStringSubmatch(readFile(t, path), -1) {
				variables = append(variables, m[1])
			}
		}
		return nil
	})
	if err != nil || len(variables) == 0 {
		t.Fatalf("the tests' variables: %v, %v", variables, err)
	}
	return variables
}

var (
	code      = regexp.MustCompile("(?s)```.*?```|`[^`\n]+`")
	continued = regexp.MustCompile(`\\\n\s*`)
	called    = regexp.MustCompile("(?:^|[\\s;/`])" + `usher((?: [a-z][a-z-]*)+)([^|;\n` + "`" + `]*)`)
	flagNamed = regexp.MustCompile(`(?:^|[\s(` + "`" + `\[])--([a-z][a-z0-9-]*)(…?)`)
	aloneFlag = regexp.MustCompile("^`--[a-z]")
	variable  = regexp.MustCompile(`\bUSHER_[A-Z0-9_]*[A-Z0-9]\b`)
)

// TestManualNamesFlags: every flag and variable in the manual exists. A flag in an example belongs to the
// command of the example.
func TestManualNamesFlags(t *testing.T) {
	flags, variables := commandLine(t)
	variables = append(variables, testVariables(t)...)
	any := func(name string, prefix bool) bool {
		for _, of := range flags {
			for _, f := range of {
				if f == name || prefix && strings.HasPrefix(f, name) {
					return true
				}
			}
		}
		return false
	}
	calls := 0
	alone := 0
	for path, text := range manual(t) {
		for _, span := range code.FindAllString(text, -1) {
			span = continued.ReplaceAllString(span, " ")
			for _, m := range called.FindAllStringSubmatch(span, -1) {
				command := longest(flags, strings.Fields(m[1]))
				if command == "" {
					continue // a sentence, or a program's output
				}
				calls++
				for _, f := range flagNamed.FindAllStringSubmatch(m[2], -1) {
					if !slices.Contains(flags[command], f[1]) && f[2] == "" {
						t.Errorf("%s: usher %s has no flag --%s", path, command, f[1])
					}
				}
			}
			if aloneFlag.MatchString(span) && !strings.HasPrefix(span, "`--usher-") { // those are variables of CSS
				alone++
				for _, f := range flagNamed.FindAllStringSubmatch(span, -1) {
					if !any(f[1], f[2] != "") {
						t.Errorf("%s: no command has a flag --%s", path, f[1])
					}
				}
			}
		}
		for _, v := range variable.FindAllString(text, -1) {
			if !slices.Contains(variables, v) {
				t.Errorf("%s: nothing reads %s", path, v)
			}
		}
	}
	if calls < 20 || alone < 50 {
		t.Errorf("%d calls and %d flags were found: the manual is not read", calls, alone)
	}
}

// longest returns the command that the words begin with, or "" if there is none.
func longest(flags map[string][]string, words []string) string {
	for n := min(2, len(words)); n > 0; n-- {
		if name := strings.Join(words[:n], " "); flags[name] != nil {
			return name
		}
	}
	return ""
}

// figures returns the labels of every metric that a node with HTTPS, a webhook and a continuous backup has, or a gateway.
func figures(t *testing.T) map[string][]string {
	t.Helper()
	secret, err := signed.ParseSecret("whsec_" + strings.Repeat("c2Vj", 8))
	if err != nil {
		t.Fatal(err)
	}
	log := slog.New(slog.DiscardHandler)
	certificates, err := https.OpenACME(https.Authority{Domains: []string{"shop.test"}, Directory: "https://127.0.0.1:1/dir", Folder: t.TempDir()}, log) // asks nobody before it runs
	if err != nil {
		t.Fatal(err)
	}
	s := &server.Node{Site: &server.Site{Log: log, HTTPS: certificates}}
	err = s.Open(t.Context(), engine.Config{
		Dir: t.TempDir(), Groups: 1, Hooks: []engine.Hook{{URL: "http://127.0.0.1:1/", Secrets: []signed.Secret{secret}}},
		Backup: &engine.ContinuousBackup{Store: filestore.New(t.TempDir())},
	})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = s.Close() })
	ofGateway := prometheus.NewRegistry()
	g, err := gateway.New(gateway.Config{
		Upstreams: []string{"http://node.test"}, Server: transport.Config{Registerer: ofGateway},
		Dial: func(context.Context, string, string) (net.Conn, error) { return nil, net.ErrClosed },
	})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(g.Close)
	all := make(chan *prometheus.Desc)
	go func() {
		s.Registry.Describe(all)
		ofGateway.Describe(all)
		close(all)
	}()
	described := regexp.MustCompile(`^Desc\{fqName: "([^"]+)", help: ".*", constLabels: \{(.*)\}, variableLabels: \{(.*)\}\}$`)
	out := map[string][]string{}
	for d := range all {
		m := described.FindStringSubmatch(d.String())
		if m == nil {
			t.Fatalf("a description in another form: %s", d)
		}
		labels := regexp.MustCompile(`[a-z_]+`).FindAllString(regexp.MustCompile(`"[^"]*"`).ReplaceAllString(m[2], "")+" "+m[3], -1)
		slices.Sort(labels)
		out[m[1]] = labels
	}
	return out
}

var (
	figureNamed = regexp.MustCompile(`\busher_[a-z0-9_]+[a-z0-9](?:\{[^}]*\})?`)
	labelNamed  = regexp.MustCompile(`([a-z_]+)(?:(?:!=|[=!]~?)"[^"]*")?`)
	// noFigures look like metrics, but are names in the data of shops and other services.
	noFigures = []string{"usher_charge", "usher_seen_to", "usher_token", "usher_ticket", "usher_bookings", "usher_place", "usher_visitor", "usher_pass"}
)

// figure returns the name and the labels in a mention. The series of a histogram count as the histogram.
func figure(all map[string][]string, mention string) (name string, labels []string) {
	name, in, _ := strings.Cut(mention, "{")
	for _, m := range labelNamed.FindAllStringSubmatch(in, -1) {
		labels = append(labels, m[1])
	}
	slices.Sort(labels)
	for _, suffix := range []string{"_bucket", "_sum", "_count"} {
		short := strings.TrimSuffix(name, suffix)
		_, known := all[name]
		if _, histogram := all[short]; histogram && !known {
			return short, labels
		}
	}
	return name, labels
}

// TestManualNamesMetrics: every metric in the manual and in the alerts exists, and every metric is in the
// reference with all its labels.
func TestManualNamesMetrics(t *testing.T) {
	all := figures(t)
	pages := manual(t)
	pages["deploy/alerts.yaml"] = readFile(t, "../../deploy/alerts.yaml")
	for path, text := range pages {
		for _, mention := range figureNamed.FindAllString(text, -1) {
			name, labels := figure(all, mention)
			if slices.Contains(noFigures, name) {
				continue
			}
			has, ok := all[name]
			if !ok {
				t.Errorf("%s: there is no metric %s", path, name)
			}
			for _, l := range labels {
				if ok && !slices.Contains(has, l) && l != "instance" && l != "job" {
					t.Errorf("%s: %s has no label %q", path, name, l)
				}
			}
		}
	}
	reference := map[string][]string{} // the first cells of the tables' rows
	for _, text := range pages {
		for line := range strings.Lines(text) {
			cell, _, _ := strings.Cut(strings.TrimPrefix(line, "| "), " | ")
			if strings.HasPrefix(line, "| `usher_") {
				for _, mention := range figureNamed.FindAllString(cell, -1) {
					name, labels := figure(all, mention)
					reference[name] = labels
				}
			}
		}
	}
	for name, labels := range all {
		if got, ok := reference[name]; strings.HasPrefix(name, "usher_") && (!ok || !slices.Equal(got, labels)) {
			t.Errorf("no table has %s%v; there is %v", name, labels, got)
		}
	}
}
