// Package problem defines the errors that are reported to callers.
//
// A [Problem] is an error with a stable code, a human-readable explanation and a list of invalid fields. [Of]
// converts any error to a Problem. A single table maps each code to its HTTP status and title.
package problem

import (
	"context"
	"errors"
	"maps"
	"slices"
	"time"

	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/store"
)

// Code identifies a kind of problem. Codes are stable, because API clients act on them.
type Code string

// These are the codes that Go code refers to by name. The map meanings contains all codes.
const (
	CodeInvalidBody     Code = "invalid_body"
	CodeInvalidQuery    Code = "invalid_query"
	CodeInvalidKey      Code = "invalid_key"
	CodeUnauthenticated Code = "unauthenticated"
	CodeForbidden       Code = "forbidden"
	CodeCrossOrigin     Code = "cross_origin"
	CodeSchoolOnly      Code = "school_only"
	CodeUnprovenPlace   Code = "unproven_place"
	CodeNotFound        Code = "not_found"
	CodeMethod          Code = "method_not_allowed"
	CodeTimeout         Code = "body_timeout"
	CodeNotLeader       Code = "not_leader"
	CodeTooLarge        Code = "too_large"
	CodeUnsupportedType Code = "unsupported_type"
	CodeRateLimited     Code = "rate_limited"
	CodeUpgrade         Code = "upgrade_required"
	CodeHandshake       Code = "invalid_handshake"
	CodeInternal        Code = "internal"
	CodeBehind          Code = "behind"
	CodeNoLeader        Code = "no_leader"
	CodeUnknownOutcome  Code = "unknown_outcome"
	CodeOverloaded      Code = "overloaded"
	CodeNotReady        Code = "not_ready"
	CodeClosing         Code = "closing"
	CodeStorage         Code = "storage_unavailable"
	CodeDemo            Code = "demo_failed"
	CodeNotNow          Code = "not_now"
	CodeTransfer        Code = "transfer_failed"
	CodeQuorumAtRisk    Code = "quorum_at_risk"
	CodeBusy            Code = "busy"
	CodeInvalidBackup   Code = "invalid_backup"
	CodeNotEmpty        Code = "not_empty"
	CodeIncomplete      Code = "incomplete_cluster"
	CodeNoSpace         Code = "no_space"
	CodeWrongPassword   Code = "wrong_password"
	CodePartlyDone      Code = "partly_done"
	CodeUnknownUser     Code = "unknown_user"
	CodeResolved        Code = "already_resolved"
	CodeTooOld          Code = "too_old"
	CodeInOrder         Code = "in_order"
	CodeNeedsEmpty      Code = "needs_empty"
	CodeConfigured      Code = "target_configured"
	CodeTarget          Code = "target_unavailable"
	CodeNotDone         Code = "not_done"
	CodeUpgrading       Code = "upgrading"
	CodeEmailTaken      Code = "email_taken"
	CodeIdentifierTaken Code = "identifier_taken"
	CodeNoMembers       Code = "no_members"
	CodeNoPromotion     Code = "no_promotion"
	CodeJobAway         Code = "job_unavailable"
	CodeMonthClosed     Code = "month_closed"
	CodeMonthChanged    Code = "month_changed"
	CodeManyDays        Code = "too_many_days"
	CodeLessonExists    Code = "lesson_exists"
	CodeLessonsOff      Code = "lessons_off"
	CodeClub            Code = "group_is_club"
	CodePhotosOff       Code = "photos_off"
	CodePhotoExists     Code = "photo_exists"
	CodePhotoDeleted    Code = "photo_deleted"
	CodeNotAnImage      Code = "not_an_image"
)

type meaning struct {
	status int
	title  string
	retry  time.Duration // for Retry-After; 0 for none
}

