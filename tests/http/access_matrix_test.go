package http_test

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"fmt"
	"net/http"
	"net/netip"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/httpapi"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/tests/http/world"
	"github.com/hadir-school/hadir/ui"
)

// relation is the relation of a request's subject to the caller.
type relation string

const (
	noSubject   relation = "any" // for routes that are about no person, or about the caller
	own         relation = "own"
	groupMember relation = "group"   // a member of the teacher's group
	foreign     relation = "foreign" // any other person
)

// reaches reports whether a relation lies within a reach.
func reaches(reach string, to relation) bool {
	switch reach {
	case "own":
		return to == own || to == noSubject
	case "group":
		return to != foreign
	}
	return reach == "all"
}

// caller is one column of the matrix: a kind of caller, and the subjects of its cells. Guests and
// devices have no data of their own.
type caller struct {
	name, kind string
	user       int
	about      []subject
	maxReach   string // limit of its token, if there is one
}

type subject struct {
	to   relation
	user int
}

// guardianID is a device that has opened Ani's link, as a user of the matrix.
const guardianID = -8

var columns = []caller{
	{name: "a guest", kind: "guest", about: []subject{{groupMember, world.AniID}, {foreign, world.CitraID}}},
	{name: "a student", kind: "student", user: world.AniID, about: []subject{{own, world.AniID}, {groupMember, world.BudiID}, {foreign, world.CitraID}}},
	{name: "a teacher", kind: "teacher", user: world.TeacherID, about: []subject{{own, world.TeacherID}, {groupMember, world.AniID}, {foreign, world.CitraID}}},
	{name: "an admin", kind: "admin", user: world.AdminID, about: []subject{{own, world.AdminID}, {groupMember, world.AniID}, {foreign, world.CitraID}}},
	{
		name: "an API token", kind: "admin", user: world.ScriptID,
		about: []subject{{own, world.AdminID}, {foreign, world.CitraID}},
	},
	{
		name: "a device", kind: "device", user: world.DeviceID,
		about: []subject{{groupMember, world.AniID}, {foreign, world.CitraID}},
	},
	{name: "a device of a group", kind: "device", user: world.GroupDeviceID, about: []subject{{groupMember, world.AniID}, {foreign, world.CitraID}}, maxReach: "group"},
	{
		name: "a display", kind: "display", user: world.DisplayID,
		about: []subject{{groupMember, world.AniID}, {foreign, world.CitraID}},
	},
	{name: "a display of a group", kind: "display", user: world.GroupDisplayID, about: []subject{{groupMember, world.AniID}, {foreign, world.CitraID}}, maxReach: "group"},
	{
		name: "a kiosk", kind: "kiosk", user: world.KioskID,
		about: []subject{{groupMember, world.AniID}, {foreign, world.CitraID}},
	},
	{
		name: "a gate screen", kind: "gate", user: world.GateID,
		about: []subject{{groupMember, world.AniID}, {foreign, world.CitraID}},
	},
	{
		name: "a guardian", kind: "guardian", user: guardianID,
		about: []subject{{own, world.AniID}, {groupMember, world.BudiID}, {foreign, world.CitraID}},
	},
}

// lessonTeacher is the teacher of the lesson in each class.
var lessonTeacher = map[int]uint64{1: world.TeacherID, 2: world.AdminID}

// probe is the request of a route. Placeholders are replaced by data of the subject: {user} is the
// id, {name} the name, {record}, {key} and {at} id, key and time of the check-in, {group} the class,
// {teacher} the teacher of its lesson, and {roll} the seq of its roll call.
type probe struct {
	path   string // if it is not the route's
	device string // path for devices, if it is another one
	body   string
	media  string // of the body, if it is not JSON
	shows  string // text that shows the subject in a list
	counts bool   // the list only counts people, so other tests must check whom it counts
	noOwn  bool   // callers have none of their own
	want   []int  // allowed statuses besides 2xx
}

// deviceKey is the key under which each device has checked the subject in.
const deviceKey = "01930000-0000-7000-8000-00000000020{user}"

const cancelledLesson = "state=cancelled&subject=IPA&lesson_from=09:00&lesson_until=10:00&date=" + world.Monday

const personDay = "/people/{user}/days/" + world.Monday

const (
	notePhoto   = "/notes/{user}/photo"
	childsPhoto = "/family/{user}" + notePhoto
)

var (
	noPhoto = []int{http.StatusNotFound}
	noImage = []int{http.StatusUnprocessableEntity, http.StatusConflict}
)

// button returns the probe of a form that callers cannot send about themselves.
func button(path, body string) probe {
	return probe{path: path, body: body, media: world.FormMedia, noOwn: true, want: []int{http.StatusSeeOther}}
}

