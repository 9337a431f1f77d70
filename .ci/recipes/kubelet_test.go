package recipes

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"
)

// A real kubelet needs cgroup controllers, which a machine does not have. This stand-in runs each pod as a Podman container,
// with the pod's image, arguments, environment, user and volumes, and reports what its readiness probe says.

// object has the fields that the stand-in reads of pods, claims and secrets.
type object struct {
	Kind     string
	Metadata struct{ Name, UID, DeletionTimestamp string }
	Data     map[string][]byte
	Status   struct{ Phase, Message string }
	Spec     struct {
		Subdomain       string
		SecurityContext struct{ RunAsUser, RunAsGroup, FSGroup int }
		Containers      []struct {
			Image string
			Args  []string
			Stdin bool
			Env   []struct {
				Name, Value string
				ValueFrom   struct{ FieldRef struct{ FieldPath string } }
			}
			EnvFrom []struct {
				SecretRef struct {
					Name     string
					Optional bool
				}
			}
			Ports []struct {
				Name          string
				ContainerPort int
			}
			VolumeMounts   []struct{ Name, MountPath string }
			ReadinessProbe struct{ HTTPGet struct{ Path, Port string } }
		}
		Volumes []struct {
			Name                  string
			PersistentVolumeClaim struct{ ClaimName string }
			Secret                struct {
				SecretName  string
				DefaultMode int
			}
		}
	}
}

// kubectlShim sends to Podman what kubectl would send to the kubelet.
const kubectlShim = `kubectl() {
	case $1 in
	exec) podman exec "$2" "${@:4}" ;;
	attach) podman attach "$3" ;;
	port-forward)
		target=${2#*/}; [ "$target" != usher ] || target=usher-0
		exec socat "TCP-LISTEN:$3,bind=127.0.0.1,fork,reuseaddr" "EXEC:nsenter -n -t $(podman inspect -f '{{.State.Pid}}' "$target") socat - TCP\\:127.0.0.1\\:$3" >/dev/null 2>&1 ;;
	*) command kubectl "$@" ;;
	esac
}
`

type kubelet struct {
	*machine
	running map[string]string // the uid of each pod that has a container, by its name
}

func (m *machine) startKubelet() {
	m.run("podman network create pods")
	k := kubelet{m, map[string]string{}}
	ctx, stop := context.WithCancel(context.Background())
	var loop sync.WaitGroup
	var last error
	m.t.Cleanup(func() {
		stop()
		loop.Wait()
		if m.t.Failed() {
			m.t.Log("the kubelet's last error:", last)
		}
	})
	loop.Go(func() {
		for tick := time.Tick(300 * time.Millisecond); ctx.Err() == nil; <-tick {
			last = cmp.Or(k.sync(), last)
		}
	})
}

