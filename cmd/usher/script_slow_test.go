//go:build slow

package main

import "testing"

// TestSlowScripts runs the scripts that start many servers, or wait for them in real time.
func TestSlowScripts(t *testing.T) { runScripts(t, "testdata/slow") }