// probes has a probe for each route that is about people or has variables, by method and path.
var probes = map[string]probe{
	"POST /api/v1/note-batches": {body: `{"user_ids":[{user}],"first":"2026-11-23","code":"sick"}`, noOwn: true},

	"POST /groups/{id}/notes/choose": {
		path: "/groups/{group}/notes/choose", body: "choose=none", media: world.FormMedia, noOwn: true,
	},
	"GET /groups/{id}/notes":  {path: "/groups/{group}/notes", noOwn: true},
	"POST /groups/{id}/notes": button("/groups/{group}/notes", "code=sick&pick.{user}=on&first="+world.Monday),
	"GET /note-batches":       {shows: `name="pick.{user}.`, noOwn: true},
	"POST /note-batches":      button("/note-batches", "code=sick&pick.{user}=on&first="+world.Monday),
	"GET /note-batches/{id}":  {path: "/note-batches/{batch}"},
	"POST /note-batches/{id}": button("/note-batches/{batch}", "state=approved&seq=999"),
	"GET /notes/{id}/slip":    {path: "/notes/{user}/slip"},

	// Only Citra's note has a photo, and none is from a guardian. day_photo_test.go covers a guardian's note.
	"GET /api/v1/notes/{id}/photo":    {path: "/api/v1" + notePhoto, want: noPhoto},
	"PUT /api/v1/notes/{id}/photo":    {path: "/api/v1" + notePhoto, body: "x", media: "image/png", want: noImage},
	"DELETE /api/v1/notes/{id}/photo": {path: "/api/v1" + notePhoto, want: noPhoto},
	"GET /notes/{id}/photo":           {path: notePhoto},
	"GET /notes/{id}/photo.jpg":       {path: notePhoto + ".jpg", want: noPhoto},
	"POST /notes/{id}/photo/remove": {
		path: notePhoto + "/remove", body: "x=1", media: world.FormMedia,
		want: []int{http.StatusNotFound, http.StatusSeeOther},
	},
	"POST /notes/{id}/photo": {path: notePhoto, body: world.PhotoForm(nil), media: world.PhotoMedia, want: noImage},

	"GET /family/{id}/notes/{note}/photo":     {path: childsPhoto, want: noPhoto},
	"GET /family/{id}/notes/{note}/photo.jpg": {path: childsPhoto + ".jpg", want: noPhoto},
	"POST /family/{id}/notes/{note}/photo": {
		path: childsPhoto, body: world.PhotoForm(nil), media: world.PhotoMedia, want: noPhoto,
	},
	"POST /family/{id}/notes/{note}/photo/remove": {
		path: childsPhoto + "/remove", body: "x=1", media: world.FormMedia, want: noPhoto,
	},

	"POST /people/{id}/sent-home":              button("/people/{user}/sent-home", "first="+world.Monday),
	"POST /people/{id}/days/{date}/departures": button(personDay+"/departures", "form=permit"),
	"POST /people/{id}/days/{date}/notes/end":  button(personDay+"/notes/end", "id={user}&seq=999&last="+world.Tuesday),

	"GET /undo/{id}":                 {path: "/undo/{roll}", noOwn: true},
	"POST /undo/{id}":                button("/undo/{roll}", "confirmed=true"),
	"GET /api/v1/events/{seq}/undo":  {path: "/api/v1/events/{roll}/undo", noOwn: true},
	"POST /api/v1/events/{seq}/undo": {path: "/api/v1/events/{roll}/undo", body: `{}`, noOwn: true},
	"DELETE /api/v1/roll-calls/{id}": {path: "/api/v1/roll-calls/{group}", noOwn: true},

	"GET /api/v1/note-batches/{id}":    {path: "/api/v1/note-batches/{batch}"},
	"PATCH /api/v1/note-batches/{id}":  {path: "/api/v1/note-batches/{batch}", body: `{"text":"x"}`, noOwn: true},
	"DELETE /api/v1/note-batches/{id}": {path: "/api/v1/note-batches/{batch}", noOwn: true},

	"POST /api/v1/session":                         {body: `{"email":"ani@sekolah.test","password":"rahasia"}`},
	"DELETE /api/v1/sessions":                      {path: "/api/v1/sessions?everybody=true"},
	"POST /api/v1/checkins":                        {body: `{"type":"out","user_id":{user}}`},
	"GET /api/v1/checkins/{key}":                   {path: "/api/v1/checkins/{key}?user_id={user}", device: "/api/v1/checkins/" + deviceKey},
	"GET /api/v1/attendances":                      {shows: `"timestamp":"{at}"`},
	"GET /api/v1/attendances/{id}":                 {path: "/api/v1/attendances/{record}"},
	"GET /api/v1/attendances/{id}/logs":            {path: "/api/v1/attendances/{record}/logs"},
	"GET /api/v1/stats/today":                      {shows: `"name":"X-{group}"`, noOwn: true},
	"GET /api/v1/reviews":                          {shows: `"timestamp":"{at}"`},
	"GET /api/v1/outages":                          {},
	"POST /api/v1/reviews":                         {body: `{"seqs":[{record}],"decision":"reject"}`},
	"POST /api/v1/reviews/{seq}":                   {path: "/api/v1/reviews/{record}", body: `{"decision":"reject","note":"no"}`},
	"GET /api/v1/users":                            {shows: `"name":"{name}"`},
	"POST /api/v1/users":                           {body: `{"name":"Dewi","email":"dewi@sekolah.test","role":"student"}`},
	"GET /api/v1/users/{id}":                       {path: "/api/v1/users/{user}"},
	"PATCH /api/v1/users/{id}":                     {path: "/api/v1/users/{user}", body: `{"name":"Dewi"}`},
	"PUT /api/v1/users/{id}/identifiers/{kind}":    {path: "/api/v1/users/{user}/identifiers/nis", body: `{"value":"{user}"}`},
	"DELETE /api/v1/users/{id}/identifiers/{kind}": {path: "/api/v1/users/{user}/identifiers/nis"},
	"POST /api/v1/users/{id}/erase":                {path: "/api/v1/users/{user}/erase", want: []int{http.StatusConflict}}, // still active
	"DELETE /api/v1/users/{id}":                    {path: "/api/v1/users/{user}", want: []int{http.StatusConflict}},       // the last admin
	"POST /api/v1/users/{id}/password":             {path: "/api/v1/users/{user}/password", body: `{"password":"rahasia banget","current_password":"rahasia"}`},
	"DELETE /api/v1/users/{id}/sessions":           {path: "/api/v1/users/{user}/sessions"},
	"GET /api/v1/users/{id}/sessions":              {path: "/api/v1/users/{user}/sessions"},
	"DELETE /api/v1/users/{id}/sessions/{session}": {path: "/api/v1/users/{user}/sessions/1"},
	"POST /account/password":                       {body: world.PasswordForm("rahasia", "rahasia banget", "rahasia banget"), media: world.FormMedia, want: []int{http.StatusSeeOther}},
	"POST /sign-out/everywhere": {
		media: world.FormMedia, want: []int{http.StatusSeeOther},
	},
	"POST /account/sessions":                                     {body: "session=1", media: world.FormMedia, want: []int{http.StatusSeeOther}},
	"GET /api/v1/groups":                                         {shows: `"name":"X-{group}"`, noOwn: true},
	"POST /api/v1/groups":                                        {body: `{"name":"X-3","kind":"class"}`},
	"GET /api/v1/groups/{id}":                                    {path: "/api/v1/groups/{group}", noOwn: true},
	"PATCH /api/v1/groups/{id}":                                  {path: "/api/v1/groups/{group}", body: `{"name":"X-3"}`},
	"DELETE /api/v1/groups/{id}":                                 {path: "/api/v1/groups/{group}"},
	"POST /api/v1/groups/promote":                                {body: `{"from":1,"to":2,"on":"2099-07-12"}`},
	"POST /api/v1/groups/{id}/join":                              {path: "/api/v1/groups/2/join", body: `{"users":[3],"since":"2099-07-12"}`},
	"DELETE /api/v1/groups/{id}/promotion":                       {path: "/api/v1/groups/1/promotion", want: []int{http.StatusConflict}},
	"GET /api/v1/stream":                                         {want: []int{http.StatusUpgradeRequired}},
	"GET /api/v1/presence":                                       {shows: `"user_id":{user},`},
	"POST /api/v1/cluster/remove":                                {body: `{"id":"n3"}`},
	"POST /api/v1/tokens":                                        {body: `{"name":"gate"}`},
	"DELETE /api/v1/tokens/{id}":                                 {path: "/api/v1/tokens/1"},
	"POST /api/v1/queue/retry":                                   {body: `{"all":true,"note":"Redis is back"}`},
	"POST /api/v1/queue/dismiss":                                 {body: `{"reason":"no","note":"sent by a test"}`},
	"POST /api/v1/queue/import":                                  {body: `{"entries":["bmV3"]}`},
	"POST /api/v1/reports":                                       {body: `{"date":"2026-11-23"}`},
	"POST /api/v1/imports":                                       {body: "name,email,role\nDewi,dewi@sekolah.test,student\n", media: "text/csv"},
	"GET /api/v1/jobs/{job}":                                     {path: "/api/v1/jobs/" + world.JobID},
	"GET /api/v1/jobs/{job}/result":                              {path: "/api/v1/jobs/" + world.JobID + "/result"},
	"GET /api/v1/backup":                                         {want: []int{http.StatusServiceUnavailable}},
	"POST /api/v1/restore":                                       {body: "HADIRBK1", media: "application/octet-stream", want: []int{http.StatusConflict}},
	"POST /api/v1/export/reset":                                  {body: `{"target":"x"}`, want: []int{http.StatusNotFound}},
	"POST /api/v1/export/retry":                                  {body: `{"target":"x"}`, want: []int{http.StatusNotFound}},
	"POST /api/v1/webhooks/skip":                                 {body: skipBody, want: []int{http.StatusNotFound}},
	"POST /api/v1/export/verify":                                 {body: `{"target":"x"}`, want: []int{http.StatusNotFound}},
	"POST /api/v1/demo/{node}/{act:kill|freeze|thaw|start|stop}": {path: "/api/v1/demo/n2/kill"},
	"GET /":                    {want: []int{http.StatusSeeOther}},
	"GET /today":               {shows: `datetime="{at}"`},
	"GET /dashboard":           {shows: `datetime="{at}"`},
	"GET /dashboard/board":     {shows: `datetime="{at}"`},
	"GET /groups":              {shows: `href="/groups/{group}"`, noOwn: true},
	"GET /groups/list":         {shows: `href="/groups/{group}"`, noOwn: true},
	"GET /groups/{id}":         {path: "/groups/{group}", noOwn: true},
	"GET /groups/{id}/members": {path: "/groups/{group}/members", noOwn: true},
	"GET /wall/counts":         {shows: "X-{group}", noOwn: true},
	"POST /wall":               {body: "code=123456", media: world.FormMedia, want: []int{http.StatusUnauthorized}},
	"POST /check-in":           {body: "type=out&key=" + world.Key1, media: world.FormMedia},
	"POST /sign-in": {
		body: "login=ani@sekolah.test&password=rahasia", media: world.FormMedia, want: []int{http.StatusSeeOther},
	},
	"POST /sign-out":                     {media: world.FormMedia, want: []int{http.StatusSeeOther}},
	"POST /admin/servers/add":            button("", "current_password="+world.TestPassword),
	"POST /admin/servers/cancel":         {media: world.FormMedia, want: []int{http.StatusSeeOther}},
	"GET /admin/servers/{server}/remove": {path: "/admin/servers/n3-cc/remove"},
	"POST /admin/servers/find": {
		body: "address=10.0.0.3", media: world.FormMedia, want: []int{http.StatusSeeOther},
	},
	"POST /admin/servers/{server}/remove": {
		path: "/admin/servers/n3-cc/remove", media: world.FormMedia, want: []int{http.StatusSeeOther},
	},

	"POST /cluster/transfer": {media: world.FormMedia, want: []int{http.StatusSeeOther}},
	"POST /cluster/demo":     {body: "node=n2&act=kill", media: world.FormMedia, want: []int{http.StatusSeeOther}},
	"GET /assets/{name}":     {path: "/assets/icon.0.svg"},

	"GET /check-in":                    {shows: `datetime="{at}"`},
	"POST /admin/letterhead":           button("", "place=Cibadak"),
	"POST /admin/checklist":            button("", "aside=cards"),
	"POST /admin/not-taken":            button("", "school=yes&first=2026-11-20&last=2026-11-20"),
	"POST /admin/checklist/gate":       button("", "gate=no"),
	"POST /admin/params/guardian-keys": button("", "guardian_keys=no"),
	"POST /admin/params/wider-rights":  button("", "wider_rights=no"),
	"POST /admin/checklist/staff":      button("", "staff_attendance=no"),

	"GET /admin/cards/{id}/print":          {path: world.PrintPage},
	"POST /admin/cards/{id}/print":         button(world.PrintPage, ""),
	"POST /admin/cards/{id}/print/replace": button(world.PrintPage+"/replace?user_id=3", ""),
	"POST /admin/cards/print":              button("", ""),
	"POST /admin/links":                    button("", ""),
	"POST /admin/groups/handover":          button("", "head.2=2"),
	"GET /people/{id}/card":                {path: "/people/{user}/card", noOwn: true},
	"POST /people/{id}/card":               button("/people/{user}/card", ""),
	"POST /people/{id}/password":           {path: "/people/{user}/password", media: world.FormMedia, noOwn: true},
	"POST /admin/barcodes":                 button("", "admit=true"),
	"GET /kiosk/assets/{name}":             {path: "/kiosk/assets/app.0.js", want: []int{http.StatusNotFound}},

	"POST /admin/gateway": button("", world.GatewayForm),
	"POST /admin/gateway/arrived": {
		body: "arrived=yes&shape=0", media: world.FormMedia, want: []int{http.StatusConflict},
	},
	"POST /admin/gateway/delete": button("", "delete=gateway"),
	"POST /admin/gateway/trial": {
		body: "phone=081234567890", media: world.FormMedia, want: []int{http.StatusConflict},
	},
	"GET /api/v1/gateway":        {want: []int{http.StatusNotFound}},
	"PUT /api/v1/gateway":        {body: `{"url":"http://127.0.0.1:1/?to={phone}&text={text}"}`},
	"POST /api/v1/gateway/trial": {body: `{"phone":"081234567890"}`, want: []int{http.StatusConflict}},

	"GET /api/v1/notices":          {shows: `"user_id":{user},`, noOwn: true},
	"GET /api/v1/notices/pupils":   {shows: `"user_id":{user},`, noOwn: true},
	"POST /api/v1/notices/send":    {body: `{"ids":[{user}]}`, noOwn: true},
	"POST /api/v1/notices/discard": {body: `{"ids":[{user}]}`, noOwn: true},
	"POST /api/v1/notices/answer":  {body: `{"user_id":{user},"date":"2026-11-23","act":"told"}`, noOwn: true},
	"GET /desk/messages":           {shows: `id="notice-{user}"`, noOwn: true},
	"POST /desk/messages/send":     button("", "ids={user}"),
	"POST /people/{id}/messages": button("/people/{user}/messages",
		"act=told&session=1&back=/desk&date="+world.Monday),
	"POST /desk/messages/discard": button("", "ids={user}"),

	"GET /api/v1/users/{id}/guardian-link":  {path: world.LinkPath, noOwn: true, want: []int{http.StatusNotFound}},
	"POST /api/v1/users/{id}/guardian-link": {path: world.LinkPath, noOwn: true},
	"DELETE /api/v1/users/{id}/guardian-link/lock": {
		path: world.LinkPath + "/lock", noOwn: true, want: []int{http.StatusNotFound},
	},

	"GET /groups/{id}/links":                         {path: "/groups/{group}/links", noOwn: true},
	"POST /groups/{id}/links":                        button("/groups/{group}/links", ""),
	"POST /groups/{id}/links/replace":                button("/groups/{group}/links/replace?user_id={user}", ""),
	"GET /groups/{id}/links/replace-all":             {path: "/groups/{group}/links/replace-all", noOwn: true},
	"POST /groups/{id}/links/replace-all":            button("/groups/{group}/links/replace-all", ""),
	"GET /admin/cards/{id}/print/replace-all":        {path: world.PrintPage + "/replace-all"},
	"POST /admin/cards/{id}/print/replace-all":       button(world.PrintPage+"/replace-all", ""),
	"POST /api/v1/groups/{id}/printed-cards/replace": {path: "/api/v1/groups/1/printed-cards/replace"},
	"POST /api/v1/groups/{id}/guardian-links/replace": {
		path: "/api/v1/groups/{group}/guardian-links/replace", noOwn: true,
	},
	"POST /groups/{id}/links/unlock": {
		path: "/groups/{group}/links/unlock", body: "user_id={user}", media: world.FormMedia, noOwn: true,
		want: []int{http.StatusSeeOther, http.StatusNotFound}, // only Ani has a link
	},

	"GET /family": {path: "/family?k=" + world.AnisLink.Code(), want: []int{http.StatusSeeOther}},
	"POST /family": {
		body: "digits=7890&k=" + world.AnisLink.Code(), media: world.FormMedia, want: []int{http.StatusSeeOther},
	},
	"GET /family/{id}": {path: "/family/{user}"},
	"POST /family/ask": {body: "phone=081234567890", media: world.FormMedia, want: []int{http.StatusConflict}},
	"GET /family/key":  {want: []int{http.StatusNotFound, http.StatusSeeOther, http.StatusTooManyRequests}},
	"POST /family/key": {body: "k=1-a", media: world.FormMedia, want: []int{http.StatusNotFound, http.StatusSeeOther}},

	"POST /family/sign-out":   {media: world.FormMedia, want: []int{http.StatusSeeOther}},
	"GET /family/{id}/report": {path: "/family/{user}/report"},
	"POST /family/{id}/report": {
		path: "/family/{user}/report", body: world.Tiles("sick", world.Monday), media: world.FormMedia,
		want: []int{http.StatusSeeOther},
	},
	"POST /family/{id}/arrivals": {
		path: "/family/{user}/arrivals", body: "arrivals=stop", media: world.FormMedia,
		want: []int{http.StatusSeeOther},
	},
	"POST /family/{id}/withdraw": {
		path: "/family/{user}/withdraw", body: "delete=none", media: world.FormMedia,
		want: []int{http.StatusBadRequest},
	},

	"GET /guide/{page}":               {path: "/guide/cards"},
	"GET /guide/images/{lang}/{name}": {path: "/guide/images/id/kiosk.png"},

	"GET /api/v1/days": {shows: `"user_id":{user},`, noOwn: true},
	"DELETE /api/v1/schedules/{id}/versions/{since}": {path: "/api/v1/schedules/2/versions/1970-01-02"},
	"POST /api/v1/schedules": {
		body: `{"name":"A",` + world.WeekFrom(world.Monday, world.UsualDay) + `}`,
	},
	"GET /api/v1/schedules/{id}":              {path: "/api/v1/schedules/2"},
	"PATCH /api/v1/schedules/{id}":            {path: "/api/v1/schedules/2", body: `{}`},
	"DELETE /api/v1/schedules/{id}":           {path: "/api/v1/schedules/2"},
	"POST /api/v1/assignments":                {body: `{"to":"site","schedule_id":1,"since":"2026-11-23"}`},
	"GET /api/v1/assignments/{id}":            {path: "/api/v1/assignments/1"},
	"PATCH /api/v1/assignments/{id}":          {path: "/api/v1/assignments/1", body: `{}`},
	"DELETE /api/v1/assignments/{id}":         {path: "/api/v1/assignments/1"},
	"POST /api/v1/special-days":               {body: `{"name":"A","first":"2026-11-23","kind":"off"}`},
	"GET /api/v1/special-days/{id}":           {path: "/api/v1/special-days/1"},
	"GET /api/v1/special-days/{id}/own-hours": {path: "/api/v1/special-days/1/own-hours"},
	"PATCH /api/v1/settings":                  {body: `{"counts_from":"always"}`},
	"PATCH /api/v1/special-days/{id}":         {path: "/api/v1/special-days/1", body: `{}`},
	"DELETE /api/v1/special-days/{id}":        {path: "/api/v1/special-days/1"},
	"GET /api/v1/notes":                       {shows: `"user_id":{user},`},
	"POST /api/v1/notes":                      {body: `{"user_id":{user},"first":"2026-11-23","code":"sick"}`},
	"GET /api/v1/notes/{id}":                  {path: "/api/v1/notes/{user}"},
	"PATCH /api/v1/notes/{id}":                {path: "/api/v1/notes/{user}", body: `{"state":"withdrawn"}`},
	"DELETE /api/v1/notes/{id}":               {path: "/api/v1/notes/{user}"},
	"GET /api/v1/corrections":                 {shows: `"user_id":{user},`},
	"POST /api/v1/corrections":                {body: `{"user_id":{user},"date":"2026-11-23","reason":"x"}`, noOwn: true},
	"GET /api/v1/corrections/{id}":            {path: "/api/v1/corrections/{user}"},
	"PATCH /api/v1/corrections/{id}":          {path: "/api/v1/corrections/{user}", body: `{}`, noOwn: true},
	"DELETE /api/v1/corrections/{id}":         {path: "/api/v1/corrections/{user}", noOwn: true},

	"GET /api/v1/earlier-totals": {shows: `"user_id":{user},`},
	"POST /api/v1/earlier-totals": { // The day counts already.
		body: `{"user_id":{user},"last":"2026-11-23"}`, noOwn: true, want: []int{http.StatusBadRequest},
	},
	"GET /api/v1/earlier-totals/{id}":    {path: "/api/v1/earlier-totals/{user}"},
	"PATCH /api/v1/earlier-totals/{id}":  {path: "/api/v1/earlier-totals/{user}", body: `{}`, noOwn: true},
	"DELETE /api/v1/earlier-totals/{id}": {path: "/api/v1/earlier-totals/{user}", noOwn: true},

	"GET /recap/{id}/earlier-totals":         {path: "/recap/{group}/earlier-totals", noOwn: true},
	"POST /recap/{id}/earlier-totals":        button("/recap/{group}/earlier-totals", ""),
	"POST /recap/{id}/earlier-totals/delete": button("/recap/{group}/earlier-totals/delete", ""),

	"POST /api/v1/duties":        {body: `{"user_id":2,"kind":"principal","first":"2026-11-23"}`},
	"GET /api/v1/duties/{id}":    {path: "/api/v1/duties/1"},
	"PATCH /api/v1/duties/{id}":  {path: "/api/v1/duties/1", body: `{}`},
	"POST /api/v1/places":        {body: world.Campus},
	"GET /api/v1/places/{id}":    {path: "/api/v1/places/1"},
	"PATCH /api/v1/places/{id}":  {path: "/api/v1/places/1", body: `{}`},
	"DELETE /api/v1/places/{id}": {path: "/api/v1/places/1"},
	"DELETE /api/v1/duties/{id}": {path: "/api/v1/duties/1"},
	"GET /api/v1/lessons":        {shows: `"group_id":{group},`, noOwn: true},
	"POST /api/v1/lessons": {
		body: world.LessonBody(`"group_id":{group},"teacher_id":{teacher},"state":"cancelled"`), noOwn: true,
	},
	"GET /api/v1/lessons/{id}":    {path: "/api/v1/lessons/{group}", noOwn: true},
	"PATCH /api/v1/lessons/{id}":  {path: "/api/v1/lessons/{group}", body: `{}`, noOwn: true},
	"DELETE /api/v1/lessons/{id}": {path: "/api/v1/lessons/{group}", noOwn: true},
	"PUT /api/v1/bells":           {body: world.UsualBells},

	"POST /admin/bells":            button("", "bell_start=07:00&bell_minutes=40&bell_count=8&pick.0=on"),
	"POST /admin/bells/periods":    button("", "periods.0=1+07:00-07:40"),
	"POST /account/nickname":       button("", "nickname=Bu+Dewi"),
	"POST /admin/people/selection": {body: "do=move&pick.3=on", media: world.FormMedia},
	"POST /admin/people/leavers":   {body: "pick.3=on&last_day=2099-07-12", media: world.FormMedia},
	"POST /admin/people/returns":   {body: "pick.3=on&since=2099-07-12", media: world.FormMedia},
	"POST /admin/people/removal":   {body: "pick.99=on", media: world.FormMedia},
	"POST /admin/people/move":      {body: "class=2&pick.3=on&first_day=2099-07-12", media: world.FormMedia},

	"POST /api/v1/users/{id}/remove": {path: "/api/v1/users/{user}/remove", want: []int{http.StatusConflict}},

	"POST /admin/bells/teachers": button("", "non_teaching=false&pick.2=on"),
	"POST /admin/bells/delete":   button("", "delete=bells"),
	"GET /lessons/new":           {path: "/lessons/new?group_id=2"},
	"POST /lessons/new":          button("/lessons/new?group_id=2", cancelledLesson),
	"GET /lessons/{id}":          {path: "/lessons/{group}", noOwn: true},
	"POST /lessons/{id}":         {path: "/lessons/{group}", body: "all=1", media: world.FormMedia, noOwn: true},
	"POST /lessons/{id}/delete":  button("/lessons/{group}/delete", "delete=1&date="+world.Monday),

	// The matrix has no club, so the form of a meeting leads to that of a lesson.
	"GET /meetings/new":  {path: "/meetings/new?group_id=2&date=" + world.Monday, want: []int{http.StatusSeeOther}},
	"POST /meetings/new": button("/meetings/new?group_id=2", cancelledLesson),
	"GET /meetings/{id}": {path: "/meetings/{group}", noOwn: true, want: []int{http.StatusSeeOther}},
	"POST /meetings/{id}": { // Only a permitted caller is told what the form lacks.
		path: "/meetings/{group}", body: "seq=1", media: world.FormMedia, noOwn: true,
		want: []int{http.StatusBadRequest},
	},
	"POST /meetings/{id}/delete": button("/meetings/{group}/delete", "delete=1&group_id={group}&date="+world.Monday),
	"GET /groups/{id}/meetings":  {path: "/groups/{group}/meetings", noOwn: true},

	"GET /teaching/journal": {path: "/teaching/journal?group_id={group}", noOwn: true},

	"GET /api/v1/roll-calls":      {shows: `"group_id":{group},`, noOwn: true},
	"GET /api/v1/roll-calls/{id}": {path: "/api/v1/roll-calls/{group}", noOwn: true},
	"POST /api/v1/roll-calls": { // The matrix has no school day; only a permitted caller is told that.
		body: `{"group_id":{group},"date":"2026-11-23","missing":[]}`, noOwn: true, want: []int{http.StatusBadRequest},
	},

	"GET /api/v1/at-risk":        {path: "/api/v1/at-risk?all=true", shows: `"user_id":{user},`, noOwn: true},
	"GET /api/v1/weeks":          {path: "/api/v1/weeks", shows: `"group_id":{group},`, noOwn: true},
	"PUT /api/v1/at-risk/limits": {body: world.LowLimits},
	"GET /at-risk":               {path: "/at-risk?all=true", shows: `id="pupil-{user}"`, noOwn: true},
	"GET /weeks":                 {shows: `<option value="{group}"`, noOwn: true},
	"GET /pupils":                {path: "/pupils?q={name}", shows: `id="pupil-{user}"`, noOwn: true},
	"GET /at-risk/excel":         {counts: true},
	"GET /people/{id}/summons":   {path: "/people/{user}/summons", noOwn: true},
	"POST /admin/limits": button("",
		"absent_days=1&missed_percent=1&streak_days=1&late_days=1&trend_points=1"),

	"GET /api/v1/timesheets": {path: "/api/v1/timesheets?user_id={user}"},
	"GET /timesheets":        {path: "/timesheets?user_id={user}"},
	"GET /admin/calendar":    {want: []int{http.StatusSeeOther}},
	"GET /admin/hours/own":   {path: "/admin/hours/own?group_id=1"},
	"POST /admin/hours/own":  button("/admin/hours/own?group_id=1", "usual_from=2099-07-12"),

	"GET /api/v1/guardians":         {shows: `"user_id":{user},`, noOwn: true},
	"POST /api/v1/guardians":        {body: `{"user_id":{user},"name":"A"}`, noOwn: true},
	"GET /api/v1/guardians/{id}":    {path: "/api/v1/guardians/{user}", noOwn: true},
	"PATCH /api/v1/guardians/{id}":  {path: "/api/v1/guardians/{user}", body: `{}`, noOwn: true},
	"DELETE /api/v1/guardians/{id}": {path: "/api/v1/guardians/{user}", noOwn: true},

	"GET /groups/{id}/guardians":         {path: "/groups/{group}/guardians", noOwn: true},
	"GET /people/{id}/guardians":         {path: "/people/{user}/guardians", noOwn: true},
	"POST /people/{id}/guardians":        button("/people/{user}/guardians", "relation=mother&name=A"),
	"POST /people/{id}/guardians/delete": button("/people/{user}/guardians/delete", "delete={user}"),

	"POST /admin/home": button("", "way=closed"),
	"POST /admin/home/address": {
		body: "public_address=a.example", media: world.FormMedia, want: []int{http.StatusConflict},
	},
	"POST /admin/address":        button("", "method=http&domain=a.sch.id"),
	"POST /admin/address/delete": button("", "delete=domain"),

	"GET /api/v1/recap":               {shows: `"user_id":{user},`, noOwn: true},
	"GET /recap":                      {path: "/recap?all=true", shows: `href="/people/{user}/days`, noOwn: true},
	"GET /recap/absentees":            {counts: true},
	"GET /recap/absentees/excel":      {counts: true},
	"GET /recap/summary":              {counts: true},
	"GET /recap/summary/excel":        {counts: true},
	"GET /recap/notes":                {path: "/recap/notes?group_id={group}", noOwn: true},
	"GET /people/{id}/semester":       {path: "/people/{user}/semester", noOwn: true},
	"GET /people/{id}/semester/excel": {path: "/people/{user}/semester/excel", noOwn: true},

	"POST /api/v1/closings": {body: `{"month":"2026-10"}`, want: []int{http.StatusConflict}},
	"POST /recap": {
		path: "/recap?month=2026-10&group_id=1", media: world.FormMedia, body: "reason=x",
		want: []int{http.StatusConflict},
	},

	"GET /month-end/{month}":        {path: "/month-end/2026-11"},
	"GET /month-end/{month}/sheets": {path: "/month-end/2026-10/sheets", want: []int{http.StatusSeeOther}},
	"GET /month-end/{month}/excel":  {path: "/month-end/2026-10/excel", want: []int{http.StatusNotFound}},
	"POST /month-end/{month}": {
		path: "/month-end/2026-10", media: world.FormMedia, want: []int{http.StatusConflict},
	},

	"GET /groups/{id}/stand-in":         {path: "/groups/1/stand-in"},
	"POST /groups/{id}/stand-in":        button("/groups/2/stand-in", "user_id=2&first=2026-11-23&last=2026-11-23"),
	"POST /groups/{id}/stand-in/delete": button("/groups/1/stand-in/delete", "delete=1"),
	"POST /groups/{id}/stand-in/rights": button("/groups/1/stand-in/rights", "duty=2&runs_class=on"),

	// The matrix has a day off, whose message lists no classes. day_message_test.go checks which classes a caller gets.
	"GET /dashboard/share":         {counts: true, noOwn: true},
	"GET /dashboard/share/sheet":   {counts: true, noOwn: true},
	"GET /groups/{id}/share":       {path: "/groups/{group}/share", noOwn: true},
	"GET /groups/{id}/share/sheet": {path: "/groups/{group}/share/sheet", noOwn: true},

	"GET /groups/{id}/board":      {path: "/groups/{group}/board", noOwn: true},
	"GET /groups/{id}/roll-call":  {path: "/groups/{group}/roll-call", noOwn: true},
	"GET /groups/{id}/class-list": {path: "/groups/{group}/class-list", noOwn: true},
	"GET /groups/{id}/practice":   {path: "/groups/{group}/practice", noOwn: true},
	"POST /groups/{id}/practice": {
		path: "/groups/{group}/practice", body: "all=1", media: world.FormMedia, noOwn: true,
	},
	"POST /groups/{id}/roll-call": { // The matrix has no school day; only a permitted caller is told that.
		path: "/groups/{group}/roll-call", body: "was.3=&session=1&date=" + world.Monday, media: world.FormMedia,
		noOwn: true,
		want:  []int{http.StatusBadRequest},
	},
	"POST /groups/{id}/arrivals": {
		path: "/groups/{group}/arrivals", body: "user_id=3&date=" + world.Monday, media: world.FormMedia, noOwn: true,
		want: []int{http.StatusBadRequest},
	},
	"POST /notes/{id}":        {path: "/notes/{user}", body: "state=withdrawn&seq=999", media: world.FormMedia},
	"POST /people/{id}/notes": button("/people/{user}/notes", "code=sick&first="+world.Monday),
	"POST /people/{id}/check-in": {
		path: "/people/{user}/check-in", body: "type=out&date=" + world.Monday, media: world.FormMedia,
	},
	"GET /people/{id}/days/{date}":              {path: personDay},
	"GET /people/{id}/days/{date}/slip":         {path: personDay + "/slip"},
	"GET /people/{id}/days/{date}/slip/sheet":   {path: personDay + "/slip/sheet"},
	"POST /people/{id}/days/{date}/arrival":     button(personDay+"/arrival", "then=back"),
	"POST /people/{id}/days/{date}/slip":        button(personDay+"/slip", "text=x"),
	"POST /people/{id}/days/{date}/notes":       button(personDay+"/notes", world.Tiles("sick", world.Monday)),
	"POST /people/{id}/days/{date}/corrections": button(personDay+"/corrections", "reason=x"),
	"POST /history":                             button("", world.Tiles("sick", world.Monday)),
	"POST /desk/hours": { // a day off
		body:  "name=A&session=1&start=07:00&tolerance=5&absent_from=08:00&end=12:00&date=" + world.Monday,
		media: world.FormMedia, want: []int{http.StatusBadRequest},
	},
	"POST /desk/hours/delete":   button("", "delete=1"),
	"POST /admin/duties":        button("", "user_id=2&kind=principal&first="+world.Monday),
	"POST /admin/places":        button("", "name=Kampus&radius_m=100&corners=-6.2,106.8"),
	"POST /admin/places/delete": button("", "delete=1"),
	"POST /admin/aside":         button("", "aside=kiosk"),
	"POST /admin/new-rules":     button("", ""),
	"POST /admin/first-day":     button("", "counts_from="+world.Tuesday),
	"POST /admin/leavers":       button("", ""),
	"POST /admin/duties/fill":   button("", "teacher.principal=2&first.principal="+world.Monday),
	"POST /admin/duties/end":    button("", "end=1"),
	"POST /admin/duties/delete": button("", "delete=1"),
	// The school has no second principal.
	"POST /admin/duties/vice": {media: world.FormMedia, body: "id=1", want: []int{409}},

	"POST /admin/clock": button("", "now=2026-11-23T07:00&confirmed=yes"),
	// No check-in has a time in the span, and no time correction is proposed.
	"POST /admin/clock/suggest": {
		media: world.FormMedia, body: "dated_from=2026-11-20T07:00&dated_until=2026-11-20T08:00", want: []int{400},
	},
	"POST /admin/clock/leave": {media: world.FormMedia, body: "offer=1", want: []int{409}},
	"POST /admin/clock/shift": {media: world.FormMedia, body: "offer=1&really=2026-11-20T07:00", want: []int{409}},
	"POST /admin/clock/count": {media: world.FormMedia, body: "offer=1&really=2026-11-20T07:00", want: []int{409}},

	"POST /admin/restored/done":     button("", ""),
	"POST /admin/restored":          button("", ""),
	"POST /admin/backups/now":       button("", ""),
	"POST /admin/backups/folder":    button("", "node=n1&dir=/mnt/usb"),
	"POST /admin/backups/file":      button("", "node=n1&file="+world.BackupName),
	"POST /admin/address/authority": button("", "version=7&current_password="+world.TestPassword),
	"POST /admin/backups/sheet":     button("", "current_password="+world.TestPassword),

	"POST /gate":               {body: "code=123456", media: world.FormMedia, want: []int{http.StatusUnauthorized}},
	"POST /kiosk":              {body: "code=123456", media: world.FormMedia, want: []int{http.StatusUnauthorized}},
	"POST /kiosk/cards":        {body: `{"type":"in","card":"7"}`},
	"POST /kiosk/reader":       {body: "card=7", media: world.FormMedia, want: []int{http.StatusBadRequest}},
	"POST /admin/cards/reader": {body: "card=7", media: world.FormMedia, want: []int{http.StatusBadRequest}},
	"GET /admin/cards/{id}":    {path: "/admin/cards/1"},
	"POST /admin/cards/{id}":   button("/admin/cards/1?user_id=3", "card=7"),
	"GET /desk/cards/{id}":     {path: "/desk/cards/1", want: []int{http.StatusNotFound}},
	"POST /desk/cards/{id}":    {path: "/desk/cards/1", body: "user_id=3", media: world.FormMedia, want: []int{http.StatusNotFound}},

	"GET /admin/machines":               {want: []int{http.StatusSeeOther}},
	"POST /admin/machines":              button("", "name=Lobi&serial=A1"),
	"GET /admin/machines/{id}":          {path: "/admin/machines/1", want: []int{http.StatusNotFound}},
	"POST /admin/machines/{id}":         {path: "/admin/machines/1", body: "decision=accept", media: world.FormMedia, want: []int{http.StatusNotFound}},
	"POST /api/v1/machines/{id}/bundle": {path: "/api/v1/machines/1/bundle", body: `{"decision":"accept"}`, want: []int{http.StatusNotFound}},

	"POST /admin/machines/{id}/files": noMachine("/admin/machines/1/files", world.OnlyFile(usbLine),
		world.UploadMedia),
	"POST /api/v1/machines/{id}/files": noMachine("/api/v1/machines/1/files", usbLine, "text/csv"),
	"GET /admin/machine-files/{job}":   noMachine("/admin/machine-files/"+world.JobID, "", ""),
	"POST /admin/machine-files/{job}":  noMachine("/admin/machine-files/"+world.JobID, "apply=on", world.FormMedia),

	"POST /admin/machines/{id}/address": noMachine("/admin/machines/1/address", "address=10.0.0.1",
		world.FormMedia),
	"POST /admin/machines/{id}/read-again":  noMachine("/admin/machines/1/read-again", "address=", world.FormMedia),
	"PUT /api/v1/machines/{id}/address":     noMachine("/api/v1/machines/1/address", `{"address":"10.0.0.1"}`, ""),
	"POST /api/v1/machines/{id}/read-again": noMachine("/api/v1/machines/1/read-again", "", ""),

	"GET /doubts":                      {shows: `>{name}</strong>`},
	"GET /doubts/list":                 {shows: `>{name}</strong>`},
	"GET /records":                     {shows: `datetime="{at}"`},
	"GET /records/rows":                {shows: `datetime="{at}"`},
	"GET /dashboard/changed":           {counts: true},
	"GET /records/totals":              {counts: true},
	"GET /reviews":                     {shows: `datetime="{at}"`},
	"POST /reviews":                    {body: "seqs={record}&decision=reject", media: world.FormMedia, want: []int{http.StatusSeeOther}},
	"POST /reviews/{seq}":              {path: "/reviews/{record}", body: "key=" + world.Key1 + "&decision=reject&note=no", media: world.FormMedia, want: []int{http.StatusSeeOther}},
	"GET /online":                      {shows: `>{name}</`},
	"GET /online/list":                 {shows: `>{name}</`},
	"POST /admin/people":               {body: "name=Dewi&email=dewi@sekolah.test&role=student", media: world.FormMedia, want: []int{http.StatusSeeOther}},
	"GET /admin/people/{id}":           {path: "/admin/people/{user}"},
	"POST /admin/people/{id}":          {path: "/admin/people/{user}", body: "name=Dewi&email=dewi@sekolah.test&role=student", media: world.FormMedia, want: []int{http.StatusSeeOther}},
	"POST /admin/people/{id}/sessions": {path: "/admin/people/{user}/sessions", media: world.FormMedia, want: []int{http.StatusSeeOther}},
	"POST /admin/people/{id}/erase":    {path: "/admin/people/{user}/erase", body: "confirmed=on", media: world.FormMedia, want: []int{http.StatusConflict}},
	"POST /admin/people/{id}/active":   {path: "/admin/people/{user}/active", body: "active=true", media: world.FormMedia, want: []int{http.StatusSeeOther}},
	"POST /admin/people/{id}/class":    {path: "/admin/people/3/class", body: "class=2&on=2099-07-12", media: world.FormMedia, want: []int{http.StatusSeeOther}},
	"POST /admin/schedule": {
		body: world.WeekForm, media: world.FormMedia, want: []int{http.StatusSeeOther},
	},
	"POST /admin/schedule/{id}/delete": {path: "/admin/schedule/1/delete", body: "delete=1970-01-02", media: world.FormMedia, want: []int{http.StatusConflict}},
	"POST /admin/calendar":             {body: "name=A&first=2026-12-25", media: world.FormMedia, want: []int{http.StatusSeeOther}},
	"POST /admin/calendar/delete":      {body: "delete=1", media: world.FormMedia, want: []int{http.StatusSeeOther}},
	"POST /admin/calendar/preview":     {body: world.CalendarUpload(world.Holidays), media: world.UploadMedia},
	"POST /admin/calendar/import":      {media: world.FormMedia, want: []int{http.StatusSeeOther}},
	"POST /admin/promotion":            {body: "to.1=2&on=2099-07-12", media: world.FormMedia, want: []int{http.StatusSeeOther}},
	"POST /admin/promotion/strays":     {body: "pick.3=on", media: world.FormMedia, want: []int{http.StatusSeeOther}},
	"POST /admin/promotion/undo":       {body: "pick.1=on", media: world.FormMedia, want: []int{http.StatusConflict}},
	"POST /admin/people/import":        {body: world.Upload("name,email,role\nDewi,dewi@sekolah.test,student\n"), media: world.UploadMedia, want: []int{http.StatusSeeOther}},
	"GET /n/{node}/api/v1/cluster":     {path: "/n/n1/api/v1/cluster"},
	"GET /admin/imports/{job}":         {path: "/admin/imports/" + world.JobID, want: []int{http.StatusNotFound}},
	"POST /admin/imports/{job}":        {path: "/admin/imports/" + world.JobID, media: world.FormMedia, want: []int{http.StatusNotFound}},
	"GET /admin/imports/{job}/slips": {
		path: "/admin/imports/" + world.JobID + "/slips", want: []int{http.StatusNotFound},
	},
	"POST /admin/groups":      {body: "name=X-3&kind=class", media: world.FormMedia, want: []int{http.StatusSeeOther}},
	"GET /admin/groups/{id}":  {path: "/admin/groups/1"},
	"POST /admin/groups/{id}": {path: "/admin/groups/1", body: "name=X-3&kind=class", media: world.FormMedia, want: []int{http.StatusSeeOther}},
	"POST /admin/groups/{id}/handover": {
		path: "/admin/groups/1/handover", body: "as=teacher&pick.2=on&handover=2026-11-23", media: world.FormMedia,
		want: []int{http.StatusSeeOther},
	},
	"POST /admin/groups/{id}/leave": {path: "/admin/groups/1/leave", body: "as=member&pick.3=on", media: world.FormMedia, want: []int{http.StatusSeeOther}},
	"POST /admin/params":            {body: world.ParamsForm, media: world.FormMedia, want: []int{http.StatusConflict}}, // without the version of a page
	"POST /admin/queue/act":         {body: "act=retry_all", media: world.FormMedia, want: []int{http.StatusSeeOther}},
	"POST /admin/queue/parked": {
		body: "target=x&all=yes", media: world.FormMedia, want: []int{http.StatusNotFound},
	},
	"POST /admin/queue/skip":         {body: "hook=x&seq=1", media: world.FormMedia, want: []int{http.StatusNotFound}},
	"POST /admin/export/act":         {body: "target=x&act=verify", media: world.FormMedia, want: []int{http.StatusNotFound}},
	"POST /admin/tokens":             {body: "name=gate", media: world.FormMedia},
	"POST /admin/tokens/{id}/revoke": {path: "/admin/tokens/1/revoke", media: world.FormMedia, want: []int{http.StatusSeeOther}},

	"POST /desk/hours/close":           button("", "closure=A&date="+world.Monday),
	"GET /admin/calendar/entries/{id}": {path: "/admin/calendar/entries/1"},
	"POST /admin/calendar/entries/{id}": { // without the version of a page
		path: "/admin/calendar/entries/1", body: "name=A&first=2026-12-25", media: world.FormMedia,
		want: []int{http.StatusConflict},
	},
	"POST /admin/groups/{id}/delete": { // The class has pupils.
		path: "/admin/groups/1/delete", media: world.FormMedia, want: []int{http.StatusConflict},
	},
	"POST /admin/groups/{id}/join": {
		path: "/admin/groups/1/join", body: "as=member&who=citra@sekolah.test&others.5=stay", media: world.FormMedia,
		want: []int{http.StatusSeeOther},
	},
}

