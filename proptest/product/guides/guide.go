// Package guides follows pages of the manual word for word, as somebody does who has never seen Usher. It reads
// three kinds of fenced blocks, and ignores all others:
//
//	sh                         commands. All of a page go into one shell, one block after the other
//	text, json                 below commands: what they print. "…" stands for anything, and in json white space
//	                           does not matter
//	any other than sh          below a line that ends in "as `NAME`:", it is saved as that file
//
// The shell works in a new directory, which has all that a clone of the repository has. If the page shows output below a block of
// commands, the block must print that output. Otherwise the block's last command must succeed. The output of a background command counts
// too, and the next block waits until it has appeared. So a page that starts a server must show the server's output, or the next block
// may run before the server is up.
//
// The tests also run the Go and JavaScript programs that the README and the manual show.
package guides

import (
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/usherhq/usher/proptest/process"
	"github.com/usherhq/usher/raftfsm/testkit"
)

const (
	API        = "127.0.0.1:8080"
	Operations = "127.0.0.1:9090"
)

type Guide struct {
	Dir string

	t      *testing.T
	page   string
	blocks []block
	typed  []string // pairs: a text of the page, and what is typed in its place
	shown  []string // pairs: a text that is printed, and how the page shows it
	shell  io.Writer
	out    testkit.Text
	read   int
}

// Open reads a page, given by its path in the repository, and replaces its loopback addresses by free ones. instead lists further
// pairs: a text in the page's commands, and what is typed in its place.
func Open(t *testing.T, page string, instead ...string) *Guide {
	t.Helper()
	root := process.Repository(t)
	text, err := os.ReadFile(filepath.Join(root, page))
	if err != nil {
		t.Fatal(err)
	}
	g := &Guide{Dir: t.TempDir(), t: t, page: page, blocks: parse(string(text))}
	if !slices.ContainsFunc(g.blocks, func(b block) bool { return b.file == "" }) {
		t.Fatalf("%s has no commands to follow", page)
	}

	g.typed = append(instead, "go build -o usher ./cmd/usher", "ln -s "+process.Binary(t)+" usher")
	for _, shown := range append(regexp.MustCompile(`127\.0\.0\.1:\d+`).FindAllString(string(text), -1), API, Operations) {
		if isNew := g.Address(shown) == shown; isNew { // the page may name an address several times
			free := process.FreeAddress(t)
			g.typed = append(g.typed, shown, free)
			g.shown = append(g.shown, free, shown)
		}
	}

	// A command that suggests another command adds --server unless the server is at its default address. The page shows no such flag.
	g.shown = append([]string{" --server http://" + g.Address(API), ""}, g.shown...)

	entries, err := os.ReadDir(root)
	if err != nil {
		t.Fatal(err)
	}
	for _, e := range entries {
		if strings.HasPrefix(e.Name(), ".") {
			continue
		}
		if err := os.Symlink(filepath.Join(root, e.Name()), filepath.Join(g.Dir, e.Name())); err != nil {
			t.Fatal(err)
		}
	}
	return g
}

func (g *Guide) Address(shown string) string { return strings.NewReplacer(g.typed...).Replace(shown) }

// Follow takes all steps of the page. What they start in the background runs until the test ends.
func (g *Guide) Follow() (printed string) {
	g.t.Helper()
	g.startShell()
	for i := range g.blocks {
		b := &g.blocks[i]
		if b.file != "" {
			g.save(b)
			continue
		}
		start := time.Now()
		out := g.run(i, b)
		printed += out
		g.t.Logf("%s:%d took %v and printed\n%s", g.page, b.line, time.Since(start).Round(time.Millisecond), out)
	}
	return printed
}

// Running returns the commands that still run in the background, once those that were stopped have ended.
func (g *Guide) Running() (left string) {
	g.t.Helper()
	_ = process.Poll(func() error { // the caller reports what is left
		left, _ = g.enter("jobs -r")
		return process.Unless(left == "", "still running")
	})
	return left
}

