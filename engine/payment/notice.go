package payment

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/usherhq/usher/engine/payment/internal/fields"
	"github.com/usherhq/usher/engine/payment/signed"
)

const (
	maxSecrets   = 2    // allows rotating a secret without downtime
	maxReference = 64   // characters of a payment's reference or id
	maxCharge    = 128  // characters of a charge's key
	maxNotice    = 4096 // bytes of a webhook's body
)

// noticeSecrets can be replaced at any time.
type noticeSecrets struct {
	current atomic.Pointer[[]signed.Secret]
}

func (s *noticeSecrets) replace(secrets []signed.Secret) error {
	if err := checkSecrets(secrets); err != nil {
		return err
	}
	secrets = slices.Clone(secrets)
	s.current.Store(&secrets)
	return nil
}

func (s *noticeSecrets) present() []signed.Secret {
	if all := s.current.Load(); all != nil {
		return *all
	}
	return nil
}

func checkSecrets(secrets []signed.Secret) error {
	if len(secrets) > maxSecrets {
		return fmt.Errorf("payment: there are %d webhook secrets; at most %d are allowed, the old one and the new one", len(secrets), maxSecrets)
	}
	for i, s := range secrets {
		if s.IsZero() {
			return fmt.Errorf("payment: webhook secret %d is empty", i+1)
		}
	}
	return nil
}

// readNotice verifies a webhook, and calls readField for each field of its body. The error wraps ErrBadNotice.
func readNotice(secrets []signed.Secret, h http.Header, body []byte, now time.Time,
	readField func(n *Notice, name string, value json.RawMessage) error,
) (n Notice, members map[string]json.RawMessage, err error) {
	if len(body) > maxNotice {
		return Notice{}, nil, fmt.Errorf("%w: the body has %d bytes; at most %d are allowed", ErrBadNotice, len(body), maxNotice)
	}
	n.ID, err = signed.Verify(secrets, h, body, now)
	if err != nil {
		return Notice{}, nil, fmt.Errorf("%w: %w", ErrBadNotice, err)
	}
	members, err = fields.Members(body)
	if err != nil {
		return Notice{}, nil, fmt.Errorf("%w: %w", ErrBadNotice, err)
	}
	for name, value := range members {
		if err := readField(&n, name, value); err != nil {
			return Notice{}, nil, err
		}
	}
	return n, members, nil
}

func noticeText(name string, value json.RawMessage, max int) (string, error) {
	text, ok := fields.Text(value)
	if !ok || !fields.Printable(text, max) {
		return "", badNotice(name, fmt.Sprintf("must be 1 to %d printable characters", max))
	}
	return text, nil
}

func badNotice(field, problem string) error {
	return fmt.Errorf("%w: %s %s", ErrBadNotice, field, problem)
}

var errMoney = errors.New(`must be {"amount": minor units from 0, "currency": three capital letters}`)

func parseMoney(raw json.RawMessage) (m Money, err error) {
	members, err := fields.Members(raw)
	if err != nil || len(members) != 2 {
		return Money{}, errMoney
	}
	var ok bool
	m.Amount, ok = fields.WholeNumber(members["amount"])
	if !ok {
		return Money{}, errMoney
	}
	m.Currency, ok = fields.Text(members["currency"])
	if !ok || len(m.Currency) != 3 {
		return Money{}, errMoney
	}
	if strings.ContainsFunc(m.Currency, func(c rune) bool { return c < 'A' || c > 'Z' }) {
		return Money{}, errMoney
	}
	return m, nil
}
