package botcheck

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
)

// verdict is a service's response. The services differ in which of the optional fields they send.
type verdict struct {
	Success  *bool    `json:"success"`
	Errors   []string `json:"error-codes"`
	Score    *float64 `json:"score"`
	Action   *string  `json:"action"`
	Hostname *string  `json:"hostname"`
}

// outages are the error codes of Turnstile, hCaptcha and reCAPTCHA that are never the buyer's fault.
var outages = []string{"missing-input-secret", "invalid-input-secret", "invalid-parsed-secret", "invalid-widget-id", "internal-error"}

// mismatches are the codes for keys that do not belong together, and for requests that a service cannot read. A bot can
// provoke them too, for example with a token of another site.
var mismatches = []string{
	"sitekey-secret-mismatch", "invalid-sitekey", "invalid-keys", "not-using-dummy-passcode", "not-using-dummy-secret",
	"bad-request", "missing-remoteip", "invalid-remoteip",
}

// fault returns an error if the service could not judge the token. That includes success with an error code: some services accept
// everybody once their quota is used up.
//
// proven means that the service has accepted an earlier token with the same secret. A mismatch is then blamed on the token, so
// that a bot cannot switch the service off for everybody.
func (v *verdict) fault(proven bool) error {
	for _, code := range v.Errors {
		misconfigured := !proven && slices.Contains(mismatches, code)
		if *v.Success || slices.Contains(outages, code) || misconfigured {
			return fmt.Errorf("it says %.100q", code)
		}
	}
	return nil
}

// defaultMinScore is the threshold that reCAPTCHA recommends to begin with.
const defaultMinScore = 0.5

// objection says why a token that the service has accepted is not good enough, or returns "".
func (v *Verifier) objection(result *verdict) string {
	if result.Score != nil {
		score := *result.Score
		if v.isHCaptcha() {
			score = 1 - score // hCaptcha reports the risk
		}
		const rounding = 1e-9
		if least := cmp.Or(v.MinScore, defaultMinScore); score+rounding < least {
			return fmt.Sprintf("its score is %.2f, below %g", score, least)
		}
	}
	if v.Action != "" && result.Action != nil && *result.Action != v.Action {
		return fmt.Sprintf("its action is %.100q, not %q", *result.Action, v.Action)
	}
	if len(v.Hostnames) == 0 || !v.namesHost(result) {
		return ""
	}
	if !slices.ContainsFunc(v.Hostnames, func(own string) bool { return strings.EqualFold(own, *result.Hostname) }) {
		return fmt.Sprintf("its hostname is %.100q, not one of %q", *result.Hostname, v.Hostnames)
	}
	return ""
}

func (v *Verifier) namesHost(result *verdict) bool {
	if result.Hostname == nil {
		return false
	}
	isPlaceholder := v.isHCaptcha() && *result.Hostname == "not-provided"
	return !isPlaceholder
}

func (v *Verifier) isHCaptcha() bool {
	return strings.Contains(strings.ToLower(v.Name+" "+v.URL), "hcaptcha")
}
