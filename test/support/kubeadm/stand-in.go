// Stands in for kubeadm and the kubelet on hosts without a cluster. The linker sets the version.
package main

import (
	"fmt"
	"os"
	"path/filepath"
	"time"
)

var version string

func main() {
	if filepath.Base(os.Args[0]) == "kubeadm" {
		fmt.Println("kubeadm", version, os.Args[1:])
		if _, err := os.Stat("/srv/kubeadm-fails"); err == nil {
			os.Exit(1)
		}
	} else if len(os.Args) == 2 && os.Args[1] == "--version" {
		fmt.Println("Kubernetes v" + version)
	} else {
		time.Sleep(time.Hour)
	}
}
