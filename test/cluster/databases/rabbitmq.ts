import { fileURLToPath } from 'node:url';
import type { NamespaceCluster } from '../namespaces/namespace-cluster.ts';
import type { ReplicatedDatabase } from './replicated-database.ts';

const CLIENT = fileURLToPath(new URL('./queue_client.py', import.meta.url));
/** Mirrors the queue, so that every mirror has every confirmed message. */
const POLICY = 'mirrored ^written {"ha-mode":"all","ha-sync-mode":"automatic"}';
/** The server's data and log paths are fixed, so each node bind-mounts these directories of its own disk. */
const DIRECTORIES = `
install -d -o rabbitmq -g rabbitmq /srv/rabbitmq /srv/rabbitmq/mnesia /srv/log &&
printf HOLDFAST > /srv/rabbitmq/.erlang.cookie && chown rabbitmq: /srv/rabbitmq/.erlang.cookie &&
chmod 400 /srv/rabbitmq/.erlang.cookie`;
const MAKE_QUEUE = `
rabbitmqctl -q add_user writer writer && rabbitmqctl -q set_permissions writer '.*' '.*' '.*' &&
echo empty | /usr/bin/python3 ${CLIENT} localhost`;
const COUNT_MIRRORS = `rabbitmqctl -q --silent list_queues name synchronised_slave_pids | grep -o '<[^>]*>' | wc -l`;

/** The clusters in which the clients' queue and user have been created. */
const prepared = new WeakSet<NamespaceCluster>();

/** RabbitMQ with Debian's unmodified `rabbitmq-cluster` agent, a mirrored queue and a virtual IP. */
export const rabbitmq: ReplicatedDatabase = {
  resource: 'rabbit',
  copies: ['Started', 'Started', 'Started'],
  // The instances start one at a time, and each calls RabbitMQ's slow commands a dozen times.
  recoveryMs: 800_000,
  configuration: `
primitive data ocf:heartbeat:Filesystem params device=/srv/rabbitmq directory=/var/lib/rabbitmq fstype=none \
  options=bind force_unmount=safe op monitor interval=20s timeout=40s
primitive log ocf:heartbeat:Filesystem params device=/srv/log directory=/var/log/rabbitmq fstype=none \
  options=bind force_unmount=safe op monitor interval=20s timeout=40s
group disk data log
clone disks disk meta interleave=true
primitive rabbit ocf:heartbeat:rabbitmq-cluster params set_policy='${POLICY}' \
  op start timeout=400s op stop timeout=200s op notify timeout=120s op monitor interval=20s timeout=120s
clone rabbits rabbit meta notify=true ordered=true interleave=true
colocation rabbit-with-disk inf: rabbits disks
order disk-first inf: disks rabbits
colocation address-with-server inf: vip rabbits
order server-first inf: rabbits vip
`,
  prepare: async ({ machines }) => {
    for (const machine of machines) await machine.script(DIRECTORIES);
  },
  client: (address = 'localhost') => ['/usr/bin/python3', CLIENT, address],
  // Loading the client library alone takes a second on a busy host.
  clientStartMs: 10_000,
  empty: 'empty',
  write: {
    statement: (value) => `put ${value}`,
    answerLines: 1,
    isAcknowledged: (answer) => /^\d+$/.test(answer),
  },
  readAll: 'read',
  serverPid: 'cat /run/rabbitmq/rmq.pid',
  hasPromotableReplica: async (room, promoted) => {
    const machine = room.machine(promoted);
    if (!prepared.has(room)) {
      await machine.script(MAKE_QUEUE);
      prepared.add(room);
    }
    return Number(await machine.script(COUNT_MIRRORS)) === 2;
  },
};
