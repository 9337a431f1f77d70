package main

import (
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/util/intstr"
)

// peersPort is the name of the port between nodes.
const peersPort = "peers"

// checkPolicies checks that NetworkPolicies apply to the pods of a template, and allow connections to each of their ports. Only
// the pods themselves may connect to the port between nodes.
func (m *manifests) checkPolicies(l *findings, where string, template *corev1.PodTemplateSpec) {
	pod := labels.Set(template.Labels)
	var rules []networkingv1.NetworkPolicyIngressRule
	behind := false
	for _, p := range m.policies {
		if !takes(l, where+", NetworkPolicy "+p.Name, &p.Spec.PodSelector, pod) {
			continue
		}
		behind = true
		rules = append(rules, p.Spec.Ingress...)
		for _, r := range p.Spec.Ingress {
			if len(r.Ports) == 0 {
				l.add(where, "the NetworkPolicy %s has a rule for all ports", p.Name)
			}
			for _, port := range r.Ports {
				if port.Port == nil || !hasPort(template.Spec.Containers, *port.Port) {
					l.add(where, "the NetworkPolicy %s names port %v, which the pods do not have", p.Name, port.Port)
				}
			}
		}
	}
	if !behind {
		l.add(where, "no NetworkPolicy is about its pods")
		return
	}
	for _, c := range template.Spec.Containers {
		for _, port := range c.Ports {
			checkPort(l, where, port, rules, pod)
		}
	}
}

func checkPort(l *findings, where string, port corev1.ContainerPort, rules []networkingv1.NetworkPolicyIngressRule, pod labels.Set) {
	let := false
	for _, r := range rules {
		if !names(r.Ports, port) {
			continue
		}
		let = true
		if port.Name == peersPort && !onlyPods(l, where, r.From, pod) {
			l.add(where, "others than its pods are let in at port %s", port.Name)
		}
	}
	if !let {
		l.add(where, "no NetworkPolicy lets anybody in at port %s", port.Name)
	}
}

func names(ports []networkingv1.NetworkPolicyPort, port corev1.ContainerPort) bool {
	for _, p := range ports {
		if p.Port != nil && (p.Port.Type == intstr.String && p.Port.StrVal == port.Name || p.Port.Type == intstr.Int && p.Port.IntVal == port.ContainerPort) {
			return true
		}
	}
	return false
}

// onlyPods reports whether a rule allows only pods with these labels in the same namespace.
func onlyPods(l *findings, where string, from []networkingv1.NetworkPolicyPeer, pod labels.Set) bool {
	for _, p := range from {
		if p.PodSelector == nil || p.NamespaceSelector != nil || p.IPBlock != nil || !takes(l, where, p.PodSelector, pod) {
			return false
		}
	}
	return len(from) > 0
}
