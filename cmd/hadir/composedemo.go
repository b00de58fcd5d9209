package main

import (
	"fmt"
	"net/netip"

	"github.com/hadir-school/hadir/demo"
	"github.com/hadir-school/hadir/internal/logs"
)

// composeDemoCmd contains the commands that two containers of the Docker Compose demo (docker-compose.yml) run. They
// work nowhere else, so they are hidden.
type composeDemoCmd struct {
	DemoControlToken string `help:"Token that authenticates requests between the containers." required:""`

	School  composeSchoolCmd  `cmd:"" help:"Run the Compose service that creates and simulates the sample school."`
	Buttons composeButtonsCmd `cmd:"" help:"Run the Compose service that injects faults into the demo's nodes."`
}

// composeSchoolCmd runs the container that creates and simulates the sample school. Its history consists of check-ins
// and notes, which are manual attendance entries such as "sick". The audience is the people at a presentation, who can
// check in with their own phones.
type composeSchoolCmd struct {
	Dir     string `help:"Directory for the files that the nodes read." required:""`
	URL     string `help:"URL at which a browser reaches nginx." required:""`
	History int    `help:"Days of check-ins and notes before today in a new school, 0 … 60." default:"30"`

	Audience string `help:"Address at which phones reach the audience's listener. Default: no audience."`
}

// Validate checks the flags. kong, the command-line parser, calls it before Run.
func (c *composeSchoolCmd) Validate() error {
	addr, err := netip.ParseAddrPort(c.Audience)
	isUsable := err == nil && !addr.Addr().IsUnspecified() && addr.Port() != 0
	if c.Audience != "" && !isUsable {
		return fmt.Errorf("HADIR_DEMO_AUDIENCE is %s: set this machine's address and a port, such as 192.0.2.15:8200",
			c.Audience)
	}
	return validateHistory(c.History)
}

// Run implements the command.
func (c *composeSchoolCmd) Run(proc *process, parent *composeDemoCmd) error {
	log, err := logs.New(proc.stderr, logs.Text, "warn")
	if err != nil {
		return err
	}
	ctx, _ := proc.untilSignal()
	return demo.RunCompose(ctx, demo.ComposeConfig{
		Dir: c.Dir, URL: c.URL, History: c.History, Token: parent.DemoControlToken, Out: proc.stdout, Log: log,
		Audience: c.Audience,
	})
}

// composeButtonsCmd runs the container behind the demo's buttons, with which a presenter kills or freezes a node.
type composeButtonsCmd struct {
	Compose string `help:"Compose project of the demo." required:""`
	Engine  string `help:"Socket of the container engine." default:"/var/run/docker.sock"`
}

// Run implements the command.
func (c *composeButtonsCmd) Run(proc *process, parent *composeDemoCmd) error {
	log, err := logs.New(proc.stderr, logs.Text, "warn")
	if err != nil {
		return err
	}
	ctx, _ := proc.untilSignal()
	return demo.RunButtons(ctx, demo.ButtonsConfig{
		Socket: c.Engine, Project: c.Compose, Token: parent.DemoControlToken, Log: log,
	})
}
