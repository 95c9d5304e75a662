# Bitnami's stores, each with its default claims and without persistence.
# README.md explains the fields. The fields data and withoutRestarts are model-labelled.

- name: cassandra
  sources:
    - bitnami/charts at 5165628 (Apache-2.0)
  workloads:
    cassandra/cassandra:
      owner: StatefulSet
      probes: [readiness, liveness]
      volumes:
        data: { is: claim, main: [/bitnami/cassandra] }
        empty-dir:
          {
            is: emptyDir,
            main:
              [
                /tmp sub,
                /opt/bitnami/cassandra/conf sub,
                /opt/bitnami/cassandra/tmp sub,
                /opt/bitnami/cassandra/logs sub,
              ],
          }

- name: cassandra without persistence
  sources:
    - bitnami/charts at 5165628 (Apache-2.0)
  workloads:
    cassandra/cassandra:
      owner: StatefulSet
      data: [/bitnami/cassandra]
      probes: [readiness, liveness]
      volumes:
        data: { is: emptyDir, main: [/bitnami/cassandra] }
        empty-dir:
          {
            is: emptyDir,
            main:
              [
                /tmp sub,
                /opt/bitnami/cassandra/conf sub,
                /opt/bitnami/cassandra/tmp sub,
                /opt/bitnami/cassandra/logs sub,
              ],
          }

- name: clickhouse
  sources:
    - bitnami/charts at 5165628 (Apache-2.0)
  workloads:
    clickhouse/clickhouse-keeper:
      owner: StatefulSet
      probes: [readiness, liveness]
      volumes:
        data: { is: claim, main: [/bitnami/clickhouse-keeper] }
        empty-dir:
          {
            is: emptyDir,
            main:
              [
                /opt/bitnami/clickhouse-keeper/etc sub,
                /opt/bitnami/clickhouse-keeper/logs sub,
                /opt/bitnami/clickhouse-keeper/tmp sub,
                /tmp sub,
              ],
          }
    clickhouse/clickhouse-shard0:
      owner: StatefulSet
      probes: [readiness, liveness]
      volumes:
        data: { is: claim, main: [/bitnami/clickhouse] }
        empty-dir:
          {
            is: emptyDir,
            main:
              [
                /opt/bitnami/clickhouse/etc sub,
                /opt/bitnami/clickhouse/logs sub,
                /opt/bitnami/clickhouse/tmp sub,
                /tmp sub,
              ],
          }
    clickhouse/clickhouse-shard1:
      owner: StatefulSet
      probes: [readiness, liveness]
      volumes:
        data: { is: claim, main: [/bitnami/clickhouse] }
        empty-dir:
          {
            is: emptyDir,
            main:
              [
                /opt/bitnami/clickhouse/etc sub,
                /opt/bitnami/clickhouse/logs sub,
                /opt/bitnami/clickhouse/tmp sub,
                /tmp sub,
              ],
          }

- name: clickhouse without persistence
  sources:
    - bitnami/charts at 5165628 (Apache-2.0)
  workloads:
    clickhouse/clickhouse-keeper:
      owner: StatefulSet
      data: [/bitnami/clickhouse-keeper]
      probes: [readiness, liveness]
      volumes:
        data: { is: emptyDir, main: [/bitnami/clickhouse-keeper] }
        empty-dir:
          {
            is: emptyDir,
            main:
              [
                /opt/bitnami/clickhouse-keeper/etc sub,
                /opt/bitnami/clickhouse-keeper/logs sub,
                /opt/bitnami/clickhouse-keeper/tmp sub,
                /tmp sub,
              ],
          }
    clickhouse/clickhouse-shard0:
      owner: StatefulSet
      data: [/bitnami/clickhouse]
      probes: [readiness, liveness]
      volumes:
        data: { is: emptyDir, main: [/bitnami/clickhouse] }
        empty-dir:
          {
            is: emptyDir,
            main:
              [
                /opt/bitnami/clickhouse/etc sub,
                /opt/bitnami/clickhouse/logs sub,
                /opt/bitnami/clickhouse/tmp sub,
                /tmp sub,
              ],
          }
    clickhouse/clickhouse-shard1:
      owner: StatefulSet
      data: [/bitnami/clickhouse]
      probes: [readiness, liveness]
      volumes:
        data: { is: emptyDir, main: [/bitnami/clickhouse] }
        empty-dir:
          {
            is: emptyDir,
            main:
              [
                /opt/bitnami/clickhouse/etc sub,
                /opt/bitnami/clickhouse/logs sub,
                /opt/bitnami/clickhouse/tmp sub,
                /tmp sub,
              ],
          }

