// Package world runs the real handlers and the real state machine on one fake in-process node, for the tests of the
// JSON API and of the pages.
//
// [New] returns a node with a few people, and [NewSchool] adds school hours and a clock that the test moves. The other
// constructors prepare a school for one subject, such as [NewLessonSchool] or [NewNovember]. Every JSON response is
// validated against openapi.yaml.
//
// A helper belongs here only if the tests of several packages use it.
package world
