// Package backup creates a node's nightly backups, and manages the folder that stores them.
//
// Every node backs up its own state, even without a leader, so losing one machine leaves the other machines' backups
// intact. The folder is therefore a per-machine setting, stored in the node's data directory.
//
// # Invariants
//
//   - A backup is written with the suffix .part. It is renamed only after it has been synced, read back, and
//     validated as for a restore. It counts as good only after it has also been synced under its final name.
//   - A node reads and deletes only regular files whose names contain its node name and its cluster id. It moves
//     any backup from its own data directory to Config.Dir.
//   - Old backups are deleted only after the new backup has its final name, and the new backup is always kept. As an
//     exception, if the disk is too full for the new backup, the oldest backups are deleted first, provided that this
//     frees enough space. The [Latest] most recent good backups are never deleted for that purpose.
//   - A custom folder is created only when it is selected, and receives a random marker. If its disk is unplugged,
//     the empty mount point lacks the marker, so no backup is written there.
//   - Unencrypted data never leaves the data directory.
//   - A backup is aborted before it uses up the free space that the node needs on its data disk.
package backup
