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

// OnScreen makes untrusted text safe to print.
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

func Joined(texts ...string) string {
	return strings.Join(slices.DeleteFunc(texts, func(s string) bool { return s == "" }), ", ")
}

func GroupName(no int) string {
	if no == 0 {
		return "0 (directory)"
	}
	return fmt.Sprint(no)
}
