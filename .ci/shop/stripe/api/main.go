// Command api serves package fakestripe on a free port of this machine, and prints its address. Tests have two more calls:
//
//	GET  /test/payments                    lists all payments
//	POST /test/bank/{intent}/{approve}     answers for the buyer at the bank; approve is true or false
package main

import (
	"encoding/json"
	"fmt"
	"log"
	"net"
	"net/http"

	"github.com/usherhq/usher/internal/fakestripe"
)

func main() {
	stripe := fakestripe.New(fakestripe.Config{})
	routes := http.NewServeMux()
	routes.Handle("/", stripe)
	routes.HandleFunc("GET /test/payments", func(w http.ResponseWriter, _ *http.Request) {
		_ = json.NewEncoder(w).Encode(stripe.Payments()) // the test notices if this fails
	})
	routes.HandleFunc("POST /test/bank/{intent}/{approve}", func(w http.ResponseWriter, r *http.Request) {
		if err := stripe.Authenticate(r.PathValue("intent"), r.PathValue("approve") == "true"); err != nil {
			http.Error(w, err.Error(), http.StatusConflict)
		}
	})
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		log.Fatal(err)
	}
	fmt.Printf("stripe: serving http://%s\n", l.Addr())
	log.Fatal(http.Serve(l, routes))
}
