// Package risk finds the pupils whose attendance has reached a limit of the school, and sums up classes by week.
//
// A [Reader] returns the pupils at risk and the weeks of classes, and [ReadSummons] the content of a letter to the
// guardians of a pupil. Nothing is stored but the [Limits].
//
// # Invariants
//
//   - Under [SchoolRule] a pupil has the same reasons whether a day is S or H. No summons is about sick days.
//   - The totals of a pupil equal those of the report card for the same days: they follow the pupil through classes.
//   - The weeks of a class add up to the totals of its recap: a day belongs to the class of that day.
//   - A pupil is listed once, in the class of their last day in the period. A teacher must see that day.
//
// # Trade-offs
//
//   - A school is judged in several short transactions, so that a large one does not hold an old state for seconds.
//     Each pupil is read in one of them, and all are judged at the same time. A change during the request may show for
//     some pupils only.
//   - Each request judges the last three days, and sums up all. The earlier letters come from a [past.Index].
package risk
