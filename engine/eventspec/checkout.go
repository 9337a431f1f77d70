package eventspec

// Checkout says what buyers are asked before they pay. Engine.Book enforces it for callers with a buyer's token. Staff, and a shop's
// own server, may omit all of it: they may have taken the money already.
type Checkout struct {
	Email       Ask `json:"email,omitempty"`        // the buyer's e-mail address
	Name        Ask `json:"name,omitempty"`         // the buyer's name
	TicketNames Ask `json:"ticket_names,omitempty"` // a name for each ticket
	// TermsURL is the address of the terms that buyers must accept: an http(s) URL or a path, of up to 512 bytes. Bookings record
	// it, so give each version of the terms an address of its own. Empty means that there are no terms.
	TermsURL string `json:"terms_url,omitempty"`
}

// Ask says whether the checkout asks for something. Empty means that it does not.
type Ask string

// The values of Ask.
const (
	Optional Ask = "optional"
	Required Ask = "required"
)
