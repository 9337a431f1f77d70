package deploylint

import (
	"cmp"
	"fmt"
	"os/exec"
	"reflect"
	"slices"
	"strconv"
	"strings"

	monitoringv1 "github.com/prometheus-operator/prometheus-operator/pkg/apis/monitoring/v1"
	appsv1 "k8s.io/api/apps/v1"
	autoscalingv2 "k8s.io/api/autoscaling/v2"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/util/intstr"
)

// pod is a template with its only container.
type pod struct {
	corev1.PodTemplateSpec
	corev1.Container
}

func podOf(template corev1.PodTemplateSpec) pod { return pod{template, template.Spec.Containers[0]} }

func (p pod) matches(s *metav1.LabelSelector) bool {
	selector := must(metav1.LabelSelectorAsSelector(s))
	return !selector.Empty() && selector.Matches(labels.Set(p.Labels))
}

// isOnly reports whether the peers of a rule are exactly such pods, in the same namespace.
func (p pod) isOnly(peers []networkingv1.NetworkPolicyPeer) bool {
	return len(peers) == 1 && peers[0].NamespaceSelector == nil && p.matches(peers[0].PodSelector)
}

// port returns the name of a port, or "" if the pod does not have it.
func (p pod) port(port intstr.IntOrString) string {
	for _, has := range p.Ports {
		if has.Name == port.StrVal || has.ContainerPort == port.IntVal {
			return has.Name
		}
	}
	return ""
}

func (p pod) flag(name string) string {
	for _, arg := range p.Args {
		if value, ok := strings.CutPrefix(arg, "--"+name+"="); ok {
			return value
		}
	}
	return ""
}

// review collects the rules that a release breaks.
type review struct {
	objects
	broken []string
}

func (r *review) want(ok bool, rule string, args ...any) {
	if !ok {
		r.broken = append(r.broken, fmt.Sprintf(rule, args...))
	}
}

// brokenRules checks a release. restoring is the same release with restore.enabled.
func brokenRules(release, restoring objects) string {
	r := &review{objects: release}
	set := ofKind[appsv1.StatefulSet](release)[0]
	pods := []pod{podOf(set.Spec.Template)}
	r.nodes(set)
	for _, d := range ofKind[appsv1.Deployment](release) {
		pods = append(pods, podOf(d.Spec.Template))
		r.gateways(d, set)
	}
	for _, p := range pods {
		r.commandLine(p)
		r.listeners(p)
		r.ingressPolicy(p)
	}
	r.references(pods)

	claim := ofKind[corev1.PersistentVolumeClaim](restoring)[0]
	volume := set.Spec.VolumeClaimTemplates[0]
	r.want(claim.Name == volume.Name+"-"+set.Name+"-0" && reflect.DeepEqual(claim.Spec, volume.Spec), "a restore makes the first node's volume")
	restore := podOf(corev1.PodTemplateSpec{Spec: ofKind[corev1.Pod](restoring)[0].Spec})
	r.want(restore.Image == pods[0].Image, "a restore runs the nodes' image")
	r.commandLine(restore)
	return strings.Join(r.broken, "\n")
}

// addresses joins the host names of all nodes, each in this format.
func addresses(set *appsv1.StatefulSet, format string) string {
	var all []string
	for i := range *set.Spec.Replicas {
		all = append(all, fmt.Sprintf(format, fmt.Sprintf("%s-%d.%s", set.Name, i, set.Spec.ServiceName)))
	}
	return strings.Join(all, ",")
}

func (r *review) nodes(set *appsv1.StatefulSet) {
	node := podOf(set.Spec.Template)
	voters := must(strconv.Atoi(cmp.Or(node.flag("voters"), "3")))
	r.want(node.flag("join") == addresses(set, "%s:7000"), "--join names all nodes")
	r.want(node.flag("bootstrap-expect") == fmt.Sprint(min(int(*set.Spec.Replicas), voters)), "the voters bootstrap the cluster")
	r.probe(node, node.StartupProbe, "/livez")

	peers, ok := r.objects["*v1.Service "+set.Spec.ServiceName].(*corev1.Service)
	r.want(ok && peers.Spec.ClusterIP == corev1.ClusterIPNone && peers.Spec.PublishNotReadyAddresses &&
		node.matches(&metav1.LabelSelector{MatchLabels: peers.Spec.Selector}), "nodes have host names before they are ready")

	update := set.Spec.UpdateStrategy.RollingUpdate
	r.want(set.Spec.MinReadySeconds > 0 && (update == nil || update.MaxUnavailable == nil), "an update stops one node at a time")

	apart := node.Spec.Affinity.PodAntiAffinity
	terms := apart.RequiredDuringSchedulingIgnoredDuringExecution
	for _, weighted := range apart.PreferredDuringSchedulingIgnoredDuringExecution {
		terms = append(terms, weighted.PodAffinityTerm)
	}
	for _, term := range terms {
		r.want(node.matches(term.LabelSelector), "the anti-affinity selects the nodes")
	}
}

