package attendance

// Each command in the Raft log has an operation code, which selects the type of its body: OpCheckIn stands for
// [CheckIn], and so on. This file lists the codes, their names and their size limits.

// Op is the code of an operation. Codes are append-only and never reused.
type Op uint8

// Operation codes.
const (
	OpCheckIn           Op = 1
	OpPutUser           Op = 2
	OpDeactivateUser    Op = 3
	OpSetPassword       Op = 4
	OpPutGroup          Op = 5
	OpDeleteGroup       Op = 6
	OpSetParams         Op = 7
	OpSetClock          Op = 8
	OpSetLevel          Op = 9
	OpRotateSecret      Op = 10
	OpBumpSignInEpoch   Op = 11
	OpPutWatermark      Op = 12
	OpResolve           Op = 13
	OpPrune             Op = 14
	OpVerify            Op = 15
	OpPutToken          Op = 16
	OpRevokeToken       Op = 17
	OpAudit             Op = 18
	OpJoin              Op = 19
	OpPromote           Op = 20
	OpUndoPromotion     Op = 21
	OpBeginDay          Op = 22
	OpListSignIn        Op = 23
	OpEndSignIn         Op = 24
	OpEraseUser         Op = 25
	OpPutFact           Op = 26
	OpDeleteFact        Op = 27
	OpUpload            Op = 28
	OpDecideLines       Op = 29
	OpPutItem           Op = 30
	OpPutBatch          Op = 31
	OpPutTimeCorrection Op = 32
	OpPutRoll           Op = 33
	OpReplaceSecrets    Op = 34
	OpPutClockRun       Op = 35
	OpPutPhotoPart      Op = 36
	OpPutPhoto          Op = 37
	OpRemoveUser        Op = 38
	OpUndo              Op = 39
)

// Quiet reports whether the operation produces no event that records its own decision. Nodes propose such operations in
// the background, or as steps of a larger job: processing the log of a fingerprint terminal, correcting the times from
// a wrong clock, or storing a photo.
func (op Op) Quiet() bool {
	switch op {
	case OpSetLevel, OpPutWatermark, OpPrune, OpVerify, OpBeginDay, OpListSignIn, OpUpload, OpDecideLines,
		OpPutTimeCorrection,
		OpPutClockRun, OpPutPhotoPart:
		return true
	}
	return false
}

// maxFactCommand is the usual size limit of a PutFact. It fits a monthly report ([Closing]) of 100 people with their
// minutes worked, and a lesson with a mark for each of maxSmallLesson pupils.
const maxFactCommand = 4 * MaxCommandBytes

// maxBytes returns the largest size limit of any encoded command with this operation. It applies before the body is
// decoded.
func (op Op) maxBytes() int {
	switch op {
	case OpPutItem:
		return maxItemCommand
	case OpPutRoll:
		return maxRollCommand
	case OpPutFact:
		return maxClosingCommand
	case OpPutPhotoPart:
		return PhotoPartBytes + MaxCommandBytes
	}
	return MaxCommandBytes
}

// maxBytesOf returns the size limit of an encoded command with the body b. Among facts, only a closing or a lesson with
// the fields of its later layouts may exceed MaxCommandBytes. The limits are part of the format: a node of the previous
// release would stop at a longer command.
func maxBytesOf(b Body) int {
	put, isFact := b.(PutFact)
	if !isFact {
		return b.Op().maxBytes()
	}
	switch x := put.Content.(type) {
	case Closing:
		if x.isLarge() {
			return maxClosingCommand
		}
		if x.hasLayout3() || x.hasLayout4() || x.hasLayout5() {
			return maxFactCommand
		}
	case Lesson:
		if x.isLarge() {
			return maxRollCommand
		}
		if x.At != 0 || x.hasLayout3() || x.hasLayout4() || x.hasLayout5() {
			return maxFactCommand
		}
	}
	return MaxCommandBytes
}

// String returns the name of the operation, as in logs and audit events.
func (op Op) String() string { return nameOf(opNames, op) }

var opNames = map[Op]string{
	OpCheckIn: "check_in", OpPutUser: "put_user", OpDeactivateUser: "deactivate_user", OpSetPassword: "set_password",
	OpPutGroup: "put_group", OpDeleteGroup: "delete_group", OpSetParams: "set_params", OpSetClock: "set_clock",
	OpSetLevel: "set_level", OpRotateSecret: "rotate_secret", OpBumpSignInEpoch: "bump_session_epoch",
	OpPutWatermark: "export_mark", OpResolve: "resolve", OpPrune: "prune", OpVerify: "verify", OpPutToken: "put_token",
	OpRevokeToken: "revoke_token", OpAudit: "audit", OpJoin: "join", OpPromote: "promote",
	OpUndoPromotion: "undo_promotion", OpBeginDay: "begin_day", OpListSignIn: "list_session",
	OpEndSignIn: "end_session", OpEraseUser: "erase_user", OpPutFact: "put_fact", OpDeleteFact: "delete_fact",
	OpUpload: "upload", OpDecideLines: "decide_lines", OpPutItem: "put_item", OpPutBatch: "put_batch",
	OpPutTimeCorrection: "put_shift", OpPutRoll: "put_roll", OpReplaceSecrets: "replace_secrets",
	OpPutClockRun:  "put_stretch",
	OpPutPhotoPart: "put_photo_part", OpPutPhoto: "put_photo", OpRemoveUser: "remove_user", OpUndo: "undo",
}

// Op implements Body.
func (CheckIn) Op() Op         { return OpCheckIn }
func (PutUser) Op() Op         { return OpPutUser }
func (DeactivateUser) Op() Op  { return OpDeactivateUser }
func (SetPassword) Op() Op     { return OpSetPassword }
func (PutGroup) Op() Op        { return OpPutGroup }
func (DeleteGroup) Op() Op     { return OpDeleteGroup }
func (SetParams) Op() Op       { return OpSetParams }
func (SetClock) Op() Op        { return OpSetClock }
func (SetLevel) Op() Op        { return OpSetLevel }
func (RotateSecret) Op() Op    { return OpRotateSecret }
func (BumpSignInEpoch) Op() Op { return OpBumpSignInEpoch }
func (PutWatermark) Op() Op    { return OpPutWatermark }
func (Resolve) Op() Op         { return OpResolve }
func (Prune) Op() Op           { return OpPrune }
func (Verify) Op() Op          { return OpVerify }
func (PutToken) Op() Op        { return OpPutToken }
func (RevokeToken) Op() Op     { return OpRevokeToken }
func (Audit) Op() Op           { return OpAudit }
func (Join) Op() Op            { return OpJoin }
func (Promote) Op() Op         { return OpPromote }
func (UndoPromotion) Op() Op   { return OpUndoPromotion }
func (BeginDay) Op() Op        { return OpBeginDay }
func (ListSignIn) Op() Op      { return OpListSignIn }
func (EndSignIn) Op() Op       { return OpEndSignIn }
func (EraseUser) Op() Op       { return OpEraseUser }
func (PutFact) Op() Op         { return OpPutFact }
func (DeleteFact) Op() Op      { return OpDeleteFact }
func (Upload) Op() Op          { return OpUpload }
func (DecideLines) Op() Op     { return OpDecideLines }
