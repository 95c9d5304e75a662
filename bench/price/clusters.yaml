# Dumps of real clusters, and sets of charts with their default values.
# README.md explains the fields. The fields data and withoutRestarts are model-labelled.

- name: OpenShift on AWS
  sources:
    - openshift/must-gather-clean at fa29971 (Apache-2.0)
  note: Grafana has only provisioned dashboards.
  omitted: 58
  workloads:
    openshift-dns/node-resolver:
      owner: DaemonSet
      volumes:
        hosts-file: { is: /etc/hosts, type: File, main: [/etc/hosts] }
    openshift-cloud-credential-operator/pod-identity-webhook:
      owner: Deployment
      volumes:
        webhook-certs: { is: emptyDir, main: [/var/run/app/certs] }
    openshift-cluster-node-tuning-operator/tuned:
      owner: DaemonSet
      volumes:
        etc:
          {
            is: /etc,
            main:
              [
                /etc/modprobe.d sub,
                /etc/sysconfig sub,
                /etc/sysctl.d sub ro,
                /etc/sysctl.conf sub ro,
                /etc/systemd sub,
              ],
          }
        sys: { is: /sys, main: [/sys] }
        var-run-dbus: { is: /var/run/dbus, main: [/var/run/dbus ro] }
        run-systemd-system: { is: /run/systemd/system, main: [/run/systemd/system ro] }
        lib-modules: { is: /lib/modules, main: [/lib/modules ro] }
        host: { is: /, main: [/host] }
    openshift-multus/multus:
      owner: DaemonSet
      volumes:
        os-release: { is: /etc/os-release, type: File, main: [/host/etc/os-release] }
        system-cni-dir: { is: /etc/kubernetes/cni/net.d, main: [/host/etc/cni/net.d] }
        multus-cni-dir: { is: /var/run/multus/cni/net.d, main: [/host/var/run/multus/cni/net.d] }
        cnibin: { is: /var/lib/cni/bin, main: [/host/opt/cni/bin] }
    openshift-multus/multus-additional-cni-plugins:
      owner: DaemonSet
      volumes:
        cnibin: { is: /var/lib/cni/bin, init: [/host/opt/cni/bin] }
        os-release: { is: /etc/os-release, type: File, init: [/host/etc/os-release ro] }
        system-cni-dir: { is: /etc/kubernetes/cni/net.d, init: [/host/etc/cni/net.d] }
    openshift-image-registry/image-registry:
      owner: Deployment
      probes: [readiness, liveness]
      volumes:
        ca-trust-extracted: { is: emptyDir, main: [/etc/pki/ca-trust/extracted] }
    openshift-image-registry/node-ca:
      owner: DaemonSet
      volumes:
        host: { is: /etc/docker/certs.d, main: [/etc/docker/certs.d] }
    openshift-operator-lifecycle-manager/packageserver:
      owner: Deployment
      probes: [readiness, liveness]
      volumes:
        tmpfs: { is: emptyDir, main: [/tmp] }
    openshift-marketplace/certified-operators:
      owner: none
      probes: [readiness, liveness]
    openshift-marketplace/community-operators:
      owner: none
      probes: [readiness, liveness]
    openshift-marketplace/redhat-marketplace:
      owner: none
      probes: [readiness, liveness]
    openshift-marketplace/redhat-operators:
      owner: none
      probes: [readiness, liveness]
    openshift-apiserver/apiserver:
      owner: Deployment
      probes: [readiness, liveness]
      volumes:
        node-pullsecrets: { is: /var/lib/kubelet/config.json, type: File, main: [/var/lib/kubelet/config.json ro] }
        audit-dir:
          {
            is: /var/log/openshift-apiserver,
            main: [/var/log/openshift-apiserver],
            init: [/var/log/openshift-apiserver],
          }
    openshift-oauth-apiserver/apiserver:
      owner: Deployment
      probes: [readiness, liveness]
      volumes:
        audit-dir: { is: /var/log/oauth-apiserver, main: [/var/log/oauth-apiserver], init: [/var/log/oauth-apiserver] }
    openshift-monitoring/alertmanager-main:
      owner: StatefulSet
      data: [/alertmanager]
      volumes:
        alertmanager-main-db: { is: emptyDir, main: [/alertmanager] }
    openshift-monitoring/grafana:
      owner: Deployment
      otherProbes: [readiness]
      volumes:
        grafana-storage: { is: emptyDir, main: [/var/lib/grafana] }
    openshift-monitoring/kube-state-metrics:
      owner: Deployment
      volumes:
        volume-directive-shadow: { is: emptyDir, main: [/tmp] }
    openshift-monitoring/node-exporter:
      owner: DaemonSet
      volumes:
        sys: { is: /sys, main: [/host/sys ro] }
        root: { is: /, main: [/host/root ro] }
        node-exporter-textfile:
          { is: emptyDir, main: [/var/node_exporter/textfile ro], init: [/var/node_exporter/textfile] }
        node-exporter-wtmp: { is: /var/log/wtmp, type: File, init: [/var/log/wtmp ro] }
    openshift-monitoring/prometheus-adapter:
      owner: Deployment
      volumes:
        tmpfs: { is: emptyDir, main: [/tmp] }
    openshift-monitoring/prometheus-k8s:
      owner: StatefulSet
      data: [/prometheus]
      probes: [readiness]
      volumes:
        config-out: { is: emptyDir, main: [/etc/prometheus/config_out ro], other: [/etc/prometheus/config_out] }
        prometheus-k8s-db: { is: emptyDir, main: [/prometheus] }
    openshift-machine-config-operator/machine-config-daemon:
      owner: DaemonSet
      volumes:
        rootfs: { is: /, main: [/rootfs] }
    openshift-machine-config-operator/machine-config-operator:
      owner: Deployment
      volumes:
        root-ca: { is: /etc/kubernetes/ca.crt, main: [/etc/ssl/kubernetes/ca.crt] }
    openshift-cluster-csi-drivers/aws-ebs-csi-driver-controller:
      owner: Deployment
      volumes:
        socket-dir:
          { is: emptyDir, main: [/var/lib/csi/sockets/pluginproxy/], other: [/var/lib/csi/sockets/pluginproxy/, /csi] }
    openshift-cluster-csi-drivers/aws-ebs-csi-driver-node:
      owner: DaemonSet
      probes: [liveness]
      volumes:
        kubelet-dir: { is: /var/lib/kubelet, main: [/var/lib/kubelet] }
        plugin-dir: { is: /var/lib/kubelet/plugins/ebs.csi.aws.com/, main: [/csi], other: [/csi] }
        device-dir: { is: /dev, main: [/dev] }
        registration-dir: { is: /var/lib/kubelet/plugins_registry/, other: [/registration] }
    openshift-insights/insights-operator:
      owner: Deployment
      volumes:
        snapshots: { is: emptyDir, main: [/var/lib/insights-operator] }
    openshift-sdn/sdn:
      owner: DaemonSet
      probes: [readiness]
      volumes:
        host-var-run: { is: /var/run, main: [/var/run] }
        host-var-run-dbus: { is: /var/run/dbus, main: [/var/run/dbus/ ro] }
        host-var-run-ovs: { is: /var/run/openvswitch, main: [/var/run/openvswitch/ ro] }
        host-var-run-kubernetes: { is: /var/run/kubernetes, main: [/var/run/kubernetes/ ro] }
        host-run-netns: { is: /run/netns, main: [/run/netns ro] }
        host-var-run-netns: { is: /var/run/netns, main: [/host/var/run/netns ro] }
        host-var-run-openshift-sdn: { is: /var/run/openshift-sdn, main: [/var/run/openshift-sdn] }
        host-slash: { is: /, main: [/host ro] }
        host-cni-bin: { is: /var/lib/cni/bin, main: [/host/opt/cni/bin] }
        host-cni-conf: { is: /var/run/multus/cni/net.d, main: [/etc/cni/net.d] }
        host-var-lib-cni-networks-openshift-sdn:
          { is: /var/lib/cni/networks/openshift-sdn, main: [/var/lib/cni/networks/openshift-sdn] }
        host-modules: { is: /lib/modules, main: [/lib/modules ro] }
        etc-sysconfig: { is: /etc/sysconfig, main: [/etc/sysconfig ro] }

