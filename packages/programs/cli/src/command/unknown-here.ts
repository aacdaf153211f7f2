import { HoldfastError } from '@holdfast/model';

/** Returns the error for another node's records, which only that node and the leader have. */
export function unknownHere(records: string, node = 'another node'): HoldfastError {
  const diagnosis = `the ${records} of ${node} are known only to that node and to the leader`;
  return new HoldfastError('NO_LEADER', { diagnosis, hint: `run this command on ${node}` });
}

/** Returns the error for the records of a node that has not reported to the leader yet. */
export function notReported(node: string): HoldfastError {
  return new HoldfastError('STATE_INCOMPLETE', { nodes: node });
}
