package api

import (
	"encoding/json"
	"net/url"
)

// SheetChoice states how an import of people reads one sheet of a spreadsheet file. A nil field leaves the decision to
// the import.
type SheetChoice struct {
	Read     *bool   `json:"read,omitempty"`      // false leaves the sheet out
	Class    *string `json:"class,omitempty"`     // the class of all pupils on the sheet
	NoHeader bool    `json:"no_header,omitempty"` // the first row is a person, not column titles
}

// SheetChoices contains choices by the name of a sheet. The name "*" applies to every sheet.
type SheetChoices map[string]SheetChoice

// AddTo adds the choices to the options of [Client.StartImport]. Without choices it adds nothing.
func (c SheetChoices) AddTo(options url.Values) error {
	if len(c) == 0 {
		return nil
	}
	text, err := json.Marshal(c)
	if err != nil {
		return err
	}
	options.Set("sheets", string(text))
	return nil
}