// matrix is a world in which each person has checked in once, at a different time, and offline so
// that there are reviews.
type matrix struct {
	*world.World
	record, key, at map[int]string
	roll            map[int]string // by group
}

func newMatrix(t *testing.T) *matrix {
	t.Helper()
	w := world.New(t, withJob, world.WithOwnHTTPS)
	m := &matrix{World: w, record: make(map[int]string), key: make(map[int]string), at: make(map[int]string)}
	// Sign tokens here: a sign-in hashes a password, and many cells need a new world.
	var signIns []attendance.Body
	for user := range world.Emails {
		signIns = append(signIns, attendance.ListSignIn{
			UserID: uint64(user), ID: 1, Issued: attendance.DayMillis, Expires: attendance.MaxMillis,
		})
		m.Token[user] = world.SignToken(bytes.Repeat([]byte{7}, 32), uint64(user), 0, 0, m.Clock.Now().Add(time.Hour))
	}
	m.Node.SetUpAll(t, signIns...)
	for _, user := range []int{world.DeviceID, world.GroupDeviceID} {
		m.Token[user] = fmt.Sprint("hd1.", user)
		hash := sha256.Sum256([]byte(m.Token[user]))
		m.Node.SetUp(t, attendance.PutToken{Name: "gate", Hash: hash[:]})
	}
	for user, groups := range map[int][]uint64{world.DisplayID: nil, world.GroupDisplayID: {1}} {
		m.Token[user] = fmt.Sprint("hd1.", user)
		hash := sha256.Sum256([]byte(m.Token[user]))
		m.Node.SetUp(t, attendance.PutToken{Name: "hall", Hash: hash[:], Groups: groups, Scope: attendance.DisplayScope})
	}
	m.PairKiosk()
	m.PairAs(world.GateID, attendance.GateScope)
	m.NewAPIToken()
	for _, user := range []int{world.AdminID, world.TeacherID, world.AniID, world.BudiID, world.CitraID} {
		m.Clock.Advance(time.Second)
		m.key[user] = fmt.Sprintf("01930000-0000-7000-8000-0000000001%02d", user)
		r := m.CheckInAtLevel5(user, m.key[user], `{"type":"in","offline":true,"client_time":"2026-01-05T06:58:13.902+07:00"}`)
		m.Want(r, http.StatusCreated, "")
		m.record[user], m.at[user] = fmt.Sprint(r.At("attendance.id")), fmt.Sprint(r.At("attendance.timestamp"))
	}
	for _, user := range []int{world.AniID, world.CitraID} {
		for _, device := range []int{world.DeviceID, world.GroupDeviceID} {
			m.Want(m.CheckIn(device, m.fill(deviceKey, user), fmt.Sprintf(`{"type":"in","user_id":%d}`, user)), http.StatusConflict, "")
		}
	}
	// From now on one device is limited to a group, and must not see its earlier check-ins of others.
	m.Node.SetUp(t, attendance.PutToken{TokenID: 2, Name: "gate", Groups: []uint64{1}})
	m.Node.SetUpAll(t, matrixFacts()...)
	m.roll = make(map[int]string)
	for group := 1; group <= 2; group++ {
		m.roll[group] = fmt.Sprint(m.Do(world.AdminID, "GET", fmt.Sprint("/api/v1/roll-calls/", group), "").At("seq"))
	}
	var outside []attendance.Body
	for user := range m.at { // for the page of doubts
		outside = append(outside, attendance.CheckIn{
			UserID: uint64(user), Kind: attendance.In, Location: attendance.Location{Known: true}, Place: attendance.Outside,
		})
	}
	m.Node.SetUpAll(t, outside...)
	return m
}

