package main

import (
	"flag"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/alecthomas/kong"

	"github.com/usherhq/usher/cmd/usher/internal/cli"
)

var update = flag.Bool("update", false, "rewrite docs/reference/configuration.md")

// keysOfServers returns the keys of usher serve and usher gateway.
func keysOfServers() map[string][]*kong.Flag {
	keys := map[string][]*kong.Flag{}
	for _, command := range kong.Must(&rootCmd{}, kong.DefaultEnvars("USHER")).Model.Children {
		if command.Name == "serve" || command.Name == "gateway" {
			keys[command.Name] = cli.ConfigKeys(command)
		}
	}
	return keys
}

func TestFlagsOfServersHaveGroups(t *testing.T) {
	for command, keys := range keysOfServers() {
		var help strings.Builder
		if code := run(t.Context(), []string{command, "--help"}, nil, &help, io.Discard); code != 0 || len(keys) < 20 {
			t.Fatalf("usher %s --help: exit %d, %d keys", command, code, len(keys))
		}
		for _, f := range keys {
			if f.Group == nil || !strings.Contains(help.String(), "\n"+f.Group.Key+":\n") {
				t.Errorf(`usher %s --%s needs a tag group:"…"`, command, f.Name)
			}
		}
	}
}

// publicText lists the flags whose text usher config show may print, apart from the names of files and directories. Of a URL,
// it never prints the user or the parameters.
var publicText = strings.Fields(`
	listen api-listen read-url admin-listen monitor-listen upstream token-audience allowed-origin
	acme-domain acme-email trusted-proxy limit trace-sample node-id raft-listen raft-advertise join zone backup-to backup-public-key
	payments stripe-publishable-key stripe-method stripe-url hook-venue webhook-network check-people check-url check-name check-site-key check-action check-hostname
	mail mail-from public-url console-url oidc-issuer oidc-client-id oidc-group oidc-groups-claim oidc-name-claim oidc-scope oidc-name`)

// sample returns a value that a flag takes, with the flag's name in it if it takes any text.
func sample(t *testing.T, f *kong.Flag, dir string) string {
	texts := []string{"text-of-" + f.Name + "-", "2h", "2MiB", "1"}
	switch {
	case f.Enum != "":
		texts = f.EnumSlice()[1:]
	case cli.IsPath(f):
		texts = []string{filepath.Join(dir, f.Name)}
	case f.PlaceHolder == "URL":
		texts = []string{"https://host.example/" + texts[0]}
	}
	for _, text := range texts {
		if f.Parse(kong.ScanFromTokens(kong.Token{Type: kong.FlagValueToken, Value: text}), reflect.New(f.Target.Type()).Elem()) == nil {
			return text
		}
	}
	t.Fatalf("--%s takes none of %q", f.Name, texts)
	return ""
}

// shownFor parses a command line, and returns the command, and what usher config show prints if the values fit together.
func shownFor(t *testing.T, args ...string) (runner, string) {
	var config cli.Config
	var out strings.Builder
	command, _, done := parse(args, cli.NewTerm(nil, &out, &out), &config)
	if done || config.Show(&out) != nil {
		t.Fatalf("usher %s: %s", args[0], &out)
	}
	return command, out.String()
}

// With all flags given, the output has no text that is not known to be public, and means the same as the flags.
func TestEveryFlagIsShownSafelyAndReadBack(t *testing.T) {
	dir := t.TempDir()
	for command, keys := range keysOfServers() {
		args := []string{command}
		secrets := []string{}
		for _, f := range keys {
			arg := "--" + f.Name + "=" + sample(t, f, dir)
			args = append(args, arg)
			if f.Tag.Has("secret") {
				secrets = append(secrets, arg)
			}
		}
		first, shown := shownFor(t, args...)
		for _, f := range keys {
			if printed := strings.Contains(shown, "text-of-"+f.Name+"-\n") || strings.Contains(shown, "text-of-"+f.Name+"- "); printed != slices.Contains(publicText, f.Name) {
				t.Errorf(`--%s, printed: %t. Take a secret from a FILE, or tag its flag secret:"". Add any other text to publicText`, f.Name, printed)
			}
		}
		file := filepath.Join(dir, "usher.yaml")
		if err := os.WriteFile(file, []byte(shown), 0o600); err != nil {
			t.Fatal(err)
		}
		again, _ := shownFor(t, append([]string{command, "--config", file}, secrets...)...)
		reflect.ValueOf(again).Elem().FieldByName("Config").SetZero()
		if !reflect.DeepEqual(again, first) {
			t.Errorf("from the file: %+v\nfrom flags: %+v", again, first)
		}
	}
}

