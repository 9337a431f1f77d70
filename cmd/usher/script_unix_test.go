//go:build unix

package main

import (
	"os"
	"os/exec"
)

const notFound = "no such file or directory"

func makeInterruptible(*exec.Cmd) {}

func sendInterrupt(p *os.Process) error { return p.Signal(os.Interrupt) }
