package deploylint

import (
	"encoding/json"
	"errors"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	monitoringv1 "github.com/prometheus-operator/prometheus-operator/pkg/apis/monitoring/v1"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/yaml"
)

func TestChart(t *testing.T) {
	for _, c := range []struct {
		name, release, flags string
		objects              int
	}{
		{"defaults", "usher", "", 5},
		{"everything", "usher", everything, 17},
		{"five voters", "usher", "--values=testdata/values/five.yaml", 9},
		{"nine nodes", "usher", "--set=nodes.replicas=9,gateways.enabled=true", 10},
		{"a trial", "usher", "--values=testdata/values/trial.yaml", 5},
		{"another name", "arena", everything + " --namespace=2030", 17},
		{"the longest name", "2.arena", everything + " --set=fullnameOverride=" + strings.Repeat("a", 52), 17},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			flags := strings.Fields(c.flags)
			run(t, "helm", append([]string{"lint", "--strict", chart}, flags...)...)
			release, restoring := render(t, c.release, flags...), render(t, c.release, append(flags, "--set=restore.enabled=true")...)
			if broken := brokenRules(release, restoring); broken != "" || len(release) != c.objects {
				t.Errorf("%d objects, want %d; broken rules:\n%s", len(release), c.objects, broken)
			}
		})
	}
}

func TestRulesDetectEveryFault(t *testing.T) {
	text := run(t, "helm", "template", "usher", chart, everything)
	restoring := render(t, "usher", everything, "--set=restore.enabled=true")
	for _, c := range []struct{ from, to, rule string }{
		{"storage: 100Gi", "storage: 10Gi", "the first node's volume"},
		{"0.1.0-own", "0.2.0", "the nodes' image"},
		{"replicas: 3", "replicas: 5", "--join"},
		{"--bootstrap-expect=3", "--bootstrap-expect=1", "bootstrap"},
		{"publishNotReadyAddresses: true", "", "host names"},
		{"minReadySeconds: 10", "", "one node at a time"},
		{"labelSelector:", "namespaceSelector:", "anti-affinity"},
		{"https://usher-1.", "http://usher-1.", "--upstream"},
		{"  strategy:", "  replicas: 3\n  strategy:", "autoscaler"},
		{"- port: 8080", "- port: 7000", "the nodes' API"},
		{"--peer-ca=", "--peers-ca=", "takes the arguments"},
		{"USHER_RAFT_ADVERTISE", "USHER_RAFT", "reads USHER_RAFT"},
		{"mountPath: /https", "mountPath: /tls", "on a volume"},
		{"containerPort: 8080", "containerPort: 80", "listens on the port api"},
		{"--monitor-listen=", "--admin-listen=", "stays on loopback"},
		{"path: /livez", "path: /readyz", "asks for /livez"},
		{"        - port: ops\n", "", "opens all ports"},
		{"- podSelector:", "- namespaceSelector: {}\n          podSelector:", "only nodes"},
		{"- port: api", "- port: 9090", "exactly the pod's ports"},
		{"app.kubernetes.io/name: usher-gateway", "app.kubernetes.io/name: usher", "either nodes or gateways"},
		{"targetPort: api", "targetPort: http", "Service usher leads"},
		{"- port: ops", "- port: metrics", "PodMonitor usher leads"},
		{"  name: api", "  name: http", "Ingress usher leads"},
		{"maxUnavailable: 1", "maxUnavailable: 2", "evicted"},
	} {
		if broken := brokenRules(decode(t, strings.ReplaceAll(text, c.from, c.to)), restoring); !strings.Contains(broken, c.rule) {
			t.Errorf("with %q for %q: want %q, got %q", c.to, c.from, c.rule, broken)
		}
	}
}

// valuePaths returns the paths in values.yaml, down to the values that the chart passes on whole.
func valuePaths(t *testing.T) (all []string) {
	t.Helper()
	type schema struct {
		Ref                     string `json:"$ref"`
		Properties, Definitions map[string]schema
	}
	var root schema
	var values map[string]any
	if err := errors.Join(json.Unmarshal(must(os.ReadFile(chart+"/values.schema.json")), &root), yaml.Unmarshal(must(os.ReadFile(chart+"/values.yaml")), &values)); err != nil {
		t.Fatal(err)
	}
	var walk func(path string, s schema, v any)
	walk = func(path string, s schema, v any) {
		if s.Ref != "" && !strings.HasSuffix(path, ".resources") {
			s = root.Definitions[filepath.Base(s.Ref)]
		}
		if s.Properties == nil {
			all = append(all, path[1:])
			return
		}
		for key, v := range v.(map[string]any) {
			walk(path+"."+key, s.Properties[key], v)
		}
	}
	walk("", root, values)
	return all
}

