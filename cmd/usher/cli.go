package main

import (
	"context"
	"fmt"

	"github.com/alecthomas/kong"

	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/cmd/usher/internal/commands"
	"github.com/usherhq/usher/cmd/usher/internal/protect"
	"github.com/usherhq/usher/cmd/usher/internal/protect/check"
	"github.com/usherhq/usher/cmd/usher/internal/server"
	"github.com/usherhq/usher/cmd/usher/internal/tools/bench"
	"github.com/usherhq/usher/cmd/usher/internal/tools/crowd"
	"github.com/usherhq/usher/cmd/usher/internal/tools/demo"
	"github.com/usherhq/usher/engine"
)

// clusterCmd adds the subcommand recover here, because it works on local files and calls no server.
type clusterCmd struct {
	commands.ClusterCmd
	Recover recoverCmd `cmd:"" help:"Create a data directory from one node's data, after the majority is lost permanently."`
}

type runner interface {
	Run(ctx context.Context, t *cli.Term) error
}

// eventReader is a command that calls the API. It prints times in the time zones of their events.
type eventReader interface {
	ReadEvent(ctx context.Context, id string, into *engine.Event) error
}

// rootCmd defines the command line. kong derives flags, USHER_… variables and help from it.
type rootCmd struct {
	Serve     serveCmd             `cmd:"" help:"Run a node, which keeps its data on disk and serves the API, the web page, and the operations listener."`
	Gateway   gatewayCmd           `cmd:"" help:"Run a gateway, which serves the crowd in front of the nodes and keeps no data."`
	Protect   protect.Cmd          `cmd:"" help:"Put a waiting room in front of any website, as a reverse proxy or as forward auth."`
	CheckSite check.Cmd            `cmd:"" name:"protect check" help:"Test from outside whether a site is guarded, and say what to change."`
	Config    configCmd            `cmd:"" help:"Check and print the configuration of a node or a gateway."`
	Demo      demo.Cmd             `cmd:"" help:"Try Usher: sell out a stadium to a simulated crowd, kill one of three nodes, and audit the result."`
	Chart     commands.ChartCmd    `cmd:"" help:"Seat maps."`
	Event     commands.EventCmd    `cmd:"" help:"Events."`
	Stock     commands.StockCmd    `cmd:"" help:"Counted stock: levels, deliveries and stocktakes."`
	Packages  commands.PackagesCmd `cmd:"" help:"Season tickets, and their renewals."`
	Holds     commands.HoldsCmd    `cmd:"" help:"Holds: seats that are reserved but not yet paid."`
	Bookings  commands.BookingsCmd `cmd:"" help:"Bookings."`
	Till      commands.TillCmd     `cmd:"" help:"Show and close the tills of a counter."`
	Resale    commands.ResaleCmd   `cmd:"" help:"Resell the tickets of buyers who cannot come."`
	Waitlist  commands.WaitlistCmd `cmd:"" help:"Manage the waiting lists of sold-out events."`
	Tickets   commands.TicketsCmd  `cmd:"" help:"Signed tickets, and lists of them for the doors."`
	Checkin   commands.CheckinCmd  `cmd:"" help:"Check tickets in at the door."`
	Report    commands.ReportCmd   `cmd:"" help:"Add up sales and attendance."`
	Payments  commands.PaymentsCmd `cmd:"" help:"Resolve payments that are stuck."`
	Hooks     commands.HooksCmd    `cmd:"" help:"Manage the dead-lettered messages of the webhooks in --hook."`
	Mail      commands.MailCmd     `cmd:"" help:"See what was mailed to buyers, and send it again."`
	Venue     commands.VenueCmd    `cmd:"" help:"Manage what belongs to one venue."`
	Feed      commands.FeedCmd     `cmd:"" help:"Print the change feed of all bookings, and optionally follow it."`
	Erase     commands.EraseCmd    `cmd:"" help:"Erase the personal data of a holder, an e-mail address or an event, or show the progress of an erasure."`
	Bench     struct {
		Claims   bench.ClaimsCmd   `cmd:"" help:"Measure how many seat claims per second this machine handles."`
		API      bench.APICmd      `cmd:"" name:"api" help:"Measure claims through the API: HTTP requests, batches, and calls over a websocket."`
		Checkout bench.CheckoutCmd `cmd:"" help:"Measure checkouts in the engine, without the API, against an instant payment provider."`
		Lease    bench.LeaseCmd    `cmd:"" help:"Measure short leases of random seats, with renewals and with holders who come back too late."`
		Queue    bench.QueueCmd    `cmd:"" help:"Measure a waiting room: joins, the draw, and position queries."`
		Onsale   bench.OnsaleCmd   `cmd:"" help:"Simulate an on-sale from the first arrival to sold out, with and without a waiting room."`
		Years    bench.YearsCmd    `cmd:"" help:"Build a node that has sold for ten years, and measure its starts, snapshots, restores and memory."`
		Survey   bench.SurveyCmd   `cmd:"" help:"Measure the CPU time of each operation in a small shop and in a large one."`
		Patterns bench.PatternsCmd `cmd:"" help:"Simulate the same flash sale of a stadium with each allocation pattern, and compare them."`
		Crowd    crowd.Cmd         `cmd:"" help:"Play an on-sale over real sockets, against nodes and gateways in processes of their own."`
		Load     crowd.PeopleCmd   `cmd:"" name:"crowd-load" hidden:"" help:"Run a load process of usher bench crowd."`
	} `cmd:"" help:"Run benchmarks on this machine."`
	Doctor  commands.DoctorCmd     `cmd:"" help:"Check whether a running node is ready for production."`
	Key     commands.KeyCmd        `cmd:"" help:"Create, list and revoke API keys."`
	Console commands.ConsoleCmd    `cmd:"" help:"Print a one-time link that signs a person in to the console."`
	Staff   commands.StaffCmd      `cmd:"" help:"Manage the people who sign in to the console by mail."`
	Session commands.SessionCmd    `cmd:"" help:"List and revoke the sessions of people in the console."`
	Audit   commands.AuditCmd      `cmd:"" help:"Show the audit log: what operators changed, when, with which key, and why."`
	Cluster clusterCmd             `cmd:"" help:"Operate a cluster."`
	Check   checkCmd               `cmd:"" help:"Verify the data directory of a stopped node."`
	Backup  backupCmd              `cmd:"" help:"Save all data of a running server to a file."`
	Restore restoreCmd             `cmd:"" help:"Create a data directory from a backup, or only verify the backup."`
	Verify  commands.VerifyDrawCmd `cmd:"" name:"verify-draw" help:"Replay the draw of a waiting room, and compare it with the published result."`
	Cert    certCmd                `cmd:"" help:"Create a small certificate authority (CA), and certificates for the nodes of a cluster."`

	Completion completionCmd `cmd:"" help:"Print the script that completes commands and flags in a shell."`
	Complete   completeCmd   `cmd:"" name:"__complete" hidden:"" help:"List what a word could become, for the scripts of usher completion."`

	Version versionFlag `help:"Print the version." env:"-"`
}

