// Command orders is a shop that keeps its orders in SQL, takes payments itself, and leaves its stock to Usher. It may be killed at any
// moment. docs/guides/own-database.md explains it. Begin with steps.go and recovery.go.
package main

import (
	"context"
	"database/sql"
	_ "embed"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"log"
	"net"
	"net/http"
	"os"
	"regexp"
	"strings"

	_ "github.com/jackc/pgx/v5/stdlib"
	_ "modernc.org/sqlite"

	"github.com/usherhq/usher/transport/client"
)

//go:embed schema.sql
var schema string

type shop struct {
	db       *sql.DB
	usher    *client.Client
	stock    string
	provider provider
}

func main() {
	listen := flag.String("listen", "127.0.0.1:7070", "the address to serve on")
	database := flag.String("db", "orders.db", "a file for SQLite, or a postgres:// URL")
	server := flag.String("usher", "http://127.0.0.1:8080", "Usher's URL. An API key is taken from SHOP_SECRET")
	stock := flag.String("stock", "shop", "the stock's ID")
	bank := flag.String("bank", "http://127.0.0.1:7071", "the payment provider's URL")
	flag.Parse()

	db, err := open(*database)
	check(err)
	usher, err := client.New(client.Config{Server: *server, Key: os.Getenv("SHOP_SECRET")})
	check(err)
	listener, err := net.Listen("tcp", *listen)
	check(err)
	fmt.Printf("orders: serving http://%s\n", listener.Addr())

	s := &shop{db: db, usher: usher, stock: *stock, provider: provider(*bank)}
	go s.keepInStep(context.Background())
	mux := http.NewServeMux()
	mux.HandleFunc("PUT /orders/{id}", s.putOrder)
	mux.HandleFunc("GET /orders/{id}", s.getOrder)
	check(http.Serve(listener, mux))
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func open(database string) (*sql.DB, error) {
	driver := "pgx"
	if !strings.HasPrefix(database, "postgres://") {
		driver = "sqlite"
		database += "?_pragma=busy_timeout(10000)"
	}
	db, err := sql.Open(driver, database)
	if err != nil {
		return nil, err
	}
	db.SetMaxOpenConns(4)
	_, err = db.Exec(schema)
	return db, err
}

// orderID matches IDs that are valid as an idempotency key, as a reference and in a URL.
var orderID = regexp.MustCompile(`^[\w-]{1,64}$`)

// putOrder stores an order and takes it as far as it can go. The caller chooses the ID, so a retry orders nothing new.
func (s *shop) putOrder(w http.ResponseWriter, r *http.Request) {
	id := r.PathValue("id")
	var body struct{ Customer, Item, Card string }
	err := json.NewDecoder(http.MaxBytesReader(w, r.Body, 4096)).Decode(&body)
	if err != nil || !orderID.MatchString(id) || body.Customer == "" || body.Item == "" || body.Card == "" {
		http.Error(w, "an order needs a customer, an item, a card, and an ID of letters, digits and hyphens", http.StatusBadRequest)
		return
	}

	const insert = `INSERT INTO orders (id, customer, item, card) VALUES ($1, $2, $3, $4) ON CONFLICT DO NOTHING`
	_, err = s.db.ExecContext(r.Context(), insert, id, body.Customer, body.Item, body.Card)
	var state string
	if err == nil {
		state, err = s.finish(r.Context(), id)
	}
	if err != nil {
		log.Printf("order %s: %v", id, err)
		http.Error(w, "the order is not finished: send it again", http.StatusServiceUnavailable)
		return
	}
	fmt.Fprintln(w, id, state)
}

func (s *shop) getOrder(w http.ResponseWriter, r *http.Request) {
	var id, state string
	err := s.db.QueryRowContext(r.Context(), `SELECT id, state FROM orders WHERE id = $1`, r.PathValue("id")).Scan(&id, &state)
	switch {
	case errors.Is(err, sql.ErrNoRows):
		http.NotFound(w, r)
	case err != nil:
		log.Print(err)
		http.Error(w, "the order cannot be read: try again", http.StatusServiceUnavailable)
	default:
		fmt.Fprintln(w, id, state)
	}
}