// Each value changes what is rendered.
func TestChartValues(t *testing.T) {
	const restoring = everything + " --set=restore.enabled=true"
	// These are not in everything.yaml, or show only beside other values: the flags of a release, and a value that changes it.
	others := map[string][2]string{
		"fullnameOverride":             {"", `"other"`},
		"serviceAccount.name":          {"", `"other"`},
		"securityContext":              {"", `{"runAsNonRoot":true}`},
		"podSecurityContext":           {"", `{"fsGroup":null}`},
		"nodes.replicas":               {"", "4"},
		"nodes.voters":                 {"--set=nodes.replicas=5", "5"},
		"nodes.stopped":                {"", "true"},
		"nodes.trustCallers":           {"", "true"},
		"gateways.replicas":            {"--set=gateways.enabled=true,gateways.autoscaling.enabled=false", "9"},
		"gateways.autoscaling.enabled": {everything, "false"},
		"gateways.resources":           {everything, `{"limits":{"cpu":4}}`},
		"backup.plaintext":             {"--set=backup.to=s3://b/p", "true"},
		"restore.enabled":              {"", "true"},
		"restore.encrypted":            {restoring, "false"},
		"networkPolicy.enabled":        {"", "false"},
		"monitoring.dashboard.labels":  {everything, `{"dashboards":"usher"}`},
	}
	template := func(flags string, more ...string) *exec.Cmd {
		return exec.Command("helm", slices.Concat([]string{"template", "usher", chart}, strings.Fields(flags), more)...)
	}
	whole := string(must(template(restoring).Output()))
	var values map[string]any
	if err := yaml.Unmarshal(must(os.ReadFile("testdata/values/everything.yaml")), &values); err != nil {
		t.Fatal(err)
	}
	for _, path := range valuePaths(t) {
		t.Run(path, func(t *testing.T) {
			t.Parallel()
			if c, ok := others[path]; ok {
				if string(must(template(c[0]).Output())) == string(must(template(c[0], "--set-json="+path+"="+c[1]).Output())) {
					t.Error("it has no effect")
				}
				return
			}
			file := t.TempDir() + "/values.yaml"
			if err := os.WriteFile(file, must(yaml.Marshal(without(values, path))), 0o600); err != nil {
				t.Fatal(err)
			}
			// This fails if another value needs this one, which is an effect too.
			if out, _ := template("--set=restore.enabled=true", "--values", file).Output(); string(out) == whole {
				t.Error("it has no effect, or everything.yaml lacks it")
			}
		})
	}
}

// without returns a copy of the values that lacks one.
func without(values map[string]any, path string) map[string]any {
	values = maps.Clone(values)
	key, rest, nested := strings.Cut(path, ".")
	if inner, ok := values[key].(map[string]any); ok && nested {
		values[key] = without(inner, rest)
	} else {
		delete(values, key)
	}
	return values
}

