import { parameter } from '@holdfast/agent-sdk';
import { POOL_COUNTS } from '@holdfast/pool';
import { CHECK_KINDS } from './check-server.ts';
import { BACKENDS, FORWARDINGS, METHODS, MODES } from './pool-settings.ts';

/** Parameters of `ocf:holdfast:pool`. */
export const PARAMETERS = {
  ip: parameter.string({
    text: 'Virtual IP of the service',
    longText:
      'The virtual IP that clients connect to. Clone the pool and colocate an ocf:holdfast:vip resource with ' +
      'one of its instances, so that only the virtual IP has to move when a node is lost.',
    required: true,
    uniqueGroup: 'service',
  }),
  port: parameter.string({
    text: 'Service ports',
    longText: 'A port, or a comma-separated list of ports.',
    required: true,
    uniqueGroup: 'service',
  }),
  protocol: parameter.select(['tcp', 'udp'], { text: 'Protocol', default: 'tcp', uniqueGroup: 'service' }),
  servers: parameter.string({
    text: 'Servers outside the cluster',
    longText:
      'Servers outside the cluster, separated by spaces or commas: ADDRESS, ADDRESS:PORT or ' +
      'NAME=ADDRESS:PORT*WEIGHT. Servers on cluster nodes join the pool automatically through ' +
      'ocf:holdfast:pool-member.',
    default: '',
    reloadable: true,
  }),
  backend: parameter.select(BACKENDS, {
    text: 'Load balancer backend',
    longText:
      'nftables: in-kernel load balancing, available on any current Linux. haproxy: a dedicated HAProxy ' +
      'process, which also supports HTTP. ipvs: IP Virtual Server, if the kernel supports it. The backend can ' +
      'be changed while the pool is running.',
    default: 'nftables',
    reloadable: true,
  }),
  method: parameter.select(METHODS, {
    text: 'Load balancing method',
    longText:
      'round-robin: weighted round robin. least-connections: the server with the fewest connections (not with ' +
      'nftables). source-hash: a hash of the client address. flow-hash: a hash of the client address and port ' +
      '(not with haproxy); with nftables and masquerade=false, connections then survive a failover to another ' +
      'node.',
    default: 'round-robin',
    reloadable: true,
  }),
  sticky: parameter.time({
    text: 'Persistence timeout',
    longText:
      'How long a client stays assigned to the same server after its last new connection. 0 disables ' +
      'persistence.',
    default: 0,
    reloadable: true,
  }),
  mode: parameter.select(MODES, {
    text: 'HAProxy mode',
    longText:
      'tcp: forward connections without inspecting them, so that TLS passes through. http: balance each request ' +
      'separately; servers receive the client address in X-Forwarded-For. Default: http if cookie is set, ' +
      'otherwise tcp.',
    reloadable: true,
  }),
  cookie: parameter.string({
    text: 'Name of the session persistence cookie',
    longText:
      'Name of the session persistence cookie, for haproxy in HTTP mode. A client keeps its server even after a ' +
      'failover to another node.',
    reloadable: true,
  }),
  forwarding: parameter.select(FORWARDINGS, {
    text: 'IPVS forwarding method',
    longText:
      'nat: address translation; replies must return through this node. direct: direct routing to servers that ' +
      'run ocf:holdfast:direct-server. tunnel: IPIP encapsulation. With direct and tunnel, servers reply to ' +
      'clients directly and must listen on the service port.',
    default: 'nat',
    reloadable: true,
  }),
  scheduler: parameter.string({
    text: 'IPVS scheduler',
    longText:
      'IPVS scheduler, as named in ipvsadm: rr, wrr, lc, wlc, sh, sed, nq, mh and others. Default: derived from ' +
      'method.',
    reloadable: true,
  }),
  sync_interface: parameter.string({
    text: 'Interface for IPVS connection synchronization',
    longText:
      'Interface over which IPVS directors synchronize their connections, so that connections survive a ' +
      'failover to another node. Default: no synchronization.',
  }),
  sync_id: parameter.integer({
    text: 'Sync ID of the IPVS directors',
    longText:
      'Sync ID shared by the IPVS directors. It must differ from that of other clusters on the same network.',
    default: 1,
    ...POOL_COUNTS.sync_id,
  }),
  masquerade: parameter.boolean({
    text: 'Masquerade client addresses (source NAT)',
    longText:
      'For nftables only. If true, servers see this node as the client. If false, servers see the client ' +
      'address and must route their replies through this node. With haproxy, servers always see this node; with ' +
      'ipvs, they always see the client.',
    default: true,
    reloadable: true,
  }),
  check: parameter.select(CHECK_KINDS, {
    text: 'Health check type',
    longText:
      'tcp: open a connection. http, https: request a path. dns: query a name. command: run a command, which ' +
      'must exit with code 0. none: treat all servers as healthy. Default: tcp. It is required if protocol is udp.',
    reloadable: true,
  }),
  check_ask: parameter.string({
    text: 'URL path, DNS name or command of the health check',
    longText:
      'URL path, DNS name or command of the health check. A command receives the server’s address and port in ' +
      'POOL_SERVER and POOL_PORT.',
    default: '/',
    reloadable: true,
  }),
  check_host: parameter.string({ text: 'Host header for http and https health checks', reloadable: true }),
  check_status: parameter.string({
    text: 'HTTP status codes that count as healthy',
    default: '200-399',
    reloadable: true,
  }),
  check_interval: parameter.time({
    text: 'Interval between health checks of a server',
    default: 1000,
    reloadable: true,
  }),
  check_timeout: parameter.time({ text: 'Health check timeout', default: 1000, reloadable: true }),
  rise: parameter.integer({
    text: 'Consecutive successful health checks before a server is marked up',
    default: 2,
    ...POOL_COUNTS.rise,
    reloadable: true,
  }),
  fall: parameter.integer({
    text: 'Consecutive failed health checks before a server is marked down',
    default: 2,
    ...POOL_COUNTS.fall,
    reloadable: true,
  }),
  sorry_server: parameter.string({
    text: 'Fallback server',
    longText:
      'ADDRESS:PORT of a fallback server that receives all new connections while the total weight of the ' +
      'healthy servers is below minimum_weight. Without a fallback server, the healthy servers keep receiving ' +
      'them.',
    reloadable: true,
  }),
  minimum_weight: parameter.integer({
    text: 'Total weight of healthy servers below which sorry_server is used',
    default: 1,
    ...POOL_COUNTS.minimum_weight,
    reloadable: true,
  }),
  slow_start: parameter.time({
    text: 'Time over which a recovered server ramps up to its full weight',
    default: 0,
    reloadable: true,
  }),
};
