// @module-tag soak

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { inspect } from 'node:util';
import { createContext, Script } from 'node:vm';
import { deflateRawSync } from 'node:zlib';
import { splitLine, translateCrm, translatePcs } from '@holdfast/crmsh-pcs';
import { arpRequest, arpSender } from '@holdfast/executor/host';
import { decodeText, parseAgentMetadata, parseCib, readConfiguration } from '@holdfast/formats';
import { importKeepalived } from '@holdfast/importers';
import * as model from '@holdfast/model';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { DatagramOpener, DatagramSealer } from '../../../packages/adapters/transport/src/datagram-cipher.ts';
import { readConditions } from '../../../packages/compat/crmsh-pcs/src/pcs/pcs-rule.ts';
import { parseCorosync } from '../../../packages/compat/importers/src/corosync/parse-corosync.ts';
import { readSbd } from '../../../packages/compat/importers/src/pacemaker/import-sbd.ts';
import { readTime } from '../../../packages/libraries/admin/src/history/read-time.ts';
import { parseHealthCheck } from '../../../packages/monitoring/health-checks/src/health-check-query.ts';
import { decodeGossip } from '../../../packages/programs/daemon/src/lifecycle/gossip-codec.ts';
import { parseCalendarDuration } from '../../../packages/shared/model/src/rules/calendar-duration.ts';
import { parseTime } from '../../../packages/shared/model/src/rules/parse-time.ts';
import { encodeFrame, FrameDecoder } from '../../../packages/shared/protocol/src/framing.ts';
import { decodeEnvelope } from '../../../packages/shared/protocol/src/peer/envelope-codec.ts';
import { PatternError } from '../../../packages/shared/text/src/pattern/pattern-error.ts';
import { compileProgram } from '../../../packages/shared/text/src/pattern/program.ts';
import { parsePattern } from '../../../packages/shared/text/src/pattern/syntax.ts';
import { decodeRequest, RECORD_BYTES } from '../../../resource-agents/ocf/dlm/plock-record.ts';
import * as mariadb from '../../../resource-agents/ocf/mariadb/gtid.ts';
import * as mysql from '../../../resource-agents/ocf/mysql/gtid-set.ts';
import { udpFlowOf } from '../../../resource-agents/ocf/pool/conntrack-netlink.ts';
import { readTable } from '../../../resource-agents/ocf/pool/ipvs-rules.ts';
import { endOfWal } from '../../../resource-agents/ocf/postgres/wal-position.ts';
import { parseTracks } from '../../../resource-agents/ocf/tracker/tracks.ts';
import { attributesIn, messagesIn } from '../../../resource-agents/shared/network/netlink.ts';
import { ROOT } from '../../harness/paths.ts';
import { scaled } from '../../harness/timing.ts';
import { mutatedBytes, mutatedText } from './mutations.ts';
import { SEED } from './odd-text.ts';

const RUNS = 1000;
const TIME_LIMIT_MS = scaled(5000);
/** How much one input may raise the peak memory of the process. */
const MEMORY_LIMIT_KIB = 256 * 1024;

/** A documented error: the code of a `HoldfastError`, a class, or the message of a plain `Error`. */
type Refusal = string | typeof PatternError | RegExp;

interface Target {
  readonly valid: readonly (() => unknown)[];
  readonly mutated: fc.Arbitrary<{ readonly input: unknown; readonly run: () => unknown }>;
  readonly refusals: readonly Refusal[];
}

function targetOf<Valid extends Input | Uint8Array, Input>(mutate: (valid: Valid) => fc.Arbitrary<Input>) {
  return (samples: readonly Valid[], parse: (input: Input) => unknown, ...refusals: Refusal[]): Target => ({
    valid: samples.map((each) => () => parse(each as Input)),
    mutated: fc.oneof(...samples.map(mutate)).map((input) => ({ input, run: () => parse(input) })),
    refusals,
  });
}
const text = targetOf<string, string>(mutatedText);
const bytes = targetOf<Buffer, Buffer>(mutatedBytes);

const file = (path: string) => readFileSync(join(ROOT, path), 'utf8');
const hex = (digits: string) => Buffer.from(digits.replaceAll(' ', ''), 'hex');

const COROSYNC = `totem {\n version: 2\n cluster_name: c\n interface {\n linknumber: 0\n }\n}
# members\nnodelist {\n node {\n ring0_addr: 192.0.2.1\n nodeid: 1\n }\n}\nquorum {\n two_node: 1\n}\n`;
const KEEPALIVED = `$NIC=eth0\nglobal_defs {\n router_id a\n}
vrrp_script check {\n script "/bin/true -x"\n interval 2\n weight -20\n}
vrrp_instance one {\n interface \${NIC}\n virtual_router_id 51\n @a priority 100\n advert_int 1
 virtual_ipaddress {\n 192.0.2.9/24 dev eth0\n fd00:0:0:1:2:3::9/64\n }
 virtual_routes {\n 198.51.100.0/24 via 192.0.2.1\n }\n track_script {\n check\n }\n}
virtual_server 192.0.2.9 80 {\n lb_algo rr\n lb_kind NAT\n protocol TCP
 real_server 192.0.2.20 80 {\n weight 1\n TCP_CHECK {\n connect_timeout 3\n }\n }\n}\n`;
