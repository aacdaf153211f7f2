import { printConfiguration } from '@holdfast/formats';
import { formatImportNotes, importKeepalived } from '@holdfast/importers';
import { type Guarantee, validateConfiguration } from '@holdfast/model';
import { describe, expect, test } from 'vitest';
import { BALANCERS } from './balancers.ts';
import { SAMPLES } from './configurations.ts';

function imported(
  hosts: Readonly<Record<string, string>>,
  scripts: Readonly<Record<string, string>> = {},
  guarantee?: Guarantee,
) {
  const files = Object.entries(hosts).map(([name, text]) => ({
    name,
    main: { name, text },
    readScript: (path: string) => scripts[path],
  }));
  const { configuration, notes } = importKeepalived(files, guarantee);
  expect(validateConfiguration(configuration, { nodes: Object.keys(hosts) }).errors).toEqual([]);
  const text = printConfiguration(configuration).replace(/ \\\n\s*/g, ' ');
  return { configuration, text, report: formatImportNotes(notes) };
}

const instance = (more = '') =>
  `vrrp_instance V {\n interface eth0\n virtual_ipaddress {\n 10.0.0.9\n }\n ${more}\n}\n`;
const tracking = (command: string) =>
  `vrrp_script c {\n script "${command}"\n weight 2\n}\n${instance('track_script {\n c\n }')}`;
const virtual = (...servers: string[]) =>
  `${instance()}virtual_server 10.0.0.9 3306 {\n${servers.join('')}}\n`;
const real = (at: number, more = '', check = 'TCP_CHECK {\n }') =>
  ` real_server 10.0.0.${at} 3306 {\n ${more}\n ${check}\n }\n`;

test.each([...SAMPLES, ...BALANCERS])('every resource gets the guarantee: $title', ({ hosts }) => {
  const { configuration, text } = imported(hosts, {}, 'availability');
  const chosen = text.match(/^(primitive|group|clone) .* guarantee=availability/gm) ?? [];
  expect(chosen).toHaveLength(configuration.resources.length);
  expect(text).not.toMatch(/clone-max|globally-unique|meta .*notify=/);
});

test('without the guarantee, the report begins with the consequence', () => {
  const { text, report } = imported({ n1: instance() });
  expect(text).not.toContain('guarantee');
  expect(report[0]).toMatch(/stay down until a person confirms.*--guarantee availability/);
});

describe('a check that stops keepalived', () => {
  test.each([
    'killall keepalived',
    '/usr/bin/killall -9 keepalived',
    'sudo pkill -f keepalived # give up',
    'systemctl stop keepalived.service',
    'service keepalived stop >/dev/null 2>&1',
    '/etc/init.d/keepalived stop',
    'kill -TERM $(cat /run/keepalived/keepalived.pid)',
    'kill `pidof keepalived`',
  ])('with "%s" is intercepted', (stop) => {
    const log = 'echo "stopping keepalived" >> /var/log/keepalived.log';
    const script = `#!/bin/bash\n# For keepalived\nif ! pidof nginx; then ${log}; ${stop}\nfi\n`;
    const { text, report } = imported({ n1: tracking('/etc/c.sh') }, { '/etc/c.sh': script });
    expect(text).toContain('stops_keepalived=true');
    expect(report[1]).toContain('the node gives up the virtual IPs');
  });

  test.each(["/bin/sh -c 'pidof nginx || pkill keepalived'", 'bash /etc/c.sh'])(
    'is found in %s',
    (command) => {
      const { text } = imported({ n1: tracking(command) }, { '/etc/c.sh': 'pkill keepalived' });
      expect(text).toContain('stops_keepalived=true');
    },
  );

  test.each([
    ['an unreadable script', undefined, 'cannot be read'],
    ['a pipeline', 'x=1\nps ax | grep keepalived | cut -c-6 | xargs kill', 'line 2 of /etc/c.sh refers'],
    ['a condition', '[ -e /run/keepalived.pid ] && pkill keepalived', 'refers to keepalived'],
    ['another language', '#!/usr/bin/python3\nos.system("pkill keepalived")', 'refers to keepalived'],
    ['a second script', 'pidof nginx || /etc/stop.sh', '/etc/stop.sh stops keepalived'],
    ['a signal that does not stop it', 'killall -0 keepalived', 'refers to keepalived'],
  ])('in %s is reported first', (_, script, reason) => {
    const scripts = { '/etc/stop.sh': 'pkill keepalived', ...(script && { '/etc/c.sh': script }) };
    const { report } = imported({ n1: tracking('/etc/c.sh') }, scripts);
    expect(report[1]).toContain(reason);
    expect(report[1]).toContain('stay with a failed service');
  });

  test('is not suspected in other scripts, but in notify scripts', () => {
    const scripts = { '/etc/c.sh': 'kill $(cat /etc/keepalived/web.pid)', '/etc/n.sh': 'pkill keepalived' };
    for (const command of ['/etc/c.sh', '/usr/bin/killall -0 nginx'])
      expect(imported({ n1: tracking(command) }, scripts).report.join('\n')).toMatch(/^kept .* script \//m);
    expect(imported({ n1: instance('notify_fault /etc/n.sh') }, scripts).report[1]).toContain(
      'failed service',
    );
  });
});

describe('real servers', () => {
  const scripts = { '/etc/down.sh': 'pkill keepalived' };

  test.each(['notify_down /etc/down.sh', 'notify_down /etc/unreadable.sh', ''])(
    'of two masters with "%s" stay on their own nodes, and the address follows them',
    (line) => {
      const { text, report } = imported({ n1: virtual(real(1, line)), n2: virtual(real(2, line)) }, scripts);
      expect(text.match(/servers="[^"]*"/g)?.sort()).toEqual([
        'servers="10.0.0.1:3306"',
        'servers="10.0.0.2:3306"',
      ]);
      expect(text).toMatch(/#uname eq n2 servers="10.0.0.2:3306"/);
      expect(text).toMatch(/#uname eq n2 command="[^"]*<\/dev\/tcp\/10.0.0.2\/3306/);
      expect(text).toContain('track="interface eth0; script check-server-10.0.0.9-3306"');
      expect(report[1]).toContain('n1 gives up the virtual IPs while the check of 10.0.0.1 fails');
    },
  );

  test('that all nodes share do not move the address', () => {
    const text = virtual(real(1));
    expect(imported({ n1: text, n2: text }).text).not.toContain('track-script');
  });

  test('whose check cannot be followed are reported first', () => {
    const text = virtual(real(1, 'notify_down /etc/down.sh', 'DNS_CHECK {\n }'));
    expect(imported({ n1: text }, scripts).report[1]).toMatch(/^dropped .*stay with a failed service/);
  });
});
