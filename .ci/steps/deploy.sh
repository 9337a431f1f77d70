# The step that checks deploy/. .ci/run reads this file.

HELM=kubernetes-helm=4.2.0

# deploy checks the files in deploy/ with Helm, systemd and Prometheus, and against the rules in .ci/deploylint. The step recipes
# runs them.
deploy() {
	need_usher
	have systemd-analyze || apt_install systemd
	have promtool || unpack prometheus
	conda_install "$HELM"
	PATH=$WORK/conda/bin:$PATH

	cp -r deploy "$WORK/deploy-before"
	deploy/helm/generate
	diff -ru "$WORK/deploy-before" deploy || { echo "these files were out of date, and deploy/helm/generate has regenerated them"; return 1; }

	(cd .ci/deploylint && PATH=$WORK:$PATH go_test "$RAN" .)
	verify_unit
	promtool check rules deploy/alerts.yaml
	promtool test rules .ci/alerts_test.yaml
}

# verify_unit fails on any output, since systemd only warns of a setting that it does not know. It leaves out the units that ours
# depends on, which often have errors in a container.
verify_unit() {
	sed "s|/usr/local/bin/usher|$WORK/usher|" deploy/usher.service >"$WORK/usher.service"
	systemd-analyze verify --man=no --recursive-errors=no "$WORK/usher.service" 2>&1 | diff /dev/null -
}

# need_monitoring_crds puts the Prometheus Operator's definitions of the chart's resources into $WORK/crds.
need_monitoring_crds() {
	local module=github.com/prometheus-operator/prometheus-operator version dir
	version=$(go -C .ci/deploylint list -m -f '{{.Version}}' "$module/pkg/apis/monitoring")
	go -C "$WORK" mod download "$module@$version"
	dir=$(go -C "$WORK" list -m -f '{{.Dir}}' "$module@$version")
	install -D -t "$WORK/crds" "$dir"/example/prometheus-operator-crd/*_{podmonitors,prometheusrules}.yaml
}