const RULES = `primitive a ocf:heartbeat:Dummy params rule #uname eq n1 x="1 2" op monitor interval=10s
location l a rule -inf: not_defined p or p number:lte 0 rule 5: date spec hours=9-16 and date lt 2030-01-01
colocation c inf: ( a b ) [ c d:Promoted ]\norder o Mandatory: a:start b\nfencing_topology n1: f,g h`;
const METADATA = `<?xml version="1.0"?><!DOCTYPE resource-agent SYSTEM "ra-api-1.dtd"><resource-agent name="a">
<parameters><parameter name="p" required="1"><longdesc lang="en"><![CDATA[x]]>&amp;&#65;</longdesc>
<content type="integer" default="1"/></parameter></parameters>
<actions><action name="monitor" timeout="20s" interval="10s"/></actions></resource-agent>`;
const ENVELOPE = '{"cluster":"c","incarnation":1,"life":"l","parts":[]}';
/** One message of a dump: a UDP flow from 192.0.2.1:1024 to 192.0.2.9:53, which 192.0.2.20 answers. */
const CONNTRACK = hex(
  '7c000000 00010200 00000000 00000000 02000000' +
    '34000180 14000180 08000100 c0000201 08000200 c0000209' +
    '1c000280 05000100 11000000 06000200 04000000 06000300 00350000' +
    '34000280 14000180 08000100 c0000214 08000200 c0000201' +
    '1c000280 05000100 11000000 06000200 00350000 06000300 04000000',
);
const UUID = '3e11fa47-71ca-11e1-9e33-c80aa9429562';
const sealer = new DatagramSealer();
const { offer } = sealer;

function flowsIn(datagram: Buffer): unknown[] {
  return [...messagesIn(datagram)].map(({ payload }) => udpFlowOf(attributesIn(payload.subarray(4)), 4));
}