const about = `Usher sells each seat exactly once, while a stadium's worth of buyers tries at the same instant.

Every flag can also be set by an environment variable: --log-level is USHER_LOG_LEVEL. Those of serve and gateway can also be set in a file: see their --config.`

// exited is the value with which kong's Exit panics, because kong expects Exit not to return.
type exited int

// parse returns the command to run, and fills in config. If done is true, as after --help or a usage error, the process should
// exit with code.
func parse(args []string, t *cli.Term, config *cli.Config) (r runner, code int, done bool) {
	defer func() {
		if p := recover(); p != nil {
			status, ok := p.(exited)
			if !ok {
				panic(p)
			}
			r = nil
			code = int(status)
			done = true
		}
	}()

	var flags rootCmd
	parser, err := kong.New(&flags,
		kong.Name("usher"), kong.Description(about), kong.DefaultEnvars("USHER"),
		kong.Writers(t.Out, t.Err), kong.Exit(func(status int) { panic(exited(status)) }),
		kong.ConfigureHelp(kong.HelpOptions{Compact: true, WrapUpperBound: 100}),
		kong.PostBuild(anyCase), kong.PostBuild(groupTitles), config.Option(), kong.Bind(config),
	)
	if err != nil {
		panic(err) // a bug in rootCmd
	}

	// If the logs are JSON, a usage error must be JSON too, so decide that before checking the error.
	ctx, err := parser.Parse(cli.JoinCommand(parser.Model.Node, args))
	t.LogsJSON = server.LogsJSON(args, config.InFile("log-format"))
	if err != nil {
		t.PrintError(usageError(parser, err))
		return nil, exitUsage, true
	}

	command := ctx.Selected().Target.Addr().Interface().(runner)
	return command, 0, false
}

type versionFlag bool

func (versionFlag) BeforeReset(app *kong.Kong) error {
	fmt.Fprintln(app.Stdout, cli.ThisBuild())
	app.Exit(0)
	return nil
}
