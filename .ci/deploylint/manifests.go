package main

import (
	"fmt"

	appsv1 "k8s.io/api/apps/v1"
	autoscalingv2 "k8s.io/api/autoscaling/v2"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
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
