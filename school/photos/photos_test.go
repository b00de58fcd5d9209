package photos_test

import (
	"bytes"
	"crypto/rand"
	"errors"
	"image/color"
	"io"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/internal/picture/picturetest"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/parents/link"
	"github.com/hadir-school/hadir/school/photos"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/school/schooltest"
	"github.com/hadir-school/hadir/school/settings"
	"github.com/hadir-school/hadir/store"
)

// school has a class with Ani and Budi. Its homeroom teacher also heads the department of the clerk.
type school struct {
	*schooltest.School
	uploads *photos.Uploads
	ids     map[string]uint64
	callers map[string]*access.Caller
}

func newSchool(base *schooltest.School) school {
	s := school{base, photos.NewUploads(base.Cluster.Clock), map[string]uint64{}, map[string]*access.Caller{}}
	for role, names := range map[attendance.Role]string{
		attendance.Admin: "admin", attendance.Student: "ani budi",
		attendance.Teacher: "homeroom other desk counsellor principal clerk",
	} {
		for name := range strings.FieldsSeq(names) {
			s.ids[name] = s.AddUser(name, role)
		}
	}
	s.AddGroup("X-1", attendance.Class, []uint64{s.ids["ani"], s.ids["budi"]}, s.ids["homeroom"])
	s.AddGroup("TU", attendance.Department, []uint64{s.ids["clerk"]}, s.ids["homeroom"])
	for name, post := range map[string]attendance.DutyKind{
		"desk": attendance.FrontDeskDuty, "counsellor": attendance.CounsellorDuty,
		"principal": attendance.PrincipalDuty,
	} {
		s.Put(attendance.Duty{UserID: s.ids[name], Post: post, Dates: monday})
	}
	for name, id := range s.ids {
		s.callers[name] = s.Caller(id)
	}
	s.addGuardians("ani", map[string]attendance.PhoneNumber{"mother": "628123450001", "father": "628123450002"})
	s.addGuardians("budi", map[string]attendance.PhoneNumber{"neighbour": "628123450003"})
	return s
}

var monday = attendance.Dates{First: schooltest.Monday, Last: schooltest.Monday}

func (s school) addGuardians(child string, phones map[string]attendance.PhoneNumber) {
	secret, err := attendance.NewLinkSecret(rand.Reader)
	s.Must(err)
	l := attendance.Link{UserID: s.ids[child], Change: attendance.LinkIssued, Secret: secret}
	s.Put(l)
	for name, phone := range phones {
		s.Put(attendance.Guardian{UserID: l.UserID, Phone: phone})
		token, _, err := link.Open(s.T.Context(), &s.Cluster, link.Visit{Code: l.Code()}, string(phone[len(phone)-4:]))
		s.Must(err)
		purpose := access.Purpose{Access: access.Guardians}
		s.callers[name], err = s.Cluster.Guardian(s.T.Context(), l.UserID, token, purpose)
		s.Must(err)
	}
}

// request stores a request for Monday, and returns its id.
func (s school) request(person string, byGuardian bool) uint64 {
	return s.Put(attendance.Note{
		UserID: s.ids[person], Dates: monday, Code: attendance.Sick, State: attendance.Requested,
		ByGuardian: byGuardian,
	}).ID
}

// approved stores Ani's approved note for Monday, and returns its id.
func (s school) approved(code attendance.Code) uint64 {
	return s.Put(attendance.Note{UserID: s.ids["ani"], Dates: monday, Code: code, State: attendance.Approved}).ID
}

func fileOf(content []byte) photos.File {
	open := func() (io.Reader, error) { return bytes.NewReader(content), nil }
	return photos.File{Size: int64(len(content)), Open: open}
}

func (s school) letter(side int) photos.File {
	return fileOf(picturetest.PNG(s.T, picturetest.Marked(side, side, color.White)))
}

// unread returns a file that fails the test if it is opened.
func (s school) unread(size int64) photos.File {
	return photos.File{Size: size, Open: func() (io.Reader, error) {
		s.T.Error("the file of a refused upload was opened")
		return nil, io.ErrClosedPipe
	}}
}

func (s school) key() string {
	key, err := access.NewKey(rand.Reader)
	s.Must(err)
	return key
}

func (s school) add(who string, note uint64, f photos.File) error {
	return s.uploads.Add(s.T.Context(), s.callers[who], s.key(), note, f)
}

