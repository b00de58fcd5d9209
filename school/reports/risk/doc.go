// Package risk builds the table of all pupils, finds those whose attendance has reached one of the school's warning
// thresholds, and computes weekly totals per class.
//
// A [Reader] returns these reports. [ReadSummons] returns the content of a summons, a formal letter to a pupil's
// guardians. The package stores only the thresholds ([Limits]).
//
// # Invariants
//
//   - Under [SchoolRule], a sick day (S) counts like a day present (H). Illness never causes a summons.
//   - A pupil's totals span class changes, and equal the report card's totals for the same days. Both are a
//     [recap.Tally], so totals from a paper register count as days, and are left out of shares, streaks and trends.
//   - Each day counts for the pupil's class on that day, so a class's weeks add up to its totals in package recap.
//   - A pupil is listed once, under the class of their last day in the date range. A teacher needs permission for
//     that day.
//
// # Trade-offs
//
//   - A school is evaluated in several short transactions, two at a time, to avoid holding an old snapshot for
//     seconds. Each pupil is read in one transaction, and all are evaluated as of the same time. A concurrent change
//     may appear for only some pupils.
//   - Each request computes the last three days and all totals. Earlier attendance codes come from a [past.Index].
package risk