func (r *review) gateways(d *appsv1.Deployment, set *appsv1.StatefulSet) {
	gateway := podOf(d.Spec.Template)
	node := podOf(set.Spec.Template)
	scheme := "http"
	if node.flag("tls-cert") != "" {
		scheme = "https"
	}
	r.want(gateway.flag("upstream") == addresses(set, scheme+"://%s:8080"), "--upstream names all nodes")
	r.want((d.Spec.Replicas == nil) == (ofKind[autoscalingv2.HorizontalPodAutoscaler](r.objects) != nil), "either replicas or an autoscaler is set")
	r.want(slices.ContainsFunc(r.policy(gateway).Egress, func(rule networkingv1.NetworkPolicyEgressRule) bool {
		return node.isOnly(rule.To) && node.port(*rule.Ports[0].Port) == "api"
	}), "gateways may connect to the nodes' API")
}

// commandLine has the binary parse a pod's arguments. Paths must be on volumes, since all else is read-only.
func (r *review) commandLine(p pod) {
	help, err := exec.Command("usher", append(slices.Clone(p.Args), "--help")...).CombinedOutput()
	r.want(err == nil, "usher takes the arguments: %s", help)
	for _, v := range p.Env {
		r.want(!strings.HasPrefix(v.Name, "USHER_") || strings.Contains(string(help), "$"+v.Name+")"), "usher reads %s", v.Name)
	}
	for _, arg := range p.Args {
		_, path, _ := strings.Cut(arg, "=")
		mounted := slices.ContainsFunc(p.VolumeMounts, func(m corev1.VolumeMount) bool { return strings.HasPrefix(path, m.MountPath+"/") })
		r.want(mounted || !strings.HasPrefix(path, "/"), "%s is on a volume", arg)
	}
}

func (r *review) listeners(p pod) {
	flags := map[string]string{"api": "listen", "ops": "monitor-listen", "peers": "raft-listen"}
	for _, port := range p.Ports {
		r.want(p.flag(flags[port.Name]) == fmt.Sprint(":", port.ContainerPort), "usher listens on the port %s", port.Name)
	}
	r.want(cmp.Or(p.flag("admin-listen"), "off") == "off", "the listener that serves backups stays on loopback")
	r.probe(p, p.LivenessProbe, "/livez")   // a node that is not ready yet must go on
	r.probe(p, p.ReadinessProbe, "/readyz") // a live node may lag
}

func (r *review) probe(p pod, probe *corev1.Probe, path string) {
	r.want(probe.HTTPGet.Path == path && p.port(probe.HTTPGet.Port) == "ops", "a probe asks for %s", path)
}

// policy returns the rules of all NetworkPolicies that select a pod.
func (r *review) policy(p pod) (all networkingv1.NetworkPolicySpec) {
	for _, policy := range ofKind[networkingv1.NetworkPolicy](r.objects) {
		if p.matches(&policy.Spec.PodSelector) {
			all.Ingress, all.Egress = append(all.Ingress, policy.Spec.Ingress...), append(all.Egress, policy.Spec.Egress...)
		}
	}
	return all
}

func (r *review) ingressPolicy(p pod) {
	open := map[string]bool{}
	for _, rule := range r.policy(p).Ingress {
		r.want(len(rule.Ports) > 0, "no rule opens all ports")
		for _, port := range rule.Ports {
			open[p.port(*port.Port)] = true
			r.want(p.port(*port.Port) != "peers" || p.isOnly(rule.From), "only nodes may connect to the port peers")
		}
	}
	r.want(len(open) == len(p.Ports) && !open[""], "a NetworkPolicy opens exactly the pod's ports")
}

// references checks that selectors, ports and names lead somewhere, which the API server does not.
func (r *review) references(pods []pod) {
	selected := func(s *metav1.LabelSelector) pod {
		found := slices.DeleteFunc(slices.Clone(pods), func(p pod) bool { return !p.matches(s) })
		r.want(len(found) == 1, "%v selects either nodes or gateways", s.MatchLabels)
		return append(found, pod{})[0]
	}
	for name, o := range r.objects {
		switch o := o.(type) {
		case *corev1.Service:
			for _, port := range o.Spec.Ports {
				r.want(selected(&metav1.LabelSelector{MatchLabels: o.Spec.Selector}).port(port.TargetPort) != "", "%s leads to a port", name)
			}
		case *monitoringv1.PodMonitor:
			r.want(selected(&o.Spec.Selector).port(intstr.FromString(*o.Spec.PodMetricsEndpoints[0].Port)) == "ops", "%s leads to a port", name)
		case *networkingv1.Ingress:
			to := o.Spec.Rules[0].HTTP.Paths[0].Backend.Service
			service, ok := r.objects["*v1.Service "+to.Name].(*corev1.Service)
			r.want(ok && service.Spec.Ports[0].Name == to.Port.Name, "%s leads to a port", name)
		case *policyv1.PodDisruptionBudget:
			selected(o.Spec.Selector)
			r.want(o.Spec.MaxUnavailable.String() == "1", "one pod is evicted at a time")
		}
	}
}
