# Operators, drivers and agents with their defaults. A drain loses no real data in any of them.
# README.md explains the fields. The fields data and withoutRestarts are model-labelled.

- name: Rook
  sources:
    - rook/rook at 70af484 (Apache-2.0)
    - ceph/ceph-csi-operator at 175ad9d (Apache-2.0)
  note: The operator's pods are reconstructed from its source. The OSD's folder stands for its disk.
  workloads:
    rook-ceph/rook-ceph-operator:
      owner: Deployment
      volumes:
        rook-config: { is: emptyDir, main: [/var/lib/rook] }
        default-config-dir: { is: emptyDir, main: [/etc/ceph] }
    rook-ceph/rook-ceph-mon-a:
      owner: Deployment
      data: [/var/lib/rook/mon-a/data]
      pinnedBy: selector
      labels: { app: rook-ceph-mon }
      probes: [liveness, startup]
      volumes:
        ceph-daemons-sock-dir: { is: /var/lib/rook/exporter, main: [/run/ceph], init: [/run/ceph], other: [/run/ceph] }
        rook-ceph-log:
          { is: /var/lib/rook/rook-ceph/log, main: [/var/log/ceph], init: [/var/log/ceph], other: [/var/log/ceph] }
        rook-ceph-crash:
          {
            is: /var/lib/rook/rook-ceph/crash,
            main: [/var/lib/ceph/crash],
            init: [/var/lib/ceph/crash],
            other: [/var/lib/ceph/crash],
          }
        ceph-daemon-data:
          { is: /var/lib/rook/mon-a/data, main: [/var/lib/ceph/mon/ceph-a], init: [/var/lib/ceph/mon/ceph-a] }
    rook-ceph/rook-ceph-mgr-a:
      owner: Deployment
      labels: { app: rook-ceph-mgr }
      probes: [liveness, startup]
      volumes:
        ceph-daemons-sock-dir: { is: /var/lib/rook/exporter, main: [/run/ceph], init: [/run/ceph], other: [/run/ceph] }
        rook-ceph-log:
          { is: /var/lib/rook/rook-ceph/log, main: [/var/log/ceph], init: [/var/log/ceph], other: [/var/log/ceph] }
        rook-ceph-crash:
          {
            is: /var/lib/rook/rook-ceph/crash,
            main: [/var/lib/ceph/crash],
            init: [/var/lib/ceph/crash],
            other: [/var/lib/ceph/crash],
          }
        ceph-daemon-data: { is: emptyDir, main: [/var/lib/ceph/mgr/ceph-a], init: [/var/lib/ceph/mgr/ceph-a] }
        rook-config: { is: emptyDir, other: [/var/lib/rook] }
        default-config-dir: { is: emptyDir, other: [/etc/ceph] }
    rook-ceph/rook-ceph-osd-0:
      owner: Deployment
      data: [/var/lib/rook/rook-ceph/00000000-0000-0000-0000-000000000001_00000000-0000-0000-0000-000000000002]
      pinnedBy: selector
      labels: { app: rook-ceph-osd }
      probes: [liveness, startup]
      volumes:
        ceph-daemons-sock-dir: { is: /var/lib/rook/exporter, main: [/run/ceph], init: [/run/ceph], other: [/run/ceph] }
        rook-ceph-log:
          { is: /var/lib/rook/rook-ceph/log, main: [/var/log/ceph], init: [/var/log/ceph], other: [/var/log/ceph] }
        rook-ceph-crash:
          {
            is: /var/lib/rook/rook-ceph/crash,
            main: [/var/lib/ceph/crash],
            init: [/var/lib/ceph/crash],
            other: [/var/lib/ceph/crash],
          }
        rook-data: { is: /var/lib/rook, main: [/var/lib/rook], init: [/var/lib/rook] }
        devices: { is: /dev, main: [/dev], init: [/dev] }
        run-udev: { is: /run/udev, main: [/run/udev], init: [/run/udev] }
        activate-osd:
          {
            is: /var/lib/rook/rook-ceph/00000000-0000-0000-0000-000000000001_00000000-0000-0000-0000-000000000002,
            main: [/var/lib/ceph/osd/ceph-0],
            init: [/var/lib/ceph/osd/ceph-0],
          }
    rook-ceph/rook-ceph-mds-myfs-a:
      owner: Deployment
      labels: { app: rook-ceph-mds }
      probes: [liveness]
      volumes:
        ceph-daemons-sock-dir: { is: /var/lib/rook/exporter, main: [/run/ceph], init: [/run/ceph], other: [/run/ceph] }
        rook-ceph-log:
          { is: /var/lib/rook/rook-ceph/log, main: [/var/log/ceph], init: [/var/log/ceph], other: [/var/log/ceph] }
        rook-ceph-crash:
          {
            is: /var/lib/rook/rook-ceph/crash,
            main: [/var/lib/ceph/crash],
            init: [/var/lib/ceph/crash],
            other: [/var/lib/ceph/crash],
          }
        ceph-daemon-data: { is: emptyDir, main: [/var/lib/ceph/mds/ceph-myfs-a], init: [/var/lib/ceph/mds/ceph-myfs-a] }
    rook-ceph/rook-ceph-rgw-my-store-a:
      owner: Deployment
      labels: { app: rook-ceph-rgw }
      probes: [readiness, startup]
      volumes:
        ceph-daemons-sock-dir: { is: /var/lib/rook/exporter, main: [/run/ceph], init: [/run/ceph], other: [/run/ceph] }
        rook-ceph-log:
          { is: /var/lib/rook/rook-ceph/log, main: [/var/log/ceph], init: [/var/log/ceph], other: [/var/log/ceph] }
        rook-ceph-crash:
          {
            is: /var/lib/rook/rook-ceph/crash,
            main: [/var/lib/ceph/crash],
            init: [/var/lib/ceph/crash],
            other: [/var/lib/ceph/crash],
          }
        ceph-daemon-data:
          { is: emptyDir, main: [/var/lib/ceph/rgw/ceph-my-store], init: [/var/lib/ceph/rgw/ceph-my-store] }
    rook-ceph/rook-ceph-crashcollector-w-1:
      owner: Deployment
      pinnedBy: selector
      labels: { app: rook-ceph-crashcollector }
      volumes:
        ceph-daemons-sock-dir: { is: /var/lib/rook/exporter, main: [/run/ceph], init: [/run/ceph] }
        rook-ceph-log: { is: /var/lib/rook/rook-ceph/log, main: [/var/log/ceph], init: [/var/log/ceph] }
        rook-ceph-crash: { is: /var/lib/rook/rook-ceph/crash, main: [/var/lib/ceph/crash], init: [/var/lib/ceph/crash] }
    rook-ceph/rook-ceph-exporter-w-1:
      owner: Deployment
      pinnedBy: selector
      labels: { app: rook-ceph-exporter }
      volumes:
        ceph-daemons-sock-dir: { is: /var/lib/rook/exporter, main: [/run/ceph], init: [/run/ceph] }
        rook-ceph-log: { is: /var/lib/rook/rook-ceph/log, main: [/var/log/ceph], init: [/var/log/ceph] }
        rook-ceph-crash: { is: /var/lib/rook/rook-ceph/crash, main: [/var/lib/ceph/crash], init: [/var/lib/ceph/crash] }
    rook-ceph/rook-ceph.rbd.csi.ceph.com-ctrlplugin:
      owner: Deployment
      volumes:
        socket-dir: { is: memory, main: [/csi], other: [/csi] }
        host-dev: { is: /dev, main: [/dev] }
        host-sys: { is: /sys, main: [/sys] }
        lib-modules: { is: /lib/modules, main: [/lib/modules ro] }
        keys-tmp-dir: { is: memory, main: [/tmp/csi/keys] }
    rook-ceph/rook-ceph.rbd.csi.ceph.com-nodeplugin:
      owner: DaemonSet
      volumes:
        plugin-dir: { is: /var/lib/kubelet/plugins/rook-ceph.rbd.csi.ceph.com, main: [/csi], other: [/csi] }
        plugin-mount-dir: { is: /var/lib/kubelet/plugins, main: [/var/lib/kubelet/plugins] }
        pods-mount-dir: { is: /var/lib/kubelet/pods, main: [/var/lib/kubelet/pods] }
        registration-dir: { is: /var/lib/kubelet/plugins_registry, other: [/registration] }
        host-run-mount: { is: /run/mount, main: [/run/mount] }
        host-dev: { is: /dev, main: [/dev] }
        host-sys: { is: /sys, main: [/sys] }
        lib-modules: { is: /lib/modules, main: [/lib/modules ro] }
        keys-tmp-dir: { is: memory, main: [/tmp/csi/keys] }
    rook-ceph/rook-ceph.cephfs.csi.ceph.com-ctrlplugin:
      owner: Deployment
      volumes:
        socket-dir: { is: memory, main: [/csi], other: [/csi] }
        host-dev: { is: /dev, main: [/dev] }
        host-sys: { is: /sys, main: [/sys] }
        lib-modules: { is: /lib/modules, main: [/lib/modules ro] }
        keys-tmp-dir: { is: memory, main: [/tmp/csi/keys] }
    rook-ceph/rook-ceph.cephfs.csi.ceph.com-nodeplugin:
      owner: DaemonSet
      volumes:
        plugin-dir: { is: /var/lib/kubelet/plugins/rook-ceph.cephfs.csi.ceph.com, main: [/csi], other: [/csi] }
        plugin-mount-dir: { is: /var/lib/kubelet/plugins, main: [/var/lib/kubelet/plugins] }
        pods-mount-dir: { is: /var/lib/kubelet/pods, main: [/var/lib/kubelet/pods] }
        registration-dir: { is: /var/lib/kubelet/plugins_registry, other: [/registration] }
        host-run-mount: { is: /run/mount, main: [/run/mount] }
        host-dev: { is: /dev, main: [/dev] }
        host-sys: { is: /sys, main: [/sys] }
        lib-modules: { is: /lib/modules, main: [/lib/modules ro] }
        keys-tmp-dir: { is: memory, main: [/tmp/csi/keys] }

