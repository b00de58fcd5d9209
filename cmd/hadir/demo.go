package main

import (
	"fmt"
	"net"
	"slices"
	"strings"

	"github.com/hadir-school/hadir/demo"
	"github.com/hadir-school/hadir/export"
	"github.com/hadir-school/hadir/internal/logs"
	"github.com/hadir-school/hadir/node/serve"
	"github.com/hadir-school/hadir/node/textfile"
)

// demoCmd runs a cluster of real processes on this machine, with a sample school. The school's history consists of
// check-ins and notes, which are manual attendance entries such as "sick". The audience is the people at a
// presentation, who can check in with their own phones.
type demoCmd struct {
	Nodes   int    `help:"Number of nodes, 1 … 9." default:"3"`
	Port    int    `help:"Port of the load balancer; node i listens on port+i." default:"8080"`
	Dir     string `help:"Directory for data and logs, which is kept. Default: a temporary directory." placeholder:"DIR"`
	Info    string `help:"Write URLs, process ids and accounts to this file as JSON when all nodes are ready." placeholder:"FILE"`
	History int    `help:"Days of check-ins and notes before today in a new school, 0 … 60. With 0, today has none either." default:"30" placeholder:"DAYS"`
	Morning bool   `help:"Start a school morning at once: a thousand people arrive within seven minutes."`
	demoServices

	Audience     bool   `help:"Let phones in the local network check in, with the QR code on the Replicas page."`
	AudienceAddr string `help:"${audience_help}" placeholder:"HOST:PORT"`

	NoBuildUI bool `help:"Do not run build-ui first, even if this binary lacks its JavaScript."`

	LogLevel string   `name:"demo-log-level" help:"Minimum log level of the demo itself: debug, info, warn or error." enum:"debug,info,warn,error" default:"warn"`
	Serve    []string `arg:"" optional:"" name:"serve-flags" help:"Flags of hadir serve for all nodes, after --."`
}

// demoServices are the flags for the SQL exports and Redis.
type demoServices struct {
	Full bool `help:"Also export to SQLite, and start Redis if redis-server is installed."`

	MySQLURL     string `name:"mysql-url" help:"${mysql_help}" placeholder:"URL" xor:"mysql"`
	MySQLURLFile string `name:"mysql-url-file" help:"File with the MySQL URL." placeholder:"FILE" xor:"mysql"`
}

// audienceHelp is the help text of --audience-addr.
const audienceHelp = "Address of the audience's listener; implies --audience. " +
	"Default: this machine's address in the local network, and port+120."

// mysqlHelp is the help text of --mysql-url.
const mysqlHelp = "Also export to an existing, empty database: mysql://user:password@host:3306/database. " +
	"Other users of this machine can see the password: prefer --mysql-url-file."

const (
	maxDemoNodes = 9
	maxHistory   = 60
	maxPort      = 65535
)

// Validate checks the flags. kong, the command-line parser, calls it before Run.
func (c *demoCmd) Validate() error {
	if c.Nodes < 1 || c.Nodes > maxDemoNodes {
		return fmt.Errorf("--nodes %d is not within 1 … %d", c.Nodes, maxDemoNodes)
	}
	if err := validateHistory(c.History); err != nil {
		return err
	}
	if c.Port < 1 || c.Port+c.Nodes > maxPort {
		return fmt.Errorf("--port %d is not within 1 … %d: each node needs a port after it", c.Port, maxPort-c.Nodes)
	}
	if _, _, err := net.SplitHostPort(c.AudienceAddr); c.AudienceAddr != "" && err != nil {
		return fmt.Errorf("--audience-addr %s is not HOST:PORT, such as 192.0.2.15:8200", c.AudienceAddr)
	}
	return nil
}

func validateHistory(days int) error {
	if days < 0 || days > maxHistory {
		return fmt.Errorf("--history %d is not within 0 … %d", days, maxHistory)
	}
	return nil
}

// Run implements the command.
func (c *demoCmd) Run(proc *process) error {
	options, err := c.serveOptions(proc)
	if err != nil {
		return err
	}
	exports, err := c.exports(options)
	if err != nil {
		return err
	}
	log, err := logs.New(proc.stderr, logs.Text, c.LogLevel)
	if err != nil {
		return err
	}
	ctx, abort := proc.untilSignal()
	return demo.Run(ctx, demo.Config{
		Nodes: c.Nodes, Port: c.Port, Dir: c.Dir, Info: c.Info, History: c.History, Morning: c.Morning, Serve: c.Serve,
		Full: c.Full, HasRedis: options.RedisURL != "" || options.RedisURLFile != "", Exports: exports,
		Program: proc.program, Env: nodeEnv(proc.environ), Out: proc.stdout, Log: log, Abort: abort,
		BuildUI: !c.NoBuildUI, Audience: c.Audience || c.AudienceAddr != "", AudienceAddr: c.AudienceAddr,
	})
}

