package commands

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"regexp"

	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/cmd/usher/internal/client"
	"github.com/usherhq/usher/engine"
)

// settingFlags are the settings that usher event create, change and copy share. They are written over the JSON of --settings.
type settingFlags struct {
	Name           string      `help:"Name of the event, as buyers see it."`
	ShowTime       string      `placeholder:"HH:MM" help:"The time of the show at the venue. Needed if the venue has several on that day."`
	Space          string      `env:"-" placeholder:"ID" help:"The screen, room or vehicle, e.g. screen-2. Events in different spaces of a venue can start at the same time."`
	OnsaleAt       string      `placeholder:"TIME" help:"When sales begin, e.g. '2026-12-01 10:00' in the event's time zone, or 2026-12-01T09:00:00Z. A new event without it is on sale at once."`
	OffsaleAt      string      `placeholder:"TIME" help:"When sales end, in the same form. Seats held at that time can still be paid. Without it, sales end with the event's day."`
	OffsaleBefore  *cli.Period `env:"-" placeholder:"DURATION" help:"End sales so long before the start, also if that moves: 15m, 2h or 1d. 0 is the start itself."`
	OffsaleAfter   *cli.Period `env:"-" placeholder:"DURATION" help:"End sales so long after the start. A night without a show time starts at midnight, so 28h is 04:00 the next morning."`
	HoldSeconds    int         `placeholder:"N" help:"How long a hold lasts, 1 to 3600. A new event without it has 480."`
	Price          []string    `sep:"none" placeholder:"CATEGORY=AMOUNT" help:"Price of a category, e.g. 'Stalls=25.00 EUR'. A whole number is in minor units: 2500EUR. Repeatable. Each category needs one, which can be 0, unless the event has neither prices nor guests."`
	Orphans        string      `placeholder:"POLICY" help:"Whether a claim may leave a single free seat between others: allow, avoid or forbid. A new event without it allows that."`
	PerHolder      int         `placeholder:"N" help:"How many seats and standing places one holder may have, 1 to 1000."`
	PerProduct     []string    `env:"-" placeholder:"PRODUCT=N" help:"How many of a product one holder may have, e.g. air=1 for all items or areas named air or air.SIZE. 0 removes the limit. Repeatable."`
	MaxHoldSeconds int         `placeholder:"N" help:"How long a hold can last in all, with extensions and payments. Without it: two hours for buyers' tokens, and no limit for keys."`
	MinPerClaim    int         `placeholder:"N" help:"The fewest seats and places in one hold, 1 to 1000."`
	MaxPerClaim    int         `placeholder:"N" help:"The most seats and places in one hold, 1 to 1000."`
	NetworkPercent int         `placeholder:"N" help:"The share of the places and of the line that the guests at one IP address may have, 1 to 100. A new event without it has 5, and 100 sets no bound."`
	PairCompanions *bool       `help:"Sell companion seats only with an accessible seat, except at the counter. --pair-companions=false turns it off."`
	Resale         string      `enum:",always,when_sold_out,off" default:"" placeholder:"always|when_sold_out|off" help:"When buyers can list their tickets for resale. A new event without it always allows that."`
	channelFlags
	guessableFlag
	GuestCheckout  *bool    `help:"Let visitors buy as guests, without an account at a shop. --guest-checkout=false turns it off."`
	ConfirmEmail   *bool    `help:"Have guests confirm an e-mail address before they queue or hold seats. --confirm-email=false turns it off."`
	MailTo         string   `enum:",guests,everyone,nobody" default:"" placeholder:"guests|everyone|nobody" help:"Which buyers get mail. A new event without it sends mail to guests."`
	AskEmail       string   `enum:",optional,required" default:"" placeholder:"optional|required" help:"Have the checkout ask for the buyer's e-mail address."`
	AskName        string   `enum:",optional,required" default:"" placeholder:"optional|required" help:"Have the checkout ask for the buyer's name."`
	AskTicketNames string   `enum:",optional,required" default:"" placeholder:"optional|required" help:"Have the checkout ask for a name for each ticket."`
	TermsURL       string   `placeholder:"URL" help:"The terms that buyers must accept. Each booking records this address."`
	TypeName       []string `sep:"none" env:"-" placeholder:"TYPE=NAME" help:"What buyers see for a ticket type, e.g. 'child=Child under 14'. Repeatable."`
	FeeName        []string `sep:"none" env:"-" placeholder:"FEE=NAME" help:"What buyers see for a fee, e.g. 'service=Service fee'. Repeatable."`
	Settings       string   `placeholder:"JSON" help:"More settings, as in the body of the API's request, e.g. ticket_types, fees, taxes or vouchers. Flags take precedence."`
}

