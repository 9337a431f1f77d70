// Package venue defines how a venue presents itself to buyers: on its page, on tickets and in mail.
package venue

// Profile is the public face of a venue. Every field but VenueID is optional.
type Profile struct {
	VenueID      string `json:"venue_id"`
	Name         string `json:"name,omitempty"`
	Address      string `json:"address,omitempty"`       // postal; it may have several lines
	ContactEmail string `json:"contact_email,omitempty"` // where buyers' replies go
	TermsURL     string `json:"terms_url,omitempty"`
	PrivacyURL   string `json:"privacy_url,omitempty"`
	Language     string `json:"language,omitempty"`    // of mail to buyers whose language is unknown, as a BCP 47 tag
	LogoSHA256   string `json:"logo_sha256,omitempty"` // hex; empty: it has no logo. Read-only
}

// Logo is a venue's logo. The zero value is none.
type Logo struct {
	Type string // image/png or image/jpeg, which every mail program shows
	Data []byte
}