- name: consul
  sources:
    - bitnami/charts at 5165628 (Apache-2.0)
  workloads:
    consul/consul:
      owner: StatefulSet
      probes: [readiness, liveness]
      volumes:
        empty-dir:
          {
            is: emptyDir,
            main: [/tmp sub, /opt/bitnami/consul/conf sub, /opt/bitnami/consul/tmp sub, /opt/bitnami/consul/logs sub],
          }
        data: { is: claim, main: [/bitnami/consul] }

- name: consul without persistence
  sources:
    - bitnami/charts at 5165628 (Apache-2.0)
  workloads:
    consul/consul:
      owner: StatefulSet
      data: [/bitnami/consul]
      probes: [readiness, liveness]
      volumes:
        empty-dir:
          {
            is: emptyDir,
            main:
              [
                /tmp sub,
                /opt/bitnami/consul/conf sub,
                /opt/bitnami/consul/tmp sub,
                /opt/bitnami/consul/logs sub,
                /bitnami/consul sub,
              ],
          }

- name: elasticsearch
  sources:
    - bitnami/charts at 5165628 (Apache-2.0)
  workloads:
    elasticsearch/elasticsearch-coordinating:
      owner: StatefulSet
      probes: [readiness, liveness]
      volumes:
        empty-dir:
          {
            is: emptyDir,
            main:
              [
                /tmp sub,
                /opt/bitnami/elasticsearch/config sub,
                /opt/bitnami/elasticsearch/tmp sub,
                /opt/bitnami/elasticsearch/logs sub,
                /opt/bitnami/elasticsearch/plugins sub,
                /bitnami/elasticsearch sub,
              ],
            init: [/tmp sub, /plugins sub],
          }
        data: { is: emptyDir, main: [/bitnami/elasticsearch/data] }
    elasticsearch/elasticsearch-data:
      owner: StatefulSet
      probes: [readiness, liveness]
      volumes:
        empty-dir:
          {
            is: emptyDir,
            main:
              [
                /tmp sub,
                /opt/bitnami/elasticsearch/config sub,
                /opt/bitnami/elasticsearch/tmp sub,
                /opt/bitnami/elasticsearch/logs sub,
                /opt/bitnami/elasticsearch/plugins sub,
                /bitnami/elasticsearch sub,
              ],
            init: [/tmp sub, /plugins sub],
          }
        data: { is: claim, main: [/bitnami/elasticsearch/data] }
    elasticsearch/elasticsearch-ingest:
      owner: StatefulSet
      probes: [readiness, liveness]
      volumes:
        empty-dir:
          {
            is: emptyDir,
            main:
              [
                /tmp sub,
                /opt/bitnami/elasticsearch/config sub,
                /opt/bitnami/elasticsearch/tmp sub,
                /opt/bitnami/elasticsearch/logs sub,
                /opt/bitnami/elasticsearch/plugins sub,
                /bitnami/elasticsearch sub,
              ],
            init: [/tmp sub, /plugins sub],
          }
        data: { is: emptyDir, main: [/bitnami/elasticsearch/data] }
    elasticsearch/elasticsearch-master:
      owner: StatefulSet
      probes: [readiness, liveness]
      volumes:
        empty-dir:
          {
            is: emptyDir,
            main:
              [
                /tmp sub,
                /opt/bitnami/elasticsearch/config sub,
                /opt/bitnami/elasticsearch/tmp sub,
                /opt/bitnami/elasticsearch/logs sub,
                /opt/bitnami/elasticsearch/plugins sub,
                /bitnami/elasticsearch sub,
              ],
            init: [/tmp sub, /plugins sub],
          }
        data: { is: claim, main: [/bitnami/elasticsearch/data] }