- name: OpenShift on Azure
  sources:
    - openshift/must-gather-clean at fa29971 (Apache-2.0)
  note: Grafana has only provisioned dashboards.
  omitted: 58
  workloads:
    openshift-dns/node-resolver:
      owner: DaemonSet
      volumes:
        hosts-file: { is: /etc/hosts, type: File, main: [/etc/hosts] }
    openshift-cluster-node-tuning-operator/tuned:
      owner: DaemonSet
      volumes:
        etc:
          {
            is: /etc,
            main:
              [
                /etc/modprobe.d sub,
                /etc/sysconfig sub,
                /etc/sysctl.d sub ro,
                /etc/sysctl.conf sub ro,
                /etc/systemd sub,
              ],
          }
        sys: { is: /sys, main: [/sys] }
        var-run-dbus: { is: /var/run/dbus, main: [/var/run/dbus ro] }
        run-systemd-system: { is: /run/systemd/system, main: [/run/systemd/system ro] }
        lib-modules: { is: /lib/modules, main: [/lib/modules ro] }
        host: { is: /, main: [/host] }
    openshift-multus/multus:
      owner: DaemonSet
      volumes:
        os-release: { is: /etc/os-release, type: File, main: [/host/etc/os-release] }
        system-cni-dir: { is: /etc/kubernetes/cni/net.d, main: [/host/etc/cni/net.d] }
        multus-cni-dir: { is: /var/run/multus/cni/net.d, main: [/host/var/run/multus/cni/net.d] }
        cnibin: { is: /var/lib/cni/bin, main: [/host/opt/cni/bin] }
    openshift-multus/multus-additional-cni-plugins:
      owner: DaemonSet
      volumes:
        cnibin: { is: /var/lib/cni/bin, init: [/host/opt/cni/bin] }
        os-release: { is: /etc/os-release, type: File, init: [/host/etc/os-release ro] }
        system-cni-dir: { is: /etc/kubernetes/cni/net.d, init: [/host/etc/cni/net.d] }
    openshift-image-registry/image-registry:
      owner: Deployment
      probes: [readiness, liveness]
      volumes:
        ca-trust-extracted: { is: emptyDir, main: [/etc/pki/ca-trust/extracted] }
    openshift-image-registry/node-ca:
      owner: DaemonSet
      volumes:
        host: { is: /etc/docker/certs.d, main: [/etc/docker/certs.d] }
    openshift-operator-lifecycle-manager/packageserver:
      owner: Deployment
      probes: [readiness, liveness]
      volumes:
        tmpfs: { is: emptyDir, main: [/tmp] }
    openshift-marketplace/certified-operators:
      owner: none
      probes: [readiness, liveness]
    openshift-marketplace/community-operators:
      owner: none
      probes: [readiness, liveness]
    openshift-marketplace/redhat-marketplace:
      owner: none
      probes: [readiness, liveness]
    openshift-marketplace/redhat-operators:
      owner: none
      probes: [readiness, liveness]
    openshift-apiserver/apiserver:
      owner: Deployment
      probes: [readiness, liveness]
      volumes:
        node-pullsecrets: { is: /var/lib/kubelet/config.json, type: File, main: [/var/lib/kubelet/config.json ro] }
        audit-dir:
          {
            is: /var/log/openshift-apiserver,
            main: [/var/log/openshift-apiserver],
            init: [/var/log/openshift-apiserver],
          }
    openshift-oauth-apiserver/apiserver:
      owner: Deployment
      probes: [readiness, liveness]
      volumes:
        audit-dir: { is: /var/log/oauth-apiserver, main: [/var/log/oauth-apiserver], init: [/var/log/oauth-apiserver] }
    openshift-monitoring/alertmanager-main:
      owner: StatefulSet
      data: [/alertmanager]
      volumes:
        alertmanager-main-db: { is: emptyDir, main: [/alertmanager] }
    openshift-monitoring/grafana:
      owner: Deployment
      otherProbes: [readiness]
      volumes:
        grafana-storage: { is: emptyDir, main: [/var/lib/grafana] }
    openshift-monitoring/kube-state-metrics:
      owner: Deployment
      volumes:
        volume-directive-shadow: { is: emptyDir, main: [/tmp] }
    openshift-monitoring/node-exporter:
      owner: DaemonSet
      volumes:
        sys: { is: /sys, main: [/host/sys ro] }
        root: { is: /, main: [/host/root ro] }
        node-exporter-textfile:
          { is: emptyDir, main: [/var/node_exporter/textfile ro], init: [/var/node_exporter/textfile] }
        node-exporter-wtmp: { is: /var/log/wtmp, type: File, init: [/var/log/wtmp ro] }
    openshift-monitoring/prometheus-adapter:
      owner: Deployment
      volumes:
        tmpfs: { is: emptyDir, main: [/tmp] }
    openshift-monitoring/prometheus-k8s:
      owner: StatefulSet
      data: [/prometheus]
      probes: [readiness]
      volumes:
        config-out: { is: emptyDir, main: [/etc/prometheus/config_out ro], other: [/etc/prometheus/config_out] }
        prometheus-k8s-db: { is: emptyDir, main: [/prometheus] }
    openshift-machine-config-operator/machine-config-daemon:
      owner: DaemonSet
      volumes:
        rootfs: { is: /, main: [/rootfs] }
    openshift-machine-config-operator/machine-config-operator:
      owner: Deployment
      volumes:
        root-ca: { is: /etc/kubernetes/ca.crt, main: [/etc/ssl/kubernetes/ca.crt] }
    openshift-insights/insights-operator:
      owner: Deployment
      volumes:
        snapshots: { is: emptyDir, main: [/var/lib/insights-operator] }
    openshift-sdn/sdn:
      owner: DaemonSet
      probes: [readiness]
      volumes:
        host-var-run: { is: /var/run, main: [/var/run] }
        host-var-run-dbus: { is: /var/run/dbus, main: [/var/run/dbus/ ro] }
        host-var-run-ovs: { is: /var/run/openvswitch, main: [/var/run/openvswitch/ ro] }
        host-var-run-kubernetes: { is: /var/run/kubernetes, main: [/var/run/kubernetes/ ro] }
        host-run-netns: { is: /run/netns, main: [/run/netns ro] }
        host-var-run-netns: { is: /var/run/netns, main: [/host/var/run/netns ro] }
        host-var-run-openshift-sdn: { is: /var/run/openshift-sdn, main: [/var/run/openshift-sdn] }
        host-slash: { is: /, main: [/host ro], other: [/host] }
        host-cni-bin: { is: /var/lib/cni/bin, main: [/host/opt/cni/bin] }
        host-cni-conf: { is: /var/run/multus/cni/net.d, main: [/etc/cni/net.d] }
        host-var-lib-cni-networks-openshift-sdn:
          { is: /var/lib/cni/networks/openshift-sdn, main: [/var/lib/cni/networks/openshift-sdn] }
        host-modules: { is: /lib/modules, main: [/lib/modules ro] }
        etc-sysconfig: { is: /etc/sysconfig, main: [/etc/sysconfig ro] }

