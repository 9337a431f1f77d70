// Command centrifuged is a minimal server made with centrifugal/centrifuge, for the comparison of fan-out. It takes
// websockets at /live, believes any token, and publishes the body of POST /publish/{channel}. It keeps no history, so unlike
// Usher's clients, its clients cannot resume.
package main

import (
	"context"
	"flag"
	"io"
	"log"
	"net/http"
	"time"

	"github.com/centrifugal/centrifuge"
)

func main() {
	listen := flag.String("listen", "127.0.0.1:8000", "the address to listen on")
	lean := flag.Bool("lean", false, "use the options for many idle connections")
	flag.Parse()
	log.Fatal(serve(*listen, *lean))
}

func serve(address string, lean bool) error {
	node, err := centrifuge.New(centrifuge.Config{})
	if err != nil {
		return err
	}

	node.OnConnecting(func(_ context.Context, e centrifuge.ConnectEvent) (centrifuge.ConnectReply, error) {
		reply := centrifuge.ConnectReply{Credentials: &centrifuge.Credentials{UserID: e.Token}}
		if lean {
			reply.WriteDelay = time.Millisecond
			reply.WriteWithTimer = true // write from a timer, instead of a goroutine for each connection
		}
		return reply, nil
	})
	node.OnConnect(func(c *centrifuge.Client) {
		c.OnSubscribe(func(_ centrifuge.SubscribeEvent, reply centrifuge.SubscribeCallback) {
			reply(centrifuge.SubscribeReply{}, nil)
		})
	})
	if err := node.Run(); err != nil {
		return err
	}

	// Ping so rarely that no ping falls into a measurement.
	sockets := centrifuge.WebsocketConfig{PingPongConfig: centrifuge.PingPongConfig{PingInterval: time.Hour}}
	if lean {
		sockets.ReadBufferSize = 256
		sockets.UseWriteBufferPool = true
		sockets.ProcessCommandsOffReadLoop = true
	}
	mux := http.NewServeMux()
	mux.Handle("GET /live", centrifuge.NewWebsocketHandler(node, sockets))
	mux.HandleFunc("POST /publish/{channel}", func(w http.ResponseWriter, r *http.Request) {
		data, err := io.ReadAll(r.Body)
		if err == nil {
			_, err = node.Publish(r.PathValue("channel"), data)
		}
		if err != nil {
			http.Error(w, err.Error(), http.StatusInternalServerError)
		}
	})
	return (&http.Server{Addr: address, Handler: mux, ReadHeaderTimeout: time.Minute}).ListenAndServe()
}
