package main

import (
	"regexp"
	"strings"
	"testing"

	"github.com/alecthomas/kong"

	"github.com/usherhq/usher/cmd/usher/internal/cli"
)

// The step shells of .ci/run tries the scripts in real shells.
func TestCompletion(t *testing.T) {
	app := kong.Must(&rootCmd{}).Model.Node
	descriptions := regexp.MustCompile(`\t.*`)
	for line, want := range map[string]string{
		"ga":                             "words gateway",
		"__":                             "words",
		"bench cr":                       "words crowd",
		"prot":                           "words protect",
		"protect ch":                     "words check",
		"protect check --ser":            "words --server-ca",
		"nonsense ":                      "words",
		"serve --log-":                   "words --log-store --log-level --log-format",
		"serve --stripe-u":               "words",
		"serve --log-level ":             "words debug info warn error",
		"serve --log-store=":             "words wal bolt",
		"serve --no-calls=f":             "words false",
		"serve --no-calls --conf":        "words --config",
		"serve --zone gateway --data ":   "dirs",
		"serve --data=x --config=":       "files",
		"serve --listen ":                "words",
		"serve --nonsense=":              "words",
		"chart import --chart-id x ":     "files",
		"chart import -- -":              "files",
		"completion ":                    "words bash zsh fish powershell",
		"completion bash ":               "words --help --version",
		"config show-gateway --upstream": "words --upstream --upstream-ca",
	} {
		words := strings.Split(line, " ")
		answer := cli.Complete(app, words[:len(words)-1], words[len(words)-1]).String()
		if got := strings.Join(strings.Fields(descriptions.ReplaceAllString(answer, "")), " "); got != want {
			t.Errorf("usher %q: %s, want %s", line, got, want)
		}
	}
}
