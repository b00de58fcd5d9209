package deploy_test

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"go.yaml.in/yaml/v4"
)

const manifest = "deploy/kubernetes/hadir.yaml"

// spec has the checked fields of all kinds of objects in the manifest.
type spec struct {
	Sources  []string `yaml:"loadBalancerSourceRanges"`
	Traffic  string   `yaml:"externalTrafficPolicy"`
	Ports    []port
	Ingress  []ingressRule
	Template struct {
		Spec struct {
			Containers []struct {
				Env   []variable
				Ports []port
			}
		}
	}
}

type variable struct{ Name, Value string }

type port struct {
	Name, Port string
	Target     string `yaml:"targetPort"`
	Container  int    `yaml:"containerPort"`
}

type ingressRule struct {
	From []struct {
		Pods    map[string]any        `yaml:"podSelector"`
		Network struct{ CIDR string } `yaml:"ipBlock"`
	}
	Ports []port
}

func (r ingressRule) isForMachines() bool { return slices.Equal(r.Ports, []port{{Port: "machines"}}) }

func specOf(t *testing.T, kind, name string) spec {
	t.Helper()
	for text := range strings.SplitSeq(file(t, manifest), "\n---\n") {
		var object struct {
			Kind     string
			Metadata struct{ Name string }
			Spec     spec
		}
		if err := yaml.Unmarshal([]byte(text), &object); err != nil {
			t.Fatal(err)
		}
		if object.Kind == kind && object.Metadata.Name == name {
			return object.Spec
		}
	}
	t.Fatalf("the manifest has no %s %s", kind, name)
	return spec{}
}

func TestKubernetesTrustsOnlyTheIngress(t *testing.T) {
	if !regexp.MustCompile(`HADIR_TRUSTED_PROXIES\s+valueFrom: .*key: ingress}`).MatchString(file(t, manifest)) {
		t.Error("the trusted proxies differ from the addresses of the ingress")
	}

	rules := specOf(t, "NetworkPolicy", "hadir").Ingress
	if len(rules) == 0 {
		t.Fatal("the network policy has no rules")
	}
	for i, rule := range rules {
		if len(rule.From) == 0 {
			t.Errorf("rule %d of the network policy admits everyone", i+1)
		}
		for _, source := range rule.From {
			if source.Pods == nil && !rule.isForMachines() {
				t.Errorf("rule %d of the network policy admits unnamed pods", i+1)
			}
		}
	}
}

func TestKubernetesAsksForTheNameOfTheIngress(t *testing.T) {
	steps, objects, _ := strings.Cut(file(t, manifest), "\napiVersion:")
	placeholder := regexp.MustCompile(`YOUR-INGRESS-[A-Z]+`)
	asked, used := placeholder.FindAllString(steps, -1), placeholder.FindAllString(objects, -1)
	if len(used) == 0 || !slices.Equal(asked, used) {
		t.Errorf("the steps name the placeholders %q, and the objects contain %q", asked, used)
	}
}

// TestKubernetesLeadsAMachineToTheListenerOfANode follows an upload through the objects of the manifest.
func TestKubernetesLeadsAMachineToTheListenerOfANode(t *testing.T) {
	service := specOf(t, "Service", "hadir-machines")
	if len(service.Sources) != 1 || service.Traffic != "Local" || service.Ports[0].Target != "machines" {
		t.Fatalf("the Service admits %v, with the policy %q, to %+v", service.Sources, service.Traffic, service.Ports)
	}

	admitted := slices.ContainsFunc(specOf(t, "NetworkPolicy", "hadir").Ingress, func(r ingressRule) bool {
		return r.isForMachines() && r.From[0].Network.CIDR == service.Sources[0]
	})
	if !admitted {
		t.Errorf("the network policy does not admit %s to the port for machines", service.Sources[0])
	}

	node := specOf(t, "StatefulSet", "hadir").Template.Spec.Containers[0]
	listens := slices.ContainsFunc(node.Ports, func(p port) bool {
		flag := variable{"HADIR_MACHINE_ADDR", fmt.Sprintf(":%d", p.Container)}
		return p.Name == "machines" && slices.Contains(node.Env, flag)
	})
	if !listens {
		t.Errorf("the node does not listen on the port for machines: %+v", node)
	}
}
