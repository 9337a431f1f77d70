package main

import (
	"context"
	"fmt"
	"net/http"
	"net/url"
	"time"
)

// provider is the URL of the command in ./bank. Its replacement must be idempotent too: a charge or refund that is retried with the same
// order ID moves no more money, and has the same result.
type provider string

// charge reports whether the card has paid. After an error, that is unknown.
func (p provider) charge(ctx context.Context, id, card string) (paid bool, err error) {
	return p.post(ctx, "/charges/"+id+"?card="+url.QueryEscape(card))
}

func (p provider) refund(ctx context.Context, id string) error {
	_, err := p.post(ctx, "/refunds/"+id)
	return err
}

func (p provider) post(ctx context.Context, target string) (accepted bool, err error) {
	ctx, cancel := context.WithTimeout(ctx, 20*time.Second)
	defer cancel()
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, string(p)+target, nil)
	if err != nil {
		return false, err
	}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return false, err
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK && response.StatusCode != http.StatusPaymentRequired {
		return false, fmt.Errorf("the payment provider says %s", response.Status)
	}
	return response.StatusCode == http.StatusOK, nil
}