func (g *Guide) startShell() {
	g.t.Helper()
	c := exec.Command("bash", "--noprofile", "--norc")
	c.Dir = g.Dir
	c.Stdout = &g.out
	c.Stderr = &g.out
	c.Env = append(os.Environ(), "USHER_LISTEN="+g.Address(API), "USHER_SERVER=http://"+g.Address(API),
		"USHER_ADMIN_LISTEN="+g.Address(Operations), "USHER_ADMIN=http://"+g.Address(Operations),
		"USHER_LOG_LEVEL=error") // warnings about this machine are not on the page

	kill := process.Group(c)
	c.WaitDelay = process.Timeout
	in, err := c.StdinPipe()
	if err != nil {
		g.t.Fatal(err)
	}
	if err := c.Start(); err != nil {
		g.t.Fatal(err)
	}
	g.shell = in
	g.t.Cleanup(func() {
		kill()
		_ = c.Wait() // it was killed
	})
}

func (g *Guide) save(b *block) {
	g.t.Helper()
	name := filepath.Join(g.Dir, b.file)
	err := os.MkdirAll(filepath.Dir(name), 0o700)
	if err == nil {
		err = os.WriteFile(name, []byte(strings.NewReplacer(g.typed...).Replace(b.text)), 0o600)
	}
	if err != nil {
		g.t.Fatal(err)
	}
}

func (g *Guide) run(i int, b *block) string {
	g.t.Helper()
	script := filepath.Join(g.t.TempDir(), fmt.Sprint(i))
	if err := os.WriteFile(script, []byte(strings.NewReplacer(g.typed...).Replace(b.text)), 0o600); err != nil {
		g.t.Fatal(err)
	}
	out, status := g.enter("source " + script + " </dev/null")
	if b.prints == nil {
		if strings.Contains(b.text, "usher serve ") && strings.HasSuffix(b.text, " &\n") {
			g.t.Fatalf("%s:%d: the page does not show what the server prints once it is ready", g.page, b.line)
		}
		if status != "0" {
			g.t.Fatalf("%s:%d: the last command ended with %s:\n%s\n%s", g.page, b.line, status, b.text, out)
		}
		return out
	}

	// A command in the background may print later.
	process.Eventually(g.t, func() error {
		if !b.prints.match(out) {
			out += g.unread()
		}
		return process.Unless(b.prints.match(out), "%s:%d: the page shows\n%s\nbut the commands print\n%s", g.page, b.line, b.prints.text, out)
	})
	return out
}

func (g *Guide) enter(line string) (out, status string) {
	g.t.Helper()
	const done = "\x00done " // followed by the exit status
	if _, err := fmt.Fprintf(g.shell, "%s\nprintf '\\0done %%d\\n' $?\n", line); err != nil {
		g.t.Fatal(err)
	}
	process.Eventually(g.t, func() error {
		out += g.unread()
		_, after, _ := strings.Cut(out, done)
		return process.Unless(strings.Contains(after, "\n"), "%s: this still runs: %s\n%s", g.page, line, out)
	})
	before, after, _ := strings.Cut(out, done)
	status, rest, _ := strings.Cut(after, "\n")
	return before + rest, status
}

func (g *Guide) unread() string {
	all := g.out.String()
	fresh := all[g.read:]
	g.read = len(all)
	return strings.NewReplacer(g.shown...).Replace(fresh)
}

type block struct {
	line   int
	text   string
	file   string  // the name to save it as, or empty for commands
	prints *output // what the page shows below commands; nil if nothing
}

type output struct {
	text string
	json bool
}

func (o *output) match(printed string) bool {
	want := strings.TrimSpace(o.text)
	printed = strings.TrimSpace(printed)
	if o.json {
		want, printed = strings.Join(strings.Fields(want), ""), strings.Join(strings.Fields(printed), "")
	}
	pieces := strings.Split(want, "…")
	for i := range pieces {
		pieces[i] = regexp.QuoteMeta(pieces[i])
	}
	return regexp.MustCompile(`^(?s:` + strings.Join(pieces, `.*`) + `)$`).MatchString(printed)
}

var fileName = regexp.MustCompile("as `([^`]+)`:$")

func parse(page string) (all []block) {
	afterCommands := false
	for _, b := range Blocks(page) {
		name := fileName.FindStringSubmatch(b.Above)
		isOutput := b.Language == "text" || b.Language == "json"
		switch {
		case b.Language == "sh":
			all = append(all, block{line: b.Line, text: b.Text})
		case name != nil:
			all = append(all, block{line: b.Line, text: b.Text, file: name[1]})
		case afterCommands && isOutput:
			all[len(all)-1].prints = &output{b.Text, b.Language == "json"}
		}
		afterCommands = b.Language == "sh"
	}
	return all
}
