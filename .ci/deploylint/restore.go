package main

import (
	"fmt"
	"os"
	"path/filepath"
	"reflect"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
)

// pick decodes the documents of a file into these objects, in order.
func pick(path string, into ...any) error {
	decode, err := newDecoder()
	if err != nil {
		return err
	}
	raw, err := os.ReadFile(path)
	if err != nil {
		return err
	}
	objects, err := decode(path, raw)
	if err != nil {
		return err
	}
	if len(objects) != len(into) {
		return fmt.Errorf("%s: %d documents, not %d", path, len(objects), len(into))
	}
	for i, o := range objects {
		from, to := reflect.ValueOf(o.is), reflect.ValueOf(into[i])
		if from.Type() != to.Type() {
			return fmt.Errorf("%s: a %T, not a %T", o.where, o.is, into[i])
		}
		to.Elem().Set(from.Elem())
	}
	return nil
}

// restore checks restore.yaml, which restores a backup for the first pod of the cluster: it must use the volume of that pod,
// and the directory in it that the node opens.
func restore(l *findings, dir string) ([]call, error) {
	path := filepath.Join(dir, "restore.yaml")
	claim, pod, set := &corev1.PersistentVolumeClaim{}, &corev1.Pod{}, &appsv1.StatefulSet{}
	if err := pick(path, claim, pod); err != nil {
		return nil, err
	}
	if err := pick(filepath.Join(dir, "kubernetes", "statefulset.yaml"), set); err != nil {
		return nil, err
	}
	nodes, _ := podCalls(l, path, set)
	if len(set.Spec.VolumeClaimTemplates) != 1 || len(nodes) == 0 || len(pod.Spec.Containers) != 1 || len(pod.Spec.Volumes) == 0 {
		return nil, fmt.Errorf("%s: this check can only read one claim and one container each", path)
	}
	template, c := &set.Spec.VolumeClaimTemplates[0], pod.Spec.Containers[0]
	if want := fmt.Sprintf("%s-%s-0", template.Name, set.Name); claim.Name != want {
		l.add(path, "the volume is %s, the first node's is %s", claim.Name, want)
	}
	if !reflect.DeepEqual(claim.Spec, template.Spec) {
		l.add(path, "the volume is not the one that the set would make")
	}
	if v := pod.Spec.Volumes[0].PersistentVolumeClaim; v == nil || v.ClaimName != claim.Name {
		l.add(path, "the pod does not have the volume %s", claim.Name)
	}
	if image := set.Spec.Template.Spec.Containers[0].Image; c.Image != image {
		l.add(path, "the image is %s, the nodes' is %s", c.Image, image)
	}
	out := containerCall(l, path, pod.Name, c)
	out.checkMounts(l)
	if got, want := out.value("data"), nodes[0].value("data"); got != want || len(out.mounts) == 0 || len(nodes[0].mounts) == 0 || out.mounts[0] != nodes[0].mounts[0] {
		l.add(path, "it restores into %s of %v, the node opens %s", got, out.mounts, want)
	}
	l.objects += 2
	return []call{out}, nil
}
