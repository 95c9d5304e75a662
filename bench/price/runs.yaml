# Pods without restarts. Each is reconstructed from its operator's source.
# README.md explains the fields. The fields data and withoutRestarts are model-labelled.

- name: Argo Workflows
  sources:
    - argoproj/argo-workflows at f36a86d (Apache-2.0)
  note: The first container is Argo's own.
  workloads:
    argo/hello:
      owner: argoproj.io/v1alpha1/Workflow
      withoutRestarts: run
      volumes:
        var-run-argo: { is: emptyDir, main: [/var/run/argo], other: [/var/run/argo], init: [/var/run/argo] }
        tmp-dir-argo: { is: emptyDir, main: [/tmp sub] }

- name: Tekton
  sources:
    - tektoncd/pipeline at f4c3bd9 (Apache-2.0)
  workloads:
    ci/build:
      owner: tekton.dev/v1/TaskRun
      withoutRestarts: run
      volumes:
        tekton-internal-workspace: { is: emptyDir, main: [/workspace] }
        tekton-internal-home: { is: emptyDir, main: [/tekton/home] }
        tekton-internal-results: { is: emptyDir, main: [/tekton/results] }
        tekton-internal-artifacts: { is: emptyDir, main: [/tekton/artifacts] }
        tekton-internal-bin: { is: emptyDir, main: [/tekton/bin ro], init: [/tekton/bin] }
        tekton-internal-steps: { is: emptyDir, main: [/tekton/steps ro], init: [/tekton/steps] }
        tekton-internal-scripts: { is: emptyDir, main: [/tekton/scripts ro], init: [/tekton/scripts] }
        tekton-internal-run-0: { is: emptyDir, main: [/tekton/run/0] }
        tekton-creds-init-home-0: { is: memory, main: [/tekton/creds] }

- name: Spark
  sources:
    - apache/spark at 0ac901b (Apache-2.0)
    - kubeflow/spark-operator at d63da55 (Apache-2.0)
  note: "Each entry has the name of its owner: pi is the driver, and pi-driver is an executor."
  workloads:
    spark/pi:
      owner: sparkoperator.k8s.io/v1beta2/SparkApplication
      withoutRestarts: run
      volumes:
        spark-local-dir-1: { is: emptyDir, main: [/var/data/spark-00000000-0000-0000-0000-000000000001] }
    spark/pi-driver:
      owner: v1/Pod
      withoutRestarts: run
      volumes:
        spark-local-dir-1: { is: emptyDir, main: [/var/data/spark-00000000-0000-0000-0000-000000000001] }

- name: Actions Runner Controller
  sources:
    - actions/actions-runner-controller at 55e7030 (Apache-2.0)
  workloads:
    arc-runners/runner:
      owner: actions.github.com/v1alpha1/EphemeralRunner
      withoutRestarts: run
    arc-runners/runner-with-docker:
      owner: actions.github.com/v1alpha1/EphemeralRunner
      withoutRestarts: run
      sidecarProbes: [startup]
      volumes:
        work: { is: emptyDir, main: [/home/runner/_work], sidecar: [/home/runner/_work] }
        dind-sock: { is: emptyDir, main: [/var/run], sidecar: [/var/run] }
        dind-externals: { is: emptyDir, sidecar: [/home/runner/externals], init: [/home/runner/tmpDir] }

- name: KubeVirt
  sources:
    - kubevirt/kubevirt at 6676edd (Apache-2.0)
  note: The VM's disk is on a claim.
  workloads:
    vms/server:
      owner: kubevirt.io/v1/VirtualMachineInstance
      withoutRestarts: server
      readinessGate: kubevirt.io/virtual-machine-unpaused
      volumes:
        disk: { is: claim, main: [/var/run/kubevirt-private/vmi-disks/disk] }
        private: { is: emptyDir, main: [/var/run/kubevirt-private] }
        public: { is: emptyDir, main: [/var/run/kubevirt] }
        ephemeral-disks: { is: emptyDir, main: [/var/run/kubevirt-ephemeral-disks] }
        libvirt-runtime: { is: emptyDir, main: [/var/run/libvirt] }
        sockets: { is: emptyDir, main: [/var/run/kubevirt/sockets] }
