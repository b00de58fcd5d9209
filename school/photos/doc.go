// Package photos adds the photo of a letter to a sick or leave note, and decides who may open it.
//
// A photo is health data, often of a child. The note is always saved first, by another request, so a photo can neither
// delay nor lose it. An uploaded file is never stored or served as received. It is decoded, turned upright, scaled down
// and re-encoded, which strips metadata such as the location. Package fsm stores the result, enforces the limits, and
// deletes it when it expires.
//
// # Permissions
//
//   - The photo of a pupil's note is for its sender, and for the staff who may read the note.
//   - The photo of a note about a member of the staff is for that person, the principal and administrators.
//   - A guardian adds a photo to a request of the child's guardians, and a user to their own note. A teacher adds one
//     to a pupil's note on the days that the teacher may change.
//   - A caller who may both open a photo and add one can remove it. Any other sender can do so only while the note
//     awaits a decision, so that the letter behind a decision cannot be exchanged.
//
// # Memory
//
// The uploads of one node use at most 64 MB together: 12 MiB for the files that are arriving or waiting, 36 MiB for the
// pixels of the one file that is being converted, and 10 MiB for its scaled copy.
package photos
