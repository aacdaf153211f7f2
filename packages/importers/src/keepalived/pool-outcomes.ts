import type { Outcome } from '../import-result.ts';
import type { KeepalivedStatement } from './parse-keepalived.ts';
import { keywordOf, lookUpOutcome, MAIL } from './statement-outcomes.ts';

const IN_POOL: Outcome = ['kept', 'is in the pool'];
const SHOWN_IN_STATUS: Outcome = ['dropped', 'holdfast pool status says what is well, and since when'];
const NO_CONNECTION_COUNT: Outcome = ['dropped', 'the kernel does not count connections for this'];

/** Import outcomes for the lines of a `virtual_server` and its real servers, except checks (see `checkOf`). */
const OUTCOMES: Readonly<Record<string, Outcome>> = {
  delay_loop: IN_POOL,
  protocol: IN_POOL,
  persistence_timeout: IN_POOL,
  quorum: IN_POOL,
  sorry_server: IN_POOL,
  weight: IN_POOL,
  retry: ['kept', 'is "fall", one more'],
  connect_timeout: IN_POOL,
  virtualhost: IN_POOL,
  delay_before_retry: ['changed', 'a check that has failed is repeated after a fifth of delay_loop'],
  inhibit_on_failure: ['kept', 'connections that exist stay with a server that gets no new ones'],
  sorry_server_inhibit: ['kept', 'connections that exist stay with a server that gets no new ones'],
  alpha: ['kept', 'a server gets nobody before its first check'],
  omega: SHOWN_IN_STATUS,
  hysteresis: ['dropped', 'the sorry server serves exactly while the weights are below "minimum_weight"'],
  ha_suspend: ['dropped', 'every machine checks, so that the next one knows at once'],
  warmup: ['dropped', 'checks begin at once'],
  notify_up: SHOWN_IN_STATUS,
  notify_down: SHOWN_IN_STATUS,
  quorum_up: SHOWN_IN_STATUS,
  quorum_down: SHOWN_IN_STATUS,
  smtp_alert: MAIL,
  persistence_granularity: ['dropped', 'each client has its own server, not each network'],
  persistence_engine: ['dropped', 'clients are told apart by their addresses'],
  uthreshold: NO_CONNECTION_COUNT,
  lthreshold: NO_CONNECTION_COUNT,
  ops: ['dropped', 'packets of one client and port stay together'],
  snmp_name: ['dropped', 'pools have numbers for Prometheus'],
  ip_family: IN_POOL,
  nat_mask: ['dropped', 'keepalived has given it up'],
};

const SCHEDULERS = /^(rr|wrr|lc|wlc|lblc|lblcr|sh|mh|dh|fo|ovf|sed|nq|twos)$/;

/** Returns the import outcome of one line of a `virtual_server` or `real_server`. */
export function poolOutcome({ words }: KeepalivedStatement): Outcome {
  const [first = '', value = ''] = words;
  const keyword = keywordOf(first);
  if (keyword === 'lb_algo') {
    if (!SCHEDULERS.test(value)) return ['dropped', 'there is no such scheduler'];
    if (/^(w?rr|sh|mh)$/.test(value)) return ['kept', 'is "method"'];
    return [
      'changed',
      'new connections go to each server in turn, by weight: the kernel does not count them for this',
    ];
  }
  if (keyword === 'lb_kind')
    return value.toUpperCase() === 'NAT'
      ? ['kept', 'servers see their clients, and answer through the balancer (masquerade=false)']
      : [
          'changed',
          'connections go to the address of the server itself, and come from the balancer: let the service listen there',
        ];
  if (/^(flag-\d|(sh|mh)-(port|fallback))$/.test(keyword)) return ['dropped', 'is about a scheduler of IPVS'];
  return lookUpOutcome(OUTCOMES, keyword);
}
