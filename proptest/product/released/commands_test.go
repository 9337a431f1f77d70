//go:build slow && !race

package released

import (
	"fmt"
	"os/exec"
	"regexp"
	"strings"
)

var (
	command  = regexp.MustCompile(`(?m)^  ([a-z-]+(?: [a-z-]+)*)(?:  |$)`)
	flag     = regexp.MustCompile(`(?m)^(?:  -[a-z], |      |  )(--[a-z][a-z0-9-]*)(=?)`) // not a flag that a longer text mentions
	variable = regexp.MustCompile(`\$(USHER_[A-Z0-9_]+)`)
)

// lostOfCommandLine compares the help of both binaries: the commands, their flags, whether a flag takes a
// value, and the variables.
func lostOfCommandLine(old, now string) (lost []string, err error) {
	help, err := helpOf(old)
	if err != nil {
		return nil, err
	}
	_, list, _ := strings.Cut(help, "Commands:\n")
	commands := command.FindAllStringSubmatch(list, -1)
	if len(commands) < 20 {
		return nil, fmt.Errorf("%s --help lists %d commands: its help cannot be read", old, len(commands))
	}
	for _, c := range commands {
		before, err := helpOf(old, strings.Fields(c[1])...)
		if err != nil {
			return nil, err
		}
		after, err := helpOf(now, strings.Fields(c[1])...)
		if err != nil {
			lost = append(lost, "the command usher "+c[1])
			continue
		}
		for _, words := range []*regexp.Regexp{flag, variable} {
			have := map[string]bool{}
			for _, m := range words.FindAllStringSubmatch(after, -1) {
				have[strings.Join(m[1:], "")] = true
			}
			for _, m := range words.FindAllStringSubmatch(before, -1) {
				if word := strings.Join(m[1:], ""); !have[word] {
					lost = append(lost, "usher "+c[1]+" "+word)
				}
			}
		}
	}
	return lost, nil
}

func helpOf(binary string, command ...string) (string, error) {
	help := exec.Command(binary, append(command, "--help")...)
	help.Env = []string{"GOGC=off"} // it ends at once, hundreds of times
	out, err := help.Output()
	if err != nil {
		return "", fmt.Errorf("%s %s --help: %w", binary, strings.Join(command, " "), err)
	}
	return string(out), nil
}
