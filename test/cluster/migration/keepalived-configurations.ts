/** The `global_defs` of a keepalived process. The configurations that use one of them share a file. */
export const GLOBALS = {
  plain: '',
  user: 'global_defs {\n@m1 script_user daemon nogroup\n@m2 script_user nobody\nenable_script_security\n}\n',
} as const;

/** A configuration that runs under both keepalived and Holdfast. */
export interface Configuration {
  readonly name: string;
  readonly globals: keyof typeof GLOBALS;
  /** The text for both hosts. A line that starts with `@m1` or `@m2` is only in the file of that host. */
  readonly text: string;
  /** An address that shows which host is the master. */
  readonly address: string;
  /** The master after the start, after the failures on m1, and after their recovery. Then m1 is lost. */
  readonly masters: readonly string[];
}

const MOVES = ['m1', 'm2', 'm1'];
const STAYS = ['m1', 'm1', 'm1'];
const NO_RETURN = ['m1', 'm2', 'm2'];

/** Formats a block. ` | ` separates lines. */
const block = (head: string, lines: string) => `${head} {\n${lines.split(' | ').join('\n')}\n}\n`;

/** The long timeout keeps a loaded host from failing a check. */
const script = (name: string, lines: string) =>
  block(`vrrp_script ${name}`, `interval 2 | timeout 30 | ${lines}`);

/** Returns the lines that run `/srv/check` with the given exit codes per phase on m1, and with others on m2. */
const check = (name: string, m1: string, m2 = '0 0 0') =>
  `@m1 script "/srv/check ${name} ${m1}" | @m2 script "/srv/check ${name} ${m2}"`;

function instance(name: string, id: number, lines: string, address = `10.77.2.${id}/24`): string {
  const common = `virtual_router_id ${id} | advert_int 2 | @m1 priority 150 | @m2 priority 100`;
  const nic = lines.includes('interface eth') ? '' : 'interface eth2 | ';
  return block(`vrrp_instance ${name}`, `${nic}${common} | ${block('virtual_ipaddress', address)}${lines}`);
}

const WELL = block('track_script', 'well');
const notifications = (name: string) =>
  ['notify', 'notify_master', 'notify_backup', 'notify_fault']
    .map((keyword) => `${keyword} "/srv/notify ${name}-${keyword === 'notify' ? 'any' : `state ${keyword}`}"`)
    .join(' | ');

function single(
  name: string,
  id: number,
  masters: readonly string[],
  lines: string,
  more: { before?: string; addresses?: string; globals?: keyof typeof GLOBALS } = {},
): Configuration {
  const { before = '', addresses = `10.77.2.${id}/24`, globals = 'plain' } = more;
  const address = addresses.split(/[/ ]/)[0] ?? '';
  return { name, globals, text: before + instance(name, id, lines, addresses), address, masters };
}

/**
 * In the second phase, m1 loses the process `shop-app` and the link `up1`, and its files /srv/flag and /srv/level
 * contain 1 instead of 0. Only m2 has the user `keepalived_script`.
 */