- name: OpenShift on bare metal
  sources:
    - openshift/must-gather-clean at fa29971 (Apache-2.0)
  note: Grafana has only provisioned dashboards.
  omitted: 58
  workloads:
    openshift-dns/node-resolver:
      owner: DaemonSet
      volumes:
        hosts-file: { is: /etc/hosts, type: File, main: [/etc/hosts] }
    openshift-cluster-node-tuning-operator/tuned:
      owner: DaemonSet
      volumes:
        etc:
          {
            is: /etc,
            main:
              [
                /etc/modprobe.d sub,
                /etc/sysconfig sub,
                /etc/sysctl.d sub ro,
                /etc/sysctl.conf sub ro,
                /etc/systemd sub,
              ],
          }
        sys: { is: /sys, main: [/sys] }
        var-run-dbus: { is: /var/run/dbus, main: [/var/run/dbus ro] }
        run-systemd-system: { is: /run/systemd/system, main: [/run/systemd/system ro] }
        lib-modules: { is: /lib/modules, main: [/lib/modules ro] }
        host: { is: /, main: [/host] }
    openshift-multus/multus:
      owner: DaemonSet
      volumes:
        os-release: { is: /etc/os-release, type: File, main: [/host/etc/os-release] }
        system-cni-dir: { is: /etc/kubernetes/cni/net.d, main: [/host/etc/cni/net.d] }
        multus-cni-dir: { is: /var/run/multus/cni/net.d, main: [/host/var/run/multus/cni/net.d] }
        cnibin: { is: /var/lib/cni/bin, main: [/host/opt/cni/bin] }
    openshift-multus/multus-additional-cni-plugins:
      owner: DaemonSet
      volumes:
        cnibin: { is: /var/lib/cni/bin, init: [/host/opt/cni/bin] }
        os-release: { is: /etc/os-release, type: File, init: [/host/etc/os-release ro] }
        system-cni-dir: { is: /etc/kubernetes/cni/net.d, init: [/host/etc/cni/net.d] }
    openshift-image-registry/image-registry:
      owner: Deployment
      data: [/registry]
      probes: [readiness, liveness]
      volumes:
        registry-storage: { is: emptyDir, main: [/registry] }
        ca-trust-extracted: { is: emptyDir, main: [/etc/pki/ca-trust/extracted] }
    openshift-image-registry/node-ca:
      owner: DaemonSet
      volumes:
        host: { is: /etc/docker/certs.d, main: [/etc/docker/certs.d] }
    openshift-operator-lifecycle-manager/packageserver:
      owner: Deployment
      probes: [readiness, liveness]
      volumes:
        tmpfs: { is: emptyDir, main: [/tmp] }
    openshift-marketplace/certified-operators:
      owner: none
      probes: [readiness, liveness]
    openshift-marketplace/community-operators:
      owner: none
      probes: [readiness, liveness]
    openshift-marketplace/redhat-marketplace:
      owner: none
      probes: [readiness, liveness]
    openshift-marketplace/redhat-operators:
      owner: none
      probes: [readiness, liveness]
    openshift-apiserver/apiserver:
      owner: Deployment
      probes: [readiness, liveness]
      volumes:
        node-pullsecrets: { is: /var/lib/kubelet/config.json, type: File, main: [/var/lib/kubelet/config.json ro] }
        audit-dir:
          {
            is: /var/log/openshift-apiserver,
            main: [/var/log/openshift-apiserver],
            init: [/var/log/openshift-apiserver],
          }
    openshift-oauth-apiserver/apiserver:
      owner: Deployment
      probes: [readiness, liveness]
      volumes:
        audit-dir: { is: /var/log/oauth-apiserver, main: [/var/log/oauth-apiserver], init: [/var/log/oauth-apiserver] }
    openshift-monitoring/alertmanager-main:
      owner: StatefulSet
      data: [/alertmanager]
      volumes:
        alertmanager-main-db: { is: emptyDir, main: [/alertmanager] }
    openshift-monitoring/grafana:
      owner: Deployment
      otherProbes: [readiness]
      volumes:
        grafana-storage: { is: emptyDir, main: [/var/lib/grafana] }
    openshift-monitoring/kube-state-metrics:
      owner: Deployment
      volumes:
        volume-directive-shadow: { is: emptyDir, main: [/tmp] }
    openshift-monitoring/node-exporter:
      owner: DaemonSet
      volumes:
        sys: { is: /sys, main: [/host/sys ro] }
        root: { is: /, main: [/host/root ro] }
        node-exporter-textfile:
          { is: emptyDir, main: [/var/node_exporter/textfile ro], init: [/var/node_exporter/textfile] }
        node-exporter-wtmp: { is: /var/log/wtmp, type: File, init: [/var/log/wtmp ro] }
    openshift-monitoring/prometheus-adapter:
      owner: Deployment
      volumes:
        tmpfs: { is: emptyDir, main: [/tmp] }
    openshift-monitoring/prometheus-k8s:
      owner: StatefulSet
      data: [/prometheus]
      probes: [readiness]
      volumes:
        config-out:
          {
            is: emptyDir,
            main: [/etc/prometheus/config_out ro],
            other: [/etc/prometheus/config_out],
            init: [/etc/prometheus/config_out],
          }
        prometheus-k8s-db: { is: emptyDir, main: [/prometheus] }
    openshift-machine-config-operator/machine-config-daemon:
      owner: DaemonSet
      volumes:
        rootfs: { is: /, main: [/rootfs] }
    openshift-machine-config-operator/machine-config-operator:
      owner: Deployment
      volumes:
        root-ca: { is: /etc/kubernetes/ca.crt, main: [/etc/ssl/kubernetes/ca.crt] }
    openshift-insights/insights-operator:
      owner: Deployment
      volumes:
        snapshots: { is: emptyDir, main: [/var/lib/insights-operator] }
    openshift-sdn/sdn:
      owner: DaemonSet
      probes: [readiness]
      volumes:
        host-var-run: { is: /var/run, main: [/var/run] }
        host-var-run-dbus: { is: /var/run/dbus, main: [/var/run/dbus/ ro] }
        host-var-run-ovs: { is: /var/run/openvswitch, main: [/var/run/openvswitch/ ro] }
        host-var-run-kubernetes: { is: /var/run/kubernetes, main: [/var/run/kubernetes/ ro] }
        host-run-netns: { is: /run/netns, main: [/run/netns ro] }
        host-var-run-netns: { is: /var/run/netns, main: [/host/var/run/netns ro] }
        host-var-run-openshift-sdn: { is: /var/run/openshift-sdn, main: [/var/run/openshift-sdn] }
        host-slash: { is: /, main: [/host ro] }
        host-cni-bin: { is: /var/lib/cni/bin, main: [/host/opt/cni/bin] }
        host-cni-conf: { is: /var/run/multus/cni/net.d, main: [/etc/cni/net.d] }
        host-var-lib-cni-networks-openshift-sdn:
          { is: /var/lib/cni/networks/openshift-sdn, main: [/var/lib/cni/networks/openshift-sdn] }
        host-modules: { is: /lib/modules, main: [/lib/modules ro] }
        etc-sysconfig: { is: /etc/sysconfig, main: [/etc/sysconfig ro] }

- name: OpenShift on vSphere
  sources:
    - openshift/must-gather-clean at fa29971 (Apache-2.0)
  note: Grafana has only provisioned dashboards.
  omitted: 58
  workloads:
    openshift-dns/node-resolver:
      owner: DaemonSet
      volumes:
        hosts-file: { is: /etc/hosts, type: File, main: [/etc/hosts] }
    openshift-cluster-node-tuning-operator/tuned:
      owner: DaemonSet
      volumes:
        etc:
          {
            is: /etc,
            main:
              [
                /etc/modprobe.d sub,
                /etc/sysconfig sub,
                /etc/sysctl.d sub ro,
                /etc/sysctl.conf sub ro,
                /etc/systemd sub,
              ],
          }
        sys: { is: /sys, main: [/sys] }
        var-run-dbus: { is: /var/run/dbus, main: [/var/run/dbus ro] }
        run-systemd-system: { is: /run/systemd/system, main: [/run/systemd/system ro] }
        lib-modules: { is: /lib/modules, main: [/lib/modules ro] }
        host: { is: /, main: [/host] }
    openshift-multus/multus:
      owner: DaemonSet
      volumes:
        os-release: { is: /etc/os-release, type: File, main: [/host/etc/os-release] }
        system-cni-dir: { is: /etc/kubernetes/cni/net.d, main: [/host/etc/cni/net.d] }
        multus-cni-dir: { is: /var/run/multus/cni/net.d, main: [/host/var/run/multus/cni/net.d] }
        cnibin: { is: /var/lib/cni/bin, main: [/host/opt/cni/bin] }
    openshift-multus/multus-additional-cni-plugins:
      owner: DaemonSet
      volumes:
        cnibin: { is: /var/lib/cni/bin, init: [/host/opt/cni/bin] }
        os-release: { is: /etc/os-release, type: File, init: [/host/etc/os-release ro] }
        system-cni-dir: { is: /etc/kubernetes/cni/net.d, init: [/host/etc/cni/net.d] }
    openshift-vsphere-infra/coredns:
      owner: Node
      probes: [liveness]
      volumes:
        conf-dir: { is: /etc/coredns, main: [/etc/coredns], other: [/etc/coredns], init: [/etc/coredns] }
        kubeconfig: { is: /var/lib/kubelet, other: [/var/lib/kubelet], init: [/var/lib/kubelet] }
        resource-dir: { is: /etc/kubernetes/static-pod-resources/coredns, other: [/config], init: [/config] }
        nm-resolv: { is: /var/run/NetworkManager, other: [/var/run/NetworkManager] }
    openshift-vsphere-infra/haproxy:
      owner: Node
      probes: [liveness]
      otherProbes: [liveness]
      volumes:
        conf-dir: { is: /etc/haproxy, main: [/etc/haproxy], other: [/etc/haproxy] }
        run-dir: { is: emptyDir, main: [/var/run/haproxy], other: [/var/run/haproxy] }
        resource-dir: { is: /etc/kubernetes/static-pod-resources/haproxy, main: [/config] }
        chroot-host: { is: /, main: [/host] }
        kubeconfigvarlib: { is: /var/lib/kubelet, main: [/var/lib/kubelet] }
    openshift-vsphere-infra/keepalived:
      owner: Node
      probes: [liveness]
      volumes:
        conf-dir: { is: /etc/keepalived, main: [/etc/keepalived], other: [/etc/keepalived], init: [/etc/keepalived] }
        run-dir: { is: emptyDir, main: [/var/run/keepalived], other: [/var/run/keepalived] }
        chroot-host: { is: /, main: [/host], other: [/host] }
        resource-dir: { is: /etc/kubernetes/static-pod-resources/keepalived, other: [/config] }
        kubeconfigvarlib: { is: /var/lib/kubelet, other: [/var/lib/kubelet] }
        kubeconfig: { is: /etc/kubernetes, init: [/etc/kubernetes] }
        script-dir: { is: /etc/kubernetes/static-pod-resources/keepalived/scripts, init: [/config] }
    openshift-image-registry/image-registry:
      owner: Deployment
      data: [/registry]
      probes: [readiness, liveness]
      volumes:
        registry-storage: { is: emptyDir, main: [/registry] }
        ca-trust-extracted: { is: emptyDir, main: [/etc/pki/ca-trust/extracted] }
    openshift-image-registry/node-ca:
      owner: DaemonSet
      volumes:
        host: { is: /etc/docker/certs.d, main: [/etc/docker/certs.d] }
    openshift-operator-lifecycle-manager/packageserver:
      owner: Deployment
      probes: [readiness, liveness]
      volumes:
        tmpfs: { is: emptyDir, main: [/tmp] }
    openshift-marketplace/certified-operators:
      owner: none
      probes: [readiness, liveness]
    openshift-marketplace/community-operators:
      owner: none
      probes: [readiness, liveness]
    openshift-marketplace/redhat-marketplace:
      owner: none
      probes: [readiness, liveness]
    openshift-marketplace/redhat-operators:
      owner: none
      probes: [readiness, liveness]
    openshift-apiserver/apiserver:
      owner: Deployment
      probes: [readiness, liveness]
      volumes:
        node-pullsecrets: { is: /var/lib/kubelet/config.json, type: File, main: [/var/lib/kubelet/config.json ro] }
        audit-dir:
          {
            is: /var/log/openshift-apiserver,
            main: [/var/log/openshift-apiserver],
            init: [/var/log/openshift-apiserver],
          }
    openshift-oauth-apiserver/apiserver:
      owner: Deployment
      probes: [readiness, liveness]
      volumes:
        audit-dir: { is: /var/log/oauth-apiserver, main: [/var/log/oauth-apiserver], init: [/var/log/oauth-apiserver] }
    openshift-monitoring/alertmanager-main:
      owner: StatefulSet
      data: [/alertmanager]
      volumes:
        alertmanager-main-db: { is: emptyDir, main: [/alertmanager] }
    openshift-monitoring/grafana:
      owner: Deployment
      otherProbes: [readiness]
      volumes:
        grafana-storage: { is: emptyDir, main: [/var/lib/grafana] }
    openshift-monitoring/kube-state-metrics:
      owner: Deployment
      volumes:
        volume-directive-shadow: { is: emptyDir, main: [/tmp] }
    openshift-monitoring/node-exporter:
      owner: DaemonSet
      volumes:
        sys: { is: /sys, main: [/host/sys ro] }
        root: { is: /, main: [/host/root ro] }
        node-exporter-textfile:
          { is: emptyDir, main: [/var/node_exporter/textfile ro], init: [/var/node_exporter/textfile] }
        node-exporter-wtmp: { is: /var/log/wtmp, type: File, init: [/var/log/wtmp ro] }
    openshift-monitoring/prometheus-adapter:
      owner: Deployment
      volumes:
        tmpfs: { is: emptyDir, main: [/tmp] }
    openshift-monitoring/prometheus-k8s:
      owner: StatefulSet
      probes: [readiness]
      volumes:
        config-out: { is: emptyDir, main: [/etc/prometheus/config_out ro], other: [/etc/prometheus/config_out] }
        prometheus-data: { is: claim, main: [/prometheus sub] }
    openshift-machine-config-operator/machine-config-daemon:
      owner: DaemonSet
      volumes:
        rootfs: { is: /, main: [/rootfs] }
    openshift-machine-config-operator/machine-config-operator:
      owner: Deployment
      volumes:
        root-ca: { is: /etc/kubernetes/ca.crt, main: [/etc/ssl/kubernetes/ca.crt] }
    openshift-insights/insights-operator:
      owner: Deployment
      volumes:
        snapshots: { is: emptyDir, main: [/var/lib/insights-operator] }
    openshift-sdn/sdn:
      owner: DaemonSet
      probes: [readiness]
      volumes:
        host-var-run: { is: /var/run, main: [/var/run] }
        host-var-run-dbus: { is: /var/run/dbus, main: [/var/run/dbus/ ro] }
        host-var-run-ovs: { is: /var/run/openvswitch, main: [/var/run/openvswitch/ ro] }
        host-var-run-kubernetes: { is: /var/run/kubernetes, main: [/var/run/kubernetes/ ro] }
        host-run-netns: { is: /run/netns, main: [/run/netns ro] }
        host-var-run-netns: { is: /var/run/netns, main: [/host/var/run/netns ro] }
        host-var-run-openshift-sdn: { is: /var/run/openshift-sdn, main: [/var/run/openshift-sdn] }
        host-slash: { is: /, main: [/host ro] }
        host-cni-bin: { is: /var/lib/cni/bin, main: [/host/opt/cni/bin] }
        host-cni-conf: { is: /var/run/multus/cni/net.d, main: [/etc/cni/net.d] }
        host-var-lib-cni-networks-openshift-sdn:
          { is: /var/lib/cni/networks/openshift-sdn, main: [/var/lib/cni/networks/openshift-sdn] }
        host-modules: { is: /lib/modules, main: [/lib/modules ro] }
        etc-sysconfig: { is: /etc/sysconfig, main: [/etc/sysconfig ro] }

