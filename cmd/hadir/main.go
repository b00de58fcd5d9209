package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/signal"
	"strings"
	"syscall"

	"github.com/alecthomas/kong"

	"github.com/hadir-school/hadir/node/certs/acme"
	"github.com/hadir-school/hadir/node/serve"
)

// cli is the command line.
type cli struct {
	Serve   serveCmd   `cmd:"" help:"Run one node."`
	Join    joinCmd    `cmd:"" help:"Add this machine to a running cluster, using a join token."`
	Demo    demoCmd    `cmd:"" help:"Run a cluster with sample people on this machine."`
	Keygen  keygenCmd  `cmd:"" help:"Create a cluster key."`
	Cluster clusterCmd `cmd:"" help:"Show and manage the nodes of a running cluster."`
	User    userCmd    `cmd:"" help:"Manage the people of a running cluster."`
	Machine machineCmd `cmd:"" help:"Upload files from attendance machines to a running cluster."`
	Backup  backupCmd  `cmd:"" help:"Back up a running cluster."`
	Restore restoreCmd `cmd:"" help:"Restore a backup into an empty cluster, as a copy that sends nothing."`
	Export  exportCmd  `cmd:"" help:"Verify and resume exports to SQL databases."`
	Outbox  outboxCmd  `cmd:"" help:"Rescue undecided check-ins from the disk of a node that will not run again."`
	Inspect inspectCmd `cmd:"" help:"Show the data of a stopped node."`
	Recover recoverCmd `cmd:"" help:"Recover a cluster from one node when the others or its log are lost."`

	ConfirmRestore confirmRestoreCmd `cmd:"" help:"Make a restored copy the real school, for good."`

	Host hostCmd `cmd:"" help:"Run many schools on this machine, each at its own address."`

	SetupLink setupLinkCmd `cmd:"" help:"Print the setup link of the node on this machine again."`
	SetAside  setAsideCmd  `cmd:"" help:"Empty the data directory of a removed node, and keep its data in a folder."`

	Rollback rollbackCmd `cmd:"" help:"Check that the previous release can run on the data of a stopped node."`

	Open    openCmd    `cmd:"" help:"Windows: run the node in this window and open the browser, like a double click."`
	Service serviceCmd `cmd:"" help:"Windows: run the node as a service."`

	ComposeDemo composeDemoCmd `cmd:"" hidden:"" help:"Run a service of the Compose demo."`
	Connections connectionsCmd `cmd:"" hidden:"" help:"Check that a node can reach the other nodes, Redis and MySQL."`

	Chaos   chaosCmd   `cmd:"" help:"Test a cluster: inject faults under load and check that nothing is lost."`
	Bench   benchCmd   `cmd:"" help:"Measure the speed of a running cluster."`
	Health  healthCmd  `cmd:"" help:"Check the node on this machine, and print what needs attention."`
	DevCert devCertCmd `cmd:"" help:"Create a certificate for phones on the local network."`
	BuildUI buildUICmd `cmd:"" help:"Build the JavaScript of a binary from go install. Needs Node and a network."`
	Version versionCmd `cmd:"" help:"Show version, commit and command level."`
}

// process contains everything that the commands use from the operating system, so that tests can replace it.
type process struct {
	stdin          io.Reader
	stdout, stderr io.Writer
	environ        []string
	program        string // path of this binary
	signals        <-chan os.Signal
	exit           func(code int)
	guard          acme.Guard // restricts the hosts that may be contacted; tests allow only loopback
	// readPassword reads a password from the terminal.
	readPassword func(ctx context.Context, prompt string) (string, error)
}

func main() {
	signals := make(chan os.Signal, 4)
	signal.Notify(signals, os.Interrupt, syscall.SIGTERM, syscall.SIGHUP)
	program, err := os.Executable()
	if err != nil {
		program = os.Args[0]
	}
	os.Exit(start(os.Args[1:], &process{
		stdin: os.Stdin, stdout: os.Stdout, stderr: os.Stderr, environ: os.Environ(),
		program: program, signals: signals, exit: os.Exit, guard: acme.AnyHost, readPassword: readPassword,
	}))
}

// run runs a command line and returns the exit code.
func run(args []string, proc *process) int {
	exited := -1 // the exit code that kong asks for, as after --help; -1 if it asks for none
	parser, err := newParser(&cli{}, proc, func(code int) { exited = code })
	if err != nil {
		fmt.Fprintln(proc.stderr, "hadir:", serve.Explain(err))
		return serve.ExitFailed
	}
	parsed, err := parser.Parse(args)
	if exited >= 0 {
		return exited // --help
	}
	if err == nil {
		err = useLocalNode(parsed)
	}
	if err == nil {
		err = explain(runCommand(parsed, proc), withoutArguments(parsed.Command()))
	}
	return report(proc, err)
}

// newParser returns a parser that stores the command line in target.
func newParser(target any, proc *process, exit func(int)) (*kong.Kong, error) {
	hostname, err := os.Hostname()
	if err != nil {
		hostname = "node"
	}
	return kong.New(target,
		kong.Name("hadir"),
		kong.Description("Attendance on a cluster of nodes: no check-in is lost or counted twice."),
		kong.Writers(proc.stdout, proc.stderr),
		kong.Exit(exit),
		kong.Vars{"hostname": hostname, "redis_help": serve.RedisHelp, "mysql_help": mysqlHelp},
		kong.Vars{"audience_help": audienceHelp},
		kong.DefaultEnvars("HADIR"),
		kong.ConfigureHelp(kong.HelpOptions{Compact: true, WrapUpperBound: 120}),
	)
}

// report prints an error and returns the exit code.
func report(proc *process, err error) int {
	if err == nil {
		return 0
	}
	line, code := serve.Explain(err), serve.ExitCode(err)
	if parse, ok := errors.AsType[*kong.ParseError](err); ok {
		code = serve.ExitUsage
		if parse.Context != nil {
			line += ": see " + strings.TrimSpace("hadir "+withoutArguments(parse.Context.Command())) + " --help"
		}
	}
	fmt.Fprintln(proc.stderr, "hadir:", line)
	return code
}

// withoutArguments removes the placeholders that kong appends to the name of a command.
func withoutArguments(command string) string {
	name, _, _ := strings.Cut(command, " <")
	name, _, _ = strings.Cut(name, " [")
	return name
}

// untilSignal returns a context that ends with the first signal, and a channel that is closed with
// the second one.
func (proc *process) untilSignal() (ctx context.Context, abort <-chan struct{}) {
	ctx, cancel := context.WithCancel(context.Background())
	second := make(chan struct{})
	go func() {
		defer close(second)
		if _, ok := <-proc.signals; !ok {
			return
		}
		cancel()
		<-proc.signals
	}()
	return ctx, second
}
