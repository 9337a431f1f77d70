package load

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"syscall"
	"time"

	"github.com/usherhq/usher/cmd/compare/internal/process"
)

// nginxConfig is what Debian ships, without what a single file does not need. It keeps connections forever, as Usher does,
// and writes no access log.
const nginxConfig = `worker_processes auto;
daemon off;
pid %[1]s/pid;
error_log stderr;
events { worker_connections 768; }
http {
	sendfile on;
	tcp_nopush on;
	access_log off;
	keepalive_requests 1000000000;
	default_type application/octet-stream;
	client_body_temp_path %[1]s/body;
	proxy_temp_path %[1]s/proxy;
	fastcgi_temp_path %[1]s/fastcgi;
	uwsgi_temp_path %[1]s/uwsgi;
	scgi_temp_path %[1]s/scgi;
	server { listen 127.0.0.1:%[2]d; root %[1]s; }
}
`

// NginxFile has clients who get a file of as many bytes as the packed map of so many seats, two bits for each.
func NginxFile(name string, seats int) *Load {
	return &Load{
		Name: name, Programs: []string{"nginx", "wrk"},
		Measure: func(ctx context.Context, lab *process.Lab, d time.Duration) (Figures, error) {
			return nginx(ctx, lab, seats, d)
		},
	}
}

func nginx(ctx context.Context, lab *process.Lab, seats int, d time.Duration) (Figures, error) {
	dir, err := lab.Folder("nginx")
	if err != nil {
		return Figures{}, err
	}
	port, err := process.Port()
	if err != nil {
		return Figures{}, err
	}
	config := filepath.Join(dir, "nginx.conf")
	if err := os.WriteFile(config, fmt.Appendf(nil, nginxConfig, dir, port), 0o644); err != nil {
		return Figures{}, err
	}
	if err := os.WriteFile(filepath.Join(dir, "map"), make([]byte, packedBytes(seats)), 0o644); err != nil {
		return Figures{}, err
	}
	if err := os.Chmod(dir, 0o755); err != nil { // nginx reads files as another user than root
		return Figures{}, err
	}
	server, err := lab.Start(ctx, syscall.SIGTERM, process.Listening(port), "nginx", "-e", "stderr", "-p", dir, "-c", config)
	return with(server, err, func() (Figures, error) {
		return get(ctx, lab, fmt.Sprintf("http://127.0.0.1:%d/map", port), packedBytes(seats), d)
	})
}