export const CONFIGURATIONS: readonly Configuration[] = [
  single('own-scripts', 101, MOVES, `@m1 state MASTER | preempt | accept | ${WELL}${notifications('own')}`, {
    before: script('well', check('well', '0 1 0')),
  }),
  single('pgrep', 102, MOVES, block('track_script', 'app'), {
    before: script('app', 'script "/usr/bin/pgrep -f shop-app"'),
  }),
  single(
    'quoting',
    103,
    STAYS,
    `${block('track_script', 'quoted')}@m1 notify_master "/srv/notify lead 'a b' $HOME ; \\"c d\\"" nobody daemon | ` +
      '@m1 notify_backup "/srv/notify follow m2" daemon | @m2 notify_backup "/srv/notify follow m1"',
    {
      before: script(
        'quoted',
        `script "/srv/check quoted 0 0 0 http://h/?a=1&b=2 'x y' > * \\x41 '' $(id)" | ` +
          '@m1 user nobody daemon | @m2 user daemon',
      ),
    },
  ),
  single(
    'weights',
    104,
    MOVES,
    `${block('track_script', 'light | @m2 well weight 7')}notify "/srv/notify weights"`,
    {
      before: script('light', `${check('light', '0 1 0')} | weight -200`),
    },
  ),
  single(
    'reversed',
    105,
    MOVES,
    block('track_script', '@m1 well weight -9 noreverse | @m1 busy | light weight -3 reverse'),
    {
      before: script('busy', 'script "/srv/check busy 1 0 1" | weight 60 reverse'),
    },
  ),
  single('fall', 106, STAYS, block('track_script', 'flaky'), {
    before: block('vrrp_script flaky', `${check('flaky', '0 110 0')} | timeout 30 | fall 3`),
  }),
  single('rise', 107, NO_RETURN, block('track_script', 'slow'), {
    before: block('vrrp_script slow', `${check('slow', '0 1 001')} | timeout 30 | rise 3 | fall 2`),
  }),
  single('timeout', 108, MOVES, block('track_script', 'hangs'), {
    before: block('vrrp_script hangs', `${check('hangs', '0 h 0')} | interval 3 | timeout 5`),
  }),
  single('no-failback', 109, NO_RETURN, `state BACKUP | nopreempt | ${WELL}`),
  single(
    'interfaces',
    110,
    MOVES,
    `${block('track_interface', '@m1 up1 | @m2 up2')}notify "/srv/notify interfaces"`,
  ),
  single('address-link', 121, MOVES, 'notify "/srv/notify address-link"', {
    addresses: '10.77.2.121/24 | @m1 10.85.0.1/24 dev up1 | @m2 10.85.0.1/24 dev up2',
  }),
  single('interface-weight', 111, MOVES, block('track_interface', '@m1 up1 weight -70')),
  single('files', 112, MOVES, `${block('track_file', 'flag')}notify "/srv/notify files"`, {
    before: block('track_file flag', 'file /srv/flag | weight 0'),
  }),
  single(
    'file-weight',
    113,
    MOVES,
    `${block('track_file', 'level weight -80')}notify "/srv/notify file-weight"`,
    {
      before: block('track_file level', 'file "/srv/level"'),
    },
  ),
  single(
    'address-options',
    114,
    MOVES,
    WELL + block('virtual_ipaddress_excluded', '@m2 10.84.0.1/24 dev eth1'),
    {
      addresses:
        '10.77.2.114/24 brd + | @m1 10.81.0.1/24 label eth2:1 noprefixroute | ' +
        '@m2 10.81.0.1/25 dev eth1 label eth1:b | ' +
        '10.82.0.1/24 brd 10.82.0.7 scope link',
    },
  ),
  single('ipv6', 115, STAYS, '', { addresses: 'fd00:2::115 | fd00:3::1/64 preferred_lft forever' }),
  single(
    'routes',
    116,
    MOVES,
    WELL +
      block(
        'virtual_routes',
        'default via 10.77.2.254 dev eth2 metric 500 | src 10.77.2.116 to 192.0.2.0/24 gw 10.77.2.254 | ' +
          '198.18.1.0/24 via 10.77.2.253 or 10.77.2.254 | 198.18.2.0/24 dev eth1 | ' +
          '198.18.3.0/24 dev eth1 scope link | ' +
          '198.18.4.0/24 nexthop via 10.77.2.253 weight 2 nexthop via 10.77.2.254 weight 3 | ' +
          'blackhole 198.18.5.0/24 | unreachable 198.18.6.0/24 | prohibit 198.18.7.0/24 | ' +
          '@m1 198.18.8.0/24 via 10.77.2.253 mtu 1400 | @m2 198.18.8.0/24 via 10.99.0.1 dev eth2 onlink | ' +
          '0.0.0.0/0 via 10.77.2.253 table 100 | default via fd00:2::fe',
      ) +
      block(
        'virtual_rules',
        'from 10.77.2.116 table 100 preference 70 | @m2 to 198.18.9.0/24 fwmark 5 iif eth1 table 100 priority 71',
      ),
  ),
  {
    name: 'sync-group',
    globals: 'plain',
    address: '10.77.2.117',
    masters: MOVES,
    text:
      block(
        'vrrp_sync_group pair',
        block('group', 'inside | outside') +
          block('track_interface', '@m2 up2') +
          WELL +
          notifications('pair'),
      ) +
      instance('inside', 117, 'notify "/srv/notify inside"') +
      instance('outside', 118, 'interface eth1', '10.77.1.118/24'),
  },
  {
    name: 'sync-group-weight',
    globals: 'plain',
    address: '10.77.2.120',
    masters: MOVES,
    text:
      block('vrrp_sync_group weighted', block('group', 'member') + block('track_script', 'well weight -70')) +
      instance('member', 120, `${block('track_script', 'light')}notify "/srv/notify member"`),
  },
  single(
    'script-user',
    119,
    STAYS,
    `${block('track_script', 'default-user | unsafe | missing')}notify /srv/notify`,
    {
      globals: 'user',
      before:
        script('default-user', 'script "/srv/check default-user 0 0 0"') +
        script('unsafe', 'script "/srv/writable unsafe 1 1 1" | user root') +
        script('missing', 'script /srv/missing'),
    },
  ),
];

/** Returns the file of one host for one keepalived process. */
export function fileOf(globals: keyof typeof GLOBALS, host: string): string {
  const texts = CONFIGURATIONS.filter((each) => each.globals === globals).map(({ text }) => text);
  const lines = [GLOBALS[globals], ...texts].join('').split('\n');
  return lines
    .flatMap((line) =>
      line.startsWith('@') && !line.startsWith(`@${host} `) ? [] : line.replace(/^@\S+ /, ''),
    )
    .join('\n');
}