- name: elasticsearch without persistence
  sources:
    - bitnami/charts at 5165628 (Apache-2.0)
  workloads:
    elasticsearch/elasticsearch-coordinating:
      owner: StatefulSet
      probes: [readiness, liveness]
      volumes:
        empty-dir:
          {
            is: emptyDir,
            main:
              [
                /tmp sub,
                /opt/bitnami/elasticsearch/config sub,
                /opt/bitnami/elasticsearch/tmp sub,
                /opt/bitnami/elasticsearch/logs sub,
                /opt/bitnami/elasticsearch/plugins sub,
                /bitnami/elasticsearch sub,
              ],
            init: [/tmp sub, /plugins sub],
          }
        data: { is: emptyDir, main: [/bitnami/elasticsearch/data] }
    elasticsearch/elasticsearch-data:
      owner: StatefulSet
      data: [/bitnami/elasticsearch/data]
      probes: [readiness, liveness]
      volumes:
        empty-dir:
          {
            is: emptyDir,
            main:
              [
                /tmp sub,
                /opt/bitnami/elasticsearch/config sub,
                /opt/bitnami/elasticsearch/tmp sub,
                /opt/bitnami/elasticsearch/logs sub,
                /opt/bitnami/elasticsearch/plugins sub,
                /bitnami/elasticsearch sub,
              ],
            init: [/tmp sub, /plugins sub],
          }
        data: { is: emptyDir, main: [/bitnami/elasticsearch/data] }
    elasticsearch/elasticsearch-ingest:
      owner: StatefulSet
      probes: [readiness, liveness]
      volumes:
        empty-dir:
          {
            is: emptyDir,
            main:
              [
                /tmp sub,
                /opt/bitnami/elasticsearch/config sub,
                /opt/bitnami/elasticsearch/tmp sub,
                /opt/bitnami/elasticsearch/logs sub,
                /opt/bitnami/elasticsearch/plugins sub,
                /bitnami/elasticsearch sub,
              ],
            init: [/tmp sub, /plugins sub],
          }
        data: { is: emptyDir, main: [/bitnami/elasticsearch/data] }
    elasticsearch/elasticsearch-master:
      owner: StatefulSet
      data: [/bitnami/elasticsearch/data]
      probes: [readiness, liveness]
      volumes:
        empty-dir:
          {
            is: emptyDir,
            main:
              [
                /tmp sub,
                /opt/bitnami/elasticsearch/config sub,
                /opt/bitnami/elasticsearch/tmp sub,
                /opt/bitnami/elasticsearch/logs sub,
                /opt/bitnami/elasticsearch/plugins sub,
                /bitnami/elasticsearch sub,
              ],
            init: [/tmp sub, /plugins sub],
          }
        data: { is: emptyDir, main: [/bitnami/elasticsearch/data] }

- name: etcd
  sources:
    - bitnami/charts at 5165628 (Apache-2.0)
  workloads:
    etcd/etcd:
      owner: StatefulSet
      probes: [readiness, liveness]
      volumes:
        empty-dir: { is: emptyDir, main: [/opt/bitnami/etcd/conf/ sub, /tmp sub] }
        data: { is: claim, main: [/bitnami/etcd] }

- name: etcd without persistence
  sources:
    - bitnami/charts at 5165628 (Apache-2.0)
  workloads:
    etcd/etcd:
      owner: StatefulSet
      data: [/bitnami/etcd]
      probes: [readiness, liveness]
      volumes:
        empty-dir: { is: emptyDir, main: [/opt/bitnami/etcd/conf/ sub, /tmp sub] }
        data: { is: emptyDir, main: [/bitnami/etcd] }

- name: kafka
  sources:
    - bitnami/charts at 5165628 (Apache-2.0)
  workloads:
    kafka/kafka-controller:
      owner: StatefulSet
      probes: [readiness, liveness]
      volumes:
        data: { is: claim, main: [/bitnami/kafka], init: [/bitnami/kafka] }
        logs: { is: emptyDir, main: [/opt/bitnami/kafka/logs] }
        kafka-config: { is: emptyDir, main: [/opt/bitnami/kafka/config/server.properties sub], init: [/config] }
        tmp: { is: emptyDir, main: [/tmp], init: [/tmp] }
        init-shared: { is: emptyDir, main: [/shared], init: [/shared] }
        kafka-secret-config: { is: emptyDir, init: [/secret-config] }

