# Charts that the rules were not tuned to. Do not read this file while you change the rules.
# README.md explains the fields. The fields data and withoutRestarts are model-labelled.

- name: ChartMuseum
  sources:
    - chartmuseum/charts at aee495a (Apache-2.0)
  workloads:
    chartmuseum/chartmuseum:
      owner: Deployment
      data: [/storage]
      probes: [readiness, liveness]
      volumes:
        storage-volume: { is: emptyDir, main: [/storage] }

- name: Crossplane
  sources:
    - crossplane/crossplane at fd77814 (Apache-2.0)
  omitted: 1
  workloads:
    crossplane/crossplane:
      owner: Deployment
      probes: [startup]
      volumes:
        package-cache: { is: emptyDir, main: [/cache/xpkg] }
        function-cache: { is: emptyDir, main: [/cache/xfn] }

- name: Falco
  sources:
    - falcosecurity/charts at a5ddc8a (Apache-2.0)
  workloads:
    falco/falco:
      owner: DaemonSet
      probes: [readiness, liveness, startup]
      volumes:
        container-engine-socket-0: { is: /var/run, main: [/host/var/run] }
        container-engine-socket-1: { is: /run/podman, main: [/host/run/podman] }
        container-engine-socket-2: { is: /run/host-containerd, main: [/host/run/host-containerd] }
        container-engine-socket-3: { is: /run/containerd, main: [/host/run/containerd] }
        container-engine-socket-4: { is: /run/crio, main: [/host/run/crio] }
        container-engine-socket-5: { is: /run/k3s/containerd, main: [/host/run/k3s/containerd] }
        rulesfiles-install-dir: { is: emptyDir, main: [/etc/falco], other: [/rulesfiles], init: [/rulesfiles] }
        plugins-install-dir: { is: emptyDir, main: [/usr/share/falco/plugins], other: [/plugins], init: [/plugins] }
        specialized-falco-configs: { is: emptyDir, main: [/etc/falco/config.d], init: [/etc/falco/config.d] }
        root-falco-fs: { is: emptyDir, main: [/root/.falco], init: [/root/.falco] }
        proc-fs: { is: /proc, main: [/host/proc], init: [/host/proc ro] }
        etc-fs: { is: /etc, main: [/host/etc ro], init: [/host/etc ro] }
        dev-fs: { is: /dev, main: [/host/dev ro] }
        sys-module-fs: { is: /sys/module, main: [/sys/module] }
        sys-fs: { is: /sys/kernel, main: [/sys/kernel ro] }
        artifact-state-dir: { is: emptyDir, other: [/artifactstate], init: [/artifactstate] }
        boot-fs: { is: /boot, init: [/host/boot ro] }
        lib-modules: { is: /lib/modules, init: [/host/lib/modules] }
        usr-fs: { is: /usr, init: [/host/usr ro] }

- name: Harbor
  sources:
    - goharbor/harbor-helm at 9f4c8d3 (Apache-2.0)
  omitted: 5
  workloads:
    harbor/harbor-core:
      owner: Deployment
      probes: [readiness, liveness, startup]
      volumes:
        psc: { is: emptyDir, main: [/etc/core/token] }
    harbor/harbor-database:
      owner: StatefulSet
      probes: [readiness, liveness]
      volumes:
        database-data: { is: claim, main: [/var/lib/postgresql/data], init: [/var/lib/postgresql/data] }
        shm-volume: { is: memory, main: [/dev/shm] }

- name: Kong
  sources:
    - Kong/charts at 8ad97e7 (Apache-2.0)
  workloads:
    kong/kong-kong:
      owner: Deployment
      probes: [readiness, liveness]
      otherProbes: [readiness, liveness]
      volumes:
        kong-kong-prefix-dir: { is: emptyDir, other: [/kong_prefix/], init: [/kong_prefix/] }
        kong-kong-tmp: { is: emptyDir, other: [/tmp], init: [/tmp] }

- name: Meilisearch
  sources:
    - meilisearch/meilisearch-kubernetes at 7e326b6 (MIT)
  workloads:
    meilisearch/meilisearch:
      owner: StatefulSet
      data: [/meili_data]
      probes: [readiness, liveness, startup]
      volumes:
        tmp: { is: emptyDir, main: [/tmp] }
        data: { is: emptyDir, main: [/meili_data] }

- name: NATS
  sources:
    - nats-io/k8s at d6d0dcf (Apache-2.0)
  omitted: 1
  workloads:
    nats/nats:
      owner: StatefulSet
      probes: [readiness, liveness, startup]
      volumes:
        pid: { is: emptyDir, main: [/var/run/nats], other: [/var/run/nats] }

- name: Nextcloud
  sources:
    - nextcloud/helm at e22e98c (AGPL-3.0)
  workloads:
    nextcloud/nextcloud:
      owner: Deployment
      data: [/var/www/html/data, /var/www/html/config, /var/www/html/custom_apps, /var/www/html/themes]
      probes: [readiness, liveness]
      volumes:
        nextcloud-main:
          {
            is: emptyDir,
            main:
              [
                /var/www/ sub,
                /var/www/html sub,
                /var/www/html/data sub,
                /var/www/html/config sub,
                /var/www/html/custom_apps sub,
                /var/www/tmp sub,
                /var/www/html/themes sub,
              ],
          }

- name: Qdrant
  sources:
    - qdrant/qdrant-helm at 830497a (Apache-2.0)
  note: The collections are on a claim, but the user's snapshots are not.
  workloads:
    qdrant/qdrant:
      owner: StatefulSet
      data: [/qdrant/snapshots]
      probes: [readiness]
      volumes:
        qdrant-storage: { is: claim, main: [/qdrant/storage], init: [/qdrant/storage] }
        qdrant-snapshots: { is: emptyDir, main: [/qdrant/snapshots], init: [/qdrant/snapshots] }
        qdrant-init: { is: emptyDir, main: [/qdrant/init] }

- name: SonarQube
  sources:
    - SonarSource/helm-chart-sonarqube at ca655fd (MIT)
  note: It is the community build, with its embedded database and a passcode for monitoring.
  workloads:
    sonarqube/sonarqube-sonarqube:
      owner: StatefulSet
      data: [/opt/sonarqube/data]
      probes: [readiness, liveness, startup]
      volumes:
        sonarqube:
          {
            is: emptyDir,
            main:
              [
                /opt/sonarqube/data sub,
                /opt/sonarqube/temp sub,
                /opt/sonarqube/logs sub,
                /opt/sonarqube/extensions sub,
              ],
          }
        tmp-dir: { is: emptyDir, main: [/tmp] }