- name: GKE with GitLab
  sources:
    - kubevious/mock-data at 2547a58 (no licence stated)
  omitted: 50
  workloads:
    sock-shop/user-db:
      owner: Deployment
      volumes:
        tmp-volume: { is: memory, main: [/tmp] }
    kube-system/calico-node:
      owner: DaemonSet
      probes: [readiness, liveness]
      volumes:
        cni-net-dir: { is: /etc/cni/net.d, main: [/host/etc/cni/net.d], init: [/host/etc/cni/net.d] }
        lib-modules: { is: /lib/modules, main: [/lib/modules ro] }
        var-run-calico: { is: /var/run/calico, main: [/var/run/calico] }
        var-lib-calico: { is: /var/lib/calico, main: [/var/lib/calico] }
        xtables-lock: { is: /run/xtables.lock, type: FileOrCreate, main: [/run/xtables.lock] }
        cni-bin-dir: { is: /home/kubernetes/bin, init: [/host/opt/cni/bin] }
    sock-shop/carts:
      owner: Deployment
      volumes:
        tmp-volume: { is: memory, main: [/tmp] }
    kube-system/kube-proxy:
      owner: Node
      volumes:
        etc-ssl-certs: { is: /etc/ssl/certs, main: [/etc/ssl/certs ro] }
        usr-ca-certs: { is: /usr/share/ca-certificates, main: [/usr/share/ca-certificates ro] }
        varlog: { is: /var/log, main: [/var/log] }
        kubeconfig: { is: /var/lib/kube-proxy/kubeconfig, type: FileOrCreate, main: [/var/lib/kube-proxy/kubeconfig] }
        iptableslock: { is: /run/xtables.lock, type: FileOrCreate, main: [/run/xtables.lock] }
        lib-modules: { is: /lib/modules, main: [/lib/modules ro] }
    sock-shop/orders:
      owner: Deployment
      volumes:
        tmp-volume: { is: memory, main: [/tmp] }
    gitlab/gitlab-unicorn:
      owner: Deployment
      annotations: { cluster-autoscaler.kubernetes.io/safe-to-evict: "true" }
      probes: [readiness, liveness]
      otherProbes: [readiness, liveness]
      volumes:
        unicorn-metrics: { is: memory, main: [/metrics] }
        unicorn-secrets:
          {
            is: memory,
            main: [/etc/gitlab ro, /srv/gitlab/config/secrets.yml sub],
            init: [/init-secrets, /etc/gitlab ro],
          }
        shared-upload-directory:
          { is: emptyDir, main: [/srv/gitlab/public/uploads/tmp], other: [/srv/gitlab/public/uploads/tmp] }
        shared-artifact-directory: { is: emptyDir, main: [/srv/gitlab/shared], other: [/srv/gitlab/shared] }
        shared-tmp: { is: emptyDir, main: [/tmp], other: [/tmp], init: [/tmp] }
        etc-ssl-certs: { is: memory, main: [/etc/ssl/certs/ ro], other: [/etc/ssl/certs/ ro], init: [/etc/ssl/certs] }
        workhorse-secrets: { is: memory, other: [/etc/gitlab ro], init: [/init-secrets-workhorse] }
    gitlab/gitlab-minio:
      owner: Deployment
      probes: [liveness]
      volumes:
        export: { is: claim, main: [/export] }
        minio-server-config: { is: memory, main: [/tmp/.minio], init: [/minio] }
    sock-shop/orders-db:
      owner: Deployment
      volumes:
        tmp-volume: { is: memory, main: [/tmp] }
    gitlab/gitlab-redis-server:
      owner: StatefulSet
      volumes:
        data: { is: claim, main: [/redis-master-data] }
        gitlab-config: { is: memory, main: [/etc/redis/], init: [/redis] }
        gitlab-metrics: { is: memory, other: [/metrics ro], init: [/metrics] }
    sock-shop/carts-db:
      owner: Deployment
      volumes:
        tmp-volume: { is: memory, main: [/tmp] }
    gitlab/gitlab-gitaly:
      owner: StatefulSet
      probes: [readiness, liveness]
      volumes:
        etc-ssl-certs: { is: memory, main: [/etc/ssl/certs/ ro], init: [/etc/ssl/certs] }
        gitaly-secrets: { is: memory, main: [/etc/gitlab-secrets ro], init: [/init-secrets] }
        repo-data: { is: claim, main: [/home/git/repositories] }
    gitlab/gitlab-gitlab-runner:
      owner: Deployment
      probes: [readiness, liveness]
      volumes:
        runner-secrets: { is: memory, main: [/secrets], init: [/secrets] }
        etc-gitlab-runner: { is: memory, main: [/home/gitlab-runner/.gitlab-runner] }
    gitlab/gitlab-task-runner:
      owner: Deployment
      annotations: { cluster-autoscaler.kubernetes.io/safe-to-evict: "true" }
      volumes:
        task-runner-secrets:
          { is: memory, main: [/etc/gitlab ro, /srv/gitlab/config/secrets.yml sub], init: [/init-secrets] }
        task-runner-tmp: { is: emptyDir, main: [/srv/gitlab/tmp] }
        etc-ssl-certs: { is: memory, main: [/etc/ssl/certs/ ro], init: [/etc/ssl/certs] }
    gitlab/gitlab-sidekiq-all-in-1:
      owner: Deployment
      annotations: { cluster-autoscaler.kubernetes.io/safe-to-evict: "true" }
      probes: [readiness, liveness]
      volumes:
        sidekiq-metrics: { is: memory, main: [/metrics] }
        sidekiq-secrets:
          {
            is: memory,
            main: [/etc/gitlab ro, /srv/gitlab/config/secrets.yml sub],
            init: [/init-secrets, /etc/gitlab ro],
          }
        etc-ssl-certs: { is: memory, main: [/etc/ssl/certs/ ro], init: [/etc/ssl/certs] }
    gitlab/gitlab-gitlab-exporter:
      owner: Deployment
      probes: [readiness, liveness]
      volumes:
        gitlab-exporter-secrets: { is: memory, main: [/etc/gitlab ro], init: [/init-secrets] }
        etc-ssl-certs: { is: memory, main: [/etc/ssl/certs/ ro], init: [/etc/ssl/certs] }
    openfaas/prometheus:
      owner: Deployment
      data: [/prometheus/data]
      probes: [readiness, liveness]
      volumes:
        prom-data: { is: emptyDir, main: [/prometheus/data] }
    kubevious/kubevious-mysql:
      owner: StatefulSet
      probes: [readiness, liveness]
      volumes:
        data: { is: claim, main: [/var/lib/mysql sub] }
        conf: { is: emptyDir, main: [/etc/mysql/conf.d], init: [/mnt/conf.d] }
    gitlab/gitlab-gitlab-shell:
      owner: Deployment
      annotations: { cluster-autoscaler.kubernetes.io/safe-to-evict: "true" }
      probes: [liveness]
      volumes:
        shell-secrets: { is: memory, main: [/etc/gitlab-secrets ro], init: [/init-secrets] }
        etc-ssl-certs: { is: memory, main: [/etc/ssl/certs/ ro], init: [/etc/ssl/certs] }
    sock-shop/shipping:
      owner: Deployment
      volumes:
        tmp-volume: { is: memory, main: [/tmp] }
    hipster/redis-cart:
      owner: Deployment
      data: [/data]
      probes: [readiness, liveness]
      volumes:
        redis-data: { is: emptyDir, main: [/data] }
    gitlab/gitlab-registry:
      owner: Deployment
      annotations: { cluster-autoscaler.kubernetes.io/safe-to-evict: "true" }
      probes: [readiness, liveness]
      volumes:
        registry-server-config: { is: memory, main: [/etc/docker/registry/ ro], init: [/registry] }
        etc-ssl-certs: { is: memory, main: [/etc/ssl/certs/ ro], init: [/etc/ssl/certs] }
    openfaas/gateway:
      owner: Deployment
      probes: [readiness, liveness]
      volumes:
        faas-netes-temp-volume: { is: emptyDir, other: [/tmp] }

