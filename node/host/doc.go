// Package host runs many schools on one machine, the host. Each school is an instance of the systemd template
// hadir@.service, behind a shared nginx.
//
// There is no management daemon. The functions in this package write files, run systemctl, nginx and rclone, and
// communicate with the schools through package local.
//
// # Files
//
// The operator is the person who runs the host. The host uploads each school's backups to off-site storage, an rclone
// remote. An uploaded backup is called a copy. A claim records which host may write to the remote. A school is founded
// once its setup is complete, and from then on has data to lose.
//
//	/etc/hadir/host.json                  the Settings
//	/etc/hadir/host.env                   the same settings, for the systemd template
//	/etc/hadir/operator.key               encrypts the schools' keys in the off-site copies
//	/etc/hadir/claim                      this host's claim to the remote, as TERM-ID
//	/etc/hadir/replaced                   why this host has stopped its schools; absent on an active host
//	/etc/hadir/schools/NAME.env           the operator's optional flags for one school
//	/var/lib/hadir-host/schools/NAME/     registers a school: a link to its binary, and the last copy's result
//	/var/lib/hadir-host/programs/         the binaries that the schools run
//	/var/lib/private/hadir-schools/NAME/  the data directory, which systemd assigns to the school's own user
//
// The remote contains the following files. The suffix .sealed marks an encrypted and authenticated file.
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
//   - A host verifies its claim before each change to the remote. Because rclone lacks conditional writes, one change
//     may still race with a takeover. The new owner's next copy marks its own backup as the newest again.
//   - A host stops its schools only when it finds an authentic claim from a later restore, and never because of an
//     error. For example, the schools keep running while the remote is unreachable.
//   - A copy is complete once its .sealed file exists. That file is written last, and belongs to a single backup.
//     Older copies therefore remain readable after a school loses its data or changes its key.
//   - A restored school is not copied until its restore is confirmed.
//   - A copy is deleted only after a newer copy of the same school is complete.
//   - A school's data is never deleted. [Host.Remove] and [Host.Restore] move it aside.
//   - Every operation can be rerun after an interruption, and then completes the remaining steps.
//   - A school's process can write anything into its data directory. When the host copies a file from there, it never
//     follows links that lead outside the directory.
package host
