package private

import (
	"errors"
	"fmt"
	"os"

	"golang.org/x/sys/windows"
)

// Admit restricts a directory and its content to the system, the administrators, the current user, and LocalService,
// the account of hadir's service. The directory no longer inherits permissions from its parent.
func Admit(dir string) error {
	user, err := windows.GetCurrentProcessToken().GetTokenUser()
	if err != nil {
		return err
	}
	// In SDDL, D:P blocks inherited permissions. Each entry grants full access, which files and subdirectories inherit.
	list := "D:P"
	for _, account := range []string{"SY", "BA", "LS", user.User.Sid.String()} {
		list += "(A;OICI;FA;;;" + account + ")"
	}
	descriptor, err := windows.SecurityDescriptorFromString(list)
	if err != nil {
		return err
	}
	acl, _, err := descriptor.DACL()
	if err != nil {
		return err
	}
	const what = windows.DACL_SECURITY_INFORMATION | windows.PROTECTED_DACL_SECURITY_INFORMATION
	if err := windows.SetNamedSecurityInfo(dir, windows.SE_FILE_OBJECT, what, nil, nil, acl, nil); err != nil {
		return fmt.Errorf("cannot keep other users out of %s, which must be on NTFS: %w", dir, err)
	}
	return nil
}

// protect calls Admit for a new directory. If that fails, it removes the directory, because the next MkdirAll would
// leave an existing directory unprotected.
func protect(dir string) error {
	if err := Admit(dir); err != nil {
		return errors.Join(err, os.Remove(dir))
	}
	return nil
}
