//go:build slow && !race

package main

import "testing"

// TestBenchScripts runs each benchmark briefly.
func TestBenchScripts(t *testing.T) { runScripts(t, scriptsIn(t, "bench")) }

// TestReleasedData opens the data directories and backups of earlier releases.
func TestReleasedData(t *testing.T) { runScripts(t, scriptsIn(t, "released")) }