// codeInHelp matches what a help text would have in code spans if it were Markdown: flags, addresses, variables and examples.
var codeInHelp = regexp.MustCompile(`--[a-z][a-z-]*[a-z]|\b\w+://[^\s,]*[^\s,.]|\B/[a-z][^\s,]*[a-z0-9]|\bdocs/\S+\.md|\?\w+=\w+|\b[\w.-]+[_=][\w.…-]*[\w…]|\bage1…|\busher (cert|hooks|venue webhook)`)

// keyTables returns the Markdown tables of all keys, by group.
func keyTables() string {
	keys := keysOfServers()
	var groups []string
	rows := map[string]string{}
	add := func(f *kong.Flag, of string) {
		if !slices.Contains(groups, f.Group.Key) {
			groups = append(groups, f.Group.Key)
		}
		value := "`" + strings.TrimSuffix(f.PlaceHolder, ",…") + "`"
		switch {
		case f.IsBool():
			value = "`true`, `false`"
		case f.Enum != "":
			value = "`" + strings.ReplaceAll(strings.Trim(f.Enum, ","), ",", "`, `") + "`"
		case f.IsSlice():
			value = "list of " + value
		}
		help := codeInHelp.ReplaceAllString(strings.ReplaceAll(f.Help, " Repeatable.", ""), "`$0`")
		if f.Required {
			help += " Required."
		} else if f.Default != "" && !strings.Contains(help, "("+f.Default+")") {
			help += " Default: `" + f.Default + "`."
		}
		rows[f.Group.Key] += fmt.Sprintf("| `%s` | %s | %s | %s |\n", f.Name, value, of, help)
	}
	has := func(command string, f *kong.Flag) bool {
		return slices.ContainsFunc(keys[command], func(g *kong.Flag) bool { return g.Name == f.Name && g.Help == f.Help && g.Default == f.Default })
	}
	for _, f := range keys["serve"] {
		if has("gateway", f) {
			add(f, "both")
		} else if !f.Hidden {
			add(f, "node")
		}
	}
	for _, f := range keys["gateway"] {
		if !has("serve", f) {
			add(f, "gateway")
		}
	}
	var page strings.Builder
	for _, group := range groups {
		fmt.Fprintf(&page, "\n## %s\n\n| Key | Value | For | Description |\n|---|---|---|---|\n%s", group, rows[group])
	}
	return page.String()
}

// referenceIntro is what the reference says above its tables.
const referenceIntro = "<!-- Generated from the flags of cmd/usher by `go generate ./cmd/usher`. Edit the source. -->\n\n" +
	"# Configuration\n\n" +
	"These are the settings of `usher serve` (a node) and `usher gateway`. " +
	"Each is a flag, an environment variable and a key of a [configuration file](../operations/server.md#use-a-configuration-file). " +
	"A value in parentheses is the default.\n"

// The reference is what go generate writes from the help.
func TestReferenceHasAllKeys(t *testing.T) {
	const path = "../../docs/reference/configuration.md"
	want := referenceIntro + keyTables()
	if *update {
		if err := os.WriteFile(path, []byte(want), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	page, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	if strings.ReplaceAll(string(page), "\r\n", "\n") != want {
		t.Errorf("%s is out of date: run go generate ./cmd/usher", path)
	}
}