// matrixFacts returns facts of each kind. The ids of notes, corrections, guardians, notices and earlier totals are
// those of their users, and those of roll calls and lessons those of their groups.
func matrixFacts() (all []attendance.Body) {
	const day attendance.Day = 20_780 // monday
	dates, schedule := attendance.Dates{First: day, Last: day}, attendance.Schedule{Name: "A", Versions: []attendance.Version{{Since: 1}}}
	contents := []attendance.Content{
		schedule, schedule, attendance.Assignment{ScheduleID: 1, DayRange: day.Onwards()},
		attendance.SpecialDay{Name: "A", Dates: dates},
		attendance.Duty{UserID: world.TeacherID, Post: attendance.FrontDeskDuty, Dates: attendance.Dates{First: day - 1, Last: day - 1}},
		attendance.Duty{
			UserID: world.TeacherID, Post: attendance.StandInDuty,
			Dates: attendance.Dates{First: day - 1, Last: day - 1},
			Cover: attendance.Cover{GroupID: 2, RunsClass: true}, // It has ended, so it grants nothing.
		},
		attendance.RollCall{GroupID: 1, Day: day, Session: 1}, attendance.RollCall{GroupID: 2, Day: day, Session: 1},
		attendance.Place{Name: "A", Points: []attendance.Point{{}}, RadiusM: 100},
	}
	for group := 1; group <= 2; group++ {
		slot := attendance.Slot{
			GroupID: uint64(group), TeacherID: lessonTeacher[group], Day: day, From: 360, Until: 400,
		}
		contents = append(contents, attendance.Lesson{Slot: slot, Title: "IPA", State: attendance.LessonTask})
	}
	all = append(all, attendance.PutItem{
		Name: access.BellsItem, Value: []byte(`{"week":[[{"number":1,"from":360,"until":400}]]}`),
	})

	var retractions []attendance.Content // Each is an open item.
	for user := uint64(world.AdminID); user <= world.CitraID; user++ {
		n := attendance.Notice{Code: attendance.Absent, State: attendance.NoticeSent, Due: 1, Expires: 1}
		n.NoticeKey = attendance.NoticeKey{UserID: user, Day: day, Session: 1, About: n.Code, Phone: world.AnisPhone}
		failed := n
		failed.Retracts, failed.Code = true, 0
		failed.State = attendance.NoticeFailed
		retractions = append(retractions, failed)

		contents = append(contents, n,
			attendance.EarlierTotals{UserID: user, Dates: attendance.Dates{First: day - 326, Last: day - 300}},
			attendance.Guardian{UserID: user, Name: "A", Phone: world.AnisPhone},
			attendance.Note{UserID: user, Dates: dates, Code: attendance.Sick, State: attendance.Requested},
			attendance.Correction{UserID: user, Day: day, Session: 1, Reason: "x"})
	}
	for _, c := range append(slices.Concat(contents, retractions), world.AnisLink) {
		all = append(all, attendance.PutFact{Content: c})
	}
	parts, finish := attendance.SplitPhoto(world.CitraID, []byte("letter"))
	return slices.Concat(all, []attendance.Body{parts[0], finish}, matrixBatches(dates))
}