- name: kubeadm with Longhorn
  sources:
    - replicatedhq/sbctl at df22dfa (Apache-2.0)
  note: A hook fills the registry's /backup before each backup.
  omitted: 10
  workloads:
    kube-system/kube-proxy:
      owner: DaemonSet
      volumes:
        xtables-lock: { is: /run/xtables.lock, type: FileOrCreate, main: [/run/xtables.lock] }
        lib-modules: { is: /lib/modules, main: [/lib/modules ro] }
    kube-system/weave-net:
      owner: DaemonSet
      probes: [liveness]
      volumes:
        weavedb: { is: /var/lib/weave, main: [/weavedb] }
        cni-bin: { is: /opt, main: [/host/opt] }
        cni-bin2: { is: /home, main: [/host/home] }
        cni-conf: { is: /etc, main: [/host/etc] }
        dbus: { is: /var/lib/dbus, main: [/host/var/lib/dbus] }
        lib-modules: { is: /lib/modules, main: [/lib/modules] }
        xtables-lock:
          { is: /run/xtables.lock, type: FileOrCreate, main: [/run/xtables.lock], other: [/run/xtables.lock] }
    kurl/registry:
      owner: Deployment
      otherProbes: [readiness]
      volumes:
        backup: { is: emptyDir, main: [/backup], init: [/backup] }
    longhorn-system/csi-attacher:
      owner: Deployment
      volumes:
        socket-dir: { is: /var/lib/kubelet/plugins/driver.longhorn.io, main: [/csi/] }
    longhorn-system/csi-provisioner:
      owner: Deployment
      volumes:
        socket-dir: { is: /var/lib/kubelet/plugins/driver.longhorn.io, main: [/csi/] }
    longhorn-system/csi-resizer:
      owner: Deployment
      volumes:
        socket-dir: { is: /var/lib/kubelet/plugins/driver.longhorn.io, main: [/csi/] }
    longhorn-system/csi-snapshotter:
      owner: Deployment
      volumes:
        socket-dir: { is: /var/lib/kubelet/plugins/driver.longhorn.io, main: [/csi/] }
    longhorn-system/engine-image:
      owner: DaemonSet
      probes: [readiness]
      volumes:
        data: { is: /var/lib/longhorn/engine-binaries/longhornio-longhorn-engine-v1.2.2, main: [/data/] }
    longhorn-system/instance-manager-e:
      owner: longhorn.io/v1beta1/InstanceManager
      withoutRestarts: server
      pinnedBy: operator
      labels: { longhorn.io/component: instance-manager }
      probes: [liveness]
      volumes:
        dev: { is: /dev, main: [/host/dev] }
        proc: { is: /proc, main: [/host/proc] }
        engine-binaries: { is: /var/lib/longhorn/engine-binaries/, main: [/engine-binaries/] }
    longhorn-system/instance-manager-r:
      owner: longhorn.io/v1beta1/InstanceManager
      data: [/]
      withoutRestarts: server
      pinnedBy: operator
      labels: { longhorn.io/component: instance-manager }
      probes: [liveness]
      volumes:
        host: { is: /, main: [/host] }
    longhorn-system/longhorn-csi-plugin:
      owner: DaemonSet
      volumes:
        socket-dir: { is: /var/lib/kubelet/plugins/driver.longhorn.io, main: [/csi/], other: [/csi/] }
        kubernetes-csi-dir:
          { is: /var/lib/kubelet/plugins/kubernetes.io/csi, main: [/var/lib/kubelet/plugins/kubernetes.io/csi] }
        pods-mount-dir: { is: /var/lib/kubelet/pods, main: [/var/lib/kubelet/pods] }
        host-dev: { is: /dev, main: [/dev] }
        host-sys: { is: /sys, main: [/sys] }
        host: { is: /, main: [/rootfs] }
        lib-modules: { is: /lib/modules, main: [/lib/modules ro] }
        registration-dir: { is: /var/lib/kubelet/plugins_registry, other: [/registration] }
    longhorn-system/longhorn-manager:
      owner: DaemonSet
      data: [/var/lib/longhorn/]
      probes: [readiness]
      volumes:
        dev: { is: /dev/, main: [/host/dev/] }
        proc: { is: /proc/, main: [/host/proc/] }
        longhorn: { is: /var/lib/longhorn/, main: [/var/lib/longhorn/] }
    projectcontour/envoy:
      owner: DaemonSet
      probes: [readiness]
      otherProbes: [liveness]
      volumes:
        envoy-config: { is: emptyDir, main: [/config ro], init: [/config] }
        envoy-admin: { is: emptyDir, main: [/admin], other: [/admin] }
    velero/restic:
      owner: DaemonSet
      volumes:
        host-pods: { is: /var/lib/kubelet/pods, main: [/host_pods] }
        scratch: { is: emptyDir, main: [/scratch] }
    velero/velero:
      owner: Deployment
      volumes:
        plugins: { is: emptyDir, main: [/plugins], init: [/target] }
        scratch: { is: emptyDir, main: [/scratch] }

