// Command bank stands in for a payment provider. It accepts every card but "declined", and keeps its payments in memory.
package main

import (
	"encoding/json"
	"flag"
	"fmt"
	"log"
	"net"
	"net/http"
	"sync"
)

type bank struct {
	mu       sync.Mutex
	payments map[string]string // "charged", "declined" or "refunded", by order ID
}

func main() {
	listen := flag.String("listen", "127.0.0.1:7071", "the address to serve on")
	flag.Parse()
	listener, err := net.Listen("tcp", *listen)
	if err != nil {
		log.Fatal(err)
	}
	fmt.Printf("bank: serving http://%s\n", listener.Addr())

	b := &bank{payments: map[string]string{}}
	mux := http.NewServeMux()
	mux.HandleFunc("POST /charges/{id}", b.charge)
	mux.HandleFunc("POST /refunds/{id}", b.refund)
	mux.HandleFunc("GET /payments", b.list)
	log.Fatal(http.Serve(listener, mux))
}

func (b *bank) charge(w http.ResponseWriter, r *http.Request) {
	b.mu.Lock()
	defer b.mu.Unlock()
	id := r.PathValue("id")
	if b.payments[id] == "" {
		b.payments[id] = "charged"
		if r.FormValue("card") == "declined" {
			b.payments[id] = "declined"
		}
	}
	if b.payments[id] == "declined" {
		w.WriteHeader(http.StatusPaymentRequired)
	}
}

func (b *bank) refund(w http.ResponseWriter, r *http.Request) {
	b.mu.Lock()
	defer b.mu.Unlock()
	id := r.PathValue("id")
	if b.payments[id] != "charged" && b.payments[id] != "refunded" {
		http.NotFound(w, r)
		return
	}
	b.payments[id] = "refunded"
}

func (b *bank) list(w http.ResponseWriter, _ *http.Request) {
	b.mu.Lock()
	defer b.mu.Unlock()
	_ = json.NewEncoder(w).Encode(b.payments) // fails only if the caller has left
}
