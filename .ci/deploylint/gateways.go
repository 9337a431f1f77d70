package main

import (
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	autoscalingv2 "k8s.io/api/autoscaling/v2"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
)

// checkUpstreams checks that a gateway names the API of each node, and nothing else.
func (c *call) checkUpstreams(l *findings, nodes []call) {
	var want []string
	for _, n := range nodes {
		scheme := "http://"
		if n.value("tls-cert") != "" {
			scheme = "https://"
		}
		want = append(want, scheme+hostOf(n.value("raft-advertise"))+":"+portOf(n.value("listen")))
	}
	got := strings.Split(c.value("upstream"), ",")
	slices.Sort(want)
	slices.Sort(got)
	if !slices.Equal(got, want) {
		l.add(c.where, "--upstream names %v, but the nodes are at %v", got, want)
	}
	l.gateways++
}

// checkGateways checks a Deployment of gateways in front of these nodes, and returns its calls of usher.
func (m *manifests) checkGateways(l *findings, where string, d *appsv1.Deployment, nodes []call) (calls []call) {
	pod := &d.Spec.Template
	if !takes(l, where, d.Spec.Selector, pod.Labels) {
		l.add(where, "its selector does not match its template's labels")
	}
	checkPod(l, where, pod, nil)
	m.checkPolicies(l, where, pod)
	m.checkAutoscaler(l, where, d)
	for _, set := range m.sets {
		if takes(l, where, set.Spec.Selector, pod.Labels) {
			l.add(where, "its pods have the labels of the nodes")
		}
		if !m.reachesAPI(l, where, pod, &set.Spec.Template) {
			l.add(where, "no NetworkPolicy lets its pods connect to the API of %s", set.Name)
		}
	}
	for _, container := range pod.Spec.Containers {
		c := containerCall(l, where, d.Name, container)
		c.checkMounts(l)
		c.checkPorts(l)
		c.checkUpstreams(l, nodes)
		calls = append(calls, c)
	}
	return calls
}

// reachesAPI reports whether an egress rule of the gateways names the nodes and their port api.
func (m *manifests) reachesAPI(l *findings, where string, gateway, node *corev1.PodTemplateSpec) bool {
	var rules []networkingv1.NetworkPolicyEgressRule
	for _, p := range m.policies {
		if takes(l, where, &p.Spec.PodSelector, gateway.Labels) {
			rules = append(rules, p.Spec.Egress...)
		}
	}
	for _, r := range rules {
		named := func(port corev1.ContainerPort) bool { return port.Name == "api" && names(r.Ports, port) }
		for _, c := range node.Spec.Containers {
			if slices.ContainsFunc(c.Ports, named) && onlyPods(l, where, r.To, node.Labels) {
				return true
			}
		}
	}
	return false
}

// checkAutoscaler checks that either the Deployment or an autoscaler sets the number of gateways, and that the autoscaler
// can compute their utilization.
func (m *manifests) checkAutoscaler(l *findings, where string, d *appsv1.Deployment) {
	target := autoscalingv2.CrossVersionObjectReference{APIVersion: "apps/v1", Kind: "Deployment", Name: d.Name}
	i := slices.IndexFunc(m.autoscalers, func(a *autoscalingv2.HorizontalPodAutoscaler) bool { return a.Spec.ScaleTargetRef == target })
	if i < 0 {
		if d.Spec.Replicas == nil {
			l.add(where, "no autoscaler targets it, and it has no replicas")
		}
		return
	}
	spec := &m.autoscalers[i].Spec
	if d.Spec.Replicas != nil {
		l.add(where, "its replicas override the autoscaler's with every apply")
	}
	if spec.MinReplicas == nil || *spec.MinReplicas < 2 {
		l.add(where, "its autoscaler may leave a single gateway")
	}
	for _, metric := range spec.Metrics {
		if metric.Resource == nil {
			continue
		}
		for _, c := range d.Spec.Template.Spec.Containers {
			if _, ok := c.Resources.Requests[metric.Resource.Name]; !ok {
				l.add(where, "its autoscaler needs a request for %s", metric.Resource.Name)
			}
		}
	}
}
