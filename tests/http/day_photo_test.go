package http_test

import (
	"bufio"
	"fmt"
	"net"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/hadir-school/hadir/tests/http/world"
)

func TestRetryEndsAnUploadWhoseConnectionStaysOpen(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.Must(world.TeacherID, "POST /notes", `{"user_id":3,"first":"2026-11-23","code":"sick"}`)
	lost, err := net.Dial("tcp", strings.TrimPrefix(s.URL, "http://"))
	if err != nil {
		t.Fatal(err)
	}
	defer lost.Close()
	if err := lost.SetDeadline(time.Now().Add(time.Minute)); err != nil {
		t.Fatal(err)
	}
	_, err = fmt.Fprintf(lost, "PUT /api/v1/notes/1/photo HTTP/1.1\r\nHost: school\r\nAuthorization: Bearer %s\r\n"+
		"Content-Type: image/jpeg\r\nContent-Length: 300000\r\nExpect: 100-continue\r\n\r\n", s.Token[world.TeacherID])
	if err != nil {
		t.Fatal(err)
	}
	responses := bufio.NewReader(lost)
	wantStatus := func(want int) {
		t.Helper()
		response, err := http.ReadResponse(responses, nil)
		if err != nil {
			t.Fatal(err)
		}
		defer response.Body.Close()
		if response.StatusCode != want {
			t.Fatalf("the first upload gets status %d, want %d", response.StatusCode, want)
		}
	}
	wantStatus(http.StatusContinue) // The node has begun to read the file.

	s.Must(world.TeacherID, "PUT /notes/1/photo", string(world.LetterFile(t)), "Content-Type", "image/jpeg")
	wantStatus(http.StatusServiceUnavailable)
}
