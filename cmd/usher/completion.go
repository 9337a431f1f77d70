package main

import (
	"context"

	"github.com/alecthomas/kong"

	"github.com/usherhq/usher/cmd/usher/internal/cli"
)

type completionCmd struct {
	Shell string `arg:"" enum:"bash,zsh,fish,powershell" help:"bash, zsh, fish or powershell."`
}

func (c *completionCmd) Help() string {
	return `To load the script in every new shell, add its line to the shell's startup file:

  ~/.bashrc                    eval "$(usher completion bash)"
  ~/.zshrc, after compinit     eval "$(usher completion zsh)"
  ~/.config/fish/config.fish   usher completion fish | source
  $PROFILE                     usher completion powershell | Out-String | Invoke-Expression`
}

func (c *completionCmd) Run(_ context.Context, t *cli.Term) error {
	script, err := cli.CompletionScript(c.Shell)
	t.Printf("%s", script)
	return err
}

// completeCmd is the hidden command that the scripts of usher completion call. Users keep copies of those scripts, so its arguments
// and output must not change.
type completeCmd struct {
	Word   string   `env:"-" help:"The word at the cursor, as far as it is typed."`
	Before []string `arg:"" optional:"" help:"The words before it, without the program's name."`

	app *kong.Node
}

func (c *completeCmd) AfterApply(k *kong.Kong) error {
	c.app = k.Model.Node
	return nil
}

func (c *completeCmd) Run(_ context.Context, t *cli.Term) error {
	t.Printf("%s", cli.Complete(c.app, c.Before, c.Word))
	return nil
}
