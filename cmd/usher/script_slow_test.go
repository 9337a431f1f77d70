//go:build slow

package main

import (
	"slices"
	"testing"
)

// TestOtherScripts runs the scripts that TestScripts leaves out.
func TestOtherScripts(t *testing.T) {
	runScripts(t, slices.DeleteFunc(scriptsIn(t, "script"), isBasic), oneThread)
}

// TestSlowScripts runs the scripts that start many servers, or wait for them in real time.
func TestSlowScripts(t *testing.T) { runScripts(t, scriptsIn(t, "slow")) }