- name: ECK with Elasticsearch and Kibana
  sources:
    - elastic/cloud-on-k8s at c61090c (Elastic-2.0)
  note: The operator's pods are reconstructed from its source. Kibana keeps its objects in Elasticsearch.
  workloads:
    elastic/quickstart-es-default:
      owner: StatefulSet
      probes: [readiness]
      volumes:
        elasticsearch-data: { is: claim, main: [/usr/share/elasticsearch/data], init: [/usr/share/elasticsearch/data] }
        elasticsearch-logs:
          { is: emptyDir, main: [/usr/share/elasticsearch/logs], init: [/usr/share/elasticsearch/logs] }
        tmp-volume: { is: emptyDir, main: [/tmp], init: [/tmp] }
        elastic-internal-elasticsearch-bin-local:
          { is: emptyDir, main: [/usr/share/elasticsearch/bin], init: [/mnt/elastic-internal/elasticsearch-bin-local] }
        elastic-internal-elasticsearch-config-local:
          {
            is: emptyDir,
            main: [/usr/share/elasticsearch/config],
            init: [/mnt/elastic-internal/elasticsearch-config-local],
          }
        elastic-internal-elasticsearch-plugins-local:
          {
            is: emptyDir,
            main: [/usr/share/elasticsearch/plugins],
            init: [/mnt/elastic-internal/elasticsearch-plugins-local],
          }
    elastic/quickstart-kb:
      owner: Deployment
      probes: [readiness]
      volumes:
        kibana-data: { is: emptyDir, main: [/usr/share/kibana/data], init: [/usr/share/kibana/data] }
        kibana-logs: { is: emptyDir, main: [/usr/share/kibana/logs], init: [/usr/share/kibana/logs] }
        temp-volume: { is: emptyDir, main: [/tmp], init: [/tmp] }
        kibana-plugins:
          { is: emptyDir, main: [/usr/share/kibana/plugins], init: [/mnt/elastic-internal/kibana-plugins-local] }
        elastic-internal-kibana-config-local:
          { is: emptyDir, main: [/usr/share/kibana/config], init: [/mnt/elastic-internal/kibana-config-local] }

