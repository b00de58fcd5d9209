package roster

import (
	"crypto/sha256"
	"encoding/base32"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
)

// This file keeps an older download from reverting later changes. A list is downloaded on Monday, Ani gets a new card
// on Tuesday, and the file is imported on Wednesday with her name corrected: she gets the name, and keeps the new card.
//
// For this, each line has a stamp: a short checksum of each part of the line, as it was downloaded.

// stampedParts contains the fields of each part. An import reads the fields of a part together.
var stampedParts = [][]string{
	{nameField}, {sexField}, {roleField}, {statusField}, numberFields, guardianFields,
	slices.Concat(classFields, []string{groupsField}),
}

// sumLength is the number of characters in the checksum of a part.
const sumLength = 3

// errChangedSince refuses a line with an edit in a part that has also changed at the school.
var errChangedSince = invalid.New("", invalid.Conflict, "a change of this person since the list was downloaded")

// stampOf returns the stamp of a line with the given texts, by field.
func stampOf(texts map[string]string) string {
	var stamp strings.Builder
	for _, fields := range stampedParts {
		var part []byte
		for _, field := range slices.Sorted(slices.Values(fields)) {
			if text := plain(texts[field]); text != "" {
				part = fmt.Appendf(part, "%s=%q", field, text)
			}
		}
		sum := sha256.Sum256(part)
		stamp.WriteString(base32.StdEncoding.EncodeToString(sum[:])[:sumLength])
	}
	return stamp.String()
}

// cutStamp splits the cell of a line's reference. It returns empty strings unless the cell has a whole stamp.
func cutStamp(cell string) (reference, stamp string) {
	reference, stamp, _ = strings.CutLast(cell, "-")
	if len(stamp) != len(stampedParts)*sumLength {
		return "", ""
	}
	return reference, stamp
}

// neutralTexts returns a form that all languages share of the cells that a download translates.
func neutralTexts(u attendance.User, isActive bool) map[string]string {
	return map[string]string{
		sexField: u.Sex.String(), roleField: u.Role.String(), statusField: strconv.FormatBool(isActive),
	}
}

// outdatedParts returns the fields of the unedited parts that have changed at the school since the download, whose
// stamp is given. It also reports whether a part has changed both there and in the line, with different results.
func (e *entry) outdatedParts(stored listing, downloaded string) (fields []string, hasConflict bool) {
	texts, neutral := maps.Clone(stored.cells), neutralTexts(e.user, !e.hasLeft)
	for field, text := range e.texts { // A missing column changes nothing, so its stored text remains.
		if translated, ok := neutral[field]; ok {
			text = translated
		}
		texts[field] = text
	}

	inLine, atSchool := stampOf(texts), stampOf(stored.cells)
	for i, part := range stampedParts {
		sum := func(stamp string) string { return stamp[i*sumLength:][:sumLength] }
		if sum(atSchool) == sum(downloaded) || sum(atSchool) == sum(inLine) {
			continue
		}
		if sum(inLine) == sum(downloaded) {
			fields = append(fields, part...)
		} else {
			hasConflict = true
		}
	}
	return fields, hasConflict
}

// refresh makes a line repeat the stored person in the given fields.
func (e *entry) refresh(stored listing, fields []string) {
	for _, field := range fields {
		e.texts[field] = plain(stored.cells[field])
		switch field {
		case sexField:
			e.user.Sex = stored.Sex
		case roleField:
			e.user.Role = stored.Role
		case statusField:
			e.hasLeft = !stored.Active
		}
	}
}