func (s school) open(who string, note uint64) (image []byte, err error) {
	_, err = s.callers[who].Read(s.T.Context(), cluster.Read{}, func(scope *access.Scope) (err error) {
		image, err = photos.Open(scope, note)
		return err
	})
	return image, err
}

func (s school) want(err error, code problem.Code) {
	s.T.Helper()
	if err == nil || problem.Of(err).Code != code {
		s.T.Errorf("got %v, want %s", err, code)
	}
}

// permitted returns the sorted names of the callers for whom an action succeeds. The others must be refused.
func (s school) permitted(act func(who string) error) string {
	var names []string
	for who := range s.callers {
		err := act(who)
		if err == nil {
			names = append(names, who)
		} else if code := problem.Of(err).Code; code != problem.CodeForbidden && code != problem.CodeNotFound {
			s.T.Errorf("%s: %v", who, err)
		}
	}
	slices.Sort(names)
	return strings.Join(names, " ")
}

func TestWhoMayAddOpenAndRemoveAPhoto(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct{ person, sender, add, open, remove string }{
		{
			"ani", "mother", "admin desk father homeroom mother",
			"admin counsellor desk homeroom mother principal", "admin desk homeroom mother",
		},
		{
			"ani", "ani", "admin ani desk homeroom",
			"admin ani counsellor desk homeroom principal", "admin ani desk homeroom",
		},
		{
			"ani", "homeroom", "admin ani desk homeroom",
			"admin counsellor desk homeroom principal", "admin desk homeroom",
		},
		{"clerk", "clerk", "admin clerk principal", "admin clerk principal", "admin clerk principal"},
	} {
		s := newSchool(schooltest.New(t))
		newNote := func() uint64 { return s.request(tt.person, tt.sender == "mother") }
		withPhoto := func() uint64 {
			note := newNote()
			s.Must(s.add(tt.sender, note, s.letter(8)))
			return note
		}
		note := withPhoto()

		add := s.permitted(func(who string) error { return s.add(who, newNote(), s.letter(8)) })
		open := s.permitted(func(who string) error {
			_, err := s.open(who, note)
			return err
		})
		remove := s.permitted(func(who string) error {
			err := photos.Remove(t.Context(), s.callers[who], s.key(), note)
			if err == nil {
				note = withPhoto()
			}
			return err
		})
		if add != tt.add || open != tt.open || remove != tt.remove {
			t.Errorf("%s, from %s:\nadd    %s\nopen   %s\nremove %s", tt.person, tt.sender, add, open, remove)
		}
	}
}

func TestRefusalComesBeforeTheFileIsRead(t *testing.T) {
	t.Parallel()
	s := newSchool(schooltest.New(t))
	note := s.request("ani", true)
	late := s.approved(attendance.Late)
	before := s.Entries()
	s.want(s.add("mother", note, s.unread(photos.MaxUpload+1)), problem.CodeTooLarge)
	s.want(s.add("other", note, s.unread(1)), problem.CodeForbidden)
	s.want(s.add("homeroom", 99, s.unread(1)), problem.CodeNotFound)
	s.want(s.add("homeroom", late, s.unread(1)), problem.CodeNotNow)
	if s.Entries() != before {
		t.Error("a refused photo has reached the log")
	}

	s.Must(s.add("mother", note, s.letter(8)))
	s.want(s.add("father", note, s.unread(1)), problem.CodePhotoExists)
	for range attendance.MaxFamilyPhotos - 1 {
		s.Must(s.add("father", s.request("ani", true), s.letter(8)))
	}
	s.want(s.add("mother", s.request("ani", true), s.unread(1)), "too_many_photos")

	s.Do(settings.Photos.Put(false))
	s.want(s.add("homeroom", s.request("budi", false), s.unread(1)), problem.CodePhotosOff)
	_, err := s.open("homeroom", note)
	s.Must(errors.Join(err, photos.Remove(t.Context(), s.callers["mother"], s.key(), note)))
}

func TestBadFileIsRefusedAndTheNoteTakesAnother(t *testing.T) {
	t.Parallel()
	s := newSchool(schooltest.New(t))
	note := s.request("ani", true)
	unknownSize := fileOf(make([]byte, photos.MaxUpload+1))
	unknownSize.Size = -1
	s.want(s.add("mother", note, unknownSize), problem.CodeTooLarge)
	for _, content := range []string{"", "%PDF-1.7", "\xff\xd8\xff\xe0", "<svg/>"} {
		s.want(s.add("mother", note, fileOf([]byte(content))), problem.CodeNotAnImage)
	}
	s.Must(s.add("mother", note, s.letter(8)))
}