- name: an application with Vault's injector
  sources:
    - hashicorp/vault-k8s at 64c68e7 (MPL-2.0)
  note: The pod is reconstructed from the injector's source.
  workloads:
    shop/api:
      owner: Deployment
      probes: [readiness]
      volumes:
        home-init: { is: memory, init: [/home/vault] }
        home-sidecar: { is: memory, other: [/home/vault] }
        vault-secrets: { is: memory, main: [/vault/secrets], other: [/vault/secrets], init: [/vault/secrets] }

- name: CloudNativePG
  sources:
    - cloudnative-pg/cloudnative-pg at 984ce21 (Apache-2.0)
  note: The operator's pods are reconstructed from its source.
  workloads:
    db/cluster-example:
      owner: postgresql.cnpg.io/v1/Cluster
      probes: [readiness, liveness, startup]
      volumes:
        pgdata: { is: claim, main: [/var/lib/postgresql/data], init: [/var/lib/postgresql/data] }
        scratch-data: { is: emptyDir, main: [/run, /controller], init: [/run, /controller] }
        shm: { is: memory, main: [/dev/shm], init: [/dev/shm] }

- name: Strimzi
  sources:
    - strimzi/strimzi-kafka-operator at 3a76d99 (Apache-2.0)
  note: The operator's pods are reconstructed from its source.
  workloads:
    kafka/my-cluster-broker:
      owner: core.strimzi.io/v1/StrimziPodSet
      probes: [readiness, liveness]
      volumes:
        data-0: { is: claim, main: [/var/lib/kafka/data-0] }
        strimzi-tmp: { is: memory, main: [/tmp] }
        ready-files: { is: memory, main: [/var/opt/kafka] }

