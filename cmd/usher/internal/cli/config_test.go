package cli

import (
	"encoding/binary"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"
	"time"
	"unicode/utf16"

	"github.com/alecthomas/kong"
)

// server has a flag of each kind.
type server struct {
	Data       string `placeholder:"DIR"`
	Listen     string `default:"127.0.0.1:80"`
	NodeID     string `name:"node-id"`
	LogLevel   string `enum:"debug,info" default:"info"`
	Groups     int
	Score      *float64
	Grace      time.Duration
	Retention  *Period
	Private    bool
	Calls      bool     `negatable:""`
	Join       []string `placeholder:"ADDR"`
	Store      string   `placeholder:"URL"`
	Hook       []string `secret:"" sep:"none" placeholder:"URL"`
	SecretFile []string `sep:"none" placeholder:"FILE"`
	Password   string   `secret:""`
	TLSCert    string   `name:"tls-cert" xor:"tls" placeholder:"FILE"`
	ACMEDomain string   `name:"acme-domain" xor:"tls"`
}

// parseFile parses the command line of a server whose configuration file, etc/u.yaml below the working directory, has a text.
func parseFile(t *testing.T, text string, args ...string) (server, *Config, error) {
	t.Helper()
	if err := errors.Join(os.MkdirAll("etc", 0o700), os.WriteFile("etc/u.yaml", []byte(text), 0o600)); err != nil {
		t.Fatal(err)
	}
	var cli struct {
		Serve struct {
			ConfigFlag
			server
		} `cmd:""`
		Gateway struct {
			ConfigFlag
			Upstream string
		} `cmd:""`
	}
	c := new(Config)
	_, err := kong.Must(&cli, kong.Name("usher"), kong.DefaultEnvars("TEST"), c.Option()).Parse(append([]string{"serve", "--config", "etc/u.yaml"}, args...))
	return cli.Serve.server, c, err
}

func utf16Text(order binary.AppendByteOrder, text string) string {
	var raw []byte
	for _, unit := range utf16.Encode([]rune(text)) {
		raw = order.AppendUint16(raw, unit)
	}
	return string(raw)
}

// Each file means the same as a command line.
func TestFileIsLikeFlags(t *testing.T) {
	t.Chdir(t.TempDir())
	const two, twoFlags = "node-id: zürich\r\ngroups: 2\r\n", "--node-id=zürich --groups=2"
	for text, flags := range map[string]string{
		"": "", "# nothing\n": "", "---\n": "", "{}": "", "\ufeff": "", "node-id:\njoin: []\ngroups: ~\nhook: null\n": "",

		two: twoFlags, "\ufeff" + two: twoFlags, "---\n" + two + "---\n": twoFlags, "  node-id:\tzürich\t# n\n  groups: '2'": twoFlags,
		utf16Text(binary.LittleEndian, "\ufeff"+two):                      twoFlags,
		utf16Text(binary.BigEndian, "\ufeff"+two):                         twoFlags,
		`{"node-id":"z\u00fcrich","groups":2}`:                            twoFlags,
		"{\r\n\t\"node-id\": \"zürich\",\r\n\t\"groups\": 2,\r\n}\r\n":    twoFlags,
		`{"store":"s3:\/\/b\/p", "private": true, "join": ["a:1","b:1"]}`: "--store=s3://b/p --private --join=a:1,b:1",

		"node-id: 0123": "--node-id=0123", "node-id: 1e3": "--node-id=1e3", "node-id: 1.10": "--node-id=1.10", "node-id: no": "--node-id=no",
		"node-id: 2030-05-01": "--node-id=2030-05-01", "node-id: 12:30": "--node-id=12:30", "node-id: !!str 7": "--node-id=7",
		"node-id: -x": "--node-id=-x", "node-id: |\n  n1\n": "--node-id=n1", "listen: off": "--listen=off", "listen: :80": "--listen=:80", `listen: ""`: "--listen=",

		"private: on": "--private", "private: Yes": "--private", `private: "true"`: "--private", "private: OFF": "", "private: 0": "",
		"score: 0": "--score=0", "retention: 14d": "--retention=14d", "grace: 0": "--grace=0",

		"join: a:1, b:1": "--join=a:1 --join=b:1", "join:\n- a:1\n- b:1,c:1": "--join=a:1,b:1,c:1", "listen: &a a:1\njoin: [*a]": "--listen=a:1 --join=a:1",
		"hook: ['https://a/?x=1,2', https://b]": "--hook=https://a/?x=1,2 --hook=https://b",
	} {
		want, _, err := parseFile(t, "", strings.Fields(flags)...)
		if err != nil {
			t.Fatal(err)
		}
		if got, _, err := parseFile(t, text); err != nil || !reflect.DeepEqual(got, want) {
			t.Errorf("%q: %+v, %v; want %+v", text, got, err, want)
		}
	}
}

