package api

import (
	"context"
	"fmt"
	"net/http"
)

func photoPath(note uint64) string { return fmt.Sprintf("/api/v1/notes/%d/photo", note) }

// AddPhoto adds the photo of a letter, such as a doctor's certificate, to the leave note with the id note. A leave note
// reports that a person is away, for example because of illness. key is the idempotency key.
func (c Client) AddPhoto(ctx context.Context, key string, note uint64, file Image) error {
	return c.Call(ctx, http.MethodPut, photoPath(note), key, file, nil)
}

// Photo returns the photo of a note as a JPEG file. A refusal is a *Problem.
func (c Client) Photo(ctx context.Context, note uint64) (Image, error) {
	r, err := c.Do(ctx, http.MethodGet, photoPath(note), "", nil)
	if err != nil {
		return nil, err
	}
	if r.Status != http.StatusOK {
		return nil, r.Problem()
	}
	return r.Body, nil
}
