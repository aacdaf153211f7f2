// Formats the results as Markdown.
import { BAD_LINK, FAULTS, LOSS, SETUPS } from '../../harness/products/faults.ts';
import type { Product } from '../../harness/products/products.ts';

/** The values of each figure, by product. */
export type Results = Record<Product, Record<string, number[]>>;

/** The label and unit of the published figures. Any other figure is listed under its name. */
const ROWS: Readonly<Record<string, readonly [label: string, unit: string]>> = {
  'crash.follower.outage': ['A follower is lost', 'ms'],
  'crash.again.outage': ['The same node is lost again after it rejoined', 'ms'],
  'crash.leader.outage': ['The leader is lost', 'ms'],
  'subsecond.follower.outage': ['300 ms detection: a follower is lost', 'ms'],
  'subsecond.leader.outage': ['300 ms detection: the leader is lost', 'ms'],
  'subsecond.overlap': ['300 ms detection: two holders in a 2 s partition', 'ms'],
  'ipmi.2.powerOff.outage': ['`fence_ipmilan`, two nodes: a power loss', 'ms'],
  'ipmi.3.powerOff.outage': ['`fence_ipmilan`, three nodes: a power loss', 'ms'],
  'ipmi.2.hang.outage': ['`fence_ipmilan`, two nodes: a hang', 'ms'],
  'ipmi.3.hang.outage': ['`fence_ipmilan`, three nodes: a hang', 'ms'],
  'busy-host.detections': ['300 ms detection: false detections on a busy host', ''],
  'large-change.detections': ['300 ms detection: false detections while 2,000 resources are loaded', ''],
  'move.outage': ['Outage of a planned move', 'ms'],
  'cold.first resource': ['Cold start to the first resource', 'ms'],
  'writes.1.rate': ['Writes per second, 1 client', ''],
  'writes.4.rate': ['Writes per second, 4 clients', ''],
  'batch.all started': ['Start of 100 resources', 'ms'],
  'idle.0.memory': ['Memory of a node, no resources', 'MiB'],
  'idle.100.memory': ['Memory of a node, 100 resources', 'MiB'],
  'monitors.500.memory': ['Memory of a node, 500 resources', 'MiB'],
  'idle.0.cpu': ['CPU time per minute, no resources', 'ms'],
  'idle.100.cpu': ['CPU time per minute, 100 resources', 'ms'],
  'monitors.500.cpu': ['CPU time per minute, 500 resources', 'ms'],
  'addresses.spread': ['Failover of 50 addresses, from the first to the last', 'ms'],
  'addresses.cpu': ['CPU time of that failover', 'ms'],
  'addresses.memory': ['Memory that it takes', 'MiB'],
  'agents.start.holdfast:vip': ['CPU time of a new address with `vip`', 'ms'],
  'agents.start.heartbeat:IPaddr2': ['The same with `IPaddr2`', 'ms'],
  'agents.monitors.service': ['CPU time per minute of 8 monitors of `service`', 'ms'],
  'agents.monitors.Dummy': ['The same of `Dummy`', 'ms'],
  'status.cpu': ['CPU time of `holdfast status` and `crm_mon -1`', 'ms'],
};
const FAILOVERS = {
  'crash.follower': 'A follower',
  'crash.again': 'The same node again',
  'crash.leader': 'The leader',
  'subsecond.follower': '300 ms: a follower',
  'subsecond.leader': '300 ms: the leader',
};
const PHASES = ['detection', 'decision', 'fencing', 'start', 'reply', 'after detection'];

function median(values: readonly number[] = []): number {
  const sorted = values.toSorted((a, b) => a - b);
  const middle = (sorted.length - 1) / 2;
  return ((sorted[Math.floor(middle)] ?? Number.NaN) + (sorted[Math.ceil(middle)] ?? Number.NaN)) / 2;
}

function medianAndWorst(figures: Results[Product], name: string): string {
  const values = figures[name];
  if (!values) return '';
  const format = (value: number) => Math.round(value).toLocaleString('en-US');
  const worst = name.endsWith('.rate') ? Math.min(...values) : Math.max(...values);
  return [format(median(values)), values.length > 1 && `(${format(worst)})`, ROWS[name]?.[1]]
    .filter(Boolean)
    .join(' ');
}

