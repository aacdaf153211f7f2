import { compare, ObservedCluster, PAIR, web } from './observed-cluster.ts';

const monitored = (attribute: string) => new ObservedCluster(web(attribute), PAIR);

/** Returns the hosts that run a recurring monitor. */
function monitoring(cluster: ObservedCluster): string[] {
  cluster.calls.length = 0;
  cluster.run(3000);
  return [...new Set(cluster.callsOf('monitor').map(({ host }) => host))];
}

compare(
  (setting) => setting,
  [
    [
      'op interval takes effect',
      'interval=1s',
      (attribute) =>
        monitoring(new ObservedCluster(`primitive db ocf:test:Dummy op monitor timeout=5s ${attribute}`))
          .length,
      [0, 1],
    ],
    [
      'op timeout takes effect',
      'timeout=7s',
      (attribute) => monitored(attribute).callsOf('monitor').at(-1)?.timeoutMs,
      [20_000, 7000],
    ],
    [
      'op enabled takes effect',
      'enabled=false',
      (attribute) => monitoring(monitored(attribute)),
      [['n1'], []],
    ],
    [
      'op role takes effect',
      'role=Stopped',
      (attribute) => monitoring(monitored(attribute)),
      [['n1'], ['n2']],
    ],
    [
      'op on-fail takes effect',
      'on-fail=stop',
      (attribute) => monitored(attribute).crash('n1', 'web').placeOf('web'),
      ['n1', ''],
    ],
  ],
);
