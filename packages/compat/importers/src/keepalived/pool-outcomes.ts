import type { Outcome } from '../import-result.ts';
import type { KeepalivedStatement } from './parse-keepalived.ts';
import { keywordOf, lookUpOutcome, MAIL } from './statement-outcomes.ts';

const IN_POOL: Outcome = ['kept', 'applied to the pool'];
const SHOWN_IN_STATUS: Outcome = [
  'dropped',
  'use holdfast pool status to see which servers are healthy, and since when',
];
const NOT_RUN: Outcome = ['dropped', 'not run, because pools have no notify scripts: use an alert instead'];
const NO_CONNECTION_COUNT: Outcome = ['dropped', 'pools do not limit the number of connections per server'];

/** Import outcomes for the lines of a `virtual_server` and its real servers, except checks (see `checkOf`). */
const OUTCOMES: Readonly<Record<string, Outcome>> = {
  delay_loop: IN_POOL,
  protocol: IN_POOL,
  persistence_timeout: IN_POOL,
  quorum: IN_POOL,
  sorry_server: IN_POOL,
  weight: IN_POOL,
  retry: ['kept', 'converted to the parameter "fall" (retries plus one)'],
  connect_timeout: IN_POOL,
  virtualhost: IN_POOL,
  delay_before_retry: ['changed', 'a failed check is retried after one fifth of delay_loop'],
  inhibit_on_failure: ['kept', 'existing connections stay on a server that receives no new ones'],
  sorry_server_inhibit: ['kept', 'existing connections stay on a server that receives no new ones'],
  alpha: ['kept', 'a server receives no connections before its first check'],
  omega: SHOWN_IN_STATUS,
  hysteresis: [
    'dropped',
    'the sorry server is used only while the total weight is below "minimum_weight", without hysteresis',
  ],
  ha_suspend: ['dropped', 'every node runs the checks, so that the results are ready at failover'],
  warmup: ['dropped', 'checks start immediately'],
  notify_up: NOT_RUN,
  notify_down: NOT_RUN,
  quorum_up: NOT_RUN,
  quorum_down: NOT_RUN,
  smtp_alert: MAIL,
  persistence_granularity: ['dropped', 'persistence is per client address, not per network'],
  persistence_engine: ['dropped', 'clients are identified by their IP address'],
  uthreshold: NO_CONNECTION_COUNT,
  lthreshold: NO_CONNECTION_COUNT,
  ops: ['dropped', 'packets from the same client address and port go to the same server'],
  snmp_name: ['dropped', 'pools export Prometheus metrics instead of SNMP'],
  ip_family: IN_POOL,
  nat_mask: ['dropped', 'obsolete in keepalived'],
};

const SCHEDULERS = /^(rr|wrr|lc|wlc|lblc|lblcr|sh|mh|dh|fo|ovf|sed|nq|twos)$/;

/** Returns the import outcome of one line of a `virtual_server` or `real_server`. */
export function poolOutcome({ words }: KeepalivedStatement): Outcome {
  const [first = '', value = ''] = words;
  const keyword = keywordOf(first);
  if (keyword === 'lb_algo') {
    if (!SCHEDULERS.test(value)) return ['dropped', 'unknown scheduler'];
    if (/^(w?rr|sh|mh)$/.test(value)) return ['kept', 'converted to the parameter "method"'];
    return [
      'changed',
      'replaced by weighted round robin: the nftables backend cannot balance by connection count (backend=ipvs can)',
    ];
  }
  if (keyword === 'lb_kind')
    return value.toUpperCase() === 'NAT'
      ? ['kept', 'servers see the client address and reply through the load balancer (masquerade=false)']
      : [
          'changed',
          "connections go to the server's own address and come from the load balancer: make the service listen on " +
            'that address',
        ];
  if (/^(flag-\d|(sh|mh)-(port|fallback))$/.test(keyword))
    return ['dropped', 'applies only to IPVS schedulers'];
  return lookUpOutcome(OUTCOMES, keyword);
}