function markdown(header: readonly string[], rows: readonly string[][]): string {
  const rule = header.map((_, at) => (at === 0 ? '---' : '---:'));
  return rows.length === 0
    ? ''
    : [header, rule, ...rows].map((cells) => `| ${cells.join(' | ')} |\n`).join('');
}

/** One column for each cluster. A cell counts trials. */
function faultTable(results: Results): string {
  const columns = (['holdfast', 'pacemaker'] as const).flatMap((product) =>
    Object.keys(SETUPS[product]).map((setup) => ({ product, setup })),
  );
  const rows = [...Object.keys(FAULTS), LOSS, BAD_LINK].map((fault) => {
    const cells = columns.map(({ product, setup }) => {
      const values = (figure: string) => results[product][`tolerance.${setup}.${fault}.${figure}`] ?? [];
      const sum = (figure: string) => values(figure).reduce((total, value) => total + value, 0);
      const trials = values('reset').length;
      const parts = [
        trials > 0 && `${sum('reset')} / ${sum('interrupted')} of ${trials}`,
        sum('stuck') > 0 && `${sum('stuck')} stuck`,
        sum('not run') > 0 && `${sum('not run')} not run`,
        fault === BAD_LINK && values('leases').length > 0 && `${sum('leases')} expired leases`,
      ];
      return parts.filter(Boolean).join(', ');
    });
    return [fault, ...cells];
  });
  const names = columns.map(
    ({ product, setup }) => `${product === 'holdfast' ? 'Holdfast' : 'Pacemaker'}, ${setup}`,
  );
  return markdown(
    ['trials with a reset / with an interruption', ...names],
    rows.filter((cells) => cells.slice(1).some(Boolean)),
  );
}

/** Each of Holdfast's clusters beside Pacemaker's of the same size, which has a row for either of two nodes. */
function outageTable({ holdfast, pacemaker }: Results): string {
  const rows = Object.entries({ powerOff: 'Power loss', hang: 'Hang' }).flatMap(([fault, label]) =>
    Object.entries(SETUPS.holdfast).flatMap(([setup, { nodes }]) =>
      (nodes === 2 ? [', unprotected node', ', protected node'] : ['']).map((victim) => {
        const [ours, theirs] = [`tolerance.${setup}.${fault}`, `tolerance.${nodes} nodes${victim}.${fault}`];
        const ratio = median(holdfast[ours]) / median(pacemaker[theirs]);
        const cell = (side: Results[Product], name: string) =>
          [
            side[name] && `${medianAndWorst(side, name)} ms of ${side[name].length}`,
            side[`${name}.failed`] && `${side[`${name}.failed`]?.length} failed`,
          ]
            .filter(Boolean)
            .join(', ');
        const cells = [cell(holdfast, ours), cell(pacemaker, theirs), ratio ? ratio.toFixed(2) : ''];
        return [`${label}, ${setup}${victim}`, ...cells];
      }),
    ),
  );
  return markdown(
    ['outage', 'Holdfast', 'Pacemaker', 'ratio'],
    rows.filter((cells) => cells.slice(1).some(Boolean)),
  );
}

export function tables(results: Results): string {
  const { holdfast, pacemaker, keepalived } = results;
  const sides = [holdfast, pacemaker, keepalived];
  const names = new Set([ROWS, ...sides].flatMap(Object.keys));
  const comparison = [...names]
    .filter((name) => !name.startsWith('tolerance.'))
    .filter(
      (name) => sides.some((side) => name in side) && !PHASES.some((phase) => name.endsWith(`.${phase}`)),
    )
    .map((name) => {
      const ratio = median(holdfast[name]) / median(pacemaker[name] ?? keepalived[name]);
      const cells = sides.map((side) => medianAndWorst(side, name));
      return [ROWS[name]?.[0] ?? name, ...cells, Number.isFinite(ratio) ? ratio.toFixed(2) : ''];
    });
  const phases = Object.entries(FAILOVERS)
    .filter(([name]) => `${name}.detection` in holdfast)
    .map(([name, label]) => [label, ...PHASES.map((phase) => medianAndWorst(holdfast, `${name}.${phase}`))]);
  const header = ['measure', 'Holdfast', 'Pacemaker', 'keepalived', 'ratio'];
  const general = [markdown(header, comparison), markdown(['lost node', ...PHASES], phases)];
  return [faultTable(results), outageTable(results), ...general].filter(Boolean).join('\n');
}