const TARGETS: Readonly<Record<string, Target>> = {
  'crm syntax': text(
    [RULES, file('examples/postgres/cluster.crm')],
    readConfiguration,
    'CONFIG_SYNTAX',
    'CONFIG_EXISTS',
    'CONFIG_INVALID',
    'CONFIG_TOO_LARGE',
    'NO_SUCH_OBJECT',
    'TEXT_ENCODING',
  ),
  'crm commands': text(
    ['resource move web n2 PT1H', '-F configure delete "a b"', 'node attribute n1 set rack 1'],
    (line) => translateCrm(splitLine(line)),
    'USAGE',
  ),
  'pcs commands': text(
    [
      'resource create a ocf:heartbeat:Dummy p=1 op monitor interval=10s meta priority=1 --group g',
      'constraint order set a b sequential=false set c setoptions kind=Optional',
      'constraint location a rule score=5 defined p',
      'resource move a n1 lifetime=PT1H',
    ],
    (line) => translatePcs(line.split(' ')),
    'USAGE',
  ),
  'pcs rules': text(
    [
      '(defined p or p lt integer 1) and date in_range 2030-01-01 to duration months=1 or date-spec hours=9-16',
    ],
    (rule) => readConditions([rule]),
    'USAGE',
  ),
  'a CIB': text(
    [file('test/conformance/agent-commands/rules.xml')],
    parseCib,
    'XML_SYNTAX',
    'XML_LIMIT',
    'CIB_INVALID',
  ),
  'agent metadata': text([METADATA], parseAgentMetadata),
  'text encodings': bytes(
    [
      Buffer.from('\ufeffnode ä\r\n', 'utf16le'),
      Buffer.from('<?xml version="1.0" encoding="ISO-8859-1"?><ä/>', 'latin1'),
    ],
    decodeText,
    'TEXT_ENCODING',
  ),
  'corosync.conf': text([COROSYNC], parseCorosync, 'CONFIG_SYNTAX'),
  'keepalived.conf': text(
    [KEEPALIVED],
    (content) => importKeepalived([{ name: 'a', main: { name: 'keepalived.conf', text: content } }]),
    'CONFIG_SYNTAX',
    'CONFIG_INVALID',
  ),
  'the settings of sbd': text(['SBD_DEVICE="/dev/a;/dev/b"\nSBD_WATCHDOG_TIMEOUT=5 # s\n'], (content) =>
    readSbd({ name: 'sbd', text: content }),
  ),
  'ISO 8601 times': text(['2030-01-31T12:30:00+02:00', '2005-W03-4 123000Z', '2005-032'], parseTime),
  'ISO 8601 durations': text(['P1Y2M3DT4H5M6S', 'P2W'], parseCalendarDuration),
  'CIB durations': text(['1500 ms', 'PT1M30S'], model.parseDurationMs),
  'times on the command line': text(
    ['yesterday 22:30', '2026-03-01 22:30', '2h'],
    (time) => readTime(time, 2e12),
    'USAGE',
  ),
  'regular expressions': text(
    ['^(a|b[[:digit:]x-z]+){1,3}\\w*?$'],
    (pattern) => compileProgram(parsePattern(pattern)),
    PatternError,
  ),
  'address lists': text(
    ['192.0.2.9/24 dev eth0 label eth0:a brd +; fd00::9/64 preferred_lft 0'],
    model.parseAddressList,
  ),
  'health check paths': text(['/db/replica?lag=16MB'], parseHealthCheck),
  tracks: text(['script a weight -20 reverse; interface eth0'], parseTracks),
  'IPVS tables': text(['-A -t 192.0.2.9:80 -s rr\n-a -t 192.0.2.9:80 -r [fd00::2]:80 -m -w 1\n'], readTable),
  'GTIDs of MariaDB': text(['0-1-5,0-1000001-9,1-2-3'], (gtids) => [
    mariadb.positionOf(gtids, gtids),
    mariadb.countBehind('0-1-1', gtids),
  ]),
  'GTID sets of MySQL': text([`${UUID}:1-5:7:tag:1-2,\n${UUID}:9`], (set) => [
    mysql.positionOf(set, UUID),
    mysql.countMissing(set, [`${UUID}:2`]),
  ]),
  'errors of pg_waldump': text(
    [
      'error in WAL record at 0/3000060: invalid record length at 0/3000098: wanted 24',
      'could not find file "000000010000000000000003"',
    ],
    (output) => endOfWal(output, 1n << 24n),
  ),
  frames: bytes(
    [Buffer.concat([encodeFrame(hex('0102')), encodeFrame(hex('03'))])],
    (stream) => new FrameDecoder().push(stream),
    'FRAME_TOO_LARGE',
  ),
  envelopes: text(
    [ENVELOPE],
    (json) => decodeEnvelope(Buffer.from(json), 'c'),
    'FRAME_MALFORMED',
    'WRONG_CLUSTER',
  ),
  'messages in an envelope': text(['null'], (kind) =>
    expect(() =>
      decodeEnvelope(Buffer.from(ENVELOPE.replace('[]', () => `[{"kind":${kind}}]`)), 'c'),
    ).toThrow(model.HoldfastError),
  ),
  gossip: bytes([Buffer.concat([hex('00'), deflateRawSync(ENVELOPE)])], decodeGossip, 'FRAME_MALFORMED'),
  datagrams: bytes([sealer.seal(hex('010203'))], (datagram) => new DatagramOpener(offer).open(datagram)),
  'ARP packets': bytes(
    [arpRequest({ address: '192.0.2.1', hardware: hex('020000000001') }, '192.0.2.9')],
    (packet) => arpSender(packet, 6),
  ),
  'conntrack messages': bytes([CONNTRACK], flowsIn, /malformed/),
  'POSIX lock requests': bytes(
    [Buffer.concat([hex('01000000 02000000 00000000 01')], RECORD_BYTES)],
    (record) => decodeRequest(Buffer.concat([record], RECORD_BYTES)),
    /unknown POSIX lock request/,
  ),
  certificates: bytes([hex('301d 0603551d0e 0416 0414')], model.hasKeyIdentifier),
};

function isRefusal(error: unknown, refusal: Refusal): boolean {
  if (typeof refusal === 'string') return error instanceof model.HoldfastError && error.code === refusal;
  if (refusal instanceof RegExp) return error instanceof Error && refusal.test(error.message);
  return error instanceof refusal;
}

/** Only the timeout of a script can interrupt a loop that never yields. */
const CALL = new Script('run()');
const context = createContext();

test.each(Object.entries(TARGETS))(
  'a parser of %s gives a result or its documented error',
  async (_, target) => {
    for (const run of target.valid) expect(run).not.toThrow();
    const property = fc.property(target.mutated, ({ input, run }) => {
      const peakKib = process.resourceUsage().maxRSS;
      try {
        CALL.runInContext(Object.assign(context, { run }), { timeout: TIME_LIMIT_MS });
      } catch (error) {
        if (!target.refusals.some((each) => isRefusal(error, each)))
          throw new Error(`${inspect(error)}\nfor ${JSON.stringify(input).slice(0, 1000)}`);
      }
      expect(process.resourceUsage().maxRSS - peakKib).toBeLessThan(MEMORY_LIMIT_KIB);
    });
    // Shrinking would wait for the time limit again at each step.
    await fc.assert(property, { seed: SEED, numRuns: RUNS, endOnFailure: true });
  },
);

test('the conntrack sample holds a flow, so that its mutations reach every field', () => {
  expect(flowsIn(CONNTRACK)).toEqual([
    { destination: '192.0.2.9', port: 53, replyAddress: '192.0.2.20', replyPort: 53 },
  ]);
});

test('the parser of pcs rules refuses parentheses that would exhaust the stack', () => {
  const rule = (depth: number) => [`${'('.repeat(depth)}defined a${')'.repeat(depth)}`];
  expect(readConditions(rule(500))).toEqual(readConditions(rule(0)));
  expect(() => readConditions(rule(10_000))).toThrow('more than 500 levels of parentheses');
});
