package cli

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/dustin/go-humanize/english"
)

// Counted returns "1 problem" or "2000 addresses".
func Counted(n int, what string) string { return fmt.Sprint(n, " ", english.PluralWord(n, what, "")) }

// OnScreen makes untrusted text safe to print. It replaces control characters, and characters that change the direction of text.
func OnScreen(s string) string {
	return strings.Map(func(r rune) rune {
		if isControl(r) {
			return '\ufffd'
		}
		return r
	}, s)
}

var plainWord = regexp.MustCompile(`^[A-Za-z0-9_@%+=:,./-]+$`)

// ShellQuoted returns a word in the form in which it can be pasted into a shell.
func ShellQuoted(s string) string {
	if plainWord.MatchString(s) {
		return s
	}
	return "'" + strings.ReplaceAll(s, "'", `'\''`) + "'"
}

// Joined joins the texts that are not empty with commas.
func Joined(texts ...string) string {
	return strings.Join(slices.DeleteFunc(texts, func(s string) bool { return s == "" }), ", ")
}

// GroupName returns the number of a Raft group. Group 0 is marked as the cluster's directory.
func GroupName(no int) string {
	if no == 0 {
		return "0 (directory)"
	}
	return fmt.Sprint(no)
}
