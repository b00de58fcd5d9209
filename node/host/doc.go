// Package host runs many schools on one machine: a process of the template hadir@.service for each, behind one nginx.
// It has no daemon. Its functions write files, call systemctl, nginx and rclone, and ask the schools through package
// local.
//
// # Files
//
//	/etc/hadir/host.json                  the [Settings]
//	/etc/hadir/host.env                   the same for the template
//	/etc/hadir/operator.key               seals the keys of the schools in the copies
//	/etc/hadir/claim                      this host's claim to the remote: TERM-ID
//	/etc/hadir/replaced                   why this host has stopped its schools; absent on a host in use
//	/etc/hadir/schools/NAME.env           the operator's own flags for one school; optional
//	/var/lib/hadir-host/schools/NAME/     the list of schools: a link to the program, and the last copy's result
//	/var/lib/hadir-host/programs/         the programs that schools run
//	/var/lib/private/hadir-schools/NAME/  the data directory, which systemd hands to the school's own user
//
// The remote of rclone has:
//
//	host.sealed                           the Settings
//	claims/TERM-ID                        a host's claim; the highest one owns the remote
//	schools.sealed                        the names of all schools, with NAME.env and the drop-ins of their units
//	schools/NAME/FILE.backup              a backup, encrypted with the school's key
//	schools/NAME/FILE.backup.sealed       that key, and NAME.env
//	schools/NAME/newest.sealed            the name of the newest backup
//	removed/NAME-TIME/                    the same files of a removed school
//
// # Invariants
//
//   - A host checks its claim before each change of the remote. rclone has no conditional write, so one change may
//     overlap a takeover. The owner's next copy names its own backup as the newest again.
//   - A host stops its schools only for the authentic claim of a later restore, and never for an error.
//   - A copy is complete when its sealed file exists. That file is written last, and belongs to one backup. So a school
//     that has lost its data, or has a new key, leaves its older copies readable.
//   - Copies are deleted only after a newer one of the same school is complete.
//   - No function deletes the data of a school. [Host.Remove] and [Host.Restore] move it aside.
//   - Each function may be repeated after an interruption, and then does what is left.
//   - A school's process may write anything into its data directory. So a file that is copied from there is opened
//     without following links out of that directory.
package host
