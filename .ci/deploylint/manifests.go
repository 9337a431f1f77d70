package main

import (
	"fmt"
	"slices"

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

// manifests are the objects by kind.
type manifests struct {
	services    map[string]*corev1.Service
	sets        []*appsv1.StatefulSet
	deployments []*appsv1.Deployment
	autoscalers []*autoscalingv2.HorizontalPodAutoscaler
	pods        []*corev1.PodTemplateSpec // of sets and deployments
	budgets     []*policyv1.PodDisruptionBudget
	policies    []*networkingv1.NetworkPolicy
	ingresses   []*networkingv1.Ingress
	monitors    []*monitoringv1.PodMonitor
}

func (m *manifests) take(o object) error {
	switch is := o.is.(type) {
	case *corev1.Service:
		if m.services == nil {
			m.services = map[string]*corev1.Service{}
		}
		m.services[is.Name] = is
	case *appsv1.StatefulSet:
		m.sets, m.pods = append(m.sets, is), append(m.pods, &is.Spec.Template)
	case *appsv1.Deployment:
		m.deployments, m.pods = append(m.deployments, is), append(m.pods, &is.Spec.Template)
	case *autoscalingv2.HorizontalPodAutoscaler:
		m.autoscalers = append(m.autoscalers, is)
	case *policyv1.PodDisruptionBudget:
		m.budgets = append(m.budgets, is)
	case *networkingv1.NetworkPolicy:
		m.policies = append(m.policies, is)
	case *networkingv1.Ingress:
		m.ingresses = append(m.ingresses, is)
	case *monitoringv1.PodMonitor:
		m.monitors = append(m.monitors, is)
	case *corev1.ServiceAccount, *corev1.ConfigMap, *monitoringv1.PrometheusRule: // they refer to no other object
	default:
		return fmt.Errorf("%s: there is no check for a %T yet", o.where, is)
	}
	return nil
}

// check checks all objects and what they refer to, and returns the calls of usher.
func (m *manifests) check(l *findings, dir string) []call {
	var calls []call
	for _, set := range m.sets {
		where := dir + ": StatefulSet " + set.Name
		m.checkSet(l, where, set)
		m.checkPolicies(l, where, &set.Spec.Template)
		checkUpdate(l, where, set)
		checkPod(l, where, &set.Spec.Template, set.Spec.VolumeClaimTemplates)
		nodes, hosts := podCalls(l, where, set)
		for i := range nodes {
			nodes[i].checkMounts(l)
			nodes[i].checkPorts(l)
			nodes[i].checkOperators(l, nil)
		}
		checkCluster(l, where, nodes, hosts)
		calls = append(calls, nodes...)
	}
	nodes := calls
	for _, d := range m.deployments {
		calls = append(calls, m.checkGateways(l, dir+": Deployment "+d.Name, d, nodes)...)
	}
	for name, s := range m.services {
		m.checkService(l, dir+": Service "+name, s)
	}
	for _, b := range m.budgets {
		where := dir + ": PodDisruptionBudget " + b.Name
		if !m.selectsSome(l, where, b.Spec.Selector) {
			l.add(where, "it selects no pods")
		}
		checkBudget(l, where, b)
	}
	for _, in := range m.ingresses {
		m.checkIngress(l, dir+": Ingress "+in.Name, in)
	}
	for _, monitor := range m.monitors {
		m.checkMonitor(l, dir+": PodMonitor "+monitor.Name, monitor)
	}
	return calls
}

// checkSet checks that the set selects its own pods, and that a Service gives them host names.
func (m *manifests) checkSet(l *findings, where string, set *appsv1.StatefulSet) {
	pod := labels.Set(set.Spec.Template.Labels)
	if !takes(l, where, set.Spec.Selector, pod) {
		l.add(where, "its selector does not match its template's labels")
	}
	s := m.services[set.Spec.ServiceName]
	switch {
	case s == nil:
		l.add(where, "there is no Service %q", set.Spec.ServiceName)
	case s.Spec.ClusterIP != corev1.ClusterIPNone:
		l.add(where, "the Service %s is not headless, so pods have no names", s.Name)
	case !s.Spec.PublishNotReadyAddresses:
		l.add(where, "the Service %s names ready pods only, so none becomes ready", s.Name)
	case !selects(s, pod):
		l.add(where, "the Service %s does not select its pods", s.Name)
	}
	if set.Spec.PodManagementPolicy != appsv1.ParallelPodManagement {
		l.add(where, "pods are started one after the other, and the first is never ready alone")
	}
}

// checkService checks that the Service selects pods that have its ports.
func (m *manifests) checkService(l *findings, where string, s *corev1.Service) {
	found := false
	for _, pod := range m.pods {
		if !selects(s, pod.Labels) {
			continue
		}
		found = true
		for _, port := range s.Spec.Ports {
			if !hasPort(pod.Spec.Containers, port.TargetPort) {
				l.add(where, "its pods have no port %s", port.TargetPort.String())
			}
		}
	}
	if !found {
		l.add(where, "it selects no pods")
	}
}

// checkIngress checks that each path leads to a port of a Service.
func (m *manifests) checkIngress(l *findings, where string, in *networkingv1.Ingress) {
	for _, rule := range in.Spec.Rules {
		for _, path := range rule.HTTP.Paths {
			to := path.Backend.Service
			named := func(p corev1.ServicePort) bool { return p.Name == to.Port.Name }
			if s := m.services[to.Name]; s == nil || !slices.ContainsFunc(s.Spec.Ports, named) {
				l.add(where, "there is no Service %s with a port %s", to.Name, to.Port.Name)
			}
		}
	}
}

// checkMonitor checks that a PodMonitor selects pods that have its ports.
func (m *manifests) checkMonitor(l *findings, where string, monitor *monitoringv1.PodMonitor) {
	if !m.selectsSome(l, where, &monitor.Spec.Selector) {
		l.add(where, "it selects no pods")
	}
	for _, pod := range m.pods {
		for _, e := range monitor.Spec.PodMetricsEndpoints {
			if takes(l, where, &monitor.Spec.Selector, pod.Labels) && (e.Port == nil || !hasPort(pod.Spec.Containers, intstr.FromString(*e.Port))) {
				l.add(where, "it names no port of its pods")
			}
		}
	}
}

func (m *manifests) selectsSome(l *findings, where string, selector *metav1.LabelSelector) bool {
	for _, pod := range m.pods {
		if takes(l, where, selector, pod.Labels) {
			return true
		}
	}
	return false
}

// selects is false for an empty selector, which selects nothing.
func selects(s *corev1.Service, pod labels.Set) bool {
	return len(s.Spec.Selector) > 0 && labels.SelectorFromSet(s.Spec.Selector).Matches(pod)
}

// takes reports whether a selector matches a pod.
func takes(l *findings, where string, selector *metav1.LabelSelector, pod labels.Set) bool {
	s, err := metav1.LabelSelectorAsSelector(selector)
	if err != nil {
		l.add(where, "its selector: %v", err)
		return false
	}
	return !s.Empty() && s.Matches(pod)
}
