package gate_test

import (
	"fmt"
	"log"
	"net/http"
	"os"

	"github.com/usherhq/usher/transport/client/gate"
)

func Example() {
	g, err := gate.New(gate.Config{
		Server:  "https://tickets.example.com",
		Key:     os.Getenv("GATE_KEY"),
		EventID: "shop:2030-01-01",
		Guard:   []string{"/buy"},
	})
	if err != nil {
		log.Fatal(err)
	}
	defer g.Close()

	shop := http.NewServeMux()
	shop.HandleFunc("POST /buy/pay", func(w http.ResponseWriter, r *http.Request) {
		g.Done(w, r) // frees the visitor's place
		fmt.Fprintln(w, "Thank you")
	})
	log.Print(http.ListenAndServe("127.0.0.1:3000", g.Wrap(shop)))
}