func (m *matrix) fill(s string, subject int) string {
	name, _, _ := strings.Cut(world.Emails[subject], "@")
	return strings.NewReplacer("{user}", fmt.Sprint(subject), "{name}", strings.ToUpper(name[:1])+name[1:], "{record}", m.record[subject],
		"{batch}", fmt.Sprint(world.CitraID+subject), "{teacher}", fmt.Sprint(lessonTeacher[world.GroupOf[subject]]),
		"{roll}", m.roll[world.GroupOf[subject]],
		"{key}", m.key[subject], "{at}", m.at[subject], "{group}", fmt.Sprint(world.GroupOf[subject])).Replace(s)
}

// request sends the request of a cell.
func (m *matrix) request(route world.RouteInfo, p probe, who, subject int) world.Reply {
	path := cmp.Or(p.path, route.Path)
	if who < 0 && who != world.ScriptID {
		path = cmp.Or(p.device, path)
	}
	var header []string
	if p.media != "" {
		header = []string{"Content-Type", p.media}
	}
	if who == guardianID {
		who, header = 0, append(header, "Cookie", stuffedCookies())
	}
	return m.Do(who, route.Method, m.fill(path, subject), m.fill(p.body, subject), header...)
}

// refused reports whether a response is the one for callers without permission.
func refused(route world.RouteInfo, kind string, r world.Reply) bool {
	if route.IsFamily() {
		return r.StatusCode == http.StatusNotFound
	}
	if kind != "guest" {
		return r.StatusCode == http.StatusForbidden
	}
	return r.StatusCode == http.StatusUnauthorized ||
		(route.Page && r.StatusCode == http.StatusSeeOther && world.LeadsToSignIn(r.Header))
}

