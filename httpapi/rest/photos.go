package rest

import (
	"context"
	"io"
	"net/http"

	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/photos"
)

// photoRoutes returns the routes for the photo that is attached to a leave note, such as a doctor's letter.
func (a *API) photoRoutes() []auth.Route {
	const path = "/notes/{id}/photo"
	people := access.SignedIn.About(access.Person)
	return []auth.Route{
		get(path, people, getPhoto),
		put(path, people, a.putPhoto).WithBody(photos.MaxUpload),
		del(path, people, deletePhoto),
	}
}

func getPhoto(r *auth.Request) error {
	var image []byte
	if _, err := readOne(r, r.FreshQuery(), func(s *access.Scope, note uint64) (err error) {
		image, err = photos.Open(s, note)
		return err
	}); err != nil {
		return err
	}
	return r.Send(http.StatusOK, "image/jpeg", image)
}

func (a *API) putPhoto(r *auth.Request) error {
	file := photos.File{Size: r.HTTP.ContentLength, Interrupt: r.InterruptBody, Open: func() (io.Reader, error) {
		if err := r.CheckMediaType("image/jpeg", "image/png"); err != nil {
			return nil, err
		}
		return r.SlowBody(photos.UploadTime), nil
	}}
	return actByID(r, func(ctx context.Context, c *access.Caller, key string, note uint64) error {
		return a.Photos.Add(ctx, c, key, note, file)
	})
}

func deletePhoto(r *auth.Request) error { return actByID(r, photos.Remove) }