func TestRepeatedUploadStoresOnePhoto(t *testing.T) {
	t.Parallel()
	s := newSchool(schooltest.New(t))
	note, key := s.request("ani", true), s.key()
	send := func(side int) error {
		return s.uploads.Add(t.Context(), s.callers["mother"], key, note, s.letter(side))
	}
	s.Must(errors.Join(send(8), send(8)))
	s.want(send(9), "key_reused")

	before := s.Entries()
	s.Must(s.add("mother", note, s.letter(8)))
	s.want(s.add("mother", note, s.letter(9)), problem.CodePhotoExists)
	if s.Entries() != before {
		t.Error("a second upload has reached the log")
	}

	removal := s.key()
	for range 2 {
		s.Must(photos.Remove(t.Context(), s.callers["mother"], removal, note))
	}
	s.Must(send(8)) // A late repetition does not bring the photo back.
	_, err := s.open("mother", note)
	s.want(err, problem.CodeNotFound)
}

func TestFailedUploadShowsNothingAndCanBeRepeated(t *testing.T) {
	t.Parallel()
	file := fileOf(picturetest.JPEG(t, picturetest.Letter(240, 180, 1), 1))
	schooltest.EachFault(t, func(base *schooltest.School, inject func(func())) {
		s := newSchool(base)
		note := s.request("ani", true)
		inject(func() {
			if err := s.add("mother", note, file); err == nil {
				return
			}
			if image, err := s.open("homeroom", note); err == nil && !bytes.HasSuffix(image, []byte{0xff, 0xd9}) {
				s.T.Error("a part of a photo is shown")
			}
		})
		s.Must(s.add("mother", note, file))
		if image, err := s.open("homeroom", note); err != nil || len(image) <= attendance.PhotoPartBytes {
			s.T.Errorf("%d bytes, %v; want several parts", len(image), err)
		}
	})
}

// stall begins an upload of the largest size that stops after its first byte. The channel receives its result.
func (s school) stall(who string, note uint64) <-chan error {
	body, sender := io.Pipe()
	result, key := make(chan error, 1), s.key()
	f := photos.File{
		Size: photos.MaxUpload, Open: func() (io.Reader, error) { return body, nil },
		Interrupt: func() { sender.CloseWithError(os.ErrDeadlineExceeded) },
	}
	s.T.Cleanup(f.Interrupt)
	go func() { result <- s.uploads.Add(s.T.Context(), s.callers[who], key, note, f) }()
	_, err := sender.Write([]byte{1}) // It returns once the file is being read.
	s.Must(err)
	return result
}

func TestRetryReplacesAStalledUpload(t *testing.T) {
	t.Parallel()
	s := newSchool(schooltest.New(t))
	note := s.request("ani", true)
	stalled := s.stall("mother", note)

	s.Must(s.add("mother", note, s.letter(8)))
	s.want(<-stalled, problem.CodeOverloaded)
}

func TestStalledUploadsBlockNoOtherSender(t *testing.T) {
	t.Parallel()
	s := newSchool(schooltest.New(t))
	first, second := s.request("ani", true), s.request("ani", true)
	stalled := []<-chan error{s.stall("mother", first), s.stall("homeroom", first), s.stall("admin", first)}

	s.Must(s.add("father", second, s.letter(8)))
	for _, result := range stalled {
		if len(result) > 0 {
			t.Errorf("a slow upload has ended although memory was free: %v", <-result)
		}
	}
}

func TestExpiredPhotoEndsBeforeItIsDeleted(t *testing.T) {
	t.Parallel()
	s := newSchool(schooltest.New(t))
	note := s.requestWithPhoto(schooltest.Monday, schooltest.Monday)
	s.At(schooltest.Monday+attendance.UndecidedPhotoDays-1, "23:59")
	s.wantDeleteOn(note, s.Today()+1)

	s.At(schooltest.Monday+attendance.UndecidedPhotoDays, "00:00")
	_, err := s.open("admin", note)
	s.want(err, problem.CodePhotoDeleted)
	s.want(s.add("ani", note, s.unread(1)), "photo_too_late")

	s.setState(note, attendance.Approved)
	_, err = s.open("admin", note)
	s.want(err, problem.CodePhotoDeleted)
}

