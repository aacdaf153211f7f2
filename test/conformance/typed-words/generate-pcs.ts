import { readFileSync } from 'node:fs';
import type { RandomChoices } from '../scheduler/fuzz/random.ts';
import { KNOWN } from './base-cib.ts';
import { some } from './generate-clauses.ts';
import type { TypedLine } from './typed-line.ts';

type Writer = (random: RandomChoices) => string;

const RESOURCES = [
  ...KNOWN.primitives,
  'e1',
  'e2',
  'g',
  'g1',
  'g2',
  'cl',
  'ca',
  'pm',
  'pa',
  'bu',
  'gc-in',
  'm1',
];
const resource: Writer = (random) =>
  random.chance(0.06) ? random.pick(['nobody', 'f1', 't1']) : random.pick(RESOURCES);
const node: Writer = (random) => (random.chance(0.05) ? 'nowhere' : random.pick(KNOWN.nodes));
const force: Writer = (random) => (random.chance(0.12) ? ' --force' : '');

const AGENTS = [
  'ocf:pacemaker:Dummy',
  'ocf:heartbeat:Dummy',
  'ocf:pacemaker:Stateful',
  'ocf:heartbeat:IPaddr2 ip=192.0.2.7',
  'Stateful',
  'ocf:heartbeat:Nothing',
  'ocf:pacemaker:Dummy state=/x fake=y',
  'ocf:pacemaker:Dummy nothing=1',
];
const OPERATIONS = [
  'op monitor interval=30s',
  'op monitor interval=10s timeout=5 start timeout=1min',
  'op monitor interval=30s op monitor interval=40s OCF_CHECK_LEVEL=10',
  'op start timeout=20 on-fail=block',
  'op monitor interval=5 role=Promoted',
  'op monitor',
  'op stop interval=0s timeout=90s id=own-stop',
];
const META = ['meta target-role=Stopped', 'meta is-managed=false priority=5', 'meta resource-stickiness=10'];
const PLACES = [
  'clone',
  'clone interleave=true',
  'clone newclone clone-max=2',
  'promotable',
  'promotable newclone notify=true',
  '--group g',
  '--group g --before g1',
  '--group g --after g1',
  '--group new-group',
  'bundle bu',
  '--disabled',
  '--no-default-ops',
];
const RULES = [
  'rule #uname eq n1',
  'rule score=50 rack eq 1 and defined pingd',
  'rule pingd lt 1 or not_defined pingd',
  'rule id=own-rule role=Promoted #uname ne n2',
  'rule date gt 2020-01-01',
  'rule date in_range 2020-01-01 to 2030-01-01',
  'rule date-spec hours=9-16 weekdays=1-5',
  'rule constraint-id=own score-attribute=pingd defined pingd',
  'rule ( #uname eq n1 or #uname eq n2 ) and rack gt integer 3',
  'rule #uname',
  'rule date in_range 2020-01-01 to duration months=3',
  'rule resource-discovery=never #uname eq n3',
];
const SET_OPTIONS = [
  '',
  '',
  '',
  ' sequential=false',
  ' require-all=false',
  ' action=start',
  ' role=Promoted',
];
const ACTIONS = ['', '', '', 'start ', 'stop ', 'promote ', 'demote ', 'restart '];
const ROLES = ['', '', '', 'Promoted ', 'Master ', 'Started ', 'started ', 'Stopped '];
const METAS = [
  'target-role=Stopped',
  'target-role=',
  'priority=5',
  'resource-stickiness=10 migration-threshold=3',
  'is-managed=false',
  'interleave=',
  'note="a b"',
];
const DEFAULTS = [
  'resource-stickiness=10',
  'update resource-stickiness=10 migration-threshold=2',
  'resource-stickiness=',
  'set create id=own meta resource-stickiness=5',
  'set create meta priority=1 rule resource ocf:pacemaker:Dummy',
  'set create id=own score=10 meta priority=1 rule date gt 2020-01-01',
  'set update rd meta resource-stickiness=20',
  'set update rd meta resource-stickiness=',
  'set delete rd',
  'set remove nothing',
  'set create id=rd meta x=1',
];

const sets: Writer = (random) => {
  const one = (): string =>
    `${Array.from({ length: random.integer(1, 3) }, () => random.pick(KNOWN.free)).join(' ')}${random.pick(SET_OPTIONS)}`;
  return Array.from({ length: random.integer(1, 2) }, () => `set ${one()}`).join(' ');
};

