import { printConfiguration, readConfiguration } from '@holdfast/formats';
import { formatImportNotes, type ImportResult, importKeepalived } from '@holdfast/importers';
import { parseAddressList, primitivesOf, validateConfiguration } from '@holdfast/model';
import { poolProblem } from '@holdfast/pool';
import { describe, expect, test } from 'vitest';
import { BALANCERS } from './balancers.ts';
import { SAMPLES } from './configurations.ts';

function imported(
  hosts: Readonly<Record<string, string>>,
  files: Readonly<Record<string, string>> = {},
): ImportResult {
  return importKeepalived(
    Object.entries(hosts).map(([name, text]) => ({
      name,
      main: { name: `${name}/keepalived.conf`, text },
      include: (pattern) =>
        Object.entries(files)
          .filter(([path]) =>
            pattern.endsWith('*') ? path.startsWith(pattern.slice(0, -1)) : path === pattern,
          )
          .map(([path, included]) => ({ name: path, text: included })),
    })),
  );
}

test('there are 13 VRRP samples and 12 load balancer samples', () => {
  expect([SAMPLES.length, BALANCERS.length]).toEqual([13, 12]);
});

test.each([...SAMPLES, ...BALANCERS])('$title', ({ hosts, says, tells = [] }) => {
  const { configuration, notes } = imported(hosts);
  const text = printConfiguration(configuration);
  for (const each of says) {
    if (typeof each === 'string')
      expect(text.replace(/ \\\n\s*/g, ' ')).toContain(each.replace(/ \\\n$/, ' op'));
    else expect(text.replace(/ \\\n\s*/g, ' ')).toMatch(each);
  }
  const list = notes.map(({ outcome, subject }) => `${outcome} ${subject}`);
  for (const each of tells) expect(list).toContain(each);
  expect(validateConfiguration(configuration, { nodes: Object.keys(hosts) }).errors).toEqual([]);
  for (const { type, params } of configuration.resources.flatMap(primitivesOf)) {
    const value = (wanted: string) =>
      params.flatMap(({ pairs }) => pairs).find(({ name }) => name === wanted)?.value;
    if (type === 'addresses') expect(parseAddressList(value('addresses') ?? '')).toBeInstanceOf(Array);
    if (type === 'pool') expect(poolProblem(value)).toBe(undefined);
  }
  expect(printConfiguration(readConfiguration(text))).toBe(text);
  expect(formatImportNotes(notes).join('\n')).not.toContain('1111');
  // Every statement must have its own line in the import report, or be inside a block that has one.
  expect(notes.filter(({ reason }) => reason?.startsWith('unknown keyword'))).toEqual([]);
});

describe('configuration files', () => {
  test('includes are expanded in place, and positions refer to the included file', () => {
    const address = 'vrrp_instance V {\n interface eth0\n virtual_ipaddress {\n 10.0.0.1\n }\n}\n';
    const { configuration, notes } = imported(
      { n1: 'include conf.d/*\n' },
      { 'conf.d/a': '# none', 'conf.d/b': address },
    );
    expect(printConfiguration(configuration)).toContain('addresses="10.0.0.1/32');
    expect(notes.find(({ subject }) => subject === '10.0.0.1')).toMatchObject({ file: 'conf.d/b', line: 4 });
  });

  test.each([
    ['vrrp_instance V {\n<<<<<<< HEAD\n priority 1\n=======\n', 2, 'unresolved merge conflict'],
    ['vrrp_instance V {\n priority 1\n', 1, 'missing "}"'],
    ['}\n', 1, 'no block is open'],
    ['totem {\n version: 2\n}\n', 1, 'not a keepalived configuration'],
    ['include me\n', 1, 'circular include'],
    ['$A=${A}x\n\npriority ${A}\n', 3, 'recursive parameter definition'],
    ['vrrp_instance V {\n priority ${_ENV RANK}\n}\n', 2, 'environment of keepalived on n1'],
    ['~SEQ(A, 1, 0, 5) priority $A\n', 1, 'invalid sequence'],
    ['\n~SEQ(A, 1, 9999) ~SEQ(B, 1, 9999) ~SEQ(C, 1, 9999) priority $A\n', 2, 'more than 20000 lines'],
  ])('rejects %j and reports the line', (text, line, problem) => {
    const read = (): unknown => imported({ n1: text }, { me: 'include me\n' });
    expect(read).toThrow(problem);
    expect(read).toThrow(expect.objectContaining({ position: expect.objectContaining({ line }) }));
  });
});

test('a UDP service whose servers have different checks gets no check, since one could mark them down permanently', () => {
  const server = (at: number, check: string) => `real_server 10.0.0.${at} 514 {\n ${check}\n }\n`;
  const text = `virtual_server 10.0.0.1 514 {\n protocol UDP\n ${server(2, 'DNS_CHECK {\n }')}${server(3, 'PING_CHECK {\n }')}}\n`;
  const { configuration, notes } = imported({ lb1: text });
  expect(printConfiguration(configuration)).toContain('check=none');
  expect(formatImportNotes(notes).join('\n')).toContain(
    'different checks, but a pool supports only one: using no check',
  );
});

