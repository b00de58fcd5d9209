// Package photos adds the photo of a letter to a sick or leave note, and decides who may open it. A letter is the paper
// behind the note, such as a doctor's certificate.
//
// A photo is health data, often of a child. The note is always saved first, by another request, so a photo can neither
// delay nor lose it. An uploaded file is never stored or served as received. It is decoded, turned upright, scaled down
// and re-encoded, which strips metadata such as the location. Package fsm stores the result, enforces the limits, and
// deletes it when it expires. That deletion may wait, so this package treats a photo as deleted once it is due.
//
// # Permissions
//
//   - The photo of a pupil's note can be opened by its sender, and by the staff who may read the note.
//   - The photo of a staff member's note can be opened by that person, the principal and administrators.
//   - A guardian can add a photo to a note that any guardian of the child has requested. Users can add a photo to their
//     own notes. A teacher can add a photo to a pupil's note if the teacher may change all days of that note.
//   - A caller who may both open a photo and add one can remove it. Any other sender can do so only while the note
//     awaits a decision, so that the letter behind a decision cannot be exchanged.
//
// # Memory
//
// The uploads of one node use at most 64 MB together: 12 MiB for the files that are arriving or waiting, 36 MiB for the
// pixels of the one file that is being converted, and 10 MiB for its scaled copy. A file takes memory only as its bytes
// arrive, and a slow upload ends if others need its memory.
package photos
