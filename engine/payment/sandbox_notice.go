package payment

import (
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/usherhq/usher/engine/payment/internal/fields"
	"github.com/usherhq/usher/engine/payment/signed"
)

const noticeType = "payment." // followed by a Status

// TakeNotices replaces the webhook secrets (at most two). Without any, all webhooks are rejected. It may be called while the
// sandbox is in use.
func (s *Sandbox) TakeNotices(secrets ...signed.Secret) error { return s.notices.replace(secrets) }

type sandboxNotice struct {
	Type      string `json:"type"`
	Charge    string `json:"charge"`
	PaymentID string `json:"payment_id"`
	Amount    *Money `json:"amount,omitempty"`
	Refunded  int64  `json:"refunded,omitempty"`
	Reason    string `json:"reason,omitempty"`
}

// SandboxNotice returns the body of a webhook about a charge's payment, in the format that ReadNotice reads. A Sandbox
// sends no webhooks itself: the caller signs and posts them.
//
//	{"type":"payment.authorized","charge":"hold_…","payment_id":"sandbox_…","amount"?:{…},"refunded"?:0,"reason"?:""}
func SandboxNotice(charge string, p Payment) []byte {
	n := sandboxNotice{
		Type: noticeType + string(p.Status), Charge: charge, PaymentID: p.ID, Refunded: p.Refunded, Reason: p.Reason,
	}
	if p.Amount != (Money{}) {
		n.Amount = &p.Amount
	}
	body, err := json.Marshal(n)
	if err != nil {
		panic(err) // unreachable: n has only strings and numbers
	}
	return body
}

// ReadNotice verifies and parses a webhook that is signed as package signed describes. The error wraps ErrBadNotice.
func (s *Sandbox) ReadNotice(h http.Header, body []byte, now time.Time) (Notice, error) {
	n, _, err := readNotice(s.notices.present(), h, body, now, (*Notice).sandboxField)
	if err != nil {
		return Notice{}, err
	}
	if n.Charge == "" || n.Payment.Status == "" || n.Payment.ID != sandboxID(n.Charge) {
		return Notice{}, badNotice("notice", "needs type, charge, and the charge's payment_id")
	}
	return n, nil
}

func (n *Notice) sandboxField(name string, value json.RawMessage) (err error) {
	switch name {
	case "type":
		n.Payment.Status, err = parseNoticeType(value)
	case "charge":
		n.Charge, err = noticeText(name, value, maxCharge)
	case "payment_id":
		n.Payment.ID, err = noticeText(name, value, maxReference)
	case "reason":
		n.Payment.Reason, err = noticeText(name, value, maxNotice)
	case "amount":
		n.Payment.Amount, err = parseMoney(value)
		if err != nil {
			err = badNotice(name, err.Error())
		}
	case "refunded":
		var ok bool
		n.Payment.Refunded, ok = fields.WholeNumber(value)
		if !ok {
			err = badNotice(name, "must be minor units, from 0")
		}
	default:
		err = badNotice(name, "is not a field of a sandbox webhook")
	}
	return err
}

func parseNoticeType(value json.RawMessage) (Status, error) {
	text, err := noticeText("type", value, maxReference)
	if err != nil {
		return "", err
	}
	word, ok := strings.CutPrefix(text, noticeType)
	status := Status(word)
	if ok && slices.Contains([]Status{Pending, Authorized, Captured, Voided, Refunded, Declined}, status) {
		return status, nil
	}
	return "", badNotice("type", fmt.Sprintf("must be %q and a payment's status", noticeType))
}
