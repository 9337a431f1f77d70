//go:build slow && !race

package main

import (
	"path/filepath"
	"slices"
	"testing"
)

// TestBenchScripts runs each benchmark briefly.
func TestBenchScripts(t *testing.T) { runScripts(t, scriptsIn(t, "bench")) }

// TestReleasedData opens the data directories and backups of earlier releases. A script in byRelease runs once for each release that
// has stored its data, and finds it in $RELEASE.
func TestReleasedData(t *testing.T) {
	byRelease := map[string][]string{
		"9aece1b4":  {"season"},
		"4a0161d18": {"season", "stays", "killed"},
		"949c30a0d": {"season", "stays", "killed"},
	}
	others := scriptsIn(t, "released")
	for release, names := range byRelease {
		var scripts []string
		for _, name := range names {
			scripts = append(scripts, filepath.Join("testdata", "released", name+".txtar"))
		}
		others = slices.DeleteFunc(others, func(script string) bool { return slices.Contains(scripts, script) })
		t.Run(release, func(t *testing.T) {
			t.Parallel()
			runScripts(t, scripts, "RELEASE="+release)
		})
	}
	runScripts(t, others)
}
