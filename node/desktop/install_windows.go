package desktop

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"time"

	"golang.org/x/sys/windows"
	"golang.org/x/sys/windows/svc"
	"golang.org/x/sys/windows/svc/mgr"

	"github.com/hadir-school/hadir/internal/private"
)

// This file installs hadir as a Windows service, so that a school's server starts at boot without anyone signing in. It
// also removes the service, and opens the firewall for it.

const (
	stopTimeout = 30 * time.Second
	pollEvery   = 100 * time.Millisecond
	// restartAfter is the pause after each failure. Windows repeats the last recovery action without end.
	restartAfter = 5 * time.Second
)

// InstalledPath returns the path of the service's copy of the binary. The service cannot read a user's downloads.
func InstalledPath() (string, error) {
	dir, err := windows.KnownFolderPath(windows.FOLDERID_ProgramFiles, 0)
	if err != nil {
		return "", fmt.Errorf("cannot find the folder Program Files: %w", err)
	}
	return filepath.Join(dir, "hadir", "hadir.exe"), nil
}

// Install copies a binary to InstalledPath, and starts it as a service with args, both now and at each boot. dir is the
// data directory. Install replaces an earlier installation. If keep is set, that installation's arguments are
// preserved.
func Install(program, dir string, args []string, keep bool) error {
	installed, err := InstalledPath()
	if err != nil {
		return err
	}
	m, err := connect()
	if err != nil {
		return err
	}
	defer m.Disconnect() //nolint:errcheck // it only closes a handle

	s, err := m.OpenService(serviceName)
	exists := err == nil
	if exists {
		defer s.Close()
		err = stop(s)
	}
	if err != nil && !errors.Is(err, windows.ERROR_SERVICE_DOES_NOT_EXIST) {
		return err
	}
	if err := prepare(dir, program, installed); err != nil {
		return err
	}

	switch {
	case !exists:
		if s, err = create(m, installed, args); err == nil {
			defer s.Close()
		}
	case !keep:
		err = setCommand(s, append([]string{installed}, args...))
	default:
		// The service exists, and keeps its arguments.
		err = nil
	}
	if err == nil {
		err = s.SetRecoveryActions([]mgr.RecoveryAction{{Type: mgr.ServiceRestart, Delay: restartAfter}}, 0)
	}
	if err == nil {
		err = s.Start()
	}
	if err != nil {
		return fmt.Errorf("cannot install the service: %w", err)
	}
	return nil
}

// Uninstall stops and removes the service. The data and the binary are kept.
func Uninstall() error {
	m, err := connect()
	if err != nil {
		return err
	}
	defer m.Disconnect() //nolint:errcheck // it only closes a handle
	s, err := m.OpenService(serviceName)
	if err != nil {
		return fmt.Errorf("cannot find the service: %w", err)
	}
	defer s.Close()
	if err := stop(s); err != nil {
		return err
	}
	return s.Delete()
}

func connect() (*mgr.Mgr, error) {
	m, err := mgr.Connect()
	if errors.Is(err, windows.ERROR_ACCESS_DENIED) {
		return nil, errors.New(`cannot change services: open the terminal with "Run as administrator"`)
	}
	return m, err
}

func create(m *mgr.Mgr, program string, args []string) (*mgr.Service, error) {
	return m.CreateService(serviceName, program, mgr.Config{
		DisplayName: "hadir", Description: "Absensi sekolah / school attendance",
		StartType: mgr.StartAutomatic, ServiceStartName: `NT AUTHORITY\LocalService`,
	}, args...)
}

func setCommand(s *mgr.Service, command []string) error {
	line, err := windows.UTF16PtrFromString(windows.ComposeCommandLine(command))
	if err != nil {
		return err
	}
	const same = windows.SERVICE_NO_CHANGE
	return windows.ChangeServiceConfig(s.Handle, same, same, same, line, nil, nil, nil, nil, nil, nil)
}

// stop stops a service, if it runs, and waits for that.
func stop(s *mgr.Service) error {
	return retry(func() error {
		status, err := s.Query()
		if err != nil || status.State == svc.Stopped {
			return err
		}
		_, err = s.Control(svc.Stop) // refused while it starts or stops
		return errors.Join(errors.New("the service does not stop: restart Windows, and try again"), err)
	})
}

// prepare grants the service access to the data directory, and copies the binary.
func prepare(dir, program, installed string) error {
	lock, err := Lock(dir)
	if err != nil {
		return err
	}
	defer lock.Close()
	// A directory that was copied here inherits its parent's permissions, which let all users read it.
	if err := private.Admit(dir); err != nil {
		return err
	}

	from, err := os.Stat(program)
	if err != nil {
		return err
	}
	if to, err := os.Stat(installed); err == nil && os.SameFile(from, to) {
		return nil
	}
	content, err := os.ReadFile(program)
	if err != nil {
		return err
	}
	if err := os.MkdirAll(filepath.Dir(installed), 0o755); err != nil {
		return err
	}
	if err := os.WriteFile(installed+".new", content, 0o755); err != nil {
		return err
	}
	// The process of a service ends some time after it has stopped.
	return retry(func() error { return os.Rename(installed+".new", installed) })
}

// retry calls f until it succeeds, and returns its last error after stopTimeout.
func retry(f func() error) error {
	for deadline := time.Now().Add(stopTimeout); ; time.Sleep(pollEvery) {
		if err := f(); err == nil || time.Now().After(deadline) {
			return err
		}
	}
}

// OpenFirewall lets other computers reach the installed binary on every network. Windows calls a school's network
// public unless a person has changed that.
func OpenFirewall() error {
	program, err := InstalledPath()
	if err != nil {
		return err
	}
	_ = CloseFirewall() // fails if there is no earlier rule
	return firewall(`add rule name=` + serviceName + ` dir=in action=allow profile=any program="` + program + `"`)
}

// CloseFirewall deletes the rule of OpenFirewall.
func CloseFirewall() error { return firewall("delete rule name=" + serviceName) }

func firewall(command string) error {
	system, err := windows.GetSystemDirectory()
	if err != nil {
		return err
	}
	netsh := exec.Command(filepath.Join(system, "netsh.exe"))
	// netsh wants the quotes around a value, and os/exec would put them around the whole argument.
	netsh.SysProcAttr = &windows.SysProcAttr{CmdLine: "netsh advfirewall firewall " + command}
	if out, err := netsh.CombinedOutput(); err != nil {
		return fmt.Errorf("netsh: %w: %s", err, out)
	}
	return nil
}