- name: kafka without persistence
  sources:
    - bitnami/charts at 5165628 (Apache-2.0)
  workloads:
    kafka/kafka-controller:
      owner: StatefulSet
      data: [/bitnami/kafka]
      probes: [readiness, liveness]
      volumes:
        data: { is: emptyDir, main: [/bitnami/kafka], init: [/bitnami/kafka] }
        logs: { is: emptyDir, main: [/opt/bitnami/kafka/logs] }
        kafka-config: { is: emptyDir, main: [/opt/bitnami/kafka/config/server.properties sub], init: [/config] }
        tmp: { is: emptyDir, main: [/tmp], init: [/tmp] }
        init-shared: { is: emptyDir, main: [/shared], init: [/shared] }
        kafka-secret-config: { is: emptyDir, init: [/secret-config] }

- name: mariadb-galera
  sources:
    - bitnami/charts at 5165628 (Apache-2.0)
  workloads:
    mariadb-galera/mariadb-galera:
      owner: StatefulSet
      probes: [readiness, liveness]
      volumes:
        previous-boot: { is: emptyDir, main: [/opt/bitnami/mariadb/.bootstrap] }
        data: { is: claim, main: [/bitnami/mariadb] }
        empty-dir:
          {
            is: emptyDir,
            main:
              [/tmp sub, /opt/bitnami/mariadb/conf sub, /opt/bitnami/mariadb/tmp sub, /opt/bitnami/mariadb/logs sub],
            init: [/emptydir],
          }

- name: mariadb-galera without persistence
  sources:
    - bitnami/charts at 5165628 (Apache-2.0)
  workloads:
    mariadb-galera/mariadb-galera:
      owner: StatefulSet
      data: [/bitnami/mariadb]
      probes: [readiness, liveness]
      volumes:
        previous-boot: { is: emptyDir, main: [/opt/bitnami/mariadb/.bootstrap] }
        data: { is: emptyDir, main: [/bitnami/mariadb] }
        empty-dir:
          {
            is: emptyDir,
            main:
              [/tmp sub, /opt/bitnami/mariadb/conf sub, /opt/bitnami/mariadb/tmp sub, /opt/bitnami/mariadb/logs sub],
            init: [/emptydir],
          }

- name: mariadb
  sources:
    - bitnami/charts at 5165628 (Apache-2.0)
  workloads:
    mariadb/mariadb:
      owner: StatefulSet
      probes: [readiness, liveness]
      volumes:
        data: { is: claim, main: [/bitnami/mariadb] }
        empty-dir:
          {
            is: emptyDir,
            main:
              [/tmp sub, /opt/bitnami/mariadb/conf sub, /opt/bitnami/mariadb/tmp sub, /opt/bitnami/mariadb/logs sub],
            init: [/emptydir],
          }

- name: mariadb without persistence
  sources:
    - bitnami/charts at 5165628 (Apache-2.0)
  workloads:
    mariadb/mariadb:
      owner: StatefulSet
      data: [/bitnami/mariadb]
      probes: [readiness, liveness]
      volumes:
        data: { is: emptyDir, main: [/bitnami/mariadb] }
        empty-dir:
          {
            is: emptyDir,
            main:
              [/tmp sub, /opt/bitnami/mariadb/conf sub, /opt/bitnami/mariadb/tmp sub, /opt/bitnami/mariadb/logs sub],
            init: [/emptydir],
          }

- name: mongodb
  sources:
    - bitnami/charts at 5165628 (Apache-2.0)
  workloads:
    mongodb/mongodb:
      owner: Deployment
      probes: [readiness, liveness]
      volumes:
        empty-dir:
          {
            is: emptyDir,
            main:
              [
                /tmp sub,
                /opt/bitnami/mongodb/conf sub,
                /opt/bitnami/mongodb/tmp sub,
                /opt/bitnami/mongodb/logs sub,
                /.mongodb sub,
              ],
            init: [/opt/bitnami/mongodb/logs sub],
          }
        datadir: { is: claim, main: [/bitnami/mongodb] }

