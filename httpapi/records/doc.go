// Package records reads and writes what people did: check-ins, the records that they made,
// events, open reviews, letters and the numbers of the day.
//
// Its functions act for a caller and know no HTTP. Lists contain what the caller may see.
// A request reads a bounded number of rows, so a page may be short and still have a next
// one.
package records
