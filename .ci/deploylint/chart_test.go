package main

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	monitoringv1 "github.com/prometheus-operator/prometheus-operator/pkg/apis/monitoring/v1"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/yaml"
)

// These tests need helm and promtool. What the chart reads from a running cluster is tested in .ci/recipes.

const (
	chart      = "../../deploy/helm/usher"
	everything = "--values=testdata/values/everything.yaml"
)

var binary = flag.String("usher", "", "the `binary` whose flags the chart must use")

var usher = sync.OnceValues(func() (*program, error) {
	if *binary == "" {
		return nil, errors.New("the tests of the chart need -usher: use .ci/run deploy")
	}
	return newProgram(runner(context.Background(), *binary))
})

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func run(t *testing.T, name string, args ...string) string {
	t.Helper()
	out, err := exec.CommandContext(t.Context(), name, args...).CombinedOutput()
	if err != nil {
		t.Fatalf("%s %q: %v\n%s", name, args, err, out)
	}
	return string(out)
}

// render returns the objects of a release by kind and name, such as "*v1.Service usher".
func render(t *testing.T, release string, flags ...string) map[string]metav1.Object {
	t.Helper()
	text := run(t, "helm", append([]string{"template", release, chart}, flags...)...)
	objects, err := must(newDecoder())(release, []byte(text))
	if err != nil {
		t.Fatal(err)
	}
	all := map[string]metav1.Object{}
	for _, o := range objects {
		meta := o.is.(metav1.Object)
		all[fmt.Sprintf("%T %s", o.is, meta.GetName())] = meta
	}
	return all
}

// layOut writes a release into a directory as deploy/ has the plain manifests.
func layOut(t *testing.T, release string, flags ...string) string {
	t.Helper()
	dir := t.TempDir()
	args := append([]string{"template", release, chart}, flags...)
	restore := run(t, "helm", append(args, "--set=restore.enabled=true", "--show-only=templates/restore.yaml")...)
	run(t, "helm", append(args, "--output-dir", dir)...)
	if err := errors.Join(os.Rename(dir+"/usher/templates", dir+"/kubernetes"), os.WriteFile(dir+"/restore.yaml", []byte(restore), 0o600)); err != nil {
		t.Fatal(err)
	}
	return dir
}

// lintRelease runs the checks of the plain manifests.
func lintRelease(t *testing.T, dir string) *findings {
	t.Helper()
	l := &findings{}
	p, err1 := usher()
	calls, err2 := kubernetes(l, dir+"/kubernetes")
	more, err3 := restore(l, dir)
	if err := cmp.Or(err1, err2, err3); err != nil {
		t.Fatal(err)
	}
	for _, c := range append(calls, more...) {
		p.check(l, c)
	}
	return l
}

func TestChart(t *testing.T) {
	for _, c := range []struct {
		name, release, flags     string
		objects, nodes, gateways int
	}{
		{"defaults", "usher", "", 7, 3, 0},
		{"everything", "usher", everything, 19, 3, 1},
		{"five voters", "usher", "--values=testdata/values/five.yaml", 11, 5, 1},
		{"nine nodes", "usher", "--set=nodes.replicas=9,gateways.enabled=true", 12, 9, 1},
		{"a trial", "usher", "--values=testdata/values/trial.yaml", 7, 1, 0},
		{"another name", "arena", everything + " --namespace=2030", 19, 3, 1},
		{"the longest name", "2.arena", everything + " --set=fullnameOverride=" + strings.Repeat("a", 52), 19, 3, 1},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			flags := strings.Fields(c.flags)
			run(t, "helm", append([]string{"lint", "--strict", chart}, flags...)...)
			l := lintRelease(t, layOut(t, c.release, flags...))
			if l.problems != nil || l.objects != c.objects || l.nodes != c.nodes || l.gateways != c.gateways {
				t.Errorf("%s\n%s", l.summary(), strings.Join(l.problems, "\n"))
			}
		})
	}
}

// The checks of the kinds that only the chart has can fail too.
func TestChartHarm(t *testing.T) {
	for _, c := range []struct{ file, from, to, want string }{
		{"ingress.yaml", "name: api", "name: http", "no Service usher with a port http"},
		{"monitoring/podmonitors.yaml", "port: ops", "port: metrics", "names no port of its pods"},
		{"monitoring/podmonitors.yaml", "matchLabels:", "matchLabels:\n      app: other", "PodMonitor usher: it selects no pods"},
		{"statefulset.yaml", "mountPath: /https", "mountPath: /tls", "--tls-cert /https/tls.crt is on none"},
	} {
		dir := layOut(t, "usher", everything)
		path := filepath.Join(dir, "kubernetes", c.file)
		if err := os.WriteFile(path, []byte(strings.Replace(string(must(os.ReadFile(path))), c.from, c.to, 1)), 0o600); err != nil {
			t.Fatal(err)
		}
		if said := strings.Join(lintRelease(t, dir).problems, "\n"); !strings.Contains(said, c.want) {
			t.Errorf("%s with %q: want %q, got %s", c.file, c.to, c.want, said)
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

// Each value changes what is rendered, and is in the reference.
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
	_, reference, _ := strings.Cut(string(must(os.ReadFile("../../docs/operations/kubernetes.md"))), "\n## Values\n")
	for _, path := range valuePaths(t) {
		t.Run(path, func(t *testing.T) {
			t.Parallel()
			_, shared, _ := strings.Cut(path, ".") // nodes and gateways have one table for what they share
			if !strings.Contains(reference, "`"+path+"`") && !strings.Contains(reference, "`*."+shared+"`") {
				t.Error("the reference lacks it")
			}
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
		{"nodes.ingress.enabled=true", "needs nodes.ingress.host"},
		{"gateways.ingress.enabled=true,gateways.ingress.host=a", "needs gateways.enabled"},
		{"gateways.enabled=true,gateways.autoscaling.minReplicas=101", "above maxReplicas"},
		{"gateways.enabled=true,gateways.resources=null", "needs gateways.resources.requests.cpu"},
		{"backup.retention=7d", "need backup.to"},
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
	set, gateways := all["*v1.StatefulSet usher"].(*appsv1.StatefulSet).Spec, all["*v1.Deployment usher-gateway"].(*appsv1.Deployment).Spec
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
			r.Expr.StrVal, r.Labels = strings.NewReplacer(jobs+"}", "", jobs+",", "{").Replace(r.Expr.StrVal), nil
		}
	}
	var source monitoringv1.PrometheusRuleSpec
	if err := yaml.UnmarshalStrict(must(os.ReadFile("../../deploy/alerts.yaml")), &source); err != nil || !reflect.DeepEqual(rules, source) {
		t.Errorf("the alerts are not those of deploy/alerts.yaml: %v\n%s", err, must(yaml.Marshal(rules)))
	}
}