// TestAuthorizationMatrix requests every route as every kind of caller, about the caller, a member of
// the teacher's group and another person. It compares the responses with the route table.
func TestAuthorizationMatrix(t *testing.T) {
	t.Parallel()
	shared := newMatrix(t)
	routes := shared.Routes()
	if len(routes) < 55 {
		t.Fatalf("%d routes only", len(routes))
	}
	allowed, cells := 0, 0
	for _, route := range routes {
		key := route.Method + " " + route.Path
		about := route.Subject != "nothing" && route.Subject != "self"
		p, known := probes[key]
		if !known && (about || strings.Contains(route.Path, "{")) {
			t.Errorf("%s is about %s and has no probe", key, route.Subject)
			continue
		}
		for _, column := range columns {
			if column.user == guardianID && !route.IsFamily() { // the cookie counts for nothing
				column.kind = "guest"
			}
			subjects := []subject{{noSubject, world.AniID}}
			if about {
				subjects = column.about
			}
			for _, s := range subjects {
				if s.to == own && p.noOwn {
					continue
				}
				reach := route.Reach[column.kind]
				if column.maxReach != "" && reach == "all" {
					reach = column.maxReach
				}
				if column.user == world.ScriptID && !route.AdmitsAPITokens() && (!route.IsFamily() || about) {
					reach = "none"
				}
				may := reaches(reach, s.to)
				cells++
				if may {
					allowed++
				}
				t.Run(fmt.Sprintf("%s as %s, %s", key, column.name, s.to), func(t *testing.T) {
					m := shared
					if may && route.Method != http.MethodGet {
						t.Parallel()
						m = newMatrix(t) // allowed requests change the state
					}
					m.T = t
					m.cell(route, p, column, s.user, may)
				})
			}
		}
	}
	t.Logf("authorization matrix: %d cells, %d of them allowed, over %d routes", cells, allowed, len(routes))
}

