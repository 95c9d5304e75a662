# The programs of kubernetes-the-right-way. Its unit files and its configuration do not change.
etcd:
  etcd:
    version: 3.4.34
    files:
      - { from: bin/etcd, to: /usr/local/bin/etcd, mode: "0755" }
      - { from: bin/etcdctl, to: /usr/local/bin/etcdctl, mode: "0755" }
    health:
      # This etcd accepts only clients with a certificate.
      command: >-
        ETCDCTL_API=3 /usr/local/bin/etcdctl endpoint health --endpoints https://127.0.0.1:2379
        --cacert /etc/etcd/pki/ca.pem --cert /etc/etcd/pki/etcd.pem --key /etc/etcd/pki/etcd-key.pem

masters:
  kube-apiserver:
    version: 1.21.14
    files: [{ from: bin/kube-apiserver, to: /usr/local/bin/kube-apiserver, mode: "0755" }]
  kube-controller-manager:
    version: 1.21.14
    files: [{ from: bin/kube-controller-manager, to: /usr/local/bin/kube-controller-manager, mode: "0755" }]
  kube-scheduler:
    version: 1.21.14
    files: [{ from: bin/kube-scheduler, to: /usr/local/bin/kube-scheduler, mode: "0755" }]

nodes:
  containerd:
    version: 1.4.13
    files:
      - { from: bin/containerd, to: /usr/local/bin/containerd, mode: "0755" }
      - { from: bin/containerd-shim, to: /usr/local/bin/containerd-shim, mode: "0755" }
      - { from: bin/containerd-shim-runc-v1, to: /usr/local/bin/containerd-shim-runc-v1, mode: "0755" }
      - { from: bin/containerd-shim-runc-v2, to: /usr/local/bin/containerd-shim-runc-v2, mode: "0755" }
      - { from: bin/ctr, to: /usr/local/bin/ctr, mode: "0755" }
  kubelet:
    version: 1.21.14
    files: [{ from: bin/kubelet, to: /usr/local/bin/kubelet, mode: "0755" }]
  kube-proxy:
    version: 1.21.14
    files: [{ from: bin/kube-proxy, to: /usr/local/bin/kube-proxy, mode: "0755" }]