func TestChartRejects(t *testing.T) {
	for _, c := range [][2]string{
		// The schema.
		{"replicas=5", "'replicas' not allowed"},
		{"nodes.replica=5", "'replica' not allowed"},
		{"gateways.ingress.hosts={a}", "'hosts' not allowed"},
		{"nodes.resources.limit.memory=1Gi", "'limit' not allowed"},
		{"nodes.resources.limits.memory=4GB", "/nodes/resources/limits/memory"},
		{"nodes.replicas=0", "/nodes/replicas"},
		{"nodes.replicas=null", "missing property 'replicas'"},
		{"nodes.voters=4", "/nodes/voters"},
		{"nodes.storage.size=20", "/nodes/storage/size"},
		{"nodes.extraArgs={payments}", "/nodes/extraArgs/0"},
		{"nodes.extraEnv[0].name=A,nodes.extraEnv[0].value=1", "/nodes/extraEnv/0/value"},
		{`nodes.podLabels.app\.kubernetes\.io/name=other`, "app.kubernetes.io/name"},
		{"image.tag=latest", "/image/tag"},
		{"image.repository=usher:v1", "/image/repository"},
		{"trustedProxies={0.0.0.0/0}", "/trustedProxies/0"},
		{"gateways.autoscaling.minReplicas=1", "/gateways/autoscaling/minReplicas"},
		{"backup.to=https://bucket", "/backup/to"},
		{"backup.to=s3://user:password@bucket", "/backup/to"},
		{"backup.to=s3://b,backup.publicKeys={AGE-SECRET-KEY-1}", "/backup/publicKeys/0"},
		{"backup.to=s3://b,backup.retention=week", "/backup/retention"},
		{"restore.at=2027-05-01T18:30:00", "/restore/at"},
		// Combinations.
		{"fullnameOverride=2030", "/fullnameOverride"},
		{"fullnameOverride=a.b", "cannot name a StatefulSet"},
		{"fullnameOverride=" + strings.Repeat("a", 53), "cannot name a StatefulSet"},
		{"nodes.replicas=2", "a group has 3 voters"},
		{"nodes.voters=5", "a group has 5 voters"},
		{"nodes.trustCallers=true,gateways.enabled=true", "nodes.trustCallers with gateways.enabled"},
		{"nodes.trustCallers=true,nodes.ingress.enabled=true", "nodes.trustCallers with nodes.ingress.enabled"},
		{"nodes.trustCallers=true,nodes.service.type=LoadBalancer", "nodes.trustCallers with nodes.service.type"},
		{"nodes.extraArgs={--trust-callers}", "nodes.extraArgs has --trust-callers"},
		{"gateways.extraArgs={--listen=:80}", "gateways.extraArgs has --listen"},
		{"restore.extraArgs={--data=/x}", "restore.extraArgs has --data"},
		{"nodes.extraEnv[0].name=USHER_BOOTSTRAP_EXPECT", "nodes.extraEnv has USHER_BOOTSTRAP_EXPECT"},
		{"nodes.service.externalTrafficPolicy=Local", "needs the type LoadBalancer"},
		{"nodes.ingress.enabled=true", "needs nodes.ingress.host"},
		{"gateways.ingress.enabled=true,gateways.ingress.host=a", "needs gateways.enabled"},
		{"gateways.enabled=true,gateways.autoscaling.minReplicas=101", "above maxReplicas"},
		{"gateways.enabled=true,gateways.resources=null", "needs gateways.resources.requests.cpu"},
		{"backup.retention=7d", "need backup.to"},
		{"backup.plaintext=true", "need backup.to"},
		{"backup.to=file:///backups2,nodes.extraVolumeMounts[0].name=b,nodes.extraVolumeMounts[0].mountPath=/backups", "backup.to is on none"},
		{"restore.enabled=true,restore.from=file:///backups", "restore.from is on none"},
		{"restore.enabled=true,restore.at=2027-05-01T18:30:00Z", "needs restore.from"},
		{"restore.enabled=true,restore.from=s3://b/p,backup.to=s3://b/p", "give backup.to a new prefix"},
		{"networkPolicy.enabled=false,networkPolicy.apiFrom[0].ipBlock.cidr=10.0.0.0/8", "restrict nothing"},
		{"serviceAccount.annotations.a=b", "needs serviceAccount.create"},
		{"monitoring.alerts.enabled=true", "needs monitoring.podMonitor.enabled"},
		{"monitoring.alerts.enabled=true,monitoring.podMonitor.enabled=true,monitoring.alerts.disabled={UsherTypo}", "no alert UsherTypo"},
	} {
		t.Run(c[0], func(t *testing.T) {
			t.Parallel()
			out, err := exec.CommandContext(t.Context(), "helm", "template", "usher", chart, "--set", c[0]).CombinedOutput()
			if err == nil || !strings.Contains(string(out), c[1]) {
				t.Errorf("want %q, got %v: %.500s", c[1], err, out)
			}
		})
	}
}

// Two releases in one namespace share no name, and neither mentions the other.
func TestChartTwoReleases(t *testing.T) {
	first := render(t, "usher", everything)
	// The label of the first, or one of its names as a whole word, so not as in arena-usher-0.
	ofFirst := regexp.MustCompile(`"app.kubernetes.io/name":"usher|[^-]\busher-([0-9]\.usher|peers|gateway\b|backup)`)
	for key, o := range render(t, "arena", "--namespace=shop", "--set=gateways.enabled=true,monitoring.podMonitor.enabled=true,restore.enabled=true") {
		if first[key] != nil || o.GetNamespace() != "shop" {
			t.Errorf("%s, in the namespace %q", key, o.GetNamespace())
		}
		if found := ofFirst.Find(must(json.Marshal(o))); found != nil {
			t.Errorf("%s has %s", key, found)
		}
	}
}

