// Package outcome reports whether a write that returned an error was applied, was not, or may have been: see Of. It also has the
// errors of consensus, and numbers for the errors that nodes must recognize when another node sends them.
package outcome
