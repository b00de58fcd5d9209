package main

import (
	"context"
	"os"
	"runtime"

	"github.com/hadir-school/hadir/internal/clock"
	"github.com/hadir-school/hadir/node/host"
	"github.com/hadir-school/hadir/node/serve"
)

// hostCmd runs many schools on this machine.
type hostCmd struct {
	Init    hostInitCmd    `cmd:"" help:"Make this machine a host of schools, or change its settings."`
	Add     hostAddCmd     `cmd:"" help:"Add schools, and print the link to the setup of each."`
	List    hostListCmd    `cmd:"" help:"Show each verdict, the worst first. Fails if one is worse than a warning."`
	Upgrade hostUpgradeCmd `cmd:"" help:"Restart the schools with this program, each after a backup."`
	Remove  hostRemoveCmd  `cmd:"" help:"Copy a last backup of a school, stop it, and set its data aside."`
	Copy    hostCopyCmd    `cmd:"" help:"Back up each changed school, and copy that away. A timer does so hourly."`
	Restore hostRestoreCmd `cmd:"" help:"Restore the schools that have no data on this machine, or one school."`
	Guard   hostGuardCmd   `cmd:"" help:"Stop the schools if another host has replaced this one. Runs at boot."`
	Clock   hostClockCmd   `cmd:"" help:"Show the time of the schools, and answer their offers after a wrong clock."`
}

// onHost calls f with this machine, until a signal ends the context.
func onHost(proc *process, f func(context.Context, *host.Host) error) error {
	if runtime.GOOS != "linux" || os.Geteuid() != 0 {
		return &serve.UsageError{Text: "hadir host needs Linux with systemd, and root: run it with sudo"}
	}
	ctx, _ := proc.untilSignal()
	return f(ctx, &host.Host{
		Root: "/", Program: proc.program, Version: build().Version(), Clock: clock.System{},
		Out: proc.stdout, Progress: proc.stderr,
	})
}

type hostInitCmd struct {
	Domain    string `arg:"" help:"Each school gets the address NAME.DOMAIN."`
	Operator  string `help:"Whom a school calls: a name and a number." required:"" placeholder:"TEXT"`
	CopyTo    string `help:"Folder for the copies, as rclone names it." required:"" placeholder:"REMOTE"`
	Cert      string `help:"Certificate for *.DOMAIN. Default: that of certbot." placeholder:"FILE"`
	CertKey   string `help:"Key of the certificate. Default: that of certbot." placeholder:"FILE"`
	Heartbeat string `help:"URL of a monitor, which a healthy host requests after each copy." placeholder:"URL"`
}

// Run implements the command.
func (c *hostInitCmd) Run(proc *process) error {
	return onHost(proc, func(ctx context.Context, h *host.Host) error { return h.Init(ctx, host.Settings(*c)) })
}

type hostAddCmd struct {
	Names []string `arg:"" optional:"" help:"First part of each school's address, such as smp1."`
	File  string   `help:"CSV file of such names: one column, or one with the title name." placeholder:"FILE"`
}

// Run implements the command.
func (c *hostAddCmd) Run(proc *process) error {
	names := c.Names
	if c.File != "" {
		listed, err := host.ReadNames(c.File)
		if err != nil {
			return err
		}
		names = append(names, listed...)
	}
	if len(names) == 0 {
		return &serve.UsageError{Text: "give the name of a school, or --file"}
	}
	return onHost(proc, func(ctx context.Context, h *host.Host) error { return h.Add(ctx, names) })
}

type hostListCmd struct{}

// Run implements the command.
func (*hostListCmd) Run(proc *process) error {
	return onHost(proc, func(ctx context.Context, h *host.Host) error { return h.List(ctx) })
}

type hostUpgradeCmd struct {
	Names []string `arg:"" optional:"" help:"Schools to upgrade. Default: all."`
}

// Run implements the command.
func (c *hostUpgradeCmd) Run(proc *process) error {
	return onHost(proc, func(ctx context.Context, h *host.Host) error { return h.Upgrade(ctx, c.Names) })
}

type hostRemoveCmd struct {
	Name  string `arg:"" help:"School to remove."`
	Force bool   `help:"Skip the last backup. To repair a school, use restore --school instead."`
}

// Run implements the command.
func (c *hostRemoveCmd) Run(proc *process) error {
	return onHost(proc, func(ctx context.Context, h *host.Host) error { return h.Remove(ctx, c.Name, c.Force) })
}

type hostCopyCmd struct{}

// Run implements the command.
func (*hostCopyCmd) Run(proc *process) error {
	return onHost(proc, func(ctx context.Context, h *host.Host) error { return h.Copy(ctx) })
}

type hostRestoreCmd struct {
	Remote  string `arg:"" optional:"" help:"Folder with the copies, as rclone names it. Default: that of this host."`
	KeyFile string `help:"The operator's key. Default: that of this host." placeholder:"FILE"`
	Cert    string `help:"Certificate on a new machine. Default: the former path." placeholder:"FILE"`
	CertKey string `help:"Key of that certificate. Default: the former path." placeholder:"FILE"`
	School  string `help:"Restore only this school, and set its present data aside." placeholder:"NAME"`
	Backup  string `help:"With --school: a copy's name, or a local file. Default: the newest." placeholder:"FILE"`
	Check   bool   `help:"Only read and check the newest copy of each school."`

	MembersGone bool `help:"Confirm that a school of three hosts runs on no other host."`
}

// Run implements the command.
func (c *hostRestoreCmd) Run(proc *process) error {
	if c.Backup != "" && c.School == "" {
		return &serve.UsageError{Text: "--backup needs --school"}
	}
	source := host.Source{
		From: c.Remote, KeyFile: c.KeyFile, Cert: c.Cert, CertKey: c.CertKey, School: c.School, Backup: c.Backup,
		MembersGone: c.MembersGone,
	}
	return onHost(proc, func(ctx context.Context, h *host.Host) error {
		if c.Check {
			return h.Check(ctx, source)
		}
		return h.Restore(ctx, source)
	})
}

type hostGuardCmd struct{}

// Run implements the command.
func (*hostGuardCmd) Run(proc *process) error {
	return onHost(proc, func(ctx context.Context, h *host.Host) error { return h.Guard(ctx) })
}

type hostClockCmd struct {
	Names   []string `arg:"" optional:"" help:"Schools to ask. Default: all."`
	Confirm bool     `help:"The clock of this machine is right now."`
	Accept  bool     `help:"Move the check-ins of each offer as it suggests." xor:"answer"`
	Decline bool     `help:"Leave the check-ins of each offer as they are." xor:"answer"`
	Offer   string   `help:"Answer only this offer of one school." placeholder:"ID"`
	Really  string   `help:"True local time of its first entry: 2027-01-04T07:05." placeholder:"TIME" xor:"answer"`
}

// Run implements the command.
func (c *hostClockCmd) Run(proc *process) error {
	answer := host.ClockAnswer{
		Confirm: c.Confirm, Accept: c.Accept, Decline: c.Decline, Offer: c.Offer, Really: c.Really,
	}
	return onHost(proc, func(ctx context.Context, h *host.Host) error { return h.AnswerClocks(ctx, c.Names, answer) })
}