- name: AKS's Blob driver
  sources:
    - kubernetes-sigs/blob-csi-driver at 8a71401 (Apache-2.0)
  note: The driver uses /mnt as a cache.
  workloads:
    kube-system/csi-blob-node:
      owner: DaemonSet
      probes: [liveness]
      otherProbes: [liveness]
      volumes:
        socket-dir: { is: /var/lib/kubelet/plugins/blob.csi.azure.com, main: [/csi], other: [/csi] }
        mountpoint-dir: { is: /var/lib/kubelet/, main: [/var/lib/kubelet/], other: [/var/lib/kubelet/] }
        azure-cred: { is: /etc/kubernetes/, main: [/etc/kubernetes/ ro] }
        blob-cache: { is: /mnt, main: [/mnt] }
        aznfs-data:
          { is: /opt/microsoft/aznfs/data, main: [/opt/microsoft/aznfs/data], other: [/opt/microsoft/aznfs/data] }
        lib-modules: { is: /lib/modules, main: [/lib/modules ro] }
        registration-dir: { is: /var/lib/kubelet/plugins_registry/, other: [/registration] }
        host-usr: { is: /usr, init: [/host/usr] }
        host-usr-local: { is: /usr/local, init: [/host/usr/local] }
        host-etc: { is: /etc, init: [/host/etc] }
        host-opt: { is: /opt, init: [/host/opt] }
    kube-system/csi-blob-controller:
      owner: Deployment
      probes: [liveness]
      volumes:
        socket-dir: { is: emptyDir, main: [/csi], other: [/csi] }
        azcopy-dir: { is: emptyDir, main: [/root/.azcopy] }
        azure-cred: { is: /etc/kubernetes/, main: [/etc/kubernetes/ ro] }

- name: AKS's disk driver
  sources:
    - kubernetes-sigs/azuredisk-csi-driver at 967ba4a (Apache-2.0)
  workloads:
    kube-system/csi-azuredisk-node:
      owner: DaemonSet
      probes: [liveness]
      otherProbes: [liveness]
      volumes:
        socket-dir: { is: /var/lib/kubelet/plugins/disk.csi.azure.com, main: [/csi], other: [/csi] }
        mountpoint-dir: { is: /var/lib/kubelet/pods, main: [/var/lib/kubelet/pods] }
        plugins-dir: { is: /var/lib/kubelet/plugins, main: [/var/lib/kubelet/plugins] }
        azure-cred: { is: /etc/kubernetes/, main: [/etc/kubernetes/ ro] }
        device-dir: { is: /dev, main: [/dev] }
        sys-devices-dir: { is: /sys/bus/scsi/devices, main: [/sys/bus/scsi/devices] }
        sys-class: { is: /sys/class/, main: [/sys/class/] }
        kata-direct-volumes:
          { is: /run/kata-containers/shared/direct-volumes/, main: [/run/kata-containers/shared/direct-volumes] }
        registration-dir: { is: /var/lib/kubelet/plugins_registry/, other: [/registration] }
    kube-system/csi-azuredisk-controller:
      owner: Deployment
      probes: [liveness]
      volumes:
        socket-dir: { is: emptyDir, main: [/csi], other: [/csi] }
        azure-cred: { is: /etc/kubernetes/, main: [/etc/kubernetes/ ro] }

