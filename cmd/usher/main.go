// Command usher runs Usher: it serves the API and the page, shows a demo, measures the machine, operates a cluster, and
// verifies stored data.
//
// cli.go lists the commands. Those that work on this machine's files, serve and gateway have a file here. The others are in packages:
//
//	internal/commands  the commands that call a server, by feature: events, sales, door, admin
//	internal/bench     usher bench; its package harness has what all benchmarks share
//	internal/demo      usher demo
//
// The commands use these packages:
//
//	internal/client      calls a running server, and prints the response
//	internal/term        input and output of a command
//	internal/values      parses values of the command line
//	internal/node        runs the HTTP server, with an engine or as a gateway
//	internal/settings    turns the flags of usher serve and usher gateway into their configuration
//	internal/configfile  reads those flags from the file of --config, and prints them
//	internal/completion  completes command lines in shells
//	internal/https       certificates for HTTPS, from files or by ACME
//	internal/doctor      checks whether a node is ready for production
//	internal/buyers      which seats simulated buyers like
//	internal/drawlist    replays the draw of a waiting room
//	internal/scanner     checks tickets at a door without a network
//	internal/system      what differs between Linux, macOS and Windows
//	internal/version     identifies the running build
package main

import (
	"context"
	"io"
	"os"
	"os/signal"
	"syscall"
	_ "time/tzdata" // time zones for events, also on machines that lack them

	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/raftfsm/disk"
)

// release is the version that the builder sets: go build -ldflags "-X main.release=v1.2.3".
var release string

func init() { cli.Release = release }

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	if len(os.Args) > 1 && os.Args[1] == "gateway" {
		tuneMemory(ctx, gatewaySlack)
	} else {
		addThread()
		tuneMemory(ctx, gcSlack)
	}
	// The first signal stops usher gently. The second one is no longer caught and ends the process at once.
	context.AfterFunc(ctx, stop)
	os.Exit(run(ctx, os.Args[1:], os.Stdin, os.Stdout, os.Stderr))
}

// Exit codes of a command that failed, and of an invalid command line.
const (
	exitFailed = 1
	exitUsage  = 2
)

// run is the whole program, for main and for tests. It prints an error in one line and returns the exit code.
func run(ctx context.Context, args []string, stdin io.Reader, stdout, stderr io.Writer) int {
	t := cli.NewTerm(stdin, stdout, stderr)
	var config cli.Config
	command, code, done := parse(args, t, &config)
	if done {
		return code
	}
	if server, ok := command.(eventReader); ok {
		t.ReadEvent = func(id string, into *engine.Event) error { return server.ReadEvent(ctx, id, into) }
	}
	err := command.Run(ctx, t)
	if err == nil {
		err = t.Out.Err // the report could not be written
	}
	if err != nil {
		t.PrintError(config.Explain(disk.ExplainDeniedFile(err)))
		return exitFailed
	}
	return 0
}
