// @module-tag system

import { type PoolServer, readServer } from '@holdfast/pool';
import { describe, expect, test } from 'vitest';
import type { DesiredService } from '../../ocf/pool/balancer.ts';
import { changes, openConnections, readTable, tableText, wantedTable } from '../../ocf/pool/ipvs-rules.ts';
import { desiredService as wanted } from '../desired-service.ts';

const server = (place: string) => readServer(place) as PoolServer;
const text = (more?: Partial<DesiredService>) => tableText(wantedTable(wanted(more)));
const scheduled = (scheduler: string) => ({ forwarding: 'nat' as const, scheduler, syncId: 1 });

describe('the generated ipvsadm table', () => {
  test('has a service for each port, and each server with its weight', () => {
    expect(text({ ports: [80, 443] })).toBe(
      [
        '-A -t 10.0.0.100:80 -s wrr',
        '-a -t 10.0.0.100:80 -r 10.0.0.2:8000 -m -w 3',
        '-a -t 10.0.0.100:80 -r 10.0.0.3:80 -m -w 1',
        '-a -t 10.0.0.100:80 -r 10.0.0.4:80 -m -w 0',
        '-A -t 10.0.0.100:443 -s wrr',
        '-a -t 10.0.0.100:443 -r 10.0.0.2:8000 -m -w 3',
        '-a -t 10.0.0.100:443 -r 10.0.0.3:443 -m -w 1',
        '-a -t 10.0.0.100:443 -r 10.0.0.4:443 -m -w 0',
        '',
      ].join('\n'),
    );
  });

  test.each<[Partial<DesiredService>, string, string]>([
    [{ method: 'least-connections', stickyMs: 300_000 }, '-s wlc -p 300', '10.0.0.2:8000 -m'],
    [{ ipvs: { forwarding: 'direct', syncId: 1 } }, '-s wrr', '10.0.0.2:80 -g'],
    [{ method: 'source-hash' }, '-s sh -b sh-fallback', '10.0.0.2:8000 -m'],
    [{ method: 'flow-hash', stickyMs: 60_000 }, '-s sh -p 60 -b sh-fallback,sh-port', '10.0.0.2:8000 -m'],
    [{ ipvs: scheduled('sh') }, '-s sh -b sh-fallback', '10.0.0.2:8000 -m'],
    [{ ipvs: scheduled('mh') }, '-s mh -b mh-fallback', '10.0.0.2:8000 -m'],
    [{ method: 'flow-hash', ipvs: scheduled('mh') }, '-s mh -b mh-fallback,mh-port', '10.0.0.2:8000 -m'],
    [{ method: 'flow-hash', ipvs: scheduled('rr') }, '-s rr', '10.0.0.2:8000 -m'],
    [{ ipvs: { forwarding: 'tunnel', scheduler: 'lc', syncId: 1 } }, '-s lc', '10.0.0.2:80 -i'],
  ])('reflects the options %o', (more, options, first) => {
    const [service, line] = text(more).split('\n');
    expect(service).toBe(`-A -t 10.0.0.100:80 ${options}`);
    expect(line).toContain(` -r ${first} -w 3`);
  });
});

test('addresses are normalized to the form that ipvsadm prints', () => {
  const six = {
    address: 'FD00:0::100',
    shares: [{ server: server('[fd00:0:0::1]:80'), parts: 1 }],
    resting: [],
  };
  expect(text(six)).toBe('-A -t [fd00::100]:80 -s wrr\n-a -t [fd00::100]:80 -r [fd00::1]:80 -m -w 1\n');
});

describe('an existing IPVS table', () => {
  /** The kernel prints no forwarding method for a server on the director's own address. */
  const present = readTable(`-A -t 10.0.0.100:80 -s wrr
-a -t 10.0.0.100:80 -r 10.0.0.2:8000 -m -w 3
-a -t 10.0.0.100:80 -r 10.0.0.3:80  -w 2
-a -t 10.0.0.100:80 -r 10.0.0.9:80 -m -w 1
-A -t 10.0.0.200:80 -s rr
`);

  test('is changed only where it differs, and unrelated services are kept', () => {
    expect(changes(present, wantedTable(wanted()), () => false)).toEqual([
      '-e -t 10.0.0.100:80 -r 10.0.0.3:80 -m -w 1',
      '-a -t 10.0.0.100:80 -r 10.0.0.4:80 -m -w 0',
      '-e -t 10.0.0.100:80 -r 10.0.0.9:80 -m -w 0',
    ]);
  });

  test('gets the fallback flag if its hash scheduler lacks it', () => {
    const table = wantedTable(wanted({ method: 'flow-hash' }));
    const old = readTable(tableText(table).replace('sh-fallback,', ''));
    expect(changes(old, table, () => false)).toEqual(['-E -t 10.0.0.100:80 -s sh -b sh-fallback,sh-port']);
    expect(changes(readTable(tableText(table)), table, () => false)).toEqual([]);
  });

  test('loses a failed UDP server at once, but keeps the healthy servers that get no new flows', () => {
    const before = wantedTable(wanted({ protocol: 'udp' }));
    const shares = [{ server: server('10.0.0.9'), parts: 1 }];
    const after = wantedTable(wanted({ protocol: 'udp', shares, displaced: [server('10.0.0.3')] }));
    expect(changes(before, after, () => false)).toEqual([
      '-a -u 10.0.0.100:80 -r 10.0.0.9:80 -m -w 1',
      '-e -u 10.0.0.100:80 -r 10.0.0.3:80 -m -w 0',
      '-d -u 10.0.0.100:80 -r 10.0.0.2:8000',
    ]);
  });

  test('keeps a removed server until its last connection has closed', () => {
    const list = (active: number) =>
      openConnections(`IP Virtual Server version 1.2.1 (size=4096)
Prot LocalAddress:Port Scheduler Flags
  -> RemoteAddress:Port           Forward Weight ActiveConn InActConn
TCP  10.0.0.100:80 wrr
  -> 10.0.0.9:80                  Masq    0      ${active}          7
`);
    const last = (active: number) =>
      changes(present, wantedTable(wanted()), (each) => !list(active).get(each)).at(-1);
    expect(last(2)).toBe('-e -t 10.0.0.100:80 -r 10.0.0.9:80 -m -w 0');
    expect(last(0)).toBe('-d -t 10.0.0.100:80 -r 10.0.0.9:80');
  });
});
