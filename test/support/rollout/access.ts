import { tmpdir } from 'node:os'
import type { Access } from '../../../src/core/access/access.ts'

const HERE = ['https://127.0.0.1:*', 'http://127.0.0.1:*']

/** Test workers may access only the folder for temporary files, and servers on 127.0.0.1. */
export const TEST_ACCESS: Access = {
  kubeconfigs: [tmpdir()],
  endpoints: ['https://127.0.0.1:*'],
  etcd: HERE,
  files: [tmpdir()],
  urls: HERE,
  tasks: ['patch', 'kubeadm', tmpdir()],
}