// Kubernetes rejects a change of these fields, so they must stay as the first plain manifests had them, whatever the values.
func TestChartImmutableFields(t *testing.T) {
	all := render(t, "usher", everything, "--set=nodes.storage.size=20Gi,nodes.storage.className=")
	set := all["*v1.StatefulSet usher"].(*appsv1.StatefulSet).Spec
	gateways := all["*v1.Deployment usher-gateway"].(*appsv1.Deployment).Spec
	got := string(must(json.Marshal([]any{set.ServiceName, set.PodManagementPolicy, set.Selector, gateways.Selector, set.VolumeClaimTemplates})))
	const want = `["usher-peers","Parallel",{"matchLabels":{"app.kubernetes.io/name":"usher"}},{"matchLabels":{"app.kubernetes.io/name":"usher-gateway"}},` +
		`[{"metadata":{"name":"data","labels":{"app.kubernetes.io/name":"usher"}},"spec":{"accessModes":["ReadWriteOnce"],"resources":{"requests":{"storage":"20Gi"}}},"status":{}}]]`
	if got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
}

func TestChartMemoryLimit(t *testing.T) {
	for set, want := range map[string][]string{
		"nodes.resources.limits.memory=1.5Gi":                            {"1152MiB"},
		"nodes.resources.limits.memory=8G":                               {"5722MiB"},
		"nodes.resources.limits=null":                                    nil,
		"nodes.extraEnv[0].name=GOMEMLIMIT,nodes.extraEnv[0].value=1GiB": {"1GiB"},
	} {
		var got []string
		for _, v := range render(t, "usher", "--set", set)["*v1.StatefulSet usher"].(*appsv1.StatefulSet).Spec.Template.Spec.Containers[0].Env {
			if v.Name == "GOMEMLIMIT" {
				got = append(got, v.Value)
			}
		}
		if !slices.Equal(got, want) {
			t.Errorf("%s: %q, not %q", set, got, want)
		}
	}
}

// A release has the dashboard and the alerts of deploy/, and the alerts watch only its own jobs.
func TestChartMonitoring(t *testing.T) {
	all := render(t, "usher", everything, "--namespace=shop", "--set=monitoring.alerts.disabled=null")
	if all["*v1.ConfigMap usher-dashboard"].(*corev1.ConfigMap).Data["usher.json"] != string(must(os.ReadFile("../../deploy/dashboard.json"))) {
		t.Error("the dashboard is not deploy/dashboard.json")
	}
	for _, name := range []string{"usher", "usher-gateway"} {
		job := all["*v1.PodMonitor "+name].(*monitoringv1.PodMonitor).Spec.PodMetricsEndpoints[0].RelabelConfigs[0]
		if job.TargetLabel != "job" || *job.Replacement != "shop/"+name {
			t.Errorf("%s sets %s to %s", name, job.TargetLabel, *job.Replacement)
		}
	}

	rules := all["*v1.PrometheusRule usher"].(*monitoringv1.PrometheusRule).Spec
	dir := t.TempDir()
	if err := errors.Join(
		os.WriteFile(dir+"/rules.yaml", must(yaml.Marshal(rules)), 0o600),
		os.WriteFile(dir+"/test.yaml", must(os.ReadFile("testdata/two_clusters.yaml")), 0o600),
	); err != nil {
		t.Fatal(err)
	}
	run(t, "promtool", "test", "rules", dir+"/test.yaml")

	const jobs = `{job=~"shop/usher(-gateway)?"`
	for _, group := range rules.Groups {
		for i := range group.Rules {
			r := &group.Rules[i]
			if strings.Count(r.Expr.StrVal, "usher_") != strings.Count(r.Expr.StrVal, jobs) {
				t.Errorf("%s reads other jobs: %s", r.Alert, r.Expr.StrVal)
			}
			r.Expr.StrVal = strings.NewReplacer(jobs+"}", "", jobs+",", "{").Replace(r.Expr.StrVal)
			r.Labels = nil
		}
	}
	var source monitoringv1.PrometheusRuleSpec
	if err := yaml.UnmarshalStrict(must(os.ReadFile("../../deploy/alerts.yaml")), &source); err != nil || !reflect.DeepEqual(rules, source) {
		t.Errorf("the alerts are not those of deploy/alerts.yaml: %v\n%s", err, must(yaml.Marshal(rules)))
	}
}