- name: mongodb without persistence
  sources:
    - bitnami/charts at 5165628 (Apache-2.0)
  workloads:
    mongodb/mongodb:
      owner: Deployment
      data: [/bitnami/mongodb]
      probes: [readiness, liveness]
      volumes:
        empty-dir:
          {
            is: emptyDir,
            main:
              [
                /tmp sub,
                /opt/bitnami/mongodb/conf sub,
                /opt/bitnami/mongodb/tmp sub,
                /opt/bitnami/mongodb/logs sub,
                /.mongodb sub,
              ],
            init: [/opt/bitnami/mongodb/logs sub],
          }
        datadir: { is: emptyDir, main: [/bitnami/mongodb] }

- name: mysql
  sources:
    - bitnami/charts at 5165628 (Apache-2.0)
  workloads:
    mysql/mysql:
      owner: StatefulSet
      probes: [readiness, liveness, startup]
      volumes:
        data: { is: claim, main: [/bitnami/mysql] }
        empty-dir:
          {
            is: emptyDir,
            main: [/tmp sub, /opt/bitnami/mysql/conf sub, /opt/bitnami/mysql/tmp sub, /opt/bitnami/mysql/logs sub],
            init: [/emptydir],
          }

- name: mysql without persistence
  sources:
    - bitnami/charts at 5165628 (Apache-2.0)
  workloads:
    mysql/mysql:
      owner: StatefulSet
      data: [/bitnami/mysql]
      probes: [readiness, liveness, startup]
      volumes:
        data: { is: emptyDir, main: [/bitnami/mysql] }
        empty-dir:
          {
            is: emptyDir,
            main: [/tmp sub, /opt/bitnami/mysql/conf sub, /opt/bitnami/mysql/tmp sub, /opt/bitnami/mysql/logs sub],
            init: [/emptydir],
          }

- name: opensearch
  sources:
    - bitnami/charts at 5165628 (Apache-2.0)
  workloads:
    opensearch/opensearch-coordinating:
      owner: StatefulSet
      probes: [readiness, liveness]
      volumes:
        empty-dir:
          {
            is: emptyDir,
            main:
              [
                /tmp sub,
                /opt/bitnami/opensearch/config sub,
                /opt/bitnami/opensearch/tmp sub,
                /opt/bitnami/opensearch/logs sub,
                /opt/bitnami/opensearch/plugins sub,
              ],
            init: [/emptydir],
          }
        data: { is: emptyDir, main: [/bitnami/opensearch/data] }
    opensearch/opensearch-data:
      owner: StatefulSet
      probes: [readiness, liveness]
      volumes:
        empty-dir:
          {
            is: emptyDir,
            main:
              [
                /tmp sub,
                /opt/bitnami/opensearch/config sub,
                /opt/bitnami/opensearch/tmp sub,
                /opt/bitnami/opensearch/logs sub,
                /opt/bitnami/opensearch/plugins sub,
              ],
            init: [/emptydir],
          }
        data: { is: claim, main: [/bitnami/opensearch/data] }
    opensearch/opensearch-ingest:
      owner: StatefulSet
      probes: [readiness, liveness]
      volumes:
        empty-dir:
          {
            is: emptyDir,
            main:
              [
                /tmp sub,
                /opt/bitnami/opensearch/config sub,
                /opt/bitnami/opensearch/tmp sub,
                /opt/bitnami/opensearch/logs sub,
                /opt/bitnami/opensearch/plugins sub,
              ],
            init: [/emptydir],
          }
        data: { is: emptyDir, main: [/bitnami/opensearch/data] }
    opensearch/opensearch-master:
      owner: StatefulSet
      probes: [readiness, liveness]
      volumes:
        empty-dir:
          {
            is: emptyDir,
            main:
              [
                /tmp sub,
                /opt/bitnami/opensearch/config sub,
                /opt/bitnami/opensearch/tmp sub,
                /opt/bitnami/opensearch/logs sub,
                /opt/bitnami/opensearch/plugins sub,
              ],
            init: [/emptydir],
          }
        data: { is: claim, main: [/bitnami/opensearch/data] }

