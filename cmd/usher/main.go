// Command usher runs Usher: it serves the API and the page, shows a demo, measures the machine, operates a cluster, and
// verifies stored data.
//
// cli.go lists the commands. serve, gateway, and the commands that work on this machine's files each have a file here. The other
// commands are in these packages:
//
//	internal/commands  the commands that call a running server
//	internal/tools     usher demo and usher bench, which no other command depends on
//
// The commands use these packages:
//
//	internal/server  runs a node or a gateway, and turns their flags into a configuration
//	internal/https   keeps a server's certificates
//	internal/client  calls a running server, and prints the response
//	internal/cli     a command's input and output, the values of flags, and the configuration file
//	internal/system  what differs between operating systems
package main

import (
	"context"
	"io"
	"os"
	"os/signal"
	"syscall"
	_ "time/tzdata" // time zones for events, also on machines that lack them

	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/cmd/usher/internal/heap"
	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/raftfsm/disk"
)

// release is the version that the builder sets: go build -ldflags "-X main.release=v1.2.3".
var release string

func init() { cli.Release = release }

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)

	// Every command but the gateway gets the runtime settings of a node.
	if len(os.Args) > 1 && os.Args[1] == "gateway" {
		heap.Tune(ctx, heap.GatewaySlack)
	} else {
		addThread()
		heap.Tune(ctx, heap.NodeSlack)
	}
	// The first signal stops usher gently. The second one is no longer caught and ends the process at once.
	context.AfterFunc(ctx, stop)
	os.Exit(run(ctx, os.Args[1:], os.Stdin, os.Stdout, os.Stderr))
}

const (
	exitFailed = 1
	exitUsage  = 2
)

// run is the whole program, for main and for tests. It returns the exit code.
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
		// config.Explain removes secrets from the message.
		t.PrintError(config.Explain(disk.ExplainDeniedFile(err)))
		return exitFailed
	}
	return 0
}
