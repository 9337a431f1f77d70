package request

import (
	"bytes"
	"cmp"
	"encoding/json"
	"maps"
	"slices"
	"strings"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/transport/internal/problem"
)

// settingNames are the fields that EventSpec reads. TestSettingNames compares them with engine.EventSpec.
var settingNames = strings.Fields(`venue_id event_date show_time space timezone chart_id stock_id name id_suffix unpublished series onsale_at offsale_at
	offsale_before_seconds hold_seconds prices
	ticket_types channel_prices seat_prices fees taxes vouchers ticket_rules reserved_types ticket_type_info keep_after_decline cancel_on_dispute resale
	checkout guest_checkout confirm_email mail_to strategy orphans limits pair_companions channels waiting_room`)

// EventDocument is a JSON object whose numbers are json.Number, so that they stay exact.
type EventDocument map[string]any

// EventPatch reads the settings in a merge patch. It leaves other fields unread, so that they are refused even if they are null.
func EventPatch(body *Fields) EventDocument {
	patch := EventDocument{}
	for _, name := range settingNames {
		if value, given := body.Value(name); given {
			patch[name] = value
		}
	}
	return patch
}

// Apply applies d to spec as a merge patch (RFC 7396). Only the settings that it names are checked again, because an embedding
// application may have given the others values that a request's limits would reject.
func (d EventDocument) Apply(spec *engine.EventSpec) error {
	if err := d.checkChannels(); err != nil {
		return err
	}
	if setsToNull(d, "timezone") {
		return problem.BadField("timezone", "cannot be removed: name a zone, such as Europe/Berlin or UTC")
	}
	settings, err := eventDocumentOf(spec)
	if err != nil {
		return err
	}

	// Build a body for a new event from the required settings and those that the patch names.
	toCheck := EventDocument{"venue_id": spec.VenueID, "event_date": spec.EventDate, "chart_id": spec.ChartID, "timezone": spec.Timezone}
	if spec.StockID != "" {
		toCheck = EventDocument{"stock_id": spec.StockID, "timezone": cmp.Or(spec.Timezone, "UTC")}
	} else if spec.ChartID == "" {
		toCheck["waiting_room"] = settings["waiting_room"] // it says that the event needs no chart
	}
	for name := range d {
		if value, has := settings[name]; has {
			toCheck[name] = value
		}
	}

	merged := EventDocument(merge(toCheck, d.withCodesOf(spec)))
	body := ReadObject(merged.Text())
	decoded := EventSpec(body)
	if err := body.Done(); err != nil {
		return err
	}

	changed, err := eventDocumentOf(&decoded)
	if err != nil {
		return err
	}
	for name := range d {
		settings[name] = changed[name]
	}
	*spec = engine.EventSpec{}
	if err := json.Unmarshal(settings.Text(), spec); err != nil {
		return err
	}
	d.removePresales(spec)
	d.replaceSaleEnd(spec)
	return nil
}

// Text returns the same JSON for equal documents.
func (d EventDocument) Text() []byte {
	text, _ := json.Marshal(d) // cannot fail: all values come from JSON
	return text
}

func decodeExactly(text []byte, to any) error {
	d := json.NewDecoder(bytes.NewReader(text))
	d.UseNumber()
	return d.Decode(to)
}

func eventDocumentOf(spec *engine.EventSpec) (d EventDocument, err error) {
	text, err := json.Marshal(spec)
	if err == nil {
		err = decodeExactly(text, &d)
	}
	fillNulls(d)
	return d, err
}

// fillNulls writes Go's nil maps, such as a ticket type without prices, as empty objects.
func fillNulls(object map[string]any) {
	for name, value := range object {
		if value == nil {
			object[name] = map[string]any{}
		} else if inner, ok := value.(map[string]any); ok {
			fillNulls(inner)
		}
	}
}

// replaceSaleEnd removes the fixed end of the sale if the patch sets the relative one, and vice versa. The engine rejects a patch
// that sets both.
func (d EventDocument) replaceSaleEnd(spec *engine.EventSpec) {
	fixed := d["offsale_at"] != nil
	relative := d["offsale_before_seconds"] != nil
	switch {
	case fixed && !relative:
		spec.OffsaleBeforeSeconds = nil
	case relative && !fixed:
		spec.OffsaleAt = nil
	}
}

// removePresales turns a null presale into the zero Presale, which tells the engine to remove it. The merge has only deleted the
// field, which means "no change".
func (d EventDocument) removePresales(spec *engine.EventSpec) {
	channels, _ := d["channels"].(map[string]any)
	for name, c := range spec.Channels {
		patch, _ := channels[name].(map[string]any)
		if setsToNull(patch, "presale") {
			c.Presale = new(engine.Presale)
			spec.Channels[name] = c
		}
	}
}

func setsToNull(patch map[string]any, field string) bool {
	value, given := patch[field]
	return given && value == nil
}

// merge applies a patch as in RFC 7396, section 2. It modifies target, which may be nil, but not patch. Its work is linear in
// the patch, whereas libraries that merge JSON text parse a value again at each level.
func merge(target, patch map[string]any) map[string]any {
	if target == nil {
		target = make(map[string]any, len(patch))
	}
	for name, value := range patch {
		switch value := value.(type) {
		case nil:
			delete(target, name)
		case map[string]any:
			inner, _ := target[name].(map[string]any)
			target[name] = merge(inner, value)
		default:
			target[name] = value
		}
	}
	return target
}

func (d EventDocument) VoucherCodes() []string {
	vouchers, _ := d["vouchers"].(map[string]any)
	return slices.Sorted(maps.Keys(vouchers))
}

// withCodesOf spells the patch's voucher codes as the event stores them. Codes are case-insensitive, but merge compares names exactly.
func (d EventDocument) withCodesOf(spec *engine.EventSpec) EventDocument {
	vouchers, ok := d["vouchers"].(map[string]any)
	if !ok {
		return d
	}
	spelled := make(map[string]any, len(vouchers))
	for _, code := range slices.Sorted(maps.Keys(vouchers)) {
		stored := strings.ToUpper(strings.TrimSpace(code))
		_, known := spec.Vouchers[stored]
		_, taken := spelled[stored]
		if known && !taken {
			spelled[stored] = vouchers[code]
		} else {
			// A new code keeps the sender's spelling, and so does a second spelling of the same code.
			spelled[code] = vouchers[code]
		}
	}
	out := maps.Clone(d)
	out["vouchers"] = spelled
	return out
}

// checkChannels refuses null for a channel's key, seats or sections. The engine keeps the old value of an omitted field, so the
// null would silently do nothing.
func (d EventDocument) checkChannels() error {
	channels, _ := d["channels"].(map[string]any)
	for _, name := range slices.Sorted(maps.Keys(channels)) {
		channel, _ := channels[name].(map[string]any)

		// Seats and sections are two ways to say the same, so either may be null if the patch gives the other.
		neverNull := []string{"key", "seat_ids", "sections"}
		if channel["seat_ids"] != nil || channel["sections"] != nil {
			neverNull = []string{"key"}
		}
		for _, field := range neverNull {
			if setsToNull(channel, field) {
				return problem.BadField("channels."+name+"."+field, "cannot be removed: set the whole channel to null to remove it, or seat_ids to an empty list to remove its seats")
			}
		}
	}
	return nil
}
