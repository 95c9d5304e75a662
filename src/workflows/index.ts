export { clusterRollout } from './cluster-rollout.js'
export { sendNotification } from './monitoring/send-notification.js'
export { clusterStatus, planRollout } from './read-only.js'
export { releaseCluster } from './release-cluster.js'
