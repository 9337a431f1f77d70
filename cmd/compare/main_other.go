//go:build !linux

// Command compare measures Usher beside other systems. It needs Linux.
package main

import (
	"fmt"
	"os"
)

func main() {
	fmt.Fprintln(os.Stderr, "compare: it needs Linux, whose /proc and CPU clocks it uses to measure other processes")
	os.Exit(1)
}
