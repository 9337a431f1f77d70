package main

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/alecthomas/kong"
)

var flagInMessage = regexp.MustCompile("[ (\"`]--([a-z][a-z0-9-]*|%s)")

// eachFlagNamed calls visit for each flag in a string of the sources below a directory. receiver is like "commands.addVouchersCmd", or empty.
func eachFlagNamed(t *testing.T, dir string, visit func(path, receiver, text, flag string)) {
	t.Helper()
	seen := 0
	err := filepath.WalkDir(dir, func(path string, d fs.DirEntry, err error) error {
		if err == nil && d.Name() == "node_modules" && d.IsDir() {
			return fs.SkipDir
		}
		if err != nil || !strings.HasSuffix(path, ".go") || strings.HasSuffix(path, "_test.go") {
			return err
		}
		seen++
		source := readFile(t, path)
		if !strings.Contains(source, "--") { // parsing all files would take a second
			return nil
		}
		file, err := parser.ParseFile(token.NewFileSet(), path, source, parser.SkipObjectResolution)
		if err != nil || file.Name.Name == "main" {
			return err
		}
		for _, decl := range file.Decls {
			receiver := ""
			if f, ok := decl.(*ast.FuncDecl); ok && f.Recv != nil {
				receiver = file.Name.Name + "." + strings.TrimPrefix(types.ExprString(f.Recv.List[0].Type), "*")
			}
			for n := range ast.Preorder(decl) {
				if text, ok := n.(*ast.BasicLit); ok {
					for _, found := range flagInMessage.FindAllStringSubmatch(text.Value, -1) {
						visit(filepath.ToSlash(path), receiver, text.Value, found[1])
					}
				}
			}
		}
		return nil
	})
	if err != nil || seen == 0 {
		t.Fatalf("%s: %d files, %v", dir, seen, err)
	}
}

// The API and the console show what these packages say, and their users have no flags.
func TestOnlyTheCLINamesFlags(t *testing.T) {
	t.Parallel()
	// These tell an operator how to set up a server or a gateway.
	forOperators := []string{"engine/book_payment.go", "transport/operators.go", "transport/relay.go", "transport/internal/gateway/upstream/session.go", "transport/internal/sessions/sessions.go", "engine/internal/boxoffice/webhooks/dead_letter.go",
		"transport/internal/dispatch/hidden.go", "transport/client/gate/responses.go"}
	for _, dir := range []string{"transport", "engine", "internal", "shard", "waitroom"} {
		eachFlagNamed(t, "../../"+dir, func(path, _, text, flag string) {
			if flag != "x-s3" && !slices.Contains(forOperators, strings.TrimPrefix(path, "../../")) { // --x-s3 ends the name of a bucket
				t.Errorf("%s names a flag: %s", path, text)
			}
		})
	}
}

func TestCommandsHaveTheFlagsThatTheyName(t *testing.T) {
	t.Parallel()
	flags := map[string][]string{}
	all := []string{}
	for _, leaf := range kong.Must(&rootCmd{}).Model.Leaves(false) {
		command := leaf.Target.Type().String()
		for _, flag := range slices.Concat(leaf.AllFlags(false)...) {
			flags[command], all = append(flags[command], flag.Name), append(all, flag.Name)
		}
	}
	eachFlagNamed(t, "internal/commands", func(path, receiver, text, flag string) {
		has := flags[receiver]
		if has == nil || strings.Contains(text, "usher ") || strings.Contains(text, `\\\n`) { // a helper, or a part of another command line
			has = all
		}
		if flag != "%s" && !strings.HasSuffix(flag, "-") && !slices.Contains(has, flag) && !slices.Contains(has, strings.TrimPrefix(flag, "no-")) {
			t.Errorf("%s: %s has no --%s: %s", path, receiver, flag, text)
		}
	})
	// The options in the questions of each command's reader become flags in its messages.
	for command, options := range map[string]string{
		"commands.bookingsImportCmd": "column sheet currency decimal dates timezone event area status product performance",
		"commands.addVouchersCmd":    "column sheet currency decimal dates", "commands.withdrawVouchersCmd": "column sheet", "commands.eventInviteCmd": "column sheet",
	} {
		for option := range strings.FieldsSeq(options) {
			if !slices.Contains(flags[command], option) {
				t.Errorf("%s has no --%s", command, option)
			}
		}
	}
}

func readFile(t *testing.T, path string) string {
	t.Helper()
	raw, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return string(raw)
}