- name: opensearch without persistence
  sources:
    - bitnami/charts at 5165628 (Apache-2.0)
  workloads:
    opensearch/opensearch-coordinating:
      owner: StatefulSet
      probes: [readiness, liveness]
      volumes:
        empty-dir:
          {
            is: emptyDir,
            main:
              [
                /tmp sub,
                /opt/bitnami/opensearch/config sub,
                /opt/bitnami/opensearch/tmp sub,
                /opt/bitnami/opensearch/logs sub,
                /opt/bitnami/opensearch/plugins sub,
              ],
            init: [/emptydir],
          }
        data: { is: emptyDir, main: [/bitnami/opensearch/data] }
    opensearch/opensearch-data:
      owner: StatefulSet
      data: [/bitnami/opensearch/data]
      probes: [readiness, liveness]
      volumes:
        empty-dir:
          {
            is: emptyDir,
            main:
              [
                /tmp sub,
                /opt/bitnami/opensearch/config sub,
                /opt/bitnami/opensearch/tmp sub,
                /opt/bitnami/opensearch/logs sub,
                /opt/bitnami/opensearch/plugins sub,
              ],
            init: [/emptydir],
          }
        data: { is: emptyDir, main: [/bitnami/opensearch/data] }
    opensearch/opensearch-ingest:
      owner: StatefulSet
      probes: [readiness, liveness]
      volumes:
        empty-dir:
          {
            is: emptyDir,
            main:
              [
                /tmp sub,
                /opt/bitnami/opensearch/config sub,
                /opt/bitnami/opensearch/tmp sub,
                /opt/bitnami/opensearch/logs sub,
                /opt/bitnami/opensearch/plugins sub,
              ],
            init: [/emptydir],
          }
        data: { is: emptyDir, main: [/bitnami/opensearch/data] }
    opensearch/opensearch-master:
      owner: StatefulSet
      data: [/bitnami/opensearch/data]
      probes: [readiness, liveness]
      volumes:
        empty-dir:
          {
            is: emptyDir,
            main:
              [
                /tmp sub,
                /opt/bitnami/opensearch/config sub,
                /opt/bitnami/opensearch/tmp sub,
                /opt/bitnami/opensearch/logs sub,
                /opt/bitnami/opensearch/plugins sub,
              ],
            init: [/emptydir],
          }
        data: { is: emptyDir, main: [/bitnami/opensearch/data] }

- name: postgresql
  sources:
    - bitnami/charts at 5165628 (Apache-2.0)
  workloads:
    postgresql/postgresql:
      owner: StatefulSet
      probes: [readiness, liveness]
      volumes:
        empty-dir: { is: emptyDir, main: [/tmp sub, /opt/bitnami/postgresql/conf sub, /opt/bitnami/postgresql/tmp sub] }
        dshm: { is: memory, main: [/dev/shm] }
        data: { is: claim, main: [/bitnami/postgresql] }

- name: postgresql without persistence
  sources:
    - bitnami/charts at 5165628 (Apache-2.0)
  workloads:
    postgresql/postgresql:
      owner: StatefulSet
      data: [/bitnami/postgresql]
      probes: [readiness, liveness]
      volumes:
        empty-dir: { is: emptyDir, main: [/tmp sub, /opt/bitnami/postgresql/conf sub, /opt/bitnami/postgresql/tmp sub] }
        dshm: { is: memory, main: [/dev/shm] }
        data: { is: emptyDir, main: [/bitnami/postgresql] }

- name: rabbitmq
  sources:
    - bitnami/charts at 5165628 (Apache-2.0)
  workloads:
    rabbitmq/rabbitmq:
      owner: StatefulSet
      probes: [readiness, liveness]
      volumes:
        empty-dir:
          {
            is: emptyDir,
            main:
              [
                /tmp sub,
                /opt/bitnami/rabbitmq/etc/rabbitmq sub,
                /opt/bitnami/rabbitmq/var/lib/rabbitmq sub,
                /opt/bitnami/rabbitmq/.rabbitmq/ sub,
                /opt/bitnami/rabbitmq/var/log/rabbitmq sub,
                /opt/bitnami/rabbitmq/plugins sub,
              ],
            init: [/emptydir],
          }
        data: { is: claim, main: [/opt/bitnami/rabbitmq/.rabbitmq/mnesia] }

