// Package register reads what people did: records, events, letters, the roll of a class and the numbers of the day.
// It writes records to CSV files, large ones in a job, and turns the ticks on a roll into a roll call.
//
// Lists contain what the caller may see. A request reads a bounded number of rows, so a page may be short and still
// have a next one.
package register
