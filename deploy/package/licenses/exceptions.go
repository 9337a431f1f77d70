package main

import _ "embed"

// The keys of these exceptions include the version, so that an update makes somebody read the licence again.

var (
	//go:embed texts/altcha-lib-go.txt
	altchaLicense string
	//go:embed texts/metalist.txt
	metalistLicense string
	//go:embed texts/Unlicense.txt
	unlicense string
)

// licensesElsewhere holds the licences of components that are distributed without their text.
var licensesElsewhere = map[string]document{
	"github.com/altcha-org/altcha-lib-go/v2 v2.4.1": {"LICENSE.txt in the root of its repository", altchaLicense},
	"wouter-preact 3.11.1":                          {"the licence that its package.json names", unlicense},
}

// wordyLicenses lists the components whose licence file has much text besides the licence, but adds no terms.
var wordyLicenses = map[string]bool{
	"lucide-preact 1.74.0": true, // it lists the icons that come from Feather
}
