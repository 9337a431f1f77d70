//go:build !linux

package recipes

import (
	"os"
	"os/exec"
)

// isolate fails before any of these is called.

func asRunner(*exec.Cmd)            {}
func asMachine(*exec.Cmd, *os.File) {}
func asSession(*exec.Cmd, *os.File) {}
