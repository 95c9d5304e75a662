// Stands in for kubeadm and the kubelet on hosts without a cluster. The linker sets the version.
package main

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"
)

var version string

// The texts are those of cmd/kubelet/app/server.go. Each flag that begins with --old is gone after 1.33.
func objection() string {
	for _, argument := range os.Args {
		if name, _, _ := strings.Cut(argument, "="); strings.HasPrefix(name, "--old") && version > "1.34" {
			return "failed to parse kubelet flag: unknown flag: " + name
		}
	}
	return "failed to validate kubelet configuration, error: invalid configuration: " +
		"port (--port) -1 must be between 1 and 65535, inclusive, path: &TypeMeta{Kind:,APIVersion:,}"
}

func main() {
	if strings.HasPrefix(filepath.Base(os.Args[0]), "kubeadm") {
		fmt.Println("kubeadm", version, os.Args[1:])
		if slices.Contains(os.Args, "--dry-run") {
			os.Mkdir("/etc/kubernetes/tmp/dryrun", 0o700)
			os.WriteFile("/etc/kubernetes/tmp/dryrun/config.yaml", nil, 0o600)
		} else if text, err := os.ReadFile("/srv/kubeadm-fails"); err == nil {
			fmt.Fprintln(os.Stderr, string(text), version)
			os.Exit(1)
		}
	} else if len(os.Args) == 2 && os.Args[1] == "--version" {
		fmt.Println("Kubernetes v" + version)
	} else if slices.Contains(os.Args, "--port=-1") {
		fmt.Fprintf(os.Stderr, "E0101 00:00:00.000000 1 run.go:72] \"command failed\" err=%q\n", objection())
		os.Exit(1)
	} else {
		time.Sleep(time.Hour)
	}
}
