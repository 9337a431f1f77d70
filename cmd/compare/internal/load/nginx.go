//go:build linux

package load

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/usherhq/usher/cmd/internal/process"
)

// NginxFile measures how fast nginx serves a file as large as a packed seat map.
func NginxFile(name string, seats int, tuned bool) *Load {
	return &Load{
		Name: name, Programs: []string{"nginx", "wrk"},
		measure: func(ctx context.Context, lab *process.Lab, d time.Duration) (Figures, error) {
			return nginx(ctx, lab, seats, tuned, d)
		},
	}
}

func nginx(ctx context.Context, lab *process.Lab, seats int, tuned bool, d time.Duration) (Figures, error) {
	dir, err := lab.Folder("nginx")
	if err != nil {
		return Figures{}, err
	}
	port, err := lab.Port()
	if err != nil {
		return Figures{}, err
	}

	directives, listen := nginxSettings(tuned, packedBytes(seats))
	config := filepath.Join(dir, "nginx.conf")
	if err := os.WriteFile(config, fmt.Appendf(nil, nginxConfig, dir, port, directives, listen), 0o644); err != nil {
		return Figures{}, err
	}
	if err := os.WriteFile(filepath.Join(dir, "map"), make([]byte, packedBytes(seats)), 0o644); err != nil {
		return Figures{}, err
	}
	if err := os.Chmod(dir, 0o755); err != nil { // if nginx starts as root, its workers run as another user
		return Figures{}, err
	}
	_, err = lab.Start(ctx, process.Options{Ready: process.Listening(port)}, "nginx", "-e", "stderr", "-p", dir, "-c", config)
	if err != nil {
		return Figures{}, err
	}
	return get(ctx, lab, fmt.Sprintf("http://127.0.0.1:%d/map", port), packedBytes(seats), d)
}

// nginxConfig keeps connections open indefinitely, as Usher does.
const nginxConfig = `worker_processes auto;
daemon off;
pid %[1]s/pid;
error_log stderr;
events { worker_connections 768; }
http {
	%[3]s
	access_log off;
	keepalive_requests 1000000000;
	default_type application/octet-stream;
	client_body_temp_path %[1]s/body;
	proxy_temp_path %[1]s/proxy;
	fastcgi_temp_path %[1]s/fastcgi;
	uwsgi_temp_path %[1]s/uwsgi;
	scgi_temp_path %[1]s/scgi;
	server { listen 127.0.0.1:%[2]d %[4]s; root %[1]s; }
}
`

// nginxSettings returns the fastest known settings for a file of size bytes if tuned is set, and otherwise Debian's defaults.
func nginxSettings(tuned bool, size int) (directives, listen string) {
	const sendfile, keepOpen = "sendfile on; tcp_nopush on;", "open_file_cache max=16;"
	switch {
	case !tuned:
		return sendfile, ""
	case size < 16<<10: // for a small file, copying is cheaper than sendfile's extra system calls
		return keepOpen, "reuseport"
	}
	return sendfile + keepOpen, "reuseport"
}