// changesAccount has the routes about a person whose command is refused if an API token names an administrator.
var changesAccount = map[string]bool{
	"DELETE /api/v1/users/{id}": true, "POST /api/v1/users/{id}/password": true,
	"DELETE /api/v1/users/{id}/sessions": true, "DELETE /api/v1/users/{id}/sessions/{session}": true,
	"POST /api/v1/users/{id}/erase": true, "POST /api/v1/users/{id}/remove": true,
}

// cell checks one cell of the matrix.
func (m *matrix) cell(route world.RouteInfo, p probe, column caller, user int, may bool) {
	m.T.Helper()
	before, actions := m.Node.Proposals(), len(m.Demo.Actions)
	r := m.request(route, p, column.user, user)
	script := column.user == world.ScriptID
	if script && may && user == world.AdminID && changesAccount[route.Method+" "+route.Path] {
		m.Want(r, http.StatusForbidden, "forbidden")
		return
	}
	if route.Subject == "people" && route.Reach[column.kind] != "none" && (!script || route.AdmitsAPITokens()) {
		// All callers get the list; its content differs.
		shows := strings.Contains(string(r.Bytes), m.fill(p.shows, user))
		if r.StatusCode != http.StatusOK || (shows != may && !p.counts) {
			m.T.Errorf("status %d, subject is in the list: %v, want %v: %s", r.StatusCode, shows, may, r.Bytes)
		}
		return
	}
	if may && route.Path == "/sw.js" && !ui.HasScripts() {
		m.Want(r, http.StatusNotFound, "not_found") // Go alone builds no service worker.
		return
	}
	if may {
		if r.StatusCode/100 != 2 && !slices.Contains(p.want, r.StatusCode) {
			m.T.Errorf("allowed request: %d: %s", r.StatusCode, r.Bytes)
		}
		return
	}
	if !refused(route, column.kind, r) {
		m.T.Errorf("forbidden request: %d: %s", r.StatusCode, r.Bytes)
	}
	if m.Node.Proposals() != before || len(m.Demo.Actions) != actions || m.Node.Transfers() != 0 {
		m.T.Error("a forbidden request had an effect")
	}
	code := "forbidden"
	if column.kind == "guest" {
		code = "unauthenticated"
	}
	if !route.Page && r.Code() != code {
		m.T.Errorf("code %q, want %q", r.Code(), code)
	}
}

