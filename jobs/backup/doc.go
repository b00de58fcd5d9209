// Package backup makes the nightly backups of a node, and keeps them in a folder.
//
// Every node writes its own files from its own state, also without a leader. So the loss of one machine leaves the
// files of the others, and a folder is a setting of one machine, which is stored in its data directory.
//
// # Invariants
//
//   - A file gets its name after it was synced, read back, and checked as a restore checks it. Before that it ends
//     in .part. It is called good after it was synced under that name, too.
//   - A node reads and deletes only regular files whose names have its own name and its cluster's id.
//   - Old files are deleted only after a new one has its name, and the new one always stays. But if a disk lacks
//     room for the new one, the oldest go first: never the Latest good ones, and only if the new one then fits.
//   - A chosen folder has a random mark, and is created only when it is chosen. The empty mount point of an
//     unplugged disk lacks the mark, and so receives no backup.
//   - Unencrypted data stays in the data directory.
//   - A backup stops before the disk of the data directory has less room than the node needs.
package backup