func (k kubelet) sync() error {
	out, err := k.try("kubectl get pods,persistentvolumeclaims,secrets --output json")
	var list struct{ Items []object }
	if err != nil || json.Unmarshal([]byte(out), &list) != nil {
		return fmt.Errorf("no objects: %w", err)
	}
	all := map[string]object{}
	for _, o := range list.Items {
		if o.Metadata.DeletionTimestamp == "" {
			all[o.Kind+"/"+o.Metadata.Name] = o
		}
	}
	for name, uid := range k.running {
		if all["Pod/"+name].Metadata.UID != uid {
			if _, err := k.try("podman rm --force --time 60 " + name); err != nil {
				return err
			}
			delete(k.running, name)
		}
	}
	states := k.states()
	for _, pod := range list.Items {
		if name := pod.Metadata.Name; pod.Kind == "Pod" && k.running[name] != "" {
			err = k.report(pod, states[name])
		} else if script, ok := startScript(pod, all); ok {
			k.running[name] = pod.Metadata.UID
			_, err = k.try(script)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// startScript returns the commands that start a pod. ok is false while one of its volumes or Secrets is missing.
func startScript(pod object, all map[string]object) (script string, ok bool) {
	if pod.Kind != "Pod" {
		return "", false
	}
	name := pod.Metadata.Name
	c := pod.Spec.Containers[0]
	user := pod.Spec.SecurityContext
	dirs := map[string]string{}
	for _, v := range pod.Spec.Volumes {
		source := all["PersistentVolumeClaim/"+v.PersistentVolumeClaim.ClaimName]
		mode := "2775"
		if v.Secret.SecretName != "" {
			source = all["Secret/"+v.Secret.SecretName]
			mode = "2755"
		}
		if source.Kind == "" {
			return "", false
		}
		dirs[v.Name] = "/run/volumes/" + source.Metadata.UID
		script += fmt.Sprintf("install -d -m %s -g %d %s\n", mode, user.FSGroup, dirs[v.Name])
		for file, data := range source.Data {
			script += fmt.Sprintf("printf %q >%s/%s; chmod %o %[2]s/%[3]s\n", strings.ReplaceAll("\n"+string(data), "%", "%%"), dirs[v.Name], file, v.Secret.DefaultMode)
		}
	}
	script += fmt.Sprintf("podman run --detach --pull never --read-only --cap-drop all --network pods --name %s --network-alias %[1]s.%s --user %d:%d --interactive=%t",
		name, cmp.Or(pod.Spec.Subdomain, "none"), user.RunAsUser, user.RunAsGroup, c.Stdin)
	for _, mount := range c.VolumeMounts {
		script += " --volume " + dirs[mount.Name] + ":" + mount.MountPath
	}
	for _, from := range c.EnvFrom {
		secret := all["Secret/"+from.SecretRef.Name]
		if secret.Kind == "" && !from.SecretRef.Optional {
			return "", false
		}
		for variable, value := range secret.Data {
			script += fmt.Sprintf(" --env '%s=%s'", variable, value)
		}
	}
	var defined []string
	for _, e := range c.Env {
		value := strings.NewReplacer(defined...).Replace(e.Value)
		if e.ValueFrom.FieldRef.FieldPath == "metadata.name" {
			value = name
		}
		defined = append(defined, "$("+e.Name+")", value)
		script += fmt.Sprintf(" --env '%s=%s'", e.Name, value)
	}
	return script + " " + c.Image + " '" + strings.Join(c.Args, "' '") + "'", true
}

// states returns the state, exit code and address of each pod's container. Without an image, a pod has none.
func (k kubelet) states() map[string]string {
	states := map[string]string{}
	out, _ := k.try("podman container inspect --format '{{.Name}} {{.State.Status}} {{.State.ExitCode}} {{.NetworkSettings.Networks.pods.IPAddress}}' " +
		strings.Join(slices.Collect(maps.Keys(k.running)), " ")) // it prints the others if one is missing
	for line := range strings.Lines(out) {
		name, state, _ := strings.Cut(strings.TrimSpace(line), " ")
		states[name] = state
	}
	return states
}

// report updates a pod's status if it has changed.
func (k kubelet) report(pod object, state string) error {
	name := pod.Metadata.Name
	c := pod.Spec.Containers[0]
	phase := "Pending"
	ready := "False"
	if address, runs := strings.CutPrefix(state, "running 0 "); runs {
		phase = "Running"
		ready = "True"
		for _, port := range c.Ports {
			if probe := c.ReadinessProbe.HTTPGet; port.Name == probe.Port {
				if _, err := k.try(fmt.Sprintf("curl -sf -m 2 %s:%d%s", address, port.ContainerPort, probe.Path)); err != nil {
					ready = "False"
				}
			}
		}
	} else if strings.HasPrefix(state, "exited 0") && c.Stdin {
		phase = "Succeeded"
	}
	if pod.Status.Phase == phase && pod.Status.Message == ready {
		return nil
	}
	_, err := k.try(fmt.Sprintf(`kubectl patch pod %s --subresource status --type merge --patch '{"metadata":{"uid":%q},"status":{"phase":%q,"message":%q,"conditions":[{"type":"Ready","status":%[4]q,"lastTransitionTime":%q}]}}'`,
		name, pod.Metadata.UID, phase, ready, time.Now().Add(-time.Minute).UTC().Format(time.RFC3339))) // so that minReadySeconds costs the test no time
	return err
}