const WRITERS: Readonly<Record<string, Writer>> = {
  create: (random) =>
    [
      'resource create',
      random.pick(['new', 'new', 'new', 'new', 'a', '1new']),
      random.pick([...AGENTS.slice(0, 4), ...AGENTS]),
      ...some(random, [random.pick(OPERATIONS)], 0.4),
      ...some(random, [random.pick(META)], 0.3),
      ...some(random, [random.pick(PLACES)], 0.5),
    ].join(' ') + force(random),
  update: (random) =>
    `resource update ${resource(random)} ${random.pick(['state=/y', 'fake=', 'state=/y fake=z', 'nothing=1', random.pick(OPERATIONS), random.pick(META), `state=/z ${random.pick(META)}`, `fake=1 ${random.pick(OPERATIONS)}`])}${force(random)}`,
  bundle: (random) =>
    `resource bundle ${random.pick(['create new container docker image=web:1', 'create new container podman image=web:1 replicas=2 network control-port=3121 port-map port=80', 'create new container image=web:1 promoted-max=1 storage-map source-dir=/a target-dir=/b', 'create new container docker', 'create new container lxc image=web:1', 'create new container docker image=web:1 meta target-role=Stopped', 'create new container docker image=web:1 --disabled', 'create new container docker image=web:1 port-map range=80-90 port-map port=443 internal-port=8443', 'create a container docker image=web:1', 'create new container docker image=web:1 replicas=0', 'create new container docker image=web:1 network host-netmask=33', 'create new container docker image=web:1 port-map internal-port=80', 'update bu container replicas=4', 'update bu container image=', 'update bu container promoted-max=1 run-command=/x', 'update bu network control-port= ip-range-start=', 'update bu port-map add port=90', 'update bu port-map add port=80', 'update bu port-map remove bu-port-80', 'update bu port-map remove nothing', 'update bu storage-map add source-dir=/x target-dir=/y options=rw', 'update bu storage-map remove bu-store', 'update bu meta priority=5', 'update bu meta target-role=', 'update nothing container replicas=2', 'reset bu container image=web:2', 'reset bu container replicas=2', 'reset bu container image=web:2 network control-port=99 meta priority=1', 'update bu nonsense', 'update g container replicas=2', 'update bu'])}${force(random)}`,
  delete: (random) =>
    `${random.pick(['resource delete', 'resource remove', 'stonith delete'])} ${random.pick([...RESOURCES, ...RESOURCES, 'f1', 'f2', 'nobody'])}${force(random)}`,
  enable: (random) =>
    `resource ${random.pick(['enable', 'disable'])} ${resource(random)}${random.pick(['', '', ' t1', ' b'])}`,
  manage: (random) =>
    `resource ${random.pick(['manage', 'unmanage'])} ${resource(random)}${random.pick(['', '', ' --monitor', ' t1', ' b'])}`,
  meta: (random) => `resource meta ${resource(random)} ${random.pick(METAS)}`,
  utilization: (random) =>
    `${random.pick([`resource utilization ${resource(random)}`, `node utilization ${node(random)}`])} ${random.pick(['cpu=2', 'cpu=2 ram=4', 'cpu=', 'cpu=much', 'cpu=-1', '=1'])}`,
  group: (random) =>
    `resource ${random.pick(['group add g e1', 'group add g e1 e2 --before g1', 'group add new e1 e2', 'group add new g1 g2', 'group add g a --after g1', 'group add g g2 --before g1', 'group add cl e1', 'group add g nobody', 'group add g', 'group remove g g1', 'group remove g', 'ungroup g', 'ungroup g g1 g2', 'group delete g g2', 'group remove gc-in m2', 'group add g e1 --after e2', 'group add new ca', 'group add g gc-in'])}`,
  clone: (random) =>
    `resource ${random.pick(['clone e1', 'clone e1 interleave=true', 'clone e1 own clone-max=2', 'promotable pa', 'promotable e1', 'clone g', 'clone g own', 'clone a', 'clone cl', 'clone g1', 'clone e1 meta notify=true', 'unclone cl', 'unclone ca', 'unclone pm', 'unclone g', 'unclone a', 'promotable a own interleave=true', 'clone b notify=true promotable=true', 'clone bu'])}${force(random)}`,
  operation: (random) =>
    `resource op ${random.pick(['add', 'add', 'add', 'remove', 'delete'])} ${random.pick(['a monitor interval=20s', 'a monitor interval=10s', 'a start timeout=5', 'b monitor', 'a-monitor-10s', 'a monitor', 'a monitor interval=10s timeout=20s', 'g monitor interval=5', 'a monitor interval=20s role=Promoted', 'b start timeout=30 id=own', 'b nothing timeout=3', 'b monitor interval=5 timeot=3'])}${force(random)}`,
  defaults: (random) =>
    `resource ${random.pick(['defaults', 'defaults', 'op defaults'])} ${random.pick(DEFAULTS)}`,
  move: (random) =>
    `resource ${random.pick(['move-with-constraint', 'ban'])} ${resource(random)} ${random.pick([node(random), node(random), `${node(random)} lifetime=PT1H`, ''])}${random.pick(['', '', '', ' --promoted'])}`.trim(),
  clear: (random) => `resource clear ${resource(random)}${random.pick(['', ` ${node(random)}`])}`,
  location: (random) =>
    `constraint location ${random.pick([resource(random), resource(random), resource(random), '%a', 'resource%b', 'regexp%e.*'])} ${random.pick(
      [
        `prefers ${node(random)}`,
        `prefers ${node(random)}=100`,
        `avoids ${node(random)}`,
        `avoids ${node(random)}=20 ${node(random)}=30`,
        'prefers n1=much',
        'prefers',
        random.pick(RULES),
        random.pick(RULES),
      ],
    )}${force(random)}`,
  'location add': (random) =>
    `constraint location add own ${resource(random)} ${node(random)} ${random.pick(['100', 'INFINITY', '-INFINITY', 'much', '10 resource-discovery=never', ''])}${force(random)}`.trim(),
  colocation: (random) =>
    `constraint colocation ${random.pick([
      `add ${random.pick(ROLES)}${resource(random)} with ${random.pick(ROLES)}${resource(random)}${random.pick(['', ' 100', ' -INFINITY', ' INFINITY id=own', ' score=50', ' 10 node-attribute=rack'])}`,
      `add ${random.pick(ROLES)}${resource(random)} with ${random.pick(ROLES)}${resource(random)}`,
      `${sets(random)}${random.pick(['', ' setoptions score=100', ' setoptions id=own', ' setoptions kind=x'])}`,
      'remove b a',
      'delete a b',
      'remove c d',
    ])}`,
  order: (random) =>
    `constraint order ${random.pick([
      `${random.pick(ACTIONS)}${resource(random)} then ${random.pick(ACTIONS)}${resource(random)}${random.pick(['', ' kind=Optional', ' symmetrical=false', ' id=own kind=Serialize', ' require-all=false'])}`,
      `${random.pick(ACTIONS)}${resource(random)} then ${random.pick(ACTIONS)}${resource(random)}`,
      `${sets(random)}${random.pick(['', ' setoptions kind=Optional', ' setoptions id=own symmetrical=false', ' setoptions score=1'])}`,
      'remove a',
      'remove c',
      'delete d g',
      'remove nobody',
    ])}`,
  ticket: (random) =>
    `constraint ticket ${random.pick([
      `add T2 ${random.pick(ROLES)}${resource(random)}${random.pick(['', ' loss-policy=fence', ' loss-policy=stop id=own', ' loss-policy=x'])}`,
      `${sets(random)} setoptions ticket=T2${random.pick(['', ' loss-policy=freeze', ' id=own'])}`,
      `${sets(random)} setoptions loss-policy=stop`,
      'remove T d',
      'remove T a',
      'delete T2 d',
    ])}`,
  'constraint remove': (random) =>
    `constraint ${random.pick(['remove', 'delete'])} ${random.pick(['l0', 'c0', 'o0', 'l1', 'o1', 'ti', 'l1-rule', 'l0 c0', 'nothing', 'l0 nothing', ''])}`.trim(),
  'constraint rule': (random) =>
    `constraint rule ${random.pick([`add l1 ${random.pick(RULES).replace(/^rule /, '')}`, `add l0 ${random.pick(RULES).replace(/^rule /, '')}`, 'remove l1-rule', 'delete nothing'])}`,
  property: (random) =>
    `property ${random.pick(['set no-quorum-policy=stop', 'set maintenance-mode=true', 'set stonith-enabled=', 'set nothing=1', 'set cluster-delay=5min batch-limit=3', 'unset stonith-enabled', 'unset nothing', 'set symmetric-cluster=maybe', 'set batch-limit=x', 'set', 'set stonith-watchdog-timeout=0', 'set no-quorum-policy=never', 'set maintenance-mode=', 'unset maintenance-mode', 'set enable-acl=yes placement-strategy=balanced'])}${force(random)}`,
  node: (random) =>
    `node ${random.pick([`attribute ${node(random)} rack=1`, `attribute ${node(random)} rack=`, `attribute ${node(random)} rack=1 site="a b"`, `standby ${node(random)}`, `unstandby ${node(random)}`, `maintenance ${node(random)}`, `unmaintenance ${node(random)}`, 'standby --all', 'maintenance n1 n2', 'maintenance --all', 'unstandby --all'])}`,
  stonith: (random) =>
    `stonith ${random.pick([
      'create new fence_ipmilan ip=192.0.2.3 username=u password=p',
      'create new fence_ipmilan ip=192.0.2.3 lanplus=1 pcmk_host_list=n1',
      'create new fence_ipmilan',
      'create new fence_ipmilan --force',
      'create new fence_nothing',
      'create new fence_nothing --force',
      'create new fence_ipmilan ipaddr=192.0.2.3 login=u op monitor interval=30s',
      'create new fence_ipmilan ip=192.0.2.3 meta provides=unfencing',
      'create new fence_ipmilan ip=192.0.2.3 --group gf',
      'create new fence_ipmilan ip=192.0.2.3 nothing=1',
      'create new fence_ipmilan ip=192.0.2.3 nothing=1 --force',
      'update f1 ip=192.0.2.9',
      'update f1 hostlist=',
      'update f1 ip=1 username=x meta priority=1',
      'update a state=1',
      'enable f1',
      'disable f1',
      'disable f1 f2',
      'op add f1 monitor interval=33s',
    ])}`,
  level: (random) =>
    `stonith level ${random.pick(['add 1 n2 f1', 'add 3 n1 f1 f2', 'add 1 n1 f1', 'add 1 nowhere f1', 'add 2 regexp%n.* f1', 'add 2 attrib%rack=1 f1,f2', 'add 1 n2 nothing', 'add x n2 f1', 'remove 1 n1', 'remove 1', 'remove 2 n1 f2', 'remove 2 n1 f1', 'delete 1 n1 f1', 'clear', 'clear n1', 'clear f1', 'clear n2', 'verify', 'remove 1 target n1', 'remove 1 stonith f1', 'remove 9', 'add 2 node%n2 f1 f2', 'clear stonith f1', 'clear target n1'])}`,
  tag: (random) =>
    `tag ${random.pick(['create new a b', 'create new a', 'create new', 'create new nobody', 'create a b', 'create t1 b', 'remove t1', 'delete nothing', 'update t1 add b', 'update t1 add b --before a', 'update t1 remove a', 'update t1 remove a c', 'update t1 add b d remove a', 'update t1 add c --before a', 'create new t1', 'create new g cl', 'create new l0', 'update t1 add b --after nobody'])}`,
  alert: (random) =>
    `alert ${random.pick(['create path=/x', 'create path=/x id=own description="a b" options a=1 b=2 meta timeout=5s', 'create id=own', 'create path=/x id=al', 'update al path=/y', 'update al options a=1 meta timeout=', 'update al description=', 'remove al', 'delete nothing', 'recipient add al value=/z', 'recipient add al value=/z id=own options x=1', 'recipient add al value=/var/log/x', 'recipient update al-r value=/q', 'recipient remove al-r', 'recipient add nothing value=1', 'recipient update al-r options y=2 description=q', 'remove al nothing'])}`,
  acl: (random) =>
    `acl ${random.pick(['enable', 'disable', 'role create new', 'role create new read xpath /cib write id a', 'role create new description="a b" deny xpath //x', 'role create role1', 'role delete role1', 'role remove nothing', 'user create u role1', 'user create u', 'group create gr role1', 'user create u nothing', 'permission add role1 write xpath /y', 'permission add own read id a', 'permission delete role1-read', 'permission remove nothing', 'role create new read id nobody', 'user create role1', 'role create new look xpath /'])}`,
};

const linesOf = (file: string): string[] =>
  readFileSync(new URL(file, import.meta.url), 'utf8')
    .trim()
    .split('\n');

/** Every command form in the help of pcs 0.11 that works on a file, including invalid variants. */
const FORMS = linesOf('./pcs-forms.txt');
/** Every read-only command form in the help of pcs 0.11 that works on a file. */
const VIEWS = linesOf('./pcs-views.txt');

/** Returns the pcs command form for a seed. Seeds from 0 enumerate all forms in order. */
export function formOfPcs(seed: number): TypedLine {
  const line = FORMS[seed % FORMS.length] ?? '';
  return { kind: line.split(' ')[0] ?? '', line };
}

/** Returns the read-only pcs command for a seed. Seeds from 0 enumerate all of them in order. */
export function viewOfPcs(seed: number): TypedLine {
  const line = VIEWS[seed % VIEWS.length] ?? '';
  return { kind: line.split(' ')[0] ?? '', line, isQuestion: true };
}

/** Generates a `pcs` command that works on a CIB file. */
export function generatePcs(random: RandomChoices): TypedLine {
  const kind = random.pick(Object.keys(WRITERS));
  return { kind, line: WRITERS[kind]?.(random) ?? '' };
}
