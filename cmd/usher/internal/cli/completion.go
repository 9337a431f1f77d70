package cli

import (
	"embed"
	"reflect"
	"regexp"
	"slices"
	"strings"

	"github.com/alecthomas/kong"
)

// A shell's [CompletionScript] only forwards the words to usher __complete, which calls [Complete]. So all shells behave alike,
// and a saved script also fits later releases. The completion libraries for kong are not used, because they have no script for
// PowerShell.

//go:embed scripts
var completionScripts embed.FS

func CompletionScript(shell string) (string, error) {
	if shell == "powershell" {
		shell = "ps1"
	}
	text, err := completionScripts.ReadFile("scripts/usher." + shell)
	return strings.ReplaceAll(string(text), "\r\n", "\n"), err // git may have converted the checkout
}

// The kinds of what a word can become. Shells list files themselves, since they know how to quote them.
const (
	completeWords = "words"
	completeFiles = "files"
	completeDirs  = "dirs"
)

// Candidates are what a word can become. For --flag=value, they replace only the value.
type Candidates struct {
	kind  string
	lines []string // a word, and perhaps a tab and its description
}

// String returns what the scripts read: the kind in the first line, and then a line for each word.
func (c Candidates) String() string {
	return strings.Join(append([]string{c.kind}, c.lines...), "\n") + "\n"
}

// firstClause matches the beginning of a help text, which is all that fits into a shell's menu.
var firstClause = regexp.MustCompile(`^(.*?)(, e\.g\. |, such as |[.;:] |\.$|$)`)

func (c *Candidates) offer(typed, word, help string) {
	if word == "" || !strings.HasPrefix(word, typed) {
		return
	}
	if help != "" {
		word += "\t" + firstClause.FindStringSubmatch(strings.Join(strings.Fields(help), " "))[1]
	}
	c.lines = append(c.lines, word)
}

// Complete returns the candidates for typed, the beginning of a word. before holds the earlier arguments, which need not be valid.
func Complete(app *kong.Node, before []string, typed string) Candidates {
	at := completionPosition{command: app}
	for _, word := range JoinCommand(app, before) {
		at.consume(word)
	}

	c := Candidates{kind: completeWords}
	switch name, value, hasValue := strings.Cut(typed, "="); {
	case at.pendingFlag != nil:
		return valuesOf(at.pendingFlag.Value, typed)
	case at.isFlag(typed) && hasValue:
		if flag := at.flag(name); flag != nil {
			return valuesOf(flag.Value, value)
		}
	case at.isFlag(typed):
		at.offerFlags(&c, typed)
	case len(at.command.Children) > 0:
		for _, child := range at.command.Children {
			if !child.Hidden && at.arguments == 0 && !strings.Contains(child.Name, " ") {
				c.offer(typed, child.Name, child.Help)
			}
		}
	case at.argument() != nil:
		return valuesOf(at.argument(), typed)
	default:
		offerSecondWords(&c, app, before, typed)
		at.offerFlags(&c, typed)
	}
	return c
}

// JoinCommand joins the first two arguments if they are the name of one command, such as "protect check". That cannot be a subcommand,
// because kong runs only commands that have none.
func JoinCommand(app *kong.Node, args []string) []string {
	for _, command := range app.Children {
		if len(args) >= 2 && command.Name == args[0]+" "+args[1] {
			return append([]string{command.Name}, args[2:]...)
		}
	}
	return args
}

func offerSecondWords(c *Candidates, app *kong.Node, before []string, typed string) {
	for _, command := range app.Children {
		if second, found := strings.CutPrefix(command.Name, strings.Join(before, " ")+" "); found {
			c.offer(typed, second, command.Help)
		}
	}
}

// completionPosition is the state of the parser after some words of a command line.
type completionPosition struct {
	command     *kong.Node
	pendingFlag *kong.Flag
	arguments   int // how many words were neither commands nor flags
	flagsEnd    bool
}

func (p *completionPosition) consume(word string) {
	child := slices.IndexFunc(p.command.Children, func(n *kong.Node) bool { return n.Name == word })
	switch {
	case p.pendingFlag != nil:
		p.pendingFlag = nil
	case word == "--":
		p.flagsEnd = true
	case p.isFlag(word) && word != "-": // a lone dash is an argument
		if flag := p.flag(word); flag != nil && !flag.IsBool() {
			p.pendingFlag = flag
		}
	case child >= 0 && p.arguments == 0: // a subcommand cannot follow an argument
		p.command = p.command.Children[child]
	default:
		p.arguments++
	}
}

func (p *completionPosition) isFlag(word string) bool {
	return !p.flagsEnd && strings.HasPrefix(word, "-")
}

// flag returns the flag that word names, even a hidden one, or nil.
func (p *completionPosition) flag(word string) *kong.Flag {
	for _, flag := range slices.Concat(p.command.AllFlags(false)...) {
		if word == "--"+flag.Name {
			return flag
		}
	}
	return nil
}

func (p *completionPosition) offerFlags(c *Candidates, typed string) {
	if p.flagsEnd {
		return
	}
	const withoutHidden = true
	for _, flag := range slices.Concat(p.command.AllFlags(withoutHidden)...) {
		c.offer(typed, "--"+flag.Name, flag.Help)
	}
}

func (p *completionPosition) argument() *kong.Value {
	all := p.command.Positional
	switch {
	case p.arguments < len(all):
		return all[p.arguments]
	case len(all) > 0 && all[len(all)-1].IsCumulative():
		return all[len(all)-1]
	}
	return nil
}

// choices matches a placeholder that lists all values, such as wal|bolt.
var choices = regexp.MustCompile(`^[a-z]+(\|[a-z]+)+$`)

func valuesOf(v *kong.Value, typed string) Candidates {
	var all []string
	switch placeholder := v.Tag.PlaceHolder; {
	case v.Enum != "":
		all = v.EnumSlice()
	case choices.MatchString(placeholder):
		all = strings.Split(placeholder, "|")
	case v.IsBool():
		all = []string{"true", "false"}
	case placeholder == "DIR":
		return Candidates{kind: completeDirs}
	case strings.HasPrefix(placeholder, "FILE"), v.Target.Type() == reflect.TypeFor[File]():
		return Candidates{kind: completeFiles}
	}
	c := Candidates{kind: completeWords}
	for _, word := range all {
		c.offer(typed, word, "")
	}
	return c
}
