import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { ReplicatedDatabase } from './replicated-database.ts';

const SETTINGS = `
bind * -::*
protected-mode no
port 6379
dir /srv/redis
appendonly yes
appendfsync always
repl-diskless-sync-delay 0
repl-timeout 5
`;

/** Redis with Debian's unmodified `redis` agent. A write counts as acknowledged once both replicas have it. */
export const redis: ReplicatedDatabase = {
  resource: 'cache',
  configuration: `
primitive cache ocf:heartbeat:redis params config=/srv/redis.conf wait_last_known_master=true \
  op start timeout=60s op stop timeout=60s op promote timeout=60s op demote timeout=60s op notify timeout=60s \
  op monitor interval=3s timeout=30s op monitor interval=2s role=Promoted timeout=30s
clone caches cache meta promotable=true notify=true
colocation address-with-primary inf: vip caches:Promoted
order primary-first inf: caches:promote vip:start
`,
  prepare: async ({ machines }) => {
    for (const machine of machines) {
      writeFileSync(join(machine.disk, 'redis.conf'), SETTINGS);
      await machine.exec('install', '-d', '-o', 'redis', '/srv/redis');
    }
  },
  client: (address) => [
    'redis-cli',
    ...(address === undefined ? ['-s', '/run/redis/redis.sock'] : ['-h', address]),
  ],
  empty: 'del written',
  write: {
    statement: (value) => `sadd written ${value}\nwait 2 1000`,
    answerLines: 2,
    isAcknowledged: (answer) => answer === '1 2',
  },
  readAll: 'smembers written',
  serverPid: 'cat /run/redis/redis-server.pid',
  hasPromotableReplica: async (room, promoted) => {
    const answer = await room.machine(promoted).exec('redis-cli', 'wait', '2', '1000');
    return Number(answer) === 2;
  },
};