func TestForgedTokenIsRejected(t *testing.T) {
	t.Parallel()
	m := newMatrix(t)
	for _, route := range m.Routes() {
		if route.Public() || route.Page {
			continue
		}
		path := m.fill(route.Path, world.AniID)
		if p := probes[route.Method+" "+route.Path]; p.path != "" {
			path = m.fill(p.path, world.AniID)
		}
		m.Want(m.Do(0, route.Method, path, "", "Authorization", "Bearer hs1.forged"), http.StatusUnauthorized, "unauthenticated")
	}
}

func TestMetricsNeedATokenOrADirectRequestFromAnAllowedAddress(t *testing.T) {
	t.Parallel()
	here := []netip.Prefix{netip.MustParsePrefix("127.0.0.0/8")}
	elsewhere := []netip.Prefix{netip.MustParsePrefix("192.0.2.0/24")}
	for name, tc := range map[string]struct {
		allowed, proxies []netip.Prefix
		header           []string
		want             int
	}{
		"allowed address":        {here, nil, nil, 200},
		"beside a proxy":         {here, here, nil, 200},
		"other address":          {elsewhere, nil, nil, 401},
		"forged address":         {elsewhere, nil, []string{"X-Forwarded-For", "192.0.2.1"}, 401},
		"forged through a proxy": {here, here, []string{"X-Forwarded-For", "127.0.0.1"}, 401},
		"unknown proxy":          {here, nil, []string{"X-Forwarded-For", "203.0.113.9"}, 401},
		"other kind of proxy":    {here, nil, []string{"X-Real-IP", "203.0.113.9"}, 401},
	} {
		t.Run(name, func(t *testing.T) {
			w := world.New(t, func(c *httpapi.Config) { c.MetricsAllow, c.TrustedProxies = tc.allowed, tc.proxies })
			for _, path := range []string{"/metrics", "/api/v1/metrics"} {
				for who, want := range map[int]int{0: tc.want, world.AdminID: http.StatusOK} {
					if r := w.Do(who, "GET", path, "", tc.header...); r.StatusCode != want {
						t.Errorf("%s as user %d: %d, want %d", path, who, r.StatusCode, want)
					}
				}
			}
			w.Want(w.Get(0, "/api/v1/users"), http.StatusUnauthorized, "unauthenticated")
		})
	}
}

// A handler of a route about people must consult its scope before it sends or proposes anything.
func TestHandlerWithoutScopeSendsNothing(t *testing.T) {
	t.Parallel()
	handlers := map[string]func(*auth.Request) error{
		"/forgot/json":  func(r *auth.Request) error { return r.SendJSON(http.StatusOK, "secret") },
		"/forgot/plain": func(r *auth.Request) error { return r.SendText(http.StatusCreated, "secret") },
		"/forgot/see":   func(r *auth.Request) error { return r.Redirect("/secret") },
		"/forgot/write": func(r *auth.Request) error {
			_, err := r.Writer().Write([]byte("secret"))
			return err
		},
		"/forgot/act": func(r *auth.Request) error {
			_, err := r.Propose(r.Context(), "", attendance.Audit{Action: "secret"})
			return err
		},
	}
	w := world.New(t, func(c *httpapi.Config) {
		for path, do := range handlers {
			c.ExtraRoutes = append(c.ExtraRoutes, auth.Route{
				Method: http.MethodPost, Path: path, Access: access.SignedIn.About(access.Person), Do: do,
			})
		}
	})

	for path := range handlers {
		for _, who := range []int{world.AniID, world.TeacherID, world.AdminID} {
			before := w.Node.Proposals()
			r := w.Do(who, "POST", path, "")
			w.Want(r, http.StatusInternalServerError, "internal")
			if strings.Contains(string(r.Bytes), "secret") || w.Node.Proposals() != before {
				t.Errorf("%s as %d: %s", path, who, r.Bytes)
			}
		}
	}
}

// variablePattern matches the variables of a path.
var variablePattern = regexp.MustCompile(`\{[^}]*\}`)

func TestUnknownMethodsAndPaths(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	for _, route := range w.Routes() {
		path := variablePattern.ReplaceAllString(strings.ReplaceAll(route.Path, "{act:kill|freeze|thaw|start|stop}", "kill"), "1")
		r := w.Do(world.AdminID, "TRACE", path, "{}")
		if r.StatusCode != http.StatusMethodNotAllowed || !strings.Contains(r.Header.Get("Allow"), route.Method) {
			t.Errorf("TRACE %s: %d, Allow %q", path, r.StatusCode, r.Header.Get("Allow"))
		}
	}
	for _, path := range []string{"/api/v1", "/api/v1/", "/api/v1/nothing", "/api/v2/users", "//", "/api/v1/users/", "/api/v1//users", "/%2e%2e/x", "/favicon.ico"} {
		w.Want(w.Get(world.AdminID, path), http.StatusNotFound, "not_found")
	}
	page := w.Do(0, "GET", "/nothing", "", "Accept", "text/html")
	if page.StatusCode != http.StatusNotFound || !strings.Contains(page.Header.Get("Content-Type"), "text/html") {
		t.Errorf("a browser's 404: %d %s", page.StatusCode, page.Header.Get("Content-Type"))
	}
	head := w.Do(world.AdminID, "HEAD", "/api/v1/users", "")
	if head.StatusCode != http.StatusOK || len(head.Bytes) != 0 || head.Header.Get("Content-Length") == "" {
		t.Errorf("HEAD: %d %v", head.StatusCode, head.Header)
	}
}

func TestRequestID(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	for given, kept := range map[string]bool{
		"abc-DEF_1.2": true, "": false, "a b": false, strings.Repeat("x", 64): true, strings.Repeat("x", 65): false, "<script>": false,
	} {
		got := w.Do(0, "GET", "/healthz", "", "X-Request-Id", given).Header.Get("X-Request-Id")
		if (got == given) != kept {
			t.Errorf("X-Request-Id %q came back as %q", given, got)
		}
	}
	r := w.Do(0, "GET", "/api/v1/nothing", "", "X-Request-Id", "abc")
	if r.Doc["instance"] != "urn:hadir:request:abc" || r.Header.Get("X-Hadir-Node") != "n1" {
		t.Errorf("problem: %s", r.Bytes)
	}
}

func TestCrossOriginRequestsAreRejected(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	cookie := "hadir_session=" + w.TokenOf(world.AniID)
	before := w.Node.Proposals()
	for _, header := range [][]string{
		{"Sec-Fetch-Site", "cross-site"}, {"Sec-Fetch-Site", "same-site"}, {"Origin", "https://evil.test"}, {"Origin", "null"},
	} {
		header = append(header, "Cookie", cookie)
		w.Want(w.Do(0, "POST", "/api/v1/checkins", world.CheckInBody, header...), http.StatusForbidden, "cross_origin")
		w.Want(w.Do(0, "POST", "/api/v1/session", `{}`, header...), http.StatusForbidden, "cross_origin")
		form := w.Do(0, "POST", "/check-in", "type=in&key="+world.Key1, append(header, "Content-Type", "application/x-www-form-urlencoded")...)
		if form.StatusCode != http.StatusForbidden {
			t.Errorf("form with %v: %d", header, form.StatusCode)
		}
	}
	if w.Node.Proposals() != before {
		t.Error("something was proposed")
	}
	w.Want(w.Do(0, "POST", "/api/v1/checkins", world.CheckInBody, "Sec-Fetch-Site", "same-origin", "Cookie", cookie), http.StatusCreated, "")
	w.Want(w.Do(0, "GET", "/api/v1/session", "", "Sec-Fetch-Site", "cross-site", "Cookie", cookie), http.StatusOK, "")
	w.Want(w.Do(world.BudiID, "POST", "/api/v1/checkins", world.CheckInBody, "Sec-Fetch-Site", "cross-site"), http.StatusCreated, "")
}

// usbLine is the content of a machine's file.
const usbLine = "7\t2026-11-23 06:58:14"