// meanings contains the HTTP status and the title of each code.
var meanings = map[Code]meaning{
	CodeInvalidBody:     {status: 400, title: "The request body is not valid"},
	CodeInvalidQuery:    {status: 400, title: "The query is not valid"},
	CodeInvalidKey:      {status: 400, title: "The idempotency key is not valid"},
	CodeUnauthenticated: {status: 401, title: "Sign in first"},
	CodeForbidden:       {status: 403, title: "Not allowed for this account"},
	CodeCrossOrigin:     {status: 403, title: "Requests from other sites are not accepted"},
	CodeSchoolOnly:      {status: 403, title: "This works only on the school's network"},
	CodeUnprovenPlace:   {status: 403, title: "A check-in from outside needs a gate code or a place at school"},
	CodeNotFound:        {status: 404, title: "Not found"},
	CodeMethod:          {status: 405, title: "Method not allowed"},
	CodeTimeout:         {status: 408, title: "The request body took too long"},
	CodeNotLeader:       {status: 409, title: "Not the leader"},
	CodeTooLarge:        {status: 413, title: "The request body is too large"},
	CodeUnsupportedType: {status: 415, title: "The content type is not supported"},
	CodeUpgrade:         {status: 426, title: "Connect with a WebSocket"},
	CodeHandshake:       {status: 400, title: "The WebSocket handshake is not valid"},
	CodeRateLimited:     {status: 429, title: "Too many requests", retry: time.Minute},
	CodeInternal:        {status: 500, title: "Internal error"},
	CodeBehind:          {status: 503, title: "This node is behind", retry: time.Second},
	CodeNoLeader:        {status: 503, title: "No leader", retry: time.Second},
	CodeUnknownOutcome:  {status: 503, title: "The outcome is not known yet", retry: time.Second},
	CodeOverloaded:      {status: 503, title: "Too many requests at once", retry: time.Second},
	CodeNotReady:        {status: 503, title: "This node is not ready yet", retry: 2 * time.Second},
	CodeClosing:         {status: 503, title: "This node is shutting down", retry: time.Second},
	CodeStorage:         {status: 503, title: "The storage of this node cannot be used", retry: 5 * time.Second},
	CodeQuorumAtRisk:    {status: 409, title: "The cluster would lose its quorum"},
	CodeTransfer:        {status: 503, title: "Leadership was not transferred", retry: time.Second},
	CodeDemo:            {status: 503, title: "The demo could not do this", retry: time.Second},
	CodeBusy:            {status: 409, title: "Another operation is running"},
	CodeInvalidBackup:   {status: 422, title: "The backup cannot be restored"},
	CodeNotEmpty:        {status: 409, title: "The cluster is not empty"},
	CodeIncomplete:      {status: 409, title: "Not all nodes of the cluster can be reached"},
	CodeNoSpace:         {status: 507, title: "Not enough disk space"},
	CodeNotNow:          {status: 409, title: "Not possible in the present state"},
	CodeMonthClosed:     {status: 403, title: "The month is closed"},
	CodeMonthChanged:    {status: 409, title: "A closed month must be closed again first"},
	CodeLessonsOff:      {status: 409, title: "Lessons are off"},
	CodeClub:            {status: 409, title: "A club has meetings instead of roll calls"},
	CodePhotosOff:       {status: 409, title: "Photos are off"},
	CodePhotoDeleted:    {status: 410, title: "The note had a photo"},
	CodeNotAnImage:      {status: 422, title: "The file is not a readable image"},
	CodeManyDays:        {status: 422, title: "The recap is too large for a request"},
	CodeWrongPassword:   {status: 403, title: "The current password is wrong"},
	CodePartlyDone:      {status: 503, title: "Only a part was done", retry: time.Second},
	CodeUnknownUser:     {status: 422, title: "The user does not exist"},
	CodeResolved:        {status: 409, title: "The review was decided already"},
	CodeTooOld:          {status: 422, title: "Too old to be decided"},
	CodeInOrder:         {status: 409, title: "There is nothing to decide"},
	CodeNeedsEmpty:      {status: 409, title: "The export target must be emptied"},
	CodeConfigured:      {status: 409, title: "The export target is configured"},
	CodeNotDone:         {status: 409, title: "The job is not done"},
	CodeUpgrading:       {status: 503, title: "The cluster is not upgraded yet", retry: 5 * time.Second},
	CodeJobAway:         {status: 503, title: "The job cannot be reached", retry: 5 * time.Second},
	CodeTarget:          {status: 503, title: "The export target cannot be reached", retry: 5 * time.Second},

	// Refused changes: an attendance.Reason is the code.
	CodeEmailTaken:      {status: 409, title: "The email address is taken"},
	CodeIdentifierTaken: {status: 409, title: "The identifier is taken"},
	CodeNoMembers:       {status: 409, title: "The class has no members to promote"},
	CodeNoPromotion:     {status: 409, title: "The class has no promotion to undo"},
	"active_user":       {status: 409, title: "Only a deactivated user can be erased"},
	"erased_user":       {status: 409, title: "The user was erased"},
	"last_admin":        {status: 409, title: "This is the last active administrator"},
	"not_a_teacher":     {status: 422, title: "Students cannot be responsible for groups"},
	"group_full":        {status: 409, title: "The group is full"},
	"group_not_empty":   {status: 409, title: "The group is not empty"},
	"unknown_token":     {status: 404, title: "The device token does not exist"},
	"token_taken":       {status: 409, title: "The secret is taken"},
	"key_reused":        {status: 422, title: "The idempotency key belongs to another request"},
	"unknown_fact":      {status: 404, title: "The entry does not exist"},
	"fact_changed":      {status: 409, title: "Another request has changed the entry"},
	"unknown_schedule":  {status: 422, title: "The schedule does not exist"},
	"schedule_in_use":   {status: 409, title: "The schedule is assigned"},
	CodeLessonExists:    {status: 409, title: "The lesson was entered already"},
	CodePhotoExists:     {status: 409, title: "The note has a photo already"},
	"photo_too_late":    {status: 409, title: "The note is too old for a photo"},
	"too_many_photos":   {status: 409, title: "The sender or the note has too many photos"},
	"photos_full":       {status: 409, title: "The school has no room for more photos"},
	"own_case":          {status: 403, title: "Another person has to decide about you"},
	"too_many":          {status: 409, title: "There are too many entries"},
	"unknown_group":     {status: 422, title: "The group does not exist"},
}