- name: Talos with Flux
  sources:
    - sojay/homekube at 04c8d7e (MIT)
  omitted: 20
  workloads:
    flux-system/helm-controller:
      owner: Deployment
      probes: [readiness, liveness]
      volumes:
        temp: { is: emptyDir, main: [/tmp] }
    flux-system/image-automation-controller:
      owner: Deployment
      probes: [readiness, liveness]
      volumes:
        temp: { is: emptyDir, main: [/tmp] }
    flux-system/image-reflector-controller:
      owner: Deployment
      probes: [readiness, liveness]
      volumes:
        temp: { is: emptyDir, main: [/tmp] }
        data: { is: emptyDir, main: [/data] }
    flux-system/kustomize-controller:
      owner: Deployment
      probes: [readiness, liveness]
      volumes:
        temp: { is: emptyDir, main: [/tmp] }
    flux-system/notification-controller:
      owner: Deployment
      probes: [readiness, liveness]
      volumes:
        temp: { is: emptyDir, main: [/tmp] }
    flux-system/source-controller:
      owner: Deployment
      probes: [readiness, liveness]
      volumes:
        data: { is: emptyDir, main: [/data] }
        tmp: { is: emptyDir, main: [/tmp] }
    kube-system/cilium:
      owner: DaemonSet
      probes: [readiness, liveness, startup]
      volumes:
        host-proc-sys-net: { is: /proc/sys/net, main: [/host/proc/sys/net] }
        host-proc-sys-kernel: { is: /proc/sys/kernel, main: [/host/proc/sys/kernel] }
        bpf-maps: { is: /sys/fs/bpf, main: [/sys/fs/bpf], init: [/sys/fs/bpf] }
        cilium-cgroup: { is: /sys/fs/cgroup, main: [/sys/fs/cgroup], init: [/sys/fs/cgroup] }
        cilium-run: { is: /var/run/cilium, main: [/var/run/cilium], init: [/var/run/cilium] }
        cilium-netns: { is: /var/run/netns, main: [/var/run/cilium/netns] }
        etc-cni-netd: { is: /etc/cni/net.d, main: [/host/etc/cni/net.d] }
        lib-modules: { is: /lib/modules, main: [/lib/modules ro] }
        xtables-lock: { is: /run/xtables.lock, type: FileOrCreate, main: [/run/xtables.lock] }
        tmp: { is: emptyDir, main: [/tmp], init: [/tmp] }
        hostproc: { is: /proc, init: [/hostproc] }
        cni-path: { is: /opt/cni/bin, init: [/hostbin, /host/opt/cni/bin] }
    kube-system/csi-nfs-controller:
      owner: Deployment
      probes: [liveness]
      volumes:
        pods-mount-dir: { is: /var/lib/kubelet/pods, main: [/var/lib/kubelet/pods] }
        socket-dir: { is: emptyDir, main: [/csi], other: [/csi] }
    kube-system/csi-nfs-node:
      owner: DaemonSet
      probes: [liveness]
      volumes:
        socket-dir: { is: /var/lib/kubelet/plugins/csi-nfsplugin, main: [/csi], other: [/csi] }
        pods-mount-dir: { is: /var/lib/kubelet/pods, main: [/var/lib/kubelet/pods] }
        registration-dir: { is: /var/lib/kubelet/plugins_registry, other: [/registration] }
    kube-system/csi-nfs2-controller:
      owner: Deployment
      probes: [liveness]
      volumes:
        pods-mount-dir: { is: /var/lib/kubelet/pods, main: [/var/lib/kubelet/pods] }
        socket-dir: { is: emptyDir, main: [/csi], other: [/csi] }
    kube-system/csi-nfs2-node:
      owner: DaemonSet
      probes: [liveness]
      volumes:
        socket-dir: { is: /var/lib/kubelet/plugins/csi-nfsplugin, main: [/csi], other: [/csi] }
        pods-mount-dir: { is: /var/lib/kubelet/pods, main: [/var/lib/kubelet/pods] }
        registration-dir: { is: /var/lib/kubelet/plugins_registry, other: [/registration] }
    kube-system/hubble-ui:
      owner: Deployment
      probes: [readiness, liveness]
      volumes:
        tmp-dir: { is: emptyDir, main: [/tmp] }
    kube-system/metrics-server:
      owner: Deployment
      probes: [readiness, liveness]
      volumes:
        tmp: { is: emptyDir, main: [/tmp] }
    kube-system/reloader:
      owner: Deployment
      probes: [readiness, liveness]
      volumes:
        tmp-volume: { is: emptyDir, main: [/tmp/] }
    kube-system/spegel:
      owner: DaemonSet
      probes: [readiness, startup]
      volumes:
        containerd-sock: { is: /run/containerd/containerd.sock, type: Socket, main: [/run/containerd/containerd.sock] }
        containerd-content:
          {
            is: /var/lib/containerd/io.containerd.content.v1.content,
            main: [/var/lib/containerd/io.containerd.content.v1.content ro],
          }
        containerd-config: { is: /etc/cri/conf.d/hosts, init: [/etc/cri/conf.d/hosts] }
    myapps/homepage:
      owner: Deployment
      probes: [readiness, liveness]
      volumes:
        logs: { is: emptyDir, main: [/app/config/logs] }
    volsync-system/volsync:
      owner: Deployment
      probes: [readiness, liveness]
      volumes:
        tempdir: { is: memory, main: [/tmp] }

- name: kind with kube-prometheus-stack
  sources:
    - Agamtyagi13/Automated-DevOps-Infrastructure at df7587b (no licence stated)
  omitted: 13
  workloads:
    kube-system/kindnet:
      owner: DaemonSet
      volumes:
        cni-cfg: { is: /etc/cni/net.d, main: [/etc/cni/net.d] }
        xtables-lock: { is: /run/xtables.lock, type: FileOrCreate, main: [/run/xtables.lock] }
        lib-modules: { is: /lib/modules, main: [/lib/modules ro] }
        nri-plugin: { is: /var/run/nri, main: [/var/run/nri] }
    kube-system/kube-proxy:
      owner: DaemonSet
      volumes:
        xtables-lock: { is: /run/xtables.lock, type: FileOrCreate, main: [/run/xtables.lock] }
        lib-modules: { is: /lib/modules, main: [/lib/modules ro] }
    logging/filebeat-filebeat:
      owner: DaemonSet
      probes: [readiness, liveness]
      volumes:
        data: { is: /var/lib/filebeat-filebeat-logging-data, main: [/usr/share/filebeat/data] }
        varlibdockercontainers: { is: /var/lib/docker/containers, main: [/var/lib/docker/containers ro] }
        varlog: { is: /var/log, main: [/var/log ro] }
        varrundockersock: { is: /var/run/docker.sock, main: [/var/run/docker.sock ro] }
    monitoring/alertmanager-monitoring-kube-prometheus-alertmanager:
      owner: StatefulSet
      data: [/alertmanager]
      probes: [readiness, liveness]
      volumes:
        config-out:
          {
            is: memory,
            main: [/etc/alertmanager/config_out ro],
            other: [/etc/alertmanager/config_out],
            init: [/etc/alertmanager/config_out],
          }
        alertmanager-monitoring-kube-prometheus-alertmanager-db: { is: emptyDir, main: [/alertmanager] }
    monitoring/monitoring-grafana:
      owner: Deployment
      data: [/var/lib/grafana]
      probes: [readiness, liveness]
      volumes:
        storage: { is: emptyDir, main: [/var/lib/grafana] }
        search: { is: emptyDir, main: [/var/lib/grafana-search] }
        sc-dashboard-volume: { is: emptyDir, main: [/tmp/dashboards], other: [/tmp/dashboards] }
        sc-datasources-volume:
          {
            is: emptyDir,
            main: [/etc/grafana/provisioning/datasources],
            other: [/etc/grafana/provisioning/datasources],
          }
    monitoring/prometheus-monitoring-kube-prometheus-prometheus:
      owner: StatefulSet
      data: [/prometheus]
      probes: [readiness, liveness, startup]
      volumes:
        config-out:
          {
            is: memory,
            main: [/etc/prometheus/config_out ro],
            other: [/etc/prometheus/config_out],
            init: [/etc/prometheus/config_out],
          }
        prometheus-monitoring-kube-prometheus-prometheus-db: { is: emptyDir, main: [/prometheus] }

- name: minikube with Argo CD and Loki
  sources:
    - Zicdding/zicdding-class at fae0ae1 (no licence stated)
  note: minikube's provisioner keeps the claims' folders in /tmp. They count as the data of those claims. The Pushgateway has no persistence file.
  omitted: 17
  workloads:
    argocd/argocd-application-controller:
      owner: StatefulSet
      probes: [readiness]
      volumes:
        argocd-home: { is: emptyDir, main: [/home/argocd] }
    argocd/argocd-applicationset-controller:
      owner: Deployment
      volumes:
        gpg-keyring: { is: emptyDir, main: [/app/config/gpg/keys] }
        tmp: { is: emptyDir, main: [/tmp] }
    argocd/argocd-dex-server:
      owner: Deployment
      volumes:
        static-files: { is: emptyDir, main: [/shared], init: [/shared] }
        dexconfig: { is: emptyDir, main: [/tmp], init: [/tmp] }
    argocd/argocd-repo-server:
      owner: Deployment
      probes: [readiness, liveness]
      volumes:
        gpg-keyring: { is: emptyDir, main: [/app/config/gpg/keys] }
        helm-working-dir: { is: emptyDir, main: [/helm-working-dir] }
        plugins: { is: emptyDir, main: [/home/argocd/cmp-server/plugins] }
        tmp: { is: emptyDir, main: [/tmp] }
        var-files: { is: emptyDir, init: [/var/run/argocd] }
    argocd/argocd-server:
      owner: Deployment
      probes: [readiness, liveness]
      volumes:
        plugins-home: { is: emptyDir, main: [/home/argocd] }
        tmp: { is: emptyDir, main: [/tmp] }
    kube-system/kube-proxy:
      owner: DaemonSet
      volumes:
        xtables-lock: { is: /run/xtables.lock, type: FileOrCreate, main: [/run/xtables.lock] }
        lib-modules: { is: /lib/modules, main: [/lib/modules ro] }
    kube-system/metrics-server:
      owner: Deployment
      probes: [readiness, liveness]
      volumes:
        tmp-dir: { is: emptyDir, main: [/tmp] }
    kube-system/storage-provisioner:
      owner: none
      volumes:
        tmp: { is: /tmp, main: [/tmp] }
    kubernetes-dashboard/dashboard-metrics-scraper:
      owner: Deployment
      probes: [liveness]
      volumes:
        tmp-volume: { is: emptyDir, main: [/tmp] }
    kubernetes-dashboard/kubernetes-dashboard:
      owner: Deployment
      probes: [liveness]
      volumes:
        tmp-volume: { is: emptyDir, main: [/tmp] }
    monitoring/loki:
      owner: StatefulSet
      data: [/data]
      probes: [readiness, liveness]
      volumes:
        tmp: { is: emptyDir, main: [/tmp] }
        storage: { is: emptyDir, main: [/data] }
    monitoring/loki-promtail:
      owner: DaemonSet
      probes: [readiness]
      volumes:
        run: { is: /run/promtail, main: [/run/promtail] }
        containers: { is: /var/lib/docker/containers, main: [/var/lib/docker/containers ro] }
        pods: { is: /var/log/pods, main: [/var/log/pods ro] }
    monitoring/monitoring-grafana:
      owner: Deployment
      probes: [readiness, liveness]
      volumes:
        storage: { is: claim, main: [/var/lib/grafana], init: [/var/lib/grafana] }
        sc-dashboard-volume: { is: emptyDir, main: [/tmp/dashboards], other: [/tmp/dashboards] }
        sc-datasources-volume:
          {
            is: emptyDir,
            main: [/etc/grafana/provisioning/datasources],
            other: [/etc/grafana/provisioning/datasources],
          }
    monitoring/prometheus-prometheus-pushgateway:
      owner: Deployment
      probes: [readiness, liveness]
      volumes:
        storage-volume: { is: emptyDir, main: [/data] }

