// Command mounted is an application that serves Usher below /tickets, for the browser tests. It prints its URL.
package main

import (
	"context"
	"flag"
	"fmt"
	"log"
	"net"
	"net/http"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/transport"
	"github.com/usherhq/usher/transport/console"
	"github.com/usherhq/usher/transport/oidc"
	"github.com/usherhq/usher/transport/web"
)

func main() {
	dir := flag.String("data", "", "the data directory")
	issuer := flag.String("issuer", "", "the OpenID Connect provider")
	secret := flag.String("secret", "", "the client secret at that provider")
	flag.Parse()

	e := must(engine.Open(context.Background(), engine.Config{Dir: *dir, Groups: 1}))
	provider := must(oidc.New(oidc.Config{
		Issuer: *issuer, ClientID: "usher", ClientSecret: func() string { return *secret }, Name: "Playhouse ID",
		Groups: []oidc.Group{{Name: "it", Role: access.Admin}},
	}))
	server := must(transport.New(transport.Config{
		Engine: transport.View(e), Page: web.Handler(), Console: console.Handler(), SignIn: transport.SignIn{Provider: provider},
	}))

	mux := http.NewServeMux()
	mux.Handle("/tickets/", http.StripPrefix("/tickets", server.Handler()))
	mux.HandleFunc("/", func(w http.ResponseWriter, r *http.Request) {
		fmt.Println("outside:", r.URL)
		http.NotFound(w, r)
	})
	listener := must(net.Listen("tcp", "127.0.0.1:0"))
	fmt.Printf("serving http://%s/tickets\n", listener.Addr())
	log.Fatal(http.Serve(listener, mux))
}

func must[T any](v T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return v
}
