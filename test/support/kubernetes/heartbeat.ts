/**
 * Returns the Ready condition for a node without a kubelet. The node lifecycle controller remembers deleted nodes by
 * name. Without a new heartbeat time, it takes a new node for the silent old one until its cache has the new Lease.
 */
export function reportedNow(status = 'True') {
  return { type: 'Ready', status, lastHeartbeatTime: new Date().toISOString() }
}
