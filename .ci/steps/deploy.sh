# The step that checks deploy/. .ci/run reads this file.

HELM=kubernetes-helm=4.2.0

# deploy checks the files in deploy/ as Helm, Kubernetes, compose, systemd and Prometheus read them. The tests of .ci/deploylint
# lint and render the chart with several sets of values. It is a module of its own, so that programs that embed the engine do
# not depend on its libraries.
deploy() {
	need_usher
	have systemd-analyze || apt_install systemd
	have promtool || unpack prometheus
	conda_install "$HELM"
	PATH=$WORK/conda/bin:$PATH

	cp -r deploy "$WORK/deploy-before"
	deploy/helm/generate
	diff -ru "$WORK/deploy-before" deploy || { echo "these files were out of date, and deploy/helm/generate has regenerated them"; return 1; }

	(cd .ci/deploylint && go_test "$PASSED" . -usher "$WORK/usher" && go build -o "$WORK/deploylint" .)
	"$WORK/deploylint" -deploy deploy -usher "$WORK/usher"
	promtool check rules deploy/alerts.yaml
	promtool test rules .ci/alerts_test.yaml
}

# need_monitoring_crds puts the Prometheus Operator's definitions of the chart's resources into $WORK/crds.
need_monitoring_crds() {
	local module=github.com/prometheus-operator/prometheus-operator version dir
	version=$(go -C .ci/deploylint list -m -f '{{.Version}}' "$module/pkg/apis/monitoring")
	go -C "$WORK" mod download "$module@$version"
	dir=$(go -C "$WORK" list -m -f '{{.Dir}}' "$module@$version")
	install -D -t "$WORK/crds" "$dir"/example/prometheus-operator-crd/*_{podmonitors,prometheusrules}.yaml
}
