//go:build slow && !race

package main

import (
	"path/filepath"
	"slices"
	"testing"
)

// TestBenchScripts runs each benchmark briefly.
func TestBenchScripts(t *testing.T) { runScripts(t, scriptsIn(t, "bench")) }

// TestReleasedData opens the data directories and backups of earlier releases. season.txtar runs once for each release that has
// stored a season, and finds it in $RELEASE.
func TestReleasedData(t *testing.T) {
	season := filepath.Join("testdata", "released", "season.txtar")
	runScripts(t, slices.DeleteFunc(scriptsIn(t, "released"), func(script string) bool { return script == season }))
	for _, release := range []string{"9aece1b4", "4a0161d18"} {
		t.Run(release, func(t *testing.T) {
			t.Parallel()
			runScripts(t, []string{season}, "RELEASE="+release)
		})
	}
}