test('a block written on one line imports the same as on several, but keepalived would not read it so', () => {
  const text = `vrrp_script c {
  script "/bin/c weight 9"
  interval 2
  weight 5
}
vrrp_instance V {
  state MASTER
  interface eth0
  virtual_router_id 51
  priority 101
  authentication {
    auth_type PASS
    auth_pass 1111
  }
  virtual_ipaddress {
    10.0.0.1/24 dev eth1
  }
  track_script {
    c weight 7
  }
}
virtual_server 10.0.0.1 80 {
  delay_loop 3
  protocol TCP
  real_server 10.0.0.2 80 {
    weight 2
    HTTP_GET {
      url {
        path /health
        status_code 200
      }
      connect_timeout 2
    }
  }
}`;
  const lines = (each: string) => {
    const { configuration, notes } = imported({ n1: each });
    return [printConfiguration(configuration), notes.map(({ subject }) => subject)];
  };
  // Put each top-level block on a single line.
  const close = text.replace(/\n\s*/g, ' ').replace(/(vrrp_instance|virtual_server) /g, '\n$1 ');
  expect(lines(close)).toEqual(lines(text));
  expect(formatImportNotes(imported({ n1: close }).notes).join('\n')).toMatch(
    /changed .* interval 2: .*only the first statement/,
  );
});

test('converts fractional times and very high retry counts to values that a pool accepts', () => {
  const text = `virtual_server 10.0.0.1 80 {\n delay_loop 0.5\n protocol TCP\n real_server 10.0.0.2 80 {\n
    TCP_CHECK {\n connect_timeout 1.25\n retry 200\n }\n }\n}\n`;
  expect(printConfiguration(imported({ n1: text }).configuration)).toContain(
    'check_interval=500ms check_timeout=1250ms rise=1 fall=100',
  );
});

describe('hosts with differing configurations', () => {
  const instance = (name: string, id: number, ip: string) =>
    `vrrp_instance ${name} {\n interface eth0\n virtual_router_id ${id}\n virtual_ipaddress {\n ${ip}\n }\n}\n`;

  test('a virtual IP becomes one resource even if the hosts use different router ids', () => {
    const { configuration } = imported({
      n1: instance('V', 51, '10.0.0.1'),
      n2: instance('W', 52, '10.0.0.1/24'),
    });
    const text = printConfiguration(configuration);
    expect(text.match(/ocf:holdfast:addresses/g)).toHaveLength(1);
    expect(text).toContain('location V-on-n2 V 100: n2');
  });

  test('a virtual IP that only some hosts have is reported as restricted to them', () => {
    const { notes } = imported({ n1: instance('V', 51, '10.0.0.1'), n2: instance('W', 52, '10.0.0.2') });
    const lines = formatImportNotes(notes).join('\n');
    expect(lines).toContain('vrrp_instance V: converted to V, only on n1: no other file defines it');
  });

  test('a real server keeps the weight that each node gives it', () => {
    const service = (weight: number) =>
      `virtual_server 10.0.0.1 80 {\n protocol TCP\n real_server 10.0.0.2 80 {\n weight ${weight}\n }\n}\n`;
    const text = printConfiguration(imported({ n1: service(1), n2: service(2) }).configuration);
    expect(text).toMatch(/#uname eq n2 servers="10.0.0.2:80\*\d".* servers="10.0.0.2:80" /s);
  });
});

describe('fe80::1 on several interfaces', () => {
  const instance = (id: number, nic: string) =>
    `vrrp_instance V${id} {\n interface ${nic}\n virtual_router_id ${id}\n virtual_ipaddress {\n fe80::1/64\n }\n}\n`;
  const convert = (hosts: Readonly<Record<string, string>>) => {
    const { configuration, notes } = imported(hosts);
    const dropped = notes.filter(({ subject, outcome }) => subject === 'fe80::1/64' && outcome === 'dropped');
    return [printConfiguration(configuration).match(/(?<=addresses=")[^"]*/g), dropped.length];
  };

  test('stays on each in a sync group, but only once on one interface', () => {
    const group = 'vrrp_sync_group G {\n group {\n V1\n V2\n V3\n }\n}\n';
    const text = group + instance(1, 'eth1') + instance(2, 'eth2') + instance(3, 'eth2');
    expect(convert({ n1: text, n2: text })).toEqual([['fe80::1/64 dev eth1; fe80::1/64 dev eth2'], 2]);
  });

  test('does not match the instances of different networks', () => {
    const hosts = { n1: instance(1, 'a') + instance(2, 'b'), n2: instance(2, 'a') + instance(1, 'b') };
    expect(convert(hosts)).toEqual([['a', 'b', 'b', 'a'].map((nic) => `fe80::1/64 dev ${nic}`), 0]);
  });
});

test('the keywords of keepalived 2.4 are reported, without their secrets', () => {
  const { notes } = imported({
    n1: `global_defs {\n vrrp_delay_after_boot 30\n router_id \${_ENV HOST}\n}
vrrp_instance V {
  interface eth0
  authentication { auth_pass \${_ENV PASSWORD} }
  auth_hmac {\n key 1 hex:c0ffee\n key 2 \${_ENV KEY}\n active_key 1
    anti_replay time\n time_window 5\n mode permissive\n }
  virtual_ipaddress {\n 10.0.0.1\n }
}`,
  });
  const report = formatImportNotes(notes).join('\n');
  expect(report).toMatch(/^changed .* auth_hmac: links are always encrypted/m);
  expect(report).toMatch(/^dropped .* vrrp_delay_after_boot 30: .*preempt_delay/m);
  expect(report).toMatch(/^kept .* 10\.0\.0\.1/m);
  expect(report).not.toMatch(/c0ffee|unknown keyword/);
});