// Status returns the HTTP status of a code.
func (c Code) Status() int { return meanings[c].status }

// Codes returns all codes.
func Codes() []Code { return slices.Collect(maps.Keys(meanings)) }

// Problem is an error with the details that its response reports to the caller.
type Problem struct {
	Code   Code
	Rule   Rule            // set only for CodeForbidden
	Detail string          // an explanation for people
	Key    string          // idempotency key under which to retry
	Fields []invalid.Field // the invalid fields of the request
	// Became and Seq are set if staff try to decide about a doubtful check-in that was decided already. They are the
	// type and the sequence number of the event with that decision.
	Became string
	Seq    uint64
	Lesson uint64        // the id of the lesson that exists already
	Retry  time.Duration // if positive, overrides the code's default for Retry-After
	Cause  error         // the underlying error, for the log
}

// New returns a problem with an explanation for people.
func New(c Code, detail string) *Problem { return &Problem{Code: c, Detail: detail} }

// Error implements error.
func (p *Problem) Error() string { return string(p.Code) + ": " + p.Detail }

// Unwrap returns the cause.
func (p *Problem) Unwrap() error { return p.Cause }

// Because sets the problem's cause, and returns p. It modifies p, so it must not be called on a shared problem.
func (p *Problem) Because(err error) *Problem {
	p.Cause = err
	return p
}

// Status returns the HTTP status.
func (p *Problem) Status() int { return p.Code.Status() }

// IsRefusal reports whether the request itself is the cause. Otherwise the server has failed.
func (p *Problem) IsRefusal() bool { return p.Status() < 500 }

// Title describes the kind of problem.
func (p *Problem) Title() string { return meanings[p.Code].title }

// RetryAfter returns how long to wait before a retry, or 0.
func (p *Problem) RetryAfter() time.Duration {
	if p.Retry > 0 {
		return p.Retry
	}
	return meanings[p.Code].retry
}

// maxFields bounds the invalid fields in a problem.
const maxFields = 20

func withFields(p *Problem, fields []invalid.Field) *Problem {
	p.Fields = fields[:min(len(fields), maxFields)]
	return p
}

// InvalidBody returns the problem of invalid fields.
func InvalidBody(fields ...invalid.Field) *Problem {
	return withFields(New(CodeInvalidBody, "Correct the fields in errors."), fields)
}

// InvalidField returns the problem of one invalid field; name is "" for the whole body.
func InvalidField(name string, code invalid.Code, args ...any) *Problem {
	return InvalidBody(invalid.New(name, code, args...))
}

// InvalidQuery returns the problem of invalid parameters.
func InvalidQuery(fields ...invalid.Field) *Problem {
	return withFields(New(CodeInvalidQuery, "Correct the parameters in errors."), fields)
}

// NotFound returns the problem of something that does not exist.
func NotFound(detail string) *Problem { return New(CodeNotFound, detail) }

