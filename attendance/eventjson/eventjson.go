package eventjson

import "github.com/hadir-school/hadir/attendance"

// This file writes the envelope of an event, and the data of each type of event. The order of the calls is the order of
// the JSON fields, and must not change.
//
// A record is an accepted check-in, and an attendance.Tap is the detail of any event about a check-in. An
// attendance.Fact is other stored data, such as a schedule or a leave note; fact.go writes those.

// Append appends the JSON object of an event.
func Append(dst []byte, e attendance.Event) []byte {
	w := writer{dst}
	w.open()
	w.uint("seq", e.Seq)
	if e.Key == "" {
		w.null("id")
	} else {
		w.string("id", e.Key)
	}
	w.string("type", e.Type.String())
	w.time("at", e.At)
	w.string("node_id", e.Node)
	w.uint("index", e.Index)
	w.string("principal", e.Principal.String())
	if e.Via.ID != 0 {
		w.uint("token_id", e.Via.ID)
		w.string("token_name", e.Via.Name)
	}
	if id := UserID(e); id != 0 {
		w.uint("user_id", id)
	}
	if id := AttendanceID(e); id != 0 {
		w.uint("attendance_id", id)
	}
	w.name("data")
	w.detail(e)
	w.close()
	return w.b
}

// AppendData appends only the object that Append writes as data.
func AppendData(dst []byte, e attendance.Event) []byte {
	w := writer{dst}
	w.detail(e)
	return w.b
}

// UserID returns the user that an event is about; 0 for none. The sender is the event's principal,
// and the users that a group gained or lost are in its data.
func UserID(e attendance.Event) uint64 {
	switch d := e.Detail.(type) {
	case attendance.Tap:
		return d.UserID
	case attendance.UserChange:
		return d.User.ID
	case attendance.SignInsChange:
		return d.UserID
	case attendance.SignInEnd:
		return d.UserID
	case attendance.Fact:
		return d.Subject()
	case attendance.Refusal:
		switch d.Op {
		case attendance.OpPutUser, attendance.OpDeactivateUser, attendance.OpSetPassword, attendance.OpBumpSignInEpoch,
			attendance.OpEraseUser, attendance.OpRemoveUser:
			return d.Subject
		}
	}
	return 0
}

// AttendanceID returns the id of the record that an event is about, or 0. That is the record that the event created or
// withdrew, the existing record of a duplicate, or the record whose offline time staff have accepted or rejected.
func AttendanceID(e attendance.Event) uint64 {
	if e.Type.MakesRecord() {
		return e.Seq
	}
	if tap, ok := e.Detail.(attendance.Tap); ok {
		return tap.Winner
	}
	return 0
}

// detail writes the object "data", whose fields depend on the type of the event.
func (w *writer) detail(e attendance.Event) {
	w.open()
	switch d := e.Detail.(type) {
	case attendance.Tap:
		w.checkIn(d)
	case attendance.UserChange:
		w.user(d.User.Masked()) // A reader could check in with the full card number or PIN.
	case attendance.SignInsChange:
		if d.UserID == 0 {
			w.null("user_id") // all users
		} else {
			w.uint("user_id", d.UserID)
		}
		w.uint("epoch", d.Epoch)
	case attendance.SignInEnd:
		w.uint("user_id", d.UserID)
		w.string("session_id", d.ID.String())
	case attendance.GroupChange:
		w.group(d)
	case attendance.MembershipChange:
		w.membership(d)
	case attendance.Promotion:
		w.promotion(d)
	case attendance.Fact:
		w.string("kind", kindOf(d))
		w.name("fact")
		w.b = AppendFact(w.b, d)
	case attendance.ParamsChange:
		w.params(d.Params)
	case attendance.ClockChange:
		w.time("from", d.From)
		w.time("to", d.To)
	case attendance.SecretChange:
		w.string("name", d.Name)
		w.uint("id", d.ID)
		w.flag("dropped_previous", d.Dropped)
	case attendance.TokenChange:
		w.uint("id", d.ID)
		w.string("name", d.Name)
		w.ids("groups", d.Groups)
		w.flag("revoked", d.Revoked)
		if d.Scope != attendance.CheckInScope {
			w.string("scope", d.Scope.String())
		}
		if d.Owner != 0 {
			w.uint("owner_id", d.Owner)
		}
	case attendance.EventRange:
		w.uint("first_seq", d.First)
		w.uint("last_seq", d.Last)
	case attendance.UndoStep:
		w.uint("act", d.Act)
		w.string("kind", d.Kind.String())
		w.string("reason", d.Reason)
		w.uint("reverted", d.Reverted)
		w.uint("stayed", d.Stayed)
		w.bool("last", d.IsLast)
	case attendance.AuditNote:
		w.string("action", d.Action)
		w.string("subject", d.Subject)
		w.string("note", d.Note)
	case attendance.Refusal:
		w.string("command", d.Op.String())
		w.string("reason", d.Reason.String())
		if d.Subject != 0 {
			w.uint("subject", d.Subject)
		}
	}
	w.close()
}