- name: Calico
  sources:
    - projectcalico/calico at ba44934 (Apache-2.0)
  omitted: 1
  workloads:
    kube-system/calico-node:
      owner: DaemonSet
      probes: [readiness, liveness]
      volumes:
        cni-net-dir: { is: /etc/cni/net.d, main: [/host/etc/cni/net.d], init: [/host/etc/cni/net.d] }
        lib-modules: { is: /lib/modules, main: [/lib/modules ro] }
        xtables-lock: { is: /run/xtables.lock, type: FileOrCreate, main: [/run/xtables.lock] }
        var-run-calico: { is: /var/run/calico, main: [/var/run/calico], init: [/var/run/calico] }
        var-lib-calico: { is: /var/lib/calico, main: [/var/lib/calico] }
        policysync: { is: /var/run/nodeagent, main: [/var/run/nodeagent] }
        bpffs: { is: /sys/fs/bpf, main: [/sys/fs/bpf] }
        cni-log-dir: { is: /var/log/calico/cni, main: [/var/log/calico/cni ro] }
        host-local-net-dir: { is: /var/lib/cni/networks, init: [/var/lib/cni/networks] }
        cni-bin-dir: { is: /opt/cni/bin, init: [/host/opt/cni/bin] }
        flexvol-driver-host: { is: /usr, init: [/host/flexvol-driver-host] }
        cni-plugins-stage: { is: emptyDir, init: [/stage, /opt/cni/bin] }
        sys-fs: { is: /sys/fs/, init: [/sys/fs] }
        nodeproc: { is: /proc, init: [/nodeproc ro] }

- name: Cilium
  sources:
    - cilium/cilium at 434e672 (Apache-2.0)
  omitted: 1
  workloads:
    kube-system/cilium:
      owner: DaemonSet
      probes: [readiness, liveness, startup]
      volumes:
        envoy-sockets: { is: /var/run/cilium/envoy/sockets, main: [/var/run/cilium/envoy/sockets] }
        host-proc-sys-net: { is: /proc/sys/net, main: [/host/proc/sys/net] }
        host-proc-sys-kernel: { is: /proc/sys/kernel, main: [/host/proc/sys/kernel] }
        bpf-maps: { is: /sys/fs/bpf, main: [/sys/fs/bpf], init: [/sys/fs/bpf] }
        cilium-run: { is: /var/run/cilium, main: [/var/run/cilium], init: [/var/run/cilium] }
        cilium-netns: { is: /var/run/netns, main: [/var/run/cilium/netns] }
        etc-cni-netd: { is: /etc/cni/net.d, main: [/host/etc/cni/net.d] }
        lib-modules: { is: /lib/modules, main: [/lib/modules ro] }
        xtables-lock: { is: /run/xtables.lock, type: FileOrCreate, main: [/run/xtables.lock] }
        tmp: { is: emptyDir, main: [/tmp], init: [/tmp] }
        hostproc: { is: /proc, init: [/hostproc] }
        cni-path: { is: /opt/cni/bin, init: [/hostbin, /host/opt/cni/bin] }
        cilium-cgroup: { is: /run/cilium/cgroupv2, init: [/run/cilium/cgroupv2] }
    kube-system/cilium-envoy:
      owner: DaemonSet
      probes: [readiness, liveness, startup]
      volumes:
        envoy-sockets: { is: /var/run/cilium/envoy/sockets, main: [/var/run/cilium/envoy/sockets] }
        envoy-artifacts: { is: /var/run/cilium/envoy/artifacts, main: [/var/run/cilium/envoy/artifacts ro] }
        bpf-maps: { is: /sys/fs/bpf, main: [/sys/fs/bpf] }

- name: Fluent Bit
  sources:
    - fluent/helm-charts at 58c8419 (Apache-2.0)
  workloads:
    logging/fluent-bit:
      owner: DaemonSet
      probes: [readiness, liveness]
      volumes:
        varlog: { is: /var/log, main: [/var/log] }
        varlibdockercontainers: { is: /var/lib/docker/containers, main: [/var/lib/docker/containers ro] }
        etcmachineid: { is: /etc/machine-id, type: File, main: [/etc/machine-id ro] }

- name: Filebeat
  sources:
    - elastic/helm-charts at 2fd64d0 (Apache-2.0)
  note: Its folder has the positions in the node's logs.
  workloads:
    logging/filebeat-filebeat:
      owner: DaemonSet
      probes: [readiness, liveness]
      volumes:
        data: { is: /var/lib/filebeat-filebeat-logging-data, main: [/usr/share/filebeat/data] }
        varlibdockercontainers: { is: /var/lib/docker/containers, main: [/var/lib/docker/containers ro] }
        varlog: { is: /var/log, main: [/var/log ro] }
        varrundockersock: { is: /var/run/docker.sock, main: [/var/run/docker.sock ro] }

