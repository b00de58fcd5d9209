// Package presence_test checks the answer to "was she at school?" as a school gets it. Teachers fill in the forms of
// rolls and lessons, a kiosk sends cards, and the tests read letters, marks, pages, and what the gateway has taken.
// The real handlers, state machine and sender run in the test's goroutine, on a clock that the test moves.
//
//	cases_test.go      named cases with clock times, in the notation of steps_test.go
//	weeks_test.go      the generated days of world_test.go, against where each child really was
//	laws_test.go       what must change no letter
//	delivery_test.go   the same forms and cards, delivered late, twice and in any order
//
// No test here repeats a rule. A right value is written down, is the truth, or is the result of an equal day.
package presence_test