- name: rabbitmq without persistence
  sources:
    - bitnami/charts at 5165628 (Apache-2.0)
  workloads:
    rabbitmq/rabbitmq:
      owner: StatefulSet
      data: [/opt/bitnami/rabbitmq/.rabbitmq/mnesia]
      probes: [readiness, liveness]
      volumes:
        empty-dir:
          {
            is: emptyDir,
            main:
              [
                /tmp sub,
                /opt/bitnami/rabbitmq/etc/rabbitmq sub,
                /opt/bitnami/rabbitmq/var/lib/rabbitmq sub,
                /opt/bitnami/rabbitmq/.rabbitmq/ sub,
                /opt/bitnami/rabbitmq/var/log/rabbitmq sub,
                /opt/bitnami/rabbitmq/plugins sub,
              ],
            init: [/emptydir],
          }
        data: { is: emptyDir, main: [/opt/bitnami/rabbitmq/.rabbitmq/mnesia] }

- name: redis-cluster
  sources:
    - bitnami/charts at 5165628 (Apache-2.0)
  workloads:
    redis-cluster/redis-cluster:
      owner: StatefulSet
      probes: [readiness, liveness]
      volumes:
        redis-data: { is: claim, main: [/bitnami/redis/data] }
        empty-dir:
          {
            is: emptyDir,
            main: [/opt/bitnami/redis/etc/ sub, /opt/bitnami/redis/tmp sub, /opt/bitnami/redis/logs sub, /tmp sub],
          }

- name: redis-cluster without persistence
  sources:
    - bitnami/charts at 5165628 (Apache-2.0)
  workloads:
    redis-cluster/redis-cluster:
      owner: StatefulSet
      data: [/bitnami/redis/data]
      probes: [readiness, liveness]
      volumes:
        redis-data: { is: emptyDir, main: [/bitnami/redis/data] }
        empty-dir:
          {
            is: emptyDir,
            main: [/opt/bitnami/redis/etc/ sub, /opt/bitnami/redis/tmp sub, /opt/bitnami/redis/logs sub, /tmp sub],
          }

- name: redis
  sources:
    - bitnami/charts at 5165628 (Apache-2.0)
  workloads:
    redis/redis-master:
      owner: StatefulSet
      probes: [readiness, liveness]
      volumes:
        redis-data: { is: claim, main: [/data] }
        empty-dir: { is: emptyDir, main: [/opt/bitnami/redis/etc/ sub, /tmp sub] }
    redis/redis-replicas:
      owner: StatefulSet
      probes: [readiness, liveness, startup]
      volumes:
        redis-data: { is: claim, main: [/data] }
        empty-dir: { is: emptyDir, main: [/opt/bitnami/redis/etc sub, /tmp sub] }

- name: redis without persistence
  sources:
    - bitnami/charts at 5165628 (Apache-2.0)
  workloads:
    redis/redis-master:
      owner: StatefulSet
      data: [/data]
      probes: [readiness, liveness]
      volumes:
        redis-data: { is: emptyDir, main: [/data] }
        empty-dir: { is: emptyDir, main: [/opt/bitnami/redis/etc/ sub, /tmp sub] }
    redis/redis-replicas:
      owner: StatefulSet
      data: [/data]
      probes: [readiness, liveness, startup]
      volumes:
        redis-data: { is: emptyDir, main: [/data] }
        empty-dir: { is: emptyDir, main: [/opt/bitnami/redis/etc sub, /tmp sub] }

- name: scylladb
  sources:
    - bitnami/charts at 5165628 (Apache-2.0)
  workloads:
    scylladb/scylladb:
      owner: StatefulSet
      probes: [readiness, liveness]
      volumes:
        data: { is: claim, main: [/bitnami/scylladb] }
        empty-dir:
          {
            is: emptyDir,
            main:
              [
                /tmp sub,
                /opt/bitnami/scylladb/etc sub,
                /opt/bitnami/scylladb/tmp sub,
                /opt/bitnami/scylladb/logs sub,
                /.cassandra sub,
              ],
          }

