// Package roster imports a school's people from a CSV or XLSX file, such as an export from Dapodik or EMIS,
// Indonesia's national school databases.
//
// An import runs as a job. It parses the file, and plans all changes against one snapshot of the state. It then
// updates users, their groups, and finally the users who are missing from the file. A dry run follows the same path
// without proposing commands.
//
// Package table locates the tables in a file. This package interprets their column titles (columns.go,
// guardiancolumns.go), the headings above them (headings.go), cells (cells.go, classes.go) and rows (entry.go). A
// [Mapping] overrides each of these guesses, and chooses the sheets (sheets.go). A guess that a preview has shown
// stays until the user changes it (recheck.go). Prefer a new choice to a new guess: a title that gains a meaning
// changes what a school's unchanged file does.
//
// People are identified by these numbers:
//
//	NISN     a pupil's national number, with 10 digits
//	NIS      a pupil's number within the school
//	NIP      an employee's number, with 18 digits for a civil servant
//	NUPTK    a teacher's national number, with 16 digits
//	dapodik  a pupil's id in Dapodik
//
// # Invariants
//
//   - An import changes only what differs from the file. It is therefore idempotent, and an interrupted job resumes
//     by running again.
//   - Importing a Download changes only the cells that were edited, whatever is stored (reference.go).
//   - One command creates a user with all identifiers. A group, or a user without an identifier, is created under an
//     idempotency key derived from the name. Even concurrent imports of a file therefore create no duplicates.
//   - Generated passwords are derived from a per-job secret, so every run of a job reports the same passwords.
//   - An existing password changes only with ReplacePasswords.
//   - A row ends a membership only by its class column, or by making a pupil a member of the staff.
//   - An empty cell keeps the stored value, except for the class in a file that is imported as a complete list.
//   - Missing users are deactivated only if every row was accepted, and every sheet was read or left out by the user.
//     An unread row might refer to them.
//   - Only the column role changes the role of an existing user, or makes an administrator. Each change of who is an
//     administrator causes a warning, and needs a confirmation after a preview (roles.go).
//   - An identifier that a spreadsheet has altered, for example by dropping leading zeros, never creates a second
//     user (match.go). The row matches the existing user if the names agree, and is rejected otherwise.
//   - If a row's identifiers match no user, the row is matched by name, provided that the name is unique in its class
//     (byname.go). Matching treats a placeholder, such as "-" for a NIS, as an empty field, both in the file and in
//     stored users.
//   - A row without an identifier creates a user only if a later import can recognize that user: a teacher by the
//     name, and a pupil by the name and the class.
//   - A row that resembles an unlisted user gets a question, and creates a user only after the answer (questions.go).
//   - An import changes nothing while a question is open, while an implausible result is unconfirmed, or if its plan
//     differs from its preview (consent.go).
//   - All commands of a job form one act, which can be undone.
//   - An import never cancels a planned last day, and a new homeroom teacher replaces the old one (homerooms.go).
//   - A first day in the past moves only if the user has asked for that (firstday.go).
//   - A row renames a user only if enough other data confirms that they are the same person (identity.go).
//   - A malformed identifier that is already stored still matches its user, and is kept.
//   - A phone number is imported only if its column title or the Mapping identifies its owner. An import never
//     removes a phone number, and replaces one only with ReplacePhones. It replaces a guardian only if the file
//     contains the existing guardian's name.
//   - New teachers, and teachers in a teacher list, join the staff department unless they have already belonged to a
//     department.
//   - A list's default role applies only to new users, and is never administrator. The job title, which determines
//     who teaches, also applies only to new users (posts.go).
//
// # Trade-offs
//
//   - Rows are rejected individually, so one wrong identifier does not block the whole import.
//   - An invalid optional cell causes a warning. An invalid role, password or class rejects the row, because these
//     determine what the user may do and where the user is counted. A password that is a hash or is too short is
//     merely omitted.
//   - The NUPTK, a national teacher id, is stored as the login of a user who has no login. It thus needs no new
//     identifier kind in the log.
//   - An identifier that one row releases becomes available to another row only in the next import.
//   - The job's result contains the generated passwords for as long as package jobs retains it.
package roster
