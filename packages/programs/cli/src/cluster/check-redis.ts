import { type CheckInput, type Finding, finding } from './finding.ts';

const RISKS = {
  appendonly: {
    effect: 'returns to its last snapshot when it restarts',
    action: 'run CONFIG SET appendonly yes, and then set "appendonly yes" in the Redis configuration',
  },
  appendfsync: {
    effect: 'can lose writes that WAIT has confirmed',
    action: 'if clients rely on WAIT, set "appendfsync always" in the Redis configuration',
  },
  unreadable: {
    effect: 'has a configuration that cannot be read, so its persistence is unknown',
    action: 'if the node is to run Redis, check the parameter config and the files that it includes',
  },
} as const;

/** Names each node on which a replicated Redis resource can lose writes that it has confirmed. */
export function checkRedis({ status, machines: { machines } }: CheckInput): Finding[] {
  return machines
    .filter(({ node }) => !status.nodes.some(({ name, witness }) => name === node && witness))
    .flatMap(({ node, redisRisks = [] }) =>
      redisRisks.map(({ resource, kind }): Finding => {
        const { effect, action } = RISKS[kind];
        return finding('REDIS_NOT_DURABLE', `${resource} on ${node} ${effect}`, action);
      }),
    );
}
