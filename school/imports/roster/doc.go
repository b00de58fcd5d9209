// Package roster imports the people of a school from a CSV or XLSX file, such as an export of Dapodik or EMIS.
//
// An import is a job. It parses the file, plans all changes on one state, and applies them: users, their
// groups, and last the users whom the file lacks. A dry run takes the same path and proposes nothing.
//
// Package table finds the tables of a file. This package knows what they mean: titles (columns.go), headings
// (headings.go), cells (cells.go, classes.go) and lines (entry.go). A Mapping overrides the first two. A new column
// needs a row in fields, and its reader in readEntry. Guardians have titles of their own (guardiancolumns.go).
//
// A basic import (basic.go) makes the same run while its request waits, by the rules of release 0.1.0: the file has
// only the columns name, email, role, password and groups, the address alone identifies a user, and groups must exist.
// It is not queued, because its report must say which rows were applied when it stops.
//
// # Invariants
//
//   - A run changes only what differs from the file. So a second import changes nothing, and a job that was
//     interrupted continues by running again.
//   - A user is created with all identifiers by one command, and a group under a key derived from its name. So
//     neither is created twice, even by two runs at the same time.
//   - Generated passwords are derived from a secret of the job. Every run of the job reports the same ones.
//   - Only ReplacePasswords changes the password of a user who has one, and only the column class ends a membership.
//   - An empty cell keeps what the user has, except the class in a complete list.
//   - Users are deactivated only if every sheet was read and every row accepted: the others may be about them.
//   - A number that a spreadsheet has changed never makes a second user (match.go). With the same name it finds the
//     user, and with another it refuses the row.
//   - A row whose numbers match no user is matched by a name that is unique in its class (byname.go). A row without
//     a number creates no user, because a second run could not recognise that user.
//   - A row renames a user only if enough else shows that both are one person (identity.go).
//   - A user whose stored identifier has an invalid shape is still matched by it, and keeps it.
//   - A number is taken only if its title or the Mapping says whose it is. An import removes no number, and replaces
//     a guardian by another person only if the file has the name of the first.
//   - New teachers, and those in a list of teachers, join the staff's department unless they have had one. A basic
//     import leaves that out.
//   - The role of a list applies to new users only, and is never that of an administrator. So does the post, which
//     shows who teaches (posts.go).
//
// # Trade-offs
//
//   - Each row is refused on its own, so that one wrong number keeps no school out.
//   - An invalid optional cell is a warning. Role, password and class refuse the row, because they decide what the user
//     may do and where the user is counted. A hash or a short password is only left out.
//   - The NUPTK is stored as the login of a user without one. It needs no kind of its own in the log.
//   - An identifier that one row frees is available to another row only in the next import.
//   - The result of the job has the generated passwords, for as long as package jobs keeps it.
package roster