func TestErrorsNameLineAndCause(t *testing.T) {
	t.Chdir(t.TempDir())
	for text, want := range map[string]string{
		"groups: 1\nlsiten: x":   `:2: unknown key "lsiten", did you mean listen?`,
		"log_level: info":        `:1: unknown key "log_level", did you mean log-level?`,
		"LogLevel: info":         `did you mean log-level?`,
		"--log-level: info":      `did you mean log-level?`,
		"TEST_LOG_LEVEL: info":   `did you mean log-level?`,
		"log–level: info":        `did you mean log-level?`,
		"data-dir: x":            `did you mean data?`,
		"hooks: [x]":             `did you mean hook?`,
		"tls:\n  cert: x":        `:1: unknown key "tls": keys are not nested, did you mean tls-cert?`,
		"serve:\n  data: x":      `keys are not nested, did you mean data?`,
		"upstream: x":            `upstream is a key of usher gateway`,
		"colour: x":              `the keys are the flags in usher serve --help`,
		"help: true":             `unknown key "help"`,
		"config: other.yaml":     `cannot include`,
		"secret: hunter2":        `a secret goes into a file of its own, which secret-file names`,
		"whsec_hunter2:":         `:1: unknown key: want lines`,
		"https://a:hunter2@b: x": `:1: unknown key: want lines`,
		"? [hunter2]\n: x":       `:1: unknown key: want lines`,

		"groups: 1\n\ngroups: 2":         `:3: groups is already set in line 1`,
		"join: a\njoin: b":               `write several values as a list`,
		"groups: 1\n---\ngroups: 2":      `:2: a second document`,
		"a: 1\nb: 1\nc: 1\nd:\ne:\nf:\n": `and 1 more`,

		"groups: hunter2":             `:1: groups: want a whole number`,
		"groups: 1e3":                 `want a whole number`,
		"groups: 010":                 `without a leading zero`,
		"score: hunter2":              `score: want a number`,
		"grace: 30":                   `grace: want a time with its unit`,
		"retention: hunter2":          `retention: the value is not a duration`,
		"private: hunter2":            `private: want true or false`,
		"log-level: hunter2":          `want one of debug, info`,
		"listen: [hunter2]":           `want one value, not a list`,
		"listen: {a: hunter2}":        `want one value, not a mapping`,
		"join:\n  a: hunter2":         `want a list of values, such as [ADDR]`,
		"join:\n- a\n-\n":             `an item of the list is empty`,
		"join: &a [*a]":               `want a list of values`,
		"password: !hunter2 x":        `tags are not supported`,
		"node-id: ${HOSTNAME}":        `variables are not expanded: write the value, or set TEST_NODE_ID or --node-id`,
		"data: /srv/$NODE":            `variables are not expanded`,
		"data: $HOME/usher":           `variables are not expanded`,
		"data: ~/usher":               `~ is not expanded`,
		`data: "C:\new"`:              `use single quotes`,
		"node-id: “n1”":               `typographic quotes`,
		"node-id: |\n  a\n  b":        `more than one line`,
		"node-id: sk_live_hunter2":    `the value is a secret`,
		"secret-file: whsec_hunter2":  `looks like a secret`,
		"hook: https://a/" + redacted: `replace ` + redacted,

		"secret-file: 0x4AAAAAAAhunter2hunter2": `looks like a secret`,

		"groups: 1\njoin:\n\t- a":                 `:3: the line is indented with a tab`,
		"groups: 1\ndata: \"C:\\Users\"":          `:2: in double quotes a backslash`,
		"groups: 1\nlisten: [::1]:80":             `:2: the value begins with a character`,
		"groups: 1\npassword: *hunter2":           `:2: the value begins with a character`,
		"join: [*hunter2]":                        `a value begins with *`,
		"groups: 1\n  listen: x":                  `:2: unexpected colon`,
		"groups: 1\npassword:hunter2\n":           `:2: want lines such as`,
		"password:hunter2":                        `:1: want lines such as`,
		"TEST_PASSWORD=hunter2\nTEST_GROUPS=1":    `:1: want lines such as`,
		"- groups: 1":                             `:1: want lines such as`,
		"password: 'hunter2":                      `:1: invalid YAML`,
		"{\n\t\"groups\": 1\n\t\"data\": \"x\"}":  `invalid YAML`,
		"groups: 1\nnode-id: z\xfcrich":           `:2: the text is not UTF-8`,
		"groups: 1\nnode-id: \x1b[0m":             `:2: the line has a control character`,
		utf16Text(binary.LittleEndian, "data: x"): `UTF-16 without a byte order mark`,
		strings.Repeat("#", maxConfigFile+1):      `more than 1 MiB`,
	} {
		_, _, err := parseFile(t, text)
		if _, ours := errors.AsType[*ConfigError](err); !ours || !strings.Contains(err.Error(), "etc/u.yaml") || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "hunter2") {
			t.Errorf("%.60q: %v; want %s", text, err, want)
		}
	}
}

