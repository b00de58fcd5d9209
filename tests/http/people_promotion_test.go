package http_test

import (
	"fmt"
	"net/http"
	"testing"

	"github.com/hadir-school/hadir/tests/http/world"
)

func TestSecondPromotionNamesWhoStaysAndCanBeAskedFor(t *testing.T) {
	t.Parallel()
	w := world.NewThreeYears(t, "XI-1", "XII-1")
	w.Want(w.Promote(1, 2, 7, `,"except":[4]`), http.StatusOK, "")
	w.Want(w.Promote(1, 2, 8, ""), http.StatusOK, "") // It replaces the stored promotion of the class.
	w.Want(w.Promote(1, 3, 6, ""), http.StatusConflict, "no_members")

	body := fmt.Sprintf(`{"from":2,"to":3,"on":%q}`, w.Day(9))
	for range 2 {
		r := doWithKey(w, world.AdminID, "POST", "/api/v1/groups/promote", world.Key1, body)
		w.WantPage(r, http.StatusOK, `"users":[5]`, `"stayed":[3,4]`)
	}
	w.WantPage(w.Promote(2, 3, 9, `,"except":[4],"again":true`), http.StatusOK, `"users":[3]`)
	w.WantPage(w.Promote(2, 3, 372, ""), http.StatusOK, `"users":[4]`) // the next school year
}