// addSettings adds the flags and eventDate, which may be empty, to body. It checks only what the server cannot check.
func (f *settingFlags) addSettings(body object, eventDate string) error {
	if err := checkForms(eventDate, f.ShowTime); err != nil {
		return err
	}
	addGiven(body, object{
		"name": f.Name, "event_date": eventDate, "show_time": f.ShowTime, "onsale_at": f.OnsaleAt, "offsale_at": f.OffsaleAt, "orphans": f.Orphans,
	})
	addGiven(body, object{"space": f.Space, "hold_seconds": f.HoldSeconds, "mail_to": f.MailTo, "resale": f.Resale, "allow_guessable": f.AllowGuessable})
	for name, on := range map[string]*bool{"guest_checkout": f.GuestCheckout, "confirm_email": f.ConfirmEmail, "pair_companions": f.PairCompanions} {
		if on != nil {
			body[name] = *on
		}
	}

	// The remaining flags set single entries of nested objects, and keep the other entries that --settings gave.
	limits := map[string]int{
		"per_holder": f.PerHolder, "max_hold_seconds": f.MaxHoldSeconds, "min_per_claim": f.MinPerClaim, "max_per_claim": f.MaxPerClaim,
		"network_percent": f.NetworkPercent,
	}
	for name, n := range limits {
		if n != 0 {
			nestedObject(body, "limits")[name] = n
		}
	}
	prices, err := parsePrices(f.Price)
	if err != nil {
		return err
	}
	for category, price := range prices {
		nestedObject(body, "prices")[category] = price
	}
	for name, text := range map[string]string{"email": f.AskEmail, "name": f.AskName, "ticket_names": f.AskTicketNames, "terms_url": f.TermsURL} {
		if text != "" {
			nestedObject(body, "checkout")[name] = text
		}
	}
	return cmp.Or(
		addDisplayNames(body, "ticket_type_info", f.TypeName, "--type-name TYPE=NAME, e.g. 'child=Child under 14'"),
		addDisplayNames(body, "fees", f.FeeName, "--fee-name FEE=NAME, e.g. 'service=Service fee'"),
		f.addProductLimits(body),
		f.addRelativeOffsale(body),
		f.addChannels(body),
		f.addPresales(body),
	)
}

// addProductLimits adds --per-product. A 0 becomes null, which removes the limit.
func (f *settingFlags) addProductLimits(body object) error {
	limits, err := cli.Counts(f.PerProduct, "--per-product PRODUCT=N, e.g. air=1")
	for product, n := range limits {
		entries := nestedObject(nestedObject(body, "limits"), "per_product")
		entries[product] = n
		if n == 0 {
			entries[product] = nil
		}
	}
	return err
}

func (f *settingFlags) addRelativeOffsale(body object) error {
	hasBefore := f.OffsaleBefore != nil
	hasAfter := f.OffsaleAfter != nil
	hasBoth := hasBefore && hasAfter
	switch {
	case !hasBefore && !hasAfter:
	case hasBoth || f.OffsaleAt != "":
		return errors.New("a sale has one end: give only one of --offsale-at, --offsale-before and --offsale-after")
	case hasBefore:
		body["offsale_before_seconds"] = f.OffsaleBefore.Seconds()
	default:
		body["offsale_before_seconds"] = -f.OffsaleAfter.Seconds() // the API expresses "after" as a negative "before"
	}
	return nil
}

// addDisplayNames reads KEY=NAME. An empty name becomes null, which removes the name.
func addDisplayNames(body object, setting string, texts []string, want string) error {
	names, err := cli.Pairs(texts, want)
	for key, name := range names {
		entry := nestedObject(nestedObject(body, setting), key)
		entry["display_name"] = name
		if name == "" {
			entry["display_name"] = nil
		}
	}
	return err
}

// dateForm and timeForm also match the empty value of a flag that was not given.
var (
	dateForm = regexp.MustCompile(`^(\d{4}-\d{2}-\d{2})?$`)
	timeForm = regexp.MustCompile(`^(\d{2}:\d{2})?$`)
)

// checkForms refuses dates in other forms instead of guessing: 5/1 is in May for some people and in January for others.
func checkForms(eventDate, showTime string) error {
	if !dateForm.MatchString(eventDate) {
		return fmt.Errorf("--event-date %q: want YYYY-MM-DD, e.g. 2030-05-31 for the last day of May", eventDate)
	}
	if !timeForm.MatchString(showTime) {
		return fmt.Errorf("--show-time %q: want HH:MM of 24 hours, e.g. 19:30 for half past seven in the evening", showTime)
	}
	return nil
}

func parsePrices(texts []string) (map[string]engine.Money, error) {
	prices := map[string]engine.Money{}
	for _, text := range cli.SplitPrices(texts) {
		category, price, err := cli.ParsePrice(text)
		if err != nil {
			return nil, err
		}
		if _, twice := prices[category]; twice {
			return nil, fmt.Errorf("--price: category %q is given twice", category)
		}
		prices[category] = price
	}
	return prices, nil
}

func parseSettings(text string) (object, error) {
	if text == "" {
		return object{}, nil
	}
	notAnObject := errors.New(`--settings: want a JSON object such as {"keep_after_decline":true}`)
	if !json.Valid([]byte(text)) { // Decode alone would ignore any text after the object
		return nil, notAnObject
	}
	var all object // stays nil if the JSON is null
	if err := client.Decode([]byte(text), &all); err != nil || all == nil {
		return nil, notAnObject
	}
	return all, nil
}
