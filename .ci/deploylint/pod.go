package main

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
)

// checkPod checks that the parts of a pod fit together: volumes and their mounts, probes and ports.
func checkPod(l *findings, where string, template *corev1.PodTemplateSpec, claims []corev1.PersistentVolumeClaim) {
	pod := &template.Spec
	volumes := map[string]int{}
	for _, v := range pod.Volumes {
		volumes[v.Name] = 0
	}
	for _, claim := range claims {
		volumes[claim.Name] = 0
	}
	for i := range pod.Containers {
		c := &pod.Containers[i]
		at := where + ", container " + c.Name
		for _, mount := range c.VolumeMounts {
			if _, ok := volumes[mount.Name]; !ok {
				l.add(at, "there is no volume %q", mount.Name)
			}
			volumes[mount.Name]++
		}
		if len(claims) > 0 { // only a pod with data takes long to start
			checkProbe(l, at, pod.Containers, "startup", "/livez", c.StartupProbe)
		}
		checkProbe(l, at, pod.Containers, "liveness", "/livez", c.LivenessProbe)
		checkProbe(l, at, pod.Containers, "readiness", "/readyz", c.ReadinessProbe)
	}
	for name, mounts := range volumes {
		if mounts == 0 {
			l.add(where, "nobody mounts the volume %q", name)
		}
	}
	for _, term := range antiAffinity(pod) {
		if !takes(l, where, term.LabelSelector, template.Labels) {
			l.add(where, "its anti-affinity by %s does not select its own pods", term.TopologyKey)
		}
	}
}

// checkProbe checks that a probe asks for the right path. /livez must decide whether a node is restarted, because a node
// that is not ready yet must go on; /readyz must decide whether it gets requests, because a live node may lag behind.
func checkProbe(l *findings, where string, pod []corev1.Container, kind, path string, p *corev1.Probe) {
	switch {
	case p == nil || p.HTTPGet == nil:
		l.add(where, "no %s probe by HTTP", kind)
	case p.HTTPGet.Path != path:
		l.add(where, "its %s probe asks for %s, not %s", kind, p.HTTPGet.Path, path)
	case !hasPort(pod, p.HTTPGet.Port):
		l.add(where, "its %s probe asks port %s, which the pod does not have", kind, p.HTTPGet.Port.String())
	}
}

func hasPort(containers []corev1.Container, port intstr.IntOrString) bool {
	for _, c := range containers {
		for _, p := range c.Ports {
			if port.Type == intstr.String && p.Name == port.StrVal || port.Type == intstr.Int && p.ContainerPort == port.IntVal {
				return true
			}
		}
	}
	return false
}

func antiAffinity(pod *corev1.PodSpec) []corev1.PodAffinityTerm {
	if pod.Affinity == nil || pod.Affinity.PodAntiAffinity == nil {
		return nil
	}
	terms := pod.Affinity.PodAntiAffinity.RequiredDuringSchedulingIgnoredDuringExecution
	for _, weighted := range pod.Affinity.PodAntiAffinity.PreferredDuringSchedulingIgnoredDuringExecution {
		terms = append(terms, weighted.PodAffinityTerm)
	}
	return terms
}

// podCalls returns the calls of usher in each pod of a set, and the host names of the pods.
func podCalls(l *findings, where string, set *appsv1.StatefulSet) (calls []call, hosts []string) {
	replicas := 1
	if set.Spec.Replicas != nil {
		replicas = int(*set.Spec.Replicas)
	}
	for i := range replicas {
		pod := fmt.Sprintf("%s-%d", set.Name, i)
		hosts = append(hosts, pod+"."+set.Spec.ServiceName)
		for _, c := range set.Spec.Template.Spec.Containers {
			calls = append(calls, containerCall(l, where+", pod "+pod, pod, c))
		}
	}
	return calls, hosts
}

func containerCall(l *findings, where, pod string, c corev1.Container) call {
	out := call{where: where + ", container " + c.Name, env: map[string]string{}}
	for _, v := range c.Env {
		out.env[v.Name] = expand(l, out.where, v.Value, out.env) // may refer to variables before it
		if v.ValueFrom != nil && v.ValueFrom.FieldRef != nil && v.ValueFrom.FieldRef.FieldPath == "metadata.name" {
			out.env[v.Name] = pod
		}
	}
	for _, arg := range c.Args {
		out.args = append(out.args, expand(l, out.where, arg, out.env))
	}
	for _, m := range c.VolumeMounts {
		out.mounts = append(out.mounts, m.MountPath)
	}
	for _, p := range c.Ports {
		out.ports = append(out.ports, strconv.Itoa(int(p.ContainerPort)))
	}
	return out
}

var reference = regexp.MustCompile(`\$\([^)]*\)`)

// expand replaces $(NAME) as the kubelet does. It leaves an unknown name as it is, and reports it.
func expand(l *findings, where, text string, env map[string]string) string {
	return reference.ReplaceAllStringFunc(text, func(ref string) string {
		v, ok := env[strings.TrimSuffix(strings.TrimPrefix(ref, "$("), ")")]
		if !ok {
			l.add(where, "%s is not set before it is used", ref)
		}
		return v
	})
}
