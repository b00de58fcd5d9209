package main

import (
	"context"
	"os"
	"runtime"

	"github.com/hadir-school/hadir/internal/clock"
	"github.com/hadir-school/hadir/node/host"
	"github.com/hadir-school/hadir/node/serve"
)

// hostCmd runs many schools on this machine, which is called the host. Each school is a separate hadir service with its
// own data and subdomain, such as smp1.example.org. The operator is the person or company that runs the host.
type hostCmd struct {
	Init    hostInitCmd    `cmd:"" help:"Set up this machine to host schools, or change its settings."`
	Add     hostAddCmd     `cmd:"" help:"Add schools, and print their setup links."`
	List    hostListCmd    `cmd:"" help:"List schools by health status. Fails if any is worse than a warning."`
	Upgrade hostUpgradeCmd `cmd:"" help:"Back up each school, and restart it with this binary."`
	Remove  hostRemoveCmd  `cmd:"" help:"Upload a final backup of a school, stop it, and move its data aside."`
	Copy    hostCopyCmd    `cmd:"" help:"Back up changed schools to remote storage. A timer runs this hourly."`
	Restore hostRestoreCmd `cmd:"" help:"Restore the schools that have no data on this machine, or one school."`
	Guard   hostGuardCmd   `cmd:"" help:"Stop the schools if another host has replaced this one. Runs at boot."`
	Clock   hostClockCmd   `cmd:"" help:"Show each school's time, and accept or reject time corrections."`

	ConfirmRestore hostConfirmCmd `cmd:"" help:"Make restored schools the real ones, which send messages."`
}

// onHost calls f with the Host that manages this machine's schools, and with a context that a signal cancels.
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
	Domain    string `arg:"" help:"Base domain. Each school gets the address NAME.DOMAIN."`
	Operator  string `help:"Support contact for the schools: a name and a phone number." required:"" placeholder:"TEXT"`
	CopyTo    string `help:"Remote folder for backups, as an rclone path." required:"" placeholder:"REMOTE"`
	Cert      string `help:"Certificate for *.DOMAIN. Default: certbot's certificate." placeholder:"FILE"`
	CertKey   string `help:"Private key of the certificate. Default: certbot's key." placeholder:"FILE"`
	Heartbeat string `help:"Monitoring URL that a healthy host requests after each backup upload." placeholder:"URL"`
}

// Run implements the command.
func (c *hostInitCmd) Run(proc *process) error {
	return onHost(proc, func(ctx context.Context, h *host.Host) error { return h.Init(ctx, host.Settings(*c)) })
}

type hostAddCmd struct {
	Names []string `arg:"" optional:"" help:"Subdomain of each school, such as smp1."`
	File  string   `help:"CSV file of subdomains, in its only column or the column titled name." placeholder:"FILE"`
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
	Force bool   `help:"Skip the final backup. To repair a school, use restore --school instead."`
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
	Remote  string `arg:"" optional:"" help:"Remote backup folder, as an rclone path. Default: this host's remote."`
	KeyFile string `help:"File with the operator's key. Default: this host's key." placeholder:"FILE"`
	Cert    string `help:"Certificate on a new machine. Default: the same path as on the old host." placeholder:"FILE"`
	CertKey string `help:"Private key for --cert. Default: the same path as on the old host." placeholder:"FILE"`
	School  string `help:"Restore only this school, and move its current data aside." placeholder:"NAME"`
	Backup  string `help:"With --school: a remote backup's name or a local file. Default: newest." placeholder:"FILE"`
	Check   bool   `help:"Verify the newest backup of each school without restoring it."`

	MembersGone bool `help:"For a school on three hosts: confirm that no other host still runs it."`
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

type hostConfirmCmd struct {
	Names []string `arg:"" optional:"" help:"Schools to confirm. Default: all."`
}

// Run implements the command.
func (c *hostConfirmCmd) Run(proc *process) error {
	return onHost(proc, func(ctx context.Context, h *host.Host) error { return h.ConfirmRestore(ctx, c.Names) })
}

type hostGuardCmd struct{}

// Run implements the command.
func (*hostGuardCmd) Run(proc *process) error {
	return onHost(proc, func(ctx context.Context, h *host.Host) error { return h.Guard(ctx) })
}

// hostClockCmd handles check-ins that a wrong system clock has dated. After the clock is fixed, for example from 14:00
// to 07:00, each school proposes a time correction (an offer) that would move these check-ins by seven hours.
type hostClockCmd struct {
	Names   []string `arg:"" optional:"" help:"Schools to show or change. Default: all."`
	Confirm bool     `help:"Confirm that this machine's clock is correct."`
	Accept  bool     `help:"Accept each proposed time correction, and move its check-ins." xor:"answer"`
	Decline bool     `help:"Reject each proposed time correction. Its check-ins keep their times." xor:"answer"`
	Offer   string   `help:"Accept or reject only this time correction of one school." placeholder:"ID"`
	Really  string   `help:"True local time of the first entry: 2027-01-04T07:05." placeholder:"TIME" xor:"answer"`
}

// Run implements the command.
func (c *hostClockCmd) Run(proc *process) error {
	answer := host.ClockAnswer{
		Confirm: c.Confirm, Accept: c.Accept, Decline: c.Decline, Offer: c.Offer, Really: c.Really,
	}
	return onHost(proc, func(ctx context.Context, h *host.Host) error { return h.AnswerClocks(ctx, c.Names, answer) })
}