- name: minikube with a shop
  sources:
    - linuxpython087/distributed-system-microservice-based at d1bf843 (no licence stated)
  note: minikube's provisioner keeps the claims' folders in /tmp. They count as the data of those claims.
  omitted: 11
  workloads:
    kube-system/kindnet:
      owner: DaemonSet
      volumes:
        cni-cfg: { is: /etc/cni/net.d, main: [/etc/cni/net.d] }
        xtables-lock: { is: /run/xtables.lock, type: FileOrCreate, main: [/run/xtables.lock] }
        lib-modules: { is: /lib/modules, main: [/lib/modules ro] }
    kube-system/kube-proxy:
      owner: DaemonSet
      volumes:
        xtables-lock: { is: /run/xtables.lock, type: FileOrCreate, main: [/run/xtables.lock] }
        lib-modules: { is: /lib/modules, main: [/lib/modules ro] }
    kube-system/storage-provisioner:
      owner: none
      volumes:
        tmp: { is: /tmp, main: [/tmp] }
    order-service/backup-inspector:
      owner: none
      volumes:
        backup-storage: { is: claim, main: [/backup] }

- name: OKE
  sources:
    - eugsim1/wls-oke-amsterdam20v at f1fd7f0 (no licence stated)
  omitted: 8
  workloads:
    kube-system/csi-oci-node:
      owner: DaemonSet
      volumes:
        plugin-dir: { is: /var/lib/kubelet/plugins/blockvolume.csi.oraclecloud.com, main: [/csi] }
        pods-mount-dir: { is: /var/lib/kubelet, main: [/var/lib/kubelet] }
        device-dir: { is: /dev, main: [/dev] }
        registration-dir: { is: /var/lib/kubelet/plugins_registry/, main: [/registration] }
    kube-system/kube-flannel-ds:
      owner: DaemonSet
      volumes:
        run: { is: /run, main: [/run] }
        cni: { is: /etc/cni/net.d, init: [/etc/cni/net.d] }
    kube-system/kube-proxy:
      owner: DaemonSet
      volumes:
        xtables-lock: { is: /run/xtables.lock, type: FileOrCreate, main: [/run/xtables.lock] }
        lib-modules: { is: /lib/modules, main: [/lib/modules ro] }

- name: RKE2
  sources:
    - global-cloudwork/kubernetes at 07859fb (no licence stated)
  omitted: 12
  workloads:
    kube-system/cilium:
      owner: DaemonSet
      probes: [readiness, liveness, startup]
      volumes:
        host-proc-sys-net: { is: /proc/sys/net, main: [/host/proc/sys/net] }
        host-proc-sys-kernel: { is: /proc/sys/kernel, main: [/host/proc/sys/kernel] }
        bpf-maps: { is: /sys/fs/bpf, main: [/sys/fs/bpf], init: [/sys/fs/bpf] }
        cilium-run: { is: /var/run/cilium, main: [/var/run/cilium], init: [/var/run/cilium] }
        cilium-netns: { is: /var/run/netns, main: [/var/run/cilium/netns] }
        etc-cni-netd: { is: /etc/cni/net.d, main: [/host/etc/cni/net.d] }
        lib-modules: { is: /lib/modules, main: [/lib/modules ro] }
        xtables-lock: { is: /run/xtables.lock, type: FileOrCreate, main: [/run/xtables.lock] }
        tmp: { is: emptyDir, main: [/tmp], init: [/tmp] }
        cni-path: { is: /opt/cni/bin, init: [/host/opt/cni/bin, /hostbin] }
        hostproc: { is: /proc, init: [/hostproc] }
        cilium-cgroup: { is: /run/cilium/cgroupv2, init: [/run/cilium/cgroupv2] }
    kube-system/hubble-ui:
      owner: Deployment
      probes: [readiness, liveness]
      volumes:
        tmp-dir: { is: emptyDir, main: [/tmp] }
    kube-system/rke2-metrics-server:
      owner: Deployment
      probes: [readiness, liveness]
      volumes:
        tmp: { is: emptyDir, main: [/tmp] }

- name: kube-prometheus-stack
  sources:
    - prometheus-community/helm-charts at 5acbf1d (Apache-2.0)
    - grafana-community/helm-charts at 79bce67 (Apache-2.0)
    - prometheus-operator/prometheus-operator at 7f4774d (Apache-2.0)
  note: The operator's pods are reconstructed from its source.
  omitted: 3
  workloads:
    monitoring/kube-prometheus-stack-grafana:
      owner: Deployment
      data: [/var/lib/grafana]
      probes: [readiness, liveness]
      volumes:
        tmp: { is: emptyDir, main: [/tmp] }
        storage: { is: emptyDir, main: [/var/lib/grafana] }
        search: { is: emptyDir, main: [/var/lib/grafana-search] }
        sc-dashboard-volume: { is: emptyDir, main: [/tmp/dashboards], other: [/tmp/dashboards] }
        sc-datasources-volume:
          {
            is: emptyDir,
            main: [/etc/grafana/provisioning/datasources],
            other: [/etc/grafana/provisioning/datasources],
          }
    monitoring/prometheus:
      owner: StatefulSet
      data: [/prometheus]
      probes: [readiness, liveness, startup]
      volumes:
        prometheus-db: { is: emptyDir, main: [/prometheus] }
        config-out:
          {
            is: memory,
            main: [/etc/prometheus/config_out ro],
            other: [/etc/prometheus/config_out],
            init: [/etc/prometheus/config_out],
          }
    monitoring/alertmanager:
      owner: StatefulSet
      data: [/alertmanager]
      probes: [readiness, liveness]
      volumes:
        alertmanager-db: { is: emptyDir, main: [/alertmanager] }
        config-out:
          {
            is: memory,
            main: [/etc/alertmanager/config_out ro],
            other: [/etc/alertmanager/config_out],
            init: [/etc/alertmanager/config_out],
          }

- name: Argo CD, Rollouts and Workflows
  sources:
    - argoproj/argo-helm at 6ffdd82 (Apache-2.0)
  omitted: 3
  workloads:
    argocd/argo-cd-argocd-applicationset-controller:
      owner: Deployment
      volumes:
        gpg-keyring: { is: emptyDir, main: [/app/config/gpg/keys] }
        tmp: { is: emptyDir, main: [/tmp] }
    argocd/argo-cd-argocd-repo-server:
      owner: Deployment
      probes: [readiness, liveness]
      volumes:
        gpg-keyring: { is: emptyDir, main: [/app/config/gpg/keys] }
        helm-working-dir: { is: emptyDir, main: [/helm-working-dir] }
        plugins: { is: emptyDir, main: [/home/argocd/cmp-server/plugins] }
        tmp: { is: emptyDir, main: [/tmp] }
        var-files: { is: emptyDir, init: [/var/run/argocd] }
    argocd/argo-cd-argocd-server:
      owner: Deployment
      probes: [readiness, liveness]
      volumes:
        plugins-home: { is: emptyDir, main: [/home/argocd] }
        tmp: { is: emptyDir, main: [/tmp] }
    argocd/argo-cd-argocd-dex-server:
      owner: Deployment
      volumes:
        static-files: { is: emptyDir, main: [/shared], init: [/shared] }
        dexconfig: { is: emptyDir, main: [/tmp], init: [/tmp] }
    argocd/argo-cd-argocd-application-controller:
      owner: StatefulSet
      probes: [readiness]
      volumes:
        argocd-home: { is: emptyDir, main: [/home/argocd] }
        argocd-application-controller-tmp: { is: emptyDir, main: [/tmp] }
    argo-rollouts/argo-rollouts:
      owner: Deployment
      probes: [liveness]
      volumes:
        plugin-bin: { is: emptyDir, main: [/home/argo-rollouts/plugin-bin] }
        tmp: { is: emptyDir, main: [/tmp] }
    argo/argo-workflows-server:
      owner: Deployment
      probes: [readiness]
      volumes:
        tmp: { is: emptyDir, main: [/tmp] }