// Details that several problems share.
const (
	detailNothing = "Nothing was recorded. Try again in a moment under the same idempotency key."
	detailUnknown = "The request may have been decided, or may still be. Send it again under the same idempotency key: " +
		"it is decided once, and you receive that decision."
	detailOther  = "Use another node. This one needs its operator."
	detailBehind = "This node has not applied as much as was asked for. Try again, or ask another node."
)

// Known maps an error from another package to its problem.
type Known struct {
	Err    error
	Code   Code
	Detail string
}

// Explain returns the problem of the first known error that err wraps, or else err.
func Explain(err error, known []Known) error {
	for _, k := range known {
		if errors.Is(err, k.Err) {
			return New(k.Code, k.Detail).Because(err)
		}
	}
	return err
}

// known are the errors that any request may meet.
var known = []Known{
	{cluster.ErrUnknown, CodeUnknownOutcome, detailUnknown},
	{store.ErrOutboxFull, CodeOverloaded, "The cluster has no quorum, and the queue of this node is full. " + detailNothing},
	{store.ErrOutboxBroken, CodeStorage, "The cluster has no quorum, and this node cannot queue check-ins. " + detailOther},
	{cluster.ErrNoLeader, CodeNoLeader, detailNothing},
	{cluster.ErrUpgrading, CodeUpgrading, "Start all nodes with this version of hadir first. Nothing was changed."},
	{cluster.ErrDiskLow, CodeStorage, "The disk of this node is nearly full. Nothing was recorded. " + detailOther},
	{cluster.ErrUnknownServer, CodeNotFound, "The cluster has no node with this id or name."},
	{cluster.ErrQuorumAtRisk, CodeQuorumAtRisk, "Too few reachable voters would remain. Bring other nodes back first. Nothing was changed."},
	{cluster.ErrOverloaded, CodeOverloaded, detailNothing},
	{cluster.ErrClosing, CodeClosing, detailNothing},
	{cluster.ErrNotMember, CodeNotReady, "This node has not joined a cluster yet. Nothing was recorded."},
	{cluster.ErrBehind, CodeBehind, detailBehind},
	{cluster.ErrNotLeader, CodeNotLeader, "Another node has become the leader. Check the cluster and try again."},
	{store.ErrNotFound, CodeNotFound, "It does not exist."},
	{store.ErrClosed, CodeClosing, ""},
	{store.ErrCorrupt, CodeStorage, detailOther},
	// Code that needs to tell the client whether anything was stored handles a timeout itself. These are the fallbacks.
	{context.DeadlineExceeded, CodeOverloaded, "The request took too long. Try again in a moment."},
	{context.Canceled, CodeOverloaded, "The request took too long. Try again in a moment."},
}

// Of returns the problem for an error. An unknown error is an internal one.
func Of(err error) *Problem {
	if p, is := errors.AsType[*Problem](err); is {
		return p
	}
	if field, is := errors.AsType[invalid.Field](err); is {
		return InvalidBody(field).Because(err)
	}
	if p, is := errors.AsType[*Problem](Explain(err, known)); is {
		return p
	}
	if errors.Is(err, cluster.ErrInvalid) {
		return New(CodeInvalidBody, err.Error()).Because(err)
	}
	return New(CodeInternal, "Look up the request id in the log of this node.").Because(err)
}

// ErrTimeUnknown is the response to a device that asks for the time while this server's clock is in doubt. The device
// keeps its check-ins, and tries again.
var ErrTimeUnknown = New(CodeNotReady, "The time of this server is unknown. An administrator has to set its clock.")

// NotDone returns the problem of a change that was not made, or may not have been, with
// the key under which to retry it.
func NotDone(key string, err error) *Problem {
	p := *Of(err)
	p.Key = key
	if errors.Is(err, cluster.ErrTimeUnknown) {
		p.Detail = ErrTimeUnknown.Detail + " Nothing was changed."
	} else if p.Code == CodeNoLeader {
		p.Detail = "Too few nodes reach each other, or they are electing a leader. Nothing was changed. Signing in and reading still work. " +
			"Send the same request again under the same idempotency key once there is a leader."
	}
	return &p
}

// IsCode reports whether an error is a problem with a code.
func IsCode(err error, c Code) bool {
	p, is := errors.AsType[*Problem](err)
	return is && p.Code == c
}