// checkIn writes the data of an event about a check-in.
func (w *writer) checkIn(t attendance.Tap) {
	w.uint("user_id", t.UserID)
	w.string("type", t.Kind.String())
	w.time("timestamp", t.At)
	w.string("day", t.Day.String())
	w.int("minute", int64(t.Minute))
	// These fields are the evidence of where the check-in was made, and with which phone.
	w.location(t.Location)
	if t.Place != 0 {
		w.string("place", t.Place.String())
	}
	if t.Proof.GateCode {
		w.bool("gate_code", true)
	}
	w.flag("from_outside", t.FromOutside)
	if t.Proof.Phone != 0 { // omits SharedWith: the reader may not be permitted to see that user
		w.string("device", t.Proof.Phone.String())
	}
	// These are the times of the receiving node, the leader and the client.
	w.time("received_at", t.Claim)
	w.time("proposed_at", t.ProposedAt)
	if t.ClientTime != 0 {
		w.time("client_time", t.ClientTime)
	}
	if t.Offline {
		w.flag("offline", true)
		w.time("claimed_at", t.ClientTime)
		w.bool("claim_trusted", t.ClaimTrusted)
	}
	if t.OnlineAt != 0 {
		w.time("online_at", t.OnlineAt)
	}
	// The card number and the PIN are omitted, because a reader of a stream or an export could check in with them.
	w.flag("by_card", t.ByBadge() && t.Badge.Kind != attendance.MachinePIN)
	w.flag("by_machine", t.Badge.Kind == attendance.MachinePIN)
	w.flag("recorded", t.Recorded)
	w.flag("wall_clock", t.WallClock)
	w.flag("time_given", t.TimeGiven)
	// These fields describe the decision. Winner is the existing record that it refers to, and ReviewOf the event of a
	// doubtful check-in that staff have decided.
	if t.Reason != attendance.NoReason {
		w.string("reason", t.Reason.String())
	}
	if t.Winner != 0 {
		w.uint("winner", t.Winner)
		w.int("delta_ms", int64(t.Delta))
		w.time("first_seen_at", t.FirstSeenAt)
		w.time("updated_at", t.UpdatedAt)
	}
	if t.CopyOf != 0 {
		w.uint("copy_of", t.CopyOf)
	}
	if t.ReviewOf != 0 {
		w.uint("review_of", t.ReviewOf)
		w.string("received_by", t.ReceivedBy)
		w.string("note", t.Note)
	}
	if t.SentBy != (attendance.Principal{}) {
		w.string("sent_by", t.SentBy.String())
	}
}

func (w *writer) location(l attendance.Location) {
	if l.Known {
		w.point(l.Point())
		w.decimal("accuracy_m", float64(l.AccuracyCM)/100)
		return
	}
	for _, name := range []string{"latitude", "longitude", "accuracy_m"} {
		w.null(name)
	}
	if l.Error != attendance.NoLocationError {
		w.string("location_error", l.Error.String())
	}
}

func (w *writer) point(p attendance.Point) {
	w.decimal("latitude", float64(p.LatE7)/1e7)
	w.decimal("longitude", float64(p.LonE7)/1e7)
}

func (w *writer) user(u attendance.User) {
	w.uint("id", u.ID)
	w.string("name", u.Name)
	w.string("email", u.Email)
	w.string("role", u.Role.String())
	w.bool("active", u.Active)
	w.flag("non_teaching", u.NonTeaching)
	w.flag("erased", u.Erased)
	w.flag("removed", u.Removed)
	w.time("created_at", u.CreatedAt)
	w.time("updated_at", u.UpdatedAt)
	if u.LastDay != 0 {
		w.string("last_day", u.LastDay.String())
	}
	if u.Nickname != "" {
		w.string("nickname", u.Nickname)
	}
	if u.Sex != 0 {
		w.string("sex", u.Sex.String())
	}
	if ids := u.OtherIdentifiers(); len(ids) > 0 {
		objects(w, "identifiers", ids, func(id attendance.Identifier) {
			w.string("kind", id.Kind.String())
			w.string("value", id.Value)
		})
	}
}

func (w *writer) membership(d attendance.MembershipChange) {
	w.uint("group_id", d.GroupID)
	w.ids("users", d.Users)
	w.flag("as_teachers", d.AsTeachers)
	w.period(d.DayRange)
}

func (w *writer) period(p attendance.DayRange) {
	w.string("since", p.Since.String())
	if p.Until != attendance.Forever {
		w.string("until", p.Until.String())
	}
}

func (w *writer) promotion(p attendance.Promotion) {
	w.uint("from", p.From)
	if p.To != 0 {
		w.uint("to", p.To)
	}
	w.string("on", p.On.String())
	w.ids("users", p.Users)
}

func (w *writer) group(d attendance.GroupChange) {
	w.uint("id", d.Group.ID)
	w.string("name", d.Group.Name)
	w.string("kind", d.Group.Kind.String())
	w.uint("members", d.Group.Members)
	w.uint("teachers", d.Group.Teachers)
	w.time("created_at", d.Group.CreatedAt)
	w.time("updated_at", d.Group.UpdatedAt)
	w.ids("added_members", d.AddedMembers)
	w.ids("removed_members", d.RemovedMembers)
	w.ids("added_teachers", d.AddedTeachers)
	w.ids("removed_teachers", d.RemovedTeachers)
}

func (w *writer) params(p attendance.Params) {
	w.int("window_ms", int64(p.Window))
	w.int("skew_ms", int64(p.Skew))
	w.int("deferral_ms", int64(p.Deferral))
	w.int("key_retention_ms", int64(p.KeyRetention))
	w.uint("export_margin", p.ExportMargin)
	if p.KeepYears != 0 {
		w.uint("keep_years", uint64(p.KeepYears))
	}
	if p.CoordinateDays != 0 {
		w.uint("coordinate_days", uint64(p.CoordinateDays))
	}
	if p.CountsFrom != 0 {
		w.string("counts_from", attendance.FormatCountsFrom(p.CountsFrom))
	}
	w.flag("no_requests", p.NoRequests)
	if p.School != "" {
		w.string("school_name", p.School)
	}
	w.string("time_zone", p.Zone.Name)
	objects(w, "offsets", p.Zone.Changes, func(c attendance.ZoneChange) {
		w.time("from", c.From)
		w.int("offset_s", int64(c.OffsetS))
	})
}
