// Seller makes sales with the Go client, which is another module. sellers_test.go describes its input and output.
package main

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"log"
	"os"
	"sync"

	"github.com/usherhq/usher/transport/client"
)

type order struct {
	Holder  string `json:"holder_id"`
	EventID string `json:"event_id"`
	SeatID  string `json:"seat_id"`
}

type receipt struct {
	Holder    string `json:"holder_id"`
	HoldID    string `json:"hold_id"`
	BookingID string `json:"booking_id"`
	Code      string `json:"code"`
	Outcome   string `json:"outcome"`
	Error     string `json:"error"`
}

func main() {
	usher, err := client.New(client.Config{Server: os.Getenv("USHER_SERVER"), Key: os.Getenv("SHOP_SECRET")})
	check(err)
	var printing sync.Mutex
	out := json.NewEncoder(os.Stdout)
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		var o order
		check(json.Unmarshal(lines.Bytes(), &o))
		go func() {
			r := sell(usher, o)
			printing.Lock()
			defer printing.Unlock()
			check(out.Encode(r))
		}()
	}
}

func sell(usher *client.Client, o order) receipt {
	ctx := context.Background()
	r := receipt{Holder: o.Holder}
	hold, err := usher.Reserve(ctx, client.HoldRequest{EventID: o.EventID, SeatIDs: []string{o.SeatID}, HolderID: o.Holder})
	if err != nil {
		return r.failed(err)
	}
	r.HoldID = hold.HoldID
	request := client.BookRequest{HoldID: hold.HoldID, Payment: client.PaymentRequest{Method: "external", Reference: o.Holder}}
	booking, _, err := usher.Book(ctx, request, client.Header("Usher-Reason", o.Holder))
	if err != nil {
		return r.failed(err)
	}
	if booking == nil {
		return r.failed(errors.New("the payment is pending"))
	}
	r.BookingID = booking.BookingID
	return r
}

func (r receipt) failed(err error) receipt {
	r.Error = err.Error()
	if e := (*client.Error)(nil); errors.As(err, &e) {
		r.Code = e.Code
		r.Outcome = string(e.Outcome)
	}
	return r
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
