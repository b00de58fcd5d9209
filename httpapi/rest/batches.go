package rest

import (
	"encoding/json"
	"fmt"
	"net/http"

	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/facts"
)

// batchRoutes returns the routes for note batches. A batch gives the same leave note to many people at once.
func batchRoutes() []auth.Route {
	const all, one = "/note-batches", "/note-batches/{id}"
	staff := access.Staff.About(access.Person)
	return []auth.Route{
		post(all, staff, postBatch),
		get(one, staff, getBatch),
		patch(one, staff, patchBatch),
		del(one, staff, func(r *auth.Request) error { return actByID(r, facts.DeleteBatch) }),
	}
}

type batchJSON struct {
	ID    uint64            `json:"id"`
	Notes []json.RawMessage `json:"notes"`
}

func jsonBatch(b facts.Batch) batchJSON {
	out := batchJSON{ID: b.ID}
	for _, f := range b.Notes {
		out.Notes = append(out.Notes, jsonFact(f))
	}
	return out
}

func getBatch(r *auth.Request) error {
	var b facts.Batch
	if _, err := readOne(r, r.FreshQuery(), func(s *access.Scope, id uint64) (err error) {
		b, err = facts.FindBatch(s, id)
		return err
	}); err != nil {
		return err
	}
	return r.SendJSON(http.StatusOK, jsonBatch(b))
}

func postBatch(r *auth.Request) error {
	b, err := putBatch(r, 0)
	if err != nil {
		return err
	}
	r.Header().Set("Location", fmt.Sprintf("%s/%d", r.Route.Path, b.ID))
	return r.SendJSON(http.StatusCreated, jsonBatch(b))
}

func patchBatch(r *auth.Request) error {
	id, err := r.PathID()
	if err != nil {
		return err
	}
	b, err := putBatch(r, id)
	if err != nil {
		return err
	}
	return r.SendJSON(http.StatusOK, jsonBatch(b))
}

func putBatch(r *auth.Request, id uint64) (facts.Batch, error) {
	in := r.ReadJSON()
	key, err := r.IdempotencyKey()
	if err != nil {
		return facts.Batch{}, err
	}
	return facts.PutBatch(r.Context(), r.Caller, key, id, in)
}