func TestFlagsWinOverVariablesOverFile(t *testing.T) {
	t.Chdir(t.TempDir())
	const file = "listen: file\nnode-id: file\nstore: file\npassword: file\njoin: [a, b]\nprivate: on\ncalls: on\ntls-cert: x\nhook: https://a/" + redacted
	for name, value := range map[string]string{"LISTEN": "variable", "NODE_ID": "variable", "STORE": "", "HOOK": "https://b"} {
		t.Setenv("TEST_"+name, value)
	}
	got, _, err := parseFile(t, file, "--listen=flag", "--join=c", "--private=false", "--no-calls", "--acme-domain=flag")
	want := server{Listen: "flag", NodeID: "variable", Password: "file", Join: []string{"c"}, Hook: []string{"https://b"}, ACMEDomain: "flag", LogLevel: "info"}
	if err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("%+v, %v; want %+v", got, err, want)
	}
	if _, _, err := parseFile(t, "tls-cert: x\nacme-domain: y"); err == nil {
		t.Error("a file may have two keys that exclude each other")
	}
	if _, _, err := parseFile(t, "groups: many", "--groups=1"); err == nil {
		t.Error("an invalid value is found only once the flag is gone")
	}
}

func TestPathsStartAtTheFile(t *testing.T) {
	t.Chdir(t.TempDir())
	etc, err := filepath.Abs("etc")
	if err = errors.Join(err, os.Mkdir(etc, 0o700), os.WriteFile("etc/whsec_a,b", nil, 0o600)); err != nil {
		t.Fatal(err)
	}
	elsewhere := t.TempDir()
	got, _, err := parseFile(t, fmt.Sprintf("data: ../data\nsecret-file: ['whsec_a,b', 'c,d', '%s']", elsewhere), "--tls-cert=cert.pem")
	files := []string{filepath.Join(etc, "whsec_a,b"), filepath.Join(etc, "c"), filepath.Join(etc, "d"), elsewhere}
	if err != nil || got.Data != filepath.Join(etc, "../data") || !reflect.DeepEqual(got.SecretFile, files) || got.TLSCert != "cert.pem" {
		t.Errorf("%+v, %v", got, err)
	}
}

func TestShowIsReadBack(t *testing.T) {
	t.Chdir(t.TempDir())
	t.Setenv("TEST_RETENTION", "14d")
	first, c, err := parseFile(t, "node-id: 0123\nprivate: on", "--groups", "010", "--join", `a\,b,[::1]:1`, "--grace=1m", "--grace", "90s", "--listen=off", "--score=0")
	var shown strings.Builder
	if err != nil || c.Show(&shown) != nil {
		t.Fatal(err)
	}
	const want = `listen: "off" # --listen
node-id: "0123" # etc/u.yaml:1
log-level: info # default
groups: 8 # --groups
score: 0 # --score
grace: 90s # --grace
retention: 14d # TEST_RETENTION
private: true # etc/u.yaml:2
join: # --join
  - a\,b
  - '[::1]:1'
`
	if shown.String() != want {
		t.Errorf("shown:\n%s", &shown)
	}
	if err := os.Unsetenv("TEST_RETENTION"); err != nil {
		t.Fatal(err)
	}
	if again, _, err := parseFile(t, shown.String()); err != nil || !reflect.DeepEqual(again, first) {
		t.Errorf("%+v, %v; want %+v", again, err, first)
	}
}

// Neither Show nor an error that quotes the value has the secret.
func TestSecretsAreLeftOut(t *testing.T) {
	t.Chdir(t.TempDir())
	for arg, want := range map[string]string{
		"--password=hunter2":                                     "password: <redacted>",
		"--secret-file=whsec_hunter2":                            "- <redacted>",
		"--node-id=sk_live_hunter2":                              "node-id: <redacted>",
		"--node-id=postgres://ada:hunter2@db/x?password=hunter2": "postgres://<redacted>@db/x?<redacted>",
		"--hook=https://a.example/hunter2,https://b.example/":    "- https://a.example/<redacted>\n  - https://b.example/\n",
		"--hook=https://a.example/?endpoint=hunter2":             "- https://a.example/?<redacted>",
		"--store=ada:hunter2@a.example":                          "<redacted>@a.example",
		"--store=https://ada:hunter2/#\"@a.example":              "https://<redacted> ",
		"--store=https://a.example/x?to=a@hunter2":               "https://<redacted> ",
		"--store=https://a.example/x?hunter2#hunter2":            "https://a.example/x?<redacted>#<redacted>",
		"--store=s3://b/p?region=eu&endpoint=http://h:9":         "s3://b/p?region=eu&endpoint=http://h:9",
		"--store=s3://b?endpoint=http://a:hunter2%40h&region=eu": "s3://b?<redacted>&region=eu",
		"--store=file:///mnt/a@b":                                "file:///mnt/a@b",
	} {
		_, c, err := parseFile(t, "", arg)
		var shown strings.Builder
		if err != nil || c.Show(&shown) != nil {
			t.Fatal(err)
		}
		_, value, _ := strings.Cut(arg, "=")
		fmt.Fprintln(&shown, c.Explain(fmt.Errorf("%s or %[1]q", value)))
		if !strings.Contains(shown.String(), want) || strings.Contains(shown.String(), "hunter2") {
			t.Errorf("%s:\n%s", arg, &shown)
		}
	}
}