- name: Flux
  sources:
    - fluxcd-community/helm-charts at 4b26591 (Apache-2.0)
  note: The controllers fill /data again from their sources.
  workloads:
    flux-system/helm-controller:
      owner: Deployment
      probes: [readiness, liveness]
      volumes:
        temp: { is: emptyDir, main: [/tmp] }
    flux-system/image-automation-controller:
      owner: Deployment
      probes: [readiness, liveness]
      volumes:
        temp: { is: emptyDir, main: [/tmp] }
    flux-system/image-reflector-controller:
      owner: Deployment
      probes: [readiness, liveness]
      volumes:
        temp: { is: emptyDir, main: [/tmp] }
        data: { is: emptyDir, main: [/data] }
    flux-system/kustomize-controller:
      owner: Deployment
      probes: [readiness, liveness]
      volumes:
        temp: { is: emptyDir, main: [/tmp] }
    flux-system/notification-controller:
      owner: Deployment
      probes: [readiness, liveness]
      volumes:
        temp: { is: emptyDir, main: [/tmp] }
    flux-system/source-controller:
      owner: Deployment
      probes: [readiness, liveness]
      volumes:
        data: { is: emptyDir, main: [/data] }
        tmp: { is: emptyDir, main: [/tmp] }

- name: k3s's add-ons, with Traefik
  sources:
    - k3s-io/k3s at e5d2c97 (Apache-2.0)
    - traefik/traefik-helm-chart at 0941a47 (Apache-2.0)
  note: Traefik keeps certificates in /data only with ACME, which is off by default.
  omitted: 2
  workloads:
    kube-system/metrics-server:
      owner: Deployment
      probes: [readiness, liveness]
      volumes:
        tmp-dir: { is: emptyDir, main: [/tmp] }
    kube-system/traefik:
      owner: Deployment
      probes: [readiness, liveness]
      volumes:
        data: { is: emptyDir, main: [/data] }
        tmp: { is: emptyDir, main: [/tmp] }

- name: Kyverno
  sources:
    - kyverno/kyverno at a3057be (Apache-2.0)
  omitted: 2
  workloads:
    kyverno/kyverno-admission-controller:
      owner: Deployment
      probes: [readiness, liveness, startup]
      volumes:
        sigstore: { is: emptyDir, main: [/.sigstore] }
    kyverno/kyverno-reports-controller:
      owner: Deployment
      volumes:
        sigstore: { is: emptyDir, main: [/.sigstore] }

- name: Loki and Tempo
  sources:
    - grafana-community/helm-charts at 79bce67 (Apache-2.0)
  note: Loki has the test schema and names for its buckets, because the chart requires them. Tempo has no volume for its traces.
  omitted: 4
  workloads:
    loki/loki-gateway:
      owner: Deployment
      probes: [readiness]
      otherProbes: [readiness, liveness]
      volumes:
        tmp: { is: emptyDir, main: [/tmp] }
        docker-entrypoint-d-override: { is: emptyDir, main: [/docker-entrypoint.d] }
    loki/loki:
      owner: StatefulSet
      probes: [readiness, liveness]
      otherProbes: [readiness, liveness]
      volumes:
        storage: { is: claim, main: [/var/loki] }
        temp: { is: emptyDir, main: [/tmp] }
        sc-rules-volume: { is: emptyDir, main: [/rules], other: [/rules] }
        sc-rules-temp: { is: emptyDir, other: [/tmp] }

- name: Istio
  sources:
    - istio/istio at 421771f (Apache-2.0)
  omitted: 1
  workloads:
    istio-system/istiod:
      owner: Deployment
      probes: [readiness]
      volumes:
        local-certs: { is: memory, main: [/var/run/secrets/istio-dns] }

- name: cert-manager
  sources:
    - cert-manager/cert-manager at 2518246 (Apache-2.0)
  omitted: 3

- name: Longhorn
  sources:
    - longhorn/charts at 8a4b86f (Apache-2.0)
    - longhorn/longhorn-manager at 0acbb56 (Apache-2.0)
  note: The operator's pods are reconstructed from its source.
  omitted: 2
  workloads:
    longhorn-system/longhorn-manager:
      owner: DaemonSet
      data: [/var/lib/longhorn/]
      probes: [readiness]
      volumes:
        boot: { is: /boot/, main: [/host/boot/ ro] }
        dev: { is: /dev/, main: [/host/dev/] }
        proc: { is: /proc/, main: [/host/proc/ ro] }
        etc: { is: /etc/, main: [/host/etc/ ro] }
        longhorn: { is: /var/lib/longhorn/, main: [/var/lib/longhorn/] }
    longhorn-system/longhorn-ui:
      owner: Deployment
      volumes:
        nginx-cache: { is: emptyDir, main: [/var/cache/nginx/] }
        nginx-config: { is: emptyDir, main: [/var/config/nginx/] }
        var-run: { is: emptyDir, main: [/var/run/] }
    longhorn-system/instance-manager:
      owner: longhorn.io/v1beta2/InstanceManager
      data: [/]
      withoutRestarts: server
      pinnedBy: operator
      labels: { longhorn.io/component: instance-manager }
      probes: [liveness]
      volumes:
        host: { is: /, main: [/host] }
        engine-binaries: { is: /var/lib/longhorn/engine-binaries/, main: [/engine-binaries/] }
        metadata: { is: /var/lib/longhorn/metadata/, main: [/metadata/] }
        unix-domain-socket:
          { is: /var/lib/longhorn/unix-domain-socket/, main: [/host/var/lib/longhorn/unix-domain-socket/] }
        log: { is: /var/lib/longhorn/logs/, main: [/log] }
    longhorn-system/engine-image:
      owner: DaemonSet
      labels: { longhorn.io/component: engine-image }
      probes: [readiness, liveness]
      volumes:
        data: { is: /var/lib/longhorn/engine-binaries/longhorn-engine, main: [/data/] }
    longhorn-system/longhorn-csi-plugin:
      owner: DaemonSet
      probes: [liveness, startup]
      volumes:
        socket-dir: { is: /var/lib/kubelet/plugins/driver.longhorn.io, main: [/csi/], other: [/csi/] }
        registration-dir: { is: /var/lib/kubelet/plugins_registry, other: [/registration] }
        kubernetes-csi-dir:
          { is: /var/lib/kubelet/plugins/kubernetes.io/csi, main: [/var/lib/kubelet/plugins/kubernetes.io/csi] }
        pods-mount-dir: { is: /var/lib/kubelet/pods, main: [/var/lib/kubelet/pods] }
        host-dev: { is: /dev, main: [/dev] }
        host-proc: { is: /proc, main: [/host/proc] }
        host-sys: { is: /sys, main: [/sys] }
        lib-modules: { is: /lib/modules, main: [/lib/modules ro] }
    longhorn-system/csi-attacher:
      owner: Deployment
      volumes:
        socket-dir: { is: /var/lib/kubelet/plugins/driver.longhorn.io, main: [/csi/] }
    longhorn-system/csi-provisioner:
      owner: Deployment
      volumes:
        socket-dir: { is: /var/lib/kubelet/plugins/driver.longhorn.io, main: [/csi/] }
    longhorn-system/csi-resizer:
      owner: Deployment
      volumes:
        socket-dir: { is: /var/lib/kubelet/plugins/driver.longhorn.io, main: [/csi/] }
    longhorn-system/csi-snapshotter:
      owner: Deployment
      volumes:
        socket-dir: { is: /var/lib/kubelet/plugins/driver.longhorn.io, main: [/csi/] }

- name: EKS's add-ons
  sources:
    - aws/eks-charts at 362c0f0 (Apache-2.0)
    - kubernetes-sigs/aws-ebs-csi-driver at 8754493 (Apache-2.0)
  omitted: 1
  workloads:
    kube-system/aws-node:
      owner: DaemonSet
      probes: [readiness, liveness]
      volumes:
        cni-bin-dir:
          { is: /opt/cni/bin, main: [/host/opt/cni/bin], other: [/host/opt/cni/bin], init: [/host/opt/cni/bin] }
        cni-net-dir: { is: /etc/cni/net.d, main: [/host/etc/cni/net.d] }
        log-dir: { is: /var/log/aws-routed-eni, main: [/host/var/log/aws-routed-eni], other: [/var/log/aws-routed-eni] }
        run-dir: { is: /var/run/aws-node, main: [/var/run/aws-node], other: [/var/run/aws-node] }
        xtables-lock: { is: /run/xtables.lock, type: FileOrCreate, main: [/run/xtables.lock] }
        bpf-pin-path: { is: /sys/fs/bpf, other: [/sys/fs/bpf] }
    kube-system/ebs-csi-node:
      owner: DaemonSet
      probes: [readiness, liveness]
      otherProbes: [liveness]
      volumes:
        kubelet-dir: { is: /var/lib/kubelet, main: [/var/lib/kubelet] }
        plugin-dir: { is: /var/lib/kubelet/plugins/ebs.csi.aws.com/, main: [/csi], other: [/csi ro] }
        device-dir: { is: /dev, main: [/dev] }
        registration-dir: { is: /var/lib/kubelet/plugins_registry/, other: [/registration] }
    kube-system/ebs-csi-controller:
      owner: Deployment
      probes: [readiness, liveness]
      volumes:
        socket-dir:
          {
            is: emptyDir,
            main: [/var/lib/csi/sockets/pluginproxy/],
            other: [/var/lib/csi/sockets/pluginproxy/ ro, /csi ro],
          }

- name: a platform of all these charts
  includes:
    - kube-prometheus-stack
    - Argo CD, Rollouts and Workflows
    - Flux
    - k3s's add-ons, with Traefik
    - Kyverno
    - Loki and Tempo
    - Istio
    - cert-manager
    - Longhorn
    - EKS's add-ons