// exports returns the URLs for the --export-url-file that the demo passes to its nodes. That file overrides any
// --export-url-file of the user, so the result contains the URLs from the user's file, and then the MySQL URL. Errors
// never contain a URL, because it may contain a password.
func (c demoServices) exports(nodes serve.Options) (urls []string, err error) {
	if c == (demoServices{}) {
		return nil, nil
	}
	if nodes.ExportURLFile != "" {
		text, err := textfile.ReadValues(nodes.ExportURLFile)
		if err != nil {
			return nil, fmt.Errorf("--export-url-file: %w", err)
		}
		urls = strings.FieldsFunc(text, func(r rune) bool { return r == '\n' })
	}

	mysql, flag := c.MySQLURL, "--mysql-url"
	if c.MySQLURLFile != "" {
		flag = "--mysql-url-file"
		if mysql, err = textfile.ReadValue(c.MySQLURLFile); err != nil {
			return nil, fmt.Errorf("%s: %w", flag, err)
		}
	} else if mysql == "" {
		return urls, nil
	}
	if !strings.HasPrefix(mysql, "mysql://") {
		return nil, &serve.UsageError{Text: flag + " is not a MySQL URL: use mysql://user:password@host:3306/database"}
	}
	if _, err := export.ParseTarget(mysql, ""); err != nil {
		return nil, &serve.UsageError{Text: flag + ": " + err.Error()}
	}
	return append(urls, mysql), nil
}

// reservedFlags returns the flags that the demo sets for each node, or that would disconnect a node
// from the load balancer.
func reservedFlags() []string {
	return []string{
		"node-id", "data-dir", "http-addr", "http-advertise", "peer-addr", "peer-advertise", "gossip-addr",
		"gossip-advertise", "join", "bootstrap-expect", "tls-cert", "tls-key", "trusted-proxies", "demo", "demo-people-file",
	}
}

// serveOptions validates the flags after -- before any node starts. It returns the options that these flags and the
// environment set. Without such flags and without demoServices, it returns zero options.
func (c *demoCmd) serveOptions(proc *process) (none serve.Options, err error) {
	if len(c.Serve) == 0 && c.demoServices == (demoServices{}) {
		return none, nil
	}
	for _, arg := range c.Serve {
		name, _, _ := strings.Cut(strings.TrimPrefix(arg, "--"), "=")
		if strings.HasPrefix(arg, "--") && slices.Contains(reservedFlags(), name) {
			text := fmt.Sprintf("--%s cannot be used after --: the demo sets it for each node", name)
			return none, &serve.UsageError{Text: text}
		}
	}
	return parseServeFlags(c.Serve, proc)
}

// parseServeFlags parses flags as hadir serve does. It checks only their syntax.
func parseServeFlags(flags []string, proc *process) (serve.Options, error) {
	var parsed cli
	helpShown := false
	parser, err := newParser(&parsed, proc, func(int) { helpShown = true })
	if err != nil {
		return serve.Options{}, err
	}
	_, err = parser.Parse(append([]string{"serve"}, flags...))
	if helpShown {
		return serve.Options{}, &serve.UsageError{Text: "--help must come before --: see hadir serve --help"}
	}
	return parsed.Serve.Options, err
}

// nodeEnv returns the environment without the variables of the flags that the demo sets, and
// without secrets: they are meant for one node, not for all.
func nodeEnv(environ []string) []string {
	drop := map[string]bool{"HADIR_CLUSTER_KEY": true, "HADIR_CLUSTER_KEY_FILE": true, "HADIR_DEBUG_ADDR": true,
		"HADIR_ADMIN_EMAIL": true, "HADIR_ADMIN_PASSWORD_FILE": true, "HADIR_MYSQL_URL": true}
	for _, f := range reservedFlags() {
		drop["HADIR_"+strings.ToUpper(strings.ReplaceAll(f, "-", "_"))] = true
	}
	return slices.DeleteFunc(slices.Clone(environ), func(variable string) bool {
		name, _, _ := strings.Cut(variable, "=")
		return drop[name]
	})
}