- name: Vector
  sources:
    - vectordotdev/helm-charts at 06f6d24 (MPL-2.0)
  note: It has the role Agent. Its folder has the positions in the node's logs.
  workloads:
    vector/vector:
      owner: DaemonSet
      probes: [readiness]
      volumes:
        data: { is: /var/lib/vector, main: [/vector-data-dir] }
        var-log: { is: /var/log/, main: [/var/log/ ro] }
        var-lib: { is: /var/lib/, main: [/var/lib ro] }
        procfs: { is: /proc, main: [/host/proc ro] }
        sysfs: { is: /sys, main: [/host/sys ro] }

- name: Datadog
  sources:
    - DataDog/helm-charts at ad1bb2d (Apache-2.0)
  note: It has no operator.
  workloads:
    datadog/datadog:
      owner: DaemonSet
      probes: [readiness, liveness, startup]
      otherProbes: [liveness, readiness]
      volumes:
        logdatadog: { is: emptyDir, main: [/var/log/datadog], other: [/var/log/datadog], init: [/var/log/datadog] }
        tmpdir: { is: emptyDir, main: [/tmp], other: [/tmp] }
        os-release-file: { is: /etc/os-release, main: [/host/etc/os-release ro], other: [/host/etc/os-release ro] }
        config:
          {
            is: emptyDir,
            main: [/etc/datadog-agent],
            other: [/etc/datadog-agent ro, /etc/datadog-agent],
            init: [/opt/datadog-agent, /etc/datadog-agent],
          }
        auth-token:
          {
            is: emptyDir,
            main: [/etc/datadog-agent/auth],
            other: [/etc/datadog-agent/auth ro, /etc/datadog-agent/auth],
          }
        runtimesocketdir:
          { is: /var/run, main: [/host/var/run ro], other: [/host/var/run ro], init: [/host/var/run ro] }
        dsdsocket: { is: /var/run/datadog, main: [/var/run/datadog], other: [/var/run/datadog] }
        sysprobe-socket-dir: { is: emptyDir, main: [/var/run/sysprobe ro], other: [/var/run/sysprobe] }
        procdir: { is: /proc, main: [/host/proc ro], other: [/host/proc ro], init: [/host/proc ro] }
        cgroups: { is: /sys/fs/cgroup, main: [/host/sys/fs/cgroup ro], other: [/host/sys/fs/cgroup ro] }
        passwd: { is: /etc/passwd, main: [/host/etc/passwd ro] }
        datadogrun: { is: emptyDir, main: [/opt/datadog-agent/run] }
        debugfs: { is: /sys/kernel/debug, other: [/sys/kernel/debug] }
        etc-redhat-release: { is: /etc/redhat-release, other: [/host/etc/redhat-release ro] }
        etc-fedora-release: { is: /etc/fedora-release, other: [/host/etc/fedora-release ro] }
        etc-lsb-release: { is: /etc/lsb-release, other: [/host/etc/lsb-release ro] }
        modules: { is: /lib/modules, other: [/lib/modules ro] }
        src: { is: /usr/src, other: [/usr/src ro] }
        runtime-compiler-output-dir:
          { is: /var/tmp/datadog-agent/system-probe/build, other: [/var/tmp/datadog-agent/system-probe/build] }
        kernel-headers-download-dir:
          {
            is: /var/tmp/datadog-agent/system-probe/kernel-headers,
            other: [/var/tmp/datadog-agent/system-probe/kernel-headers],
          }
        apt-config-dir: { is: /etc/apt, other: [/host/etc/apt ro] }
        yum-repos-dir: { is: /etc/yum.repos.d, other: [/host/etc/yum.repos.d ro] }
        opensuse-repos-dir: { is: /etc/zypp, other: [/host/etc/zypp ro] }
        public-key-dir: { is: /etc/pki, other: [/host/etc/pki ro] }
        yum-vars-dir: { is: /etc/yum/vars, other: [/host/etc/yum/vars ro] }
        dnf-vars-dir: { is: /etc/dnf/vars, other: [/host/etc/dnf/vars ro] }
        rhel-subscription-dir: { is: /etc/rhsm, other: [/host/etc/rhsm ro] }
        seccomp-root: { is: /var/lib/kubelet/seccomp, init: [/host/var/lib/kubelet/seccomp] }
    datadog/datadog-cluster-agent:
      owner: Deployment
      probes: [readiness, liveness, startup]
      volumes:
        datadogrun: { is: emptyDir, main: [/opt/datadog-agent/run] }
        varlog: { is: emptyDir, main: [/var/log/datadog] }
        tmpdir: { is: emptyDir, main: [/tmp] }
        config: { is: emptyDir, main: [/etc/datadog-agent], init: [/opt/datadog-agent] }
