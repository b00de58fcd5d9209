package main

// openCmd runs the node in a console window and opens the browser. On Windows, a double click on the binary runs it.
type openCmd struct{}

// serviceCmd manages hadir as a Windows service.
type serviceCmd struct {
	Install   serviceInstallCmd   `cmd:"" help:"Windows: install or upgrade the service, and open the firewall for it."`
	Uninstall serviceUninstallCmd `cmd:"" help:"Windows: remove the service, and keep its data."`
	Log       serviceLogCmd       `cmd:"" help:"Windows: print the log of the service."`
	Start     serviceRunCmd       `cmd:"" name:"run" hidden:"" help:"Windows runs this command as the service."`
}

type serviceInstallCmd struct {
	Serve []string `arg:"" optional:"" name:"serve-flags" help:"Flags of hadir serve, after --. Default: as before."`
}

type serviceUninstallCmd struct{}

type serviceLogCmd struct{}

// serviceRunCmd is the command that Windows starts as the service. It runs hadir serve.
type serviceRunCmd struct {
	Dir   string   `arg:"" help:"Data directory."`
	Serve []string `arg:"" optional:"" name:"serve-flags" help:"Flags of hadir serve, after --."`
}