- name: scylladb without persistence
  sources:
    - bitnami/charts at 5165628 (Apache-2.0)
  workloads:
    scylladb/scylladb:
      owner: StatefulSet
      data: [/bitnami/scylladb]
      probes: [readiness, liveness]
      volumes:
        data: { is: emptyDir, main: [/bitnami/scylladb] }
        empty-dir:
          {
            is: emptyDir,
            main:
              [
                /tmp sub,
                /opt/bitnami/scylladb/etc sub,
                /opt/bitnami/scylladb/tmp sub,
                /opt/bitnami/scylladb/logs sub,
                /.cassandra sub,
              ],
          }

- name: solr
  sources:
    - bitnami/charts at 5165628 (Apache-2.0)
  workloads:
    solr/solr:
      owner: StatefulSet
      probes: [readiness, liveness]
      volumes:
        empty-dir:
          {
            is: emptyDir,
            main: [/tmp sub, /opt/bitnami/solr/server sub, /opt/bitnami/solr/logs sub, /opt/bitnami/solr/tmp sub],
            init: [/emptydir],
          }
        data: { is: claim, main: [/bitnami/solr] }

- name: solr without persistence
  sources:
    - bitnami/charts at 5165628 (Apache-2.0)
  workloads:
    solr/solr:
      owner: StatefulSet
      data: [/bitnami/solr]
      probes: [readiness, liveness]
      volumes:
        empty-dir:
          {
            is: emptyDir,
            main: [/tmp sub, /opt/bitnami/solr/server sub, /opt/bitnami/solr/logs sub, /opt/bitnami/solr/tmp sub],
            init: [/emptydir],
          }
        data: { is: emptyDir, main: [/bitnami/solr] }

- name: valkey
  sources:
    - bitnami/charts at 5165628 (Apache-2.0)
  workloads:
    valkey/valkey-primary:
      owner: StatefulSet
      probes: [readiness, liveness]
      volumes:
        valkey-data: { is: claim, main: [/data] }
        empty-dir: { is: emptyDir, main: [/opt/bitnami/valkey/etc/ sub, /tmp sub] }
    valkey/valkey-replicas:
      owner: StatefulSet
      probes: [readiness, liveness, startup]
      volumes:
        valkey-data: { is: claim, main: [/data] }
        empty-dir: { is: emptyDir, main: [/opt/bitnami/valkey/etc sub, /tmp sub] }

- name: valkey without persistence
  sources:
    - bitnami/charts at 5165628 (Apache-2.0)
  workloads:
    valkey/valkey-primary:
      owner: StatefulSet
      data: [/data]
      probes: [readiness, liveness]
      volumes:
        valkey-data: { is: emptyDir, main: [/data] }
        empty-dir: { is: emptyDir, main: [/opt/bitnami/valkey/etc/ sub, /tmp sub] }
    valkey/valkey-replicas:
      owner: StatefulSet
      data: [/data]
      probes: [readiness, liveness, startup]
      volumes:
        valkey-data: { is: emptyDir, main: [/data] }
        empty-dir: { is: emptyDir, main: [/opt/bitnami/valkey/etc sub, /tmp sub] }

- name: zookeeper
  sources:
    - bitnami/charts at 5165628 (Apache-2.0)
  workloads:
    zookeeper/zookeeper:
      owner: StatefulSet
      probes: [readiness, liveness]
      volumes:
        empty-dir: { is: emptyDir, main: [/tmp sub, /opt/bitnami/zookeeper/conf sub, /opt/bitnami/zookeeper/logs sub] }
        data: { is: claim, main: [/bitnami/zookeeper] }

- name: zookeeper without persistence
  sources:
    - bitnami/charts at 5165628 (Apache-2.0)
  workloads:
    zookeeper/zookeeper:
      owner: StatefulSet
      data: [/bitnami/zookeeper]
      probes: [readiness, liveness]
      volumes:
        empty-dir: { is: emptyDir, main: [/tmp sub, /opt/bitnami/zookeeper/conf sub, /opt/bitnami/zookeeper/logs sub] }
        data: { is: emptyDir, main: [/bitnami/zookeeper] }