func TestNoteRemembersAnExpiredPhoto(t *testing.T) {
	t.Parallel()
	s := newSchool(schooltest.New(t))
	note := s.approved(attendance.Sick)
	s.Must(s.add("homeroom", note, s.letter(8)))
	s.At(schooltest.Monday+attendance.PhotoDays, "00:01")
	s.Do(attendance.Prune{})

	_, err := s.open("homeroom", note)
	s.want(err, problem.CodePhotoDeleted)
	l, err := schooltest.Read(s.School, s.ids["homeroom"], func(scope *access.Scope) (photos.Letter, error) {
		return photos.Find(scope, note)
	})
	if err != nil || l.State != attendance.PhotoDeleted || l.DeleteOn != s.Today() || l.MayOpen || l.MayAdd {
		t.Errorf("%+v, %v", l, err)
	}
}

// setState decides a note, or undoes its decision.
func (s school) setState(id uint64, state attendance.NoteState) {
	var f attendance.Fact
	s.Must(s.State.View(func(tx *store.ReadTx) (err error) {
		f, err = tx.Fact(attendance.NoteFact, id)
		return err
	}))
	n, _ := f.Content.(attendance.Note)
	n.State = state
	s.Do(attendance.PutFact{ID: id, Seq: f.Seq, Content: n.Entered()})
}

// requestWithPhoto stores Ani's request for some days, with a photo.
func (s school) requestWithPhoto(first, last attendance.Day) uint64 {
	id := s.Put(attendance.Note{
		UserID: s.ids["ani"], Dates: attendance.Dates{First: first, Last: last},
		Code: attendance.Sick, State: attendance.Requested,
	}).ID
	s.Must(s.add("ani", id, s.letter(8)))
	return id
}

func (s school) wantDeleteOn(id uint64, want attendance.Day) {
	s.T.Helper()
	l, err := schooltest.Read(s.School, s.ids["admin"], func(scope *access.Scope) (photos.Letter, error) {
		return photos.Find(scope, id)
	})
	if err != nil || l.State != attendance.PhotoStored || l.DeleteOn != want {
		s.T.Errorf("state %d, to be deleted on %s, want stored until %s: %v", l.State, l.DeleteOn, want, err)
	}
}

func TestUndoOfALateDecisionKeepsThePhoto(t *testing.T) {
	t.Parallel()
	s := newSchool(schooltest.New(t))
	id := s.requestWithPhoto(schooltest.Monday+60, schooltest.Monday+150)
	s.setState(id, attendance.Approved)

	s.At(schooltest.Monday+95, "09:00")
	s.setState(id, attendance.Requested)
	s.Do(attendance.Prune{})
	s.setState(id, attendance.Approved)
	s.wantDeleteOn(id, schooltest.Monday+150+attendance.PhotoDays)
}

func TestMistypedYearKeepsAPhotoForAboutOneYear(t *testing.T) {
	t.Parallel()
	s := newSchool(schooltest.New(t))
	id := s.requestWithPhoto(schooltest.Monday+16000, schooltest.Monday+16000)
	s.setState(id, attendance.Withdrawn)
	s.wantDeleteOn(id, schooltest.Monday+attendance.MaxDates+attendance.PhotoDays)
}

func TestPupilCannotExchangeThePhotoOfADecidedNote(t *testing.T) {
	t.Parallel()
	s := newSchool(schooltest.New(t))
	id := s.requestWithPhoto(schooltest.Monday, schooltest.Monday)
	s.setState(id, attendance.Approved)
	s.want(photos.Remove(t.Context(), s.callers["ani"], s.key(), id), problem.CodeForbidden)
	s.Must(photos.Remove(t.Context(), s.callers["homeroom"], s.key(), id))
}

func TestPurgeOfARemovedPhotoFollowsAClockThatIsSetBack(t *testing.T) {
	t.Parallel()
	s := newSchool(schooltest.New(t))
	id, right := s.requestWithPhoto(schooltest.Monday, schooltest.Monday), s.Now()
	s.At(schooltest.Monday+365, "09:00")
	s.Do(attendance.PutPhoto{NoteID: id, Remove: true})
	s.Do(attendance.SetClock{Clock: right})

	s.Must(s.State.View(func(tx *store.ReadTx) error {
		if tx.PhotosDue(schooltest.Monday) || !tx.PhotosDue(schooltest.Monday+1) {
			t.Error("the purge is not due on Tuesday")
		}
		return nil
	}))
}
